import { countBefore } from '../../../proto/shared/binary-search.ts';
import { hashOf, IdHashTable, noId } from '../dedup/id-hash-table.ts';
import type { BlockObserver, TableBlock, TableRow } from '../packed/sorted-table.ts';

/** The position of each value in a row. `id` and `sender` are hashes of three words. */
export const resultColumns = {
  serial: 0,
  ackOffset: 1,
  offset: 2,
  id: 3,
  keepsId: 6,
  ackedAt: 7,
  sentAt: 8,
  bytes: 9,
  sender: 10,
} as const;
export const resultRowWidth = 13;

/** An acked job with a result or a kept id. The entry of its ack has all other facts. */
export interface KeptResult {
  /** The position of the job among the acks of its queue. */
  readonly serial: number;
  readonly offset: number;
  readonly ackOffset: number;
  /** The date of the ack, or that of the previous one if the clock has gone back. */
  readonly ackedAt: number;
  readonly sentAt: number;
  /** The size of the ack's entry if this is the last job of that entry. Otherwise 0. */
  readonly bytes: number;
  /** The job's user, as in `UniqueIdHolder`. Undefined unless the ack has kept the job's id. */
  readonly sender: string | undefined;
}

/** A job to add. `id` is the hash of its dedup id, and `sender` is set if the ack keeps that id. */
export interface NewResult extends Omit<KeptResult, 'serial' | 'sender'> {
  readonly id: TableRow | undefined;
  readonly sender: TableRow | undefined;
}

const resultIn = (row: TableRow): KeptResult => ({
  serial: row[resultColumns.serial]!,
  offset: row[resultColumns.offset]!,
  ackOffset: row[resultColumns.ackOffset]!,
  ackedAt: row[resultColumns.ackedAt]!,
  sentAt: row[resultColumns.sentAt]!,
  bytes: row[resultColumns.bytes]!,
  sender: row[resultColumns.keepsId] ? row.slice(resultColumns.sender).join() : undefined,
});

/**
 * The kept results of one queue, in the order of their acks. Only the oldest one is ever removed,
 * so the serial numbers have no gaps. Invariant: at most one row has each dedup id.
 */
export class QueueResults {
  /** The size of the entries that hold these results. */
  bytes = 0;
  readonly #rows: IdHashTable;
  #oldest: KeptResult | undefined;

  constructor(observer: BlockObserver, blocks?: readonly TableBlock[]) {
    this.#rows = new IdHashTable(resultRowWidth, observer, blocks);
    this.bytes = this.column('bytes').reduce((sum, bytes) => sum + bytes, 0);
    const first = this.#rows.firstFrom(0);
    this.#oldest = first && resultIn(first);
  }

  get count(): number {
    return this.#rows.count;
  }

  get memoryBytes(): number {
    return this.#rows.memoryBytes;
  }

  get oldest(): KeptResult | undefined {
    return this.#oldest;
  }

  get(serial: number): KeptResult | undefined {
    const row = this.#rows.get(serial);
    return row && resultIn(row);
  }

  /** The job with a dedup id, unless a later message of the queue has had that id. */
  withId(id: string): KeptResult | undefined {
    const [row] = this.#rows.hasIds ? this.#rows.withId(hashOf(id)) : [];
    return row && resultIn(row);
  }

  /** The number of jobs that were acked at or before a date. */
  countAckedBy(date: number): number {
    const first = this.#oldest?.serial ?? 0;
    return countBefore(this.count, (index) => this.get(first + index)!.ackedAt <= date);
  }

  column(name: keyof typeof resultColumns): Float64Array {
    return this.#rows.column(resultColumns[name]);
  }

  /** Adds the newest result. Returns its serial number. */
  add({ offset, ackOffset, ackedAt, sentAt, bytes, id, sender }: NewResult): number {
    const last = this.#rows.last;
    const serial = (last?.[resultColumns.serial] ?? 0) + 1;
    const date = Math.max(ackedAt, last?.[resultColumns.ackedAt] ?? 0);
    const hasId = id !== undefined && this.#takeId(id, offset);

    const row = [serial, ackOffset, offset, ...(hasId ? id : noId)];
    row.push(Number(sender !== undefined), date, sentAt, bytes, ...(sender ?? noId));
    this.#rows.add(row);
    this.bytes += bytes;
    this.#oldest ??= resultIn(row);
    return serial;
  }

  /** Takes a dedup id from its job, because another message has it now. The result stays. */
  forgetId(id: string): void {
    if (this.#rows.hasIds) {
      this.#takeId(hashOf(id), Number.POSITIVE_INFINITY);
    }
  }

  removeOldest(): void {
    const { serial, bytes } = this.#oldest!;
    this.#rows.remove(this.#rows.get(serial)!);
    this.bytes -= bytes;
    this.#oldest = this.get(serial + 1);
    if (this.#oldest === undefined) {
      this.#rows.clear();
    }
  }

  /** Frees an id for the message at an offset. Returns false if a later message has it. */
  #takeId(id: TableRow, offset: number): boolean {
    const [row] = this.#rows.withId(id);
    if (row === undefined) {
      return true;
    }
    if (row[resultColumns.offset]! > offset) {
      return false;
    }

    this.#rows.removeId(row);
    return true;
  }
}
