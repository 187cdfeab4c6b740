import type { Delivery, Settled } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import { holdScopes } from '../../../proto/nack-hold-types.ts';
import { type AckOptions, encodeResult } from '../resources/job-result-encoding.ts';
import { invalidFieldError } from '../send/encode-json.ts';
import { roundUpDelay } from '../send/round-up-delay.ts';
import {
  knownOptions,
  type MethodUsage,
  refuseAnyOptions,
  unknownOptionError,
} from '../unknown-option-checks.ts';
import { truncateReason } from './failure-text.ts';
import { PublishedMessage } from './published-message.ts';
import type { Settlement } from './settlement-types.ts';

/** The methods of `Heartbeat` that a message calls. */
interface MessageHeartbeat {
  watch(message: ReceivedMessage): void;
  unwatch(message: ReceivedMessage): void;
  report(message: ReceivedMessage, progress: unknown): void;
}

/** The reason why a lease has ended without a settlement. */
type LeaseLoss = Error & { readonly kind: string };

export interface NackOptions {
  /** The retry delay, in ms. Default: the message's `retryPauseMs`. */
  readonly delayMs?: number | undefined;
  /** The reason for the failure. It is stored with the message. */
  readonly error?: string | undefined;
  /** Whether the message is not at fault. No attempt is counted then. */
  readonly temporary?: boolean | undefined;
  /**
   * With `temporary`: also stops delivery from the queue or subscription, or of this message's key,
   * for `delayMs`. The queue's option `maxHoldMs` allows and limits that. A message that has used
   * half of its time to live passes the hold.
   */
  readonly hold?: 'queue' | 'key' | undefined;
}

const ackUsage: MethodUsage<AckOptions> = {
  call: 'ack(…)',
  takes: { result: true, contentType: true, late: true },
};
const nackUsage: MethodUsage<NackOptions> = {
  call: 'nack(…)',
  takes: { delayMs: true, error: true, temporary: true, hold: true },
};
const extendUsage: MethodUsage<Pick<AckOptions, 'late'>> = {
  call: 'extend(leaseMs, …)',
  takes: { late: true },
};
const releaseUsage: MethodUsage<object> = {
  call: 'release()',
  takes: {},
  instead: () => 'release(), or nack({ delayMs, temporary: true }) for a delay',
};
const rejectAdvice = 'reject(reason) with a text, or nack({ delayMs, error }) for a retry';

/** A message that is leased to this program until it is settled or `leaseUntil` has passed. */
export class ReceivedMessage<Payload = unknown> extends PublishedMessage<Payload> {
  /** Name of the queue or subscription that delivered the message. */
  readonly group: string;
  #delivery: Delivery;
  readonly #settle: (settlement: Settlement, message?: ReceivedMessage) => Promise<Settled>;
  readonly #heartbeat: MessageHeartbeat | undefined;
  #leaseUntil: Date | undefined;
  #extendedUntil = 0;
  /** The source of `signal`. It exists once the program has read that. */
  #aborter: AbortController | undefined;
  #loss: LeaseLoss | undefined;
  /** Whether `#loss` aborts `signal`. It does not if the job has ended its own message. */
  #isAborted = false;
  #isReleased = false;
  /** The node's response to the call that settled the message. */
  #ending: Promise<Settled> | undefined;
  #outcome: Settled | undefined;
  #failure: string | undefined;

  constructor(
    group: string,
    delivery: Delivery,
    settle: (settlement: Settlement, message?: ReceivedMessage) => Promise<Settled>,
    heartbeat?: MessageHeartbeat,
  ) {
    super(delivery);
    this.#heartbeat = heartbeat;
    this.group = group;
    this.#delivery = delivery;
    this.#settle = settle;
  }

  /**
   * Acks a message for a worker. `onSent` is called when the ack leaves this process, before the
   * node has stored it.
   */
  static ackForWorker(
    message: ReceivedMessage,
    onSent: () => void,
    mayWait: boolean,
  ): Promise<unknown> {
    return message.#end({ kind: 'ack', lease: message.lease, message, onSent, mayWait });
  }

  /** Whether the node confirms the settlement that has begun with this outcome. Never rejects. */
  static async endsAs(message: ReceivedMessage, wanted: 'acked' | 'dead'): Promise<boolean> {
    const settled = await message.#ending?.catch(() => undefined);
    return settled?.outcome === wanted;
  }

  /** The text with which the program has nacked or rejected a message. */
  static failureOf(message: ReceivedMessage): string | undefined {
    return message.#failure;
  }

