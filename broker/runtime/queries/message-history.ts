import type { IEntry } from '../../../proto/log-messages.ts';
import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import { eventOf } from './event-of.ts';
import type { MessageEvent, StatusInGroup } from './partition-query.ts';
import type { QuerySource } from './query-source.ts';
import { readEntries } from './read-entries.ts';

/** The most entries that one search scans. It skips message bodies and works in slices, so other work can run. */
const examinedMax = 50_000;
const examinedAtOnce = 2_000;
/** The most events reported per group. The newest are kept. */
const eventsMax = 200;

/** The search for a message's events in one group. Events after its start are not reported. */
export interface HistorySearch {
  readonly group: number;
  /** The commit position at the start of the search. */
  readonly until: number;
  /** The offset of the entry that made the message a dead letter. */
  readonly deadLetterEntry: number | undefined;
  /** In a subscription the search goes on after an end: a seek or a backfill may deliver the message later. */
  readonly isSubscription: boolean;
  readonly events: MessageEvent[];
  /** Whether no more events can follow. */
  isOver: boolean;
  /** Whether events may be missing. */
  isIncomplete: boolean;
}

export function beginHistory({ log }: QuerySource, group: DeliveryGroup, offset: number): HistorySearch {
  // A message that still waits in log order has no events.
  const isOver = group.live > 0 && group.isWaitingInOrder(offset);
  return {
    group: group.id,
    until: log.highWatermark,
    deadLetterEntry: group.dead.get(offset)?.at,
    isSubscription: group.isSubscription,
    events: [],
    isOver,
    isIncomplete: !isOver && firstKept(log) > offset + 1,
  };
}

/** The offset from which the store has every entry. After a copy or snapshot the floor is above the history's start. */
const firstKept = ({ floor, fold }: QuerySource['log']): number => Math.max(floor, fold.trimmed);

/**
 * Finds a message's events in each group by scanning the entries after it. There is no index, because it would slow
 * down every delivery, and most events follow soon after the message.
 */
export async function messageHistory(
  source: QuerySource,
  searches: readonly HistorySearch[],
  offset: number,
): Promise<readonly Pick<StatusInGroup, 'events' | 'eventsMissing'>[]> {
  const until = searches[0]?.until ?? 0;
  const begin = Math.max(offset + 1, firstKept(source.log));
  let from = begin;
  for (let looks = 0; from < until && looks < examinedMax; looks += examinedAtOnce) {
    if (searches.every(({ isOver }) => isOver)) break;
    const rows = await source.storage.readStreams(source.partition, from, until, examinedAtOnce);
    const entries = rows.filter(({ stream }) => stream === 0).map((row) => row.offset);
    await scanEntries(source, searches, offset, entries);
    from = rows.length < examinedAtOnce ? until : rows.at(-1)!.offset + 1;
  }
  for (const search of searches.filter(({ isOver }) => !isOver)) {
    // Entries may have been pruned while others were read.
    search.isIncomplete ||= from < until || firstKept(source.log) > begin;
    // The fold knows the entry that made a dead letter, even beyond the scan limit.
    if (search.deadLetterEntry !== undefined) await scanEntries(source, [search], offset, [search.deadLetterEntry]);
  }
  return searches.map(({ events, isIncomplete }) => ({ events, ...(isIncomplete ? { eventsMissing: true } : {}) }));
}

async function scanEntries(
  source: QuerySource,
  searches: readonly HistorySearch[],
  offset: number,
  entries: readonly number[],
): Promise<void> {
  for await (const { offset: entryOffset, entry } of readEntries(source, entries))
    for (const search of searches) if (!search.isOver) note(search, offset, entryOffset, entry);
}

function note(search: HistorySearch, offset: number, entryOffset: number, entry: IEntry): void {
  const { events, group, isIncomplete } = search;
  // A backfill added the message only here, so earlier entries were about other messages.
  if (entry.filled?.group === group && entry.filled.messages?.some((each) => each.offset === offset)) {
    events.length = 0;
    search.isIncomplete = false;
    return;
  }
  const before = events.at(-1) ?? (isIncomplete ? 'unknown' : undefined);
  const event = eventOf(entry, entryOffset, { group, offset }, before);
  if (event === undefined) return;
  events.push(event);
  if (events.length > eventsMax) {
    events.shift();
    search.isIncomplete = true;
  }
  search.isOver = isLast(event, entryOffset, search);
}

/** Whether this is the message's last event: it ended for good, or became the dead letter that it is now. */
function isLast(
  { type }: MessageEvent,
  entryOffset: number,
  { deadLetterEntry, isSubscription }: HistorySearch,
): boolean {
  if (type === 'dead') return deadLetterEntry === entryOffset;
  return (type === 'acked' || type === 'expired' || type === 'dropped') && !isSubscription;
}
