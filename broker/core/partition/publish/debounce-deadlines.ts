import { limits } from '../../../../proto/limits.ts';

/**
 * The dates by which debounced jobs must be due, by the offset of the waiting message. They are in
 * the leader's memory only. No message is due after its date, so its own due time can stand in for
 * a forgotten one: the job then runs early, and never late.
 */
export class DebounceDeadlines {
  readonly #waits = new Map<number, { readonly queue: number; readonly dueBy: number }>();

  has(offset: number): boolean {
    return this.#waits.has(offset);
  }

  /** The latest due time of a replacement for a waiting message. */
  dueByOf(offset: number, dueAt: number): number {
    return this.#waits.get(offset)?.dueBy ?? dueAt;
  }

  /**
   * Records the date of a new message. Forgets the oldest dates if their messages have ended, or if
   * there are too many.
   */
  add(
    queue: number,
    offset: number,
    dueBy: number,
    hasEnded: (queue: number, offset: number) => boolean,
  ): void {
    for (const [oldest, wait] of this.#waits) {
      if (!hasEnded(wait.queue, oldest) && this.#waits.size < limits.longestWaitsMax) {
        break;
      }
      this.#waits.delete(oldest);
    }
    this.#waits.set(offset, { queue, dueBy });
  }

  forget(offset: number): void {
    this.#waits.delete(offset);
  }

  forgetAll(): void {
    this.#waits.clear();
  }
}