  /** Replaces a message's lease with that of a later delivery of the same message. */
  static takeLease(message: ReceivedMessage, later: ReceivedMessage): void {
    message.#delivery = later.#delivery;
    message.#leaseUntil = undefined;
  }

  /** The end of the program's own extension, in `performance.now()` ms, or 0. */
  static extendedUntil(message: ReceivedMessage): number {
    return message.#extendedUntil;
  }

  /** Records an extension that the node has confirmed. */
  static extended(message: ReceivedMessage, leaseUntil: string | undefined): void {
    if (leaseUntil !== undefined) {
      message.#leaseUntil = new Date(leaseUntil);
    }

    // A new leader adopts the lease again if a retried extension arrives after the message is back.
    if (message.#isReleased || message.#outcome?.outcome === 'returned') {
      message.#settle({ kind: 'release', lease: message.lease }).catch(() => {});
    }
  }

  /** Whether the program has read the message's `signal`. */
  static hasSignal(message: ReceivedMessage): boolean {
    return message.#aborter !== undefined;
  }

  /** The reason of the message's `signal`, if the program has read that and it has aborted. */
  static abortReasonOf(message: ReceivedMessage): LeaseLoss | undefined {
    return message.#aborter?.signal.reason;
  }

  /** Records the end of a message's lease. */
  static lose(message: ReceivedMessage, reason: LeaseLoss): void {
    message.#loss = reason;
    message.#isAborted = false;
  }

  /** Aborts the `signal` of a message whose lease is lost. */
  static abort(message: ReceivedMessage): void {
    message.#isAborted = true;
    message.#aborter?.abort(message.#loss);
  }

  /** Frees the slot that a cancelled job keeps under its queue's limits. Never rejects. */
  static async releaseIfCancelled(message: ReceivedMessage): Promise<void> {
    if (message.#loss?.kind === 'cancelled' && !message.settled) {
      await message.release().catch(() => {});
    }
  }

  /**
   * Aborts when this message is cancelled or its lease is lost. Its `reason.kind` says which. Use
   * it with `receive` and in a batch. The `signal` of a handler also aborts at a timeout or a stop.
   */
  get signal(): AbortSignal {
    this.#aborter ??= new AbortController();
    if (this.#loss === undefined && !this.settled) {
      this.#heartbeat?.watch(this);
    } else if (this.#loss !== undefined && this.#isAborted) {
      this.#aborter.abort(this.#loss);
    }
    return this.#aborter.signal;
  }

  /** The number of this delivery attempt, from 1. */
  get attempt(): number {
    return this.#delivery.attempt;
  }

  /** The latest attempt that an owner took back from its worker, or 0. */
  get takenBack(): number {
    return this.#delivery.takenBack ?? 0;
  }

  /** Whether a failure of this attempt makes the message a dead letter. */
  get lastAttempt(): boolean {
    return this.#delivery.lastAttempt === true;
  }

  /**
   * Whether this message probably crashes its consumers. Handle no other message at the same time,
   * because a crash would cost that message an attempt too.
   */
  get alone(): boolean {
    return this.#delivery.alone === true;
  }

  /**
   * The retry delay after a `nack` without `delayMs`. Undefined unless the message or its queue
   * sets one.
   */
  get retryPauseMs(): number | undefined {
    return this.#delivery.retryPauseMs;
  }

  /** The lease token, for the `settle` method of the queue or subscription. */
  get lease(): string {
    return this.#delivery.lease;
  }

  /** End of the lease, by the node's clock. */
  get leaseUntil(): Date {
    this.#leaseUntil ??= new Date(this.#delivery.leaseUntil);
    return this.#leaseUntil;
  }

  /** Whether ack, nack, reject or release was called. */
  get settled(): boolean {
    return this.#ending !== undefined;
  }

  /** Outcome of `nack` or `reject` once the node has responded: `returned` or `dead`. */
  get outcome(): Settled | undefined {
    return this.#outcome;
  }

  /**
   * Marks the message as done, with a `result` for its sender if you give one. An invalid result
   * leaves the message unsettled. Every way to settle rejects with ChasquiError `stale_lease` if
   * the lease is no longer valid.
   */
  ack(options?: AckOptions): Promise<void> {
    const refusal = unknownOptionError(options, ackUsage);
    if (refusal !== undefined) {
      return Promise.reject(refusal);
    }
    if (options?.result !== undefined) {
      return this.#ackWithResult(options);
    }

    const ending = this.#end({ kind: 'ack', lease: this.lease, message: this }, options?.late);
    // The cast hides the result. Hiding it with another promise would cost as much as the ack
    // itself.
    return ending as Promise<unknown> as Promise<void>;
  }

