import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import { DataPartitionState } from '../../groups/data-partition-state.ts';
import type { ReplyValue, SettleAction } from '../input-and-effect-types.ts';
import { OneQueueLeader, offsetsOf } from '../test/one-queue-leader.ts';

const ack = { kind: 'ack' } as const;
const nack = { kind: 'nack', delayMs: 0, error: '' } as const;
const extend = { kind: 'extend', leaseMs: 5_000 } as const;
const release = { kind: 'release' } as const;

function saidBy(value: ReplyValue | undefined): string[] {
  if (value?.type !== 'settled') {
    return [value?.type ?? 'nothing'];
  }
  return value.outcomes.map((one) => ('refused' in one ? one.refused : one.outcome));
}

/** Leases messages, begins a hand-over, runs `between` and starts the next leader. */
function handedOver(
  leased: number,
  between: (leader: OneQueueLeader, grants: readonly LeaseGrant[]) => void = () => {},
) {
  const leader = new OneQueueLeader();
  const grants = leader.lease(leased);
  assert.equal(leader.ask({ type: 'handOver' }), { type: 'done', count: leased });
  between(leader, grants);
  leader.failOver();
  return { leader, grants };
}

test('after a hand-over, leases last until their deadline and then count an attempt', () => {
  const { leader, grants } = handedOver(2);
  leader.send({});
  assert.equal(saidBy(leader.settle(leader.receive(9), ack)), ['acked'], 'what nobody holds');
  leader.pass(999);
  assert.is(leader.receive(9).length, 0);
  leader.pass(300);
  const again = leader.receive(9);
  assert.equal(offsetsOf(again), offsetsOf(grants));
  assert.equal(
    again.map(({ lease }) => lease.attempt),
    [2, 2],
  );
});

test('the next leader settles and extends adopted leases', () => {
  const wanted: readonly (readonly [SettleAction, string, number])[] = [
    [ack, 'acked', 0],
    [nack, 'returned', 1],
    [{ kind: 'reject', reason: '' }, 'dead', 0],
    [extend, 'extended', 0],
    [release, 'released', 1],
  ];
  for (const [action, outcome, ready] of wanted) {
    const { leader, grants } = handedOver(1);
    assert.equal(saidBy(leader.settle(grants, action)), [outcome]);
    assert.is(leader.receive(1).length, ready, outcome);
    leader.pass(1_500);
    assert.is(leader.receive(1).length, ready, outcome);
  }
});

test('during a hand-over the leader still settles leases, but does not grant or extend them', () => {
  const { leader, grants } = handedOver(2, (before, given) => {
    before.send({});
    assert.is(before.receive(9).length, 0);
    assert.equal(saidBy(before.settle(given, extend)), [
      'partition_unavailable',
      'partition_unavailable',
    ]);
    assert.equal(saidBy(before.settle(given, release)), [
      'partition_unavailable',
      'partition_unavailable',
    ]);
    assert.equal(saidBy(before.settle(given.slice(0, 1), ack)), ['acked']);
    assert.equal(saidBy(before.settle(given.slice(1), nack)), ['returned']);
  });
  assert.is(leader.group.acked, 1);
  const ready = leader.receive(9);
  assert.ok(offsetsOf(ready).includes(grants[1]!.lease.offset), 'it was given back');
  assert.equal(saidBy(leader.settle(grants, ack)), ['stale_lease', 'stale_lease']);
});

test('after a cancelled hand-over the leader grants again, and a later leader adopts nothing', () => {
  const leader = new OneQueueLeader({ leaseMs: 60_000 });
  const grants = leader.lease(1);
  leader.send({});
  leader.ask({ type: 'handOver' });
  leader.ask({
    type: 'receive',
    group: 1,
    max: 1,
    waitMs: 20_000,
    leaseMs: undefined,
    consumer: 'c',
    user: 'u',
  });
  assert.is(leader.response, undefined);
  leader.pass(10_000);
  assert.is(leader.response?.type, 'received');
  leader.settle(grants, release);
  const [again] = leader.receive(1);
  assert.is(again?.lease.offset, grants[0]?.lease.offset);
  leader.failOver();
  assert.equal(
    saidBy(leader.settle([again!], ack)),
    ['acked'],
    'not held for the one who gave it back',
  );
});

test('a leader that nobody replaces grants again', () => {
  const leader = new OneQueueLeader();
  leader.lease(1);
  leader.ask({ type: 'handOver' });
  leader.send({});
  leader.pass(9_000);
  assert.is(leader.receive(9).length, 0);
  leader.pass(1_000);
  assert.is(leader.receive(9).length, 2);
});

test('waiting consumers are served when a hand-over without leases times out', () => {
  const leader = new OneQueueLeader();
  assert.equal(leader.ask({ type: 'handOver' }), { type: 'done', count: 0 });
  leader.send({});
  leader.ask({
    type: 'receive',
    group: 1,
    max: 1,
    waitMs: 20_000,
    leaseMs: undefined,
    consumer: 'c',
    user: 'u',
  });
  leader.pass(9_000);
  assert.is(leader.response, undefined);
  leader.pass(1_000);
  assert.is(leader.response?.type, 'received');
});

const ofOperator = { node: 'n2', id: 'a' };
const ofController = { node: 'n3', id: 'a' };

test('a leader grants and extends again as soon as every planned change is given up', () => {
  const leader = new OneQueueLeader();
  const grants = leader.lease(1);
  leader.ask({ type: 'handOver', change: ofOperator });
  leader.ask({ type: 'handOver', change: ofController });
  leader.send({});

  leader.input({ type: 'cancelHandOver', changes: [ofOperator, { node: 'n3', id: 'earlier' }] });
  assert.equal(saidBy(leader.settle(grants, extend)), ['partition_unavailable']);
  assert.is(leader.receive(9).length, 0);

  leader.input({ type: 'cancelHandOver', changes: [ofController] });
  assert.equal(saidBy(leader.settle(grants, extend)), ['extended']);
  assert.is(leader.receive(9).length, 1);
  assert.equal(leader.group.leaseHandover.handedOver, []);
});

