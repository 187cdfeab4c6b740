import { randomBytes } from 'node:crypto';
import { appendFileSync, statfsSync, statSync, truncateSync } from 'node:fs';

const mebibyte = 1024 * 1024;
const reserveBytes = 8 * mebibyte;
/** The reserve is given up in steps, because the program that filled the disk may take each freed byte. */
const stepBytes = mebibyte;
/** A smaller store has little to purge, and gets no reserve. */
const reservedFromBytes = 16 * mebibyte;

/**
 * The file `PATH.reserve` beside a database. It holds disk space for the day when another program fills the disk: even
 * an ack or a purge must be written before it frees anything. Only the writer thread changes the file.
 */
export class DiskReserve {
  readonly #databasePath: string;
  readonly #path: string;

  constructor(databasePath: string) {
    this.#databasePath = databasePath;
    this.#path = `${databasePath}.reserve`;
  }

  /** Whether a database of this size lacks some of its reserve, and the disk can spare that. */
  isDue(databaseBytes: number, diskFreeBytes: number): boolean {
    return databaseBytes >= reservedFromBytes && diskFreeBytes >= 4 * reserveBytes && this.#size < reserveBytes;
  }

  fill(): void {
    try {
      // Zeros would take no space on a file system that compresses.
      appendFileSync(this.#path, randomBytes(Math.max(0, reserveBytes - this.#size)), { mode: 0o600 });
    } catch {
      // The store works without a reserve, and the next check of the free space tries again.
    }
  }

  /** Returns one step of the reserve to the disk. False if nothing is left. */
  release(): boolean {
    try {
      const size = this.#size;
      if (size > 0) truncateSync(this.#path, Math.max(0, size - stepBytes));
      return size > 0;
    } catch {
      return false;
    }
  }

  /** Makes room for the small files that SQLite and the node create at a start. */
  releaseForStart(): void {
    if (this.#size === 0) return;
    const { bavail, bsize } = statfsSync(this.#databasePath);
    if (bavail * bsize < stepBytes) this.release();
  }

  get #size(): number {
    return statSync(this.#path, { throwIfNoEntry: false })?.size ?? 0;
  }
}
