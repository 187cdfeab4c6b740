/** The most requests that wait, and how long. The SDK has at most 16 open. */
const heldMax = { calls: 8, ms: 2 };
/** The real timers, even if a test in this process replaces them later. */
const timers = { setTimeout, clearTimeout, setImmediate };

/**
 * The plain acks of one socket. A worker sends each ack together with its next receive. While those
 * receives get a message at once, nobody waits for the acks, so several of them share one commit
 * and one write of their responses.
 */
export class AckBatcher {
  readonly #starts: (() => void)[] = [];
  #timer: NodeJS.Timeout | undefined;
  #isChecking = false;
  #hasDelivered = false;

  /** Holds a request with acks at least until the end of this tick of the event loop. */
  add(start: () => void): void {
    this.#starts.push(start);
    this.#hasDelivered = false;
    if (!this.#isChecking) {
      timers.setImmediate(this.#check);
    }
    this.#isChecking = true;
  }

  /** Records that a receive has returned messages. */
  delivered(): void {
    this.#hasDelivered = true;
  }

  /** Starts the held requests. Call it before any other settlement, so that the order stays. */
  readonly flush = (): void => {
    timers.clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const start of this.#starts.splice(0)) {
      start();
    }
  };

  readonly #check = (): void => {
    this.#isChecking = false;
    if (!this.#hasDelivered || this.#starts.length >= heldMax.calls) {
      this.flush();
    } else {
      this.#timer ??= timers.setTimeout(this.flush, heldMax.ms);
    }
  };
}
