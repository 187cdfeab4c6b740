// The log keeps a deleted message until its history is trimmed, because replicas and restarts replay
// it. No reader gets its payload or headers meanwhile.
import { Outcome } from '../../../proto/log/protobuf-types.ts';
import type { DataPartitionState } from './data-partition-state.ts';

/** A correction or a replacing send deletes its original, and a move deletes its dead letter. */
const deletions: ReadonlySet<number | undefined> = new Set([
  Outcome.DROPPED_DELETED,
  Outcome.DROPPED_PURGED,
  Outcome.DROPPED_CANCELLED,
]);

/** Whether a message of a queue that has ended like this was deleted. */
export const isDeletion = (end: { state: string; reason?: string | undefined }): boolean =>
  end.state === 'dropped' && ['deleted', 'purged', 'replaced'].includes(end.reason ?? '');

/**
 * Whether a message was deleted or purged from its queue, or its queue was deleted. A finished
 * message that is older than the history counts too, because its outcome is forgotten.
 */
export function isPayloadDeleted(
  { groups, trimmed }: DataPartitionState,
  queueId: number,
  offset: number,
): boolean {
  const queue = groups.get(queueId);
  if (queue === undefined) {
    return true;
  }
  return (
    !queue.isRetained(offset) && (offset < trimmed || deletions.has(queue.ended.outcomeAt(offset)))
  );
}
