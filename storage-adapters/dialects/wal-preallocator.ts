import { closeSync, openSync, statSync, writeSync } from 'node:fs';
import { diskFreeBytesSync } from './disk-space.ts';

const stepBytes = 1024 * 1024;
/**
 * Linux may cache one large write as one large page, which each later commit would have to walk.
 */
const piece = new Uint8Array(32 * 1024);
/** A shorter write-ahead log is not extended, so that a store with few writes stays small. */
const extendedFromBytes = 512 * 1024;
/** A commit above this size gains nothing, and writing the zeros would double its cost. */
const smallCommitBytes = 64 * 1024;
/** The last bytes of a disk are left for the node's other files. */
const freeBytesMin = 4 * stepBytes;

/**
 * Extends SQLite's write-ahead log with zeros, ahead of small commits. A sync is about twice as
 * fast in a file that does not grow. SQLite ignores frames that it did not write. Only the writer
 * thread may use this, between two commits.
 */
export class WalPreallocator {
  readonly #path: string;
  #used = 0;
  #size = 0;

  constructor(databasePath: string) {
    this.#path = `${databasePath}-wal`;
  }

  /**
   * Takes the length of the log after some commits, and extends the file if it is nearly used up.
   */
  committed(usedBytes: number, commits = 1): void {
    const isSmall = usedBytes - this.#used < commits * smallCommitBytes;
    // SQLite began the log anew, and may have shortened the file.
    if (usedBytes < this.#used) {
      this.#size = 0;
    }
    this.#used = usedBytes;
    const needed = usedBytes + stepBytes / 4;
    if (!isSmall || usedBytes < extendedFromBytes || needed < this.#size) {
      return;
    }
    try {
      this.#size = statSync(this.#path).size;
      if (needed < this.#size) {
        return;
      }
      this.#size += stepBytes;
      if (diskFreeBytesSync(this.#path) >= freeBytesMin) {
        appendZeros(this.#path);
      }
    } catch {
      // The zeros are optional. The next commit reports a full or failing disk.
    }
  }
}

function appendZeros(path: string): void {
  const file = openSync(path, 'a');
  try {
    for (let written = 0; written < stepBytes; written += piece.length) {
      writeSync(file, piece);
    }
  } finally {
    closeSync(file);
  }
}
