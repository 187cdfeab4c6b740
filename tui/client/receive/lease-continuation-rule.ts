import { PublishedMessage } from './published-message.ts';

/** One delivery of a message. */
export interface DeliveredMessage extends PublishedMessage {
  readonly lease: string;
  readonly attempt: number;
  readonly takenBack: number;
}

/**
 * Whether the work on a message may go on under the lease of a later delivery. A take-back rules
 * that out.
 */
export function canContinueUnder(message: DeliveredMessage, later: DeliveredMessage): boolean {
  return PublishedMessage.areSame(message, later) && message.attempt > later.takenBack;
}
