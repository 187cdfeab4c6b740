import type { Receipt } from '../../../proto/http/messages.ts';
import { isMissingName } from '../../../proto/http/paths.ts';
import { limits } from '../../../proto/limits.ts';
import { nameProblem } from '../../../proto/shared/text/pattern-descriptions.ts';
import { reservedTopic } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { ChasquiError, closedError, missingNameError } from '../chasqui-error.ts';
import { traceHeaders } from '../tracing.ts';
import { callAfter, onAbort } from '../transport/timers.ts';
import type { CallOptions } from '../transport/transport.ts';
import { behindCancel, DedupIdCancelOrder, type SendTurn } from './dedup-id-cancel-order.ts';
import {
  type EncodedMessage,
  encodeMessage,
  encodePath,
  type OutgoingMessage,
} from './outgoing-message.ts';
import type { PendingMessage, SendRoute } from './pending-message.ts';
import {
  type PendingSendCall,
  PendingSendCalls,
  type SendCallOptions,
} from './pending-send-calls.ts';
import { type PendingCancel, PrefixCancelOrder } from './prefix-cancel-order.ts';
import type { LaneTransport } from './send-lane.ts';
import { SendLaneRouter, type SendLaneRouterOptions } from './send-lane-router.ts';
import { waitedTooLongError } from './send-retry-rules.ts';
import { msUntil } from './wait-for-earlier-calls.ts';

export interface SenderOptions extends Omit<SendLaneRouterOptions, 'onDone'> {
  /** Limit for the bytes of unconfirmed messages. Sends beyond it are refused. */
  readonly unsentBytesMax: number;
}

export interface SendAddress {
  readonly topic: string;
  readonly path: string;
}

/** The call that a message belongs to, and its position among the cancels of its client. */
interface SendContext {
  readonly open?: PendingSendCall | undefined;
  readonly turn?: SendTurn | undefined;
  readonly prefixCancel?: PendingCancel | undefined;
}

/** A message that waits in the send buffer, outside the lanes. */
interface HeldMessage {
  readonly route: SendRoute;
  readonly message: EncodedMessage;
  readonly options: CallOptions | undefined;
  readonly turn: SendTurn | undefined;
  readonly open: PendingSendCall | undefined;
}

/**
 * Estimated memory of an unconfirmed message in addition to its bytes. It counts against the send
 * buffer.
 */
const overheadBytes = 256;
const routesMax = 100_000;
const behindPrefix = 'An earlier cancelPrefix has not ended. The message was not sent.';
const namePattern = new RegExp(limits.namePattern);

/** The send buffer of a client. It batches all sends into few requests. */
export class Sender {
  readonly #options: SenderOptions;
  readonly #calls: LaneTransport;
  #lanes: SendLaneRouter | undefined;
  #dedupIdCancelOrder: DedupIdCancelOrder | undefined;
  #prefixCancelOrder: PrefixCancelOrder | undefined;
  #pendingSendCalls: PendingSendCalls | undefined;
  #areLanesUsable = () => false;
  readonly #queues = new Map<string, SendRoute>();
  readonly #topics = new Map<string, SendRoute>();
  #unsentBytes = 0;
  /** The part of `#unsentBytes` that waits behind a cancel. */
  #heldBytes = 0;
  #isClosed = false;
  readonly #capacityWaiters: (() => void)[] = [];

  constructor(calls: LaneTransport, options: SenderOptions) {
    this.#options = options;
    this.#calls = calls;
  }

  /** The order of the client's sends and its cancels by id. It lasts as long as the lanes. */
  get idOrder(): DedupIdCancelOrder {
    this.#ownLanes();
    return this.#dedupIdCancelOrder!;
  }

  /** The order of the client's sends and its cancels by prefix. It lasts as long as the lanes. */
  get prefixOrder(): PrefixCancelOrder {
    this.#ownLanes();
    return this.#prefixCancelOrder!;
  }

  /** Runs a call that `close` waits for. A closed sender refuses the messages of a new call. */
  runCall<T>(
    options: SendCallOptions | undefined,
    send: (open: PendingSendCall | undefined) => Promise<T>,
  ): Promise<T> {
    this.#ownLanes();
    return this.#isClosed ? send(undefined) : this.#pendingSendCalls!.run(options, send);
  }

