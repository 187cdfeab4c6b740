import { shownDueTime } from '../../../proto/shared/merge-postpone-rules.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { isScheduled, isStaged, postponedAt } from '../../core/postpone/postponed-state-lookups.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import type {
  BrowsedRow,
  KeyOrder,
  QueryOf,
  QueryResults,
} from '../queries/partition-query-types.ts';
import {
  buildPage,
  type DeadLetterCause,
  groupIn,
  listingEndOf,
  type PartialPage,
  type QuerySource,
  readAtOnce,
  readDeadLetterCauses,
} from '../queries/query-source.ts';
import { timeSlicedSearch } from '../queries/time-sliced-search.ts';
import { waitingInOrder } from './scan-offset-index.ts';
import { idHolderOf } from './unique-id-holder.ts';

/**
 * Lists messages of a group without consuming them. Rejects with `queue_not_found` or
 * `invalid_search`.
 */
export async function browseGroup(
  source: QuerySource,
  { group: id, state, from: start, until, search, withErrors }: QueryOf<'browse'>,
): Promise<QueryResults['browse']> {
  const group = groupIn(source, id);
  const isFound = timeSlicedSearch(source, search);
  const sliceSize = ({ rows, looks }: PartialPage<BrowsedRow>) =>
    search === undefined
      ? until.rows - rows.length
      : Math.min(readAtOnce.rows, until.looks - looks);
  const built = await buildPage<BrowsedRow>(start, until, async (from, page) => {
    const rows = sliceSize(page);
    const offsets = await offsetsInState(source, group, state, from, rows + 1);
    const wanted = offsets.slice(0, rows);
    if (wanted.length === 0) {
      return undefined;
    }
    const found = await source.storage.readOffsets(source.partition, wanted, {
      rows,
      bytes: until.bytes - page.bytes,
    });
    const failed = state === 'dead' || withErrors ? found.map(({ offset }) => offset) : [];
    const causes = await readDeadLetterCauses(source, group, failed);
    // A message that ended meanwhile may have lost its row. Continue after the offsets that were
    // examined.
    let last = found.at(-1)?.offset ?? wanted.at(-1)!;
    for (const row of found) {
      page.bytes += row.bytes.length;
      const shown = browsed(source, group, row, state, causes.get(row.offset));
      // The column of attempts counts a running one, too.
      const attempts = shown.attempts + Number(shown.leaseUntil !== undefined);
      const hasFailed = shown.attempts > 0 || group.retrying.has(row.offset);
      if (!(await isFound(row, { ...shown, attempts, hasFailed }))) {
        continue;
      }
      page.rows.push(shown);
      if (page.rows.length < until.rows) {
        continue;
      }
      last = row.offset;
      break;
    }
    page.looks += wanted.filter((offset) => offset <= last).length;
    return offsets.find((offset) => offset > last);
  });
  return { ...built, end: listingEndOf(source) };
}

/**
 * A message's position among the messages of its key, and of its unique id. Undefined if there is
 * nothing to report.
 */
export function keyPositionOf(
  source: QuerySource,
  group: DeliveryGroup,
  row: ReadRow,
): KeyOrder | undefined {
  const ofKey = keyOrderOf(source.partition, group, row.offset);
  const idHolder = idHolderOf(source, group, row);
  return idHolder ? { ...ofKey, ...idHolder } : ofKey;
}

function keyOrderOf(
  partition: number,
  { index, uniqueJobIds }: DeliveryGroup,
  offset: number,
): KeyOrder | undefined {
  const sameId = uniqueJobIds?.blockerOf(offset);
  if (sameId !== undefined) {
    return { blockedBy: formatMessageId(partition, sameId) };
  }
  const message = index?.get(offset);
  if (index === undefined || message === undefined) {
    return undefined;
  }
  const blocker = index.order.blockerOf(message);
  if (blocker !== undefined) {
    return { blockedBy: formatMessageId(partition, blocker) };
  }
  const blocks = index.order.countBlockedBy(offset);
  return blocks > 0 ? { blocks } : undefined;
}

export const postponedFields = (group: DeliveryGroup, offset: number) =>
  postponedAt(group, offset) && ({ postponed: true } as const);

function browsed(
  source: QuerySource,
  group: DeliveryGroup,
  { offset, bytes }: ReadRow,
  asked: QueryOf<'browse'>['state'],
  cause: DeadLetterCause | undefined,
): BrowsedRow {
  const lease =
    asked === 'leased' || asked === 'blocking'
      ? source.leader?.dispatcher(group.id)?.leases.get(offset)
      : undefined;
  const unleased = isScheduled(group, offset) ? 'scheduled' : 'ready';
  const listed = asked === 'retrying' || asked === 'postponed' ? 'scheduled' : asked;
  const state = listed !== 'blocking' ? listed : lease ? 'leased' : unleased;
  const keyOrder = keyPositionOf(source, group, { offset, bytes });
  const exception =
    group.returned.get(offset) ?? group.scheduled.get(offset) ?? group.dead.get(offset);
  return {
    offset,
    bytes,
    attempts: exception?.attempts ?? 0,
    dueAt: state === 'scheduled' ? shownDueTime(exception?.at) : undefined,
    leaseUntil: lease?.deadline,
    consumer: lease?.consumer,
    reason: cause?.reason,
    error: cause?.error || undefined,
    ...(asked !== state && { state }),
    ...(keyOrder && { keyOrder }),
    ...(state === 'scheduled' && postponedFields(group, offset)),
  };
}

/** The offsets of up to `limit` messages in a state, from the offset `from` on. */
export async function offsetsInState(
  source: QuerySource,
  group: DeliveryGroup,
  state: QueryOf<'browse'>['state'],
  from: number,
  limit: number,
): Promise<number[]> {
  const leases = source.leader?.dispatcher(group.id)?.leases;
  if (state === 'blocking') {
    return group.index?.order.blockingFrom(from, limit) ?? [];
  }
  if (state === 'leased') {
    const leased = [...(leases?.keys() ?? [])].filter((offset) => offset >= from);
    return leased.sort((a, b) => a - b).slice(0, limit);
  }
  if (state === 'retrying' || state === 'dead') {
    return take(group[state], from, limit);
  }

  const isFree = (offset: number) => !leases?.has(offset);
  const merged = (...lists: number[][]) =>
    lists
      .flat()
      .sort((a, b) => a - b)
      .slice(0, limit);
  if (state !== 'ready') {
    const staged = group.returned.postponedFrom(from, limit + (leases?.size ?? 0)).filter(isFree);
    const { scheduled } = group;
    const others =
      state === 'postponed' ? scheduled.postponedFrom(from, limit) : take(scheduled, from, limit);
    return merged(staged, others);
  }

  if (group.live === 0) {
    return [];
  }
  const isReady = (offset: number) => isFree(offset) && !isStaged(group, offset);
  const returned = take(group.returned, from, limit, isReady);
  return merged(returned, await waitingInOrder(source, group, from, limit, isFree));
}

function take(
  set: DeliveryGroup['returned'],
  from: number,
  limit: number,
  wanted = (_offset: number) => true,
) {
  const offsets: number[] = [];
  for (let i = set.indexFrom(from); i < set.count && offsets.length < limit; i++) {
    const offset = set.offsetAt(i);
    if (wanted(offset)) {
      offsets.push(offset);
    }
  }
  return offsets;
}
