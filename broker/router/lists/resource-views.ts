// Builds the views of queues, subscriptions and topics from their definitions and the stats of
// their partitions.

import type { GroupOptions } from '../../../proto/options.ts';
import { instantOf } from '../../../proto/shared/diagnosis/format-text.ts';
import type { GroupHealth, Symptoms } from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import { type Reason, verdictOf } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { filtersOf } from '../../../proto/shared/text/topics/subscription-filters.ts';
import { type Actor, isShared } from '../../core/catalog/access/authorize.ts';
import { isAllowed, isVisibleTo } from '../../core/catalog/access/resource-access.ts';
import {
  type GroupRecord,
  type SubscriptionStart as LoggedStart,
  payerOf,
  type TopicRecord,
} from '../../core/catalog/catalog-record.ts';
import { changesWithStoredStats } from '../../core/diagnosis/incidents/stored-baseline-stats.ts';
import { detectChanges, type PartitionWork } from '../../core/diagnosis/trends/detect-changes.ts';
import { ackPercentiles } from '../../core/dispatch/ack-latency.ts';
import type { GroupOptions as LoggedOptions } from '../../core/groups/group-options.ts';
import { fromStoredTopicOptions } from '../../core/topics/topic-dedup-window.ts';
import { meanRunMsOf } from '../../runtime/lists/partition-counts.ts';
import type {
  GroupPart,
  OldestMessage,
  QueryOf,
  QueryResults,
  TopicPart,
  TrafficSpan,
} from '../../runtime/queries/partition-query-types.ts';
import type { CatalogService } from '../catalog-service.ts';
import { callerFieldsOf } from '../groups/definition-seen-by.ts';
import { postponementFieldsOf } from '../groups/search-match-service.ts';
import { shownWebhook } from '../groups/webhook-options.ts';
import type { PartitionPorts } from '../partition-ports.ts';
import type { LeaderSurvey } from './leader-survey.ts';
import type {
  ConsumerView,
  GroupView,
  SubscriptionStart,
  TopicView,
  ViewsByKind,
} from './view-types.ts';

/**
 * Returns the settings and statistics of queues or subscriptions. `withOldest` adds the publish
 * time of the oldest message, which may cost a read.
 */
export async function groupViews<R extends GroupRecord>(
  ports: PartitionPorts,
  records: readonly R[],
  withOldest = false,
): Promise<ViewsByKind[R['kind']][]> {
  const [parts, oldest] = await askGroups(ports, records, withOldest);
  return records.map((record) =>
    groupView(ports, record, parts.get(record.id) ?? [], oldest.get(record.id)),
  );
}

/** Returns the views of queues or subscriptions with their verdicts and traffic. */
export async function diagnosedViews(
  survey: LeaderSurvey,
  actor: Actor,
  records: readonly GroupRecord[],
) {
  const { catalog, span } = survey;
  const [parts, oldest] = await askGroups(catalog.ports, records, true, survey, {
    symptoms: true,
    span,
  });
  return records.map((record) => {
    const own = parts.get(record.id) ?? [];
    const view = groupView(catalog.ports, record, own, oldest.get(record.id));
    const traffic = survey.traffic(own, catalog.ports.ofRecord(record).length);
    return { ...view, why: reasonsOf(survey, actor, record, own), traffic };
  });
}

/**
 * Returns the verdict on a queue or subscription, without the facts that the actor may not learn.
 */
export function reasonsOf(
  survey: LeaderSurvey,
  actor: Actor,
  record: GroupRecord,
  own: readonly GroupPart[],
): Reason[] {
  const mayRead = isAllowed(survey.catalog.state, actor, 'browse', record);
  return verdictOf(diagnosedHealth(survey, actor, record, own), mayRead);
}

/** The facts for a verdict: the leaders' reports, a full quota, and what has changed. */
export function diagnosedHealth(
  survey: LeaderSurvey,
  actor: Actor,
  record: GroupRecord,
  own: readonly GroupPart[],
  needsChanges: (health: GroupHealth) => boolean = () => true,
): GroupHealth {
  const { catalog } = survey;
  const health = survey.health(record, own);
  const quotaFull = fullQuotaOf(catalog, actor, record, own);
  if (quotaFull) {
    health.symptoms.quotaFull = quotaFull;
  }
  const work = own.flatMap((part) => part.work ?? []);
  if (work.length > 0 && needsChanges(health)) {
    Object.assign(health.symptoms, changesOf(work, health));
  }
  if (own.some(({ openIncidents }) => openIncidents)) {
    Object.assign(health.symptoms, changesWithStoredStats(own, health.symptoms));
  }
  return { ...health, featureLevel: catalog.state.featureLevel };
}

function changesOf(
  work: readonly PartitionWork[],
  { counts, symptoms: { held } }: GroupHealth,
): Symptoms {
  return {
    changes: counts.ready > 0 ? detectChanges(work) : undefined,
    changesSinceHeld: held && detectChanges(work, held.since),
  };
}

/**
 * The full quota of a group's owner, or else the one that keeps new messages out of a
 * subscription's topic.
 */
