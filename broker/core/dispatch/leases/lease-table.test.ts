import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OneQueueLeader } from '../../partition/test/one-queue-leader.ts';
import type { LeaseGrant } from './lease.ts';

const limited = (maxLeasedPerKey: number, more = {}) =>
  new OneQueueLeader({ fairBy: 'key', maxLeasedPerKey, ...more });
const withKeys = (keys: string) => [...keys].map((key) => ({ key: key === '-' ? '' : key }));
const keysOf = (grants: readonly LeaseGrant[]) =>
  grants
    .map(({ message }) => message.key || '-')
    .sort()
    .join('');
const ack = { kind: 'ack' } as const;

test('a key at its limit waits, while other keys and messages without a key go ahead', () => {
  const leader = limited(2);
  leader.send(...withKeys('aaaab---'));
  const grants = leader.receive(9);
  assert.equal([keysOf(grants), leader.receive(9)], ['---aab', []]);
  leader.settle([grants.find(({ message }) => message.key === 'a')!], ack);
  assert.is(keysOf(leader.receive(9)), 'a');
});

test('the limit of a key counts over all priorities', () => {
  const leader = limited(2);
  leader.send({ key: 'a' }, { key: 'a', priority: 5 }, { key: 'a', priority: 9 });
  const priorities = leader.receive(9).map(({ message }) => message.lane);
  assert.equal(priorities, [9, 5]);
});

test('a limit that is set later counts the running leases', () => {
  const leader = new OneQueueLeader({ fairBy: 'key' });
  leader.send(...withKeys('aaaa'));
  leader.receive(2);
  leader.define({ fairBy: 'key', maxLeasedPerKey: 3 });
  assert.is(keysOf(leader.receive(9)), 'a');
});

test('a late extension does not take a key over its limit', () => {
  const leader = limited(1, { retryDelayMs: 60_000 });
  leader.send(...withKeys('aa'));
  const [late] = leader.receive(1);
  leader.pass(1_500);
  assert.is(leader.receive(1).length, 1);
  const items = [{ claim: late!.lease, action: { kind: 'extend', leaseMs: 1_000 } as const }];
  const response = leader.ask({ type: 'settle', group: 1, items, by: 'u', late: true });
  assert.equal(response, {
    type: 'settled',
    outcomes: [{ refused: 'stale_lease', cancelled: false }],
  });
});

test('under any mix of work, no key exceeds its limit, and the queue drains', async () => {
  const open = (leader: OneQueueLeader, n: number) => {
    const leases = leader.partition.dispatcher(1)?.leases;
    const held = leader.leased.filter(({ lease }) => leases?.get(lease.offset) === lease);
    return held.slice(n % 3, (n % 3) + 2);
  };
  const steps: ((leader: OneQueueLeader, n: number) => unknown)[] = [
    (leader, n) => leader.send(...withKeys('aab').map((one) => ({ ...one, priority: n % 3 }))),
    (leader, n) => leader.receive(1 + (n % 5)),
    (leader, n) => leader.settle(open(leader, n), ack),
    (leader, n) => leader.settle(open(leader, n), { kind: 'release' }),
    (leader, n) => leader.settle(open(leader, n), { kind: 'nack', delayMs: n, error: '' }),
    (leader) => leader.ask({ type: 'purge', group: 1, scope: 'waiting', by: 'u' }),
    (leader, n) => leader.pass(20 * n),
  ];
  const script = fc.array(fc.tuple(fc.nat(steps.length - 1), fc.nat(99)), {
    minLength: 20,
    maxLength: 40,
  });
  const check = fc.property(script, (moves) => {
    const leader = limited(2);
    for (const [step, n] of moves) {
      steps[step]!(leader, n);
      const offsets = [...(leader.partition.dispatcher(1)?.leases.keys() ?? [])];
      const byKey = Map.groupBy(offsets, (offset) => leader.group.index!.get(offset)!.key);
      for (const own of byKey.values()) {
        assert.ok(own.length <= 2);
      }
    }
    for (let round = 0; round < 100 && leader.group.live > 0; round++) {
      leader.pass(1_100);
      leader.settle(leader.receive(100), ack);
    }
    assert.is(leader.group.live, 0);
  });
  await fc.assert(check, { numRuns: 60, seed: 1 });
});

test.run();
