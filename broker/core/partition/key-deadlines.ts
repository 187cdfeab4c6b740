import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { Exception } from '../groups/exception-set.ts';
import { postponedAt } from '../groups/postponed-messages.ts';
import { canWait } from './due-times.ts';

/** The earliest expiry of a key is remembered if the key has more messages than this. */
const longLine = 16;

/**
 * The expiry times in the keys of an ordered group. A postponed message holds back its key, so the
 * other messages of the key must be able to wait too. By the group's time to live they outlive the
 * message before them, unless they were delayed and have joined the key behind a newer one.
 */
export class KeyDeadlines {
  readonly #group: DeliveryGroup;
  readonly #earliest = new Map<number, number>();
  /** For each key: the earliest expiry among the messages that have joined it late. */
  readonly #earliestLate = new Map<number, number>();

  constructor(group: DeliveryGroup) {
    this.#group = group;
  }

  /** The earliest expiry among the messages with the key of this one. */
  earliestInKeyOf(offset: number, now: number): number {
    return Math.min(this.#earliestStored(offset, now), this.#earliestOfLate(offset, now));
  }

  #earliestOfLate(offset: number, now: number): number {
    if (this.#earliestLate.size === 0) {
      return Number.POSITIVE_INFINITY;
    }
    const known = this.#earliestLate.get(keyOf(this.#group, offset) ?? 0) ?? 0;
    return known > now ? known : Number.POSITIVE_INFINITY;
  }

  #earliestStored(offset: number, now: number): number {
    const key = expiringKeyOf(this.#group, offset);
    if (key === undefined) {
      return Number.POSITIVE_INFINITY;
    }
    const known = this.#earliest.get(key) ?? 0;
    if (known > now) {
      return known;
    }
    const { index } = this.#group;
    let earliest = Number.POSITIVE_INFINITY;
    let length = 0;
    for (const other of index!.order.lineOf(key)) {
      earliest = Math.min(earliest, this.#group.storedDeadlineOf(other) ?? earliest);
      length += 1;
    }
    if (length > longLine) {
      this.#earliest.set(key, earliest);
    }
    return earliest;
  }

  /** Notes a message that has joined its key. */
  joined(offset: number): void {
    const key = expiringKeyOf(this.#group, offset);
    const known = key && this.#earliest.get(key);
    if (known) {
      this.#earliest.set(key, Math.min(known, this.#group.storedDeadlineOf(offset) ?? known));
    }
  }

  /** Notes when a message expires for which `mayHaveJoinedLate` holds. */
  joinedLate(offset: number, deadline: number, now: number): void {
    if (deadline <= now) {
      return;
    }
    this.#earliestLate.set(
      keyOf(this.#group, offset)!,
      Math.min(deadline, this.#earliestOfLate(offset, now)),
    );
  }
}

const keyOf = ({ index }: DeliveryGroup, offset: number): number | undefined =>
  index?.get(offset)?.key || undefined;

/**
 * Whether a ready message may stand behind a newer one of its key, and so reach the group's time to
 * live first.
 */
export function mayHaveJoinedLate(
  { definition, returned, index }: DeliveryGroup,
  offset: number,
): boolean {
  if (definition.ttlMs === 0 || !returned.has(offset)) {
    return false;
  }
  const { key, round } = index?.get(offset) ?? {};
  return Boolean(key && round);
}

/**
 * The key of a message, if its group is ordered by key and has messages with their own expiry time.
 */
function expiringKeyOf(group: DeliveryGroup, offset: number): number | undefined {
  if (group.definition.ordered !== 'key' || group.expiries.isEmpty) {
    return undefined;
  }
  return keyOf(group, offset);
}

/**
 * The postponed messages of a key, if they would hold back this ready message until it expires.
 * Otherwise none.
 */
export function holdingBackTooLong(
  group: DeliveryGroup,
  offset: number,
  deadline: number,
  now: number,
): Exception[] {
  const key = keyOf(group, offset);
  if (key === undefined) {
    return [];
  }

  // The last message of the key has the latest due time. If none pauses, the first may be staged.
  const { order } = group.index!;
  const [first = -1] = order.lineOf(key);
  const latest = postponedAt(group, order.lastPausing(key) ?? first);
  if (latest === undefined || canWait(group.postponeRule, latest.at, deadline, now)) {
    return [];
  }

  return Array.from(order.lineOf(key)).flatMap((other) => postponedAt(group, other) ?? []);
}
