// A message's digest tells it from another message that gets the same id after a restore, a
// recovery or a revival.
import { hashText } from './partition-hash.ts';

/**
 * The digest of a message with a producer's sequence number. Its sender can compute it without
 * asking.
 */
export function digestOfNumbered(producer: string, sequence: number): string {
  return hashText(`${producer} ${sequence}`).toString(36);
}

/** The digest of any other message. */
export function digestOfTime(publishedAt: number): string {
  return publishedAt.toString(36);
}
