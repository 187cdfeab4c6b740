import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry } from '../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { ReplyValue } from '../partition/input-and-effect-types.ts';
import { OneQueueLeader } from '../partition/test/one-queue-leader.ts';
import { applyOne } from '../partition/test/test-leader.ts';
import { ackWith, finishJobs, passHistory, withLimits } from './test/result-rig.ts';

const keeping = { dedupUntil: 'end', keepAckedIds: true } as const;
const ack = { kind: 'ack' } as const;
const hourMs = 3_600_000;

/** The offset of the job of which a send was a duplicate, `stored`, or the code of a refusal. */
function outcomeOf(value: ReplyValue): number | string {
  assert.ok(value.type === 'published');
  const outcome = value.outcomes[0]!;
  if ('refused' in outcome) {
    return outcome.refused;
  }
  return outcome.duplicate ? outcome.offset : 'stored';
}

function finishJob(leader: OneQueueLeader, dedupId: string, action = ack, user = 'ann'): number {
  leader.send({ dedupId, user });
  const grants = leader.receive(1);
  leader.settle(grants, action);
  return grants[0]!.lease.offset;
}

function restart(leader: OneQueueLeader): void {
  const { count, bytes } = leader.state.results;
  const hash = leader.state.hash();
  leader.checkpoint();
  leader.restart();
  assert.is(leader.state.hash(), hash);
  assert.equal([leader.state.results.count, leader.state.results.bytes], [count, bytes]);
}

for (const [name, action] of Object.entries({ 'a result': ackWith(1), 'no result': ack })) {
  test(`the id of a job with ${name} outlasts the history, and ends with its entry`, () => {
    const leader = new OneQueueLeader({ ...keeping, keepResultsMs: 2 * hourMs });
    const offset = finishJob(leader, 'a', action);
    const { ackOffset } = leader.state.results.get(offset)!;
    leader.input({ type: 'trim', below: leader.rows.length });
    restart(leader);

    passHistory(leader, 2 * hourMs - 1);
    assert.is(outcomeOf(leader.send({ dedupId: 'a' })), offset);
    assert.is(leader.state.isRetained(ackOffset, 0), true);
    assert.is(leader.state.isRetained(offset, 1), false);

    leader.state.garbage.floor = leader.rows.length;
    passHistory(leader, 1);
    assert.equal(leader.state.garbage.take().offsets, [ackOffset]);
    assert.is(leader.state.isRetained(ackOffset, 0), false);
    assert.is(outcomeOf(leader.send({ dedupId: 'a' })), 'stored');
  });
}

test("without the option, a result lasts the history's age from its ack, not from its send", () => {
  const leader = new OneQueueLeader();
  leader.send({});
  passHistory(leader, 5 * hourMs);
  leader.settle(leader.receive(1), ackWith(1));

  passHistory(leader, hourMs - 1);
  assert.is(leader.state.results.count, 1);
  passHistory(leader, 1);
  assert.is(leader.state.results.count, 0);
});

test('a job without a result or a kept id leaves no facts in its lease, its ack or the state', () => {
  const leader = new OneQueueLeader({ keepResultsMs: hourMs, dedupUntil: 'end' });
  leader.send({ dedupId: 'a' });
  const grants = leader.receive(1);
  leader.slowReads();
  leader.settle(grants, ack);

  assert.is(grants[0]!.lease.job, undefined);
  assert.equal(Entry.decode(leader.rows.at(-1)!).settled!.kept, []);
  assert.is(leader.state.results.created, 0);
});

test("an ack names the job's sender, also if an earlier leader gave out its lease", () => {
  const leader = new OneQueueLeader(keeping);
  const sentAt = leader.now;
  leader.send({ dedupId: 'a', user: 'ann' });
  const grants = leader.receive(1);
  leader.failOver();
  leader.settle(grants, ackWith(1));

  const [job] = Entry.decode(leader.rows.at(-1)!).settled!.kept!;
  assert.equal([job!.sender, job!.dedupId, job!.sentAt], ['ann', 'a', sentAt]);
});

