// A message's mark tells it from another message that gets the same id after a restore, a recovery or a revival.
import { hashText } from './partition-hash.ts';

/** The mark of a message with a producer's sequence number. Its sender can compute it without asking. */
export function markOfNumbered(producer: string, sequence: number): string {
  return hashText(`${producer} ${sequence}`).toString(36);
}

/** The mark of any other message. */
export function markOfTime(publishedAt: number): string {
  return publishedAt.toString(36);
}
