// Shortcuts for the tests of `ratePerKey`.
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import type { OneQueueLeader } from './one-queue-leader.ts';
import { ack, hour, queueWith } from './postpone-rig.ts';

type Options = NonNullable<ConstructorParameters<typeof OneQueueLeader>[0]>;

const rated = (ratePerKey: string, more: Options) =>
  ({ fairBy: 'key', leaseMs: hour, ratePerKey, ...more }) as const;

export const ratedQueue = (rate: string, more: Options = {}) => queueWith(rated(rate, more));

export const changeRate = (leader: OneQueueLeader, rate: string) => leader.define(rated(rate, {}));

/** Sends a message for each letter, which is its key. */
export const sendKeys = (leader: OneQueueLeader, letters: string, more = {}) =>
  leader.send(...[...letters].map((key) => ({ key, ...more })));

/** The keys of deliveries as one sorted text. A message without a key is `-`. */
export const keysOf = (grants: readonly LeaseGrant[]): string =>
  grants
    .map(({ message }) => message.key || '-')
    .sort()
    .join('');

/** Receives and acks all that can be delivered now. */
export function takeAll(leader: OneQueueLeader): LeaseGrant[] {
  const all: LeaseGrant[] = [];
  for (let grants = leader.receive(100); grants.length > 0; grants = leader.receive(100)) {
    leader.settle(grants, ack);
    all.push(...grants);
  }
  return all;
}

export const takeKeys = (leader: OneQueueLeader): string => keysOf(takeAll(leader));

/** Sends one message for each of `count` keys. */
export function sendToMany(leader: OneQueueLeader, count: number): void {
  leader.send(...Array.from({ length: count }, (_, n) => ({ key: `key-${n}` })));
}

/** Starts a long poll. The result returns the keys that it has got, or undefined while it waits. */
export function longPoll(leader: OneQueueLeader, waitMs = 20_000): () => string | undefined {
  const wanted = { max: 10, waitMs, leaseMs: undefined, consumer: 'c', user: 'u' };
  const id = leader.request({ type: 'receive', group: 1, ...wanted });
  return () => {
    const reply = leader.responses[id];
    return reply?.type === 'received' ? keysOf(reply.grants) : undefined;
  };
}
