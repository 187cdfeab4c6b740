import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import type { GroupOptions } from '../../groups/group-options.ts';
import type { SettleAction } from '../input-and-effect-types.ts';
import { OneQueueLeader } from '../test/one-queue-leader.ts';

const extend = { kind: 'extend', leaseMs: 600_000 } as const;
const release = { kind: 'release' } as const;
const refusal = (cancelled: boolean) => ({
  type: 'settled',
  outcomes: [{ refused: 'stale_lease', cancelled }],
});

const limits: Record<string, Partial<GroupOptions>> = {
  'the limit of its queue': { maxLeased: 1 },
  'the limit of its key': { fairBy: 'key', maxLeasedPerKey: 1 },
  'key order': { ordered: 'key' },
  'key order with round robin': { ordered: 'key', fairBy: 'key' },
};

const cancel = (leader: OneQueueLeader) =>
  leader.ask({ type: 'cancel', group: 1, dedupId: 'job', by: 'u', ownFrom: undefined });
const deletions: Record<string, (leader: OneQueueLeader, job: LeaseGrant) => unknown> = {
  cancel,
  purge: (leader) => leader.ask({ type: 'purge', group: 1, scope: 'waiting', by: 'u' }),
  delete: (leader, { lease: { offset, from, size } }) =>
    leader.ask({ type: 'deleteMessage', group: 1, offset, from, size, by: 'u' }),
};

function withRunningJob(options: Partial<GroupOptions> = { maxLeased: 1 }) {
  const leader = new OneQueueLeader({ dedupUntil: 'end', leaseMs: 600_000, ...options });
  leader.send({ key: 'a', dedupId: 'job' });
  return { leader, job: leader.receive(1) };
}

for (const [limit, options] of Object.entries(limits)) {
  for (const [name, remove] of Object.entries(deletions)) {
    test(`after a ${name}, a job keeps its slot under ${limit} until it is released`, () => {
      const { leader, job } = withRunningJob(options);
      remove(leader, job[0]!);
      leader.send({ key: 'a', dedupId: 'job' }, { key: 'b' });

      assert.equal(leader.settle(job, extend), refusal(true));
      const keys = () => leader.receive(2).map(({ message }) => message.key);
      assert.equal(keys(), options.maxLeased ? [] : ['b']);

      leader.settle(job, release);
      assert.equal(keys(), ['a']);
    });
  }

  test(`a cancelled job that hangs loses its slot under ${limit} within ten seconds`, () => {
    const { leader, job } = withRunningJob(options);
    leader.send({ key: 'a' });
    cancel(leader);
    leader.ask({
      type: 'receive',
      group: 1,
      max: 1,
      waitMs: 20_000,
      leaseMs: undefined,
      consumer: 'c',
      user: 'u',
    });

    leader.pass(9_500);
    leader.settle(job, extend);
    assert.is(leader.leased.length, 1);
    leader.pass(500);
    assert.is(leader.leased.length, 2);
  });
}

for (const [name, remove] of Object.entries(deletions)) {
  test(`after a ${name}, a slot ends with the lease, which a refused extension does not prolong`, () => {
    const { leader, job } = withRunningJob({ leaseMs: 3_000 });
    leader.pass(1_000);
    leader.settle(job, { ...extend, leaseMs: 3_000 });
    leader.pass(1_000);
    remove(leader, job[0]!);
    leader.send({ dedupId: 'job' });

    leader.pass(1_900);
    assert.equal(leader.settle(job, extend), refusal(true));
    assert.is(leader.receive(1).length, 0);
    leader.pass(400);
    assert.is(leader.receive(1).length, 1);
  });
}

const endings: SettleAction[] = [
  { kind: 'ack' },
  { kind: 'nack', delayMs: 0, error: '' },
  { kind: 'reject', reason: '' },
];
for (const action of endings) {
  test(`a refused ${action.kind} frees the slot of a cancelled job`, () => {
    const { leader, job } = withRunningJob();
    cancel(leader);
    assert.equal(leader.settle(job, action), refusal(true));
    assert.is(leader.lease(1).length, 1);
  });
}

test('the token of an earlier delivery does not free the slot', () => {
  const { leader, job } = withRunningJob();
  leader.settle(job, release);
  leader.receive(1);
  cancel(leader);
  leader.settle(job, release);
  assert.is(leader.lease(1).length, 0);
});

test('a lease is extended while its cancel is uncommitted, and survives a rollback', () => {
  const { leader, job } = withRunningJob({ leaseMs: 1_000 });
  leader.slowDown();
  cancel(leader);
  assert.match(JSON.stringify(leader.settle(job, extend)), 'extended');

  leader.refuse();
  leader.pass(20_000);
  assert.match(JSON.stringify(leader.settle(job, { kind: 'ack' })), 'acked');
});

test('a job that ends while its cancel is uncommitted keeps no slot', () => {
  const { leader, job } = withRunningJob();
  leader.slowDown();
  cancel(leader);
  leader.settle(job, { kind: 'ack' });
  leader.store();
  assert.is(leader.lease(1).length, 1);
});

test('a new leader names a cancel from before or after its election', () => {
  for (const isBefore of [true, false]) {
    const { leader, job } = withRunningJob();
    if (isBefore) {
      cancel(leader);
    }
    leader.failOver();
    cancel(leader);
    assert.equal(leader.settle(job, extend), refusal(true));
  }
});

test('an extension writes no entry, and an expired lease is not called cancelled', () => {
  const { leader, job } = withRunningJob();
  const entries = leader.rows.length;
  leader.settle(job, { ...extend, progress: '1' });
  assert.is(leader.rows.length, entries);

  leader.pass(601_000);
  assert.equal(leader.settle(job, extend), refusal(false));
});

const ack = { kind: 'ack' } as const;
const ackedRefusal = {
  type: 'settled',
  outcomes: [{ refused: 'stale_lease', cancelled: false, acked: true }],
};

test('an extension learns that its lease was acked, also before the ack is committed', () => {
  const { leader, job } = withRunningJob();
  leader.slowDown();
  leader.settle(job, ack);
  assert.equal(leader.settle(job, extend), ackedRefusal);

  leader.store();
  assert.equal(leader.settle(job, extend), ackedRefusal);
});

const redeliveries: Record<string, (leader: OneQueueLeader, job: LeaseGrant) => unknown> = {
  'take-back': (leader, { lease: { offset } }) =>
    leader.ask({ type: 'takeBack', group: 1, offset, attempt: 1, by: 'u' }),
  failover: (leader) => leader.failOver(),
};

for (const [name, redeliver] of Object.entries(redeliveries)) {
  test(`after a ${name}, the ack of another consumer does not count as the holder's`, () => {
    const { leader, job } = withRunningJob();
    redeliver(leader, job[0]!);
    const again = leader.receive(1);
    leader.slowDown();
    leader.settle(again, ack);
    assert.equal(leader.settle(job, extend), refusal(false));

    leader.store();
    assert.equal(leader.settle(job, extend), refusal(false));
  });
}

test.run();
