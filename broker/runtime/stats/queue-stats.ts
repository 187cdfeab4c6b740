import { setImmediate as nextTurn } from 'node:timers/promises';
import { sumOf } from '../../../proto/shared/sum.ts';
import { nameMatcher } from '../../../proto/shared/text/search/name-matcher.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { isVisibleTo } from '../../core/catalog/access/resource-access.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { PartitionLeader } from '../../core/partition/partition-leader.ts';
import { readyCount, scheduledCount } from '../../core/postpone/postponed-state-lookups.ts';
import { consumerNames, meanRunMsOf } from '../lists/partition-counts.ts';
import { isBefore, TopQueues } from '../lists/rank-queues.ts';
import type { NodeRuntime } from '../node-runtime.ts';
import type { QueueRunner } from '../partition/partition-runner.ts';
import type { GroupPart, OldestMessage, RankedQueue } from '../queries/partition-query-types.ts';
import { withinTime } from '../time/clock.ts';

/** The metrics of one group, or the sum over all that the caller may not see. */
export interface QueueStats {
  readonly id?: number;
  readonly kind: 'queue' | 'subscription' | 'private';
  readonly name: string;
  readonly messages: Readonly<Record<'ready' | 'leased' | 'scheduled' | 'dead', number>>;
  readonly retrying?: number;
  readonly postponed?: number;
  readonly runnable?: number;
  readonly consumers: number;
  /**
   * The age of the oldest message. Undefined for a sum over hidden queues, or if the store did not
   * respond in time.
   */
  readonly oldestAgeSeconds?: number | undefined;
  /** The wait of the oldest ready message. It is undefined when `oldestAgeSeconds` is. */
  readonly waitSeconds?: number | undefined;
  readonly runSeconds?: number | undefined;
  /**
   * Lifetime message counters. A sum over several queues has none: they would shrink when a queue
   * is deleted.
   */
  readonly totals?: {
    readonly accepted: number;
    readonly acked: number;
    /** Only for a queue. It counts from the start of the leader. */
    readonly duplicates?: number | undefined;
  };
}

/** The open trouble of one group, or of several that share a name in the metrics. */
export interface TroubleStats {
  readonly kind: string;
  readonly name: string;
  readonly causes: readonly string[];
  /** Absent if it is not known. */
  readonly isLate?: boolean;
}

/** How long a scrape waits for the store to read the ages of messages. */
const timeoutMs = 1_000;

/** Collects metrics for each selected group, counting only the partitions that this node leads. */
export async function queueStats(
  runtime: NodeRuntime,
  max: number,
  query: QueueMetricsQuery,
): Promise<QueueStats[]> {
  if (max === 0) {
    return [];
  }
  const led = runtime.queueRunners.filter(({ isServing }) => isServing);
  const { records, hidden } = await chooseGroups(led, runtime, max, query);
  const ids = records.map(({ id }) => id);
  const oldestIn = (runner: QueueRunner) =>
    runtime.query(runner, { type: 'oldest', ids }).catch(() => []);
  const oldest = await askAll(led, (runner) =>
    withinTime(runtime.after, timeoutMs, oldestIn(runner)),
  );
  const parts = await askAll(led, (runner) =>
    runtime.query(runner, { type: 'groups', ids }).catch(() => []),
  );
  const stats = records.flatMap(({ id, kind, name }) => {
    const own = parts.get(id);
    return own === undefined
      ? []
      : [{ id, kind, name, ...statsOfParts(own, oldest.get(id), runtime.now) }];
  });
  return [...stats, hidden];
}

/**
 * Queries the partitions in parallel, and groups their responses by the id of the queue or
 * subscription.
 */
async function askAll<P extends { readonly id: number }>(
  runners: readonly QueueRunner[],
  ask: (runner: QueueRunner) => Promise<readonly P[] | undefined>,
): Promise<ReadonlyMap<number, readonly P[]>> {
  const results = await Promise.all(runners.map(ask));
  return Map.groupBy(
    results.flatMap((result) => result ?? []),
    ({ id }) => id,
  );
}

function statsOfParts(
  parts: readonly GroupPart[],
  oldest: readonly OldestMessage[] | undefined,
  now: number,
): Omit<QueueStats, 'kind' | 'name'> {
  const sum = (count: keyof GroupPart['counts']) => sumOf(parts, ({ counts }) => counts[count]);
  const messages = {
    ready: sum('ready'),
    leased: sum('leased'),
    scheduled: sum('scheduled'),
    dead: sum('dead'),
  };
  const isEmpty = messages.ready + messages.leased + messages.scheduled === 0;
  const runnable = sumOf(parts, (part) => part.runnable ?? 0);
  const runMs = meanRunMsOf(parts);
  return {
    messages,
    retrying: sumOf(parts, ({ retrying = 0 }) => retrying),
    postponed: sumOf(parts, ({ postponed = 0 }) => postponed),
    runnable,
    consumers: new Set(parts.flatMap(({ consumers }) => consumers)).size,
    oldestAgeSeconds: isEmpty ? 0 : oldest && ageOf(oldest, now),
    waitSeconds: messages.ready === 0 ? 0 : oldest && waitOf(oldest, now),
    runSeconds: runMs === undefined ? undefined : runMs / 1000,
    totals: {
      accepted: sum('accepted'),
      acked: sum('acked'),
      duplicates: parts[0]!.duplicates?.count,
    },
  };
}

