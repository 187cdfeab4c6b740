/** The members of an `AbortSignal` that the SDK's calls read. */
export interface AbortSignalLike {
  readonly aborted: boolean;
  readonly reason: unknown;
  throwIfAborted(): void;
  addEventListener(type: 'abort', listener: () => void, options?: { once: true }): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

/**
 * Cancels the SDK's own calls. Each request needs one, and an `AbortController` takes five times as
 * long.
 */
export class LightAbortController implements AbortSignalLike {
  readonly signal: AbortSignalLike = this;
  aborted = false;
  reason: unknown;
  #listeners: (() => void)[] = [];

  abort(reason: unknown): void {
    if (this.aborted) {
      return;
    }
    this.aborted = true;
    this.reason = reason;
    for (const listener of this.#listeners.splice(0)) {
      listener();
    }
  }

  throwIfAborted(): void {
    if (this.aborted) {
      throw this.reason;
    }
  }

  addEventListener(_type: 'abort', listener: () => void): void {
    this.#listeners.push(listener);
  }

  removeEventListener(_type: 'abort', listener: () => void): void {
    this.#listeners = this.#listeners.filter((one) => one !== listener);
  }
}

/** Returns a real `AbortSignal` that follows `signal`, for the SDK's public methods. */
export function toAbortSignal(signal: AbortSignalLike): AbortSignal {
  if (signal.aborted) {
    return AbortSignal.abort(signal.reason);
  }
  const controller = new AbortController();
  signal.addEventListener('abort', () => controller.abort(signal.reason));
  return controller.signal;
}