test('only the first result of a queue waits for a read of its message', () => {
  const leader = new OneQueueLeader();
  const first = leader.lease(1);
  leader.slowReads();
  assert.is(leader.settle(first, ackWith(1)), undefined);
  leader.read();
  assert.is(leader.state.results.count, 1);

  const second = leader.lease(1);
  leader.slowReads();
  leader.settle(second, ackWith(1));
  assert.is(leader.state.results.count, 2);
});

test('a late ack without a lease keeps the id too', () => {
  const leader = new OneQueueLeader(keeping);
  leader.send({ dedupId: 'a', user: 'ann' });
  const { offset, from, size } = leader.receive(1)[0]!.lease;
  leader.pass(2_000);
  leader.ask({ type: 'deleteMessage', group: 1, offset, from, size, by: 'u', ackedAttempt: 1 });

  assert.is(Entry.decode(leader.rows.at(-1)!).settled!.kept![0]!.sender, 'ann');
  assert.is(leader.state.results.keeperOf(leader.group, 'a')?.offset, offset);
});

test('replace takes the id from an acked job, whose result stays', () => {
  const leader = new OneQueueLeader(keeping);
  const first = finishJob(leader, 'a', ackWith(1));
  leader.input({ type: 'trim', below: leader.rows.length });
  assert.is(outcomeOf(leader.send({ dedupId: 'a', replace: 'own', user: 'bob' })), 'forbidden');
  leader.send({ dedupId: 'a', replace: 'own', user: 'ann' });
  leader.reject(leader.receive(1));
  restart(leader);

  assert.ok(leader.state.results.get(first));
  assert.is(outcomeOf(leader.send({ dedupId: 'a' })), 'stored');
});

test('turning keepAckedIds off frees the ids for good, and leaves the results', () => {
  const leader = new OneQueueLeader(keeping);
  const offset = finishJob(leader, 'a', ackWith(1));
  leader.define({ dedupUntil: 'end' });
  finishJob(leader, 'b', ackWith(1));
  leader.define(keeping);
  restart(leader);

  assert.ok(leader.state.results.get(offset));
  assert.is(outcomeOf(leader.send({ dedupId: 'a' })), 'stored');
  assert.is(outcomeOf(leader.send({ dedupId: 'b' })), 'stored');
});

test("a purge leaves results, and those of a deleted queue end at the history's age", () => {
  const leader = new OneQueueLeader({ keepResultsMs: 9 * hourMs });
  finishJobs(leader, 3);
  leader.ask({ type: 'purge', group: 1, scope: 'all', by: 'u' });
  leader.ask(applyOne({ type: 'remove', group: 1, catalogOffset: 9, by: 'u' }));
  restart(leader);
  assert.is(leader.state.results.count, 3);

  passHistory(leader, hourMs);
  leader.checkpoint();
  assert.equal([leader.storedParts, leader.state.retainedBytes], [[], 0]);
});

test('the retained bytes cover the whole entry of an ack, with its jobs that have no result', () => {
  const leader = new OneQueueLeader();
  const everyOther = leader.lease(400).filter((_, index) => index % 2 === 0);
  const items = everyOther.map(({ lease }, index) => ({
    claim: lease,
    action: index === 0 ? ackWith(100) : ack,
  }));
  leader.ask({ type: 'settle', group: 1, items, by: 'u' });

  const { bytes } = leader.state.results;
  const stored = leader.rows.at(-1)!.length;
  assert.ok(stored <= bytes && bytes < 3 * stored, `${bytes} for ${stored}`);
  assert.ok(leader.state.retainedBytes > bytes + leader.group.liveBytes);
});

test('many due results go in slices, each after the commit of the one before', () => {
  const leader = new OneQueueLeader({ sliceMax: 4 });
  finishJobs(leader, 10);
  const end = leader.rows.length;
  passHistory(leader, hourMs);

  assert.equal([leader.state.results.count, leader.rows.length - end], [0, 3]);
});

