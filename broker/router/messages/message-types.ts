import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import type { AckWithResult } from '../../../proto/http/messages.ts';
import type { HoldScope } from '../../../proto/nack-hold-types.ts';
import type { DeliveryOptions } from '../../../proto/options.ts';
import type { RefusedOutcome, SettleOutcome } from '../../core/partition/input-and-effect-types.ts';
import type {
  BrowseState,
  DeliveryProgress,
  KeyOrder,
  StatusInGroup,
} from '../../runtime/queries/partition-query-types.ts';

export interface MessageContent {
  readonly payload: Uint8Array;
  readonly contentType: string;
  readonly headers: readonly { readonly name: string; readonly value: string }[];
  readonly key: string;
}

/**
 * A message to send. The payload is stored byte for byte; under a JSON content type it must be
 * valid JSON.
 */
export interface MessageToSend extends MessageContent, DeliveryOptions {
  /** The destination queue. Empty for a message to a topic. */
  readonly queue: string;
  /**
   * The destination topic, and the path below it that subscription filters match. The path may be
   * empty.
   */
  readonly topic?: { readonly name: string; readonly path: string } | undefined;
  /** The topic partition for which the producer chose the message's sequence number. */
  readonly partition?: number | undefined;
  /** The earliest delivery time in ms since 1970, or 0 for "now". */
  readonly dueAt: number;
  /**
   * In a queue with key order: the message is not due before an earlier, delayed one with its key.
   */
  readonly keepsKeyOrder?: boolean | undefined;
  /** Time to live. A shorter time to live of the queue wins. */
  readonly ttlMs?: number | undefined;
  /**
   * Within the queue's deduplication window, a second message with this id gets the receipt of the
   * first.
   */
  readonly dedupId?: string | undefined;
  /** Replaces the waiting message with this `dedupId`, in a queue with `dedupUntil: 'end'`. */
  readonly replace?: boolean | undefined;
  /** The longest time for which sends with `replace` may put the job off. */
  readonly maxDelayMs?: number | undefined;
  /** The sequence number, counted from 0 per producer and partition. Only with `producerId`. */
  readonly sequence: number | undefined;
  /**
   * Keeps a topic's message as the latest value of its address. An empty payload clears the
   * address.
   */
  readonly retain?: boolean | undefined;
}

export interface SendIdentity {
  readonly producerId?: string | undefined;
  readonly idempotencyKey?: string | undefined;
  /**
   * By partition: the producer has final results for all lower sequence numbers. Allows several
   * open requests.
   */
  readonly decidedBelow?: Readonly<Record<number, number>> | undefined;
  /** Asks for the `uuid` of each receipt. */
  readonly withUuids?: boolean;
}

export interface Receipt {
  readonly id: string;
  readonly partition: number;
  readonly offset: number;
  /** The number of replicas that have the message on disk. */
  readonly copies: number;
  /**
   * This request stored nothing, because it is a retry or because another message has the dedup id.
   */
  readonly duplicate: boolean;
  /** The request is a retry, and an earlier try stored the message. */
  readonly repeated?: true;
  /** The message's UUID, if the sender asked for it. */
  readonly uuid?: string;
}

export interface SendRefusal {
  readonly error: {
    readonly code: ErrorCode;
    readonly detail: string | undefined;
    readonly retryAfterMs: number | undefined;
  };
}

export type SendResult = Receipt | SendRefusal;

export interface StoredMessage extends MessageContent {
  readonly id: string;
  readonly publishedAt: number;
  readonly publishedBy: string;
  /** The `topic/path` to which the message was published. Undefined for a message of a queue. */
  readonly address?: string | undefined;
  readonly dedupId?: string | undefined;
  /** The priority and retry options that the message was sent with, if any. */
  readonly options?: DeliveryOptions | undefined;
  /** The message was published as the retained message of its address. */
  readonly retain?: true | undefined;
  /** The QoS level with which an MQTT client published the message. */
  readonly qos?: 0 | 1 | 2 | undefined;
  readonly client?: string | undefined;
  readonly expiresAt?: number | undefined;
  /**
   * A random number that makes `id` unique across restores and brokers. Messages from before 0.3.0
   * have none.
   */
  readonly mark?: number | undefined;
  /** For the copy of a dead letter: the UUID of the message that died. */
  readonly origin?: string | undefined;
  /** The message was deleted from its queue, so its payload and headers are left out. */
  readonly payloadDeleted?: true | undefined;
}

