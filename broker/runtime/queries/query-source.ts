import { boundedCursorsLevel } from '../../../proto/log/feature-level.ts';
import type { HealthProblem } from '../../../proto/shared/diagnosis/cluster/node-problems.ts';
import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { CatalogReplica } from '../../core/catalog/partition-definition-updates.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import type { RateMeter } from '../../core/dispatch/rate-meter.ts';
import type { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { PartitionLog } from '../../core/log/partition-log.ts';
import type { PartitionLeader } from '../../core/partition/partition-leader.ts';
import type { TopicStream } from '../../core/topics/topic-stream.ts';
import type { NodeHealth } from '../node-health/node-health.ts';
import type { NodeHooks } from '../node-hooks.ts';
import type { QueueRunner } from '../partition/partition-runner.ts';
import { outageText } from '../store/disk-space-monitor.ts';
import { type After, withinTime } from '../time/clock.ts';
import type { PageLimits, PageOf } from './partition-query-types.ts';
import { type TimeSlicedLog, TimeSlicedReader, TimeSlicer } from './time-sliced-reader.ts';

/**
 * The partition state that queries read. It can change during an await, so read its properties
 * again afterwards.
 */
export interface QuerySource {
  readonly partition: number;
  readonly log: Pick<
    PartitionLog<DataPartitionState>,
    'epochs' | 'floor' | 'state' | 'highWatermark' | 'leaderEpoch'
  >;
  /**
   * The state that only the partition's leader has: leases, waiting consumers and rates. Undefined
   * on a follower.
   */
  readonly leader:
    | Pick<
        PartitionLeader,
        | 'activity'
        | 'attempts'
        | 'dispatcher'
        | 'isInUse'
        | 'limitsOf'
        | 'waitingFor'
        | 'rateLimits'
        | 'postponeProgress'
        | 'runnablePostponed'
        | 'rates'
        | 'timekeeping'
        | 'totals'
        | 'workers'
      >
    | undefined;
  /** This node's replica of the catalog. It may lag behind. */
  readonly catalog: CatalogReplica;
  /** The time that the history covers, in ms, if a trim has left less than its age limit. */
  readonly shortHistoryMs?: number | undefined;
  readonly redelivered: Pick<RateMeter, 'rate'>;
  readonly storage: Pick<StorageAdapter, 'read' | 'readBlocks' | 'readOffsets' | 'readStreams'>;
  readonly hooks: Pick<NodeHooks, 'webhookSymptoms'>;
  /** An unhealthy node for which the partition's sends and acks wait. */
  readonly sickness?: HealthProblem | undefined;
  readonly now: number;
  /** The latest date that has certainly passed. */
  readonly earliest: number;
  /**
   * Lets the node's other work run during a long query, and ends the query when its caller has
   * left.
   */
  readonly timeSlicer: TimeSlicer;
  /** The encoded entry at this offset, if it is still in memory. */
  cached(offset: number): Uint8Array | undefined;
  /** Lets other readers find the large ones of these committed entries in memory. */
  share?(rows: readonly ReadRow[]): void;
  /**
   * Waits until `listen` calls back, the caller cancels, or the time is up. `listen` returns its
   * own cleanup.
   */
  waitFor(waitMs: number, listen: (callback: () => void) => () => void): Promise<void>;
  /**
   * Calls back once, at the next change of this partition, its leader or the catalog. Returns a
   * function that cancels this.
   */
  onChange(callback: () => void): () => void;
  /**
   * Runs reads that a response can do without. Resolves with undefined if the store hangs, so that
   * `why` can say that.
   */
  unlessStoreHangs<T>(read: () => Promise<T>): Promise<T | undefined>;
  /** Makes the partition commit each ack at once, until the result is disposed of. */
  commitAcksAtOnce(): Disposable;
  /** Asks the other replicas whether this node still leads the partition. */
  isStillLeader(): Promise<boolean>;
}

interface QueriedNode extends Pick<QuerySource, 'storage' | 'hooks' | 'now' | 'earliest'> {
  readonly after: After;
  readonly catalog: { readonly log: CatalogReplica };
  readonly outage: string | undefined;
  readonly health: Pick<NodeHealth, 'delaying' | 'unlessStoreHangs'>;
  onChange(callback: () => void, partition: number): () => void;
}

/** Gets the delivery state of a group. Throws `queue_not_found`, for a subscription too. */
export function groupIn({ log }: QuerySource, id: number): DeliveryGroup {
  const group = log.state.groups.get(id);
  if (group === undefined) {
    throw new BrokerError('queue_not_found');
  }
  return group;
}

/**
 * Gets a topic. Throws `topic_not_found` if it was removed or the partition has not applied its
 * definition yet.
 */
export function topicIn({ log }: QuerySource, id: number): TopicStream {
  const topic = log.state.topics.get(id);
  if (topic === undefined) {
    throw new BrokerError('topic_not_found');
  }
  return topic;
}

/** Creates the view of a partition that queries read. */
export function querySourceOf(
  runner: QueueRunner,
  runtime: QueriedNode,
  signal?: AbortSignal,
): QuerySource {
  // Getters, because a leader change replaces the objects.
  return {
    partition: runner.partition,
    get log() {
      return runner.log;
    },
    get leader() {
      return runner.machine;
    },
    get catalog() {
      return runtime.catalog.log;
    },
    get shortHistoryMs() {
      return runner.log.trimmed > 0 ? runner.log.span.shortenedTo(runtime.now) : undefined;
    },
    get sickness() {
      return runtime.health.delaying(runner.leading?.view.record);
    },
    redelivered: runner.redelivered,
    get storage() {
      // A read would wait until the database is back, and each retry would add another.
      if (runtime.outage !== undefined) {
        throw new BrokerError('partition_unavailable', { detail: outageText(runtime.outage) });
      }
      return runtime.storage;
    },
    hooks: runtime.hooks,
    get now() {
      return runtime.now;
    },
    get earliest() {
      return runtime.earliest;
    },
    timeSlicer: new TimeSlicer(signal),
    cached: (offset) => runner.cached(offset),
    share: (rows) => runner.share(rows),
    waitFor: (waitMs, listen) => withinTime<void>(runtime.after, waitMs, listen, signal),
    onChange: (callback) => runtime.onChange(callback, runner.partition),
    unlessStoreHangs: async (read) =>
      runtime.outage === undefined ? runtime.health.unlessStoreHangs(read) : undefined,
    commitAcksAtOnce: () => runner.deferredAcks.suspend(),
    isStillLeader: () => new Promise((resolve) => runner.confirm(resolve)),
  };
}

export const readAtOnce = { rows: 500, bytes: 8 * 1024 * 1024 };

/**
 * Reads the log entries at these offsets in ascending order, in the query's time slices, and skips
 * missing ones.
 */
export const readEntries = (log: TimeSlicedLog, offsets: Iterable<number>) =>
  new TimeSlicedReader(log).entries(offsets);

/** Why a message became a dead letter, and its last consumer's error. Either may be empty. */
export interface DeadLetterCause {
  readonly reason: string;
  readonly error: string;
}

/**
 * Reads from the log why the given dead letters or retrying messages failed, keyed by offset. The
 * error of a retrying message is lost when the history is trimmed.
 */
export async function readDeadLetterCauses(
  source: QuerySource,
  group: DeliveryGroup,
  offsets: readonly number[],
): Promise<Map<number, DeadLetterCause>> {
  const causes = new Map<number, DeadLetterCause>();
  const failed = offsets.flatMap(
    (offset) => group.dead.get(offset) ?? group.retrying.get(offset) ?? [],
  );
  const entries = new Map(failed.map(({ offset, at }) => [offset, at]));
  for await (const { offset: at, entry } of readEntries(source, entries.values())) {
    for (const { offset, reason, error } of entry.settled?.dead ?? entry.returned?.messages ?? []) {
      if (entries.get(offset ?? 0) === at) {
        causes.set(offset ?? 0, { reason: reason ?? '', error: error ?? '' });
      }
    }
  }
  return causes;
}

/**
 * A page of search results being built: the matching messages, and the number and bytes of the
 * messages examined.
 */
export interface PartialPage<Row> {
  readonly rows: Row[];
  looks: number;
  bytes: number;
}

/**
 * Builds a page of messages batch by batch, until it is full or none are left. The callback
 * `addSlice` adds one batch and returns the next offset.
 */
export async function buildPage<Row>(
  start: number,
  until: PageLimits,
  addSlice: (from: number, page: PartialPage<Row>) => Promise<number | undefined>,
): Promise<PageOf<Row>> {
  const page: PartialPage<Row> = { rows: [], looks: 0, bytes: 0 };
  let next: number | undefined = start;
  while (next !== undefined && !isPageFull(page, until)) {
    next = await addSlice(next, page);
  }
  return { ...page, next };
}

/** The `end` of a page. Undefined while the cluster may have a node that refuses such a cursor. */
export const listingEndOf = ({ catalog, log }: QuerySource): number | undefined =>
  catalog.state.featureLevel >= boundedCursorsLevel ? log.highWatermark : undefined;

export function isPageFull<Row>(
  { rows, looks, bytes }: PartialPage<Row>,
  until: PageLimits,
): boolean {
  return rows.length >= until.rows || looks >= until.looks || bytes >= until.bytes;
}
