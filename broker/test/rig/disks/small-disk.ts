import { spawnSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../temporary-directory.ts';

const mount = (...args: string[]) => spawnSync('mount', args).status === 0;

/** Runs `body` with a directory on its own disk. `size` is written as for mount(8): `6m`. */
export async function withSmallDisk(
  size: string,
  body: (directory: string) => Promise<void>,
): Promise<void> {
  await withTemporaryDirectory(async (directory) => {
    mountDisk(directory, size);
    try {
      await body(directory);
    } finally {
      spawnSync('umount', ['--lazy', directory]);
    }
  });
}

/** Makes `directory` a disk of its own until it is unmounted. */
export function mountDisk(directory: string, size: string): void {
  assert.ok(mount('-t', 'tmpfs', '-o', `size=${size}`, 'tmpfs', directory));
}

/** With `keeps`, the disk's files are copied into the directory. */
export function unmountDisk(directory: string, keeps: boolean): void {
  const copy = `${directory}.kept`;
  if (keeps) {
    cpSync(directory, copy, { recursive: true });
  }
  spawnSync('umount', ['--lazy', directory]);
  if (keeps) {
    cpSync(copy, directory, { recursive: true });
    rmSync(copy, { recursive: true });
  }
}

export function resizeDisk(directory: string, size: string): void {
  assert.ok(mount('-o', `remount,size=${size}`, directory));
}

/** Makes the disk read-only. */
export function protectDisk(directory: string): void {
  assert.ok(mount('-o', 'remount,ro', directory));
}

/** Returns the reason why this machine cannot mount a small disk, or undefined if it can. */
export async function missingSmallDisk(): Promise<string | undefined> {
  const reason = 'needs root for a small tmpfs';
  if (process.platform !== 'linux' || process.getuid?.() !== 0) {
    return reason;
  }
  return withTemporaryDirectory((directory) => {
    if (!mount('-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', directory)) {
      return reason;
    }
    spawnSync('umount', [directory]);
    return undefined;
  });
}
