// How long the ready messages of a group have waited, and the other timings that a leader supplies
// for findings.

import {
  type BacklogWait,
  type ConsumerContact,
  isSilent,
} from '../../../proto/shared/diagnosis/groups/lateness.ts';
import type { PartitionWork } from '../../core/diagnosis/trends/detect-changes.ts';
import {
  type ObservedGroup,
  waitSignalsOf,
  workerContactOf,
} from '../../core/diagnosis/trends/lateness-signals.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { readyCount, stagedCount } from '../../core/postpone/postponed-state-lookups.ts';
import { waitingInOrder } from '../messages/scan-offset-index.ts';
import { type QuerySource, readEntries } from '../queries/query-source.ts';
import { cachedOldest, healthReadsMax } from './oldest-message-cache.ts';
import { loadOldestRunnable } from './postponed-wait-symptom.ts';

type Leader = NonNullable<QuerySource['leader']>;

/** The oldest ready message that was never delayed or returned. */
interface FirstReady {
  readonly offset: number;
  readonly publishedAt: number;
}

const firstReadyCache = new WeakMap<DeliveryGroup, FirstReady>();
/**
 * The publish times that each query has seen. Such a message stands for its successor, because a
 * busy queue moves on during the query.
 */
const seenByQuery = new WeakMap<QuerySource, Map<DeliveryGroup, number>>();

/** Reads and caches the messages by which lateness is judged. `loadOldest` must have run. */
export async function loadWaits(
  source: QuerySource,
  groups: readonly DeliveryGroup[],
): Promise<void> {
  await loadFirstReady(source, groups);
  await loadOldestRunnable(source, groups);
}

async function loadFirstReady(
  source: QuerySource,
  groups: readonly DeliveryGroup[],
): Promise<void> {
  const { leader } = source;
  if (leader === undefined) {
    return;
  }

  const seen = new Map<DeliveryGroup, number>();
  seenByQuery.set(source, seen);
  for (const group of groups.filter((one) => isCurrent(leader, one))) {
    seen.set(group, firstReadyCache.get(group)!.publishedAt);
  }

  const needsRead = (group: DeliveryGroup) =>
    !isUntouched(leader, group) && !seen.has(group) && readyCounts(leader, group).inOrder > 0;
  const wanted = groups.filter(needsRead).slice(0, healthReadsMax);
  const offsets = await Promise.all(
    wanted.map(async (group) => {
      const isFree = (offset: number) => !leader.dispatcher(group.id)?.isTaken(offset);
      const [offset] = await waitingInOrder(source, group, group.cursor, 1, isFree);
      return offset;
    }),
  );
  const times = new Map<number, number>();
  const found = offsets.filter((offset) => offset !== undefined);
  for await (const { offset, entry } of readEntries(source, found)) {
    times.set(offset, entry.timestamp ?? 0);
  }
  for (const [index, group] of wanted.entries()) {
    const offset = offsets[index] ?? -1;
    const publishedAt = times.get(offset);
    if (publishedAt === undefined) {
      firstReadyCache.delete(group);
    } else {
      firstReadyCache.set(group, { offset, publishedAt });
      seen.set(group, publishedAt);
    }
  }
}

/**
 * Whether a group has had no consumer and has only ready messages. Its oldest message is then the
 * first ready one.
 */
const isUntouched = (leader: Leader, { id, returned, scheduled }: DeliveryGroup): boolean =>
  returned.isEmpty &&
  scheduled.isEmpty &&
  !leader.timekeeping.of(id) &&
  !leader.dispatcher(id)?.leases.size;

/** Whether the cached message is still ready. */
function isCurrent(leader: Leader, group: DeliveryGroup): boolean {
  const offset = firstReadyCache.get(group)?.offset;
  if (offset === undefined || group.live === 0) {
    return false;
  }
  return group.isWaitingInOrder(offset) && !leader.dispatcher(group.id)?.isTaken(offset);
}

/** The ready messages that have always been ready, and those that were delayed or have returned. */
function readyCounts(leader: Leader, group: DeliveryGroup) {
  const { returned } = group;
  const leases = leader.dispatcher(group.id)?.leases;
  let again = returned.count - stagedCount(group, leases);
  if (again > 0) {
    for (const offset of leases?.keys() ?? []) {
      if (returned.has(offset)) {
        again -= 1;
      }
    }
  }
  return { inOrder: readyCount(group, leases) - again, again };
}

/**
 * When a group's oldest ready message became ready, or the latest possible time. Undefined if none
 * is ready.
 */
function readySince(source: QuerySource, group: DeliveryGroup): number | undefined {
  const { leader, now } = source;
  if (leader === undefined) {
    return undefined;
  }
  const { inOrder, again } = readyCounts(leader, group);
  const times: number[] = [];
  // A subscription that starts in the past gets old messages, which have not waited for it.
  if (inOrder > 0) {
    const publishedAt = seenByQuery.get(source)?.get(group) ?? firstPublishedBy(leader, group);
    times.push(Math.max(publishedAt, group.definition.createdAt));
  }
  if (again > 0) {
    times.push(leader.timekeeping.of(group.id)?.returns?.readyBy(again) ?? leader.activity.since);
  }
  return times.length === 0 ? undefined : Math.min(now, ...times);
}

/** The publish time of the first ready message, or of the last message if that one was not read. */
function firstPublishedBy(leader: Leader, group: DeliveryGroup): number {
  if (isCurrent(leader, group)) {
    return firstReadyCache.get(group)!.publishedAt;
  }
  const oldestAt = isUntouched(leader, group) ? cachedOldest(group) : undefined;
  return oldestAt ?? (leader.activity.meters.get(group.id)?.in.lastAt || leader.activity.since);
}

function observe(leader: Leader, id: number, now: number): ObservedGroup {
  const { timekeeping, activity } = leader;
  return {
    state: timekeeping.stateOf(id),
    timings: timekeeping.of(id),
    leaderSince: activity.since,
    now,
  };
}

/** The wait of a group's ready messages, and the last sign of its consumers. */
export function timingSymptoms(
  source: QuerySource,
  group: DeliveryGroup,
): { waiting?: BacklogWait; contact?: ConsumerContact } {
  const { leader, now } = source;
  if (leader === undefined) {
    return {};
  }
  const observed = observe(leader, group.id, now);
  const since = readySince(source, group);
  const sentAt = leader.activity.meters.get(group.id)?.in.lastAt ?? 0;
  const hasContact = observed.timings !== undefined || leader.isInUse(group.id);
  return {
    ...(since !== undefined && {
      waiting: waitSignalsOf(observed, since, sentAt, !group.index?.order.live),
    }),
    ...(hasContact && { contact: workerContactOf(observed) }),
  };
}

/** Whether the holders of a group's leases have neither polled nor settled for long. */
export const areHoldersSilent = (leader: Leader, id: number, now: number): boolean =>
  isSilent(workerContactOf(observe(leader, id, now)), now);

/** A group's work over time, if this leader keeps it. */
export function workOf({ leader, now }: QuerySource, id: number): PartitionWork | undefined {
  return leader?.timekeeping.of(id)?.log?.work(leader.timekeeping.stateOf(id), now);
}
