import { digestOfNumbered, digestOfTime } from '../../../proto/log/message-digest.ts';
import type { IEntry, IKeptJob, IMessage } from '../../../proto/log/protobuf-types.ts';
import { jobOwnerOf } from '../dedup/unique-job-ids.ts';

/** The facts of a queue's message that a read of its result needs. */
export function keptJobOf(offset: number, message: IMessage, sentAt: number): IKeptJob {
  const { producer, sequence, oneShot } = message;
  return {
    offset,
    sender: jobOwnerOf(message),
    tokenHash: message.tokenHash || null,
    sentAt,
    digest: producer && !oneShot ? digestOfNumbered(producer, sequence ?? 0) : digestOfTime(sentAt),
    dedupId: message.dedupId || null,
    mark: message.mark || null,
  };
}

/** Rebuilds the entry of a pruned job from its facts. It has no payload, key or headers. */
export function entryOfKeptJob(queue: number, job: IKeptJob): IEntry {
  const { sender = null, dedupId = null, mark = null, sentAt = null } = job;
  return { timestamp: sentAt, message: { stream: queue, publishedBy: sender, dedupId, mark } };
}