function fullQuotaOf(
  { state, fullQuotaTracker }: CatalogService,
  actor: Actor,
  record: GroupRecord,
  parts: readonly GroupPart[],
) {
  if (fullQuotaTracker.users.size === 0) {
    return undefined;
  }
  const isShown = isVisibleTo(state, actor);
  const topic = state.topics.get(firstLevel(record.filter));
  const own = fullQuotaTracker.describe(payerOf(record), isShown);
  if (own && record.maker) {
    return { ...own, dropped: sumOf(parts, ({ counts }) => counts.dropped) };
  }
  return own ?? fullQuotaTracker.describe(payerOf(topic), isShown);
}

/** Returns the settings and statistics of topics. With a survey, `span` adds their traffic. */
export async function topicViews(
  ports: PartitionPorts,
  records: readonly TopicRecord[],
  survey?: LeaderSurvey,
  span?: TrafficSpan,
): Promise<ViewsByKind['topic'][]> {
  const parts = await queryById(ports, records, { type: 'topics', span }, survey);
  return records.map((record) => {
    const own = parts.get(record.id) ?? [];
    const view = topicView(ports, record, own);
    const traffic = span && survey?.traffic(own, view.partitions.length);
    return traffic ? { ...view, traffic: { ...traffic, out: [] } } : view;
  });
}

/**
 * Fetches the stats of queues or subscriptions, and with `withOldest` their oldest messages. Both
 * are keyed by id.
 */
export function askGroups(
  ports: PartitionPorts,
  records: readonly GroupRecord[],
  withOldest: boolean,
  survey?: LeaderSurvey,
  details?: Omit<QueryOf<'groups'>, 'type' | 'ids'>,
) {
  return Promise.all([
    queryById(ports, records, { type: 'groups', ...details }, survey),
    queryById(ports, withOldest ? records : [], { type: 'oldest' }, survey),
  ]);
}

/**
 * Asks each partition once about the given records in it, and groups the responses by id. Without a
 * survey, it rejects if a partition is unavailable.
 */
async function queryById<T extends 'groups' | 'topics' | 'oldest'>(
  ports: PartitionPorts,
  records: readonly (GroupRecord | TopicRecord)[],
  query: { readonly type: T; readonly span?: TrafficSpan | undefined },
  survey: LeaderSurvey | undefined,
): Promise<ReadonlyMap<number, readonly QueryResults[T][number][]>> {
  const pairs = records.flatMap((record) =>
    ports.ofRecord(record).map((port) => ({ port, id: record.id })),
  );
  const idOf = ({ id }: { readonly id: number }) => id;
  const byPort = Map.groupBy(pairs, ({ port }) => port);
  const asked = Array.from(byPort, async ([port, own]) => {
    const whole = { ...query, ids: own.map(idOf) } as QueryOf<'groups' | 'topics' | 'oldest'>;
    return (await (survey ? survey.ask(port, whole) : port.query(whole))) ?? [];
  });
  return Map.groupBy((await Promise.all(asked)).flat() as QueryResults[T][number][], idOf);
}

export function topicView(
  ports: PartitionPorts,
  record: TopicRecord,
  parts: readonly TopicPart[],
): TopicView {
  const { id, name, owner, createdAt } = record;
  const options = fromStoredTopicOptions(record.options);
  const partitions = ports.ofRecord(record).map(({ partition }) => partition);
  const totals = sumFields(parts, ['accepted', 'kept', 'bytes', 'inPerSecond']);
  const pending = isPending(record, parts, partitions.length);
  const retained = sumOf(parts, (part) => part.retained ?? 0);
  const ifSet = {
    ...(retained > 0 && { retained }),
    ...duplicatesOf(record, parts),
    ...(record.automatic && { automatic: record.automatic }),
  };
  return { name, id, owner, createdAt, options, ...totals, ...ifSet, partitions, pending };
}

/**
 * Combines the settings of a queue or subscription with its partitions' stats. It is `pending` if
 * some are missing.
 */
export function groupView<R extends GroupRecord>(
  ports: PartitionPorts,
  record: R,
  parts: readonly GroupPart[],
  oldest?: readonly OldestMessage[],
): ViewsByKind[R['kind']] {
  const { name, id, owner, createdAt } = record;
  const partitions = ports.ofRecord(record).map(({ partition }) => partition);
  const options = fromGroupOptions(record.kind, record.options);
  const allCounts = parts.map((part) => part.counts);
  const counts = sumFields(allCounts, countNames);
  const { bytes, ...rates } = sumFields(parts, ['bytes', 'inPerSecond', 'outPerSecond']);
  // A consumer that uses several partitions counts once.
  const consumers = new Set(parts.flatMap((part) => part.consumers)).size;
  const { paused } = record.options;
  const pending = isPending(record, parts, partitions.length);
  const age = oldest && agesOf(oldest);
  const meanRunMs = meanRunMsOf(parts);
  const retrying = sumOf(parts, (part) => part.retrying ?? 0);
  const sendToAck = ackPercentiles(parts.map(({ ackTimes = [] }) => ackTimes));
  const state = {
    retrying,
    ...postponementFieldsOf(parts),
    ...duplicatesOf(record, parts),
    ...(sendToAck && { sendToAck }),
    ...(meanRunMs !== undefined && { meanRunMs }),
    paused,
    pending,
    ...callerFieldsOf(record),
  };
  const view = { name, id, owner, createdAt, options, counts, bytes, rates, consumers, ...state };
  if (record.kind === 'queue') {
    return { ...view, partition: partitions[0], ...age } as ViewsByKind[R['kind']];
  }
  const filling = parts.some((part) => part.filling);
  const seeking = parts.some((part) => part.seeking);
  const reading = {
    filter: record.filter,
    filters: filtersOf(record),
    start: formatStart(record.start),
    filling,
    seeking,
  };
  return {
    ...view,
    ...reading,
    partitions: partitions as readonly number[],
    ...age,
  } as ViewsByKind[R['kind']];
}

