import { crc32 } from 'node:zlib';
import { countBefore } from '../proto/shared/binary-search.ts';
import { sumOf } from '../proto/shared/sum.ts';
import { entryMismatch, rowChecksum, type StoredChecksum } from './row-checksum.ts';
import { type AppendBatch, type LogRow, StorageError } from './storage-adapter.ts';

/**
 * One row of the log table: neighbouring entries of one partition and leader epoch. It holds as
 * many as fill a database page, or a single larger entry. Commits, sequential reads and pruning are
 * several times cheaper than with one row per entry, and reading one entry still costs one page.
 * Offsets ascend. Pruning rewrites a segment that keeps some entries, which leaves gaps.
 *
 * `heads` has 20 bytes per entry, little-endian: u32 offset − firstOffset, u32 body length, u32
 * crc, f64 stream. `bodies` has the concatenated bodies. They are separate columns, so a scan of
 * the heads reads no body.
 */
export interface LogSegment extends SegmentHeads {
  readonly bodies: Uint8Array;
}

export interface SegmentHeads {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly leaderEpoch: number;
  readonly heads: Uint8Array;
}

/**
 * The entry headers of a stored log segment, read without the bodies. `headsCrc` is their stored
 * checksum.
 */
export interface StoredHeads extends SegmentHeads {
  readonly partition: number;
  readonly headsCrc: StoredChecksum;
}

export interface StoredSegment extends LogSegment, StoredHeads {}

/**
 * The largest segment that fits into a page of 4,096 bytes with its row header, without overflow
 * pages.
 */
const segmentBytesMax = 4000;
const headBytes = 20;
/** The byte positions of the fields in an entry's head. `step` is its offset − firstOffset. */
const headFields = { step: 0, length: 4, crc: 8, stream: 12 } as const;
const stepMax = 2 ** 32 - 1;
const fillBytesMin = 1024;

/** The checksum of a segment without its bodies. Each body has its own checksum. */
export function headsChecksum(partition: number, segment: SegmentHeads): number {
  const { firstOffset, lastOffset, leaderEpoch, heads } = segment;
  return rowChecksum([partition, firstOffset, lastOffset, leaderEpoch], heads);
}

/** The size of a segment with its bodies, as far as its heads tell. Accepts damaged heads. */
export function segmentBytesOf({ heads }: SegmentHeads): number {
  const view = new DataView(heads.buffer, heads.byteOffset, heads.byteLength);
  let bytes = heads.length;
  for (let at = 0; at + headBytes <= heads.length; at += headBytes) {
    bytes += view.getUint32(at + headFields.length, true);
  }
  return bytes;
}

/** Splits a batch into segments and writes their bytes into `target` at `position`. */
export function packBatchSegments(
  batch: AppendBatch,
  target: Uint8Array,
  position: number,
): LogSegment[] {
  const { baseOffset, leaderEpoch, streams, crcs, entries } = batch;
  const columns = {
    streams,
    crcs,
    entries,
    offsetAt: (i: number) => baseOffset + i,
    epochAt: () => leaderEpoch,
  };
  return packSegments(columns, target, position);
}

/** Packs ascending rows into segments. The rows may have gaps and different epochs. */
export function packRows(rows: readonly LogRow[]): LogSegment[] {
  const entries = rows.map(({ bytes }) => bytes);
  const columns: Columns = {
    streams: rows.map(({ stream }) => stream),
    crcs: rows.map(({ crc }) => crc),
    entries,
    offsetAt: (i) => rows[i]!.offset,
    epochAt: (i) => rows[i]!.leaderEpoch,
  };
  return packSegments(columns, new Uint8Array(packedSize(entries)), 0);
}

/**
 * Indexed access to a log segment's entry headers. Throws `corrupt` if its checksum or its lengths
 * are wrong.
 */
export class SegmentHeadsReader {
  readonly partition: number;
  readonly count: number;
  readonly leaderEpoch: number;
  protected readonly view: DataView;
  readonly #firstOffset: number;

