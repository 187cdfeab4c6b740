import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import type { IInboxDefined } from '../../../proto/log/protobuf-types.ts';
import type { DataPartitionState } from '../groups/data-partition-state.ts';
import { type GroupDefinition, identityOf } from '../groups/group-definition.ts';
import { hostingPartitionsOf } from '../routing/hosting-partitions.ts';
import type { ScheduleRecord } from '../schedules/schedule-record.ts';
import type { TopicDefinition } from '../topics/topic-stream.ts';
import type { DefinitionRecord as Record, SubscriptionStart } from './catalog-record.ts';
import type { CatalogState } from './catalog-state.ts';
import { inboxDefinitions } from './reconcile-mqtt-inboxes.ts';

/**
 * A queue, topic, subscription or schedule to define or remove. A partition copies it from the
 * catalog into its log.
 */
export type DefinitionChange =
  | { readonly type: 'define'; readonly definition: GroupDefinition }
  | { readonly type: 'defineTopic'; readonly definition: TopicDefinition }
  | { readonly type: 'defineSchedule'; readonly definition: ScheduleRecord }
  | { readonly type: 'removeSchedule'; readonly schedule: number; readonly catalogOffset: number }
  | {
      readonly type: 'remove';
      readonly group: number;
      readonly catalogOffset: number;
      readonly by: string;
    }
  | {
      readonly type: 'removeTopic';
      readonly topic: number;
      readonly catalogOffset: number;
      readonly by: string;
    };

/** A batch of changes that brings a partition up to date with the catalog offset `upTo`. */
export interface DefinitionChanges {
  readonly changes: readonly DefinitionChange[];
  /**
   * New, changed and ended MQTT sessions. Applied before topic changes, so a new topic finds its
   * subscribers.
   */
  readonly inboxes?: readonly IInboxDefined[];
  readonly upTo: number;
}

/** A node's replica of the catalog. It may lag behind. */
export interface CatalogReplica {
  readonly state: CatalogState;
  readonly highWatermark: number;
}

export interface DefinitionTarget {
  readonly partition: number;
  /** Number of data partitions in the cluster. */
  readonly partitions: number;
  /** The partition's committed state, with the queues, topics and subscriptions that it knows. */
  readonly state: DataPartitionState;
  /** The catalog offset up to which the partition has already applied changes. */
  readonly since: number;
}

/**
 * The most catalog changes that a partition applies in one batch, so that it never blocks for long.
 */
const changesMax = 1_000;

/**
 * Computes the next batch of queue, topic and subscription changes that a partition must copy from
 * the catalog.
 */
export function definitionChanges(
  replica: CatalogReplica,
  target: DefinitionTarget,
  max: number = changesMax,
): DefinitionChanges {
  const inboxes: IInboxDefined[] = [];
  for (const inbox of inboxDefinitions(
    replica,
    target.state.inboxes,
    target.partition,
    target.since,
  )) {
    if (inboxes.length === max) {
      return { changes: [], inboxes, upTo: target.since };
    }
    inboxes.push(inbox);
  }
  return { ...recentChanges(replica, target, max), ...(inboxes.length > 0 && { inboxes }) };
}

function recentChanges(
  replica: CatalogReplica,
  target: DefinitionTarget,
  max: number,
): DefinitionChanges {
  const { state: catalog, highWatermark } = replica;
  const recent = catalog.changesSince(target.since);
  if (recent === undefined) {
    return compareAll(replica, target, max);
  }
  // Only a complete batch advances the partition to `upTo`. A leader that takes over in the middle
  // repeats the batch. Each definition is sent in its newest form, at the position of its first
  // change. A partition may therefore be ahead of `upTo`, but never behind it. If the partition
  // lacks an id at or below `upTo`, that id was removed. This stops a new leader with an older
  // catalog replica from bringing it back.
  const changes: DefinitionChange[] = [];
  const seen = new Set<number>();
  for (const { offset, id, removedBy } of recent) {
    if (changes.length >= max) {
      return { changes, upTo: offset - 1 };
    }
    const record = catalog.definitionById(id);
    if (record === undefined) {
      if (removedBy !== undefined) {
        changes.push(...removalsOf([id], target.state, offset, removedBy));
      }
    } else if (!seen.has(id)) {
      seen.add(id);
      if (isMissing(record, catalog, target)) {
        changes.push(definitionOf(record, target.partition));
      }
    }
  }
  return { changes, upTo: highWatermark - 1 };
}