function ageOf(oldest: readonly OldestMessage[], now: number): number {
  return Math.max(0, now - Math.min(...oldest.map(({ publishedAt }) => publishedAt))) / 1000;
}

function waitOf(oldest: readonly OldestMessage[], now: number): number {
  const since = Math.min(now, ...oldest.map(({ readySince = now }) => readySince));
  return (now - since) / 1000;
}

export interface QueueMetricsQuery {
  /** The caller of `/metrics`. Undefined without a token. */
  readonly caller?: Actor | undefined;
  /**
   * A name pattern for groups that get their own metrics even if they are not among the busiest.
   */
  readonly match?: string | undefined;
}

/**
 * Besides the busiest groups, at most this many without consumers or with retries get their own
 * metrics. The same limit applies to those with a backlog that may be late, and to those selected
 * by name.
 */
const extraMax = 500;

/** The number of groups that a metrics scrape examines before it yields to the event loop. */
const sliceSize = 1_000;

interface Load {
  readonly record: GroupRecord;
  perSecond: number;
  /** The ready and the runnable messages. */
  waiting: number;
  consumers: number;
  retrying: number;
}

/** Returns a predicate for whether the metrics may name a group to this caller. */
export function visibilityPredicate(
  catalog: Parameters<typeof isVisibleTo>[0],
  caller: Actor | undefined,
): (record: GroupRecord) => boolean {
  return caller === undefined ? () => false : isVisibleTo(catalog, caller);
}

/**
 * Chooses the groups that get their own metrics: the `max` busiest, those with retries or a
 * backlog, and those named by `query`. Also returns one sum over all that the caller may not see.
 */
async function chooseGroups(
  led: readonly QueueRunner[],
  runtime: NodeRuntime,
  max: number,
  query: QueueMetricsQuery,
) {
  const { now } = runtime;
  const catalog = runtime.catalog.log.state;
  const isNamed = visibilityPredicate(catalog, query.caller);
  const matches = query.match === undefined ? undefined : nameMatcher(query.match);
  const busiest = new TopQueues(max, isHigher);
  const unconsumed = new TopQueues(extraMax, isHigher);
  const backlogged = new TopQueues(extraMax, isHigher);
  const matching = new TopQueues(extraMax, isHigher);
  const rank = ({
    record: { id, name, options },
    perSecond,
    waiting,
    consumers,
    retrying,
  }: Load) => {
    busiest.offer({ id, name, value: perSecond });
    if (retrying > 0 || (waiting > 0 && consumers === 0)) {
      unconsumed.offer({ id, name, value: waiting + retrying });
    }
    if (waiting > 0 && (consumers > 0 || options.lateAfterMs)) {
      backlogged.offer({ id, name, value: waiting });
    }
    if (matches?.(name)) {
      matching.offer({ id, name, value: perSecond });
    }
  };
  // A subscription is ranked last, by the sum over its partitions.
  const subscriptions = new Map<number, Load>();
  const messages = { ready: 0, leased: 0, scheduled: 0, dead: 0 };
  const hiddenConsumers = new Set<string>();
  const count = (machine: PartitionLeader, group: DeliveryGroup) => {
    const record = catalog.groupById(group.id);
    if (record === undefined) {
      return;
    }
    const dispatcher = machine.dispatcher(group.id);
    const consumers = consumerNames(machine, group.id, now);
    const leased = dispatcher?.leases.size ?? 0;
    const ready = readyCount(group, dispatcher?.leases);
    if (!isNamed(record)) {
      messages.ready += ready;
      messages.leased += leased;
      messages.scheduled += scheduledCount(group, dispatcher?.leases);
      messages.dead += group.dead.count;
      for (const consumer of consumers) {
        hiddenConsumers.add(`${group.id} ${consumer}`);
      }
      return;
    }
    const { inPerSecond, outPerSecond } = machine.rates(group.id, now);
    const load = subscriptions.get(group.id) ?? {
      record,
      perSecond: 0,
      waiting: 0,
      consumers: 0,
      retrying: 0,
    };
    // A queue that ignores all its sends is busy too.
    const ignoredPerSecond = machine.activity.meters.get(group.id)?.duplicates?.rate(now) ?? 0;
    load.perSecond += inPerSecond + outPerSecond + ignoredPerSecond;
    load.waiting += ready + machine.runnablePostponed(group, now).count;
    load.retrying += group.retrying.count;
    load.consumers += consumers.length;
    if (record.kind === 'queue') {
      rank(load);
    } else {
      subscriptions.set(group.id, load);
    }
  };
  let scanned = 0;
  for (const runner of led) {
    for (const group of runner.log.state.groups.values()) {
      scanned += 1;
      if (scanned % sliceSize === 0) {
        await nextTurn();
      }
      // Another node leads the partition by now.
      if (runner.machine === undefined) {
        break;
      }
      count(runner.machine, group);
    }
  }
  for (const load of subscriptions.values()) {
    rank(load);
  }
  const ids = new Set(
    [busiest, unconsumed, backlogged, matching]
      .flatMap((ranked) => ranked.all())
      .map(({ id }) => id),
  );
  const hidden: QueueStats = {
    kind: 'private',
    name: 'private',
    messages,
    consumers: hiddenConsumers.size,
  };
  return { records: [...ids].flatMap((id) => catalog.groupById(id) ?? []), hidden };
}

const isHigher = (a: RankedQueue, b: RankedQueue): boolean => isBefore(a, b, 'desc');
