import type { IDedupState } from '../../../proto/log-messages.ts';

interface Known {
  readonly stream: number;
  readonly id: string;
  readonly offset: number;
  /** The end of this id's dedup window, in ms. */
  readonly until: number;
}

/**
 * Maps dedup ids to offsets while their windows last. A full table evicts the oldest id. It is part of the replicated
 * state, so all replicas evict the same ids.
 */
export class DedupTable {
  readonly #known = new Map<string, Known>(); // oldest first
  readonly #max: number;

  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#known.size;
  }

  /** The offset of the message with this dedup id in a queue or topic (`stream`), while its dedup window lasts. */
  find(stream: number, id: string, now: number): number | undefined {
    const known = this.#known.get(keyOf(stream, id));
    return known !== undefined && known.until > now ? known.offset : undefined;
  }

  /** Remembers the dedup id of a message accepted at time `at`, and evicts ids that had expired by then. */
  record({ stream, id, offset, until }: Known, at: number): void {
    const key = keyOf(stream, id);
    this.#known.delete(key);
    this.#known.set(key, { stream, id, offset, until });
    this.forget((oldest) => this.#known.size > this.#max || oldest.until <= at);
  }

  /** Evicts the oldest dedup ids for as long as `isOver` holds. */
  forget(isOver: (oldest: Known) => boolean): void {
    for (const [key, known] of this.#known) {
      if (!isOver(known)) return;
      this.#known.delete(key);
    }
  }

  encode(): IDedupState[] {
    return [...this.#known.values()];
  }

  restore(states: readonly IDedupState[]): void {
    this.#known.clear();
    for (const state of states) {
      const [stream, id] = [state.stream ?? 0, state.id ?? ''];
      this.#known.set(keyOf(stream, id), { stream, id, offset: state.offset ?? 0, until: state.until ?? 0 });
    }
  }
}

function keyOf(stream: number, id: string): string {
  return `${stream}/${id}`;
}
