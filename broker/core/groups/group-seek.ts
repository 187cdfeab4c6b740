import { limits } from '../../../proto/limits.ts';
import {
  type ISeekBegun,
  type ISettled,
  type ISought,
  Outcome,
} from '../../../proto/log/protobuf-types.ts';
import { assert } from '../assert.ts';
import type { DeliveryGroup } from './delivery-group.ts';
import { openParts } from './miscounted-group-rules.ts';

/**
 * Starts moving a subscription to another position. A seek to the end of the log finishes at once.
 */
export function beginSeek(
  group: DeliveryGroup,
  { from, time }: ISeekBegun,
  entryOffset: number,
): void {
  const begin = from ?? 0;
  group.movedAt = entryOffset;
  group.leaseHandover.withdrawAll();
  if (begin >= entryOffset) {
    group.dropWaiting(Outcome.DROPPED_SEEK);
    return;
  }
  const next = Math.min(begin, backlogStart(group));
  const { widenedAt = 0 } = group.definition;
  group.seek = { from: begin, time: time ?? 0, next, until: entryOffset, widenedAt };
}

/** The offset below which a subscription has no unfinished message. Infinite if it has none. */
export function backlogStart({ returned, scheduled, live, cursor }: DeliveryGroup): number {
  const firsts = [returned.firstOffset(), scheduled.firstOffset(), live > 0 ? cursor : undefined];
  return Math.min(...firsts.filter((first) => first !== undefined));
}

/**
 * Applies one batch of a seek: drops the skipped messages and requeues the ones to deliver again.
 */
export function advanceSeek(group: DeliveryGroup, batch: ISought, entryOffset: number): void {
  assert(group.seek !== undefined, `subscription ${group.id} is not being moved`);
  const { intervals, exceptions, count, bytes } = batch;
  const outcome = Outcome.DROPPED_SEEK;
  if (count) {
    group.settle({ intervals, exceptions, count, bytes, outcome } as ISettled, entryOffset);
  }
  if (group.cursor < group.seek.widenedAt) {
    requeueBelow(group, Math.min(group.seek.widenedAt, batch.until ?? 0), batch, entryOffset);
  }
  for (const message of batch.again ?? []) {
    group.acceptAgain(message);
  }
  // A seek by time becomes a seek by offset once its first message is found. `batch.from` is that
  // offset + 1.
  const found = batch.from ? { from: batch.from - 1, time: 0 } : {};
  group.seek = batch.done ? undefined : { ...group.seek, ...found, next: batch.until ?? 0 };
}

/**
 * Requeues the messages that wait in log order below an offset, and moves the cursor past them. The
 * messages of an added filter lie between them, inside their intervals. These can then be requeued
 * too, and all are delivered in the order of the log.
 */
function requeueBelow(
  group: DeliveryGroup,
  below: number,
  { requeued }: ISought,
  entryOffset: number,
): void {
  const intervals = openParts(group, [0, below]);
  const pairs = requeued ?? [];
  const messages = [];
  for (let i = 0; i < pairs.length; i += 2) {
    messages.push({ offset: pairs[i]!, size: pairs[i + 1]! });
  }
  group.giveBack({ intervals, messages }, entryOffset);
}

/**
 * Whether a seek has requeued so many messages that it must wait for consumers to ack some. This
 * bounds memory.
 */
export function isSeekStalled({ seek, returned, index }: DeliveryGroup): boolean {
  // Only messages that the seek has processed count, since consumers cannot receive the others.
  if (seek === undefined || returned.indexFrom(seek.next) < limits.returnedMax / 2) {
    return false;
  }
  return !index?.waitsForSeek(returned, seek.next);
}
