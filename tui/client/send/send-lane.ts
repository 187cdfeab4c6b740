// How the SDK stores each message once and in order, although responses get lost.
//
// The problem. When a request gets no response, the client cannot know whether the node has stored
// it. Sending it again may store it twice, and giving up may lose it. So each message gets a
// sequence number under the lane's random producer id. A partition remembers the numbers that it
// has stored, and confirms a repetition without storing it.
//
// The simple way to keep the order is one request at a time. But then the node idles while the
// client prepares a batch, and the client idles while the node syncs. So several full requests may
// be open. And with a slow disk or a distant node, each send would first wait for the response to
// the one before. So while responses are slow, a further request opens every few milliseconds, up
// to the node's limit (`lane-throttle.ts`). If one overtakes another, the leader holds it back
// (`reorder-buffer.ts`). After a failure, the requests are repeated one at a time, oldest first.
// Behind a proxy that refuses packed batches, a lane sends JSON, one request at a time.
//
//     waiting ──number──▶ in an open request ──receipt or final error──▶ done
//        ▲                    │     │   ▲
//        │          not stored│     └───┘ repeated with its number
//        └───── returned ◀────┘
//
// Everything turns on one question: may an earlier try have stored this message (`isUncertain`)?
//
// - If so, the message keeps its number to the end. If the node no longer knows that number, the
//   send fails with `outcome_unknown`, because a new number could store the message twice.
// - If not, the message may be *returned*, and get a new number. That happens when the node has
//   forgotten the producer, when the topic was recreated, or when one bad message has failed the
//   whole batch, which is then halved. No request opens until the open ones have ended. The
//   returned messages then go first, so that they keep their order.
//
// Numbers count per partition. So the client computes the partition of a topic's message, and sends
// it along. If the topic was recreated meanwhile, the node refuses the message, and the client
// fetches the topic again.
//
// A lane is one line, so a partition without a leader would hold up the sends to all others.
// `send-lane-router.ts` therefore moves the waiting messages of other partitions to lanes of their
// own, once a request has been open for a second.

import type { Cluster } from '../../../proto/http/cluster.ts';
import type { Receipt, Refused } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import { digestOfNumbered } from '../../../proto/log/message-digest.ts';
import { randomId } from '../../../proto/shared/bytes.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { ChasquiError, errorOfItem } from '../chasqui-error.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import { type Backoff, backoffMs, duringFailover } from '../transport/backoff.ts';
import type { MessageResponse } from '../transport/message-call-types.ts';
import { mayHaveHappened, mayWorkOnOtherNode } from '../transport/retry-rules.ts';
import { atEndOfTick, sleep, unlessAborted } from '../transport/timers.ts';
import type { CallOptions } from '../transport/transport.ts';
import { decidedBelow, findFirstSequences, type InflightRequest } from './inflight-request.ts';
import { LaneThrottle } from './lane-throttle.ts';
import {
  batchSize,
  digests,
  forgetPartitions,
  msLeft,
  type PendingMessage,
  partitionOf,
  type SendRoute,
} from './pending-message.ts';
import {
  expandRuns,
  jsonBody,
  packedBody,
  type SendResponse,
  sendResponseOf,
  withoutOwnRetry,
} from './send-body.ts';
import {
  decideRetry,
  isOutcomeUnknown,
  isRouteStale,
  isSequenceLost,
  mayFailWholeBatch,
  refusesPacked,
  suggestsOverload,
  unknownOutcomeError,
  waitedTooLongError,
} from './send-retry-rules.ts';

export type LaneTransport = Pick<AuthorizedCalls, 'carry' | 'refusedBy'>;

/** The facts that the lanes of a client have learned about its cluster. */
export interface ClusterFacts {
  partitionCount: number | undefined;
  /**
   * Whether lanes send packed batches, and open several requests. False until the partitions are
   * known, and after a proxy has refused such a batch.
   */
  isPacked: boolean;
}

