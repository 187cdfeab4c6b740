import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { diskFreeBytesSync, measureDisk } from '../dialects/disk-space.ts';
import { StorageError } from '../storage-adapter.ts';

export const mebibyte = 1024 * 1024;
/** The part of any disk that a backup leaves free, up to a limit. Other programs need space too. */
const spare = { share: 1 / 20, bytesMax: 320 * mebibyte };
/** The share of the free space that must remain on a disk that was too full for sends before. */
const fullDiskShare = 0.9;

export const mebibytesText = (bytes: number): string => `${Math.ceil(bytes / mebibyte)} MiB`;

/** The disk of a store on which a node may be running. */
export interface StoreDisk {
  /** A file or a directory on the disk. */
  readonly path: string;
  /** The free space below which the node may refuse sends. */
  readonly refusalBytes: number;
  /** The space that may be taken at once, or between two checks. */
  readonly marginBytes: number;
}

/** The free space that must remain on a disk. */
interface Limit {
  readonly path: string;
  readonly bytes: number;
}

/**
 * Watches the two disks that a backup fills. One gets the backup's file. The other holds the store,
 * which must keep the old version of each changed row until the backup ends.
 */
export class BackupSpaceGuard {
  readonly #file: string;
  readonly #target: Limit;
  /** Undefined if the store is on the target's disk, or on another machine. */
  readonly #store: Limit | undefined;

  private constructor(file: string, target: Limit, store: Limit | undefined) {
    this.#file = file;
    this.#target = target;
    this.#store = store;
  }

  static async measure(file: string, store: StoreDisk | undefined): Promise<BackupSpaceGuard> {
    const path = dirname(file);
    if (store !== undefined && statSync(store.path).dev === statSync(path).dev) {
      const bytes = store.refusalBytes + store.marginBytes;
      return new BackupSpaceGuard(file, { path, bytes }, undefined);
    }

    const { totalBytes } = await measureDisk(path);
    const bytes = Math.min(spare.bytesMax, totalBytes * spare.share);
    return new BackupSpaceGuard(file, { path, bytes }, store && limitOf(store));
  }

  /** Throws `full` if a disk is low, or would be low after `comingBytes` more of the file. */
  check(comingBytes = 0): void {
    const freeBytes = diskFreeBytesSync(this.#target.path);
    if (freeBytes - comingBytes < this.#target.bytes) {
      const need = comingBytes > 0 ? `it needs ${mebibytesText(comingBytes)}, ` : '';
      throw new StorageError(
        'full',
        `no disk space is left for ${this.#file}: ${need}the disk has ${Math.floor(freeBytes / mebibyte)} MiB free, and ${mebibytesText(this.#target.bytes)} must stay free. Free some space there, or use another disk.`,
      );
    }

    const store = this.#store;
    if (store !== undefined && diskFreeBytesSync(store.path) < store.bytes) {
      throw new StorageError(
        'full',
        `The backup was ended because the disk of ${store.path} has less than ${mebibytesText(store.bytes)} free, and a store grows during a backup. Free some space there, or back up when fewer messages arrive.`,
      );
    }
  }
}

/** The limit for a store's disk. A disk that is low already must still allow a backup elsewhere. */
function limitOf({ path, refusalBytes, marginBytes }: StoreDisk): Limit {
  const freeBytes = diskFreeBytesSync(path);
  if (freeBytes < refusalBytes) {
    return { path, bytes: freeBytes * fullDiskShare };
  }
  return { path, bytes: refusalBytes + Math.min(marginBytes, (freeBytes - refusalBytes) / 2) };
}
