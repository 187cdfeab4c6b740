import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import type { ReplyValue, SettleAction } from '../input-and-effect-types.ts';
import { OneQueueLeader, offsetsOf } from '../test/one-queue-leader.ts';

const ack = { kind: 'ack' } as const;
const nack = { kind: 'nack', delayMs: 0, error: '' } as const;
const extend = { kind: 'extend', leaseMs: 5_000 } as const;
const release = { kind: 'release' } as const;
const purge = { type: 'purge', group: 1, scope: 'all', by: 'u' } as const;

function outcomesOf(value: ReplyValue | undefined): string {
  if (value?.type !== 'settled') {
    return value?.type === 'refused' ? value.refused : 'no answer';
  }
  return value.outcomes.map((one) => ('refused' in one ? one.refused : one.outcome)).join();
}

function late(
  leader: OneQueueLeader,
  grants: readonly LeaseGrant[],
  action: SettleAction = ack,
): string {
  const items = grants.map(({ lease }) => ({ claim: lease, action }));
  return outcomesOf(leader.ask({ type: 'settle', group: 1, items, by: 'u', late: true }));
}

const settlements = ({ responses }: OneQueueLeader) =>
  responses.filter((one) => one?.type === 'settled').map(outcomesOf);

/** Leases a message and lets its lease run out. */
function expired(options: ConstructorParameters<typeof OneQueueLeader>[0] = {}) {
  const leader = new OneQueueLeader(options);
  const grants = leader.lease(1);
  leader.pass(1_300);
  return { leader, grants };
}

for (const [state, retryDelayMs] of [
  ['is ready', 0],
  ['waits for its retry', 2_000],
] as const) {
  test(`an ack after the lease counts on request while the message ${state}`, () => {
    const { leader, grants } = expired({ retryDelayMs });
    assert.is(leader.group.scheduled.count, retryDelayMs ? 1 : 0);
    assert.is(outcomesOf(leader.settle(grants, ack)), 'stale_lease');
    assert.is(late(leader, [...grants, ...grants]), 'acked,acked');
    assert.is(late(leader, grants), 'stale_lease');
    leader.pass(5_000);
    assert.equal([leader.group.acked, leader.group.live, leader.receive(9).length], [1, 0, 0]);
  });

  test(`a late extend resumes the lease and its attempt while the message ${state}`, () => {
    const { leader, grants } = expired({ retryDelayMs });
    assert.is(late(leader, grants, extend), 'extended');
    leader.pass(4_000);
    assert.is(leader.receive(9).length, 0);
    assert.is(outcomesOf(leader.settle(grants, release)), 'released');
    assert.is(late(leader, grants), 'stale_lease');
    assert.is(leader.receive(9)[0]?.lease.attempt, 1);
  });
}

test('a late ack changes nothing if its token is of an earlier message with the same offset, epoch and attempt', () => {
  const { leader, grants } = expired();
  const fromBeforeRestore = grants.map((one) => ({
    ...one,
    lease: { ...one.lease, nonce: one.lease.nonce + 2 ** 20 },
  }));
  assert.is(late(leader, fromBeforeRestore), 'stale_lease');
  assert.is(
    leader.receive(9)[0]?.lease.attempt,
    2,
    'the new message is ready, and its first attempt still counts',
  );
});

test('only acks and extensions can be late', () => {
  const { leader, grants } = expired();
  for (const action of [nack, release, { kind: 'reject', reason: '' } as const]) {
    assert.is(late(leader, grants, action), 'stale_lease');
  }
});

test('a late ack is stale once the message was delivered again, however that delivery ended', () => {
  for (const action of [undefined, release, nack, { ...nack, temporary: true } as const]) {
    const { leader, grants } = expired();
    const again = leader.receive(1);
    if (action) {
      leader.settle(again, action);
    }
    assert.is(late(leader, grants), 'stale_lease');
    leader.pass(1_300);
    assert.is(late(leader, grants), 'stale_lease');
  }
});

test('a late ack is stale after a nack, a death, a redrive, a purge and a change of leader', () => {
  const nacked = new OneQueueLeader();
  nacked.settle(nacked.lease(1), nack);
  assert.is(late(nacked, nacked.leased), 'stale_lease');
  const dead = expired({ maxAttempts: 1 });
  assert.is(late(dead.leader, dead.grants), 'stale_lease');
  dead.leader.redrive();
  assert.is(late(dead.leader, dead.grants), 'stale_lease');
  for (const end of [
    (one: OneQueueLeader) => one.ask(purge),
    (one: OneQueueLeader) => one.failOver(),
  ]) {
    const { leader, grants } = expired();
    end(leader);
    assert.equal([late(leader, grants), leader.group.acked], ['stale_lease', 0]);
  }
});

test('a purge wins over a late ack that is not committed yet, in either order', () => {
  for (const isPurgeFirst of [true, false]) {
    const { leader, grants } = expired();
    leader.slowDown();
    if (isPurgeFirst) {
      leader.ask(purge);
    }
    late(leader, grants);
    if (!isPurgeFirst) {
      leader.ask(purge);
    }
    leader.store();
    assert.equal([settlements(leader), leader.group.droppedTotal], [['stale_lease'], 1]);
  }
});

test('two late acks wait for an expiry that is not committed yet, and win over a waiting consumer', () => {
  const leader = new OneQueueLeader();
  const grants = leader.lease(1);
  leader.ask({
    type: 'receive',
    group: 1,
    max: 1,
    waitMs: 20_000,
    leaseMs: undefined,
    consumer: 'c',
    user: 'u',
  });
  leader.slowDown();
  leader.pass(1_300);
  assert.equal([late(leader, grants), late(leader, grants)], ['no answer', 'no answer']);
  leader.store();
  assert.equal(
    [settlements(leader), leader.group.acked, leader.leased.length],
    [['acked', 'acked'], 1, 1],
  );
});

test('a late ack that a full disk refused can be repeated', () => {
  const { leader, grants } = expired();
  leader.slowDown();
  late(leader, grants);
  leader.refuse();
  assert.is(outcomesOf(leader.response), 'storage_full');
  assert.is(late(leader, grants), 'acked');
});

test('a late ack lets the next message of its key go, and a late extend holds it back', () => {
  const leader = new OneQueueLeader({ ordered: 'key', retryDelayMs: 60_000 });
  leader.send({ key: 'a' }, { key: 'a' });
  const first = leader.receive(9);
  leader.pass(1_300);
  assert.is(late(leader, first, extend), 'extended');
  assert.is(leader.receive(9).length, 0);
  leader.pass(5_300);
  assert.is(late(leader, first), 'acked');
  assert.equal(offsetsOf(leader.receive(9)), [first[0]!.lease.offset + 1]);
});

test('a late extend keeps to maxLeased', () => {
  const { leader, grants } = expired({ maxLeased: 1, retryDelayMs: 60_000 });
  assert.is(leader.lease(1).length, 1);
  assert.equal([late(leader, grants, extend), late(leader, grants)], ['stale_lease', 'acked']);
});

test('a lease that was handed over and then ran out can be acked late', () => {
  const leader = new OneQueueLeader();
  const grants = leader.lease(1);
  leader.ask({ type: 'handOver' });
  leader.failOver();
  leader.pass(1_300);
  assert.equal(
    [outcomesOf(leader.settle(grants, ack)), late(leader, grants)],
    ['stale_lease', 'acked'],
  );
});

test.run();
