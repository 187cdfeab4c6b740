// The limits that can keep a group's ready messages from its consumers. This is their only list:
// delivery asks it how many messages may go, and `bottleneck-tracker.ts` asks it which limit is in
// the way.

import { limits } from '../../../../proto/limits.ts';
import type { DeliveryLimit } from '../../../../proto/shared/diagnosis/groups/delivery-limits.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { readyCount } from '../../postpone/postponed-state-lookups.ts';
import { takeFirst } from '../../take-first.ts';
import type { DispatchContext } from '../dispatch-context.ts';
import type { LeaseTable } from '../leases/lease-table.ts';
import { deadLetterCapacity } from './dead-letter-limit.ts';
import { wholeGroup } from './worker-requested-holds.ts';

/** A group with its running jobs. */
export interface GroupWithLeases {
  readonly group: DeliveryGroup;
  readonly leases: LeaseTable;
  readonly ending?: ReadonlySet<number>;
  readonly isCheckingTokens?: boolean;
}

export interface LimitContext
  extends Pick<DispatchContext, 'now' | 'locks' | 'rateLimits' | 'deadMax'> {
  /** The keys whose jobs are just being tried after a hold. The diagnosis counts them as held. */
  readonly justHeld?: ReadonlySet<number>;
}

/** A limit on all messages of a group. */
interface GroupLimit {
  /** Undefined for a limit that lasts only a moment, and so explains no wait. */
  readonly name: DeliveryLimit | undefined;
  /** The number of messages that the limit allows now. */
  capacity(limited: GroupWithLeases, context: LimitContext): number;
}

/** A limit on the messages of each key. Messages of other keys pass. */
interface KeyLimit {
  readonly name: DeliveryLimit;
  /** The number of messages that the limit allows a key now. */
  capacityOfKey(limited: GroupWithLeases, context: LimitContext, key: number): number;
  /** The number of ready messages that the limit keeps back. */
  keptBack(limited: GroupWithLeases, context: LimitContext): number;
}

/** A count of the messages beyond the limits of their keys checks this many keys. */
const countedKeysMax = 1_000;

const unlimited = Number.POSITIVE_INFINITY;

/**
 * The limits, the most decisive first. A rate that is used up sets the throughput, even if the
 * limits after it are reached in between.
 */
const deliveryLimits: readonly (GroupLimit | KeyLimit)[] = [
  {
    name: 'pause',
    capacity: ({ group }) => (group.definition.paused ? 0 : unlimited),
  },
  {
    name: 'deadLetters',
    capacity: (limited, { deadMax }) => (deadLetterCapacity(limited, deadMax) > 0 ? unlimited : 0),
  },
  {
    // An operation such as a purge, a change of leader, or the check of an earlier leader's tokens.
    name: undefined,
    capacity: ({ group, isCheckingTokens }, { locks }) =>
      !isCheckingTokens && locks.mayLease(group.id) ? unlimited : 0,
  },
  {
    name: 'hold',
    capacity: (limited, context) => (isHeld(limited, context, wholeGroup) ? 0 : unlimited),
  },
  {
    name: 'rate',
    capacity: ({ group }, { rateLimits, now }) => rateLimits.leftOfRate(group, now),
  },
  {
    name: 'maxLeased',
    capacity: ({ group, leases }) => maxLeasedOf(group) - leases.running,
  },
  {
    name: 'hold',
    capacityOfKey: (limited, context, key) => (isHeld(limited, context, key) ? 0 : unlimited),
    keptBack: heldCount,
  },
  {
    name: 'ratePerKey',
    capacityOfKey: ({ group }, { rateLimits, now }, key) =>
      rateLimits.keys.allowance(group, key, now),
    keptBack: (limited, context) => estimateExcess(limited, keysOverRate(limited, context)),
  },
  {
    name: 'maxLeasedPerKey',
    capacityOfKey: ({ leases }, _, key) => leases.capacityUnderKeyLimit(key),
    keptBack: (limited, context) => estimateExcess(limited, keysOverLimit(limited, context)),
  },
  {
    // The group's `DeliveryOrder` offers only the first message of each key.
    name: 'keyOrder',
    capacityOfKey: ({ leases }, _, key) => leases.capacityInKeyOrder(key),
    keptBack(limited, context) {
      const { group, leases } = limited;
      if (group.definition.ordered !== 'key') {
        return 0;
      }

      const offered = group.index?.order.main.count ?? 0;
      const overRate = estimateExcess(limited, keysOverRate(limited, context));
      return readyCount(group, leases) - offered - heldCount(limited, context) - overRate;
    },
  },
];

export const groupLimits = deliveryLimits.filter((limit) => 'capacity' in limit);
export const keyLimits = deliveryLimits.filter((limit) => 'capacityOfKey' in limit);

