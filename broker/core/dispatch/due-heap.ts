/**
 * A binary heap of scheduled messages, ordered by due date and then offset. Each takes 16 bytes.
 */
export class DueHeap {
  #dueAt = new Float64Array(4);
  #offset = new Float64Array(4);
  #count = 0;

  get size(): number {
    return this.#count;
  }

  /** The earliest due date in ms, or Infinity if the heap is empty. */
  get next(): number {
    return this.#count === 0 ? Number.POSITIVE_INFINITY : this.#dueAt[0]!;
  }

  add(dueAt: number, offset: number): void {
    if (this.#count === this.#dueAt.length) {
      this.#grow();
    }
    let index = this.#count++;
    this.#dueAt[index] = dueAt;
    this.#offset[index] = offset;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (!this.#isBefore(index, parent)) {
        break;
      }
      this.#swap(parent, index);
      index = parent;
    }
  }

  /** Pops the earliest scheduled message off the heap if it is due, and returns its offset. */
  take(now: number): number | undefined {
    if (this.next > now) {
      return undefined;
    }
    const taken = this.#offset[0]!;
    this.#count -= 1;
    this.#swap(0, this.#count);
    this.#sink();
    return taken;
  }

  #sink(): void {
    let index = 0;
    while (true) {
      const left = 2 * index + 1;
      if (left >= this.#count) {
        return;
      }
      const right = left + 1;
      const child = right < this.#count && this.#isBefore(right, left) ? right : left;
      if (!this.#isBefore(child, index)) {
        return;
      }
      this.#swap(index, child);
      index = child;
    }
  }

  #isBefore(a: number, b: number): boolean {
    const first = this.#dueAt[a]!;
    const second = this.#dueAt[b]!;
    return first < second || (first === second && this.#offset[a]! < this.#offset[b]!);
  }

  #swap(a: number, b: number): void {
    const dueAt = this.#dueAt[a]!;
    const offset = this.#offset[a]!;
    this.#dueAt[a] = this.#dueAt[b]!;
    this.#offset[a] = this.#offset[b]!;
    this.#dueAt[b] = dueAt;
    this.#offset[b] = offset;
  }

  #grow(): void {
    const dueAt = new Float64Array(this.#dueAt.length * 2);
    const offset = new Float64Array(this.#offset.length * 2);
    dueAt.set(this.#dueAt);
    offset.set(this.#offset);
    this.#dueAt = dueAt;
    this.#offset = offset;
  }
}
