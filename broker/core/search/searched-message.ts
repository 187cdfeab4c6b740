import type { IMessage } from '../../../proto/log/log-messages.ts';

/** The state of a message in one queue or subscription. A message of a topic has none. */
export interface SearchedDelivery {
  /** Why the message is a dead letter. */
  readonly reason?: string | undefined;
  /** The error text of its last consumer. */
  readonly error?: string | undefined;
  readonly attempts?: number | undefined;
  /** The consumer that holds the message. */
  readonly consumer?: string | undefined;
}

export interface SearchedMessage extends SearchedDelivery {
  readonly id: string;
  /** The publish date, in ms. */
  readonly timestamp: number;
  readonly message: IMessage;
}

export type Search = (searched: SearchedMessage) => boolean;