  constructor(stored: StoredHeads) {
    const { partition, firstOffset, lastOffset, leaderEpoch, heads, headsCrc } = stored;
    if (headsCrc !== null && headsChecksum(partition, stored) !== headsCrc) {
      throw damaged(stored);
    }

    this.partition = partition;
    this.count = heads.length / headBytes;
    this.leaderEpoch = leaderEpoch;
    this.view = new DataView(heads.buffer, heads.byteOffset, heads.byteLength);
    this.#firstOffset = firstOffset;

    const hasWholeHeads = Number.isInteger(this.count) && this.count > 0;
    if (!hasWholeHeads || this.offsetAt(this.count - 1) !== lastOffset) {
      throw damaged(stored);
    }
  }

  offsetAt(i: number): number {
    return this.#firstOffset + this.view.getUint32(i * headBytes + headFields.step, true);
  }

  streamAt(i: number): number {
    return this.view.getFloat64(i * headBytes + headFields.stream, true);
  }

  crcAt(i: number): number {
    return this.view.getUint32(i * headBytes + headFields.crc, true);
  }

  lengthAt(i: number): number {
    return this.view.getUint32(i * headBytes + headFields.length, true);
  }

  /** Index of the first entry at or above `offset`. */
  indexOf(offset: number): number {
    return countBefore(this.count, (index) => this.offsetAt(index) < offset);
  }
}

export class SegmentReader extends SegmentHeadsReader {
  readonly #bodies: Uint8Array;
  /**
   * The byte position of each entry's body in the log segment, followed by the end of the last
   * body.
   */
  readonly #starts: Uint32Array;

  constructor(segment: StoredSegment) {
    super(segment);
    this.#bodies = segment.bodies;

    this.#starts = new Uint32Array(this.count + 1);
    for (let i = 0; i < this.count; i++) {
      this.#starts[i + 1] = this.#starts[i]! + this.lengthAt(i);
    }

    if (this.#starts[this.count] !== segment.bodies.length) {
      throw damaged(segment);
    }
  }

  /** Returns entry `i`. Throws `corrupt` if its bytes do not match their checksum. */
  verifiedRow(i: number): LogRow {
    const row = this.row(i);
    if (crc32(row.bytes) !== row.crc) {
      throw entryMismatch(this.partition, row.offset);
    }
    return row;
  }

  row(i: number): LogRow {
    return {
      offset: this.offsetAt(i),
      leaderEpoch: this.leaderEpoch,
      stream: this.streamAt(i),
      crc: this.crcAt(i),
      bytes: this.#bodies.subarray(this.#starts[i]!, this.#starts[i + 1]!),
    };
  }
}

interface Columns extends Pick<AppendBatch, 'streams' | 'crcs' | 'entries'> {
  offsetAt(i: number): number;
  epochAt(i: number): number;
}

function packSegments(columns: Columns, target: Uint8Array, position: number): LogSegment[] {
  const segments: LogSegment[] = [];
  const view = new DataView(target.buffer);
  let first = 0;
  while (first < columns.entries.length) {
    const next = cutAfter(columns, first);
    const segment = writeSegment(columns, first, next, target, view, position);
    position += segment.heads.length + segment.bodies.length;
    segments.push(segment);
    first = next;
  }
  return segments;
}

/** Index after the last entry that still belongs to the segment that begins at `first`. */
function cutAfter({ entries, offsetAt, epochAt }: Columns, first: number): number {
  let bytes = headBytes + entries[first]!.length;
  let next = first + 1;
  while (next < entries.length) {
    bytes += headBytes + entries[next]!.length;
    const fits =
      bytes <= segmentBytesMax &&
      epochAt(next) === epochAt(first) &&
      offsetAt(next) - offsetAt(first) <= stepMax;
    if (!fits) {
      break;
    }
    next += 1;
  }
  return next;
}

