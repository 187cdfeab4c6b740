import { afterOn, type Clock } from './clock.ts';

/** The shortest interval between two ticks. */
export const tickMs = 50;
/**
 * The interval between the ticks of a calm node that has traffic or peers. It is also that of the
 * heartbeats, which then share its timer.
 */
export const calmMs = 300;
/** The interval between the ticks of a single node without traffic. */
export const restMs = 1_000;
/** The number of fast ticks after a `wake`. Work in several steps ends meanwhile. */
const wakeTicks = 20;

type TickerClock = Pick<Clock, 'steady' | 'every' | 'everyShared'>;

/**
 * The timers behind all periodic work of a node: a slow one that always runs, and a one-shot timer
 * for a tick that is needed earlier. Each tick cancels the one-shot timer, so its owner must request
 * the next tick anew.
 */
export class Ticker {
  readonly #clock: TickerClock;
  readonly #slowMs: number;
  readonly #tick: (lateMs: number) => void;
  #stopSlowTimer: (() => void) | undefined;
  #cancelOneShot = () => {};
  /** When the one-shot timer is due, in monotonic time. */
  #dueAt = Number.POSITIVE_INFINITY;
  #tickedAt = Number.NEGATIVE_INFINITY;
  #fastTicksLeft = 0;

  /** `tick` gets the time by which its timer was late. */
  constructor(clock: TickerClock, slowMs: number, tick: (lateMs: number) => void) {
    this.#clock = clock;
    this.#slowMs = slowMs;
    this.#tick = tick;
  }

  /** Whether the next tick comes as soon as it can. */
  get isFast(): boolean {
    return this.#dueAt <= this.#tickedAt + tickMs;
  }

  start(): void {
    this.#tickedAt = this.#clock.steady();
    let firedAt = this.#tickedAt;
    this.#stopSlowTimer = this.#clock.everyShared(this.#slowMs, () => {
      const dueAt = firedAt + this.#slowMs;
      firedAt = this.#clock.steady();
      // A tick now would delay a requested one that is about to come.
      if (this.#dueAt > firedAt + tickMs) {
        this.#run(dueAt);
      }
    });
    this.wake();
  }

  /** Makes the ticks fast for a second. */
  wake(): void {
    this.#fastTicksLeft = wakeTicks;
    this.tickWithin(0);
  }

  /** Requests a tick after at most `delayMs`, but no earlier than `tickMs` after the last one. */
  tickWithin(delayMs: number): void {
    if (this.#stopSlowTimer === undefined || delayMs >= this.#slowMs) {
      return;
    }

    const now = this.#clock.steady();
    const dueAt = Math.max(now + Math.max(delayMs, 0), this.#tickedAt + tickMs);
    if (dueAt < this.#dueAt) {
      this.#dueAt = dueAt;
      this.#cancelOneShot();
      this.#cancelOneShot = afterOn(this.#clock)(Math.max(Math.ceil(dueAt - now), 1), () =>
        this.#run(dueAt),
      );
    }
  }

  stop(): void {
    this.#stopSlowTimer?.();
    this.#stopSlowTimer = undefined;
    this.#cancelOneShot();
  }

  #run(dueAt: number): void {
    this.#cancelOneShot();
    this.#dueAt = Number.POSITIVE_INFINITY;
    this.#tickedAt = this.#clock.steady();
    if (--this.#fastTicksLeft > 0) {
      this.tickWithin(0);
    }
    this.#tick(this.#tickedAt - dueAt);
  }
}
