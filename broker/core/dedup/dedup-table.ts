import { noExtension, type WindowExtension } from '../topics/topic-dedup-window.ts';

export interface KnownId {
  readonly stream: number;
  readonly id: string;
  readonly offset: number;
  /** The end of this id's dedup window, in ms, without the extension of its topic. */
  readonly until: number;
}

/**
 * Maps dedup ids to offsets while their windows last. A full table evicts the oldest id. It holds a
 * partition's ids until the switch to `PackedDedupIds`, and a leader's uncommitted ones.
 */
export class DedupTable {
  readonly #known = new Map<string, KnownId>(); // oldest first
  readonly #max: number;
  readonly #extension: WindowExtension;

  constructor(max: number, extension = noExtension) {
    this.#max = max;
    this.#extension = extension;
  }

  get size(): number {
    return this.#known.size;
  }

  /**
   * The offset of the message with this dedup id in a queue or topic (`stream`), while its dedup
   * window lasts.
   */
  find(stream: number, id: string, now: number): number | undefined {
    const known = this.#known.get(`${stream}/${id}`);
    return known !== undefined && this.#endOf(known) > now ? known.offset : undefined;
  }

  /**
   * Remembers the dedup id of a message accepted at time `at`, and evicts ids that had expired by
   * then.
   */
  record({ stream, id, offset, until }: KnownId, at: number): void {
    const key = `${stream}/${id}`;
    this.#known.delete(key);
    this.#known.set(key, { stream, id, offset, until });
    this.forget((oldest) => this.#known.size > this.#max || this.#endOf(oldest) <= at);
  }

  /** Evicts the oldest dedup ids for as long as `isOver` holds. */
  forget(isOver: (oldest: KnownId) => boolean): void {
    for (const [key, known] of this.#known) {
      if (!isOver(known)) {
        return;
      }
      this.#known.delete(key);
    }
  }

  encode(): KnownId[] {
    return [...this.#known.values()];
  }

  restore(states: readonly KnownId[]): void {
    this.#known.clear();
    for (const state of states) {
      this.record(state, Number.NEGATIVE_INFINITY);
    }
  }

  #endOf({ stream, until }: KnownId): number {
    return until + this.#extension(stream);
  }
}
