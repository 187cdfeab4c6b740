import { PartState } from '../../../../proto/log/protobuf-types.ts';
import { findBlock } from '../../../../proto/shared/binary-search.ts';
import { assert } from '../../assert.ts';
import type { StatePart } from '../../log/state-machine.ts';
import type { DeliveryGroup } from '../delivery-group.ts';
import { type StateTableKind, stateTableKinds } from '../group-state-tables.ts';
import { MessageStateTable } from '../message-state-table.ts';

/** The keys of these parts begin here. Other kinds of parts have higher or much lower keys. */
const firstPart = 2 ** 48;

export const isStateTablePart = (part: number): boolean =>
  part >= firstPart && part < 2 * firstPart;

type StoredSet = DeliveryGroup[StateTableKind];

/** A part of a checkpoint, with the rows of a set from offset `from` up to the next block. */
interface Block {
  readonly part: number;
  readonly from: number;
  /** The offset after the block's last row. */
  readonly until: number;
  readonly set: StoredSet;
  isChanged: boolean;
}

/**
 * Stores a group's large sets of requeued, scheduled and dead messages in blocks, so that a
 * checkpoint writes only the changed ones. The blocks are no part of the replicated state: each
 * replica cuts its own.
 */
export class StateTableBlocks {
  /** A set gets blocks from `splitFrom` rows on, and each has at most `rowsMax`. */
  sizes = { splitFrom: 4_096, rowsMax: 2_048 };
  readonly #byGroup = new Map<number, Partial<Record<StateTableKind, Block[]>>>();
  readonly #byPart = new Map<number, Block>();
  /**
   * The loaded parts of each group. Its first checkpoint replaces them all, because an interrupted
   * checkpoint at the same offset may have deleted any of them.
   */
  readonly #loaded = new Map<number, number[]>();
  /** The rows of the parts that are loaded and not taken yet. */
  readonly #untaken = new Map<number, Uint8Array>();
  readonly #dirty: Set<number>;
  #nextPart = firstPart;

  /** The keys of new and obsolete blocks are added to `dirty`, for the next checkpoint. */
  constructor(dirty: Set<number>) {
    this.#dirty = dirty;
  }

  /**
   * Renews the changed blocks of all changed groups. Call it before the parts of a checkpoint are
   * encoded.
   */
  prepare(groups: ReadonlyMap<number, DeliveryGroup>): void {
    for (const id of [...this.#dirty]) {
      for (const part of this.#loaded.get(id) ?? []) {
        this.#dirty.add(part);
      }
      this.#loaded.delete(id);
      const before = this.#byGroup.get(id);
      this.#byGroup.delete(id);
      for (const kind of stateTableKinds) {
        const blocks = this.#renew(groups.get(id)?.[kind], before?.[kind] ?? []);
        if (blocks.length > 0) {
          this.#byGroup.set(id, { ...this.#byGroup.get(id), [kind]: blocks });
        }
      }
    }
  }

  /** The keys of the parts that hold a set. Empty if the group's own part holds it. */
  partsOf(group: number, kind: StateTableKind): number[] {
    return this.#byGroup.get(group)?.[kind]?.map(({ part }) => part) ?? [];
  }

  /**
   * The part with this key, if it is a block. It has the rows of this moment, but encodes them when
   * its state is first read. So a checkpoint after a change of a million rows spreads that work
   * over its writes.
   */
  partOf(part: number): StatePart | undefined {
    const { set, from, until } = this.#byPart.get(part) ?? {};
    if (set === undefined) {
      return undefined;
    }
    const rows = set.copyOfRows(set.indexFrom(from!), set.indexFrom(until!));
    let state: Uint8Array | undefined;
    return {
      group: part,
      get state() {
        state ??= PartState.encode({ exceptions: rows.encode() }).finish();
        return state;
      },
    };
  }

  /** Loads a part. Call it for all of them before the groups are decoded. */
  restore(part: number, rows: Uint8Array): void {
    this.#untaken.set(part, rows);
    this.#nextPart = Math.max(this.#nextPart, part + 1);
  }

  /** Decodes a set of a group from its loaded parts. */
  take(group: number, parts: readonly number[]): MessageStateTable {
    this.#loaded.set(group, [...(this.#loaded.get(group) ?? []), ...parts]);
    const blocks = parts.map((part) => {
      const rows = this.#untaken.get(part);
      assert(rows !== undefined, `the checkpoint lacks part ${part} of group ${group}`);
      this.#untaken.delete(part);
      return rows;
    });
    return MessageStateTable.decode(...blocks);
  }

  /** Ends the loading. The next checkpoint deletes the parts that no group names. */
  endRestore(): void {
    for (const part of this.#untaken.keys()) {
      this.#dirty.add(part);
    }
    this.#untaken.clear();
  }

  #renew(set: StoredSet | undefined, before: readonly Block[]): Block[] {
    // A set that became empty was replaced by another object.
    const isSame = set !== undefined && before[0]?.set === set;
    if (!isSame) {
      for (const block of before) {
        this.#drop(block);
      }
    }
    if (!isSame && (set === undefined || set.count < this.sizes.splitFrom)) {
      return [];
    }
    const blocks = isSame ? this.#renewChanged(set, before) : this.#cut(set, 0, set.count);
    set.watch(
      blocks.length === 0 ? undefined : (offset) => (blockOf(blocks, offset).isChanged = true),
    );
    return blocks;
  }

  /** Keeps the unchanged blocks, and cuts the rows between them anew. */
  #renewChanged(set: StoredSet, before: readonly Block[]): Block[] {
    const blocks: Block[] = [];
    let row = 0;
    for (const block of before) {
      if (block.isChanged) {
        this.#drop(block);
        continue;
      }
      blocks.push(...this.#cut(set, row, set.indexFrom(block.from)), block);
      row = set.indexFrom(block.until);
    }
    return [...blocks, ...this.#cut(set, row, set.count)];
  }

  /** Cuts the rows from index `start` up to `end` into new blocks of equal size. */
  #cut(set: StoredSet, start: number, end: number): Block[] {
    const blocks: Block[] = [];
    const rows = Math.ceil((end - start) / Math.ceil((end - start) / this.sizes.rowsMax));
    for (let row = start; row < end; row += rows) {
      const until = set.offsetAt(Math.min(row + rows, end) - 1) + 1;
      const block = {
        part: this.#nextPart++,
        from: set.offsetAt(row),
        until,
        set,
        isChanged: false,
      };
      this.#byPart.set(block.part, block);
      this.#dirty.add(block.part);
      blocks.push(block);
    }
    return blocks;
  }

  #drop({ part }: Block): void {
    this.#byPart.delete(part);
    this.#dirty.add(part);
  }
}

/** The last block that begins at or before an offset, or else the first one. */
function blockOf(blocks: readonly Block[], offset: number): Block {
  return blocks[findBlock(blocks.length, (index) => blocks[index]!.from <= offset)]!;
}
