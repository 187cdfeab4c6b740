// Tells a backup from a store, also one that an earlier release wrote.
//
// A node keeps its SQLite file in WAL mode. A backup is not in that mode, so that it can be read on
// a read-only disk. Neither is a restored store before its first start, but the restore marks it.
import { existsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { shareLock } from '../../storage-adapters/dialects/sqlite-connection.ts';
import { StoreRefusal, sqliteFile } from '../runtime/store/store-identity-guard.ts';
import { heldReplicasOf, StoreMetadata } from '../runtime/store/store-metadata.ts';
import { readStoppedStore } from './open-stopped-store.ts';

/** The byte of an SQLite file's header that is 1 for a rollback journal, and 2 for WAL mode. */
const journalModeOffset = 18;

/** Rejects with `StoreRefusal` if the store is a backup. The file stays unchanged. */
export async function refuseBackup(store: string): Promise<void> {
  const file = sqliteFile(store);
  // Opening the store gives a better error for a file that is missing, damaged or in use.
  if (file === undefined || !(await isBackup(file).catch(() => false))) {
    return;
  }
  throw new StoreRefusal(
    `${file} is a backup, and a node would change it. Restore it with chasqui storage restore, and start the node on the restored store. To keep your current store, give both commands a new --data directory. If the file is a spare copy, chasqui storage renew with the node's --data and --store turns it into a store.`,
  );
}

async function isBackup(file: string): Promise<boolean> {
  if (existsSync(`${file}-wal`) || !(await hasRollbackJournal(file))) {
    return false;
  }
  return readStoppedStore(`sqlite:${file}`, async (storage, identity) => {
    const isRestored = await StoreMetadata.ofGoingBack(storage).read(identity);
    return !isRestored && heldReplicasOf(identity).length > 0;
  });
}

async function hasRollbackJournal(path: string): Promise<boolean> {
  // Closing the file would drop the locks of a node in this process.
  using _lock = shareLock(path);
  await using file = await open(path);
  const { buffer } = await file.read(Buffer.alloc(1), 0, 1, journalModeOffset);
  return buffer[0] === 1;
}
