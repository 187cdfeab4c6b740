/**
 * Runs a task for many callers, one run at a time. Callers that arrive during a run share the next
 * one.
 */
export class CoalescedTask<T> {
  readonly #work: () => Promise<T>;
  #running: Promise<unknown> | undefined;
  #next: Promise<T> | undefined;

  constructor(work: () => Promise<T>) {
    this.#work = work;
  }

  /** Resolves with the result of a run that begins after this call. */
  run(): Promise<T> {
    if (this.#running === undefined) {
      return this.#begin();
    }
    this.#next ??= this.#running.then(() => this.#begin());
    return this.#next;
  }

  #begin(): Promise<T> {
    this.#next = undefined;
    const result = this.#work();
    const running = result
      .catch(() => undefined)
      .then(() => {
        if (this.#running === running) {
          this.#running = undefined;
        }
      });
    this.#running = running;
    return result;
  }
}