// A message that passes the holds (`hold-bypass-picker.ts`) obeys all other limits.
const groupLimitsOfPassing = groupLimits.filter(({ name }) => name !== 'hold');
const keyLimitsOfPassing = keyLimits.filter(({ name }) => name !== 'hold');

/** The number of messages that the limits of a group allow now. */
export function groupCapacity(
  limited: GroupWithLeases,
  context: LimitContext,
  passesHolds = false,
): number {
  let capacity = unlimited;
  for (const limit of passesHolds ? groupLimitsOfPassing : groupLimits) {
    capacity = Math.min(capacity, limit.capacity(limited, context));
  }
  return Math.max(0, capacity);
}

/** The number of messages that the limits of a key allow now. */
export function keyCapacity(
  limited: GroupWithLeases,
  context: LimitContext,
  key: number,
  passesHolds = false,
): number {
  let capacity = unlimited;
  for (const limit of passesHolds ? keyLimitsOfPassing : keyLimits) {
    capacity = Math.min(capacity, limit.capacityOfKey(limited, context, key));
  }
  return Math.max(0, capacity);
}

export const maxLeasedOf = ({ definition }: DeliveryGroup): number =>
  definition.maxLeased ?? limits.leasedMax;

function isHeld({ group }: GroupWithLeases, context: LimitContext, key: number): boolean {
  const { rateLimits, justHeld, now } = context;
  return rateLimits.holds.has(group.id, key, now) || justHeld?.has(key) === true;
}

/** A key that has `excess` more ready messages than a limit allows now. */
export interface KeyExcess {
  readonly key: number;
  readonly excess: number;
}

/**
 * The keys that have more ready messages than `maxLeasedPerKey` allows now, apart from held keys.
 */
export function keysOverLimit(limited: GroupWithLeases, context: LimitContext): KeyExcess[] {
  const { group, leases } = limited;
  if (group.definition.maxLeasedPerKey === undefined || group.index === undefined) {
    return [];
  }

  const lane = group.index.order.main;
  return takeFirst(lane.keys(), countedKeysMax)
    .map((key) => ({ key, excess: lane.countOfKey(key) - leases.capacityUnderKeyLimit(key) }))
    .filter(({ key, excess }) => excess > 0 && !isHeld(limited, context, key));
}

/** The keys that have used up `ratePerKey` and have more ready messages, apart from held keys. */
export function keysOverRate(limited: GroupWithLeases, context: LimitContext): KeyExcess[] {
  const { group, leases } = limited;
  const { rateLimits, now } = context;
  if (group.definition.ratePerKey === undefined || group.index === undefined) {
    return [];
  }

  const { index } = group;
  const lane = index.order.main;
  const isOrdered = group.definition.ordered === 'key';
  const readyOf = (key: number) => readyOfKey(group, key) + (isOrdered ? lane.countOfKey(key) : 0);

  // An ordered key is not in the lane while its first message is leased.
  const running = isOrdered ? takeFirst(leases.values(), countedKeysMax) : [];
  const busySince = new Map(
    running.map(({ offset, grantedAt = 0 }) => [index.get(offset)?.key ?? 0, grantedAt]),
  );

  return [...new Set([...takeFirst(lane.keys(), countedKeysMax), ...busySince.keys()])]
    .filter((key) => rateLimits.keys.isLimiting(group, key, now, busySince.get(key)))
    .filter((key) => !isHeld(limited, context, key))
    .map((key) => ({ key, excess: readyOf(key) - rateLimits.keys.allowance(group, key, now) }))
    .filter(({ excess }) => excess > 0);
}

/** Estimates the excess of all keys from that of the counted ones. */
function estimateExcess({ group }: GroupWithLeases, counted: readonly KeyExcess[]): number {
  if (counted.length === 0) {
    return 0;
  }

  const lane = group.index!.order.main;
  const checked = sumOf(takeFirst(lane.keys(), countedKeysMax), (key) => lane.countOfKey(key));
  return sumOf(counted, ({ excess }) => excess) * (checked === 0 ? 1 : lane.count / checked);
}

/** The number of ready messages that workers have put on hold. */
export function heldCount(limited: GroupWithLeases, context: LimitContext): number {
  const { group, leases } = limited;
  if (isHeld(limited, context, wholeGroup)) {
    return readyCount(group, leases);
  }

  const present = context.rateLimits.holds.byGroup.get(group.id)?.keys() ?? [];
  const keys = new Set([...present, ...(context.justHeld ?? [])]);
  const held = [...keys].filter((key) => isHeld(limited, context, key));
  return sumOf(held, (key) => readyOfKey(group, key));
}

/**
 * Counts the ready messages of a key. In an ordered queue, it leaves out the first, such as the nacked one of a held key.
 */
function readyOfKey({ definition, index }: DeliveryGroup, key: number): number {
  const { order } = index!;
  return definition.ordered === 'key'
    ? Math.max(0, order.lengthOf(key) - 1)
    : order.main.countOfKey(key);
}
