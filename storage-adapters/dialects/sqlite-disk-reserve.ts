import { randomBytes } from 'node:crypto';
import { appendFileSync, statSync, truncateSync } from 'node:fs';
import { diskFreeBytesSync } from './disk-space.ts';

const mebibyte = 1024 * 1024;
/** The smallest reserve. A few starts and a purge take about half of it. */
const reserveBytesMin = 2 * mebibyte;
const reserveBytesMax = 8 * mebibyte;
/**
 * The reserve is given up in steps, because the program that filled the disk may take each freed
 * byte.
 */
const stepBytes = mebibyte / 4;

/**
 * The reserve of a store: half its size in whole MiB, because a small store has little to purge.
 */
function reserveBytesFor(storeBytes: number): number {
  if (storeBytes < reserveBytesMin) {
    return 0;
  }
  const halfBytes = Math.floor(storeBytes / 2 / mebibyte) * mebibyte;
  return Math.min(reserveBytesMax, Math.max(reserveBytesMin, halfBytes));
}

/**
 * The file `PATH.reserve` beside a database. It holds disk space for the day when another program
 * fills the disk: even an ack or a purge must be written before it frees anything. Only the writer
 * thread changes the file.
 */
export class DiskReserve {
  readonly #databasePath: string;
  readonly #path: string;

  constructor(databasePath: string) {
    this.#databasePath = databasePath;
    this.#path = `${databasePath}.reserve`;
  }

  /**
   * Whether a store of this size, with its write-ahead log, lacks some of its reserve, and the disk
   * can spare that.
   */
  isDue(storeBytes: number, diskFreeBytes: number): boolean {
    return diskFreeBytes >= 2 * reserveBytesMax && this.size < reserveBytesFor(storeBytes);
  }

  fill(storeBytes: number): void {
    const missingBytes = Math.max(0, reserveBytesFor(storeBytes) - this.size);
    try {
      // Zeros would take no space on a file system that compresses.
      appendFileSync(this.#path, randomBytes(missingBytes), { mode: 0o600 });
    } catch {
      // The store works without a reserve, and the next check of the free space tries again.
    }
  }

  /** Returns a part of the reserve to the disk, in whole steps. False if nothing is left. */
  release(bytes = stepBytes): boolean {
    try {
      const size = this.size;
      if (size > 0) {
        truncateSync(this.#path, Math.max(0, size - stepBytes * Math.ceil(bytes / stepBytes)));
      }
      return size > 0;
    } catch {
      return false;
    }
  }

  /**
   * Returns a part of the reserve for new entries, unless that would leave less than half of it.
   * Entries may keep coming, and the rest must last for starts and deletions.
   */
  releaseForEntries(bytes = stepBytes): boolean {
    const sizeOf = (path: string) => statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    const storeBytes = sizeOf(this.#databasePath) + sizeOf(`${this.#databasePath}-wal`);
    return this.size - bytes >= reserveBytesFor(storeBytes) / 2 && this.release(bytes);
  }

  /**
   * Returns a part of the reserve for a start or a deletion. If half of the reserve lets the
   * write-ahead log be copied, it returns that much, because the log can then be used again.
   */
  releaseForCleaning(bytesMissingForCopy: number): boolean {
    const allowsCopy = bytesMissingForCopy > 0 && bytesMissingForCopy <= this.size / 2;
    return this.release(allowsCopy ? bytesMissingForCopy : stepBytes);
  }

  /** Frees space for the small files that SQLite and the node create at a start. */
  releaseForStart(): void {
    if (this.size > 0 && diskFreeBytesSync(this.#databasePath) < stepBytes) {
      this.release();
    }
  }

  get size(): number {
    return statSync(this.#path, { throwIfNoEntry: false })?.size ?? 0;
  }
}
