import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { replicaSettings } from '../../core/cluster/replica/replica-settings.ts';
import type { LeaseGrant } from '../../core/dispatch/leases/lease.ts';
import type { PartitionEffect, ReplyValue } from '../../core/partition/input-and-effect-types.ts';
import { RunnerRig, settled } from '../test/runner-rig.ts';

const lease: ReplyValue = {
  type: 'received',
  grants: [{ lease: { attempt: 1 } } as unknown as LeaseGrant],
};
const extended: ReplyValue = {
  type: 'settled',
  outcomes: [{ outcome: 'acked' }, { outcome: 'extended', leaseUntil: 9 }],
};

/**
 * Makes a request to which the machine responds with `value` at once. The returned array collects
 * the reply.
 */
function ask({ runner, machine }: RunnerRig, value: ReplyValue): ReplyValue[] {
  const responses: ReplyValue[] = [];
  const reply = (id: number): PartitionEffect => ({ type: 'reply', id, value });
  runner
    .request({ type: 'ask' } as never, (id) => machine.effects.push(reply(id)))
    .then((response) => responses.push(response));
  return responses;
}

async function leading(): Promise<RunnerRig> {
  const rig = await RunnerRig.open();
  await rig.lead(1);
  assert.ok(rig.runner.isServing);
  return rig;
}

for (const [what, value] of [
  ['a lease', lease],
  ['more time for a lease', extended],
] as const) {
  test(`${what} is given when every other member has said that it knows no newer leader`, async () => {
    const rig = await leading();
    const responses = ask(rig, value);
    await settled();
    assert.equal(responses, []);
    await rig.confirm(1);
    assert.equal(responses, [value]);
  });
}

test('a reply without a lease needs no confirm round', async () => {
  const rig = await leading();
  const values: ReplyValue[] = [
    { type: 'received', grants: [] },
    { type: 'settled', outcomes: [{ outcome: 'acked' }] },
  ];
  for (const value of values) {
    const responses = ask(rig, value);
    await settled();
    assert.equal(responses, [value]);
  }
  assert.is(rig.lastSent('confirm'), undefined);
});

test('a deposed leader grants and extends no lease, but reports its acks', async () => {
  const rig = await leading();
  const received = ask(rig, lease);
  const settledSome = ask(rig, extended);
  await rig.record({ leader: 'b', leaderIncarnation: 'b-1', leaderEpoch: 2 });
  assert.equal(received, [{ type: 'refused', refused: 'partition_unavailable' }]);
  const outcomes = [{ outcome: 'acked' }, { refused: 'partition_unavailable' }];
  assert.equal(settledSome, [{ type: 'settled', outcomes }]);
});

const sendOf = (bytes: number) =>
  ({ type: 'publish', messages: [{ message: { payload: Buffer.alloc(bytes) } }] }) as never;

/** Starts a write, and makes two small sends during it. */
function sendDuringWrite(rig: RunnerRig) {
  const { runner, machine } = rig;
  machine.effects.push({ type: 'append', batch: rig.entryAtEnd() });
  void runner.request(sendOf(1));
  machine.received.length = 0;
  return [runner.request(sendOf(2)), runner.request(sendOf(3))];
}

test('small sends that arrive during a write share one step after it', async () => {
  const rig = await leading();
  sendDuringWrite(rig);
  assert.equal(rig.machine.received, []);
  await settled();
  assert.equal(rig.machine.received, [
    { type: 'publishAll', requests: [2, 3].map((id) => ({ ...(sendOf(id) as object), id })) },
  ]);
});

test('a large send or another request does not overtake the small sends that wait for a write', async () => {
  for (const next of [sendOf(5_000), { type: 'handOver' } as never]) {
    const rig = await leading();
    sendDuringWrite(rig);
    void rig.runner.request(next);
    assert.equal(
      rig.machine.received.map(({ type }) => type),
      ['publishAll', (next as { type: string }).type],
    );
  }
});

test('sends that wait for a write are refused when the leader steps down, and never reach its next term', async () => {
  const rig = await leading();
  const responses = sendDuringWrite(rig);
  await rig.record({ leader: 'b', leaderIncarnation: 'b-1', leaderEpoch: 2 });
  for (const response of responses) {
    assert.equal(await response, { type: 'refused', refused: 'partition_unavailable' });
  }
  await rig.lead(3);
  void rig.runner.request({ type: 'ask' } as never);
  assert.not(rig.machine.received.some(({ type }) => type === 'publishAll'));
});

test('a stopping node refuses new requests, and waits for open ones except long polls', async () => {
  const { runner, machine } = await leading();
  const waiting = runner.request({ type: 'receive' } as never);
  assert.not(runner.owesResponses);
  let settle = 0;
  const asked = runner.request({ type: 'settle' } as never, (id) => {
    settle = id;
  });
  runner.refuseMore();
  assert.ok(runner.owesResponses);
  assert.equal(await runner.request({ type: 'settle' } as never), {
    type: 'refused',
    refused: 'partition_unavailable',
  });
  machine.effects.push({ type: 'reply', id: settle, value: { type: 'settled', outcomes: [] } });
  runner.notify({ type: 'committed', end: runner.log.highWatermark });
  assert.equal(await asked, { type: 'settled', outcomes: [] });
  assert.not(runner.owesResponses);
  runner.retire('shutting_down');
  assert.equal(await waiting, { type: 'refused', refused: 'shutting_down' });
});

