import type { Clock } from './clock.ts';

export const tickMs = 50;
/**
 * The interval between the ticks of a resting node. No periodic check that goes on at rest needs a
 * shorter one.
 */
export const restMs = 1_000;
/**
 * The number of ticks after the last activity before the rest begins. Work in several steps ends
 * meanwhile.
 */
const quietTicks = 20;

/**
 * The timer behind all periodic work of a node. It slows down while nothing happens, because each
 * tick costs CPU.
 */
export class Ticker {
  readonly #clock: Pick<Clock, 'every'>;
  readonly #tick: () => void;
  readonly #mayRest: () => boolean;
  /** The interval of the running timer, or 0 if none runs. */
  #intervalMs = 0;
  #ticksLeft = quietTicks;
  #stopTimer = () => {};

  /** `mayRest` tells whether the next tick can wait for `restMs`. */
  constructor(clock: Pick<Clock, 'every'>, tick: () => void, mayRest: () => boolean) {
    this.#clock = clock;
    this.#tick = tick;
    this.#mayRest = mayRest;
  }

  start(): void {
    this.#setInterval(tickMs);
  }

  /** Reports activity, which ends a rest. */
  wake(): void {
    this.#ticksLeft = quietTicks;
    if (this.#intervalMs === restMs) {
      this.#setInterval(tickMs);
    }
  }

  stop(): void {
    this.#stopTimer();
    this.#intervalMs = 0;
  }

  #setInterval(intervalMs: number): void {
    if (intervalMs === this.#intervalMs) {
      return;
    }
    this.#stopTimer();
    this.#intervalMs = intervalMs;
    this.#stopTimer = this.#clock.every(intervalMs, () => {
      this.#tick();
      if (this.#intervalMs > 0) {
        this.#setInterval(--this.#ticksLeft <= 0 && this.#mayRest() ? restMs : tickMs);
      }
    });
  }
}
