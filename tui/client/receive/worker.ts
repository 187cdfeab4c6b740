import { ChasquiError } from '../chasqui-error.ts';
import type { AckOptions } from '../resources/results.ts';
import { type Backoff, backoffMs } from '../transport/backoff.ts';
import { sleep } from '../transport/timers.ts';
import type { ReceiveOptions } from './fetcher.ts';
import type { LeaseKeeper } from './lease-keeper.ts';
import { type Prefetcher, releaseAll } from './prefetcher.ts';
import type { ReceivedMessage } from './received-message.ts';

/**
 * Processes one message. Return to ack it, throw to retry it after a pause, or throw `Reject` to make it a dead letter.
 * The return value is ignored, unless the option `results` is set.
 */
export type Handler<Payload = unknown> = (
  message: ReceivedMessage<Payload>,
  /** `signal` fires when the lease is lost or the work stops. */
  context: { readonly signal: AbortSignal },
) => unknown;

export interface WorkOptions extends ReceiveOptions {
  /** How many messages are handled at once; default 1. */
  readonly concurrency?: number | undefined;
  /** Most messages to fetch ahead while the handlers are quick. Default 0, which is fair to other workers. */
  readonly prefetch?: number | undefined;
  /**
   * Pause before a failed message is retried, unless the message or its queue has a retry delay. It doubles with each
   * attempt. Default: from 1 s up to 5 min.
   */
  readonly backoff?: Backoff | undefined;
  /**
   * Stores the handler's return value as the message's result: a JSON value or bytes, up to 64 KiB. Any other value
   * makes the message a dead letter. For queues only.
   */
  readonly results?: boolean | undefined;
  /** Called when a handler throws or a settlement fails. After a failed settlement the message is delivered again. */
  readonly onError?: ((error: unknown, message: ReceivedMessage) => void) | undefined;
}

export interface WorkerOptions extends WorkOptions {
  readonly signal: AbortSignal;
}

export const nackBackoff: Backoff = { baseMs: 1_000, maxMs: 300_000 };
const fullDiskBackoff: Backoff = { baseMs: 100, maxMs: 5_000 };

/** Runs a handler on several messages at a time until the signal aborts. */
export class Worker {
  readonly #prefetcher: Prefetcher;
  readonly #keeper: LeaseKeeper;
  readonly #handler: Handler;
  readonly #options: WorkerOptions;
  readonly #concurrency: number;
  readonly #waiting: ReceivedMessage[] = [];
  readonly #running = new Set<Promise<void>>();
  /** One abort controller per running message handler, to tell it to stop. */
  readonly #aborters = new Set<AbortController>();
  #stopping = false;
  /**
   * Whether the last fetch returned a message that probably crashes consumers. The worker then handles one message at a
   * time.
   */
  #oneByOne = false;
  /** Wakes the worker's fetch loop when it has room for another message. */
  #wake: () => void = () => {};

  constructor(prefetcher: Prefetcher, keeper: LeaseKeeper, handler: Handler, options: WorkerOptions) {
    this.#prefetcher = prefetcher;
    this.#keeper = keeper;
    this.#handler = handler;
    this.#options = options;
    this.#concurrency = options.concurrency ?? 1;
  }

