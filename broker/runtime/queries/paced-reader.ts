import { setImmediate as nextTurn } from 'node:timers/promises';
import { Entry, type IEntry } from '../../../proto/log/log-messages.ts';
import type { QuerySource } from './query-source.ts';

/** Long work lets the node's other work run after this time. */
const turnMs = 4;
const readAtOnce = { rows: 200, bytes: 1024 * 1024 };

/** The turn that all paced work of the node waits for. Queries of many partitions must not add up to one long turn. */
let lastTurn: Promise<void> = Promise.resolve();

/** Splits long work into short turns of the event loop. */
export class Pace {
  #begun = Number.NEGATIVE_INFINITY;

  /** Waits for another turn if this one has lasted long enough. */
  async giveWay(): Promise<void> {
    if (performance.now() - this.#begun < turnMs) return;
    lastTurn = lastTurn.then(() => nextTurn());
    await lastTurn;
    this.#begun = performance.now();
  }
}

/** Reads log entries in short turns, until it has read its allowance of bytes. */
export class PacedReader extends Pace {
  readonly #source: QuerySource;
  #bytesLeft: number;

  constructor(source: QuerySource, bytesMax: number) {
    super();
    this.#source = source;
    this.#bytesLeft = bytesMax;
  }

  get isUsedUp(): boolean {
    return this.#bytesLeft <= 0;
  }

  /** Yields the entries at these offsets in ascending order, and skips missing ones. */
  async *entries(offsets: readonly number[]): AsyncGenerator<{ readonly offset: number; readonly entry: IEntry }> {
    const { storage, partition } = this.#source;
    let left = offsets.toSorted((a, b) => a - b);
    while (left.length > 0 && !this.isUsedUp) {
      const rows = await storage.readOffsets(partition, left, readAtOnce);
      for (const { offset, bytes } of rows) {
        this.#bytesLeft -= bytes.length;
        await this.giveWay();
        yield { offset, entry: Entry.decode(bytes) };
      }
      const last = rows.at(-1)?.offset ?? Number.POSITIVE_INFINITY;
      left = left.filter((offset) => offset > last);
    }
  }
}
