import type { IEntry } from '../../../proto/log-messages.ts';
import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import { eventOf } from './event-of.ts';
import type { MessageEvent, StatusInGroup } from './partition-query.ts';
import type { QuerySource } from './query-source.ts';
import { readEntries } from './read-entries.ts';

/** So far the log is looked through, without the messages in it; in slices, between which others have their turn. */
const looksMax = 50_000;
const looksAtOnce = 2_000;
/** Of a group: the newest. */
const eventsMax = 200;

/** One group's part of it, as the group is when the search begins: what happens meanwhile is not told. */
export interface HistorySearch {
  readonly group: number;
  /** Where the log ended then. */
  readonly until: number;
  /** The entry that made it a dead letter. */
  readonly burial: number | undefined;
  /** A seek may bring it back; and a subscription that begins in the past gets it only when it is filled. */
  readonly isSubscription: boolean;
  readonly events: MessageEvent[];
  /** Nothing more can be found. */
  isOver: boolean;
  /** What is found may not be all. */
  isShort: boolean;
}

export function beginHistory({ log }: QuerySource, group: DeliveryGroup, offset: number): HistorySearch {
  // What waits in the order of the log was never given back.
  const isOver = group.live > 0 && group.isWaitingInOrder(offset);
  return {
    group: group.id,
    until: log.highWatermark,
    burial: group.dead.get(offset)?.at,
    isSubscription: group.isSubscription,
    events: [],
    isOver,
    isShort: !isOver && firstKept(log) > offset + 1,
  };
}

/** All entries from here on are in the store: of one that was copied or came as a snapshot, later ones than of its history. */
const firstKept = ({ floor, fold }: QuerySource['log']): number => Math.max(floor, fold.trimmed);

/**
 * What the log says of a message, group by group. No index leads there: the entries after it are looked through, for most is said
 * soon.
 */
export async function messageHistory(
  source: QuerySource,
  searches: readonly HistorySearch[],
  offset: number,
): Promise<readonly Pick<StatusInGroup, 'events' | 'eventsMissing'>[]> {
  const until = searches[0]?.until ?? 0;
  const begin = Math.max(offset + 1, firstKept(source.log));
  let from = begin;
  for (let looks = 0; from < until && looks < looksMax; looks += looksAtOnce) {
    if (searches.every(({ isOver }) => isOver)) break;
    const rows = await source.storage.readStreams(source.partition, from, until, looksAtOnce);
    const entries = rows.filter(({ stream }) => stream === 0).map((row) => row.offset);
    await lookThrough(source, searches, offset, entries);
    from = rows.length < looksAtOnce ? until : rows.at(-1)!.offset + 1;
  }
  for (const search of searches.filter(({ isOver }) => !isOver)) {
    // Entries may have been pruned while others were read.
    search.isShort ||= from < until || firstKept(source.log) > begin;
    // The fold knows which entry buried a dead letter, however far away it is.
    if (search.burial !== undefined) await lookThrough(source, [search], offset, [search.burial]);
  }
  return searches.map(({ events, isShort }) => ({ events, ...(isShort ? { eventsMissing: true } : {}) }));
}

async function lookThrough(
  source: QuerySource,
  searches: readonly HistorySearch[],
  offset: number,
  entries: readonly number[],
): Promise<void> {
  for await (const { offset: entryOffset, entry } of readEntries(source, entries))
    for (const search of searches) if (!search.isOver) note(search, offset, entryOffset, entry);
}

function note(search: HistorySearch, offset: number, entryOffset: number, entry: IEntry): void {
  const { events, group, isShort } = search;
  // What was said before was about others.
  if (entry.filled?.group === group && entry.filled.messages?.some((each) => each.offset === offset)) {
    events.length = 0;
    search.isShort = false;
    return;
  }
  const before = events.at(-1) ?? (isShort ? 'unknown' : undefined);
  const event = eventOf(entry, entryOffset, { group, offset }, before);
  if (event === undefined) return;
  events.push(event);
  if (events.length > eventsMax) {
    events.shift();
    search.isShort = true;
  }
  search.isOver = isLast(event, entryOffset, search);
}

/** It has ended and nothing brings it back, or it is the dead letter that this entry made it. */
function isLast({ type }: MessageEvent, entryOffset: number, { burial, isSubscription }: HistorySearch): boolean {
  if (type === 'dead') return burial === entryOffset;
  return (type === 'acked' || type === 'expired' || type === 'dropped') && !isSubscription;
}
