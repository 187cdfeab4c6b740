import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Grant } from '../../core/dispatch/group-dispatcher.ts';
import type { PartitionEffect, ReplyValue } from '../../core/partition/partition-input.ts';
import { replicaSettings } from '../../core/replica/replica-settings.ts';
import { OneReplica, settled } from '../test/one-replica.ts';

const lease: ReplyValue = { type: 'received', grants: [{ lease: { attempt: 1 } } as unknown as Grant] };
const extended: ReplyValue = {
  type: 'settled',
  outcomes: [{ outcome: 'acked' }, { outcome: 'extended', leaseUntil: 9 }],
};

/** Asks for something that the machine answers with `value` at once; what came of it so far. */
function ask({ runner, machine }: OneReplica, value: ReplyValue): ReplyValue[] {
  const answers: ReplyValue[] = [];
  const reply = (id: number): PartitionEffect => ({ type: 'reply', id, value });
  runner
    .request({ type: 'ask' } as never, (id) => machine.effects.push(reply(id)))
    .then((answer) => answers.push(answer));
  return answers;
}

async function leading(): Promise<OneReplica> {
  const one = await OneReplica.open();
  await one.lead(1);
  assert.ok(one.runner.isServing);
  return one;
}

for (const [what, value] of [
  ['a lease', lease],
  ['more time for a lease', extended],
] as const) {
  test(`${what} is given when every other member has said that it knows no newer leader`, async () => {
    const one = await leading();
    const answers = ask(one, value);
    await settled();
    assert.equal(answers, []);
    await one.confirm(1);
    assert.equal(answers, [value]);
  });
}

test('what hands nothing out is answered without asking anyone', async () => {
  const one = await leading();
  const values: ReplyValue[] = [
    { type: 'received', grants: [] },
    { type: 'settled', outcomes: [{ outcome: 'acked' }] },
  ];
  for (const value of values) {
    const answers = ask(one, value);
    await settled();
    assert.equal(answers, [value]);
  }
  assert.is(one.lastSent('confirm'), undefined);
});

test('who was replaced meanwhile gives no lease and no time, and says what it has done', async () => {
  const one = await leading();
  const received = ask(one, lease);
  const settledSome = ask(one, extended);
  await one.record({ leader: 'b', leaderIncarnation: 'b-1', leaderEpoch: 2 });
  assert.equal(received, [{ type: 'refused', refused: 'partition_unavailable' }]);
  const outcomes = [{ outcome: 'acked' }, { refused: 'partition_unavailable' }];
  assert.equal(settledSome, [{ type: 'settled', outcomes }]);
});

test('a node that is about to stop owes an answer to who asked before, not to who waits for messages, and refuses who comes', async () => {
  const { runner, machine } = await leading();
  const waiting = runner.request({ type: 'receive' } as never);
  assert.not(runner.owesAnswers);
  let settle = 0;
  const asked = runner.request({ type: 'settle' } as never, (id) => {
    settle = id;
  });
  runner.refuseMore();
  assert.ok(runner.owesAnswers);
  assert.equal(await runner.request({ type: 'settle' } as never), {
    type: 'refused',
    refused: 'partition_unavailable',
  });
  machine.effects.push({ type: 'reply', id: settle, value: { type: 'settled', outcomes: [] } });
  runner.tell({ type: 'committed', end: runner.log.highWatermark });
  assert.equal(await asked, { type: 'settled', outcomes: [] });
  assert.not(runner.owesAnswers);
  runner.retire('shutting_down');
  assert.equal(await waiting, { type: 'refused', refused: 'shutting_down' });
});

test('who asked a leader that was replaced hears from it, as a follower, what became of that; or soon that nobody knows', async () => {
  for (const isKept of [true, false, undefined]) {
    const one = await leading();
    const { copy, runner, machine } = one;
    const [committed, lost, unknown] = [1, 2, 3].map((count) => ({ type: 'done', count }) as const);
    const first = copy.logEnd;
    let isAnswered = false;
    const asked = runner.request({ type: 'publish' } as never, (id) => {
      machine.effects.push({ type: 'append', batch: one.entryAtEnd() });
      const what = { id, leaderEpoch: 1, first, last: first };
      machine.last.push({ type: 'undecided', ...what, committed: committed!, lost: lost!, unknown: unknown! });
    });
    asked.then(() => {
      isAnswered = true;
    });
    const inTheQueue = runner.request({ type: 'receive' } as never);
    await one.record({ leader: 'b', leaderIncarnation: 'b-1', leaderEpoch: 2 });
    assert.equal(await inTheQueue, { type: 'refused', refused: 'partition_unavailable' });
    assert.not(isAnswered);
    assert.ok(runner.owesAnswers);
    if (isKept === undefined) one.pass(2_000);
    else await one.follow(2, isKept ? first + 1 : first);
    assert.equal(await asked, isKept === undefined ? unknown : isKept ? committed : lost);
    assert.not(runner.owesAnswers);
  }
});

test('what a leader has asked to be read is not handed to the leader after it', async () => {
  const one = await leading();
  const letGo = one.storage.holdReads();
  const place = { group: 7, from: 0, until: 1, limit: 1 };
  one.machine.effects.push(
    { type: 'rows', group: 7, offsets: [0], inOrder: false, reader: 'dispatcher' },
    { type: 'readLog', ...place },
  );
  one.runner.tell({ type: 'tick' });
  const before = one.machine;
  await one.record({ leader: 'b', leaderIncarnation: 'b-1', leaderEpoch: 2 });
  assert.not(one.runner.isServing);
  await one.lead(3);
  assert.is.not(one.machine, before);
  letGo();
  await settled();
  const read = one.machine.heard.filter(({ type }) => type === 'rowsRead' || type === 'logRead');
  assert.equal(read, []);
});

test('what is read for the leader that asked for it is handed to it', async () => {
  const one = await leading();
  const letGo = one.storage.holdReads();
  one.machine.effects.push({ type: 'rows', group: 7, offsets: [0], inOrder: false, reader: 'dispatcher' });
  one.runner.tell({ type: 'tick' });
  letGo();
  await settled();
  assert.equal(one.machine.heard.at(-1)!.type, 'rowsRead');
});

test('its machine is told when members are missing, and when they are back', async () => {
  const one = await leading();
  const told = () => one.machine.heard.filter(({ type }) => type === 'replicas');
  one.pass(replicaSettings.suspectMs + 1);
  assert.equal(told(), [{ type: 'replicas', areEnough: false }]);
  await one.acked(one.copy.logEnd, 1);
  one.pass(replicaSettings.heartbeatMs);
  assert.equal(told().at(-1), { type: 'replicas', areEnough: true });
});

test('where nothing is committed for long, who waits for that hears that its outcome is not known; a receiver waits on', async () => {
  const one = await leading();
  one.machine.effects.push({ type: 'append', batch: one.entryAtEnd() });
  const sent = one.runner.request({ type: 'publish' } as never);
  let isReceived = false;
  one.runner.request({ type: 'receive' } as never).then(() => {
    isReceived = true;
  });
  one.pass(replicaSettings.stuckMs);
  one.pass(1);
  assert.equal(await sent, { type: 'refused', refused: 'outcome_unknown' });
  await settled();
  assert.not(isReceived);
});

test.run();
