import type { IMessage } from '../../../proto/log/log-messages.ts';
import type { Steps } from '../../../proto/steps.ts';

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

/** A search that tests a message in short steps, however large the message is. */
export type SearchInSteps = (searched: SearchedMessage) => Steps<boolean>;

/** Why a message failed: the broker's reason and the consumer's error. */
export const failureOf = ({ reason = '', error = '' }: SearchedMessage): string =>
  `${reason} ${error}`;
