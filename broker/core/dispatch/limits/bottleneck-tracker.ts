// Which limit keeps a group's ready messages back.
//
// One check of the limits is not enough. A rate that has just opened, or a slot that an ack has
// just freed, stays unused until a consumer polls. And under a rate, `maxLeased` or the workers may
// be the limit during each burst, although more of them would deliver no more. So the leader
// remembers the limits that consumers have run into. A limit is in the way if it has just turned a
// poll away, if consumers have lately waited for it for a tenth of the time, or if it allows
// nothing now. The first such limit of `delivery-limits.ts` is named. Without one, the messages
// wait for workers.
import type { DeliveryLimit } from '../../../../proto/shared/diagnosis/groups/delivery-limits.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { usesKeys } from '../../groups/order/delivery-lane.ts';
import { readyCount } from '../../postpone/postponed-state-lookups.ts';
import { RateMeter, rateWindowMs } from '../rate-meter.ts';
import {
  type GroupWithLeases,
  groupLimits,
  keyCapacity,
  keyLimits,
  type LimitContext,
} from './delivery-limits.ts';

/** A limit that has turned a poll away is in the way for this long. */
const pollMs = 10_000;
/** Shorter waits are normal: a worker asks for its next job before its ack is committed. */
const waitedMsPerSecondMin = 100;
/** The time within which an idle worker follows one poll with the next. */
const pollGapMs = 1_000;

/**
 * A limit of a whole group, or all limits of keys as one, because only a count tells them apart.
 */
type Obstacle = DeliveryLimit | 'keys';

/** The obstacles that a group's consumers have met under its present options. */
interface Met {
  readonly definition: DeliveryGroup['definition'];
  readonly turnedAwayAt: Map<Obstacle, number>;
  readonly waitedMs: Map<Obstacle, RateMeter>;
  /** The obstacle that consumers wait for now. */
  waiting: { readonly obstacle: Obstacle; readonly since: number } | undefined;
}

/** The limits that the consumers of a leader's groups have lately run into. */
export class BottleneckTracker {
  readonly #met = new WeakMap<DeliveryGroup, Met>();
  readonly #pollEndedAt = new WeakMap<DeliveryGroup, number>();

  /** Records after each step of delivery whether consumers are left waiting. */
  stepped(limited: GroupWithLeases, context: LimitContext, areWaiting: boolean): void {
    const { group } = limited;
    const obstacle = areWaiting ? obstacleAfterPick(limited, context) : undefined;
    if (obstacle === this.#metBy(group)?.waiting?.obstacle) {
      return;
    }

    const met = this.#open(group);
    countWait(met, context.now);
    met.waiting = obstacle && { obstacle, since: context.now };
  }

  /** Records a receive whose time is up, and that has got fewer messages than it asked for. */
  turnedAway(limited: GroupWithLeases, context: LimitContext): void {
    this.#pollEndedAt.set(limited.group, context.now);

    const obstacle = obstacleAfterPick(limited, context);
    if (obstacle !== undefined) {
      this.#open(limited.group).turnedAwayAt.set(obstacle, context.now);
    }
  }

  /** Forgets what a group's consumers have met, because a limit has ended. */
  forget(group: DeliveryGroup): void {
    this.#met.delete(group);
  }

  /**
   * Whether a limit has just turned a poll away. Between its calls, nothing else shows a poller.
   */
  isPolled(group: DeliveryGroup, now: number): boolean {
    const times = [...(this.#metBy(group)?.turnedAwayAt.values() ?? [])];
    return times.some((at) => isRecent(at, now));
  }

  /**
   * Whether a poll has just ended with capacity left, so that its consumer is about to poll again.
   */
  isBetweenPolls(group: DeliveryGroup, now: number): boolean {
    return Math.abs(now - (this.#pollEndedAt.get(group) ?? Number.NEGATIVE_INFINITY)) < pollGapMs;
  }

  /** The limit that keeps a group's ready messages back. */
  limitOf(limited: GroupWithLeases, context: LimitContext): DeliveryLimit {
    const { group, leases } = limited;
    if (readyCount(group, leases) === 0) {
      return 'workers';
    }

    // The acks that wait for their commit are about to free capacity.
    const isSteady = [...leases.values()].every(({ settling }) => settling === undefined);
    const wasMet = (obstacle: Obstacle) => this.#wasMet(group, obstacle, context.now);

    for (const { name, capacity } of groupLimits) {
      if (name && (wasMet(name) || (isSteady && capacity(limited, context) <= 0))) {
        return name;
      }
    }

    const areKeysInTheWay = wasMet('keys') || (isSteady && !hasFreeKey(limited, context));
    return (areKeysInTheWay && largestKeyLimit(limited, context)) || 'workers';
  }

  #wasMet(group: DeliveryGroup, obstacle: Obstacle, now: number): boolean {
    const met = this.#metBy(group);
    if (met === undefined) {
      return false;
    }

    countWait(met, now);
    const turnedAwayAt = met.turnedAwayAt.get(obstacle) ?? Number.NEGATIVE_INFINITY;
    const waitedMsPerSecond = met.waitedMs.get(obstacle)?.rate(now) ?? 0;
    return isRecent(turnedAwayAt, now) || waitedMsPerSecond >= waitedMsPerSecondMin;
  }

  #metBy(group: DeliveryGroup): Met | undefined {
    const met = this.#met.get(group);
    return met?.definition === group.definition ? met : undefined;
  }

  #open(group: DeliveryGroup): Met {
    const met = this.#metBy(group) ?? {
      definition: group.definition,
      turnedAwayAt: new Map(),
      waitedMs: new Map(),
      waiting: undefined,
    };
    this.#met.set(group, met);
    return met;
  }
}

// The absolute value is for a clock that was set back.
const isRecent = (at: number, now: number): boolean => Math.abs(now - at) < pollMs;

/** Counts the running wait up to now. */
function countWait(met: Met, now: number): void {
  if (met.waiting === undefined) {
    return;
  }

  const { obstacle, since } = met.waiting;
  const meter = met.waitedMs.get(obstacle) ?? new RateMeter();
  meter.add(Math.min(Math.max(0, now - since), rateWindowMs), now);
  met.waitedMs.set(obstacle, meter);
  met.waiting = { obstacle, since: now };
}

/** The obstacle of the ready messages that a pick has left, although consumers wanted them. */
function obstacleAfterPick(limited: GroupWithLeases, context: LimitContext): Obstacle | undefined {
  const { group, leases } = limited;
  if (readyCount(group, leases) === 0) {
    return undefined;
  }

  const reached = groupLimits.find(({ capacity }) => capacity(limited, context) <= 0);
  if (reached !== undefined) {
    return reached.name;
  }
  return usesKeys(group.definition) ? 'keys' : undefined;
}

/** Whether the limits of keys would let a consumer have some message now. */
function hasFreeKey(limited: GroupWithLeases, context: LimitContext): boolean {
  const { group, leases } = limited;
  if (!usesKeys(group.definition) || group.index === undefined) {
    return true;
  }

  return group.index.order.main.hasChoice({
    isTaken: (offset) => leases.has(offset),
    capacityOf: (key) => keyCapacity(limited, context, key),
  });
}

/** The limit of keys that keeps back the most messages, if any does. */
function largestKeyLimit(
  limited: GroupWithLeases,
  context: LimitContext,
): DeliveryLimit | undefined {
  const counts = keyLimits.map(({ name, keptBack }) => ({
    name,
    count: keptBack(limited, context),
  }));
  const [largest] = counts.sort((a, b) => b.count - a.count);
  return largest!.count > 0 ? largest!.name : undefined;
}
