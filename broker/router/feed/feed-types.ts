import type { StoredMessage } from '../messages/message-types.ts';

/**
 * The source whose new messages a live feed shows. Set exactly one field. A topic must exist, and
 * means `<topic>/#`.
 */
export interface FeedOf {
  readonly queue?: string | undefined;
  readonly subscription?: string | undefined;
  readonly topic?: string | undefined;
  readonly filter?: string | undefined;
}

export interface FeedQuery extends FeedOf {
  readonly cursor: string | undefined;
  readonly waitMs: number;
}

/** A request for the latest messages of one queue, subscription or topic, or of all. */
export interface LatestQuery extends Omit<FeedOf, 'filter'> {
  /** The time of the oldest wanted message. */
  readonly since: number;
  readonly limit: number;
}

/** A newly published message, as a live feed shows it. It may have been consumed since. */
export interface FeedMessage extends StoredMessage {
  readonly queue: string | undefined;
  readonly dueAt: number | undefined;
}

export interface FeedView {
  readonly messages: readonly FeedMessage[];
  readonly cursor: string;
  /**
   * The number of messages that the reader missed, because the live feed's buffer no longer holds
   * them.
   */
  readonly dropped: number;
  /**
   * The node had forgotten the reader's cursor. The live feed restarts, and misses an unknown
   * number of messages.
   */
  readonly gap: boolean;
}
