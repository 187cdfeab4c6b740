// How a queue with `keepAckedIds` remembers the dedup ids of acks from below feature level 12.
// These ids last as long as the history. A later ack keeps its ids in kept-results.ts.
//
// An ack moves the job's dedup id from `UniqueJobIds` to `KeptIds`, together with the log offset of
// the ack. Each replica has the same table, but its own start of history: a snapshot has none.
// The leader therefore checks at each send that it can still read the result (unique-jobs.ts).
// This check also lets the table drop stale ids in small steps, because a trim may end a million.
//
// Invariant: an id is not kept while an unfinished job holds it.
import { limits } from '../../../proto/limits.ts';
import type { IEarlyTrim, ISettled } from '../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { CheckpointBlocks } from '../packed/checkpoint-blocks.ts';
import type { TableBlock, TableRow } from '../packed/sorted-table.ts';
import { hashOf, IdHashTable, idIn } from './id-hash-table.ts';
import { senderIn } from './unique-job-ids.ts';

/** The first key under which a checkpoint stores blocks of kept ids: above queue ids. */
const firstPart = 2 ** 47;
/**
 * A row has a serial number, the offsets of the ack and of the message, three words of the id's
 * hash, 1 if the ack has a result, and three words of the sender's hash.
 */
const rowWidth = 10;
/** The width of a row below feature level 11, which has no sender. */
const firstWidth = 7;
const noSender = [0, 0, 0];
/**
 * The most ids that are dropped at once. These numbers and `keptIdsMax` are part of the stored
 * format, because all replicas must drop the same ids.
 */
const droppedMax = { atTrim: 4_096, forEachAck: 4, atLimit: 128 };

/** An acked job whose dedup id is kept. */
export interface AckedJob {
  readonly offset: number;
  readonly ackOffset: number;
  readonly hasResult: boolean;
  /** The job's user, as in `UniqueIdHolder`. Undefined if it was acked below feature level 11. */
  readonly sender: string | undefined;
}

function jobIn(row: TableRow): AckedJob {
  const sender = row.slice(firstWidth);
  return {
    ackOffset: row[1]!,
    offset: row[2]!,
    hasResult: row[6] === 1,
    sender: sender.some(Boolean) ? sender.join() : undefined,
  };
}

/**
 * Whether anybody can still read the end of an acked job, in a history that begins at an offset.
 * Once the message is gone, an ack is found only by its result (await-message-ends.ts).
 */
const isReadable = ({ offset, ackOffset, hasResult }: AckedJob, historyStart: number): boolean =>
  (hasResult ? ackOffset : offset) >= historyStart;

/** A trim that ended kept ids before the history's age limit. */
export interface KeptIdsCut {
  readonly at: number;
  /** The time that the history still covered. */
  readonly keptMs: number;
  readonly isLowOnSpace: boolean;
}

export const keptIdsCutOf = ({ at, keptMs, isLowOnSpace }: IEarlyTrim): KeptIdsCut => ({
  at: at ?? 0,
  keptMs: keptMs ?? 0,
  isLowOnSpace: isLowOnSpace ?? false,
});

/**
 * The kept ids of a partition's queues, in the order of their acks. Part of the replicated state.
 */
export class KeptIds extends CheckpointBlocks {
  count = 0;
  /** The tables by queue id. Invariant: none is empty. */
  readonly #tables = new Map<number, IdHashTable>();
  readonly #countMax: number;

  constructor(dirty: Set<number>, countMax: number = limits.keptIdsMax) {
    super(firstPart, rowWidth, dirty, firstWidth);
    this.#countMax = countMax;
  }

