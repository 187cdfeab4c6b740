/** The most settlements that wait, and how long. The SDK has at most 16 open. */
const heldMax = { calls: 8, ms: 2 };

/**
 * The settlements of one socket. A worker sends each ack together with its next receive. While those receives get a
 * message at once, nobody waits for the acks, so several of them share one commit and one answering write.
 */
export class HeldSettlements {
  readonly #starts: (() => void)[] = [];
  #timer: NodeJS.Timeout | undefined;
  #isChecking = false;
  #hasDelivered = false;

  /** Holds a settlement at least until the end of this turn of the event loop. */
  add(start: () => void): void {
    this.#starts.push(start);
    this.#hasDelivered = false;
    if (!this.#isChecking) setImmediate(this.#check);
    this.#isChecking = true;
  }

  /** Notes that a receive was answered with messages. */
  delivered(): void {
    this.#hasDelivered = true;
  }

  readonly #check = (): void => {
    this.#isChecking = false;
    if (this.#hasDelivered && this.#starts.length < heldMax.calls) this.#timer ??= setTimeout(this.#flush, heldMax.ms);
    else this.#flush();
  };

  readonly #flush = (): void => {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const start of this.#starts.splice(0)) start();
  };
}
