import { statSync } from 'node:fs';
import { isDatabaseUrl } from '../../proto/shared/text/database-url.ts';
import { backUpServer } from '../../storage-adapters/backups/back-up-server.ts';
import { backUpSqlite } from '../../storage-adapters/backups/back-up-sqlite.ts';
import type { BackupOptions } from '../../storage-adapters/backups/write-backup.ts';
import { serverOf } from '../../storage-adapters/open-storage.ts';
import {
  firstMetadataPartition,
  markAsBackup,
  StoreMetadata,
} from '../runtime/store/store-metadata.ts';
import { withExistingStore } from './open-stopped-store.ts';
import { requireSqliteFile } from './set-store-aside.ts';

/**
 * A copy of a member's store is marked as a backup: no cluster relies on it, and it may start alone
 * after a restore. The mark of an earlier restore goes, or a node would start on the backup itself.
 */
const backupEdit = (now: number | undefined) => ({
  from: firstMetadataPartition,
  run: (draft: string) =>
    withExistingStore(`sqlite:${draft}`, async (storage, identity) => {
      await markAsBackup(storage, identity, now);
      const goingBack = StoreMetadata.ofGoingBack(storage);
      if (await goingBack.read(identity)) {
        await goingBack.write(false);
      }
    }),
});

export interface WrittenBackup {
  readonly bytes: number;
  /** The reason for which the backup may lack confirmed messages. Undefined if it has them all. */
  readonly warning: string | undefined;
}

/**
 * Backs up a built-in store, which may be in use, to an SQLite file. A member's backup gets the date
 * `now`. Rejects with `StorageError`.
 */
export async function backUpStore(
  store: string,
  to: string,
  options: BackupOptions,
  now?: Date,
): Promise<WrittenBackup> {
  const editing = { ...options, edit: backupEdit(now?.getTime()) };
  let warning: string | undefined;
  if (isDatabaseUrl(store)) {
    warning = await backUpServer(serverOf(store), to, editing);
  } else {
    const advice = 'stop the node, and run chasqui storage copy with --plugin';
    await backUpSqlite(requireSqliteFile(store, advice), to, editing);
  }
  return { bytes: statSync(to).size, warning };
}
