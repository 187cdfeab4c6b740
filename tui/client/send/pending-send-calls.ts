// How `close()` waits for sends, and when it gives them up.
//
// A call of `send` or `publish` may reach the send buffer late: after its schema check, after its
// Blob is read, or when the buffer has space for the rest of its list. So `close()` waits for the
// whole call, and the buffer takes its messages although the client is closed.
//
// In an outage, that wait could last one timeout for each buffer's worth of a list. So a closing
// client gives up its open calls when no message has been confirmed for one timeout.
//
// The timeout of a send with `wait` is meant for its job, and may be hours. So from `close()` on,
// such a send gets only the client's timeout, even while handlers still run.

import { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import { callAfter, withTimeout } from '../transport/timers.ts';
import type { CallOptions } from '../transport/transport.ts';

export interface SendCallOptions extends CallOptions {
  readonly wait?: boolean | undefined;
}

/** A call of `send` or `publish` whose messages are not all confirmed or refused. */
export class PendingSendCall {
  readonly options: SendCallOptions | undefined;
  /** Whether the closing client has given the call up. */
  isOverdue = false;
  #actions: Set<() => void> | undefined;
  #cancelTimer: (() => void) | undefined;

  constructor(options: SendCallOptions | undefined) {
    this.options = options;
  }

  /** Calls `action` when the call is given up. Returns a function that cancels it. */
  onOverdue(action: () => void): () => void {
    this.#actions ??= new Set();
    this.#actions.add(action);
    return () => this.#actions!.delete(action);
  }

  giveUp(): void {
    this.isOverdue = true;
    for (const action of this.#actions ?? []) {
      action();
    }
  }

  giveUpAfter(ms: number): void {
    this.#cancelTimer = callAfter(ms, () => this.giveUp());
  }

  end(): void {
    this.#cancelTimer?.();
  }
}

/** The open calls of a client. */
export class PendingSendCalls {
  readonly #timeoutMs: number;
  readonly #calls = new HighChurnMap<PendingSendCall, Promise<unknown>>();
  #isClosing = false;
  /** The time of the last receipt, or else of `finish`. Undefined before `finish`. */
  #progressAt: number | undefined;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /** Runs `send` as an open call. */
  run<T>(
    options: SendCallOptions | undefined,
    send: (call: PendingSendCall) => Promise<T>,
  ): Promise<T> {
    const call = new PendingSendCall(options);
    const sent = send(call);

    this.#calls.set(call, sent);
    if (this.#isClosing) {
      this.#limitIfAwaited(call);
    }
    return sent.finally(() => {
      call.end();
      this.#calls.delete(call);
    });
  }

  /** Limits each open or later send with `wait` to the client's timeout. */
  beginClosing(): void {
    this.#isClosing = true;
    for (const call of this.#calls.keys()) {
      this.#limitIfAwaited(call);
    }
  }

  recordReceipt(): void {
    if (this.#progressAt !== undefined) {
      this.#progressAt = performance.now();
    }
  }

  /** Waits for the open calls. Gives them up when no message has been confirmed for a timeout. */
  async finish(): Promise<void> {
    const calls = [...this.#calls.keys()];
    const ended = Promise.allSettled(this.#calls.values());
    const timeoutMs = calls.reduce((ms, { options }) => {
      return Math.max(ms, options?.wait ? 0 : (options?.timeoutMs ?? 0));
    }, this.#timeoutMs);

    this.#progressAt = performance.now();
    const msLeft = () => this.#progressAt! + timeoutMs - performance.now();
    while (this.#calls.size > 0 && msLeft() > 0) {
      await withTimeout(msLeft(), ended, undefined);
    }

    for (const call of this.#calls.keys()) {
      call.giveUp();
    }
    await ended;
  }

  #limitIfAwaited(call: PendingSendCall): void {
    if (call.options?.wait) {
      call.giveUpAfter(this.#timeoutMs);
    }
  }
}
