// After a restore, releases before 0.3.0 accepted old leases for the new messages at their offsets.
// So their logs may hold entries with wrong sizes or ranges, and they stopped at the first entry
// that contradicted the group's state. That entry may be the wrong one, or a correct one after it.
//
// The state machine ignores that entry, so its messages are delivered again. From then on the group
// is *miscounted*: its entries are applied as far as they fit, and its counts are estimates until
// no message is left.
import { type ISettled, Outcome } from '../../../proto/log/protobuf-types.ts';
import type { IntervalSet } from '../packed/interval-set.ts';
import type { MessageStateTable } from './message-state-table.ts';
import type { OrderIndex } from './order/order-index.ts';

/** The parts of a `DeliveryGroup` that an entry must fit. */
interface Group
  extends Readonly<Record<'live' | 'liveBytes' | 'cursor' | 'nextMatchFrom', number>> {
  readonly returned: Pick<MessageStateTable, 'count'>;
  readonly scheduled: Pick<MessageStateTable, 'count'>;
  readonly dead: Pick<MessageStateTable, 'get'>;
  readonly settled: IntervalSet;
  readonly index: OrderIndex | undefined;
  isWaitingInOrder(offset: number): boolean;
}

/** A number of messages, and their total size. */
export interface MessageAmount {
  readonly count: number;
  readonly bytes: number;
}

/** The live messages among those that an entry ends. The others are dead letters. */
export function liveAmountOf({ dead }: Group, entry: ISettled): MessageAmount {
  let count = entry.count ?? 0;
  let bytes = entry.bytes ?? 0;
  for (const offset of entry.exceptions ?? []) {
    const letter = dead.get(offset);
    if (letter === undefined) {
      continue;
    }
    count -= 1;
    bytes -= letter.size;
  }
  return { count, bytes };
}

/**
 * Whether the group can lose these live messages, and have bytes left only if it has messages left.
 */
export function fitsCounts({ live, liveBytes }: Group, { count, bytes }: MessageAmount): boolean {
  return count < live ? bytes <= liveBytes : count === live && bytes === liveBytes;
}

/**
 * Whether each of the intervals, given as flat pairs, reaches the cursor and has no part that has
 * ended after it.
 */
export function fitsIntervals({ cursor, settled }: Group, intervals: readonly number[]): boolean {
  for (let i = 0; i < intervals.length; i += 2) {
    const from = Math.max(intervals[i]!, cursor);
    const to = intervals[i + 1]!;
    if (from >= to || settled.overlaps(from, to)) {
      return false;
    }
  }
  return true;
}

/** The parts of the intervals that have not ended yet, as flat pairs. */
export function openParts(
  { cursor, settled, nextMatchFrom }: Group,
  intervals: readonly number[],
): number[] {
  const gaps = [...settled.gaps(cursor, nextMatchFrom)];
  const parts: number[] = [];
  for (let i = 0; i < intervals.length; i += 2) {
    for (const [gapFrom, gapTo] of gaps) {
      const from = Math.max(intervals[i]!, gapFrom);
      const to = Math.min(intervals[i + 1]!, gapTo);
      if (from < to) {
        parts.push(from, to);
      }
    }
  }
  return parts;
}

/**
 * Ends an entry's whole intervals in the order index, which may still list messages of the parts
 * that had ended.
 */
export function endInOrderIndex({ index }: Group, { intervals, outcome }: ISettled): void {
  const pairs = intervals ?? [];
  for (let i = 0; i < pairs.length; i += 2) {
    index?.end(pairs[i]!, pairs[i + 1]!, outcome === Outcome.DEAD);
  }
}

/** Whether the group is known to have a live message, whatever its counts say. */
export function hasLiveMessage(group: Group): boolean {
  return (
    group.returned.count + group.scheduled.count > 0 ||
    group.isWaitingInOrder(group.nextMatchFrom - 1)
  );
}

/**
 * Estimates the live messages of a miscounted group. The result is 0 exactly if none can be left.
 */
export function estimateLive(group: Group, counted: number): number {
  const { returned, scheduled, cursor, nextMatchFrom } = group;
  const least = returned.count + scheduled.count + (cursor < nextMatchFrom ? 1 : 0);
  return least === 0 ? 0 : Math.max(least, counted);
}
