// How a lane adapts its requests to the responses that it gets.
//
// Floods. A node handles a request in one tick and writes it in one transaction, and the sends of
// other clients wait for both. So a flood of small messages is split into requests that fit the
// socket, and its rest waits here. That limits the bytes per round trip, which would slow down a
// flood to a distant or busy node. So while responses stay long, a flood has two large requests.
// Large requests are slow by themselves, so the lane tries small ones again from time to time.
//
// Large messages. A node stores a request of several MiB in parts, and a request beside it waits at
// the leader. That keeps the disk busy while the client prepares and uploads the next one. But the
// leader refuses a request that waits for too long, and the upload was in vain. So a lane has two
// such requests, of half the size, only while they are quick.
//
// Slow responses. With a slow disk or a distant node, a few messages get a request beside the open
// ones, instead of waiting for their responses. Behind a stalled request that would do harm: only
// waiting messages can move to another lane, or be cancelled for sure.
//
// Late responses. An overloaded node must read each request, also one that it then refuses. So it
// gets one at a time. That one fits the socket, because a larger one would need a new connection.
// Each response in time then doubles the size.
//
// Timeouts. If a program keeps sending more than the node takes, the oldest waiting messages are
// always about to time out. Their request would be given up at once, with an unknown outcome, and
// the next one would follow it. The node would get ever more requests, and confirm none in time. So
// once a request has run out of time, such messages fail unsent, until the lane has caught up.
import { limits } from '../../../proto/limits.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { callAfter } from '../transport/timers.ts';
import type { InflightRequest } from './inflight-request.ts';
import { countThatFits, msLeft, type PendingMessage } from './pending-message.ts';

/**
 * The open requests of a flood that is not split. While the node stores one, the client prepares
 * the next. More only make batches smaller.
 */
const openMax = 2;
/**
 * Under a flood, a request beside an open one needs this many messages or bytes, to be worth its
 * cost.
 */
const sharedBatchMin = { messages: 64, bytes: 128 * 1024 };
/** A request above this size is large. The node stores a smaller one in one part. */
const smallBytesMax = 1024 * 1024;
/** The size of each of two large requests, and the time within which it counts as quick. */
const sharedLarge = { bytes: limits.batchBytesMax / openMax, ms: limits.earlyRequestMs / 4 };
/** A flood is split only if it fills more than `requests` requests of at least `messages`. */
const splitMin = { requests: 2 * openMax, messages: 16 };
/**
 * A flood is not split after `inRow` responses in a row have taken more than `ms`. The count begins
 * again at `retryAt`.
 */
const longResponses = { ms: 25, inRow: 32, retryAt: 256 };
/**
 * Responses that take longer count as slow. Further requests then follow each other at this
 * distance.
 */
const gapMs = 4;
/** A request has stalled when it takes this many times as long as the last one. */
const stallFactor = 3;
/** A response that takes this much longer than the fastest one has waited for the node's time. */
const queuedMs = 50;
/** Responses that take longer count as late. */
const lateMs = 1_000;

/** Decides when a lane opens its next request, and with how many messages. */
export class LaneThrottle {
  readonly #timeoutMs: number;
  readonly #onDue: () => void;
  /** The time that the last request took, of those that succeeded at once. */
  #latencyMs = 0;
  #fastestMs = Number.POSITIVE_INFINITY;
  #longInRow = 0;
  /** Whether the last large request was quick for its size. */
  #areLargeQuick = false;
  /** The size of the only open request, while the lane recovers from a late response. */
  #bytesMax: number | undefined;
  /** Whether messages have been waiting ever since a request ran out of time. */
  #isBehind = false;
  #isPlanned = false;

  /** `timeoutMs` is that of a send. `onDue` is called when `isNextDue` may have become true. */
  constructor(timeoutMs: number, onDue: () => void) {
    this.#timeoutMs = timeoutMs;
    this.#onDue = onDue;
  }

  /** The most bytes of the next request, unless one message is larger. */
  get batchBytesMax(): number {
    return this.#areLargeQuick ? sharedLarge.bytes : limits.batchBytesMax;
  }

  /** Whether a batch has too little time left to be worth sending. */
  isHopeless(batch: readonly PendingMessage[]): boolean {
    return this.#isBehind && msLeft(batch) < this.#timeoutMs / 2;
  }

