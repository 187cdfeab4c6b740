import type { Receipt } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import { reservedTopic } from '../../../proto/text/mqtt-names.ts';
import { nameFault } from '../../../proto/text/pattern-rules.ts';
import { ChasquiError, closedError } from '../chasqui-error.ts';
import { traceHeaders } from '../tracing.ts';
import { after, onAbort } from '../transport/timers.ts';
import type { CallOptions } from '../transport/transport.ts';
import { CancelOrder, type OpenCancel } from './cancel-order.ts';
import {
  type EncodedMessage,
  encodeMessage,
  encodePath,
  type OutgoingMessage,
} from './outgoing-message.ts';
import type { Carrier } from './send-lane.ts';
import { SendLanes, type SendLanesOptions } from './send-lanes.ts';
import type { SendRoute, Unsent } from './unsent.ts';

export interface SenderOptions extends Omit<SendLanesOptions, 'onDone'> {
  /** Limit for the bytes of unconfirmed messages. Sends beyond it are refused. */
  readonly unsentBytesMax: number;
}

export interface Address {
  readonly topic: string;
  readonly path: string;
}

/**
 * Estimated memory of an unconfirmed message in addition to its bytes. It counts against the send
 * buffer.
 */
const overheadBytes = 256;
const routesMax = 100_000;
const behindCancel = { detail: 'An earlier cancelPrefix has not ended. The message was not sent.' };
const namePattern = new RegExp(limits.namePattern);

/** The send buffer of a client. It batches all sends into few requests. */
export class Sender {
  readonly #options: SenderOptions;
  readonly #calls: Carrier;
  #lanes: SendLanes | undefined;
  #order: CancelOrder | undefined;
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

  /** The order of the client's sends and cancels. It lasts as long as the lanes. */
  get order(): CancelOrder {
    this.#ownLanes();
    return this.#order!;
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
    earlier?: OpenCancel,
  ): Promise<Receipt> {
    try {
      const route = this.#queues.get(queue) ?? this.#newRoute(queue, false);
      const encoded = encodeMessage(route.start, message, traceHeaders());
      this.#mustAccept();
      if (earlier?.waiting !== undefined) {
        return this.#takeLater(earlier.waiting, route, encoded, options);
      }
      return this.#take(route, '', encoded, options);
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
    await this.order.idle();
    return this.#ownLanes().idle();
  }

  /** The client's lanes. In Cloudflare Workers each incoming request needs its own. */
  #ownLanes(): SendLanes {
    if (this.#areLanesUsable()) {
      return this.#lanes!;
    }

    this.#areLanesUsable = markRequest();
    this.#order = new CancelOrder(this.#options.timeoutMs);
    this.#lanes = new SendLanes(this.#calls, {
      ...this.#options,
      onDone: (item) => this.#release(item),
    });
    return this.#lanes;
  }

  #newRoute(name: string, isTopic: boolean): SendRoute {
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

  /** Keeps a message in the send buffer until an earlier cancel has ended. */
  #takeLater(
    waiting: Set<() => void>,
    route: SendRoute,
    message: EncodedMessage,
    options: CallOptions = {},
  ): Promise<Receipt> {
    const { signal, timeoutMs = this.#options.timeoutMs } = options;
    signal?.throwIfAborted();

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
      const start = () => end(this.#take(route, '', message, options));
      const timeOut = () => end(Promise.reject(new ChasquiError('timed_out', behindCancel)));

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

/**
 * Sends one message or a list. Tries every message of a list, then rejects with the first refusal,
 * if any.
 */
export function sendAll(
  sender: Sender,
  one: OutgoingMessage | readonly OutgoingMessage[],
  send: (message: OutgoingMessage) => Promise<Receipt>,
): Promise<Receipt | Receipt[]> {
  if (isList(one)) {
    return sendList(sender, one, send);
  }
  return one?.payload instanceof Blob ? readBlob(one).then(send) : send(one);
}

async function sendList(
  sender: Sender,
  messages: readonly OutgoingMessage[],
  send: (message: OutgoingMessage) => Promise<Receipt>,
): Promise<Receipt[]> {
  const sent: Promise<Receipt>[] = [];
  for (const message of messages) {
    if (!sender.hasCapacity) {
      await sender.room();
    }
    const readable = message?.payload instanceof Blob ? await readBlob(message) : message;
    const receipt = send(readable);
    // The result is awaited below. Until then a rejection must not count as unhandled.
    receipt.catch(() => {});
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
