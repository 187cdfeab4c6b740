import { spawnSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { withTemporaryFolder } from './temporary-folder.ts';

const mount = (...args: string[]) => spawnSync('mount', args).status === 0;

/** Runs `body` with a folder on its own disk. `size` is written as for mount(8): `6m`. */
export async function withSmallDisk(
  size: string,
  body: (folder: string) => Promise<void>,
): Promise<void> {
  await withTemporaryFolder(async (folder) => {
    mountDisk(folder, size);
    try {
      await body(folder);
    } finally {
      spawnSync('umount', ['--lazy', folder]);
    }
  });
}

/** Makes `folder` a disk of its own until it is unmounted. */
export function mountDisk(folder: string, size: string): void {
  assert.ok(mount('-t', 'tmpfs', '-o', `size=${size}`, 'tmpfs', folder));
}

/** With `keeps`, the disk's files are copied into the folder. */
export function unmountDisk(folder: string, keeps: boolean): void {
  const copy = `${folder}.kept`;
  if (keeps) {
    cpSync(folder, copy, { recursive: true });
  }
  spawnSync('umount', ['--lazy', folder]);
  if (keeps) {
    cpSync(copy, folder, { recursive: true });
    rmSync(copy, { recursive: true });
  }
}

export function resizeDisk(folder: string, size: string): void {
  assert.ok(mount('-o', `remount,size=${size}`, folder));
}

/** Makes the disk read-only. */
export function protectDisk(folder: string): void {
  assert.ok(mount('-o', 'remount,ro', folder));
}

/** Returns the reason why this machine cannot mount a small disk, or undefined if it can. */
export async function missingSmallDisk(): Promise<string | undefined> {
  const reason = 'needs root for a small tmpfs';
  if (process.platform !== 'linux' || process.getuid?.() !== 0) {
    return reason;
  }
  return withTemporaryFolder((folder) => {
    if (!mount('-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', folder)) {
      return reason;
    }
    spawnSync('umount', [folder]);
    return undefined;
  });
}
