import type { PendingMessage } from './pending-message.ts';

/**
 * A batch that is being sent, until each of its messages has a final result or needs a new sequence
 * number.
 */
export interface InflightRequest {
  /** The messages without a final result. */
  items: PendingMessage[];
  /** The messages that were not stored, and need a new sequence number. */
  readonly returned: PendingMessage[];
  readonly bytes: number;
  /** When the request took its messages, in `performance.now()` ms. */
  readonly openedAt: number;
  producerId: string;
  /** The first sequence number of `items` in each of their partitions. */
  readonly firsts: Map<number, number>;
  /**
   * The partitions that will never see the numbers of returned messages, because the whole request
   * was refused.
   */
  gaps?: readonly number[];
  /**
   * Whether the first try is on its way or has succeeded. Only then may a further request follow.
   */
  isSmooth: boolean;
  /** Cancels the current try or retry delay. */
  aborter: AbortController;
  /** Called when all earlier requests have ended. */
  onOldest?: () => void;
}

export function findFirstSequences({ items, firsts }: InflightRequest): void {
  firsts.clear();
  for (const { partition, sequence } of items) {
    if (!firsts.has(partition)) {
      firsts.set(partition, sequence);
    }
  }
}

/**
 * The lowest undecided sequence number of a request's producer, for each partition of the request.
 */
export function decidedBelow(
  { producerId, firsts }: InflightRequest,
  open: readonly InflightRequest[],
): (readonly [partition: number, sequence: number])[] {
  const below: [number, number][] = [];
  for (const partition of firsts.keys()) {
    const oldest = open.find((one) => one.producerId === producerId && one.firsts.has(partition))!;
    below.push([partition, oldest.firsts.get(partition)!]);
  }
  return below;
}
