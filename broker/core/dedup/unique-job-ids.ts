import type { IMessage, IRevivedJob } from '../../../proto/log/protobuf-types.ts';
import { CheckpointBlocks } from '../packed/checkpoint-blocks.ts';
import type { BlockObserver, TableBlock, TableRow } from '../packed/sorted-table.ts';
import { hashOf, IdHashTable, idIn } from './id-hash-table.ts';
import { IdPrefixFilter } from './id-prefix-filter.ts';

/**
 * The first key under which a checkpoint stores blocks of unique ids: above queue ids, and below
 * packed dedup ids.
 */
const firstPart = 2 ** 49;
const rowWidth = 9;

/** A ready, leased or scheduled message that has a unique id. */
export interface UniqueIdHolder {
  readonly offset: number;
  /** The offset after the previous message of the queue. */
  readonly from: number;
  readonly size: number;
  /** Identifies the user who sent the message. Compare it with `senderOf`. */
  readonly sender: string;
}

/** The user whose job a message is. A repaired job stays with the user who sent the original. */
export const jobOwnerOf = ({ jobOwner, publishedBy }: IMessage): string =>
  jobOwner || publishedBy || '';

export const senderOf = (message: IMessage): string => hashOf(jobOwnerOf(message)).join();

/** The three words of the sender's hash in a row of `UniqueJobIds`. */
export const senderIn = (row: TableRow): TableRow => row.slice(6);

const holderIn = (row: TableRow): UniqueIdHolder => ({
  offset: row[0]!,
  from: row[0]! - row[1]!,
  size: row[2]!,
  sender: senderIn(row).join(),
});

/**
 * The dedup ids of the live messages of one queue with `dedupUntil: 'end'`. Part of the replicated
 * state. An id has two holders only if a replacement found the earlier one leased. The replacement
 * waits for the end of that lease.
 */
export class UniqueJobIds {
  /** The messages that were unblocked by the last entry that ended messages of this queue. */
  unblocked: number[] = [];
  readonly prefixes: IdPrefixFilter;
  /**
   * Rows of offset, distance to `from`, size, three words of the id's hash, and three of the
   * sender's.
   */
  readonly #rows: IdHashTable;
  /** The rows of the freed ids, while `freedBy` runs. */
  #freed: TableRow[] | undefined;
  /**
   * A holder below this offset may be older than a finished job with its id. Checkpoints do not
   * have this number, so it covers all holders that were loaded from one.
   */
  #newestFrom: number;

  constructor(observer: BlockObserver, blocks?: readonly TableBlock[]) {
    this.#rows = new IdHashTable(rowWidth, observer, blocks);
    this.prefixes = new IdPrefixFilter(this.#rows.keys());
    this.#newestFrom = (this.#rows.last?.[0] ?? -1) + 1;
  }

  get count(): number {
    return this.#rows.count;
  }

  get memoryBytes(): number {
    return this.#rows.memoryBytes + this.prefixes.memoryBytes;
  }

  get(offset: number): UniqueIdHolder | undefined {
    const row = this.#rows.get(offset);
    return row && holderIn(row);
  }

  /** The offset of the first message with an id, at or after this offset. */
  firstFrom(offset: number): number | undefined {
    return this.#rows.firstFrom(offset)?.[0];
  }

  /** The messages that hold an id, oldest first. */
  holdersOf(id: string): UniqueIdHolder[] {
    return this.holdersOfHash(hashOf(id));
  }

  holdersOfHash(idHash: TableRow): UniqueIdHolder[] {
    return this.#rows.withId(idHash).map(holderIn);
  }

  /** The hash of the id that the message at this offset holds. */
  idHashAt(offset: number): TableRow | undefined {
    const row = this.#rows.get(offset);
    return row && idIn(row);
  }

  /**
   * The offset of the earlier message with the same id, if the message at this offset must wait for
   * one.
   */
  blockerOf(offset: number): number | undefined {
    const row = this.#rows.get(offset);
    const first = row && this.#rows.withId(idIn(row))[0]![0];
    return first === offset ? undefined : first;
  }

  /**
   * The offset of the later message that holds the id of the message at this offset, if there is
   * one.
   */
  successorOf(offset: number): number | undefined {
    const row = this.#rows.get(offset);
    const last = row && this.#rows.withId(idIn(row)).at(-1)![0];
    return last === offset ? undefined : last;
  }

  /** Whether the log is known to have no later message with the id of the holder at this offset. */
  isSurelyNewest(offset: number): boolean {
    return offset >= this.#newestFrom;
  }

  add({ offset, from, size }: Omit<UniqueIdHolder, 'sender'>, message: IMessage): void {
    const id = hashOf(message.dedupId);
    this.#rows.add([offset, offset - from, size, ...id, ...hashOf(jobOwnerOf(message))]);
    this.prefixes.add(offset, message.dedupId ?? '');
  }

  /** Gives a redriven dead letter its id back. */
  revive(offset: number, size: number, job: IRevivedJob): void {
    this.add({ offset, from: offset, size }, job);
    this.#newestFrom = Math.max(this.#newestFrom, offset + 1);
  }

  /** Frees the ids of the messages at offsets [from, to). */
  end(from: number, to: number): void {
    for (
      let row = this.#rows.firstFrom(from);
      row !== undefined && row[0]! < to;
      row = this.#rows.firstFrom(from)
    ) {
      this.#rows.remove(row);
      this.prefixes.remove(row[0]!);
      const [next] = this.#rows.withId(idIn(row));
      if (next === undefined) {
        this.#freed?.push(row);
      } else if (next[0]! > row[0]!) {
        this.unblocked.push(next[0]!);
      } else {
        this.#newestFrom = Math.max(this.#newestFrom, next[0]! + 1);
      }
    }
  }

  /** Runs a change, and returns the row of the last holder of each id that it has freed. */
  freedBy(change: () => void): TableRow[] {
    const freed: TableRow[] = [];
    this.#freed = freed;
    change();
    this.#freed = undefined;
    return freed;
  }

  clear(): void {
    this.#rows.clear();
    this.prefixes.clear();
  }
}

interface IdsOwner {
  readonly id: number;
  uniqueJobIds: UniqueJobIds | undefined;
}

/** Manages the unique ids of a partition's queues, and their blocks in checkpoints. */
export class UniqueIdTables extends CheckpointBlocks {
  constructor(dirty: Set<number>) {
    super(firstPart, rowWidth, dirty);
  }

  /** The ids of a queue. The table is created at its first use. */
  of(owner: IdsOwner): UniqueJobIds {
    owner.uniqueJobIds ??= new UniqueJobIds(this.observerOf(owner.id));
    return owner.uniqueJobIds;
  }

  /** Gives restored queues their ids. Call it once all blocks are loaded. */
  attach(owners: ReadonlyMap<number, IdsOwner>): void {
    for (const [id, blocks] of this.byGroup()) {
      owners.get(id)!.uniqueJobIds = new UniqueJobIds(this.observerOf(id), blocks);
    }
  }
}
