// The windows of keys as a leader hands them over. They are packed, because a node that stops may
// hand over 100,000 in each of its partitions at once.
import { VarintReader, VarintWriter } from '../../packed/varint.ts';

export interface HandedOverWindow {
  /** The hash of the key. */
  readonly key: number;
  /** Flat pairs of time and count, oldest first. */
  readonly pairs: readonly number[];
}

export function encodeKeyWindows(windows: Iterable<HandedOverWindow>): Uint8Array {
  const writer = new VarintWriter();
  for (const { key, pairs } of windows) {
    for (const value of [key, pairs.length, ...pairs]) {
      writer.write(value);
    }
  }
  return writer.finish();
}

export function* decodeKeyWindows(slices: readonly Uint8Array[]): Generator<HandedOverWindow> {
  for (const slice of slices) {
    const reader = new VarintReader(slice);
    while (!reader.done) {
      const key = reader.read();
      yield { key, pairs: Array.from({ length: reader.read() }, () => reader.read()) };
    }
  }
}
