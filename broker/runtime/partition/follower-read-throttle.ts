import { afterOn, type Clock } from '../time/clock.ts';

interface WaitingRead {
  readonly isUrgent: boolean;
  readonly begin: () => Promise<unknown>;
}

const delayMsMax = 1_000;

/**
 * Throttles the reads for lagging followers: one at a time on the node, each followed by a delay as
 * long as the read. Refilling an empty node thus leaves half of the store's time to clients,
 * however slow the machine is.
 */
export class FollowerReadThrottle {
  readonly #clock: Clock;
  readonly #waiting: WaitingRead[] = [];
  #isBusy = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Queues a read. Urgent reads, for followers that are nearly in sync, go first. */
  run<T>(isUrgent: boolean, read: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ isUrgent, begin: () => read().then(resolve, reject) });
      this.#next();
    });
  }

  /**
   * Passes on a snapshot's chunks, throttling each read so that a follower's catch-up does not
   * starve clients.
   */
  async *each<T>(chunks: AsyncGenerator<T>): AsyncGenerator<T> {
    try {
      for (;;) {
        const { done, value } = await this.run(false, () => chunks.next());
        if (done) {
          return;
        }
        yield value;
      }
    } finally {
      await chunks.return(undefined);
    }
  }

  #next(): void {
    if (this.#isBusy || this.#waiting.length === 0) {
      return;
    }
    this.#isBusy = true;
    const urgent = this.#waiting.findIndex(({ isUrgent }) => isUrgent);
    const [next] = this.#waiting.splice(Math.max(0, urgent), 1) as [WaitingRead];
    const begunAt = this.#clock.steady();
    next.begin().then(() => {
      const tookMs = Math.min(this.#clock.steady() - begunAt, delayMsMax);
      const goOn = () => {
        this.#isBusy = false;
        this.#next();
      };
      if (tookMs === 0) {
        goOn();
      } else {
        afterOn(this.#clock)(tookMs, goOn);
      }
    });
  }
}
