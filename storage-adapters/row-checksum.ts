import { crc32 } from 'node:zlib';
import { type CheckpointPart, type IndexBlock, StorageError } from './storage-adapter.ts';

/**
 * The checksum that an adapter stores with a row and verifies on each read, so that a flipped bit
 * cannot become wrong state. Log entries bring their own crc. Null marks a row from before
 * checksums, which is accepted.
 */
export type StoredChecksum = number | null;

interface CheckpointKey {
  readonly partition: number;
  /** The log offset at which the checkpoint was taken. */
  readonly checkpoint: number;
}

/** crc32 over the numbers (f64, little-endian) and then the bytes. */
export function rowChecksum(numbers: readonly number[], bytes: Uint8Array): number {
  const numberBytes = Buffer.allocUnsafe(numbers.length * 8);
  let end = 0;
  for (const number of numbers) {
    end = numberBytes.writeDoubleLE(number, end);
  }
  return crc32(bytes, crc32(numberBytes));
}

export function headerChecksum(
  { partition, checkpoint }: CheckpointKey,
  header: Uint8Array,
): number {
  return rowChecksum([partition, checkpoint], header);
}

export function partChecksum(
  { partition, checkpoint }: CheckpointKey,
  { group, state }: CheckpointPart,
): number {
  return rowChecksum(
    [partition, checkpoint, group, state === undefined ? 0 : 1],
    state ?? new Uint8Array(0),
  );
}

export function blockChecksum(partition: number, block: IndexBlock): number {
  const { group, lane, from, firstOffset, lastOffset, offsets } = block;
  return rowChecksum([partition, group, lane, from, firstOffset, lastOffset], offsets);
}

export function verifyHeader(
  checkpointKey: CheckpointKey,
  header: Uint8Array,
  stored: StoredChecksum,
): void {
  if (stored === null || headerChecksum(checkpointKey, header) === stored) {
    return;
  }
  throw mismatch(
    `the checkpoint at offset ${checkpointKey.checkpoint} of partition ${checkpointKey.partition}`,
  );
}

/**
 * Verifies the checksum of a queue's or subscription's checkpointed state, or throws `corrupt`.
 * `checkpointKey` is the checkpoint that saved the state, which may be older than the one being
 * loaded.
 */
export function verifyPart(
  checkpointKey: CheckpointKey,
  part: CheckpointPart,
  stored: StoredChecksum,
): void {
  if (stored === null || partChecksum(checkpointKey, part) === stored) {
    return;
  }
  const { partition, checkpoint } = checkpointKey;
  throw mismatch(
    `group ${part.group} in the checkpoint at offset ${checkpoint} of partition ${partition}`,
  );
}

export function verifyBlock(partition: number, block: IndexBlock, stored: StoredChecksum): void {
  if (stored === null || blockChecksum(partition, block) === stored) {
    return;
  }
  throw mismatch(
    `the index block of group ${block.group} at offset ${block.firstOffset} of partition ${partition}`,
  );
}

export function entryMismatch(partition: number, offset: number): StorageError {
  return mismatch(`the entry at offset ${offset} of partition ${partition}`);
}

function mismatch(what: string): StorageError {
  return new StorageError('corrupt', `${what} does not match its checksum`);
}
