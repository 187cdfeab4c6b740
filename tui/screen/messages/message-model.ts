import { parseSearch } from '../../../broker/core/search/parse-search.ts';
import { withoutStackFrames } from '../../../proto/shared/diagnosis/error-pattern.ts';
import type {
  BrowsedMessage,
  FinishedMessage,
  MessageStatus,
  Queue,
  Subscription,
} from '../../client/client.ts';
import { payloadBytes } from '../../client/internal.ts';
import type { Screen } from '../screen.ts';
import { DecodingCache } from './decoding-cache.ts';

type MessageJson = Omit<MessageStatus, 'groups'> &
  Partial<Omit<BrowsedMessage, 'state'>> & {
    readonly state?: (BrowsedMessage | FinishedMessage)['state'];
  };

/**
 * A message of a queue, subscription, topic or feed. Its payload is kept as bytes, so long numbers
 * stay exact.
 */
export interface ShownMessage extends Omit<MessageJson, 'payload' | 'payloadBase64'> {
  readonly bytes: Buffer;
  readonly isJson: boolean;
  /** The lease token, if this screen has received the message. */
  readonly lease?: string;
  /**
   * In a feed: the number of messages that are missing above this one. NaN if nobody counted them.
   */
  skipped?: number;
  /** The queue that holds the message, if it is known. */
  queue?: string | undefined;
  /** The decoder of a payload that is not JSON. `withDecoding` sets it. */
  decodings?: DecodingCache;
}

export function toMessage(json: MessageJson): ShownMessage {
  const { payload: _, payloadBase64, ...fields } = json;
  // The copy lets the rest of the response be freed.
  return { ...fields, bytes: Buffer.from(payloadBytes(json)), isJson: payloadBase64 === undefined };
}

const createDecodings = (screen: Screen) => new DecodingCache(screen);

/** Makes the screen decode a message wherever it is drawn. `source` names the list that has it. */
export function withDecoding<M extends ShownMessage>(
  screen: Screen,
  message: M,
  source?: string,
): M {
  if (message.decodings === undefined && !message.isJson) {
    message.decodings = screen.keep(createDecodings);
    message.queue ??= message.address === undefined ? source : undefined;
  }
  return message;
}

/** A queue or subscription, as the commands name it. */
export interface GroupName {
  readonly noun: 'queue' | 'sub';
  readonly name: string;
}

export const groupClient = ({ client }: Pick<Screen, 'client'>, { noun, name }: GroupName) =>
  noun === 'queue' ? client.queue(name) : client.subscription(name);

/** Whether a partition of a queue or subscription has no leader. Its counts are unknown then. */
export const isLeaderless = ({ why }: Queue | Subscription): boolean =>
  why?.[0]?.cause === 'no_leader';

/**
 * The number of messages that were sent with a delay, or postponed. The node's count `scheduled`
 * also includes the retrying ones.
 */
export const delayedCount = ({ counts, retrying = 0 }: Queue | Subscription): number =>
  counts.scheduled - retrying;

/** The reason why a key that needs the payload does nothing. False if the payload exists. */
export const deletedRefusal = ({ payloadDeleted }: ShownMessage): string | false =>
  payloadDeleted === true && 'This message was deleted, and its payload cannot be read.';

/** The last error of a message's consumer, in one line and without its stack. */
export const errorOf = ({ error = '' }: ShownMessage): string =>
  withoutStackFrames(error).trimStart().split('\n', 1)[0]!;

/**
 * A message's position among the messages of its key. Empty unless it waits for another, or others
 * wait for it.
 */
export function keyOrderText({ blocks, blockedBy }: ShownMessage): string {
  if (blockedBy !== undefined) {
    return `blocked by ${blockedBy}`;
  }
  return blocks === undefined ? '' : `blocks ${blocks}`;
}

/** The number of deliveries. The node counts a running one only when it ends. */
export const attemptsOf = ({
  attempts = 0,
  state,
}: {
  readonly attempts?: number;
  readonly state?: string;
}): number => attempts + Number(state === 'leased');

/**
 * Compiles a search by the node's rules, for a feed or retained messages. Throws if the search is
 * invalid.
 */
export function messageMatcher(search: string, now: number): (message: ShownMessage) => boolean {
  const matches = parseSearch(search, now);
  return ({
    id,
    publishedAt,
    publishedBy,
    priority = 0,
    key = '',
    address = '',
    headers = {},
    dedupId = '',
    bytes,
    payloadDeleted,
  }) => {
    const named = Object.entries(headers).map(([name, value]) => ({ name, value }));
    const message = {
      key,
      address,
      dedupId,
      publishedBy,
      lane: priority,
      headers: named,
      payload: bytes,
    };
    return matches({ id, timestamp: Date.parse(publishedAt), message, payloadDeleted });
  };
}