  ended({ openedAt, isSmooth, bytes }: InflightRequest): void {
    const tookMs = performance.now() - openedAt;
    this.#bytesMax = tookMs > lateMs ? limits.socketMessageBytesMax : doubled(this.#bytesMax);
    this.#longInRow = tookMs > longResponses.ms ? (this.#longInRow + 1) % longResponses.retryAt : 0;
    if (bytes > smallBytesMax) {
      this.#areLargeQuick = isSmooth && tookMs / bytes < sharedLarge.ms / sharedLarge.bytes;
    }

    if (isSmooth) {
      this.#latencyMs = tookMs;
      this.#fastestMs = Math.min(this.#fastestMs, tookMs);
    }
  }

  ranOutOfTime(): void {
    this.#isBehind = true;
  }

  caughtUp(): void {
    this.#isBehind = false;
  }

  /**
   * Whether a further request may open now. `open` has at least one request, and the oldest comes
   * first.
   */
  isNextDue(open: readonly InflightRequest[], waiting: readonly PendingMessage[]): boolean {
    const waitsForLarge = !this.#areLargeQuick && open.some(({ bytes }) => bytes > smallBytesMax);
    if (this.#bytesMax !== undefined || waitsForLarge) {
      return false;
    }
    if (this.#splitSize(open, waiting) !== undefined) {
      return true;
    }
    if (isWorthSharing(waiting, waiting.length)) {
      return open.length < openMax;
    }
    return this.#isSmallOneDue(open);
  }

  /** The number of messages that the next request should take. */
  nextSize(open: readonly InflightRequest[], waiting: readonly PendingMessage[]): number {
    if (this.#bytesMax !== undefined) {
      return countThatFits(waiting, this.#bytesMax);
    }

    const splitSize = this.#splitSize(open, waiting);
    if (splitSize !== undefined) {
      return splitSize;
    }

    // A program that waits for its sends has no further messages. So they are spread over the free
    // requests.
    const freeRequests = Math.max(1, openMax - open.length);
    const share = waiting.length / freeRequests;
    return isWorthSharing(waiting, share) ? share : waiting.length;
  }

  /** The number of messages in the next request of a flood. Undefined if it is not split. */
  #splitSize(
    open: readonly InflightRequest[],
    waiting: readonly PendingMessage[],
  ): number | undefined {
    if (waiting.length <= splitMin.messages || this.#longInRow >= longResponses.inRow) {
      return undefined;
    }

    const size = countThatFits(waiting, limits.socketMessageBytesMax);
    const unconfirmed = waiting.length + sumOf(open, ({ items }) => items.length);
    const isFlood = size < waiting.length && unconfirmed > splitMin.requests * size;
    return isFlood && size >= splitMin.messages ? size : undefined;
  }

  #isSmallOneDue(open: readonly InflightRequest[]): boolean {
    const now = performance.now();
    const hasStalled = now - open[0]!.openedAt > stallFactor * this.#latencyMs;
    const wasQueued = this.#latencyMs > this.#fastestMs + queuedMs;
    if (this.#latencyMs <= gapMs || hasStalled || wasQueued) {
      return false;
    }

    const leftMs = open.at(-1)!.openedAt + gapMs - now;
    if (leftMs <= 0) {
      return true;
    }
    if (!this.#isPlanned) {
      this.#plan(leftMs);
    }
    return false;
  }

  #plan(ms: number): void {
    this.#isPlanned = true;
    callAfter(ms, () => {
      this.#isPlanned = false;
      this.#onDue();
    });
  }
}

/** Twice a limit of bytes. Undefined if every batch would keep it. */
function doubled(bytesMax = Number.POSITIVE_INFINITY): number | undefined {
  return 2 * bytesMax < limits.batchBytesMax ? 2 * bytesMax : undefined;
}

/** Whether the first `count` waiting messages are worth a request beside another. */
function isWorthSharing(waiting: readonly PendingMessage[], count: number): boolean {
  if (count >= sharedBatchMin.messages) {
    return true;
  }
  const bytes = sumOf(waiting.slice(0, count), (item) => item.bytes);
  return bytes >= sharedBatchMin.bytes;
}
