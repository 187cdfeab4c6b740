import type {
  IndexBlock,
  LogRow,
  SnapshotManifest,
} from '../../storage-adapters/storage-adapter.ts';
import type { BrokerError } from '../core/broker-error.ts';
import type { SnapshotChunk } from '../runtime/store/snapshot.ts';
import { decodeOrThrow, Malformed, numberOf, scalarsOf } from './decode-checks.ts';
import { type ISnapshotManifest, type ISnapshotPiece, SnapshotPiece } from './peer-messages.ts';
import { fromCallError, toCallError } from './response-codec.ts';

type Checkpoint = Extract<SnapshotChunk, { type: 'checkpoint' }>['checkpoint'];

/** Target size of the pieces in which a partition's checkpoint is sent to a follower. */
const pieceBytes = 256 * 1024;

/**
 * Encodes a snapshot chunk for a follower. A checkpoint chunk can be very large, so it yields
 * several pieces.
 */
export function* encodeChunk(chunk: SnapshotChunk): Generator<Uint8Array> {
  if (chunk.type === 'checkpoint') {
    yield* encodeCheckpoint(chunk.checkpoint);
  } else {
    yield SnapshotPiece.encode(toPiece(chunk)).finish();
  }
}

export function encodeSnapshotError(error: BrokerError): Uint8Array {
  return SnapshotPiece.encode({ error: toCallError(error) }).finish();
}

function toPiece(chunk: Exclude<SnapshotChunk, { type: 'checkpoint' }>): ISnapshotPiece {
  // The casts are safe: the encoder only reads the arrays.
  if (chunk.type === 'blocks') {
    return { blocks: { blocks: chunk.blocks as IndexBlock[] } };
  }
  if (chunk.type === 'rows') {
    return { rows: { rows: chunk.rows as LogRow[] } };
  }
  const { retained, epochs, ...rest } = chunk.manifest;
  const { rows: retainedRows, bytes: retainedBytes, checksum: retainedChecksum } = retained;
  return {
    manifest: { ...rest, epochs: [...epochs], retainedRows, retainedBytes, retainedChecksum },
  };
}

function* encodeCheckpoint({ offset, header, parts }: Checkpoint): Generator<Uint8Array> {
  yield SnapshotPiece.encode({ checkpoint: { offset, header, parts: parts.length } }).finish();
  let together: Checkpoint['parts'][number][] = [];
  let bytes = 0;
  for (const part of parts) {
    if (together.length > 0 && bytes + part.state.length > pieceBytes) {
      yield SnapshotPiece.encode({ parts: { parts: together } }).finish();
      together = [];
      bytes = 0;
    }
    together.push(part);
    bytes += part.state.length;
  }
  if (together.length > 0) {
    yield SnapshotPiece.encode({ parts: { parts: together } }).finish();
  }
}

/**
 * Reassembles snapshot chunks from pieces. Throws `Malformed`, or the `BrokerError` with which the
 * sender gave up.
 */
export class ChunkDecoder {
  #checkpoint: (Checkpoint & { readonly parts: Checkpoint['parts'][number][] }) | undefined;
  #partsLeft = 0;

  /**
   * Decodes one received piece of a snapshot. Returns undefined while a split checkpoint is
   * incomplete.
   */
  decode(bytes: Uint8Array): SnapshotChunk | undefined {
    const piece = decodeOrThrow((): ISnapshotPiece => SnapshotPiece.decode(bytes));
    if (piece.error) {
      throw fromCallError(piece.error);
    }
    if (piece.checkpoint) {
      const { offset, header, parts } = piece.checkpoint;
      this.#checkpoint = {
        offset: numberOf(offset),
        header: header ?? new Uint8Array(),
        parts: [],
      };
      this.#partsLeft = numberOf(parts);
    } else if (piece.parts) {
      this.#add(piece.parts.parts ?? []);
    } else {
      return toChunk(piece);
    }
    const checkpoint = this.#checkpoint;
    if (checkpoint === undefined || this.#partsLeft > 0) {
      return undefined;
    }
    this.#checkpoint = undefined;
    return { type: 'checkpoint', checkpoint };
  }

  #add(
    parts: readonly { readonly group?: number | null; readonly state?: Uint8Array | null }[],
  ): void {
    if (this.#checkpoint === undefined || parts.length > this.#partsLeft) {
      throw new Malformed('A checkpoint part was not announced.');
    }
    for (const part of parts) {
      this.#checkpoint.parts.push(scalarsOf(part));
    }
    this.#partsLeft -= parts.length;
  }
}

function toChunk({ blocks, rows, manifest }: ISnapshotPiece): SnapshotChunk {
  if (rows) {
    return { type: 'rows', rows: (rows.rows ?? []).map(scalarsOf) };
  }
  if (blocks) {
    return { type: 'blocks', blocks: (blocks.blocks ?? []).map(scalarsOf) };
  }
  if (manifest) {
    return { type: 'manifest', manifest: toManifest(manifest) };
  }
  throw new Malformed('Unknown kind of snapshot piece.');
}

function toManifest(manifest: ISnapshotManifest): SnapshotManifest {
  const {
    retainedRows: rows,
    retainedBytes: bytes,
    retainedChecksum: checksum,
    ...rest
  } = scalarsOf(manifest);
  return {
    ...rest,
    epochs: (manifest.epochs ?? []).map(scalarsOf),
    retained: { rows, bytes, checksum },
  };
}
