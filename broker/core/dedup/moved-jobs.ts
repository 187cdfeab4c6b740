// How a unique job keeps its dedup id through other queues.
//
// A move stores a copy, and the copy cannot have the job's id: the dead letters of many queues and
// runs meet in one queue, where they would be dropped as duplicates. Nor can a header carry the id,
// because the headers may be full, and the copy's readers may not find the job. So the copy has a
// hidden field, `job`, which each further move or correction passes on.
//
// When `queue move` returns the copy to the job's own queue, the leader gives it the id if that is
// free. Otherwise the copy keeps the id `moved-…` that every moved message has. A repeated move may
// meet the other case, or a job that has ended, so neither id tells that the copy is stored. Each
// copy for a unique queue therefore also has an idempotency key.
import type { IJobOrigin, IMessage } from '../../../proto/log/log-messages.ts';
import { jobOwnerOf } from './unique-ids.ts';

/** Begins the idempotency key of a copy that `queue move` makes. No user name has a `$`. */
export const copyKeyPrefix = '$copy/';

export const hasCopyKey = ({ producer }: IMessage): boolean =>
  producer?.startsWith(copyKeyPrefix) === true;

interface StoredJob {
  readonly message: IMessage;
  readonly offset: number;
  readonly sentAt: number;
}

/** The field `job` for a copy of a message. Null unless the message is, or was, a unique job. */
export function originOf(
  queue: { readonly name: string; readonly options: { readonly dedupUntil?: string | undefined } },
  { message, offset, sentAt }: StoredJob,
): IJobOrigin | null {
  const { job, dedupId, tokenHash } = message;
  if (job || !dedupId || !queue.options.dedupUntil) {
    return job ?? null;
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
