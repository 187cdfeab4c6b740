/** Free pages that are kept for the next writes: 64 MiB. */
const reserve = 16_384;
/** Pages that stayed free for this long are returned to the file system. */
const spareMs = 30_000;

/** Decides how many free pages to return to the file system: only pages that stayed unused for a whole period. */
export class SparePages {
  #since = Number.NEGATIVE_INFINITY;
  #fewest = 0;

  /** Records the current number of free pages. Returns how many to release, which is 0 until the period ends. */
  look(free: number, now: number): number {
    this.#fewest = Math.min(this.#fewest, free);
    if (now - this.#since < spareMs) return 0;
    const spare = Math.max(0, this.#fewest - reserve);
    this.#since = now;
    this.#fewest = free;
    return spare;
  }
}