/** The ignored duplicates of all partitions. There is no sum if a partition has not counted. */
function duplicatesOf(
  { createdAt }: GroupRecord | TopicRecord,
  parts: readonly (GroupPart | TopicPart)[],
): Pick<GroupView, 'duplicates'> {
  const counted = parts.flatMap(({ duplicates }) => duplicates ?? []);
  const count = sumOf(counted, (part) => part.count);
  if (count === 0 || counted.length < parts.length) {
    return {};
  }

  const since = Math.max(createdAt, Math.min(...counted.map((part) => part.since)));
  return { duplicates: { count, since: instantOf(since) } };
}

function agesOf(oldest: readonly OldestMessage[]): Pick<GroupView, 'oldestAt' | 'readySince'> {
  const oldestAt = Math.min(...oldest.map(({ publishedAt }) => publishedAt));
  const readyTimes = oldest.flatMap(({ readySince }) => readySince ?? []);
  return readyTimes.length === 0 ? { oldestAt } : { oldestAt, readySince: Math.min(...readyTimes) };
}

const countNames = [
  'accepted',
  'ready',
  'leased',
  'scheduled',
  'acked',
  'dead',
  'expired',
  'dropped',
] as const;

/** Adds up the named fields over all items. Fractions, such as rates, are rounded to hundredths. */
export function sumFields<K extends string>(
  items: readonly Record<NoInfer<K>, number>[],
  fields: readonly K[],
) {
  const sums = {} as Record<K, number>;
  for (const field of fields) {
    const sum = sumOf(items, (item) => item[field]);
    sums[field] = Number.isInteger(sum) ? sum : Math.round(sum * 100) / 100;
  }
  return sums;
}

type Versioned = { readonly catalogOffset: number };

/**
 * Whether some partition has not yet applied the newest settings of a queue, topic or subscription.
 */
function isPending(
  { catalogOffset }: Versioned,
  parts: readonly Versioned[],
  partitionCount: number,
): boolean {
  return parts.length < partitionCount || parts.some((part) => part.catalogOffset < catalogOffset);
}

/** Merges the consumer lists of all partitions into one entry per consumer. */
export function consumerViews(parts: readonly (readonly ConsumerView[])[]): ConsumerView[] {
  // Every partition knows of a waiting receive, but it counts once.
  const byName = Map.groupBy(parts.flat(), ({ user, consumer }) => `${user}/${consumer}`);
  return Array.from(byName.values(), (same) => {
    const waiting = Math.max(...same.map((part) => part.waiting));
    const ends = same.flatMap((part) => part.leaseUntil ?? []);
    const leaseUntil = ends.length === 0 ? undefined : Math.min(...ends);
    return { ...same[0]!, waiting, ...sumFields(same, ['leased']), leaseUntil };
  });
}

/** Converts the stored options of a queue or subscription to those that clients see. */
export function fromGroupOptions(kind: GroupRecord['kind'], options: LoggedOptions): GroupOptions {
  const { paused: _paused, deadRoute: _route, hasDefaultAttempts: _default, ...settable } = options;
  const { deadOnExpiry, dropOldest, webhook, labels, restricted: _restricted, ...same } = settable;
  const drops = dropOldest || kind === 'subscription';
  const shown = {
    ...same,
    shared: isShared(options),
    ...shownWebhook(webhook),
    ...(labels && { labels: JSON.parse(labels) }),
  };
  return {
    ...shown,
    expiredTo: deadOnExpiry ? 'dead' : 'drop',
    overflow: drops ? 'drop-oldest' : 'reject',
  };
}

function formatStart(start: LoggedStart | undefined): SubscriptionStart {
  if (start === undefined) {
    return 'latest';
  }
  if (start.earliest) {
    return 'earliest';
  }
  if (start.time > 0) {
    return { time: start.time };
  }
  const offsets: Record<string, number> = {};
  for (let pair = 0; pair < start.offsets.length; pair += 2) {
    offsets[start.offsets[pair]!] = start.offsets[pair + 1]!;
  }
  return { offsets };
}