test('a drop that the store refuses is tried again at the next pass', () => {
  const leader = new OneQueueLeader();
  finishJobs(leader, 1);
  leader.slowDown();
  passHistory(leader, hourMs);
  leader.refuse();
  assert.is(leader.state.results.count, 1);

  passHistory(leader, 0);
  assert.is(leader.state.results.count, 0);
});

test('a queue at its count loses its oldest results and their ids at once, and records that', () =>
  withLimits({ queueResultsMax: 3 }, () => {
    const leader = new OneQueueLeader(keeping);
    const since = leader.now + 3_000;
    for (const id of 'abcde') {
      finishJob(leader, id, ackWith(1));
      leader.pass(1_000);
    }
    restart(leader);

    const cut = { limit: 'queueResults', since, at: since + 1_000, count: 2, keptMs: 3_000 };
    assert.equal(leader.group.resultCuts, [cut]);
    assert.type(outcomeOf(leader.send({ dedupId: 'c' })), 'number');
    assert.is(outcomeOf(leader.send({ dedupId: 'b' })), 'stored');
  }));

test('a queue at its bytes loses its oldest results', () =>
  withLimits({ queueResultBytesMax: 35_000 }, () => {
    const leader = new OneQueueLeader();
    const offsets = finishJobs(leader, 5, 10_000);

    const kept = offsets.filter((offset) => leader.state.results.get(offset));
    assert.equal(kept, offsets.slice(2));
    assert.equal(
      leader.group.resultCuts.map(({ limit, count }) => [limit, count]),
      [['queueBytes', 2]],
    );
  }));

/** Adds queue 2 with some results. Queue 1 gets its own afterwards, so they are newer. */
function withNeighbour(leader: OneQueueLeader, count: number, bytes: number): void {
  const definition = { ...leader.group.definition, id: 2, name: 'other', catalogOffset: 2 };
  leader.ask(applyOne({ type: 'define', definition }));
  finishJobs(leader, count, bytes, 2);
}

const countsOf = ({ state }: OneQueueLeader) =>
  [1, 2].map((id) => state.results.queues.get(id)?.count ?? 0);

test('in a full partition, the queue with the most results loses its oldest', () =>
  withLimits({ partitionResultsMax: 10 }, () => {
    const leader = new OneQueueLeader();
    withNeighbour(leader, 3, 10_000);
    finishJobs(leader, 20);

    assert.equal(countsOf(leader), [7, 3]);
    assert.equal(leader.state.groups.get(2)!.resultCuts, []);
    assert.is(leader.group.resultCuts[0]!.limit, 'partitionResults');
  }));

test('on a low disk, the queue with the most bytes loses a share each second, down to a floor', () => {
  const leader = new OneQueueLeader();
  withNeighbour(leader, 20, 1);
  finishJobs(leader, 16, 10_000);
  const lowDisk = { type: 'expireResults', historyMs: hourMs, lowDiskBytes: 50_000 } as const;

  leader.input(lowDisk);
  leader.input(lowDisk);
  assert.equal(countsOf(leader), [13, 20]);

  passHistory(leader, 5_000);
  assert.equal(countsOf(leader), [13, 20], 'the disk has space again');

  for (let second = 0; second < 20; second++) {
    leader.pass(1_000);
    leader.input(lowDisk);
  }
  assert.equal(countsOf(leader), [4, 20]);
  assert.is(
    sumOf(leader.group.resultCuts, ({ limit, count }) => (limit === 'disk' ? count : 0)),
    12,
  );
});

test('a checkpoint restores the results of several queues, acked in any order', () => {
  const leader = new OneQueueLeader();
  const grants = Array.from({ length: 15 }, () => leader.lease(100))
    .flat()
    .toReversed();
  withNeighbour(leader, 3, 1);
  for (let at = 0; at < grants.length; at += 100) {
    leader.settle(grants.slice(at, at + 100), ackWith(1));
  }
  restart(leader);

  const { results } = leader.state;
  const rows = grants.map(({ lease }) => results.get(lease.offset));
  assert.is(rows.length, 1_500);
  assert.ok(rows.every((row) => row && results.holdsAck(row.ackOffset)));
});

test.run();
