import { sumOf } from '../../../proto/shared/sum.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { isOpen } from '../../core/groups/incident-records.ts';
import {
  earlierCount,
  type LeasedOffsets,
  postponedCount,
  readyCount,
  scheduledCount,
} from '../../core/postpone/postponed-state-lookups.ts';
import { encodePostponeRule, type PostponeRule } from '../../core/postpone/stored-postpone-rule.ts';
import {
  type ChartPart,
  type ChartRead,
  chartPart,
  copyOfCharts,
  trafficOf,
} from '../charts/read-charts.ts';
import {
  isPlainlyHealthy,
  loadHealth,
  partitionSymptoms,
  symptomsOf,
} from '../diagnosis/collect-group-symptoms.ts';
import { cachedOldest, loadOldest } from '../diagnosis/oldest-message-cache.ts';
import { areHoldersSilent, workOf } from '../diagnosis/timing-symptoms.ts';
import type {
  ConsumerPart,
  DuplicatesPart,
  GroupCounts,
  GroupPart,
  QueryOf,
  QueryResults,
  TopicPart,
} from '../queries/partition-query-types.ts';
import { groupIn, type QuerySource } from '../queries/query-source.ts';

/** The message counts of the requested groups in this partition. Only health details need I/O. */
export async function groupParts(
  source: QuerySource,
  { ids, symptoms, skipIdle, span }: QueryOf<'groups'>,
): Promise<GroupPart[]> {
  const groups = ids.flatMap((id) => source.log.state.groups.get(id) ?? []);
  if (symptoms) {
    // A list shows the age of each oldest message, so none may stay unread.
    await source.unlessStoreHangs(() => loadOldest(source, groups));
    await loadHealth(source, groups);
  }
  const { now, leader } = source;
  const isActive = (group: DeliveryGroup) => {
    const { inPerSecond = 0, outPerSecond = 0 } = leader?.rates(group.id, now) ?? {};
    return (
      !isPlainlyHealthy(source, group) ||
      leader?.isInUse(group.id) ||
      inPerSecond + outPerSecond > 0.001
    );
  };
  return (skipIdle ? groups.filter(isActive) : groups).map((group) => ({
    ...(symptoms ? healthReport(source, group) : groupPartOf(source, group, now)),
    ...(span && { traffic: trafficOf(source, span, { id: group.id }) }),
  }));
}

/**
 * This partition's report on the health of a group. `loadHealth` must have read what is not in
 * memory.
 */
export const healthReport = (source: QuerySource, group: DeliveryGroup): GroupPart =>
  Object.assign(groupPartOf(source, group, source.now), {
    oldestAt: cachedOldest(group),
    symptoms: symptomsOf(source, group),
    work: group.live > 0 ? workOf(source, group.id) : undefined,
    ...(group.incidents.some(isOpen) && { openIncidents: group.incidents.filter(isOpen) }),
  });

/** The times from send to ack are reported for this long after the last ack. */
const ackTimesKeptMs = 3_600_000;

function groupPartOf({ leader }: QuerySource, group: DeliveryGroup, now: number): GroupPart {
  const { id, definition, liveBytes, fillFrom, seek, postponeRule: rule } = group;
  const dispatcher = leader?.dispatcher(id);
  const { inPerSecond, outPerSecond } = leader?.rates(id, now) ?? {
    inPerSecond: 0,
    outPerSecond: 0,
  };
  const postponed = postponedCount(group, dispatcher?.leases);
  const postponedEarlier = earlierCount(group, dispatcher?.leases);
  const meters = leader?.activity.meters.get(id);
  const meanRunMs = leader?.timekeeping.of(id)?.meanRunMs;
  return {
    id,
    catalogOffset: definition.catalogOffset,
    counts: countsOf(group, dispatcher?.leases),
    retrying: group.retrying.count,
    ...(postponed > 0 && { postponed, runnable: leader?.runnablePostponed(group, now).count }),
    ...(postponedEarlier > 0 && { postponedEarlier }),
    ...(rule && { postponeRule: withoutSearches(rule) }),
    bytes: liveBytes,
    inPerSecond,
    outPerSecond,
    ...(!group.isSubscription && { duplicates: duplicatesIn(leader, id) }),
    consumers: consumerNames(leader, id, now),
    filling: fillFrom !== undefined,
    seeking: seek !== undefined,
    ...(meters?.ackLatencyHistogram &&
      now - meters.out.lastAt < ackTimesKeptMs && { ackTimes: meters.ackLatencyHistogram.weights }),
    ...(meanRunMs !== undefined && { meanRunMs }),
  };
}

