import type { Receipt } from '../../../proto/http/messages.ts';
import { partitionOfTopicMessage } from '../../../proto/log/partition-hash.ts';
import { utf8Length } from '../../../proto/shared/bytes.ts';
import type { EncodedMessage } from './outgoing-message.ts';

/** The destination of messages: a queue or a topic. */
export interface SendRoute {
  readonly name: string;
  readonly isTopic: boolean;
  /** The start of each message's JSON, such as `{"queue":"orders"`. */
  readonly start: string;
  /**
   * Number of partitions that the destination is spread over: 1 for a queue, undefined for a topic
   * until fetched.
   */
  spread: number | undefined;
  /**
   * The partition of the destination queue or topic, if it has only one and the client knows it.
   */
  partition: number | undefined;
  /** The first partition of the destination, once it was needed to choose a lane. */
  home?: number;
}

/** An outgoing message that the broker has not confirmed yet. */
export interface PendingMessage extends EncodedMessage {
  readonly route: SendRoute;
  /** The key that selects the partition of a topic. */
  readonly key: string;
  /** The size of the payload and the other fields. */
  readonly bytes: number;
  /** When the lane stops trying to send this message, in `performance.now()` ms. */
  readonly until: number;
  readonly requestId: string | undefined;
  /** Whether the sender will wait for the message's end, and so needs its digest. */
  readonly isAwaited: boolean;
  readonly resolve: (receipt: Receipt) => void;
  readonly reject: (error: unknown) => void;
  /** The message's sequence number in its partition. */
  sequence: number;
  /** Whether a node may have accepted the message: it left this machine and was not refused. */
  sent: boolean;
  /**
   * Whether an earlier try may have been stored. A new sequence number could then create a
   * duplicate.
   */
  isUncertain: boolean;
  /**
   * The partition that the message goes to. The producer's sequence numbers count per partition.
   */
  partition: number;
  /** Whether the message's promise is settled, by a response or by cancellation. */
  done: boolean;
}

/** The digests of the awaited messages, by their receipts. */
export const digests = new WeakMap<Receipt, string>();

export function forgetPartitions(topic: SendRoute): void {
  topic.spread = undefined;
  topic.partition = undefined;
}

export function partitionOf({ route, key }: PendingMessage, partitions: number): number {
  if (route.partition !== undefined) {
    return route.partition;
  }
  const partition = partitionOfTopicMessage(route.name, route.spread!, key, partitions);
  if (route.spread === 1) {
    route.partition = partition;
  }
  return partition;
}

/** The number of waiting messages that fit both limits of a request, but at least one. */
export function batchSize(
  waiting: readonly PendingMessage[],
  max: number,
  bytesMax: number,
): number {
  let bytes = 0;
  let size = 0;
  while (size < waiting.length && size < max) {
    bytes += waiting[size]!.bytes;
    if (bytes > bytesMax && size > 0) {
      break;
    }
    size++;
  }
  return size;
}

/**
 * The space for the heads of a socket's frame and of its batch, for the numbers of a run of
 * messages with the same fields, and for each message's size.
 */
const headBytes = { frame: 4_096, run: 64, message: 8 };

/** The number of waiting messages that fit into a request of `bytesMax`, but at least one. */
export function countThatFits(waiting: readonly PendingMessage[], bytesMax: number): number {
  let left = bytesMax - headBytes.frame;
  for (const [index, { fields, size }] of waiting.entries()) {
    const beginsRun = index === 0 || fields !== waiting[index - 1]!.fields;
    left -= size + headBytes.message + (beginsRun ? utf8Length(fields) + headBytes.run : 0);
    if (left < 0) {
      return Math.max(1, index);
    }
  }
  return waiting.length;
}

/** The time until the last message of a batch times out, in ms. */
export function msLeft(batch: readonly PendingMessage[]): number {
  return Math.max(
    1,
    batch.reduce((last, { until }) => Math.max(last, until), 0) - performance.now(),
  );
}
