import type { Receipt } from '../../../proto/http/messages.ts';
import { isMissingName } from '../../../proto/http/paths.ts';
import { limits } from '../../../proto/limits.ts';
import { reservedTopic } from '../../../proto/text/mqtt-names.ts';
import { nameFault } from '../../../proto/text/pattern-rules.ts';
import { ChasquiError, closedError, missingNameError } from '../chasqui-error.ts';
import { traceHeaders } from '../tracing.ts';
import { after, onAbort } from '../transport/timers.ts';
import type { CallOptions } from '../transport/transport.ts';
import { behindCancel, IdOrder, type Turn } from './id-order.ts';
import {
  type EncodedMessage,
  encodeMessage,
  encodePath,
  type OutgoingMessage,
} from './outgoing-message.ts';
import { type OpenCancel, PrefixOrder } from './prefix-order.ts';
import type { Carrier } from './send-lane.ts';
import { SendLanes, type SendLanesOptions } from './send-lanes.ts';
import type { SendRoute, Unsent } from './unsent.ts';
import { msUntil } from './wait-for-turn.ts';

export interface SenderOptions extends Omit<SendLanesOptions, 'onDone'> {
  /** Limit for the bytes of unconfirmed messages. Sends beyond it are refused. */
  readonly unsentBytesMax: number;
}

export interface Address {
  readonly topic: string;
  readonly path: string;
}

/** Sends one message of a call. `turn` is its position among the cancels of its client. */
export type SendOne = (message: OutgoingMessage, turn?: Turn) => Promise<Receipt>;

/** A message that waits in the send buffer, outside the lanes. */
interface HeldMessage {
  readonly route: SendRoute;
  readonly message: EncodedMessage;
  readonly options: CallOptions | undefined;
  readonly turn: Turn | undefined;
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
  readonly #calls: Carrier;
  #lanes: SendLanes | undefined;
  #idOrder: IdOrder | undefined;
  #prefixOrder: PrefixOrder | undefined;
  #areLanesUsable = () => false;
  readonly #queues = new Map<string, SendRoute>();
  readonly #topics = new Map<string, SendRoute>();
  #unsentBytes = 0;
  #isClosed = false;
  readonly #capacityWaiters: (() => void)[] = [];

  constructor(calls: Carrier, options: SenderOptions) {
    this.#options = options;
    this.#calls = calls;
  }

  /** The order of the client's sends and its cancels by id. It lasts as long as the lanes. */
  get idOrder(): IdOrder {
    this.#ownLanes();
    return this.#idOrder!;
  }

  /** The order of the client's sends and its cancels by prefix. It lasts as long as the lanes. */
  get prefixOrder(): PrefixOrder {
    this.#ownLanes();
    return this.#prefixOrder!;
  }

  /** Whether the send buffer can take another message. */
  get hasCapacity(): boolean {
    return this.#unsentBytes < this.#options.unsentBytesMax;
  }