function duplicatesIn(leader: QuerySource['leader'], id: number): DuplicatesPart | undefined {
  const count = leader?.activity.meters.get(id)?.duplicates?.total ?? 0;
  return leader && { count, since: leader.activity.since };
}

function withoutSearches(rule: PostponeRule) {
  const { by, since, until, rate, partitions, count, whenIdle, maxLeased } = rule;
  return {
    by,
    since,
    until,
    rate,
    partitions,
    count,
    ...(whenIdle && { whenIdle }),
    ...(maxLeased && { maxLeased }),
  };
}

export function postponementOf(
  source: QuerySource,
  { group: id }: QueryOf<'postponement'>,
): QueryResults['postponement'] {
  const group = groupIn(source, id);
  const leases = source.leader?.dispatcher(id)?.leases;
  const progress = source.leader?.postponeProgress(id);
  const rule = group.postponeRule &&
    progress && { rule: { ...encodePostponeRule(group.postponeRule), ...progress } };
  return {
    postponed: postponedCount(group, leases),
    postponedEarlier: earlierCount(group, leases),
    ready: readyCount(group, leases),
    ...rule,
  };
}

/** The mean run time of a group over its partitions. Undefined if no leader has timed a job. */
export function meanRunMsOf(parts: readonly GroupPart[]): number | undefined {
  const means = parts.flatMap(({ meanRunMs }) => meanRunMs ?? []);
  return means.length === 0 ? undefined : Math.round(sumOf(means) / means.length);
}

function countsOf(group: DeliveryGroup, leases: LeasedOffsets | undefined): GroupCounts {
  return {
    accepted: group.accepted,
    ready: readyCount(group, leases),
    leased: leases?.size ?? 0,
    scheduled: scheduledCount(group, leases),
    acked: group.acked,
    dead: group.dead.count,
    expired: group.expired,
    dropped: group.droppedTotal,
  };
}

/** The counts of these topics in this partition. It never reads the store. */
export function topicParts(
  source: QuerySource,
  { ids, symptoms, span }: QueryOf<'topics'>,
): TopicPart[] {
  const { log, leader, now } = source;
  return ids.flatMap((id) => {
    const stream = log.state.topics.get(id);
    if (stream === undefined) {
      return [];
    }
    const { definition, accepted, kept, keptBytes } = stream;
    const inPerSecond = leader?.rates(id, now).inPerSecond ?? 0;
    const retained = log.state.retained.count(id);
    const { catalogOffset } = definition;
    const charted = span && { traffic: trafficOf(source, span, { id }) };
    return [
      {
        ...charted,
        id,
        catalogOffset,
        accepted,
        kept,
        bytes: keptBytes,
        inPerSecond,
        duplicates: duplicatesIn(leader, id),
        ...(retained > 0 && { retained }),
        ...(symptoms && { symptoms: partitionSymptoms(source) }),
      },
    ];
  });
}

