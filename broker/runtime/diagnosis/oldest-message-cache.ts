import { isMoveKey } from '../../core/groups/dead-letter-move-rules.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { waitingInOrder } from '../messages/scan-offset-index.ts';
import { type QuerySource, readAtOnce, readEntries } from '../queries/query-source.ts';

interface CachedOldest {
  readonly key: string;
  readonly publishedAt: number;
  readonly isMoved: boolean;
}

/**
 * Caches the oldest message of each group, so that a backlog without consumers costs only one read.
 */
const oldestCache = new WeakMap<DeliveryGroup, CachedOldest>();

/** The cached publish time of a group's oldest message. It may be stale or missing. */
export const cachedOldest = (group: DeliveryGroup): number | undefined =>
  group.live > 0 ? oldestCache.get(group)?.publishedAt : undefined;

/**
 * Whether a group's oldest message is a dead letter that has moved here, according to the cache.
 */
export const isOldestMoved = (group: DeliveryGroup): boolean =>
  group.live > 0 && oldestCache.get(group)?.isMoved === true;

/**
 * One health check reads a message of at most so many groups of a partition. With 100,000 backlogs,
 * reading them all would double the time of the first `chasqui why`. The other groups are judged by
 * their last send until a later check.
 */
export const healthReadsMax = 256;

/**
 * Reads and caches the publish time of each group's oldest message. Under a limit, unread groups
 * come first.
 */
export async function loadOldest(
  source: QuerySource,
  groups: readonly DeliveryGroup[],
  readsMax = Number.POSITIVE_INFINITY,
): Promise<void> {
  const withMessages = groups.filter((group) => group.live > 0);
  const { unread = [], read = [] } = Object.groupBy(withMessages, (group) =>
    oldestCache.has(group) ? 'read' : 'unread',
  );
  const outdated = read.filter((group) => oldestCache.get(group)!.key !== cacheKey(group));
  const stale = [...unread, ...outdated].slice(0, readsMax);
  while (stale.length > 0) {
    await readOldest(source, stale.splice(-readAtOnce.rows));
  }
}

async function readOldest(source: QuerySource, stale: readonly DeliveryGroup[]): Promise<void> {
  const found = await Promise.all(
    stale.map(async (group) => ({
      group,
      key: cacheKey(group),
      offset: await oldestOffset(source, group),
    })),
  );
  const offsets = found.flatMap(({ offset }) => offset ?? []);
  const read = new Map<number, Omit<CachedOldest, 'key'>>();
  for await (const { offset, entry } of readEntries(source, offsets)) {
    read.set(offset, {
      publishedAt: entry.timestamp ?? 0,
      isMoved: isMoveKey(entry.message?.producer),
    });
  }
  for (const { group, key, offset } of found) {
    const oldest = read.get(offset ?? -1);
    if (oldest === undefined) {
      oldestCache.delete(group);
    } else {
      oldestCache.set(group, { key, ...oldest });
    }
  }
}

/** A cache key that changes whenever the oldest message of a group may have changed. */
function cacheKey({ cursor, movedAt, nextMatchFrom, returned, scheduled }: DeliveryGroup): string {
  return [
    cursor,
    cursor < nextMatchFrom,
    returned.firstOffset(),
    scheduled.firstOffset(),
    movedAt,
  ].join(' ');
}

async function oldestOffset(
  source: QuerySource,
  group: DeliveryGroup,
): Promise<number | undefined> {
  const inOrder = await waitingInOrder(source, group, group.cursor, 1, () => true);
  const candidates = [group.returned.firstOffset(), group.scheduled.firstOffset(), inOrder[0]];
  const offsets = candidates.filter((offset) => offset !== undefined);
  return offsets.length === 0 ? undefined : Math.min(...offsets);
}
