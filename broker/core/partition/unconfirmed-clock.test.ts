import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OneQueueLeader } from './test/one-queue-leader.ts';

/**
 * The error of the wrong clock: longer than any timer here, and shorter than the leader's start
 * date.
 */
const farMs = 900_000;

/**
 * The ways in which a new leader can be in doubt. `aheadMs` is how far its `now` is ahead of the
 * true time. A leader that has seen no other clock has infinite doubt.
 */
const doubts = [
  { name: 'sees a clock that is ahead', aheadMs: farMs, doubtMs: farMs },
  { name: 'sees a clock that is behind', aheadMs: 0, doubtMs: farMs },
  { name: 'is ahead and alone', aheadMs: farMs, doubtMs: Number.POSITIVE_INFINITY },
  { name: 'is behind and alone', aheadMs: -farMs, doubtMs: Number.POSITIVE_INFINITY },
];

for (const { name, aheadMs, doubtMs } of doubts) {
  const restartInDoubt = (leader: OneQueueLeader) => {
    leader.now += aheadMs;
    leader.doubtMs = doubtMs;
    leader.restart();
  };
  const confirm = (leader: OneQueueLeader) => {
    leader.setClock(-aheadMs);
    leader.doubtMs = 0;
    leader.tick(0);
  };

  test(`a leader that ${name} expires no message and no dead letter early, and all of them in time`, () => {
    const leader = new OneQueueLeader({ ttlMs: 60_000, deadTtlMs: 60_000 });
    leader.reject(leader.lease(1));
    leader.send({}, { ttlMs: 50_000 });
    restartInDoubt(leader);
    leader.pass(20_000);
    const grants = leader.receive(2);
    leader.settle(grants, { kind: 'release' });
    assert.equal([grants.length, leader.group.expired, leader.group.dead.count], [2, 0, 1]);
    confirm(leader);
    leader.pass(25_000);
    assert.equal([leader.group.live, leader.group.dead.count], [2, 1]);
    leader.pass(20_000);
    assert.equal([leader.group.live, leader.group.dead.count], [0, 0]);
  });

  test(`a leader that ${name} wakes old and new delayed messages neither early nor late`, () => {
    const leader = new OneQueueLeader();
    const dueAt = leader.now + 60_000;
    leader.send({ dueAt });
    restartInDoubt(leader);
    leader.send({ dueAt });
    leader.pass(20_000);
    confirm(leader);
    leader.pass(39_000);
    assert.is(leader.receive(2).length, 0);
    leader.pass(2_000);
    assert.is(leader.receive(2).length, 2);
  });

  test(`leases and retry delays keep their length under a leader that ${name}`, () => {
    const leader = new OneQueueLeader({ leaseMs: 10_000 });
    const [inherited, handedOver] = leader.lease(2);
    leader.settle([inherited!], { kind: 'nack', delayMs: 10_000, error: '' });
    leader.ask({ type: 'handOver' });
    restartInDoubt(leader);
    const [own] = leader.lease(2);
    leader.settle([own!], { kind: 'nack', delayMs: 10_000, error: '' });
    leader.pass(9_000);
    assert.is(leader.receive(4).length, 0);
    assert.ok(leader.partition.dispatcher(1)!.leases.has(handedOver!.lease.offset));
    leader.pass(2_000);
    assert.is(leader.receive(4).length, 4);
  });

  test(`a retry delay that a leader inherits while it ${name} gets its date back at the confirmation`, () => {
    const leader = new OneQueueLeader();
    leader.settle(leader.lease(1), { kind: 'nack', delayMs: 60_000, error: '' });
    leader.now += 30_000;
    restartInDoubt(leader);
    leader.pass(10_000);
    confirm(leader);
    leader.pass(19_000);
    assert.is(leader.receive(1).length, 0);
    leader.pass(2_000);
    assert.is(leader.receive(1).length, 1);
  });

  test(`a leader that ${name} forgets no dedup id early`, () => {
    const dedupRule = (ids: number) =>
      ids < 100 ? undefined : { key: new Uint8Array(32), idsMax: 1_000 };
    const leader = new OneQueueLeader({ dedupWindowMs: 60_000, dedupRule });
    leader.send({ dedupId: 'old' });
    restartInDoubt(leader);
    leader.send({ dedupId: 'new' });
    leader.pass(20_000);
    leader.send({ dedupId: 'old' });
    confirm(leader);
    leader.send({ dedupId: 'old' });
    assert.is(leader.group.live, 2);
  });
}

test('while clocks differ, messages expire and come due by the earliest', () => {
  const leader = new OneQueueLeader();
  leader.send({ ttlMs: 10_000 }, { dueAt: leader.now + 10_000 });
  leader.now += farMs;
  leader.doubtMs = farMs;
  leader.restart();
  leader.pass(9_000);
  assert.equal([leader.group.expired, leader.group.scheduled.count], [0, 1]);
  leader.pass(3_000);
  assert.equal([leader.group.expired, leader.group.scheduled.count], [1, 0]);
});

test('a lease or a retry delay from a leader in doubt does not last until the date of the wrong clock', () => {
  const leader = new OneQueueLeader({ leaseMs: 10_000 });
  leader.setClock(farMs);
  leader.doubtMs = farMs;
  leader.settle(leader.lease(2).slice(1), { kind: 'nack', delayMs: 10_000, error: '' });
  leader.ask({ type: 'handOver' });
  leader.now -= farMs;
  leader.doubtMs = 0;
  leader.restart();
  leader.pass(9_000);
  assert.is(leader.receive(2).length, 0);
  leader.pass(2_000);
  assert.is(leader.receive(2).length, 2);
});

test.run();
