// Checks that the laptop and the servers have room for a set.
import { diskFreeBytesSync } from '../../../storage-adapters/dialects/disk-space.ts';
import { bytesText } from '../../../tui/text/numbers.ts';
import { Failure, Refusal } from '../errors.ts';
import type { Server } from '../inspect.ts';
import { spareBytes } from '../releases.ts';
import { mariadbDatabaseOf } from '../server-files.ts';
import { dataDirectory, workParent } from './work-directory.ts';

/** Chasqui, MariaDB, Java and ZooKeeper. */
const programBytes = 1024 ** 3;
/** The size of MariaDB's tables, compared with their backup. */
const mariadbGrowth = 1.5;
const mariadbDirectory = '/var/lib/mysql';

/** Fails if the laptop's disk would be low after `bytes` more in `directory`. @throws Failure */
export function requireLaptopRoom(directory: string, bytes: number): void {
  const missing = bytes + spareBytes - diskFreeBytesSync(directory);
  if (missing > 0) {
    throw new Failure(`The disk of ${directory} is too full. Free ${bytesText(missing)} there.`);
  }
}

/** Checks that a server has room to restore a file of this size. @throws Refusal */
export async function requireServerRoom(server: Server, fileBytes: number): Promise<void> {
  const needs = await needsOf(server, fileBytes);

  const missing = new Map<string, number>();
  for (const [directory, bytes] of needs) {
    const { mount, freeBytes } = await diskOf(server, directory);
    missing.set(mount, (missing.get(mount) ?? spareBytes - freeBytes) + bytes);
  }

  for (const [mount, bytes] of missing) {
    if (bytes > 0) {
      throw new Refusal(
        `${server.name}: the disk of ${mount} is too full for the restore. Free ${bytesText(bytes)} there.`,
      );
    }
  }
}

/** The bytes that a restore adds to each directory of a server. */
async function needsOf(server: Server, fileBytes: number): Promise<[string, number][]> {
  const needs: [string, number][] = [[workParent, fileBytes]];
  if (server.release === undefined) {
    needs.push(['/opt', programBytes]);
  }

  if (server.storeUrl === undefined) {
    // The old contents are saved as a file, and then their tables are dropped.
    const tables = `${mariadbDirectory}/${mariadbDatabaseOf(server)}`;
    const oldBytes = Number(await server.remote.run(`du -sb ${tables} 2> /dev/null | cut -f 1`));
    needs.push([dataDirectory, oldBytes]);
    needs.push([mariadbDirectory, Math.max(0, mariadbGrowth * fileBytes - oldBytes)]);
  } else {
    // This is the new SQLite store, or an estimate for the old contents of another database.
    needs.push([dataDirectory, fileBytes]);
  }
  return needs;
}

/** The disk that has a directory, or will have it. */
async function diskOf({ remote }: Server, directory: string) {
  const df = 'df --block-size 1 --output=avail,target';
  const table = await remote.run(`${df} ${directory}/ 2> /dev/null || ${df} ${workParent}`);

  const [, freeBytes, mount = '/'] = /^ *(\d+) +(.+)$/m.exec(table) ?? [];
  return { mount, freeBytes: Number(freeBytes) };
}
