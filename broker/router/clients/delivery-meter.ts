import { trafficSecondsMax } from '../../../proto/text/list-search.ts';
import { RateMeter } from '../../core/dispatch/rate-meter.ts';

/** Counts the messages that a node sends to the MQTT clients of one user. A burst reads the clock only once. */
export class DeliveryMeter extends RateMeter {
  #pending = 0;
  readonly #flush: () => void;
  /** The counts of the latest seconds that had deliveries, oldest first. */
  readonly #seconds = new Map<number, number>();

  constructor(runtime: { readonly now: number }) {
    super();
    this.#flush = () => {
      this.add(this.#pending, runtime.now);
      const second = Math.floor(runtime.now / 1000);
      this.#seconds.set(second, (this.#seconds.get(second) ?? 0) + this.#pending);
      if (this.#seconds.size > trafficSecondsMax + 1) this.#seconds.delete(this.#seconds.keys().next().value!);
      this.#pending = 0;
    };
  }

  /** The deliveries in each second of [from, until), in seconds since 1970. */
  history(from: number, until: number): number[] {
    return Array.from({ length: until - from }, (_, at) => this.#seconds.get(from + at) ?? 0);
  }

  count(): void {
    if (this.#pending++ === 0) queueMicrotask(this.#flush);
  }
}