  /** Resolves when the send buffer can take another message. */
  async room(): Promise<void> {
    while (!this.hasCapacity) {
      await new Promise<void>((resolve) => this.#capacityWaiters.push(resolve));
    }
  }

  /**
   * Adds a message for a queue to the send buffer. Resolves with the broker's receipt.
   * @throws (rejects with) ChasquiError; `limit_reached` when too much is waiting to be sent.
   */
  send(
    queue: string,
    message: OutgoingMessage,
    options?: CallOptions,
    prefixCancel?: OpenCancel,
    turn?: Turn,
  ): Promise<Receipt> {
    try {
      const route = this.#queues.get(queue) ?? this.#newRoute(queue, false);
      const encoded = encodeMessage(route.start, message, traceHeaders());
      this.#mustAccept();
      if (prefixCancel?.waiting === undefined && turn?.wait === undefined) {
        return this.#take(route, '', encoded, options);
      }

      const held = { route, message: encoded, options, turn };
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
    { topic, path }: Address,
    message: OutgoingMessage,
    options?: CallOptions,
  ): Promise<Receipt> {
    try {
      const route = this.#topics.get(topic) ?? this.#newRoute(topic, true);
      const encoded = encodeMessage(route.start + encodePath(path), message, traceHeaders());
      this.#mustAccept();
      return this.#take(route, message.key || path, encoded, options);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /**
   * Waits for pending sends. Refuses new ones, or a program that keeps sending would never finish
   * closing.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.prefixOrder.idle();
    await this.idOrder.idle();
    return this.#ownLanes().idle();
  }

  /** The client's lanes. In Cloudflare Workers each incoming request needs its own. */
  #ownLanes(): SendLanes {
    if (this.#areLanesUsable()) {
      return this.#lanes!;
    }

    this.#areLanesUsable = markRequest();
    this.#idOrder = new IdOrder(this.#options.timeoutMs);
    this.#prefixOrder = new PrefixOrder(this.#options.timeoutMs);
    this.#lanes = new SendLanes(this.#calls, {
      ...this.#options,
      onDone: (item) => this.#release(item),
    });
    return this.#lanes;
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
        detail: `${JSON.stringify(name)} cannot be the name of a ${noun}. ${nameFault(limits.namePattern, String(name))}`,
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

  #mustAccept(): void {
    if (this.#isClosed) {
      throw closedError();
    }
    if (!this.hasCapacity) {
      throw new ChasquiError('limit_reached', {
        detail: `${this.#options.unsentBytesMax} bytes wait to be sent already: await some sends first.`,
      });
    }
  }

  /** Adds a message to its lane when its turn has come. The wait counts against its timeout. */
  #takeInTurn(held: HeldMessage): Promise<Receipt> {
    const { route, message, options, turn } = held;
    const take = (rest: CallOptions | undefined) => {
      turn?.wait?.letFollow();
      return this.#take(route, '', message, rest);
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
    { message, options = {} }: HeldMessage,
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

    return new Promise((resolve) => {
      const end = (outcome: Promise<Receipt>) => {
        waiting.delete(start);
        cancelTimeout();
        stopListening?.();
        this.#release({ bytes });
        resolve(outcome);
      };
      const start = () => end(next());
      const timeOut = () => end(Promise.reject(new ChasquiError('timed_out', { detail })));

      const cancelTimeout = after(timeoutMs, timeOut);
      const stopListening = signal && onAbort(signal, () => end(Promise.reject(signal.reason)));
      waiting.add(start);
    });
  }

