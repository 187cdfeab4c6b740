import { soon } from './timers.ts';

/** A limit of open requests, and so of their connections. Further requests wait in their order. */
export class RequestLimit {
  open = 0;
  readonly #max: number;
  readonly #waiting = new Set<() => void>();

  constructor(max: number) {
    this.#max = max;
  }

  /** Calls `start` when the request may open, unless it has ended before. Sets `request.onEnd`. */
  add(request: { onEnd?: (() => void) | undefined }, start: () => void): void {
    request.onEnd = () => this.#waiting.delete(start) || this.#end();

    if (this.open < this.#max) {
      this.open += 1;
      start();
    } else {
      this.#waiting.add(start);
    }
  }

  #end(): void {
    if (this.#waiting.size === 0) {
      this.open -= 1;
    } else {
      // undici frees the connection at the end of this turn. Before, it would open another.
      queueMicrotask(() => soon(this.#passOn));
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
