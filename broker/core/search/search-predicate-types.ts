import type { IMessage } from '../../../proto/log/protobuf-types.ts';
import { deadHeaderPrefix } from '../../../proto/options.ts';
import type { Steps } from '../../../proto/shared/stepwise-work.ts';

/** The state of a message in one queue or subscription. A message of a topic has none. */
export interface SearchedDelivery {
  /** Why the message is a dead letter. */
  readonly reason?: string | undefined;
  /** The error text of its last consumer. */
  readonly error?: string | undefined;
  readonly attempts?: number | undefined;
  /** Whether an attempt has failed. The error of that attempt may be forgotten. */
  readonly hasFailed?: boolean | undefined;
  /** The consumer that holds the message. */
  readonly consumer?: string | undefined;
  /** Whether the message was deleted, so that its payload is gone. */
  readonly payloadDeleted?: boolean | undefined;
}

export interface SearchedMessage extends SearchedDelivery {
  readonly id: string;
  /** The publish date, in ms. */
  readonly timestamp: number;
  readonly message: IMessage;
}

export type SearchPredicate = (searched: SearchedMessage) => boolean;

/**
 * A search that tests a message in short steps, however large the message is. The result is
 * undefined if it depends on a payload that the search cannot read. Such a message is no match.
 */
export type SearchInSteps = (searched: SearchedMessage) => Steps<boolean | undefined>;

/** Why a message failed: the broker's reason and the consumer's error. */
export const failureOf = ({ reason = '', error = '' }: SearchedMessage): string =>
  `${reason} ${error}`;

/** A fact about the dead letter that was moved here as this message. Empty for other messages. */
export const deadLetterFact = (
  { message }: SearchedMessage,
  fact: 'id' | 'reason' | 'error' | 'attempts',
): string => message.headers?.find(({ name }) => name === deadHeaderPrefix + fact)?.value ?? '';

export interface SearchRules {
  /**
   * Whether to match as 0.5.0 did, for a rule that was stored below feature level 9. A word then
   * matches a part of an id, and no unescaped text. `error:` reads no moved letter's error.
   */
  readonly isUncorrected?: boolean;
}