  #take(
    route: SendRoute,
    key: string,
    message: EncodedMessage,
    options: CallOptions | undefined,
  ): Promise<Receipt> {
    const { fields, payload, size } = message;
    const bytes = fields.length + size;
    const promise = new Promise<Receipt>(keepDecision);
    const item: Unsent = {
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

    if (options?.signal === undefined && options?.timeoutMs === undefined) {
      return promise;
    }
    return this.#watch(item, promise, options);
  }

  /**
   * Awaits one message's receipt, and gives up at its own abort signal or timeout. A shared request
   * continues for the other messages.
   */
  async #watch(
    item: Unsent,
    promise: Promise<Receipt>,
    { signal, timeoutMs }: CallOptions,
  ): Promise<Receipt> {
    const lanes = this.#lanes!;
    const abort = () => lanes.giveUp(item, signal!.reason);
    const timeOut = () => lanes.timeOut(item, timeoutMs!);

    if (timeoutMs! > this.#options.timeoutMs) {
      lanes.watchDeadlines(item);
    }
    const cancelTimeout = timeoutMs === undefined ? undefined : after(timeoutMs, timeOut);

    const stopListening = signal && onAbort(signal, abort);
    if (signal?.aborted) {
      abort();
    }

    try {
      return await promise;
    } finally {
      cancelTimeout?.();
      stopListening?.();
    }
  }

  #release(item: Pick<Unsent, 'bytes'>): void {
    this.#unsentBytes -= item.bytes + overheadBytes;
    if (this.#capacityWaiters.length > 0 && this.hasCapacity) {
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

/** Makes `send` wait while the send buffer is full, instead of failing. */
export function afterRoom(sender: Sender, send: SendOne): SendOne {
  return async (message, turn) => {
    // Another send may take the room first.
    while (!sender.hasCapacity) {
      await sender.room();
    }
    return send(message, turn);
  };
}

/** Sends like `sendAll`, in order with the client's cancels in a queue. */
export function sendToQueue(
  sender: Sender,
  queue: string,
  one: OutgoingMessage | readonly OutgoingMessage[],
  send: SendOne,
): Promise<Receipt | Receipt[]> {
  const { idOrder, prefixOrder } = sender;
  const turns = isList(one)
    ? one.map((message) => idOrder.takeTurn(queue, message))
    : [idOrder.takeTurn(queue, one)];

  const sent = sendAll(sender, one, send, turns);
  if (!isList(one) && turns[0] === undefined) {
    return sent;
  }

  prefixOrder.track(queue, sent);
  return sent.finally(() => {
    prefixOrder.forget(sent);
    for (const turn of turns) {
      idOrder.endTurn(turn);
    }
  });
}

/**
 * Sends one message or a list. Tries every message of a list, then rejects with the first refusal,
 * if any. `turns` has the turn of each message, and the caller must end them all afterwards.
 */
export function sendAll(
  sender: Sender,
  one: OutgoingMessage | readonly OutgoingMessage[],
  send: SendOne,
  turns?: readonly (Turn | undefined)[],
): Promise<Receipt | Receipt[]> {
  if (isList(one)) {
    return sendList(sender, one, send, turns);
  }

  const turn = turns?.[0];
  if (one?.payload instanceof Blob) {
    return readBlob(one).then((readable) => send(readable, turn));
  }
  return send(one, turn);
}

async function sendList(
  sender: Sender,
  messages: readonly OutgoingMessage[],
  send: SendOne,
  turns: readonly (Turn | undefined)[] | undefined,
): Promise<Receipt[]> {
  const { idOrder } = sender;
  const sent: Promise<Receipt>[] = [];
  for (const message of messages) {
    const readable = message?.payload instanceof Blob ? await readBlob(message) : message;
    // Another list may take the room first.
    while (!sender.hasCapacity) {
      await sender.room();
    }
    const turn = turns?.[sent.length];
    const receipt = send(readable, turn);

    // A cancel waits only for its own message. The result is awaited below, and until then a
    // rejection must not count as unhandled.
    const endTurn = () => idOrder.endTurn(turn);
    receipt.then(endTurn, endTurn);
    sent.push(receipt);
  }

  const outcomes = await Promise.allSettled(sent);
  const refused = outcomes.filter((outcome) => outcome.status === 'rejected');
  if (refused.length === 0) {
    return Promise.all(sent);
  }

  const first: unknown = refused[0]!.reason;
  if (!(first instanceof ChasquiError)) {
    throw first;
  }
  throw new ChasquiError(first.code, {
    detail: `${refused.length} of ${messages.length} messages were not accepted; the first: ${first.message}`,
    retryAfterMs: first.retryAfterMs,
    requestId: first.requestId,
    issues: first.issues,
    results: outcomes.map(receiptOrError),
    cause: first,
  });
}

/**
 * The entry of one message in `results`. An abort's reason can be any value, and must not look like
 * a receipt.
 */
function receiptOrError(outcome: PromiseSettledResult<Receipt>): Receipt | Error {
  if (outcome.status === 'fulfilled') {
    return outcome.value;
  }
  if (outcome.reason instanceof Error) {
    return outcome.reason;
  }
  const detail = 'The send was aborted before it was confirmed.';
  return new ChasquiError('outcome_unknown', { detail, cause: outcome.reason });
}

async function readBlob(message: OutgoingMessage): Promise<OutgoingMessage> {
  return { ...message, payload: await (message.payload as Blob).arrayBuffer() };
}

function isList(
  one: OutgoingMessage | readonly OutgoingMessage[],
): one is readonly OutgoingMessage[] {
  return Array.isArray(one);
}

/**
 * Returns a function that tells whether the code still runs for the same incoming request. Only
 * Cloudflare Workers have such requests: their timers and fetches end with them, and no other
 * request may touch their streams.
 */
function markRequest(): () => boolean {
  if (globalThis.navigator?.userAgent !== 'Cloudflare-Workers') {
    return () => true;
  }

  let mark = new Response('');
  return () => {
    try {
      mark.clone();
      mark = new Response(''); // Clones of one stream would pile up.
      return true;
    } catch {
      return false;
    }
  };
}