  /**
   * Whether a message of a list must wait for space in the send buffer. Behind a cancel, lists
   * take only half of the buffer, because that cancel may wait for an earlier send that needs
   * space.
   */
  mustWaitForCapacity(turn: SendTurn | undefined, open: PendingSendCall | undefined): boolean {
    const isBehindCancel = turn?.wait?.waiting !== undefined;
    const isShareUsed = isBehindCancel && this.#heldBytes >= this.#options.unsentBytesMax / 2;
    return (isShareUsed || !this.#hasCapacity) && !open?.isOverdue;
  }

  /** Resolves when a message has left the send buffer, or the call is overdue. */
  async capacityFreed(open: PendingSendCall | undefined): Promise<void> {
    let stopListening: (() => void) | undefined;
    await new Promise<void>((resolve) => {
      this.#capacityWaiters.push(resolve);
      stopListening = open?.onOverdue(resolve);
    });
    stopListening?.();
  }

  /**
   * Adds a message for a queue to the send buffer. Resolves with the broker's receipt.
   * @throws (rejects with) ChasquiError; `limit_reached` when too much is waiting to be sent.
   */
  send(
    queue: string,
    message: OutgoingMessage,
    options?: CallOptions,
    { open, turn, prefixCancel }: SendContext = {},
  ): Promise<Receipt> {
    try {
      const route = this.#queues.get(queue) ?? this.#newRoute(queue, false);
      const encoded = encodeMessage(route.start, message, traceHeaders());
      this.#mustAccept(open);
      if (prefixCancel?.waiting === undefined && turn?.wait === undefined) {
        return this.#take(route, '', encoded, options, open);
      }

      const held = { route, message: encoded, options, turn, open };
      if (prefixCancel?.waiting === undefined) {
        return this.#takeInTurn(held);
      }
      return this.#hold(held, prefixCancel.waiting, behindPrefix, () => this.#takeInTurn(held));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Adds a message for a topic to the send buffer. Resolves with the broker's receipt. */
  publish(
    { topic, path }: SendAddress,
    message: OutgoingMessage,
    options?: CallOptions,
    open?: PendingSendCall,
  ): Promise<Receipt> {
    try {
      const route = this.#topics.get(topic) ?? this.#newRoute(topic, true);
      const encoded = encodeMessage(route.start + encodePath(path), message, traceHeaders());
      this.#mustAccept(open);
      return this.#take(route, message.key || path, encoded, options, open);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Limits the sends with `wait` to the client's timeout. New sends are still taken. */
  beginClosing(): void {
    this.#ownLanes();
    this.#pendingSendCalls!.beginClosing();
  }

  /**
   * Waits for pending sends. Refuses new ones, or a program that keeps sending would never finish
   * closing.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#ownLanes();
    await this.#pendingSendCalls!.finish();
    await this.prefixOrder.idle();
    await this.idOrder.idle();
    return this.#ownLanes().idle();
  }

  /** The client's lanes. In Cloudflare Workers each incoming request needs its own. */
  #ownLanes(): SendLaneRouter {
    if (this.#areLanesUsable()) {
      return this.#lanes!;
    }

    this.#areLanesUsable = captureRequestScope();
    this.#dedupIdCancelOrder = new DedupIdCancelOrder(this.#options.timeoutMs);
    this.#prefixCancelOrder = new PrefixCancelOrder(this.#options.timeoutMs);
    this.#pendingSendCalls = new PendingSendCalls(this.#options.timeoutMs);
    this.#lanes = new SendLaneRouter(this.#calls, { ...this.#options, onDone: this.#onDone });
    return this.#lanes;
  }

  readonly #onDone = (item: PendingMessage, isConfirmed: boolean): void => {
    if (isConfirmed) {
      this.#pendingSendCalls!.recordReceipt();
    }
    this.#release(item);
  };

  get #hasCapacity(): boolean {
    return this.#unsentBytes < this.#options.unsentBytesMax;
  }

  #newRoute(name: string, isTopic: boolean): SendRoute {
    if (isMissingName(name)) {
      throw missingNameError();
    }

    const noun = isTopic ? 'topic' : 'queue';
    // The reserved topic has one partition, and does not exist before its first message.
    const isReserved = isTopic && name === reservedTopic;
    if (!isReserved && !namePattern.test(name)) {
      throw new ChasquiError('invalid_name', {
        detail: `${JSON.stringify(name)} cannot be the name of a ${noun}. ${nameProblem(limits.namePattern, String(name))}`,
      });
    }

    const routes = isTopic ? this.#topics : this.#queues;
    if (routes.size >= routesMax) {
      routes.clear();
    }

    const start = `{"${noun}":${JSON.stringify(name)}`;
    const route: SendRoute = {
      name,
      isTopic,
      start,
      spread: isTopic && !isReserved ? undefined : 1,
      partition: undefined,
    };
    routes.set(name, route);
    return route;
  }

  #mustAccept(open: PendingSendCall | undefined): void {
    if (this.#isClosed && open === undefined) {
      throw closedError();
    }
    if (open?.isOverdue) {
      throw waitedTooLongError();
    }
    if (!this.#hasCapacity) {
      throw new ChasquiError('limit_reached', {
        detail: `${this.#options.unsentBytesMax} bytes wait to be sent already: await some sends first.`,
      });
    }
  }

  /** Adds a message to its lane when its turn has come. The wait counts against its timeout. */
  #takeInTurn(held: HeldMessage): Promise<Receipt> {
    const { route, message, options, turn, open } = held;
    const take = (rest: CallOptions | undefined) => {
      turn?.wait?.letFollow();
      return this.#take(route, '', message, rest, open);
    };

    const waiting = turn?.wait?.waiting;
    if (waiting === undefined) {
      return take(options);
    }

    const deadline = performance.now() + (options?.timeoutMs ?? this.#options.timeoutMs);
    const takeWithTimeLeft = () => take({ ...options, timeoutMs: msUntil(deadline) });
    return this.#hold(held, waiting, behindCancel, takeWithTimeLeft);
  }

