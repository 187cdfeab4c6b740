import { PartState } from '../../../proto/log/log-messages.ts';
import type { PackedDedupIds } from '../dedup/packed-dedup-ids.ts';
import { hashBytes, hashNumber } from '../log/hash-bytes.ts';
import type { Inboxes } from '../mqtt/inboxes.ts';
import type { RetainedIndex } from '../mqtt/retained-addresses.ts';
import type { ScheduleTable } from '../schedules/schedule-table.ts';
import type { TopicStream } from '../topics/topic-stream.ts';
import type { DeliveryGroup } from './delivery-group.ts';
import type { ExceptionParts } from './exception-parts.ts';
import type { GroupBlocks } from './group-blocks.ts';
import { encodeGroupState } from './group-state.ts';

/** The members of a `GroupFold` that a checkpoint stores in parts. */
interface Parts {
  readonly groups: ReadonlyMap<number, DeliveryGroup>;
  readonly topics: ReadonlyMap<number, TopicStream>;
  readonly inboxes: Inboxes;
  readonly schedules: ScheduleTable;
  readonly retained: RetainedIndex;
  readonly orderIndexes: GroupBlocks;
  readonly uniqueIds: GroupBlocks;
  readonly keptIds: GroupBlocks;
  readonly exceptionParts: ExceptionParts;
  readonly packedIds: PackedDedupIds | undefined;
  /** Whether the cluster's feature level has `TopicState.time_order`. The runtime sets it. */
  readonly storesTimeOrder?: () => boolean;
}

/**
 * Encodes the part of a checkpoint that has this key, unless it is a block of exceptions. Undefined
 * if the part is gone.
 */
export function encodePart(
  fold: Parts,
  id: number,
  storedUntil: number,
  isHashed = false,
): Uint8Array | undefined {
  const group = fold.groups.get(id);
  if (group) {
    return PartState.encode({
      group: encodeGroupState(group, storedUntil, isHashed, fold.exceptionParts),
    }).finish();
  }
  const inbox = fold.inboxes.bySession.get(id);
  if (inbox !== undefined) {
    return PartState.encode({ inbox: inbox.encode() }).finish();
  }
  const retained = fold.retained.parts.get(id);
  if (retained !== undefined) {
    return PartState.encode({ retained }).finish();
  }
  const schedule = fold.schedules.encode(id);
  if (schedule !== undefined) {
    return PartState.encode({ schedule }).finish();
  }
  const order = fold.orderIndexes.encode(id);
  if (order !== undefined) {
    return PartState.encode({ order }).finish();
  }
  const uniqueIds = fold.uniqueIds.encode(id);
  if (uniqueIds !== undefined) {
    return PartState.encode({ uniqueIds }).finish();
  }
  const keptIds = fold.keptIds.encode(id);
  if (keptIds !== undefined) {
    return PartState.encode({ keptIds }).finish();
  }
  const dedup = fold.packedIds?.parts.get(id)?.encode();
  if (dedup !== undefined) {
    return PartState.encode({ dedup }).finish();
  }
  const topic = fold.topics.get(id);
  const withTimeOrder = !isHashed && fold.storesTimeOrder?.();
  return topic && PartState.encode({ topic: topic.encode(storedUntil, withTimeOrder) }).finish();
}

/** Loads a part of a checkpoint into its table. Returns false if the part is a group or a topic. */
export function restoreTablePart(
  fold: Parts,
  id: number,
  part: ReturnType<typeof PartState.decode>,
): boolean {
  const { retained, inbox, order, schedule, dedup, uniqueIds, keptIds, exceptions } = part;
  if (inbox) {
    fold.inboxes.restore(id, inbox);
  } else if (retained) {
    fold.retained.restore(id, retained);
  } else if (schedule) {
    fold.schedules.restore(schedule);
  } else if (order) {
    fold.orderIndexes.restore(id, order);
  } else if (uniqueIds) {
    fold.uniqueIds.restore(id, uniqueIds);
  } else if (keptIds) {
    fold.keptIds.restore(id, keptIds);
  } else if (exceptions?.length) {
    fold.exceptionParts.restore(id, exceptions);
  } else if (dedup?.length) {
    fold.packedIds!.restorePart(id, dedup);
  } else {
    return false;
  }
  return true;
}

/** Continues the hash of a fold's header over all its parts. */
export function hashParts(fold: Parts, headerHash: number): number {
  let hash = headerHash;
  for (const id of [
    ...fold.groups.keys(),
    ...fold.topics.keys(),
    ...fold.inboxes.bySession.keys(),
    ...fold.schedules.byId.keys(),
    ...fold.retained.parts.keys(),
    ...fold.orderIndexes.parts.keys(),
    ...fold.uniqueIds.parts.keys(),
    ...fold.keptIds.parts.keys(),
    ...(fold.packedIds?.parts.keys() ?? []),
  ].sort((a, b) => a - b)) {
    const state = encodePart(fold, id, 0, true)!;
    // The key and length are included, so that moving bytes from one part to another changes the
    // hash.
    hash = hashBytes(state, hashNumber(state.length, hashNumber(id, hash)));
  }
  return hash;
}
