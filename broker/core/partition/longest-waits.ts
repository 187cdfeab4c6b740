import { limits } from '../../../proto/limits.ts';

/**
 * The dates by which debounced jobs must be due, by the offset of the waiting message. They are in the leader's memory
 * only. No message is due after its date, so its own due time can stand in for a forgotten one: the job then runs
 * early, and never late.
 */
export class LongestWaits {
  readonly #dueBy = new Map<number, number>();

  has(offset: number): boolean {
    return this.#dueBy.has(offset);
  }

  /** The latest due time of a replacement for a waiting message. */
  dueByOf(offset: number, dueAt: number): number {
    return this.#dueBy.get(offset) ?? dueAt;
  }

  /** Notes the date of a new message. Forgets the oldest dates if they have passed, or if there are too many. */
  add(offset: number, dueBy: number, now: number): void {
    for (const [oldest, date] of this.#dueBy) {
      if (date > now && this.#dueBy.size < limits.longestWaitsMax) break;
      this.#dueBy.delete(oldest);
    }
    this.#dueBy.set(offset, dueBy);
  }

  forget(offset: number): void {
    this.#dueBy.delete(offset);
  }

  forgetAll(): void {
    this.#dueBy.clear();
  }
}