  get memoryBytes(): number {
    return sumOf([...this.#tables.values()], (table) => table.memoryBytes);
  }

  /** The acked job with a dedup id, unless its end has left a history that begins at an offset. */
  find(queue: number, id: string, historyStart: number): AckedJob | undefined {
    const row = this.#rowOf(queue, id);
    const job = row && jobIn(row);
    return job && isReadable(job, historyStart) ? job : undefined;
  }

  has(queue: number): boolean {
    return this.#tables.has(queue);
  }

  /** The queues whose oldest kept id ends if the history is trimmed below an offset. */
  queuesCutBy(below: number): number[] {
    const oldestOf = (queue: number) => jobIn(this.#tables.get(queue)!.firstFrom(0)!);
    return this.#queues().filter((queue) => !isReadable(oldestOf(queue), below));
  }

  /** Keeps the ids that an ack has freed. `freed` are rows of `UniqueJobIds`. */
  keep(freed: readonly TableRow[], ack: ISettled, ackOffset: number, trimmed: number): void {
    if (freed.length === 0) {
      return;
    }

    const queue = ack.group ?? 0;
    const table = this.#tables.get(queue) ?? this.#createTable(queue);
    const withResult = new Set(ack.results?.map(({ offset }) => offset));
    let serial = table.last?.[0] ?? 0;
    for (const row of freed) {
      const offset = row[0]!;
      const hasResult = Number(withResult.has(offset));
      const sender = ack.keepsOwners ? senderIn(row) : noSender;
      serial += 1;
      table.add([serial, ackOffset, offset, ...idIn(row), hasResult, ...sender]);
    }
    this.count += freed.length;

    this.#dropOldest(queue, freed.length * droppedMax.forEachAck, trimmed);
    while (this.count > this.#countMax) {
      this.#dropOldest(this.#largestQueue(), droppedMax.atLimit, Number.POSITIVE_INFINITY);
    }
  }

  /** Forgets an id, because another job holds it now. */
  forget(queue: number, id: string): void {
    const row = this.#rowOf(queue, id);
    if (row !== undefined) {
      this.#drop(queue, row);
    }
  }

  /** Forgets all ids of a queue. */
  clear(queue: number): void {
    const table = this.#tables.get(queue);
    this.count -= table?.count ?? 0;
    table?.clear();
    this.#tables.delete(queue);
  }

  /** Drops ids whose acks have left the history. Later acks and trims drop the rest. */
  trim(below: number): void {
    let left = droppedMax.atTrim;
    for (const queue of this.#queues()) {
      const newestAck = this.#tables.get(queue)!.last![1]!;
      if (newestAck < below) {
        this.clear(queue);
      } else {
        left -= this.#dropOldest(queue, left, below);
      }
    }
  }

  /** Builds the tables of a checkpoint. Call it once all blocks are loaded. */
  attach(): void {
    for (const [queue, blocks] of this.byGroup()) {
      this.count += this.#createTable(queue, blocks).count;
    }
  }

  #createTable(queue: number, blocks?: readonly TableBlock[]): IdHashTable {
    const table = new IdHashTable(rowWidth, this.observerOf(queue), blocks);
    this.#tables.set(queue, table);
    return table;
  }

  #rowOf(queue: number, id: string): TableRow | undefined {
    return this.#tables.get(queue)?.withId(hashOf(id))[0];
  }

  /** The queues with kept ids. They are sorted, because the map's order differs after a restart. */
  #queues(): number[] {
    return [...this.#tables.keys()].sort((a, b) => a - b);
  }

  #largestQueue(): number {
    const countOf = (queue: number) => this.#tables.get(queue)!.count;
    return this.#queues().reduce((a, b) => (countOf(b) > countOf(a) ? b : a));
  }

  /** Drops up to `max` ids that were acked below an offset. Returns their number. */
  #dropOldest(queue: number, max: number, below: number): number {
    for (let dropped = 0; dropped < max; dropped++) {
      const oldest = this.#tables.get(queue)?.firstFrom(0);
      if (oldest === undefined || oldest[1]! >= below) {
        return dropped;
      }
      this.#drop(queue, oldest);
    }
    return max;
  }

  #drop(queue: number, row: TableRow): void {
    const table = this.#tables.get(queue)!;
    table.remove(row);
    this.count -= 1;
    if (table.count === 0) {
      this.clear(queue);
    }
  }
}
