import { PartState } from '../../../../proto/log/protobuf-types.ts';
import type { PackedDedupIds } from '../../dedup/packed-dedup-ids.ts';
import { hashBytes, hashNumber } from '../../log/hash-bytes.ts';
import type { Inboxes } from '../../mqtt/inboxes.ts';
import type { RetainedIndex } from '../../mqtt/retained-index.ts';
import type { CheckpointBlocks } from '../../packed/checkpoint-blocks.ts';
import type { ScheduleTable } from '../../schedules/schedule-table.ts';
import type { TopicStream } from '../../topics/topic-stream.ts';
import type { DeliveryGroup } from '../delivery-group.ts';
import { encodeGroupState } from './group-state-codec.ts';
import type { StateTableBlocks } from './state-table-blocks.ts';

/** The members of a `GroupFold` that a checkpoint stores in parts. */
interface Parts {
  readonly groups: ReadonlyMap<number, DeliveryGroup>;
  readonly topics: ReadonlyMap<number, TopicStream>;
  readonly inboxes: Inboxes;
  readonly schedules: ScheduleTable;
  readonly retained: RetainedIndex;
  readonly orderIndexes: CheckpointBlocks;
  readonly uniqueIds: CheckpointBlocks;
  readonly keptIds: CheckpointBlocks;
  readonly results: CheckpointBlocks;
  readonly stateTableBlocks: StateTableBlocks;
  readonly packedIds: PackedDedupIds | undefined;
}

/**
 * Encodes the part of a checkpoint that has this key, unless it is a block of a state table.
 * Undefined if the part is gone.
 */
export function encodePart(
  parts: Parts,
  id: number,
  storedUntil: number,
  isHashed = false,
): Uint8Array | undefined {
  const group = parts.groups.get(id);
  if (group) {
    return PartState.encode({
      group: encodeGroupState(group, storedUntil, isHashed, parts.stateTableBlocks),
    }).finish();
  }
  const inbox = parts.inboxes.bySession.get(id);
  if (inbox !== undefined) {
    return PartState.encode({ inbox: inbox.encode() }).finish();
  }
  const retained = parts.retained.parts.get(id);
  if (retained !== undefined) {
    return PartState.encode({ retained }).finish();
  }
  const schedule = parts.schedules.encode(id);
  if (schedule !== undefined) {
    return PartState.encode({ schedule }).finish();
  }
  const order = parts.orderIndexes.encode(id);
  if (order !== undefined) {
    return PartState.encode({ order }).finish();
  }
  const uniqueIds = parts.uniqueIds.encode(id);
  if (uniqueIds !== undefined) {
    return PartState.encode({ uniqueIds }).finish();
  }
  const keptIds = parts.keptIds.encode(id);
  if (keptIds !== undefined) {
    return PartState.encode({ keptIds }).finish();
  }
  const results = parts.results.encode(id);
  if (results !== undefined) {
    return PartState.encode({ results }).finish();
  }
  const dedup = parts.packedIds?.parts.get(id)?.encode();
  if (dedup !== undefined) {
    return PartState.encode({ dedup }).finish();
  }
  const topic = parts.topics.get(id);
  return topic && PartState.encode({ topic: topic.encode(storedUntil, isHashed) }).finish();
}

/** Loads a part of a checkpoint into its table. Returns false if the part is a group or a topic. */
export function restoreTablePart(
  parts: Parts,
  id: number,
  part: ReturnType<typeof PartState.decode>,
): boolean {
  const { retained, inbox, order, schedule, dedup, uniqueIds, keptIds, results, exceptions } = part;
  if (inbox) {
    parts.inboxes.restore(id, inbox);
  } else if (retained) {
    parts.retained.restore(id, retained);
  } else if (schedule) {
    parts.schedules.restore(schedule);
  } else if (order) {
    parts.orderIndexes.restore(id, order);
  } else if (uniqueIds) {
    parts.uniqueIds.restore(id, uniqueIds);
  } else if (keptIds) {
    parts.keptIds.restore(id, keptIds);
  } else if (results) {
    parts.results.restore(id, results);
  } else if (exceptions?.length) {
    parts.stateTableBlocks.restore(id, exceptions);
  } else if (dedup?.length) {
    parts.packedIds!.restorePart(id, dedup);
  } else {
    return false;
  }
  return true;
}

/** Continues the hash of a partition state's header over all its parts. */
export function hashParts(parts: Parts, headerHash: number): number {
  let hash = headerHash;
  for (const id of [
    ...parts.groups.keys(),
    ...parts.topics.keys(),
    ...parts.inboxes.bySession.keys(),
    ...parts.schedules.byId.keys(),
    ...parts.retained.parts.keys(),
    ...parts.orderIndexes.parts.keys(),
    ...parts.uniqueIds.parts.keys(),
    ...parts.keptIds.parts.keys(),
    ...parts.results.parts.keys(),
    ...(parts.packedIds?.parts.keys() ?? []),
  ].sort((a, b) => a - b)) {
    const state = encodePart(parts, id, 0, true)!;
    // The key and length are included, so that moving bytes from one part to another changes the
    // hash.
    hash = hashBytes(state, hashNumber(state.length, hashNumber(id, hash)));
  }
  return hash;
}