  /**
   * Keeps a message in the send buffer until the functions in `waiting` are called, and then calls
   * `next`. `detail` explains a timeout.
   */
  #hold(
    { message, options = {}, open }: HeldMessage,
    waiting: Set<() => void>,
    detail: string,
    next: () => Promise<Receipt>,
  ): Promise<Receipt> {
    const { signal, timeoutMs = this.#options.timeoutMs } = options;
    if (signal?.aborted) {
      return Promise.reject(signal.reason);
    }

    const bytes = message.fields.length + message.size;
    this.#unsentBytes += bytes + overheadBytes;
    this.#heldBytes += bytes + overheadBytes;

    return new Promise((resolve) => {
      const end = (outcome: Promise<Receipt>) => {
        waiting.delete(start);
        cancelTimeout();
        cancelOverdue?.();
        stopListening?.();
        this.#heldBytes -= bytes + overheadBytes;
        this.#release({ bytes });
        resolve(outcome);
      };
      const start = () => end(next());
      const timeOut = () => end(Promise.reject(new ChasquiError('timed_out', { detail })));

      const cancelTimeout = callAfter(timeoutMs, timeOut);
      const cancelOverdue = open?.onOverdue(timeOut);
      const stopListening = signal && onAbort(signal, () => end(Promise.reject(signal.reason)));
      waiting.add(start);
    });
  }

  #take(
    route: SendRoute,
    key: string,
    message: EncodedMessage,
    options: CallOptions | undefined,
    open: PendingSendCall | undefined,
  ): Promise<Receipt> {
    const { fields, payload, size } = message;
    const bytes = fields.length + size;
    const promise = new Promise<Receipt>(keepDecision);
    const item: PendingMessage = {
      route,
      key,
      fields,
      payload,
      size,
      bytes,
      // A shorter timeout has a timer of its own.
      until: performance.now() + Math.max(this.#options.timeoutMs, options?.timeoutMs ?? 0),
      requestId: options?.requestId,
      isAwaited: options !== undefined && 'wait' in options,
      resolve: decision.resolve,
      reject: decision.reject,
      sequence: 0,
      sent: false,
      isUncertain: false,
      partition: 0,
      done: false,
    };

    this.#unsentBytes += bytes + overheadBytes;
    this.#ownLanes().add(item);

    // A plain send that enters its lane before the close times out before its call is overdue.
    const mayBeOverdue = open !== undefined && (item.isAwaited || this.#isClosed);
    if (options?.signal === undefined && options?.timeoutMs === undefined && !mayBeOverdue) {
      return promise;
    }
    return this.#watch(item, promise, options, open);
  }

  /**
   * Awaits one message's receipt, and gives up at its own abort signal or timeout, or when its call
   * is overdue. A shared request continues for the other messages.
   */
  async #watch(
    item: PendingMessage,
    promise: Promise<Receipt>,
    { signal, timeoutMs }: CallOptions = {},
    open?: PendingSendCall,
  ): Promise<Receipt> {
    const lanes = this.#lanes!;
    const abort = () => lanes.giveUp(item, signal!.reason);
    const timeOut = () => lanes.timeOut(item, timeoutMs!);

    if (timeoutMs! > this.#options.timeoutMs) {
      lanes.watchDeadlines(item);
    }
    const cancelTimeout = timeoutMs === undefined ? undefined : callAfter(timeoutMs, timeOut);
    const cancelOverdue = open?.onOverdue(() => lanes.timeOut(item, this.#options.timeoutMs));

    const stopListening = signal && onAbort(signal, abort);
    if (signal?.aborted) {
      abort();
    }

    try {
      return await promise;
    } finally {
      cancelTimeout?.();
      cancelOverdue?.();
      stopListening?.();
    }
  }

  #release(item: Pick<PendingMessage, 'bytes'>): void {
    this.#unsentBytes -= item.bytes + overheadBytes;
    if (this.#capacityWaiters.length > 0 && this.#hasCapacity) {
      for (const resolve of this.#capacityWaiters.splice(0)) {
        resolve();
      }
    }
  }
}

/**
 * A shared slot that captures `resolve` and `reject` of each new send promise. A closure per
 * promise would cost more than the rest of a send.
 */
const decision: { resolve: (receipt: Receipt) => void; reject: (error: unknown) => void } = {
  resolve: () => {},
  reject: () => {},
};
function keepDecision(resolve: (receipt: Receipt) => void, reject: (error: unknown) => void): void {
  decision.resolve = resolve;
  decision.reject = reject;
}

/**
 * Returns a function that tells whether the code still runs for the same incoming request. Only
 * Cloudflare Workers have such requests: their timers and fetches end with them, and no other
 * request may touch their streams.
 */
function captureRequestScope(): () => boolean {
  if (globalThis.navigator?.userAgent !== 'Cloudflare-Workers') {
    return () => true;
  }

  let marker = new Response('');
  return () => {
    try {
      marker.clone();
      marker = new Response(''); // Clones of one stream would pile up.
      return true;
    } catch {
      return false;
    }
  };
}