test('a planned change that is given up leaves the leases of a stop in the log', () => {
  const { leader, grants } = handedOver(1, (before) => {
    before.ask({ type: 'handOver', change: ofController });
    before.input({ type: 'cancelHandOver', changes: [ofController] });
  });
  assert.is(leader.receive(9).length, 0);
  assert.equal(saidBy(leader.settle(grants, ack)), ['acked']);
});

test('a hand-over that was not stored is cancelled', () => {
  const leader = new OneQueueLeader();
  leader.lease(1);
  leader.slowDown();
  leader.ask({ type: 'handOver' });
  leader.refuse();
  assert.is(leader.response?.type, 'refused');
  leader.pass(2_000);
  assert.is(leader.receive(1).length, 1);
});

test('leases of messages purged after the hand-over are not adopted', () => {
  const { leader, grants } = handedOver(2, (before) => {
    before.ask({ type: 'purge', group: 1, scope: 'all', by: 'u' });
  });
  assert.equal(saidBy(leader.settle(grants, ack)), ['stale_lease', 'stale_lease']);
  assert.is(leader.group.droppedTotal, 2);
  leader.pass(5_000);
  assert.is(leader.receive(9).length, 0);
});

test('leases of messages redriven after the hand-over are not adopted, and the others are', () => {
  const { leader, grants } = handedOver(2, (before, given) => {
    before.reject(given.slice(0, 1));
    before.redrive();
  });
  assert.equal(offsetsOf(leader.receive(9)), [grants[0]!.lease.offset]);
  assert.equal(saidBy(leader.settle(grants, ack)), ['stale_lease', 'acked']);
});

test('the leader after the next one has nothing to adopt, and the state says so', () => {
  const { leader } = handedOver(2);
  assert.is(leader.group.leaseHandover.adopted.length, 2);
  leader.failOver();
  const { leaseHandover } = leader.group;
  assert.equal(
    [
      leaseHandover.adopted.length,
      leaseHandover.handedOver.length,
      leader.state.handover.groups.size,
    ],
    [0, 0, 0],
  );
  assert.is(leader.receive(9).length, 2);
});

/** Leases a message, stops 400 ms later, and starts again after an hour. */
function restarted(): OneQueueLeader {
  const leader = new OneQueueLeader();
  leader.lease(1);
  leader.pass(400);
  leader.ask({ type: 'handOver', stop: 'member' });
  leader.now += 3_600_000;
  leader.failOver();
  return leader;
}

test('after a stop, a lease continues with the time that it had left', () => {
  const leader = restarted();
  leader.pass(599);
  assert.is(leader.receive(1).length, 0);
  leader.pass(257);
  assert.is(leader.receive(1)[0]?.lease.attempt, 2);
});

test('the leases of a stop do not come back after a later crash', () => {
  const leader = restarted();
  leader.failOver();
  assert.is(leader.receive(1)[0]?.lease.attempt, 1);
});

test('a stop on a full disk loses the leases, and costs no attempt', () => {
  const leader = new OneQueueLeader();
  leader.lease(1);
  leader.slowDown();
  leader.ask({ type: 'handOver', stop: 'member' });
  leader.refuse();
  leader.failOver();
  assert.is(leader.receive(1)[0]?.lease.attempt, 1);
});

test('many leases are written in slices', () => {
  const leader = new OneQueueLeader();
  const grants = [400, 400, 400].flatMap((count) => leader.lease(count));
  assert.equal(leader.ask({ type: 'handOver' }), { type: 'done', count: 1_200 });
  leader.failOver();
  assert.is(leader.group.leaseHandover.adopted.length, 1_200);
  assert.is(leader.receive(9).length, 0);
  assert.is(leader.log.filter(({ leases }) => leases?.group).length, 2);
  leader.settle(grants, ack);
  assert.is(leader.group.acked, 1_200);
});

type Deed = (leader: OneQueueLeader) => void;
const deeds: readonly Deed[] = [
  (leader) => leader.lease(2),
  (leader) => leader.settle(leader.leased.slice(-1), ack),
  (leader) => leader.settle(leader.leased.slice(-2, -1), nack),
  (leader) => leader.settle(leader.leased.slice(-1), release),
  (leader) => leader.ask({ type: 'handOver' }),
  (leader) => leader.ask({ type: 'handOver', stop: 'member' }),
  (leader) => leader.pass(10_000),
  (leader) => leader.failOver(),
  (leader) => leader.reject(leader.leased.slice(-1)),
  (leader) => leader.redrive(),
  (leader) => leader.pass(400),
];

test('a checkpoint preserves handed-over and adopted leases', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(deeds.length - 1), { maxLength: 40 }), (chosen) => {
      const leader = new OneQueueLeader();
      for (const index of chosen) {
        deeds[index]!(leader);
      }
      const { state } = leader;
      state.markDirty(state.groups.keys());
      const parts = state.takeDirtyParts().map(({ group, state }) => ({ group, state: state! }));
      const restored = new DataPartitionState();
      restored.restore(state.header(), parts);
      assert.is(restored.hash(), state.hash());
      const { handedOver, adopted } = leader.group.leaseHandover;
      assert.is(restored.handover.groups.size, handedOver.length + adopted.length > 0 ? 1 : 0);
      const { accepted, live, acked, droppedTotal, dead } = leader.group;
      assert.is(accepted, live + acked + droppedTotal + dead.count);
    }),
  );
});

test.run();
