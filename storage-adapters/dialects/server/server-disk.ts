// How a store in a local database server gets through a full disk.
//
// The problem. The server's files do not shrink when messages are deleted. So after the first fill,
// the disk's free space stays where sends were refused, and sends could never resume on it alone.
// The space inside the files must count too (`reusable-space.ts`). But only the store's rows can
// use that space. The server's logs and ZooKeeper need free bytes on the disk, and so does a purge.
//
//     free bytes on the disk
//     192 MiB ── the reserve, plus the node's minimum: a store that has only grown refuses sends
//     128 MiB ── the reserve, which never counts as free
//      64 MiB ── the floor: reusable space no longer counts, so sends are refused in any case
//
// The gap between the first and the last line lets the logs grow without blocking sends for good.
// InnoDB extends the file of its undo log by 64 MiB at a time, and a flood overshoots the first
// line.
//
// A binary log gets a copy of each written row, and may get one of each deleted row. So with such a
// log, reusable space counts only as far as the log can follow, and deleting stops at the floor.
import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { limits } from '../../../proto/limits.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { type Query, selectFirst } from '../../queries/query.ts';
import type { DiskFacts, StorageStats } from '../../storage-adapter.ts';
import { diskFreeBytes, measureDisk } from '../disk-space.ts';
import type { DatabaseServer, ServerConnection, StoreSize } from './database-server.ts';
import { type DataLocation, locateServer, unknownDiskReasons } from './locate-server-disk.ts';
import type { ReusableSpace } from './reusable-space.ts';
import { isRetryable } from './server-errors.ts';

const mebibyte = 1024 * 1024;
export const floorBytes = 64 * mebibyte;
const reserveBytes = 128 * mebibyte;
/** The share of a store's size that InnoDB's undo log may take while all of it is deleted. */
const undoShare = 1 / 64;
/** The most bytes of the reserve that a replica may use to catch up. */
const catchUpBytesMax = 24 * mebibyte;
/**
 * Reusable space and the binary log are examined below this much free space, for that takes work.
 */
const shortBytes = 2048 * mebibyte;
/** The shortest time between two listings of the binary log's files. */
const listingMs = 1_000;

/** Returns the free space of a database server's disk that a store may never fill. */
export function reserveBytesFor(usedBytes: number, walBytesMax: number | undefined): number {
  // A purge needs space in the logs. PostgreSQL writes the whole page of each deleted row.
  const purgeBytes = walBytesMax ?? Math.ceil(usedBytes * undoShare);
  return reserveBytes + Math.min(purgeBytes, usedBytes);
}

/** Returns the bytes that a store may still fill on a database server's disk. */
export function freeBytesOn(disk: DiskFacts): number {
  // A replica that lags needs some space for the acks and purges that free its disk.
  const leastBytes = Math.min(Math.floor(disk.freeBytes / 4), catchUpBytesMax);
  if (disk.freeBytes < floorBytes) {
    return leastBytes;
  }

  const keptBytes = reserveBytesFor(disk.usedBytes, disk.walBytesMax);
  const headroomBytes = disk.freeBytes + disk.reusableBytes - keptBytes;
  const loggableBytes = disk.hasBinaryLog
    ? disk.freeBytes - floorBytes + limits.freeBytesReserve
    : Number.POSITIVE_INFINITY;
  return Math.max(leastBytes, Math.min(headroomBytes, loggableBytes));
}

/** Measures the disk of a database server, if the server is shown to be on this machine. */
export class ServerDisk {
  readonly #server: DatabaseServer;
  #location: DataLocation = { unknown: unknownDiskReasons.isRemote };
  #listing: { readonly at: number; readonly bytes: number | undefined } | undefined;

  constructor(server: DatabaseServer) {
    this.#server = server;
  }

  /** The result of the last `locate`. */
  get location(): DataLocation {
    return this.#location;
  }

  /** Finds the disk anew. Each new writing session needs this: it may lead to another machine. */
  async locate(connection: ServerConnection): Promise<void> {
    this.#location = { unknown: unknownDiskReasons.isRemote };
    const endpoint = this.#server.endpointOf(connection);
    if (endpoint === undefined) {
      return;
    }

    try {
      const location = await locateServer(endpoint, await this.#server.readFiles(connection));
      this.#location = await withoutDistantLog(location);
    } catch (error) {
      // A proxy, or a server that is only compatible, may refuse the questions.
      if (isRetryable(error)) {
        throw error;
      }
    }
  }

  /** Whether rows may be deleted now. */
  async hasSpaceToDelete(): Promise<boolean> {
    const location = this.#location;
    if ('unknown' in location || location.binaryLog === undefined) {
      return true;
    }
    return diskFreeBytes(location.directory).then(
      (freeBytes) => freeBytes >= floorBytes,
      () => true,
    );
  }

  async measure(
    size: StoreSize,
    reusable: ReusableSpace,
  ): Promise<Pick<StorageStats, 'freeBytes' | 'disk' | 'spaceUnknown'>> {
    const location = this.#location;
    if ('unknown' in location) {
      return { freeBytes: undefined, spaceUnknown: location.unknown };
    }
    const measured = await measureDisk(location.directory).catch(() => undefined);
    if (measured === undefined) {
      return { freeBytes: undefined, spaceUnknown: unknownDiskReasons.isHidden };
    }

    const { binaryLog } = location;
    const { walBytesMax } = size;
    const isShort = measured.freeBytes - (walBytesMax ?? 0) < shortBytes;
    if (isShort) {
      reusable.update(size);
    }

    const listsLog = isShort && binaryLog !== undefined;
    const disk: DiskFacts = {
      ...measured,
      reusableBytes: reusable.bytesIn(size),
      usedBytes: reusable.storedBytes ?? size.bytes,
      isBelowFloor: measured.freeBytes < floorBytes,
      hasBinaryLog: binaryLog !== undefined,
      ...(listsLog && { binaryLogBytes: await this.#measureLog(binaryLog) }),
      ...(walBytesMax !== undefined && { walBytesMax }),
    };
    return { freeBytes: freeBytesOn(disk), disk };
  }

  async #measureLog(path: string): Promise<number | undefined> {
    const at = performance.now();
    if (this.#listing === undefined || at - this.#listing.at >= listingMs) {
      this.#listing = { at, bytes: await sizeOfLog(path).catch(() => undefined) };
    }
    return this.#listing.bytes;
  }
}

/** Leaves out a binary log that is shown to be on another disk. */
async function withoutDistantLog(location: DataLocation): Promise<DataLocation> {
  if ('unknown' in location || location.binaryLog === undefined) {
    return location;
  }

  const store = await stat(location.directory);
  const log = await stat(dirname(location.binaryLog)).catch(() => store);
  return log.dev === store.dev ? location : { ...location, binaryLog: undefined };
}

async function sizeOfLog(path: string): Promise<number> {
  const names = await readdir(dirname(path));
  const ownNames = names.filter((name) => name.startsWith(`${basename(path)}.`));
  const files = await Promise.all(ownNames.map((name) => stat(join(dirname(path), name))));
  return sumOf(files, ({ size }) => size);
}

/** Reads the sizes that a server reports. */
export function* readSize({ sizeQuery }: DatabaseServer): Query<StoreSize> {
  const statement = { sql: sizeQuery, values: [], returnsRows: true };
  const row = yield* selectFirst<Record<keyof StoreSize, unknown>>(statement);
  return {
    bytes: Number(row?.bytes),
    logBytes: Number(row?.logBytes),
    logFreeBytes: Number(row?.logFreeBytes),
    walBytesMax: row?.walBytesMax as number | undefined,
  };
}
