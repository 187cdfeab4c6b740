import { ChasquiError } from '../chasqui-error.ts';
import { callSafely } from '../safe-callbacks.ts';

/** A period in which no node responds. */
export interface Outage {
  /** False when the outage is reported, and true when a node responds again. */
  readonly isOver: boolean;
  /** An `unreachable` error that names each node with its failure. */
  readonly error: ChasquiError;
  /** The time since the first failure, in ms. */
  readonly lastedMs: number;
}

/** Shorter failures are not reported, because a retry hides them. */
const shortestMs = 2_000;

/** Notifies the program once that an outage has begun, and once that it has ended. */
export class OutageReporter {
  readonly #onOutage: (outage: Outage) => unknown;
  #since: number | undefined;
  #error: ChasquiError | undefined;

  constructor(onOutage: (outage: Outage) => unknown = print) {
    this.#onOutage = onOutage;
  }

  /**
   * Records a failure that leaves no healthy node. `troubles` lists the nodes with their failures.
   */
  failed(troubles: string): void {
    const now = performance.now();
    this.#since ??= now;
    if (this.#error !== undefined || now - this.#since < shortestMs) {
      return;
    }
    this.#error = new ChasquiError('unreachable', { detail: troubles });
    this.#notify({ isOver: false, error: this.#error, lastedMs: Math.round(now - this.#since) });
  }

  recordResponse(): void {
    const error = this.#error;
    if (error) {
      this.#notify({ isOver: true, error, lastedMs: Math.round(performance.now() - this.#since!) });
    }
    this.#since = undefined;
    this.#error = undefined;
  }

  #notify(outage: Outage): void {
    void callSafely('onOutage', () => this.#onOutage(outage));
  }
}

function print({ isOver, error, lastedMs }: Outage): void {
  if (isOver) {
    console.warn(`chasqui: the broker answers again after ${Math.round(lastedMs / 1000)} s.`);
  } else {
    console.warn(`chasqui: no node answers; trying again (${error.message})`);
  }
}