export function partitionTotals(
  source: QuerySource,
  query: QueryOf<'totals'>,
): QueryResults['totals'] {
  const { hidden = [], span, history, copy } = query;
  const { log, leader, now, redelivered } = source;
  let messages = log.state.liveTotal;
  let dead = 0;
  for (const group of activeGroups(source)) {
    dead += group.dead.count;
  }
  const rates = { in: leader?.totals.in.rate(now) ?? 0, out: leader?.totals.out.rate(now) ?? 0 };
  const leaveOut = (id: number, side: 'in' | 'out') => {
    const meter = leader?.activity.meters.get(id)?.[side];
    if (meter) {
      rates[side] = Math.max(0, rates[side] - meter.rate(now));
    }
  };
  for (const id of hidden) {
    const group = log.state.groups.get(id);
    messages -= group?.live ?? 0;
    dead -= group?.dead.count ?? 0;
    // A published message is counted once, for its topic.
    if (!group?.isSubscription) {
      leaveOut(id, 'in');
    }
    leaveOut(id, 'out');
  }
  return {
    messages,
    dead,
    inPerSecond: rates.in,
    outPerSecond: rates.out,
    redeliveredPerSecond: redelivered.rate(now),
    ...(span && { traffic: trafficOf(source, span, { hidden }) }),
    ...(history && { history: chartWithTimes(source, history) }),
    ...(copy && { copy: copyOfCharts(log.state) }),
  };
}

function chartWithTimes(source: QuerySource, read: ChartRead): ChartPart | undefined {
  const part = chartPart(source.log.state, read, source.now);
  const work = read.id === undefined ? undefined : workOf(source, read.id);
  return part && work ? { ...part, readings: work.readings } : part;
}

type Consumer = { -readonly [Key in keyof ConsumerPart]: ConsumerPart[Key] };

/**
 * Lists the consumers of a group that wait or hold leases. @throws BrokerError `queue_not_found`
 */
export function consumersOf(
  source: QuerySource,
  { group }: QueryOf<'consumers'>,
): readonly ConsumerPart[] {
  const { leader } = source;
  if (leader === undefined) {
    return [];
  }
  const { id } = groupIn(source, group);
  const consumers = new Map<string, Consumer>();
  const of = ({ consumer, user }: Pick<Consumer, 'consumer' | 'user'>) => {
    const key = nameOf({ consumer, user });
    const known = consumers.get(key) ?? {
      consumer,
      user,
      waiting: 0,
      leased: 0,
      leaseUntil: undefined,
    };
    consumers.set(key, known);
    return known;
  };
  for (const waiter of leader.waitingFor(id)) {
    of(waiter).waiting += 1;
  }
  for (const lease of leader.dispatcher(id)?.leases.values() ?? []) {
    const holder = of(lease);
    holder.leased += 1;
    holder.leaseUntil = Math.min(holder.leaseUntil ?? Number.POSITIVE_INFINITY, lease.deadline);
  }
  for (const { lease } of leader.dispatcher(id)?.leases.cancelled?.slots() ?? []) {
    of(lease);
  }
  return [...consumers.values()];
}

export const workersOf = (
  source: QuerySource,
  { group, share = 0 }: QueryOf<'workers'>,
): QueryResults['workers'] =>
  source.leader?.workers(groupIn(source, group).id, source.now, share) ?? { workers: [] };

/**
 * The distinct names of the consumers that wait or hold leases. Holders that have been silent for
 * long do not count.
 */
export function consumerNames(leader: QuerySource['leader'], id: number, now: number): string[] {
  if (!leader?.isInUse(id) || areHoldersSilent(leader, id, now)) {
    return [];
  }
  const names = new Set<string>();
  for (const waiter of leader.waitingFor(id)) {
    names.add(nameOf(waiter));
  }
  for (const lease of leader.dispatcher(id)?.leases.ofRunning() ?? []) {
    names.add(nameOf(lease));
  }
  return [...names];
}

function nameOf({ consumer, user }: Pick<Consumer, 'consumer' | 'user'>): string {
  return `${user}/${consumer}`;
}

/** The groups that may have messages or recent traffic. */
export function activeGroups({ leader, log }: QuerySource): DeliveryGroup[] {
  const { groups } = log.state;
  const ids = leader?.activity.activeIds(groups);
  if (ids === undefined || ids.size > groups.size / 2) {
    return [...groups.values()];
  }
  return [...ids].map((id) => groups.get(id)).filter((group) => group !== undefined);
}