export interface SendLaneOptions {
  /** Fetches the cluster's number of partitions, which never changes. */
  readonly cluster: (options: CallOptions) => Promise<Cluster>;
  /** Fetches a topic's number of partitions. It can change if the topic is recreated. */
  readonly spreadOf: (topic: string, options: CallOptions) => Promise<number>;
  /** How long sending one message may take, including retries, in ms. */
  readonly timeoutMs: number;
  readonly backoff: Backoff;
  /**
   * Called when the send of a message has succeeded, failed or been cancelled, to free its space in
   * the buffer.
   */
  readonly onDone: (item: PendingMessage, isConfirmed: boolean) => void;
}

const withdrawn = new Error('The request was withdrawn.');

/**
 * An idempotent producer. A sequence number is never used for two messages, and a retry keeps its
 * number.
 */
export class SendLane {
  /** The last error that has made the oldest request wait. */
  trouble: Error | undefined;
  readonly #calls: LaneTransport;
  readonly #options: SendLaneOptions;
  readonly #facts: ClusterFacts;
  #unconfirmed = 0;
  /**
   * Partition → the next sequence number of `#producerId`. Invariant: it only grows, until the
   * producer changes.
   */
  readonly #nextNumber = new Map<number, number>();
  /**
   * The open requests, oldest first. Invariant: they end in this order, and only the oldest is
   * repeated.
   */
  readonly #open: InflightRequest[] = [];
  /**
   * The messages without a number, in the order of their sends. Invariant: no node has stored any
   * of them.
   */
  #waiting: PendingMessage[] = [];
  /**
   * Messages that need a new sequence number. They are sent first, once no request is open.
   * Invariant: no node has stored any of them, and no further request opens while there are some.
   */
  #returned: PendingMessage[] = [];
  /**
   * The `gaps` of the requests that have ended. No open request can have stored anything in these
   * partitions.
   */
  readonly #gaps = new Set<number>();
  /** The returned messages whose topic was deleted or recreated, with their errors. */
  readonly #missedTopic = new Map<PendingMessage, ChasquiError>();
  /** The number of requests in a row in which a refused message needed a new sequence number. */
  #renumberings = 0;
  readonly #idleWaiters: (() => void)[] = [];
  #isWaking = false;
  readonly #throttle: LaneThrottle;
  #producerId = randomId();
  /** Current batch size limit. It is halved to isolate a message that fails its whole batch. */
  #batchMax: number = limits.batchMessagesMax;

  constructor(calls: LaneTransport, facts: ClusterFacts, options: SendLaneOptions) {
    this.#calls = calls;
    this.#facts = facts;
    this.#options = options;
    this.#throttle = new LaneThrottle(options.timeoutMs, () => this.#wake());
  }

  /** Whether every message of the lane has its response. */
  get isEmpty(): boolean {
    return this.#unconfirmed === 0;
  }

  /** When the oldest open request began, in `performance.now()` ms. */
  get busySince(): number {
    return this.#open[0]?.openedAt ?? Number.POSITIVE_INFINITY;
  }

  /**
   * The messages that a request has taken, and that are not finished. Later messages must not
   * overtake them.
   */
  get underway(): PendingMessage[] {
    return [
      ...this.#open.flatMap(({ items, returned }) => [...items, ...returned]),
      ...this.#returned,
    ];
  }

  get waiting(): readonly PendingMessage[] {
    return this.#waiting;
  }

  /** Removes and returns the waiting messages that `isWanted` chooses, in their order. */
  takeWaiting(isWanted: (item: PendingMessage) => boolean): PendingMessage[] {
    const taken = this.#waiting.filter((item) => !item.done && isWanted(item));
    this.#waiting = this.#waiting.filter((item) => !item.done && !isWanted(item));
    this.#unconfirmed -= taken.length;
    return taken;
  }

  add(item: PendingMessage): void {
    this.#unconfirmed += 1;
    this.#waiting.push(item);
    this.#wake();
  }