  /**
   * Marks this attempt as failed. The message is delivered again after `delayMs`, or else after
   * `retryPauseMs`. `error` is stored with it. Use `temporary` if the message is not at fault: no
   * attempt is counted, and the delay grows with each such failure in a row.
   */
  async nack(given: NackOptions = {}): Promise<void> {
    const options = knownOptions(given, nackUsage);
    const error = options.error === undefined ? {} : { error: truncateReason(options.error) };
    const delayMs =
      options.delayMs === undefined
        ? {}
        : {
            delayMs: requireIntegerInRange(
              'delayMs',
              roundUpDelay(options.delayMs),
              0,
              limits.delayMsMax,
            ),
          };
    const temporary = options.temporary ? { temporary: true } : {};
    const { hold } = options;
    if (hold && !(options.temporary && holdScopes.includes(hold))) {
      throw invalidFieldError('/hold', "must be 'queue' or 'key', and needs temporary: true");
    }

    this.#failure = options.error;
    this.#outcome = await this.#end({
      kind: 'nack',
      lease: this.lease,
      ...delayMs,
      ...error,
      ...temporary,
      ...(hold && { hold }),
    });
  }

  /** Makes the message a dead letter at once. */
  reject(reason?: string): Promise<void>;
  async reject(reason?: string, ...more: unknown[]): Promise<void> {
    refuseAnyOptions([reason], 'reject()', rejectAdvice);
    refuseAnyOptions(more, 'reject()', rejectAdvice);

    this.#failure = reason;
    this.#outcome = await this.#end({
      kind: 'reject',
      lease: this.lease,
      ...(reason === undefined ? {} : { reason: truncateReason(reason) }),
    });
  }

  /**
   * Gives the message back to the broker unprocessed. No delivery attempt is counted. For a
   * cancelled job, it frees the job's slot under the queue's limits.
   */
  release(): Promise<void>;
  async release(options?: object): Promise<void> {
    knownOptions(options, releaseUsage);

    await this.#end({ kind: 'release', lease: this.lease });
    this.#isReleased = true;
  }

  /**
   * Extends the lease to `leaseMs` from now. Returns its new end. With `late`, it can also resume a
   * lease that has expired.
   */
  async extend(leaseMs: number, options?: Pick<AckOptions, 'late'>): Promise<Date> {
    knownOptions(options, extendUsage);
    requireIntegerInRange('leaseMs', leaseMs, limits.leaseMsMin, limits.leaseMsMax);

    // A heartbeat that leaves during this call must not shorten the lease either.
    this.#extendedUntil = performance.now() + leaseMs;
    const { leaseUntil } = await this.#settle({
      kind: 'extend',
      lease: this.lease,
      leaseMs,
      ...(options?.late && { late: true }),
    });

    this.#extendedUntil = performance.now() + leaseMs;
    this.#loss = undefined;
    ReceivedMessage.extended(this, leaseUntil);
    return this.leaseUntil;
  }

  /**
   * Reports progress as a JSON value of up to 1 KiB. Call it as often as you like: only the newest
   * value is sent, in the background. The value is kept only while the lease lasts. It never
   * throws: a value that is too large or has no JSON form is dropped with a warning.
   */
  progress(value: unknown): void {
    if (!this.settled && this.#loss === undefined) {
      this.#heartbeat?.report(this, value);
    }
  }

  async #ackWithResult(options: AckOptions): Promise<void> {
    if (this.address !== undefined) {
      throw invalidFieldError('/result', 'is for queues only');
    }
    await this.#end(
      { kind: 'ackWithResult', lease: this.lease, message: this, ...encodeResult(options) },
      options.late,
    );
  }

  #end(settlement: Settlement, late?: boolean): Promise<Settled> {
    this.#heartbeat?.unwatch(this);
    this.#ending = this.#settle(late ? { ...settlement, late } : settlement, this);
    return this.#ending;
  }
}

/** Returns `value` if it is an integer in range. @throws ChasquiError `invalid_request` */
export function requireIntegerInRange(
  name: string,
  value: number,
  min: number,
  max: number,
): number {
  if (Number.isInteger(value) && value >= min && value <= max) {
    return value;
  }
  throw invalidFieldError(`/${name}`, `is not an integer from ${min} to ${max}`);
}
