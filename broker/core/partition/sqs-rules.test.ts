import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LeaseGrant } from '../dispatch/leases/lease.ts';
import { OneQueueLeader, offsetsOf } from './test/one-queue-leader.ts';

const nack = { kind: 'nack', delayMs: 0, error: '' } as const;

function ackEnded(leader: OneQueueLeader, { lease, revivedAt = 0 }: LeaseGrant): string {
  const { group, offset, from, size, attempt: ackedAttempt } = lease;
  const reply = leader.ask({
    type: 'deleteMessage',
    group,
    offset,
    from,
    size,
    by: 'u',
    ackedAttempt,
    revivedAt,
  });
  return reply?.type === 'refused' ? reply.refused : reply?.type;
}

/** Leases a message beyond the limit of its queue, which has one attempt. */
function leaseWithoutLimit() {
  const leader = new OneQueueLeader({ maxAttempts: 1 });
  leader.send({});
  const wanted = {
    max: 1,
    waitMs: 0,
    leaseMs: undefined,
    consumer: 'c',
    user: 'u',
    ignoresMaxAttempts: true,
  };
  leader.ask({ type: 'receive', group: 1, ...wanted });
  return leader;
}

test('a lease ignores the limit of attempts also after a planned change of leader', () => {
  const leader = leaseWithoutLimit();
  leader.ask({ type: 'handOver' });
  leader.failOver();
  leader.pass(1_300);
  assert.equal([leader.group.dead.count, leader.receive(1)[0]?.lease.attempt], [0, 2]);
});

test('a lease ignores the limit of attempts also after a crash', () => {
  const leader = leaseWithoutLimit();
  leader.failOver();
  const items = [{ claim: leader.leased[0]!.lease, action: nack }];
  leader.ask({ type: 'settle', group: 1, items, by: 'u', ignoresMaxAttempts: true });
  assert.equal([leader.group.dead.count, leader.receive(1)[0]?.lease.attempt], [0, 2]);
});

test('an ended lease acks its ready, retrying or dead message, also under the next leader', () => {
  for (const options of [{}, { retryDelayMs: 60_000 }, { maxAttempts: 1 }]) {
    const leader = new OneQueueLeader(options);
    const [grant] = leader.lease(1);
    leader.pass(1_300);
    leader.failOver();
    assert.equal(
      [ackEnded(leader, grant!), ackEnded(leader, grant!)],
      ['done', 'message_not_found'],
    );
    const { accepted, acked, live, dead, droppedTotal } = leader.group;
    assert.equal([accepted, acked, live, dead.count, droppedTotal], [1, 1, 0, 0, 0]);
  }
});

for (const [when, between] of Object.entries({
  'under one leader': () => {},
  'across a failover'(leader: OneQueueLeader) {
    leader.checkpoint();
    leader.failOver();
  },
})) {
  test(`an older lease acks a message that another consumer holds, but not with key order, ${when}`, () => {
    for (const options of [{}, { ordered: 'key' }] as const) {
      const leader = new OneQueueLeader(options);
      const [oldest] = leader.lease(1);
      leader.pass(1_300);
      leader.settle(leader.receive(1), nack);
      between(leader);
      assert.is(leader.receive(1)[0]!.lease.attempt, 3);
      const expected = 'ordered' in options ? ['stale_lease', 0] : ['done', 1];
      assert.equal([ackEnded(leader, oldest!), leader.group.acked], expected);
      leader.pass(1_300);
      assert.is(leader.group.dead.count, 1 - leader.group.acked);
    }
  });

  test(`after a redrive, only the leases of the new round ack the message, ${when}`, () => {
    const leader = new OneQueueLeader();
    leader.send({});
    const earlier = [1, 2].flatMap(() => {
      const grants = leader.receive(1);
      leader.reject(grants);
      leader.redrive();
      return grants;
    });
    assert.is(ackEnded(leader, earlier[1]!), 'stale_lease');
    const [later] = leader.receive(1);
    leader.pass(1_300);
    between(leader);
    leader.receive(1);
    const outcomes = [...earlier, later!].map((grant) => ackEnded(leader, grant));
    assert.equal(outcomes, ['stale_lease', 'stale_lease', 'done']);
  });
}

test('the ack of an ended lease waits for an uncommitted nack', () => {
  const leader = new OneQueueLeader();
  const grants = leader.lease(1);
  leader.slowDown();
  leader.settle(grants, nack);
  assert.is(ackEnded(leader, grants[0]!), undefined);
  leader.store();
  assert.equal([leader.response, leader.group.acked], [{ type: 'done', count: 1 }, 1]);
});

test('an ended lease acks no letter that an earlier leader may have copied', () => {
  const leader = new OneQueueLeader({ maxAttempts: 1, deadTo: 'failed' });
  const [first, second] = leader.lease(2);
  leader.pass(1_300);
  assert.is(ackEnded(leader, first!), 'done');
  leader.failOver();
  assert.is(ackEnded(leader, second!), 'stale_lease');
});

test('a message that keeps its key order follows a delayed one: uncommitted, committed, restored or just due', () => {
  const between: Record<string, (leader: OneQueueLeader) => void> = {
    uncommitted: () => {},
    committed: (leader) => leader.store(),
    restored(leader) {
      leader.store();
      leader.checkpoint();
      leader.failOver();
    },
    due(leader) {
      leader.store();
      leader.now += 5_000;
    },
  };
  for (const [state, act] of Object.entries(between)) {
    const leader = new OneQueueLeader({ ordered: 'key' });
    leader.slowDown();
    leader.send({ key: 'a', dueAt: leader.now + 5_000 });
    act(leader);
    leader.send({ key: 'a', keepsKeyOrder: true });
    leader.store();
    if (state !== 'due') {
      assert.equal(leader.receive(9), [], state);
    }
    leader.pass(5_000);
    const order = [1, 2].flatMap(() => {
      const grants = leader.receive(9);
      leader.settle(grants, { kind: 'ack' });
      return offsetsOf(grants);
    });
    assert.ok(order.length === 2 && order[0]! < order[1]!, `${state}: ${order}`);
  }
});

test.run();