  /** Resolves when no message is waiting or being sent. */
  async idle(): Promise<void> {
    if (this.#isWaking || this.#open.length > 0) {
      await new Promise<void>((resolve) => this.#idleWaiters.push(resolve));
    }
  }

  /**
   * Cancels the send of a message and rejects its promise with `error`. If it was not sent yet, it
   * never will be.
   */
  giveUp(item: PendingMessage, error: unknown): void {
    this.#reject(item, error);

    const request = this.#open.find(({ items }) => items.includes(item));
    if (request === undefined) {
      return;
    }

    const isNumbered = request.producerId !== '';
    const mustGoWithout = isNumbered && !item.sent;
    if (mustGoWithout || request.items.every(({ done }) => done)) {
      request.aborter.abort(withdrawn);
    }
  }

  /**
   * Opens requests at the end of this tick of the event loop, so that the program can add more
   * messages before.
   */
  #wake(): void {
    if (this.#isWaking) {
      return;
    }

    this.#isWaking = true;
    atEndOfTick(() => {
      this.#isWaking = false;

      if (this.#open.length === 0 && this.#returned.length > 0) {
        this.#waiting = this.#returned.splice(0).concat(this.#waiting);
        this.#gaps.clear();
        this.#missedTopic.clear();
      }

      while (this.#mayOpen()) {
        this.#openRequest();
      }
      if (this.#waiting.length === 0) {
        this.#throttle.caughtUp();
      }

      if (this.#open.length === 0) {
        for (const resolve of this.#idleWaiters.splice(0)) {
          resolve();
        }
      }
    });
  }

  #mayOpen(): boolean {
    if (this.#open.length === 0) {
      return this.#waiting.length > 0;
    }

    if (!this.#facts.isPacked || this.#waiting.length === 0 || this.#returned.length > 0) {
      return false;
    }
    if (this.#open.length >= limits.openRequestsMax) {
      return false;
    }

