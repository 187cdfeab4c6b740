// Checks that the laptop and the servers have enough free space for a set.
import { dirname } from 'node:path';
import { diskFreeBytesSync } from '../../../storage-adapters/dialects/disk-space.ts';
import { bytesText } from '../../../tui/text/number-text.ts';
import { PreflightError, ProvisionError } from '../errors.ts';
import type { Server } from '../inspect-server.ts';
import { shellQuote } from '../remote-shell.ts';
import { storeUrlOf } from '../server-files.ts';
import { spareBytes } from '../stage-release.ts';
import { dataDirectory, workParent } from './work-directory.ts';

/** Chasqui, MariaDB, Java and ZooKeeper. */
const programBytes = 1024 ** 3;
/** The size of MariaDB's tables, compared with their backup. */
const mariadbGrowth = 1.5;

/** The space that the laptop lacks for `bytes` more in `directory`. Negative if it has more. */
export const missingLaptopBytes = (directory: string, bytes: number): number =>
  bytes + spareBytes - diskFreeBytesSync(directory);

/**
 * Fails if the laptop's disk would be low after `bytes` more in `directory`. @throws ProvisionError
 */
export function requireLaptopSpace(directory: string, bytes: number): void {
  const missing = missingLaptopBytes(directory, bytes);
  if (missing > 0) {
    throw new ProvisionError(
      `The disk of ${directory} is too full. Free ${bytesText(missing)} there.`,
    );
  }
}

/**
 * Checks that a server has enough free space to replace its store with a file. `oldBytes` is the
 * size of that store, or undefined if it is unknown. @throws PreflightError
 */
export async function requireServerSpace(
  server: Server,
  fileBytes: number,
  oldBytes: number | undefined,
): Promise<void> {
  const needs = await needsOf(server, fileBytes, oldBytes);

  const missing = new Map<string, number>();
  for (const [directory, bytes] of needs) {
    const { mount, freeBytes } = await diskOf(server, directory);
    missing.set(mount, (missing.get(mount) ?? spareBytes - freeBytes) + bytes);
  }

  for (const [mount, bytes] of missing) {
    if (bytes > 0) {
      throw new PreflightError(
        `${server.name}: the disk of ${mount} is too full for the restore. Free ${bytesText(bytes)} there.`,
      );
    }
  }
}

/** The bytes that a restore adds to each directory of a server. */
async function needsOf(server: Server, fileBytes: number, oldBytes: number | undefined) {
  const needs: [string, number][] = [[workParent, fileBytes]];
  if (server.release === undefined) {
    needs.push(['/opt', programBytes]);
  }

  // An old SQLite file is only renamed.
  const [, sqliteFile] = /^sqlite:(.+)/.exec(storeUrlOf(server)) ?? [];
  if (sqliteFile !== undefined) {
    needs.push([dirname(sqliteFile), fileBytes]);
    return needs;
  }

  // The old contents of a database are saved as a file, and then their tables are dropped.
  if (oldBytes !== undefined) {
    needs.push([dataDirectory, oldBytes]);
  }
  const droppedBytes = server.data === 'none' ? (oldBytes ?? 0) : oldBytes;
  if (server.storeUrl === undefined && droppedBytes !== undefined) {
    const growth = Math.max(0, mariadbGrowth * fileBytes - droppedBytes);
    needs.push([await mariadbDirectoryOf(server), growth]);
  }
  return needs;
}

/** The directory of the server's own MariaDB. If that does not run, its likely parent. */
const mariadbDirectoryOf = ({ remote }: Server): Promise<string> =>
  remote.step('mariadb_directory').then(
    (line) => line.trim(),
    () => workParent,
  );

/** The disk that has a directory, or will have it. */
async function diskOf({ remote }: Server, directory: string) {
  const df = 'df --block-size 1 --output=avail,target';
  const table = await remote.run(
    `${df} ${shellQuote(directory)}/ 2> /dev/null || ${df} ${workParent}`,
  );

  const [, freeBytes, mount = '/'] = /^ *(\d+) +(.+)$/m.exec(table) ?? [];
  return { mount, freeBytes: Number(freeBytes) };
}
