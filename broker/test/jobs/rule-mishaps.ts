import type { LeaseGrant } from '../../core/dispatch/leases/lease.ts';
import type { OneQueueLeader } from '../../core/partition/test/one-queue-leader.ts';
import { ack, hour, postpone, queueWith } from '../../core/partition/test/postpone-rig.ts';
import { Random } from '../simulation/random.ts';

const orders = [{}, { ordered: 'key' }, { fairBy: 'key', maxLeasedPerKey: 2 }] as const;
const conditions = [{}, { whenIdle: true }, { maxLeased: 1 }, { rate: '3/s' }] as const;
const endings = [ack, { kind: 'release' }, { kind: 'nack', delayMs: 0, error: 'e' }] as const;
const poll = { waitMs: 500, leaseMs: undefined, consumer: 'c', user: 'u' };

/**
 * Takes a queue through random rules of postponement, while its reads are slow, its writes are slow
 * or fail, and its leader changes. Each rule lasts five seconds.
 */
export function queueAfterMishaps(seed: number): OneQueueLeader {
  const random = new Random(seed);
  const options = { ...random.pick(orders), leaseMs: 5_000, maxAttempts: 1_000 };
  const leader = queueWith({ ...options, sliceMax: 3 });
  const leased: LeaseGrant[] = [];

  const send = () =>
    leader.send({
      user: random.pick(['a', 'b', 'c']),
      key: random.pick(['', 'x', 'y']),
      priority: random.pick([0, 0, 5]),
      ttlMs: random.pick([0, hour]),
    });
  const receive = () =>
    leader.request({ type: 'receive', group: 1, max: random.pick([1, 4]), ...poll }, (reply) => {
      leased.push(...(reply?.type === 'received' ? reply.grants : []));
    });
  const setRule = () => {
    const search = random.pick(['sender:a', 'sender:b', 'key:x']);
    postpone(leader, { search, forMs: 5_000, ...random.pick(conditions) });
  };
  const steps = [
    send,
    send,
    send,
    receive,
    setRule,
    () => leader.settle(leased.splice(0, 3), random.pick(endings)),
    () => leader.tick(300),
    () => (random.chance(0.5) ? leader.slowReads() : leader.read()),
    () => (random.chance(0.5) ? leader.slowDown() : leader.store()),
    () => (random.chance(0.9) ? leader.refuse() : leader.failOver()),
  ];
  for (let step = 0; step < 200; step++) {
    random.pick(steps)();
  }

  leader.store();
  leader.read();
  return leader;
}
