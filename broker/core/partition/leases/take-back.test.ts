import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import { OneQueueLeader } from '../test/one-queue-leader.ts';
import { applyOne } from '../test/test-leader.ts';

function takeBack(leader: OneQueueLeader, { lease: { offset } }: LeaseGrant, attempt?: number) {
  const reply = leader.ask({ type: 'takeBack', group: 1, offset, attempt, by: 'ann' });
  return reply.type === 'takenBack' ? reply.state : reply.type === 'refused' && reply.refused;
}

/**
 * Acks in the way of the SDK, which asks for a late ack. Returns whether that has ended the
 * message.
 */
function acksLate(leader: OneQueueLeader, { lease: claim }: LeaseGrant): boolean {
  leader.ask({
    type: 'settle',
    group: 1,
    items: [{ claim, action: { kind: 'ack' } }],
    by: 'u',
    late: true,
  });
  return leader.group.acked > 0;
}

/** Acks in the way of an SQS handle whose lease has ended. */
function acksByHandle(
  leader: OneQueueLeader,
  { lease: { group, offset, from, size, attempt } }: LeaseGrant,
): boolean {
  const handle = { ackedAttempt: attempt, revivedAt: 0 };
  leader.ask({ type: 'deleteMessage', group, offset, from, size, by: 'u', ...handle });
  return leader.group.acked > 0;
}

const mishaps: Readonly<Record<string, (leader: OneQueueLeader) => void>> = {
  nothing: () => {},
  failover: (leader) => leader.failOver(),
  'planned change of leader': (leader) => {
    leader.ask({ type: 'handOver' });
    leader.failOver();
  },
  'checkpoint and restart': (leader) => {
    leader.checkpoint();
    leader.restart();
  },
  'redrive and failover': (leader) => {
    leader.redrive();
    leader.failOver();
  },
};

test('a message that was taken back is settled by no ack of that attempt, whatever happens next', () => {
  const queues = { ready: {}, scheduled: { retryDelayMs: 60_000 }, dead: { maxAttempts: 1 } };
  for (const [state, options] of Object.entries(queues)) {
    for (const [name, mishap] of Object.entries(mishaps)) {
      const leader = new OneQueueLeader(options);
      const grant = leader.lease(1)[0]!;
      assert.is(takeBack(leader, grant), state);
      mishap(leader);
      assert.equal(
        [acksLate(leader, grant), acksByHandle(leader, grant)],
        [false, false],
        `${state}, ${name}`,
      );
    }
  }
});

test('a take-back counts as an attempt, and the next attempt can be acked late', () => {
  for (const acks of [acksLate, acksByHandle]) {
    const leader = new OneQueueLeader();
    takeBack(leader, leader.lease(1)[0]!);
    const next = leader.receive(1)[0]!;
    assert.is(next.lease.attempt, 2);
    leader.pass(1_300);
    assert.ok(acks(leader, next));
  }
});

test('a lease that a planned change of leader has kept can be taken back for good', () => {
  const leader = new OneQueueLeader();
  const grant = leader.lease(1)[0]!;
  leader.ask({ type: 'handOver' });
  assert.is(takeBack(leader, grant), 'ready');
  leader.failOver();
  assert.equal([acksLate(leader, grant), leader.receive(1)[0]?.lease.attempt], [false, 2]);
});

test('only the running attempt can be taken back', () => {
  const leader = new OneQueueLeader();
  const grant = leader.lease(1)[0]!;
  assert.equal([takeBack(leader, grant, 1), takeBack(leader, grant, 1)], ['ready', 'not_leased']);
  leader.receive(1);
  assert.equal([takeBack(leader, grant, 1), takeBack(leader, grant, 2)], ['not_leased', 'ready']);
});

test('a take-back is forgotten after its message has ended', () => {
  const leader = new OneQueueLeader();
  for (let round = 0; round < 3; round += 1) {
    takeBack(leader, leader.lease(1)[0]!);
    leader.settle(leader.receive(1), { kind: 'ack' });
  }
  assert.equal([leader.group.acked, leader.group.takeBackOutcome.length], [3, 1]);
});

test('a take-back of an expired message appends nothing after the deletion of its queue', () => {
  const leader = new OneQueueLeader({ ttlMs: 500 });
  const [grant] = leader.lease(1);
  leader.pass(600);
  leader.slowDown();
  const request = leader.request({
    type: 'takeBack',
    group: 1,
    offset: grant!.lease.offset,
    attempt: 1,
    by: 'ann',
  });
  leader.request(applyOne({ type: 'remove', group: 1, catalogOffset: 2, by: 'ann' }));
  leader.store();
  assert.equal(leader.responses[request], { type: 'refused', refused: 'queue_not_found' });
  leader.restart();
});

test.run();
