// How a SQLite store gets through a full disk.
//
// The problem. The way out of a full disk is to ack or purge messages, but each of these is a write
// too. Refusing sends while some space is left is not enough, because another program can take that
// space.
//
// So the store owns some space in advance: a file of up to 8 MiB beside the database
// (`sqlite-disk-reserve.ts`). It gives this reserve back to the disk in small steps, because the
// other program may take each freed byte. New entries get only half of it. The other half is for
// starts, and for the deletions that free the disk.
//
// A reserve alone would be wasted, though. Every write goes to the write-ahead log first, also a
// purge. SQLite later copies the log into the database file, which grows by the new pages, and only
// a complete copy lets it use the log again. So on a full disk a copy is a trap: it takes every
// byte that becomes free, fails, and gains nothing.
//
//     write ──▶ write-ahead log ──copy, only if all of it fits──▶ database file
//                   ▲ grows into the reserve
//
// The store therefore copies the log only if all of it fits. Meanwhile the log grows into the
// reserve, which lasts for a start, for acks and for a purge. The purge frees pages, and shrinking
// takes them out of the database. They need no copy any more, so the rest fits again.
//
// Shrinking writes to the log too. Its usual small steps would use up the reserve, and so would
// moving pages that the purge is about to free. So on a full disk it waits until enough pages are
// free, and then takes them out in large steps.
//
// That way out needs a deletion of nearly all that is in the log. Deleting one replica of several
// is not enough, because the pages of the others would have to move. So when the store itself fills
// the disk, it copies the log early, while that still fits (`early-wal-copier.ts`).
import { type StatsFs, statfsSync, statSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import type { Database as Connection } from 'better-sqlite3';
import type { DiskFacts } from '../storage-adapter.ts';

/** Blocks are counted in `frsize`. On a shared directory of Docker, `bsize` is far larger. */
const freeBytesOf = (stats: StatsFs): number => stats.bavail * stats.frsize;

export type DiskSize = Pick<DiskFacts, 'totalBytes' | 'freeBytes'>;

/** The free space of the disk that holds a file. */
export const diskFreeBytes = async (path: string): Promise<number> =>
  freeBytesOf(await statfs(path));

/** Measures the size and the free space of the disk that holds a file. */
export async function measureDisk(path: string): Promise<DiskSize> {
  const stats = await statfs(path);
  return { totalBytes: stats.blocks * stats.frsize, freeBytes: freeBytesOf(stats) };
}

export const diskFreeBytesSync = (path: string): number => freeBytesOf(statfsSync(path));

/** The bytes that the disk lacks for a complete copy of the write-ahead log. 0 if the copy fits. */
export function bytesMissingForCopy(connection: Connection): number {
  if (connection.memory) {
    return 0;
  }

  const pages = Number(connection.pragma('page_count', { simple: true }));
  const pageBytes = Number(connection.pragma('page_size', { simple: true }));
  const growth = pages * pageBytes - statSync(connection.name).size;
  if (growth <= 0) {
    return 0;
  }

  return Math.max(0, growth - diskFreeBytesSync(connection.name));
}