function writeSegment(
  columns: Columns,
  first: number,
  next: number,
  target: Uint8Array,
  view: DataView,
  position: number,
): LogSegment {
  const firstOffset = columns.offsetAt(first);
  const bodiesStart = position + (next - first) * headBytes;

  let head = position;
  let end = bodiesStart;
  for (let i = first; i < next; i++) {
    const bytes = columns.entries[i]!;
    view.setUint32(head + headFields.step, columns.offsetAt(i) - firstOffset, true);
    view.setUint32(head + headFields.length, bytes.length, true);
    view.setUint32(head + headFields.crc, columns.crcs[i]!, true);
    view.setFloat64(head + headFields.stream, columns.streams[i]!, true);
    copyInto(target, end, bytes);
    head += headBytes;
    end += bytes.length;
  }

  return {
    firstOffset,
    lastOffset: columns.offsetAt(next - 1),
    leaderEpoch: columns.epochAt(first),
    heads: target.subarray(position, bodiesStart),
    bodies: target.subarray(bodiesStart, end),
  };
}

/**
 * Copies an entry's bytes. Into shared memory, `set` copies unaligned bytes one by one, and `fill`
 * is eight times as fast. But each call of `fill` costs more.
 */
function copyInto(target: Uint8Array, position: number, bytes: Uint8Array): void {
  if (bytes.length < fillBytesMin) {
    target.set(bytes, position);
  } else {
    Buffer.from(target.buffer, target.byteOffset + position, bytes.length).fill(bytes);
  }
}

/** The total size in bytes of the segments for these entries. */
export function packedSize(entries: readonly Uint8Array[]): number {
  return sumOf(entries, (bytes) => headBytes + bytes.length);
}

function damaged({ partition, lastOffset }: StoredHeads): StorageError {
  return new StorageError(
    'corrupt',
    `the log segment that ends at offset ${lastOffset} of partition ${partition} is damaged`,
  );
}

/**
 * Batches as numbers and one buffer, for another thread. Sending an object per segment costs more
 * than storing it.
 */
export interface PackedBatches {
  /**
   * Per batch: partition, base offset, leader epoch, entry count, segment count. Then per segment:
   * first offset, last offset, size of the heads, size of the bodies.
   */
  readonly numbers: readonly number[];
  /** The entry headers and bodies of all log segments, concatenated. */
  readonly bytes: Uint8Array;
}

export interface PackedBatch {
  readonly partition: number;
  readonly baseOffset: number;
  readonly leaderEpoch: number;
  readonly count: number;
  readonly segments: readonly LogSegment[];
}

/** Packs batches into the start of `sharedBuffer` if they fit, and otherwise into a new buffer. */
export function packBatches(
  batches: readonly AppendBatch[],
  sharedBuffer?: SharedArrayBuffer,
): PackedBatches {
  const size = sumOf(batches, ({ entries }) => packedSize(entries));
  const fitsSharedBuffer = sharedBuffer !== undefined && size <= sharedBuffer.byteLength;
  const bytes = fitsSharedBuffer ? new Uint8Array(sharedBuffer, 0, size) : new Uint8Array(size);

  const numbers: number[] = [];
  let position = 0;
  for (const batch of batches) {
    const { partition, baseOffset, leaderEpoch, entries } = batch;
    const segments = packBatchSegments(batch, bytes, position);
    numbers.push(partition, baseOffset, leaderEpoch, entries.length, segments.length);
    for (const { firstOffset, lastOffset, heads, bodies } of segments) {
      numbers.push(firstOffset, lastOffset, heads.length, bodies.length);
    }
    position += packedSize(entries);
  }
  return { numbers, bytes };
}

export function unpackBatches({ numbers, bytes }: PackedBatches): PackedBatch[] {
  const batches: PackedBatch[] = [];
  let at = 0;
  let position = 0;
  const take = () => numbers[at++]!;
  const takeBytes = (length: number) => {
    position += length;
    return bytes.subarray(position - length, position);
  };

  while (at < numbers.length) {
    const batch = { partition: take(), baseOffset: take(), leaderEpoch: take(), count: take() };
    const segments: LogSegment[] = [];
    for (let left = take(); left > 0; left--) {
      const position = { firstOffset: take(), lastOffset: take(), leaderEpoch: batch.leaderEpoch };
      const lengths = { heads: take(), bodies: take() };
      segments.push({
        ...position,
        heads: takeBytes(lengths.heads),
        bodies: takeBytes(lengths.bodies),
      });
    }
    batches.push({ ...batch, segments });
  }
  return batches;
}
