import type { IOrderBlock } from '../../../proto/log/protobuf-types.ts';
import { type BlockObserver, TableBlock } from './sorted-table.ts';

/**
 * The blocks of one kind of table that a partition's groups have. A checkpoint writes only the
 * changed ones.
 */
export class CheckpointBlocks {
  /** The number of blocks ever created. It gives each block a unique key in checkpoints. */
  created = 0;
  readonly parts = new Map<number, { readonly group: number; readonly block: TableBlock }>();
  readonly #firstPart: number;
  readonly #rowWidth: number;
  readonly #firstWidth: number;
  readonly #dirty: Set<number>;

  /**
   * Blocks get keys from `firstPart` on. The keys of changed blocks are added to `dirty`, for the
   * next checkpoint. `firstWidth` is the width of the rows in old checkpoints.
   */
  constructor(firstPart: number, rowWidth: number, dirty: Set<number>, firstWidth = rowWidth) {
    this.#firstPart = firstPart;
    this.#rowWidth = rowWidth;
    this.#firstWidth = firstWidth;
    this.#dirty = dirty;
  }

  encode(part: number): IOrderBlock | undefined {
    const found = this.parts.get(part);
    return found && { group: found.group, rows: found.block.encode(this.#firstWidth) };
  }

  /** Loads one block. `part` is its key in the checkpoint. */
  restore(part: number, { group, rows }: IOrderBlock): void {
    const block = TableBlock.decode(rows!, this.#rowWidth, this.#firstWidth);
    block.part = part;
    this.parts.set(part, { group: group ?? 0, block });
  }

  /** Yields the id and the blocks of each group that has any. */
  protected *byGroup(): Generator<[group: number, blocks: TableBlock[]]> {
    for (const [group, parts] of Map.groupBy(this.parts.values(), (part) => part.group)) {
      yield [group, parts.map(({ block }) => block)];
    }
  }

  protected observerOf(group: number): BlockObserver {
    const changed = (block: TableBlock) => {
      if (block.part === 0) {
        block.part = this.#firstPart + this.created++;
        this.parts.set(block.part, { group, block });
      }
      this.#dirty.add(block.part);
    };
    const removed = ({ part }: TableBlock) => {
      if (this.parts.delete(part)) {
        this.#dirty.add(part);
      }
    };
    return { changed, removed };
  }
}
