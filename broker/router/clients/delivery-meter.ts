import { RateMeter } from '../../core/dispatch/rate-meter.ts';

/** Counts the messages that a node sends to the MQTT clients of one user. A burst reads the clock only once. */
export class DeliveryMeter extends RateMeter {
  #pending = 0;
  readonly #flush: () => void;

  constructor(runtime: { readonly now: number }) {
    super();
    this.#flush = () => {
      this.add(this.#pending, runtime.now);
      this.#pending = 0;
    };
  }

  count(): void {
    if (this.#pending++ === 0) queueMicrotask(this.#flush);
  }
}
