import { fail } from '../assert.ts';
import { VarintReader, VarintWriter } from './varint.ts';

/** Packs ascending offsets as varint deltas, the format of an index block. */
export function packOffsets(offsets: ArrayLike<number>): Uint8Array {
  const writer = new VarintWriter(offsets.length * 2);
  let previous = -1;
  for (let index = 0; index < offsets.length; index++) {
    const offset = offsets[index]!;
    if (!Number.isSafeInteger(offset) || offset <= previous) {
      fail(`offset ${offset} does not ascend from ${previous}`);
    }
    writer.write(offset - previous - 1);
    previous = offset;
  }
  return writer.finish();
}

/** Decodes varint deltas into ascending message offsets, and skips the offsets below `from`. */
export function unpackOffsets(bytes: Uint8Array, { from = 0 } = {}): number[] {
  const reader = new VarintReader(bytes);
  const offsets: number[] = [];
  let offset = -1;
  while (!reader.done) {
    offset += reader.read() + 1;
    if (offset >= from) {
      offsets.push(offset);
    }
  }
  return offsets;
}
