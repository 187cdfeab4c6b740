import * as assert from 'uvu/assert';
import type { HoldScope } from '../../../../proto/nack-hold-types.ts';
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import type { GroupOptions } from '../../groups/group-options.ts';
import { OneQueueLeader } from './one-queue-leader.ts';

export const usual = { maxHoldMs: 60_000, leaseMs: 600_000 };
export const fair = { fairBy: 'key' } as const;
export const ordered = { ordered: 'key' } as const;

/** A queue with one message for each letter of `keys`. */
export function queueOf(keys: string, options: Partial<GroupOptions> = {}) {
  const leader = new OneQueueLeader({ ...usual, ...options });
  leader.send(...[...keys].map((key) => ({ key })));
  return leader;
}

export function nack(
  leader: OneQueueLeader,
  hold: HoldScope,
  delayMs: number,
  grants?: readonly LeaseGrant[],
) {
  const action = { kind: 'nack', temporary: true, error: '', delayMs, hold } as const;
  const response = leader.settle(grants ?? leader.receive(1), action);
  leader.pass(0);
  return Object(response.type === 'settled' && response.outcomes.at(-1));
}

export const keysOf = (grants: readonly LeaseGrant[]) =>
  grants.map(({ message }) => message.key).join('');

/** Fails unless a consumer that waits from now on gets its first message after `ms`. */
export function expectWait(leader: OneQueueLeader, ms: number): void {
  const wanted = { max: 1, waitMs: ms + 1_000, leaseMs: undefined, consumer: 'c', user: 'u' };
  const id = leader.request({ type: 'receive', group: 1, ...wanted });
  leader.pass(ms - 1);
  assert.is(leader.responses[id], undefined, 'a message came early');
  leader.pass(10);
  assert.is(Object(leader.responses[id]).grants?.length, 1, 'no message came');
}

/** Each scope of a hold, with the options of a queue that allows it. */
export const holdKinds = (
  [
    ['queue', {}],
    ['queue', fair],
    ['queue', ordered],
    ['key', fair],
    ['key', ordered],
  ] as const
).map(([scope, options]) => {
  const hold = `a hold of a ${scope} (${Object.keys(options)[0] ?? 'plain'})`;
  return { scope, options, hold };
});