  /**
   * Works until the signal aborts. Then releases prefetched messages and waits for the running handlers.
   * @throws ChasquiError
   */
  async run(): Promise<void> {
    const { signal } = this.#options;
    const stop = () => this.#stop(signal.reason);
    signal.addEventListener('abort', stop, { once: true });
    try {
      while (!signal.aborted) await this.#round();
    } finally {
      signal.removeEventListener('abort', stop);
      this.#stop(signal.reason);
      for (const message of this.#waiting) this.#keeper.drop(message);
      await releaseAll(this.#waiting.splice(0));
      await Promise.all(this.#running);
    }
  }

  #stop(reason: unknown): void {
    this.#stopping = true;
    for (const aborter of this.#aborters) aborter.abort(reason);
    this.#wake();
  }

  async #round(): Promise<void> {
    const held = this.#running.size + this.#waiting.length;
    const free = this.#oneByOne ? 1 - held : this.#concurrency - this.#running.size;
    const room = this.#oneByOne ? free : this.#concurrency + (this.#options.prefetch ?? 0) - held;
    if (this.#prefetcher.sizeOf(free, room) <= 0) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      return;
    }
    const messages = await this.#prefetcher.fetch(free, room);
    this.#oneByOne = messages.some(({ alone }) => alone);
    if (this.#oneByOne && messages.length + this.#running.size > 1) {
      await releaseAll(messages);
      return;
    }
    for (const message of messages) {
      this.#keeper.hold(message);
      this.#waiting.push(message);
    }
    this.#startWaiting();
  }

  #startWaiting(): void {
    while (this.#running.size < this.#concurrency && this.#waiting.length > 0 && !this.#stopping) {
      const message = this.#waiting.shift()!;
      if (!this.#keeper.holds(message)) continue;
      const handled = this.#handle(message).finally(() => {
        this.#running.delete(handled);
        this.#startWaiting();
        this.#wake();
      });
      this.#running.add(handled);
    }
  }

  async #handle(message: ReceivedMessage): Promise<void> {
    const aborter = new AbortController();
    this.#aborters.add(aborter);
    this.#keeper.hold(message, (error) => aborter.abort(error));
    const settle = await this.#run(message, aborter.signal);
    this.#aborters.delete(aborter);
    if (!this.#keeper.drop(message) || message.settled) return;
    await settle().catch((error: unknown) => this.#options.onError?.(error, message));
  }

  /** Runs the handler. Returns the function that settles the message. */
  async #run(message: ReceivedMessage, signal: AbortSignal): Promise<() => Promise<void>> {
    try {
      const result = await this.#handler(message, { signal });
      if (this.#options.results && !message.settled && this.#keeper.holds(message)) {
        // This ack may wait for disk space, so it runs while the lease is still extended.
        const report = (error: unknown) => this.#options.onError?.(error, message);
        await ackWithResult(message, { result }, signal, report).catch(report);
      }
      return () => message.ack();
    } catch (error) {
      this.#options.onError?.(error, message);
      return this.#outcomeOf(error, message);
    }
  }

  #outcomeOf(error: unknown, message: ReceivedMessage): () => Promise<void> {
    const text = error instanceof Error ? error.message : String(error);
    if (error instanceof Reject) return () => message.reject(text);
    // A handler that throws during shutdown costs the message no attempt.
    if (this.#stopping) return () => message.release();
    const delayMs = message.retryPauseMs ?? backoffMs(this.#options.backoff ?? nackBackoff, message.attempt);
    return () => message.nack({ delayMs, error: text });
  }
}

/**
 * Acks a message with a result. If the result is invalid, the message becomes a dead letter and the error is thrown: a
 * retry would repeat the work and fail again, and a plain ack would hide the loss from the sender.
 *
 * If the node's disk is full, it calls `onFullDisk` once and retries. When `signal` aborts, it releases the message
 * and returns false.
 */
export async function ackWithResult(
  message: ReceivedMessage,
  options: AckOptions,
  signal: AbortSignal,
  onFullDisk: (error: ChasquiError) => void,
): Promise<boolean> {
  for (let tries = 1; ; tries++) {
    try {
      await message.ack(options);
      return true;
    } catch (error) {
      if (!message.settled)
        await message.reject(`The work is done, but its result is invalid. ${(error as Error).message}`);
      if (!(error instanceof ChasquiError) || error.code !== 'storage_full') throw error;
      if (tries === 1) onFullDisk(error);
    }
    await sleep(backoffMs(fullDiskBackoff, tries), signal).catch(() => {});
    if (signal.aborted) return message.release().then(() => false);
  }
}

/** Throw this from a `work` handler to make the message a dead letter at once, with this reason. */
export class Reject extends Error {
  constructor(reason: string, options: { cause?: unknown } = {}) {
    super(reason, options);
    this.name = 'Reject';
  }
}
