import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { StateRow } from '../groups/message-state-table.ts';
import type { OrderedMessage } from '../groups/order/delivery-lane.ts';
import { SortedTable, type TableRow } from '../packed/sorted-table.ts';
import { postponedAt } from './postponed-state-lookups.ts';

/** The rows of finished messages that may stay in any case. */
const spareRows = 1_000;

/**
 * The expiry times in the keys of an ordered group. A postponed message blocks its key, so the
 * messages behind it must be able to wait too. By the group's time to live they outlive it, unless
 * they were delayed and have joined the key behind a newer one.
 *
 * Walking through a key for each of its messages would take quadratic time. So a table has the
 * messages behind which none expires sooner. Their times ascend within a key, and the first row
 * from any position on has the earliest.
 */
export class KeyExpiryTimes {
  readonly #group: DeliveryGroup;
  /** Columns: key hash, round, offset, expiry time. */
  readonly #rows = new SortedTable(4, 3);
  /** The keys whose stored expiry times are in the table. */
  readonly #loaded = new Set<number>();

  constructor(group: DeliveryGroup) {
    this.#group = group;
  }

  /**
   * The earliest expiry among a message and those that it blocks. It may omit the message's own.
   */
  earliestFrom(offset: number, now: number): number {
    const mayExpire = this.#rows.count > 0 || !this.#group.expiries.isEmpty;
    const message = mayExpire ? this.#inLine(offset) : undefined;
    const row = message && this.#firstFrom(message, now);
    return row?.[3] ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Records when a message expires. Returns the postponed messages that block it, except those that
   * also block one that expires sooner.
   */
  record(offset: number, deadline: number, now: number): StateRow[] {
    const message = this.#inLine(offset);
    if (message === undefined || deadline <= now) {
      return [];
    }
    if (this.#rows.count + this.#loaded.size > 2 * this.#group.live + spareRows) {
      this.#rows.clear();
      this.#loaded.clear();
    }
    if (this.earliestFrom(offset, now) < Math.floor(deadline)) {
      return [];
    }

    const [, round, from] = this.#add(message, deadline) ?? [];
    const blockers: StateRow[] = [];
    for (const other of this.#group.index!.order.lineOf(message.key, round, from)) {
      if (other === offset) {
        break;
      }
      const postponed = postponedAt(this.#group, other);
      if (postponed !== undefined) {
        blockers.push(postponed);
      }
    }
    return blockers;
  }

  /** The message at this offset, if it has a position in a key that has other messages. */
  #inLine(offset: number): OrderedMessage | undefined {
    const { definition, index } = this.#group;
    const message = definition.ordered === 'key' ? index?.get(offset) : undefined;
    if (message === undefined) {
      return undefined;
    }
    const { order } = index!;
    return order.blockerOf(message) !== undefined || order.blocking.get([offset])
      ? message
      : undefined;
  }

  /** The first row from the position of a message on, whose own message can still expire. */
  #firstFrom(message: OrderedMessage, now: number): TableRow | undefined {
    const isGone = ([, , offset, deadline]: TableRow) =>
      deadline! <= now || this.#group.attemptsOfLive(offset!) === undefined;

    // A row that is gone may have replaced others.
    for (let row = this.#rowFrom(message); row && isGone(row); row = this.#rowFrom(message)) {
      this.#rows.remove(row.slice(0, 3));
      this.#loaded.delete(message.key);
    }
    if (!this.#loaded.has(message.key)) {
      this.#load(message.key, now);
    }
    return this.#rowFrom(message);
  }

  #load(key: number, now: number): void {
    const { index } = this.#group;
    this.#loaded.add(key);
    for (const offset of index!.order.lineOf(key)) {
      const deadline = this.#group.storedDeadlineOf(offset) ?? 0;
      const message = deadline > now ? index!.get(offset) : undefined;
      if (message && deadline <= (this.#rowFrom(message)?.[3] ?? deadline)) {
        this.#add(message, deadline);
      }
    }
  }

  #rowFrom({ key, round, offset }: OrderedMessage): TableRow | undefined {
    const row = this.#rows.first([key, round, offset]);
    return row?.[0] === key ? row : undefined;
  }

  /** Adds a row in place of those before it that expire later. Returns the row before it. */
  #add({ key, round, offset }: OrderedMessage, deadline: number): TableRow | undefined {
    const position = [key, round, offset];
    this.#rows.set([...position, Math.floor(deadline)]);

    let before = this.#rows.lastBefore(position);
    while (before?.[0] === key && before[3]! > deadline) {
      this.#rows.remove(before.slice(0, 3));
      before = this.#rows.lastBefore(position);
    }
    return before?.[0] === key ? before : undefined;
  }
}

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
