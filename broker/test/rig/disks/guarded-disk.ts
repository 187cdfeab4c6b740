import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { missingPackage } from '../test-unless.ts';

/**
 * A disk that Linux makes read-only after an error, as on most machines. A plain remount cannot do
 * that while files are open.
 */
export interface GuardedDisk {
  readonly directory: string;
  /** Triggers a file system error, which makes the disk read-only. */
  meetError(): void;
  /** Runs fsck and mounts the disk for writing. The disk must not be in use. */
  repair(): void;
}

const run = (program: string, ...args: string[]): string =>
  execFileSync(program, args, { encoding: 'utf8' }).trim();

export function withGuardedDisk(body: (disk: GuardedDisk) => Promise<void>): Promise<void> {
  return withTemporaryDirectory(async (parent) => {
    const image = join(parent, 'image');
    const directory = join(parent, 'disk');
    mkdirSync(directory);
    makeFileSystem(image, 512);
    mountImage(image, directory);
    const meetError = () => {
      const device = basename(run('findmnt', '--noheadings', '--output', 'SOURCE', directory));
      writeFileSync(`/sys/fs/ext4/${device}/trigger_fs_error`, 'a test');
    };
    const repair = () => {
      run('umount', directory);
      spawnSync('e2fsck', ['-fy', image]); // The exit code is ignored: it only reports the repairs.
      mountImage(image, directory);
    };
    try {
      await body({ directory, meetError, repair });
    } finally {
      spawnSync('umount', ['--lazy', directory]);
    }
  });
}

function makeFileSystem(image: string, mebibytes: number): void {
  writeFileSync(image, '');
  truncateSync(image, mebibytes * 1024 * 1024);
  run('mkfs.ext4', '-q', image);
}

function mountImage(image: string, directory: string): void {
  run('mount', '-o', 'loop,errors=remount-ro', image, directory);
}

/** Returns the reason why this machine cannot create such a disk, or undefined if it can. */
export async function missingGuardedDisk(): Promise<string | undefined> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) {
    return 'needs root for a disk in a file';
  }
  const missing = missingPackage('e2fsprogs');
  if (missing !== undefined) {
    return missing;
  }
  return withTemporaryDirectory((directory) => {
    const image = join(directory, 'image');
    try {
      makeFileSystem(image, 16);
      mountImage(image, directory);
      run('umount', directory);
      return undefined;
    } catch (error) {
      return `needs a disk in a file (ext4, loop): ${(error as Error).message.trim()}`;
    }
  });
}
