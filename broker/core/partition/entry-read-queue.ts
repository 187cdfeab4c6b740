import { Entry, type IEntry } from '../../../proto/log/protobuf-types.ts';
import type { InputOf } from './input-and-effect-types.ts';

export interface EntryRead<T> {
  /** The offsets of the entries, ascending. There must be at least one. */
  readonly offsets: readonly number[];
  /** Takes from an entry what the caller needs, so that no payload stays in memory. */
  readonly pick: (entry: IEntry) => T;
  /** Gets the picked values by offset. An entry that was pruned meanwhile is missing. */
  readonly done: (found: ReadonlyMap<number, T>) => void;
  /** Runs instead of `done` if leadership is lost. */
  readonly aborted?: () => void;
}

interface OpenRead<T = unknown> extends EntryRead<T> {
  offsets: readonly number[];
  readonly found: Map<number, T>;
}

/**
 * Reads committed entries for decisions that need more than the partition state knows. Each group
 * has one read at a time.
 */
export class EntryReadQueue {
  readonly #ask: (group: number, offsets: readonly number[]) => void;
  /** The reads of each group, in order. The first one runs. */
  readonly #open = new Map<number, OpenRead[]>();

  constructor(ask: (group: number, offsets: readonly number[]) => void) {
    this.#ask = ask;
  }

  read<T>(group: number, read: EntryRead<T>): void {
    const reads = this.#open.getOrInsert(group, []);
    reads.push({ ...read, found: new Map() } as OpenRead);
    if (reads.length === 1) {
      this.#ask(group, read.offsets);
    }
  }

  /** Takes the rows of a read. They may be only the first of the requested ones. */
  rowsRead({ group, rows }: InputOf<'rowsRead'>): void {
    const reads = this.#open.get(group)!;
    const read = reads[0]!;
    for (const { offset, bytes } of rows) {
      read.found.set(offset, read.pick(Entry.decode(bytes)));
    }
    const readUntil = rows.at(-1)?.offset ?? Number.POSITIVE_INFINITY;
    read.offsets = read.offsets.filter((offset) => offset > readUntil);
    const isDone = read.offsets.length === 0;
    if (isDone) {
      reads.shift();
    }
    if (reads.length > 0) {
      this.#ask(group, reads[0]!.offsets);
    } else {
      this.#open.delete(group);
    }
    if (isDone) {
      read.done(read.found);
    }
  }

  stepDown(): void {
    for (const reads of this.#open.values()) {
      for (const { aborted } of reads) {
        aborted?.();
      }
    }
    this.#open.clear();
  }
}
