import type { IMessage } from '../../../proto/log/log-messages.ts';
import type { SipKey } from '../dispatch/sip-hash.ts';
import { GroupBlocks } from '../groups/group-blocks.ts';
import {
  type BlockObserver,
  SortedTable,
  sortPositions,
  type TableBlock,
  type TableRow,
} from '../packed/sorted-table.ts';
import { hashId } from './packed-dedup-ids.ts';

/**
 * The first key under which a checkpoint stores blocks of unique ids: above queue ids, and below
 * packed dedup ids.
 */
const firstPart = 2 ** 49;
const rowWidth = 9;

/**
 * The keys of the hash, which are part of the stored format. They need no secrecy: a sender gains
 * nothing from an id that collides with another, because that sender may also use the other id
 * itself.
 */
const keys: readonly SipKey[] = [
  { k0: [1, 2], k1: [3, 4] },
  { k0: [5, 6], k1: [7, 8] },
];
const hashOf = (text: string | null | undefined): TableRow => hashId(keys, 0, text ?? '');

/** A ready, leased or scheduled message that has a unique id. */
export interface UniqueIdHolder {
  readonly offset: number;
  /** The offset after the previous message of the queue. */
  readonly from: number;
  readonly size: number;
  /** Identifies the user who sent the message. Compare it with `senderOf`. */
  readonly sender: string;
}

/** The user whose job a message is. A corrected job stays with the user who sent the original. */
export const jobOwnerOf = ({ jobOwner, publishedBy }: IMessage): string =>
  jobOwner || publishedBy || '';

export const senderOf = (message: IMessage): string => hashOf(jobOwnerOf(message)).join();

const idIn = (row: TableRow): TableRow => row.slice(3, 6);
const holderIn = (row: TableRow): UniqueIdHolder => ({
  offset: row[0]!,
  from: row[0]! - row[1]!,
  size: row[2]!,
  sender: row.slice(6).join(),
});

/**
 * The dedup ids of the live messages of one queue with `dedupUntil: 'end'`. Part of the replicated
 * state. An id has two holders only if a replacement found the earlier one leased. The replacement
 * waits for the end of that lease.
 */
export class UniqueIds {
  /** The messages whose turn came with the last entry that ended messages of this queue. */
  unblocked: number[] = [];
  /**
   * Rows of offset, distance to `from`, size, three words of the id's hash, and three of the
   * sender's.
   */
  readonly #rows: SortedTable;
  /** The first word of the id's hash, and the offset. It is rebuilt at a start. */
  readonly #byId = new SortedTable(2);

  constructor(observer: BlockObserver, blocks?: readonly TableBlock[]) {
    this.#rows = new SortedTable(rowWidth, 1, observer);
    if (blocks === undefined) {
      return;
    }
    this.#rows.restore(blocks);
    const hashes = this.#rows.column(3);
    const positions = new Uint32Array(this.count).map((_, index) => index);
    this.#byId.load(sortPositions(positions, hashes), hashes, this.#rows.column(0));
  }

  get count(): number {
    return this.#rows.count;
  }

  get memoryBytes(): number {
    return this.#rows.memoryBytes + this.#byId.memoryBytes;
  }

  get(offset: number): UniqueIdHolder | undefined {
    const row = this.#rows.get([offset]);
    return row && holderIn(row);
  }

  /** The offset of the first message with an id, at or after this offset. */
  firstFrom(offset: number): number | undefined {
    return this.#rows.first([offset])?.[0];
  }

  /** The messages that hold an id, oldest first. */
  holdersOf(id: string): UniqueIdHolder[] {
    return this.#rowsOf(hashOf(id)).map(holderIn);
  }

  /**
   * The offset of the earlier message with the same id, if the message at this offset must wait for
   * one.
   */
  blockerOf(offset: number): number | undefined {
    const row = this.#rows.get([offset]);
    const first = row && this.#rowsOf(idIn(row))[0]![0];
    return first === offset ? undefined : first;
  }

  /**
   * The offset of the later message that holds the id of the message at this offset, if there is
   * one.
   */
  successorOf(offset: number): number | undefined {
    const row = this.#rows.get([offset]);
    const last = row && this.#rowsOf(idIn(row)).at(-1)![0];
    return last === offset ? undefined : last;
  }

  add({ offset, from, size }: Omit<UniqueIdHolder, 'sender'>, message: IMessage): void {
    const id = hashOf(message.dedupId);
    this.#rows.set([offset, offset - from, size, ...id, ...hashOf(jobOwnerOf(message))]);
    this.#byId.set([id[0]!, offset]);
  }

  /** Frees the ids of the messages at offsets [from, to). */
  end(from: number, to: number): void {
    for (
      let row = this.#rows.first([from]);
      row !== undefined && row[0]! < to;
      row = this.#rows.first([from])
    ) {
      this.#rows.remove(row);
      this.#byId.remove([row[3]!, row[0]!]);
      const [next] = this.#rowsOf(idIn(row));
      if (next !== undefined && next[0]! > row[0]!) {
        this.unblocked.push(next[0]!);
      }
    }
  }

  clear(): void {
    this.#rows.clear();
    this.#byId.clear();
  }

  #rowsOf(id: TableRow): TableRow[] {
    const rows: TableRow[] = [];
    for (const [word, offset] of this.#byId.from([id[0]!])) {
      if (word !== id[0]) {
        break;
      }
      const row = this.#rows.get([offset!])!;
      if (row[4] === id[1] && row[5] === id[2]) {
        rows.push(row);
      }
    }
    return rows;
  }
}

interface IdsOwner {
  readonly id: number;
  uniqueIds: UniqueIds | undefined;
}

/** Manages the unique ids of a partition's queues, and their blocks in checkpoints. */
export class UniqueIdTables extends GroupBlocks {
  constructor(dirty: Set<number>) {
    super(firstPart, rowWidth, dirty);
  }

  /** The ids of a queue. The table is created at its first use. */
  of(owner: IdsOwner): UniqueIds {
    owner.uniqueIds ??= new UniqueIds(this.observerOf(owner.id));
    return owner.uniqueIds;
  }

  /** Gives restored queues their ids. Call it once all blocks are loaded. */
  attach(owners: ReadonlyMap<number, IdsOwner>): void {
    for (const [id, blocks] of this.byGroup()) {
      owners.get(id)!.uniqueIds = new UniqueIds(this.observerOf(id), blocks);
    }
  }
}
