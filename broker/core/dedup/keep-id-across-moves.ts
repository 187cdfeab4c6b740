// How a unique job keeps its dedup id through other queues.
//
// A move stores a copy, and the copy cannot have the job's id: the dead letters of many queues and
// runs meet in one queue, where they would be dropped as duplicates. Nor can a header carry the id,
// because the headers may be full, and the copy's readers may not find the job. So the copy has a
// hidden field, `job`, which each further move or correction passes on.
//
// When `queue move` returns the copy to the job's own queue, the leader gives it the id if that is
// free. Otherwise the copy keeps the id `moved-…` that every moved message has. A repeated move may
// meet the other case, or a job that has ended, so neither id shows that the copy is stored. Each
// copy for a unique queue therefore also has an idempotency key.
//
// A move out of the queue acks the job, which may then keep its id. The copy knows that job by its
// offset, and takes the id back. But a corrected copy is another job, and would replace the kept
// result. So its offset is shifted beyond all logs, and only a mover who may replace the job shifts
// it back.
import type { IJobOrigin, IMessage } from '../../../proto/log/protobuf-types.ts';
import { jobOwnerOf } from './unique-job-ids.ts';

/** Begins the idempotency key of a copy that `queue move` makes. No user name has a `$`. */
export const copyKeyPrefix = '$copy/';

export const hasCopyKey = ({ producer }: IMessage): boolean =>
  producer?.startsWith(copyKeyPrefix) === true;

/** The amount that is added to the offset in the field `job` of a corrected copy. */
const correctedShift = 2 ** 52;

/** The field `job` of a copy that may take the id that its own job keeps, even if corrected. */
export const asUncorrected = (job: IJobOrigin): IJobOrigin => ({
  ...job,
  offset: (job.offset ?? 0) % correctedShift,
});

const asCorrected = (job: IJobOrigin): IJobOrigin => ({
  ...job,
  offset: asUncorrected(job).offset! + correctedShift,
});

interface StoredJob {
  readonly message: IMessage;
  readonly offset: number;
  readonly sentAt: number;
}

/** The field `job` for a copy of a message. Null unless the message is, or was, a unique job. */
export function jobOriginOf(
  queue: { readonly name: string; readonly options: { readonly dedupUntil?: string | undefined } },
  { message, offset, sentAt }: StoredJob,
): IJobOrigin | null {
  const { job, replaces, dedupId, tokenHash } = message;
  if (job) {
    return replaces?.isCorrected ? asCorrected(job) : job;
  }
  if (!dedupId || !queue.options.dedupUntil) {
    return null;
  }

  const owner = jobOwnerOf(message);
  return { queue: queue.name, offset, dedupId, owner, tokenHash: tokenHash || null, sentAt };
}

/** A copy with the id and the sender of its job. */
export function asOwnJob(copy: IMessage): IMessage {
  const { dedupId, owner, tokenHash } = copy.job!;
  const sender = owner && { jobOwner: owner, tokenHash: tokenHash || null };
  return { ...copy, ...sender, dedupId: dedupId!, job: null };
}