    // The node keeps the order only among the requests of one producer.
    const mayBeFollowed = ({ isSmooth, producerId }: InflightRequest) =>
      isSmooth && producerId === this.#producerId;
    return this.#open.every(mayBeFollowed) && this.#throttle.isNextDue(this.#open, this.#waiting);
  }

  /** Removes the messages of the next request from the waiting ones. */
  #takeBatch(): PendingMessage[] {
    const wantedSize = this.#facts.isPacked
      ? this.#throttle.nextSize(this.#open, this.#waiting)
      : this.#waiting.length;
    const sizeMax = Math.min(this.#batchMax, wantedSize);
    const size = batchSize(this.#waiting, sizeMax, this.#throttle.batchBytesMax);
    return this.#stillWanted(this.#waiting.splice(0, size));
  }

  #openRequest(): void {
    const items = this.#takeBatch();
    if (this.#throttle.isHopeless(items)) {
      for (const item of items) {
        this.#reject(item, waitedTooLongError());
      }
      return;
    }

    const bytes = sumOf(items, (item) => item.bytes);
    const aborter = new AbortController();
    const request: InflightRequest = {
      items,
      bytes,
      aborter,
      openedAt: performance.now(),
      returned: [],
      producerId: '',
      firsts: new Map(),
      isSmooth: false,
    };
    this.#open.push(request);

    const knowsRoutes =
      this.#facts.partitionCount !== undefined &&
      items.every(({ route }) => route.spread !== undefined);
    if (knowsRoutes) {
      this.#begin(request, items);
    } else {
      void this.#beginUnrouted(request, items);
    }
  }

  async #beginUnrouted(request: InflightRequest, batch: readonly PendingMessage[]): Promise<void> {
    // The response to an earlier request may change the routes and the producer.
    await this.#untilOldest(request);
    await this.#learnRoutes(request);

    this.#prepareTry(request);
    this.#wake();
    this.#begin(request, batch);
  }

  /**
   * Numbers a request and makes its first try. A plain success ends it, and anything else goes on
   * in `#finish`.
   */
  #begin(request: InflightRequest, batch: readonly PendingMessage[]): void {
    this.#number(request);
    void this.#try(request).then((delayMs) => {
      const isDecided = request.items.length === 0 && request.returned.length === 0;
      request.isSmooth &&= isDecided;
      if (!request.isSmooth || this.#open[0] !== request) {
        void this.#finish(request, batch, delayMs);
        return;
      }

      if (this.#returned.length === 0) {
        this.#renumberings = 0;
      }
      this.#end(request, batch);
    });
  }

  /**
   * Waits for the earlier requests, repeats this one until each message has its response, and ends
   * it.
   */
  async #finish(
    request: InflightRequest,
    batch: readonly PendingMessage[],
    delayMs: number,
  ): Promise<void> {
    await this.#untilOldest(request);

    for (let failures = 1; request.items.length > 0; failures++) {
      await this.#backOff(request, failures, delayMs);
      this.#prepareTry(request);
      findFirstSequences(request);
      delayMs = await this.#try(request);
    }

    if (this.#returned.length === 0) {
      await this.#slowRenumbering(request);
    }
    this.#end(request, batch);
  }

  async #untilOldest(request: InflightRequest): Promise<void> {
    if (this.#open[0] !== request) {
      await new Promise<void>((resolve) => {
        request.onOldest = resolve;
      });
    }
  }

  #backOff({ aborter }: InflightRequest, failures: number, leastMs = 0): Promise<void> {
    const retryDelayMs = backoffMs(duringFailover(this.#options.backoff), failures);
    return sleep(Math.max(leastMs, retryDelayMs), aborter.signal).catch(() => {});
  }

  /** Backs off if new sequence numbers did not help the last time. */
  async #slowRenumbering(request: InflightRequest): Promise<void> {
    const needsNewNumbers = request.returned.length > 0 && request.gaps === undefined;
    this.#renumberings = needsNewNumbers ? this.#renumberings + 1 : 0;
    if (this.#renumberings < 2) {
      return;
    }

    request.items = request.returned; // Lets `giveUp` end the backoff.
    await this.#backOff(request, 1);
  }

  /** Ends the oldest request, which began with `batch`. */
  #end(request: InflightRequest, batch: readonly PendingMessage[]): void {
    this.#open.shift();
    if (batch.length > 0) {
      this.#throttle.ended(request);
    }
    if (!request.aborter.signal.aborted) {
      this.trouble = undefined;
    }
    this.#open[0]?.onOldest?.();
    this.#wake();

    if (request.returned.length === 0 && this.#returned.length === 0) {
      this.#batchMax = Math.min(limits.batchMessagesMax, this.#batchMax * 2);
      return;
    }

    const returned = new Set(request.returned);
    for (const item of batch) {
      if (returned.has(item)) {
        this.#returned.push(item);
      } else if (item.sent && item.route.isTopic) {
        this.#rejectOvertaken(item);
      }
    }

    for (const partition of request.gaps ?? []) {
      this.#gaps.add(partition);
    }
    // The leaders would hold these requests for a second, and then refuse them.
    for (const { items, aborter } of this.#open) {
      if (items.every(({ partition }) => this.#gaps.has(partition))) {
        aborter.abort(withdrawn);
      }
    }
  }

  /**
   * Rejects the returned messages that missed their topic, if a later message with their key may
   * have reached it.
   */
  #rejectOvertaken({ route, key }: PendingMessage): void {
    for (const item of this.#returned) {
      const hasSameKey = item.route === route && item.key === key;
      const error = hasSameKey ? this.#missedTopic.get(item) : undefined;
      if (error !== undefined) {
        this.#reject(item, error);
      }
    }
  }

  /**
   * Removes the messages that must not be sent now: cancelled ones, and ones that would overtake a
   * returned message.
   */
  #prepareTry(request: InflightRequest): void {
    request.aborter = new AbortController();

    for (const item of request.items) {
      if (this.#gaps.has(item.partition)) {
        item.sent = false;
        item.isUncertain = false;
      }
    }

    // This call rejects the unsent messages that have timed out.
    this.#stillWanted(request.items.filter(({ sent }) => !sent));
    const areAllDone = request.items.every(({ done }) => done);
    const wanted = areAllDone ? [] : request.items.filter(({ done, sent }) => sent || !done);

    const mustWait = ({ sent }: PendingMessage) => !sent && this.#returned.length > 0;
    request.returned.push(...wanted.filter(mustWait));
    request.items = wanted.filter((item) => !mustWait(item));
  }

  /**
   * Sends the request once, and keeps the messages that must be repeated in it. Returns the retry
   * delay that the node wants.
   */
  #try(request: InflightRequest): Promise<number> {
    if (request.items.length === 0) {
      return Promise.resolve(0);
    }

    const isPacked = this.#facts.isPacked;
    return unlessAborted(this.#call(request), request.aborter.signal)
      .then((response) => this.#handleResponse(request, response))
      .catch((error) => {
        if (error !== withdrawn) {
          const needsJson = isPacked && refusesPacked(error);
          this.#failed(request, error, needsJson);
        }
        return 0;
      });
  }

  /** Takes the results of a try. Returns the retry delay that the node wants. */
  #handleResponse(request: InflightRequest, given: MessageResponse): number {
    const { items } = request;
    const response = sendResponseOf(given);
    const results = expandRuns(response.results, items.length);
    if (results.length !== items.length) {
      throw new ChasquiError('outcome_unknown', {
        detail: 'The response does not have one result per message.',
      });
    }

    request.items = [];
    let delayMs = 0;
    for (let at = 0; at < items.length; at++) {
      const item = items[at]!;
      const result = results[at]!;
      if ('error' in result) {
        item.isUncertain ||= response.repeated;
        const askedMs = this.#refused(request, item, result, response);
        delayMs = Math.max(delayMs, askedMs);
      } else {
        this.#resolve(request, item, withoutOwnRetry(result));
      }
    }
    return delayMs;
  }

  /**
   * Rejects a refused message, or keeps it in `items` or `returned`. Returns the retry delay that
   * the node wants.
   */
  #refused(
    request: InflightRequest,
    item: PendingMessage,
    result: Refused,
    { node, requestId }: SendResponse,
  ): number {
    const { name, isTopic } = item.route;
    const noun = isTopic ? 'topic' : 'queue';
    const error = errorOfItem(result.error, `${noun} ${name}`, requestId);

    if (node !== undefined && mayWorkOnOtherNode(error)) {
      this.#calls.refusedBy(node);
    }
    item.isUncertain ||= mayHaveHappened(error);
    item.sent = item.isUncertain;
    if (isSequenceLost(error)) {
      this.#resetProducer(request);
    }
    if (isRouteStale(item, error)) {
      forgetPartitions(item.route);
    }

    const verdict = decideRetry(item, error, item.until - performance.now());
    if (verdict instanceof ChasquiError) {
      this.#reject(item, verdict);
      return 0;
    }

    this.trouble = error;
    if (verdict === 'repeat') {
      request.items.push(item);
    } else {
      request.returned.push(item);
    }
    if (isRouteStale(item, error)) {
      this.#missedTopic.set(item, error);
    }
    return error.retryAfterMs ?? 0;
  }

  /**
   * Returns the messages that still need sending. Drops cancelled ones, and fails the sends that
   * have timed out.
   */
  #stillWanted(batch: readonly PendingMessage[]): PendingMessage[] {
    const now = performance.now();
    return batch.filter((item) => {
      if (!item.done && item.until <= now) {
        this.#reject(item, waitedTooLongError());
      }
      return !item.done;
    });
  }

  /**
   * Fetches the partition counts needed to route a request. Rejects the messages that cannot be
   * routed.
   */
  async #learnRoutes(request: InflightRequest): Promise<void> {
    const { items: batch } = request;
    if (batch.length === 0 || this.#returned.length > 0) {
      return;
    }

    const { signal } = request.aborter;
    try {
      if (this.#facts.partitionCount === undefined) {
        const asked = this.#options.cluster({
          signal,
          timeoutMs: Math.max(this.#options.timeoutMs, msLeft(batch)),
        });
        const { partitionCount } = await unlessAborted(asked, signal);
        this.#facts.partitionCount = partitionCount;
        this.#facts.isPacked = true;
      }
    } catch (error) {
      if (error !== withdrawn) {
        this.#failed(request, error, false);
      }
      return;
    }

    const unrouted = batch.filter(({ route }) => route.spread === undefined);
    const routes = new Set(unrouted.map(({ route }) => route));
    await Promise.all([...routes].map((route) => this.#learnSpread(route, unrouted, signal)));
  }

  async #learnSpread(
    route: SendRoute,
    batch: readonly PendingMessage[],
    signal: AbortSignal,
  ): Promise<void> {
    try {
      const asked = this.#options.spreadOf(route.name, { timeoutMs: msLeft(batch), signal });
      route.spread = await unlessAborted(asked, signal);
    } catch (error) {
      for (const item of batch) {
        if (item.route === route) {
          this.#reject(item, error);
        }
      }
    }
  }

  /** Assigns each message its partition and sequence number. */
  #number(request: InflightRequest): void {
    request.producerId = this.#producerId;
    request.isSmooth = true;

    for (const item of request.items) {
      item.partition = partitionOf(item, this.#facts.partitionCount!);
      item.sequence = this.#nextNumber.get(item.partition) ?? 0;
      this.#nextNumber.set(item.partition, item.sequence + 1);
    }

    findFirstSequences(request);
  }

  #call(request: InflightRequest): Promise<MessageResponse> {
    const { items, producerId, firsts } = request;
    return this.#calls.carry({
      kind: this.#facts.isPacked ? 'send' : 'sendJson',
      body: this.#facts.isPacked
        ? packedBody(producerId, items, decidedBelow(request, this.#open))
        : jsonBody(producerId, items),
      repeatable: true,
      timeoutMs: msLeft(items),
      // A batch for one partition goes straight to its leader.
      place: firsts.size === 1 ? { partition: items[0]!.partition } : undefined,
      // A request has one id, even if it carries the messages of several calls.
      requestId: items.find((item) => item.requestId !== undefined)?.requestId,
      signal: request.aborter.signal,
      onRetry: (error) => {
        this.trouble = error;
      },
      onSent: () => {
        for (const item of items) {
          item.sent = true;
        }
      },
    });
  }

  /**
   * Handles a request that failed as a whole: its messages are rejected, or returned for smaller
   * requests.
   */
  #failed(request: InflightRequest, error: unknown, needsJson: boolean): void {
    const { items } = request;
    request.items = [];
    request.isSmooth = false;

    const mayRetry = needsJson || (items.length > 1 && mayFailWholeBatch(error));
    if (needsJson) {
      this.#facts.isPacked = false;
    } else if (mayRetry) {
      this.#batchMax = Math.ceil(items.length / 2);
    }

    for (const item of items) {
      if (item.isUncertain && !isOutcomeUnknown(error)) {
        this.#reject(item, unknownOutcomeError(error));
      } else if (!mayRetry) {
        this.#reject(item, error);
      } else {
        item.sent = false;
        request.returned.push(item);
      }
    }

    if (suggestsOverload(error)) {
      this.#throttle.ranOutOfTime();
    }
    if (!mayRetry) {
      this.#rejectOverdue(error);
      return;
    }

    // No partition saw these numbers. A partition refuses a new producer whose sequence does not
    // start at 0.
    request.gaps = items
      .filter(({ isUncertain }) => !isUncertain)
      .map(({ partition }) => partition);
    this.#resetProducer(request);
  }

  /** Rejects the waiting messages that timed out behind a failed request. They were never sent. */
  #rejectOverdue(cause: unknown): void {
    const now = performance.now();
    const error = isOutcomeUnknown(cause)
      ? new ChasquiError('unreachable', { detail: cause.message, cause })
      : cause;

    for (const item of this.#waiting) {
      if (item.until <= now) {
        this.#reject(item, error);
      }
    }
    this.#waiting = this.#waiting.filter(({ done }) => !done);
  }

  /** Begins a new producer, unless that has happened since the request was numbered. */
  #resetProducer({ producerId }: InflightRequest): void {
    if (producerId !== this.#producerId) {
      return;
    }
    this.#producerId = randomId();
    this.#nextNumber.clear();
  }

  #resolve({ producerId }: InflightRequest, item: PendingMessage, receipt: Receipt): void {
    if (item.done) {
      return;
    }

    // The receipt of a duplicate may name another producer's message with the same dedup id.
    if (item.isAwaited && !receipt.duplicate) {
      digests.set(receipt, digestOfNumbered(producerId, item.sequence));
    }
    item.resolve(receipt);
    this.#done(item, true);
  }

  #reject(item: PendingMessage, error: unknown): void {
    if (item.done) {
      return;
    }
    item.reject(error);
    this.#done(item, false);
  }

  #done(item: PendingMessage, isConfirmed: boolean): void {
    item.done = true;
    this.#unconfirmed -= 1;
    this.#options.onDone(item, isConfirmed);
  }
}
