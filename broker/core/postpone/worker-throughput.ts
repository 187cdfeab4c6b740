import { RateMeter } from '../dispatch/rate-meter.ts';

/** The newest measurement has at least this weight in a mean. */
const meanWeight = 1 / 32;

/** The mean of the last few dozen measurements. It is 0 before the first. */
class RecentMean {
  value = 0;
  #count = 0;

  add(measured: number): void {
    this.#count += 1;
    this.value += (measured - this.value) * Math.max(meanWeight, 1 / this.#count);
  }
}

/** Measures how fast a group's workers could take matches, while a rule keeps them from it. */
export class WorkerThroughput {
  /** The run time of a match. The other jobs may be much quicker. */
  readonly matchRunMs = new RecentMean();
  /** The deliveries of messages that can go before a ready match, by priority or by round robin. */
  readonly overtaking = new RateMeter();
  /** The time before a receive in which no consumer waited. */
  readonly #idleMs = new RecentMean();
  /** The number of messages that a receive asks for. */
  readonly #asked = new RecentMean();
  #respondedAt: number | undefined;

  /** The time in which consumers ask for one message. It limits a program that polls seldom. */
  get askMs(): number {
    return this.#idleMs.value / Math.max(1, this.#asked.value);
  }

  /** Records a receive of up to `max` messages, while `waiting` other receives are open. */
  asked(max: number, waiting: number, now: number): void {
    if (this.#respondedAt !== undefined) {
      this.#idleMs.add(waiting > 0 ? 0 : Math.max(0, now - this.#respondedAt));
      this.#asked.add(max);
    }
  }

  responded(now: number): void {
    this.#respondedAt = now;
  }

  clockSet(): void {
    this.#respondedAt = undefined;
  }
}
