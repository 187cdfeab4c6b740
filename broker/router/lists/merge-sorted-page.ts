import { isBefore, type RankWindow, TopQueues } from '../../runtime/lists/rank-queues.ts';
import type {
  QueryOf,
  RankedPart,
  RankedQueue,
  Ranking,
  RankPosition,
} from '../../runtime/queries/partition-query-types.ts';
import { sumFields } from './resource-views.ts';

/**
 * Fetches the items around a position in a sorted list from one source, such as the queues of one
 * partition.
 */
export type SortedSource = (window: RankWindow) => Promise<RankedPart>;
type PageWish = Pick<Ranking, 'order'> & {
  readonly from: RankPosition;
  readonly limit: number;
  readonly isCentred: boolean;
};

/**
 * Merges sorted items from several sources into one page, which starts at `from` or is centred on
 * it. `start` is the number of items before the page, and `next` is the first item after it.
 */
export async function mergeSortedPage(
  rankers: readonly SortedSource[],
  { order, from, limit, isCentred }: PageWish,
): Promise<{ items: RankedQueue[]; start: number; total: number; next: RankedQueue | undefined }> {
  const wanted = { before: isCentred || from === 'last' ? limit : 0, after: limit + 1 };
  const { before, after, preceding, total } = await nearestOf(rankers, { order, from }, wanted);
  const lead = Math.min(before.length, Math.max(Math.floor(limit / 2), limit - after.length));
  const items = [...before.slice(0, lead).reverse(), ...after.slice(0, limit - lead)];
  return { items, start: preceding - lead, total, next: after[limit - lead] };
}

type Counts = Pick<QueryOf<'ranking'>, 'before' | 'after'>;

/**
 * Collects from all partitions the queues just before and after a position in the list sorted by a
 * statistic.
 */
async function nearestOf(
  rankers: readonly SortedSource[],
  query: Omit<RankWindow, keyof Counts>,
  wanted: Counts,
): Promise<RankedPart> {
  // Queues are spread evenly, so each partition is first asked for a generous share of the page. A
  // partition whose whole share is used is asked again for more.
  const shareOf = (count: number): number =>
    Math.min(count, 3 * Math.ceil(count / rankers.length) + 10);
  const share = { before: shareOf(wanted.before), after: shareOf(wanted.after) };
  const parts = await Promise.all(rankers.map((rank) => rank({ ...query, ...share })));
  const nearest = mergeRankings(parts, { ...query, ...wanted });
  const mayHaveMore = (part: RankedPart): boolean =>
    (['before', 'after'] as const).some((side) => {
      const isCut = share[side] < wanted[side] && part[side].length === share[side];
      return isCut && nearest[side].includes(part[side].at(-1)!);
    });
  if (!parts.some(mayHaveMore)) {
    return nearest;
  }
  const whole = parts.map((part, index) =>
    mayHaveMore(part) ? rankers[index]!({ ...query, ...wanted }) : part,
  );
  return mergeRankings(await Promise.all(whole), { ...query, ...wanted });
}

function mergeRankings(
  parts: readonly RankedPart[],
  { order, ...count }: Counts & Pick<Ranking, 'order'>,
): RankedPart {
  const before = new TopQueues(count.before, (a, b) => isBefore(b, a, order));
  const after = new TopQueues(count.after, (a, b) => isBefore(a, b, order));
  for (const part of parts) {
    for (const queue of part.before) {
      before.offer(queue);
    }
    for (const queue of part.after) {
      after.offer(queue);
    }
  }
  return { before: before.all(), after: after.all(), ...sumFields(parts, ['preceding', 'total']) };
}
