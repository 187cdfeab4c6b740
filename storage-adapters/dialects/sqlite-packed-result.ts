import { sumOf } from '../../proto/shared/sum.ts';
import type { ReadKind, ReadResult } from '../queries/read-operation.ts';
import type { LogRow } from '../storage-adapter.ts';

/**
 * Log rows as a few buffers for transfer between threads. One object per row would be far slower to
 * receive.
 */
interface PackedRows {
  /** Five numbers per row: offset, leader epoch, stream, crc, length. */
  readonly numbers: Float64Array<ArrayBuffer>;
  /** The bytes of the small rows, concatenated. */
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** The bytes of the large rows, by their index. Each keeps the buffer that SQLite has filled. */
  readonly large: ReadonlyMap<number, Uint8Array>;
}

/** From this size on, transferring a row's own buffer costs less than copying the row. */
const largeRowBytes = 32 * 1024;

type StreamOffset = ReadResult<'streams'>[number];

const returnsRows = (kind: ReadKind): boolean =>
  kind === 'range' || kind === 'offsets' || kind === 'retained';

export function packResult(kind: ReadKind, result: ReadResult): unknown {
  if (returnsRows(kind)) {
    return packRows(result as LogRow[]);
  }
  if (kind !== 'streams') {
    return result;
  }
  return Float64Array.from(
    (result as StreamOffset[]).flatMap(({ offset, stream }) => [offset, stream]),
  );
}

export function unpackResult(kind: ReadKind, value: unknown): ReadResult {
  if (returnsRows(kind)) {
    return unpackRows(value as PackedRows);
  }
  if (kind !== 'streams') {
    return value as ReadResult;
  }
  const numbers = value as Float64Array;
  const streamOffsets: StreamOffset[] = [];
  for (let at = 0; at < numbers.length; at += 2) {
    streamOffsets.push({ offset: numbers[at]!, stream: numbers[at + 1]! });
  }
  return streamOffsets;
}

/**
 * The buffers in a worker's read result that can be transferred to the main thread without copying.
 */
export function transferablesOf(value: unknown): ArrayBuffer[] {
  if (value instanceof Float64Array) {
    return [value.buffer as ArrayBuffer];
  }
  const { numbers, bytes, large } = (value ?? {}) as Partial<PackedRows>;
  const views = numbers && bytes && large ? [numbers, bytes, ...large.values()] : [];
  return views.map(({ buffer }) => buffer as ArrayBuffer);
}

const numbersPerRow = 5;

const isLarge = ({ bytes }: LogRow): boolean =>
  bytes.length >= largeRowBytes && bytes.length === bytes.buffer.byteLength;

function packRows(rows: readonly LogRow[]): PackedRows {
  const numbers = new Float64Array(rows.length * numbersPerRow);
  const bytes = new Uint8Array(sumOf(rows, (row) => (isLarge(row) ? 0 : row.bytes.length)));
  const large = new Map<number, Uint8Array>();
  let at = 0;
  let end = 0;
  for (const [index, row] of rows.entries()) {
    numbers[at++] = row.offset;
    numbers[at++] = row.leaderEpoch;
    numbers[at++] = row.stream;
    numbers[at++] = row.crc;
    numbers[at++] = row.bytes.length;
    if (isLarge(row)) {
      large.set(index, row.bytes);
    } else {
      bytes.set(row.bytes, end);
      end += row.bytes.length;
    }
  }
  return { numbers, bytes, large };
}

function unpackRows({ numbers, bytes, large }: PackedRows): LogRow[] {
  const rows: LogRow[] = [];
  let end = 0;
  for (let at = 0; at < numbers.length; at += numbersPerRow) {
    const largeBytes = large.get(rows.length);
    const start = end;
    end += largeBytes === undefined ? numbers[at + 4]! : 0;
    rows.push({
      offset: numbers[at]!,
      leaderEpoch: numbers[at + 1]!,
      stream: numbers[at + 2]!,
      crc: numbers[at + 3]!,
      bytes: largeBytes ?? bytes.subarray(start, end),
    });
  }
  return rows;
}