export interface Delivery extends StoredMessage {
  readonly lease: string;
  readonly attempt: number;
  readonly leaseUntil: number;
  /**
   * The message's leases ran out repeatedly, so it may crash consumers. Handle no other message at
   * the same time.
   */
  readonly isAlone?: true | undefined;
  /** Whether a failure of this delivery makes the message a dead letter. */
  readonly isLastAttempt?: boolean | undefined;
  /**
   * The delay that retry options put after this delivery if it fails. Undefined if no retry delay
   * is set.
   */
  readonly retryPauseMs?: number | undefined;
  /**
   * The log offset of the last redrive or seek that may have made the message ready again. SQS
   * handles keep it.
   */
  readonly revivedAt?: number;
  /** The latest attempt that was taken back from its worker. */
  readonly takenBack?: number;
  /** The id of the message's topic, if that is private. Set only for a `$share` group. */
  readonly privateTopic?: number;
}

export interface ReceiveRequest {
  readonly max: number;
  readonly waitMs: number;
  readonly leaseMs: number | undefined;
  readonly consumer: string;
  /** `host:pid` of the worker. */
  readonly process?: string | undefined;
  /** The routes of a `$share` group that this member may not read, one on each line. */
  readonly hiddenRoutes?: string | undefined;
  /** Puts the messages that have failed before behind the untried ones, or leaves them out. */
  readonly retries?: 'last' | 'never' | undefined;
  /** Leaves out the postponed messages. */
  readonly readyOnly?: boolean | undefined;
  /**
   * The consumer can settle through a later connection, so a single node keeps its leases across a
   * clean restart.
   */
  readonly outlivesNode?: boolean | undefined;
  /** The `maxAttempts` of the queue or subscription does not apply to these deliveries. */
  readonly ignoresMaxAttempts?: boolean | undefined;
}

export interface SettleRequest {
  /**
   * Acks and extensions also count after their lease ran out, until the message is delivered again.
   */
  readonly late?: boolean;
  /** As in the receive. A leader needs it for the leases of a predecessor that has crashed. */
  readonly ignoresMaxAttempts?: boolean | undefined;
  /** The request has only acks that the client does not wait for. They may share a commit. */
  readonly mayWait?: boolean;
  readonly ack: readonly string[];
  readonly nack: readonly {
    readonly lease: string;
    readonly delayMs: number;
    readonly error: string;
    readonly temporary?: true;
    readonly hold?: HoldScope;
  }[];
  readonly reject: readonly { readonly lease: string; readonly reason: string }[];
  /** Extensions of leases. One with a `progress`, which is any JSON value, needs no `leaseMs`. */
  readonly extend: readonly {
    readonly lease: string;
    readonly leaseMs?: number;
    readonly progress?: unknown;
  }[];
  /**
   * Leases of messages that were not handled, for example when a consumer stops. No attempt is
   * counted.
   */
  readonly release: readonly string[];
  /** Acks that store a result, for queues only. Their outcomes follow those of `release`. */
  readonly ackWithResult?: readonly AckWithResult[];
}

export type SettleResult =
  | Exclude<SettleOutcome, RefusedOutcome>
  | (SendRefusal & { readonly cancelled?: boolean; readonly acked?: true });

export interface BrowseMessages {
  /** `blocking` selects the messages that hold back later messages of their key. */
  readonly state: BrowseState | 'blocking' | 'retrying' | 'postponed';
  readonly withErrors?: boolean; // Reads the last error of each retrying message.
  /**
   * Returns only the messages that match this search expression, for example
   * `declined key:order-42`.
   */
  readonly search?: string | undefined;
  readonly limit: number;
  readonly cursor?: string;
}

export interface BrowsedMessage extends StoredMessage, DeliveryProgress, KeyOrder {
  readonly state: BrowseState;
  readonly postponed?: true;
}

export interface MessageStatus extends StoredMessage {
  /** The message's own UUID, if it has a term nonce. */
  readonly uuid?: string | undefined;
  /** The dedup id. In a queue of unique jobs, it is empty if the message has none. */
  readonly dedupId?: string | undefined;
  /** The number of subscriptions that got a topic's message, but that the caller may not see. */
  readonly hiddenSubscriptions?: number | undefined;
  readonly groups: readonly StatusInGroup[];
}
