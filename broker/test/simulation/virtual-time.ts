import type { Random } from './random.ts';

interface Planned {
  readonly at: number;
  /** A seeded tie-breaker that shuffles events due at the same instant. */
  readonly tie: number;
  readonly happen: () => void;
}

/**
 * The smallest delay that keeps two events in order. A timestamp in ms has a floating-point
 * resolution of a quarter of this.
 */
export const instantMs = 0.001;

/** Time that passes only from one planned event to the next. */
export class VirtualTime {
  now: number;
  readonly #random: Random;
  readonly #heap: Planned[] = [];

  constructor(start: number, random: Random) {
    this.now = start;
    this.#random = random;
  }

  get isEmpty(): boolean {
    return this.#heap.length === 0;
  }

  /** Schedules an event. Returns a function that cancels it. */
  plan(delayMs: number, happen: () => void): () => void {
    let isOff = false;
    this.#push({
      at: this.now + Math.max(0, delayMs),
      tie: this.#random.next(),
      happen: () => {
        if (!isOff) {
          happen();
        }
      },
    });
    return () => {
      isOff = true;
    };
  }

  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.plan(delayMs, resolve);
    });
  }

  /** Moves time to the next event and lets it happen. */
  step(): void {
    const next = this.#pop();
    this.now = next.at;
    next.happen();
  }

  #push(planned: Planned): void {
    const heap = this.#heap;
    let index = heap.push(planned) - 1;
    while (index > 0) {
      const parent = (index - 1) >>> 1;
      if (!isBefore(planned, heap[parent]!)) {
        break;
      }
      heap[index] = heap[parent]!;
      index = parent;
    }
    heap[index] = planned;
  }

  #pop(): Planned {
    const heap = this.#heap;
    const first = heap[0]!;
    const last = heap.pop()!;
    if (heap.length > 0) {
      this.#sink(last);
    }
    return first;
  }

  #sink(planned: Planned): void {
    const heap = this.#heap;
    let index = 0;
    for (;;) {
      let child = 2 * index + 1;
      if (child >= heap.length) {
        break;
      }
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) {
        child += 1;
      }
      if (!isBefore(heap[child]!, planned)) {
        break;
      }
      heap[index] = heap[child]!;
      index = child;
    }
    heap[index] = planned;
  }
}

function isBefore(a: Planned, b: Planned): boolean {
  return a.at < b.at || (a.at === b.at && a.tie < b.tie);
}
