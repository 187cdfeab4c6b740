import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { usageError } from '../command-error.ts';

export interface StoreLocation {
  /** The node's data directory. */
  readonly data: string;
  /** URL of the database in which the node stores its data. */
  readonly store: string;
}

/** Files that show that a data directory holds the data of a single node or a local cluster. */
const storeFiles = ['chasqui.db', 'store.json', join('n1', 'chasqui.db')];

/**
 * Refuses to create an empty store at `now` if there is one at `before`, where earlier versions
 * looked with the same settings.
 * @throws CommandError `usage`
 */
export function refuseIfLegacyStore(now: StoreLocation, before: StoreLocation): void {
  const hasData = (data: string): boolean =>
    storeFiles.some((file) => existsSync(join(data, file)));
  refuse(now.data, before.data, hasData);
  const file = sqliteFile(now);
  const fileBefore = sqliteFile(before);
  if (file !== undefined && fileBefore !== undefined) {
    refuse(file, fileBefore, existsSync);
  }
}

function refuse(now: string, before: string, hasStore: (path: string) => boolean): void {
  if (now === before || hasStore(now) || !hasStore(before)) {
    return;
  }
  throw usageError(
    `There is no store in ${now}, which the settings name, but in ${before}, where earlier versions looked. Write the path in quotes: '${before}' to keep that store, or '${now}' to start with an empty one.`,
  );
}

function sqliteFile({ store }: StoreLocation): string | undefined {
  return store.startsWith('sqlite:') ? resolve(store.slice('sqlite:'.length)) : undefined;
}
