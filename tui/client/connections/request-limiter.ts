import { atEndOfTick } from '../transport/timers.ts';
import type { ResponseHandler } from './connection-pool-types.ts';

/** A limit of open requests, and so of their connections. Further requests wait in their order. */
export class RequestLimiter {
  open = 0;
  readonly #max: number;
  readonly #waiting = new Set<() => void>();

  constructor(max: number) {
    this.#max = max;
  }

  /** Calls `start` when the request may open, unless it has ended before. Sets `request.onEnd`. */
  add(request: ResponseHandler, start: () => void): void {
    if (this.open < this.#max) {
      request.onEnd = () => this.#end();
      this.open += 1;
      start();
      return;
    }

    const endWait = request.onWait?.();
    const startLater = () => {
      endWait?.();
      start();
    };
    request.onEnd = () => this.#waiting.delete(startLater) || this.#end();
    this.#waiting.add(startLater);
  }

  #end(): void {
    if (this.#waiting.size === 0) {
      this.open -= 1;
    } else {
      // undici frees the connection at the end of this tick. Before, it would open another.
      queueMicrotask(() => atEndOfTick(this.#passOn));
    }
  }

  readonly #passOn = (): void => {
    const [start] = this.#waiting;
    if (start === undefined) {
      this.open -= 1;
    } else {
      this.#waiting.delete(start);
      start();
    }
  };
}