/**
 * Finds the changes that a partition lacks by comparing it with the whole catalog. Used when the
 * cache of recent changes does not reach back far enough.
 */
function compareAll(
  { state: catalog, highWatermark }: CatalogReplica,
  target: DefinitionTarget,
  max: number,
): DefinitionChanges {
  const { state, since, partition } = target;
  // The partition may have ids that are newer than this replica, from an earlier leader's
  // unfinished batch.
  const isGone = (id: number) => id < highWatermark && catalog.definitionById(id) === undefined;
  const ids = [...state.groups.keys(), ...state.topics.keys(), ...state.schedules.byId.keys()];
  const gone = ids.filter(isGone).sort((a, b) => a - b);
  const positionOf = (record: Record) => (appliedOffset(state, record) < 0 ? record.id : since);
  const missing = Array.from(catalog.definitions()).filter((record) =>
    isMissing(record, catalog, target),
  );
  missing.sort((a, b) => positionOf(a) - positionOf(b) || a.id - b.id);
  // Removals come first and do not advance `upTo`, because their offsets are unknown. Updates
  // follow, then new definitions in order of creation.
  const changes = removalsOf(gone, state, highWatermark - 1, '');
  const isWhole = changes.length + missing.length <= max;
  const fitting = missing.slice(0, Math.max(0, max - changes.length));
  const upTo = isWhole ? highWatermark - 1 : Math.max(since, ...fitting.slice(-1).map(positionOf));
  changes.push(...fitting.map((record) => definitionOf(record, partition)));
  return { changes: changes.slice(0, max), upTo };
}

/** Builds a removal for each of these queues, topics or subscriptions that the partition has. */
function removalsOf(
  ids: readonly number[],
  state: DataPartitionState,
  catalogOffset: number,
  by: string,
): DefinitionChange[] {
  return ids.flatMap((id): DefinitionChange[] => {
    if (state.groups.has(id)) {
      return [{ type: 'remove', group: id, catalogOffset, by }];
    }
    if (state.schedules.byId.has(id)) {
      return [{ type: 'removeSchedule', schedule: id, catalogOffset }];
    }
    return state.topics.has(id) ? [{ type: 'removeTopic', topic: id, catalogOffset, by }] : [];
  });
}

/**
 * Whether a queue, topic or subscription belongs to this partition and is missing or outdated
 * there.
 */
function isMissing(
  record: Record,
  catalog: CatalogState,
  { state, partition, partitions }: DefinitionTarget,
): boolean {
  if (appliedOffset(state, record) >= record.catalogOffset) {
    return false;
  }
  if (record.kind === 'schedule') {
    return partitionOfQueue(record.queue, partitions) === partition;
  }
  return hostingPartitionsOf(record, (name) => catalog.topics.get(name), partitions).includes(
    partition,
  );
}

/**
 * The version (catalog offset) of a queue, topic or subscription that a partition has applied, or
 * -1 if none.
 */
export function appliedOffset(state: DataPartitionState, { kind, id }: Record): number {
  const known =
    kind === 'schedule' ? state.schedules.byId : kind === 'topic' ? state.topics : state.groups;
  return known.get(id)?.definition.catalogOffset ?? -1;
}

function definitionOf(record: Record, partition: number): DefinitionChange {
  if (record.kind === 'schedule') {
    return { type: 'defineSchedule', definition: record };
  }
  const common = identityOf(record);
  if (record.kind === 'topic') {
    const definition: TopicDefinition = {
      ...common,
      ...record.options,
      partitions: record.partitions,
    };
    return { type: 'defineTopic', definition };
  }
  const fill = record.start && backfillStartOf(record.start, partition);
  const { filter, filters, routes } = record;
  const definition: GroupDefinition = {
    ...common,
    ...record.options,
    filter,
    fill,
    ...(filters && { filters }),
    ...(routes && { routes }),
  };
  return { type: 'define', definition };
}

/**
 * The position from which this partition backfills a new subscription. Undefined: only new
 * messages.
 */
export function backfillStartOf(
  { earliest, time, offsets }: SubscriptionStart,
  partition: number,
): GroupDefinition['fill'] {
  if (earliest || time > 0) {
    return { from: 0, time };
  }
  for (let pair = 0; pair < offsets.length; pair += 2) {
    if (offsets[pair] === partition) {
      return { from: offsets[pair + 1]!, time: 0 };
    }
  }
  return undefined;
}
