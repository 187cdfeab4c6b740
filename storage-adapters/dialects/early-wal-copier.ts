import type { Database as Connection } from 'better-sqlite3';
import { bytesMissingForCopy, diskFreeBytesSync } from './disk-space.ts';
import { truncateWal } from './sqlite-connection.ts';
import type { DiskReserve } from './sqlite-disk-reserve.ts';

/** The disk is measured each time the write-ahead log has grown by this much. */
const stepBytes = 256 * 1024;
/** The space for the next transaction and for its copy. */
const marginBytes = 4 * 1024 * 1024;

/**
 * Copies SQLite's write-ahead log while the copy still fits on a disk that is filling up.
 * `disk-space.ts` explains why. Only the writer thread may use this, between two commits.
 */
export class EarlyWalCopier {
  readonly #connection: Connection;
  readonly #reserve: DiskReserve;
  /** The length of the log when the disk was last measured. */
  #measuredAt = 0;

  constructor(connection: Connection, reserve: DiskReserve) {
    this.#connection = connection;
    this.#reserve = reserve;
  }

  /** Takes the length of the log after a commit. Returns whether it has emptied the log. */
  copyIfDue(walBytes: number): boolean {
    this.#measuredAt = Math.min(this.#measuredAt, walBytes);
    if (walBytes - this.#measuredAt < stepBytes) {
      return false;
    }

    this.#measuredAt = walBytes;
    if (diskFreeBytesSync(this.#connection.name) >= walBytes + marginBytes) {
      return false;
    }

    const missingBytes = bytesMissingForCopy(this.#connection);
    if (missingBytes > 0) {
      this.#reserve.releaseForEntries(missingBytes);
    }
    return truncateWal(this.#connection);
  }
}