test('a stopping node reports an appended but uncommitted request as unknown, not as refused', async () => {
  const { log, runner, machine } = await leading();
  const [committed, lost, unknown] = [1, 2, 3].map((count) => ({ type: 'done', count }) as const);
  const asked = runner.request({ type: 'publish' } as never, (id) => {
    const entries = { id, leaderEpoch: 1, first: log.logEnd, last: log.logEnd };
    machine.last.push({
      type: 'undecided',
      ...entries,
      committed: committed!,
      lost: lost!,
      unknown: unknown!,
    });
  });
  runner.retire('shutting_down');
  assert.equal(await asked, unknown);
});

test('a deposed leader responds to an open request once it learns the outcome as a follower, or after a timeout', async () => {
  for (const isKept of [true, false, undefined]) {
    const rig = await leading();
    const { log, runner, machine } = rig;
    const [committed, lost, unknown] = [1, 2, 3].map((count) => ({ type: 'done', count }) as const);
    const first = log.logEnd;
    let hasResponse = false;
    const asked = runner.request({ type: 'publish' } as never, (id) => {
      machine.effects.push({ type: 'append', batch: rig.entryAtEnd() });
      const what = { id, leaderEpoch: 1, first, last: first };
      machine.last.push({
        type: 'undecided',
        ...what,
        committed: committed!,
        lost: lost!,
        unknown: unknown!,
      });
    });
    asked.then(() => {
      hasResponse = true;
    });
    const inTheQueue = runner.request({ type: 'receive' } as never);
    await rig.record({ leader: 'b', leaderIncarnation: 'b-1', leaderEpoch: 2 });
    assert.equal(await inTheQueue, { type: 'refused', refused: 'partition_unavailable' });
    assert.not(hasResponse);
    assert.ok(runner.owesResponses);
    if (isKept === undefined) {
      rig.pass(2_000);
    } else {
      await rig.follow(2, isKept ? first + 1 : first);
    }
    assert.equal(await asked, isKept === undefined ? unknown : isKept ? committed : lost);
    assert.not(runner.owesResponses);
  }
});

test('the result of a read is not passed to the machine of a later epoch', async () => {
  const rig = await leading();
  const letGo = rig.storage.holdReads();
  const range = { group: 7, from: 0, until: 1, limit: 1 };
  rig.machine.effects.push(
    { type: 'rows', group: 7, offsets: [0], inOrder: false, reader: 'dispatcher' },
    { type: 'readLog', ...range },
  );
  rig.runner.notify({ type: 'tick' });
  const before = rig.machine;
  await rig.record({ leader: 'b', leaderIncarnation: 'b-1', leaderEpoch: 2 });
  assert.not(rig.runner.isServing);
  await rig.lead(3);
  assert.is.not(rig.machine, before);
  letGo();
  await settled();
  const read = rig.machine.received.filter(({ type }) => type === 'rowsRead' || type === 'logRead');
  assert.equal(read, []);
});

test('the result of a read is passed to the machine that asked for it', async () => {
  const rig = await leading();
  const letGo = rig.storage.holdReads();
  rig.machine.effects.push({
    type: 'rows',
    group: 7,
    offsets: [0],
    inOrder: false,
    reader: 'dispatcher',
  });
  rig.runner.notify({ type: 'tick' });
  letGo();
  await settled();
  assert.equal(rig.machine.received.at(-1)!.type, 'rowsRead');
});

test('the machine is notified when members are missing, and when they are back', async () => {
  const rig = await leading();
  const notifications = () => rig.machine.received.filter(({ type }) => type === 'replicas');
  rig.pass(replicaSettings.suspectMs + 1);
  assert.equal(notifications(), [{ type: 'replicas', areEnough: false }]);
  await rig.acked(rig.log.logEnd, 1);
  rig.pass(replicaSettings.heartbeatMs);
  assert.equal(notifications().at(-1), { type: 'replicas', areEnough: true });
});

test('when commits stall, a send gets outcome_unknown and a long poll goes on', async () => {
  const rig = await leading();
  rig.machine.effects.push({ type: 'append', batch: rig.entryAtEnd() });
  const sent = rig.runner.request({ type: 'publish' } as never);
  let isReceived = false;
  rig.runner.request({ type: 'receive' } as never).then(() => {
    isReceived = true;
  });
  rig.pass(replicaSettings.stuckMs);
  rig.pass(1);
  assert.equal(await sent, { type: 'refused', refused: 'outcome_unknown' });
  await settled();
  assert.not(isReceived);
});

test.run();
