import { addAbortListener } from 'node:events';
import { tablesOfStore } from '../../migrations/migrations.ts';
import { limits } from '../../proto/limits.ts';
import { PostgresServer } from '../dialects/postgres/postgres-server.ts';
import type {
  DatabaseServer,
  ServerConnection,
  StoreSize,
} from '../dialects/server/database-server.ts';
import { runTransaction, runUncommitted } from '../dialects/server/run-transaction.ts';
import { readSize, reserveBytesFor, ServerDisk } from '../dialects/server/server-disk.ts';
import { ServerError, toStorageError } from '../dialects/server/server-errors.ts';
import { checkSchema, hasAllTables } from '../dialects/server/server-schema.ts';
import { sql } from '../generated/sql.ts';
import { migrationsTable } from '../migrate-store.ts';
import { invalid } from '../partition-rules.ts';
import { readNodeIdentity } from '../queries/node-row.ts';
import { StorageError } from '../storage-adapter.ts';
import { mebibyte, type StoreDisk } from './backup-space-guard.ts';
import { BackupTableWriter } from './backup-table-writer.ts';
import { requireAllRows } from './postgres-row-access.ts';
import {
  type BackupOptions,
  type BackupSource,
  requireNewFile,
  writeBackup,
} from './write-backup.ts';

/** InnoDB extends its undo log by 64 MiB at a time, and its tables grow meanwhile too. */
const marginBytes = 128 * mebibyte;

/** The size of a database, and its disk if that is on this machine. */
export interface ServerSpace {
  readonly size: StoreSize;
  readonly disk: (StoreDisk & { readonly hasBinaryLog: boolean }) | undefined;
}

/** Runs `body` with a session. Converts the server's errors to StorageErrors. */
export async function withSession<T>(
  server: DatabaseServer,
  body: (connection: ServerConnection) => Promise<T>,
): Promise<T> {
  let connection: ServerConnection | undefined;
  try {
    connection = await server.connect((opened) => server.requireSupported(opened));
    return await body(connection);
  } catch (error) {
    throw error instanceof ServerError ? toStorageError(error) : error;
  } finally {
    await connection?.close();
  }
}

export async function measureServer(
  server: DatabaseServer,
  connection: ServerConnection,
): Promise<ServerSpace> {
  const size = await runTransaction(connection, server.beginRead, readSize(server));
  const serverDisk = new ServerDisk(server);
  await serverDisk.locate(connection);

  const { location } = serverDisk;
  if ('unknown' in location) {
    return { size, disk: undefined };
  }

  const reserveBytes = reserveBytesFor(size.bytes, size.walBytesMax);
  const disk = {
    path: location.directory,
    refusalBytes: reserveBytes + limits.freeBytesReserve,
    marginBytes,
    hasBinaryLog: location.binaryLog !== undefined,
  };
  return { size, disk };
}

/**
 * Writes one snapshot of the store in a database server to the new SQLite file `to`. It takes no
 * lock and writes nothing to the server, so a node may run or start meanwhile.
 *
 * A known replica is refused. Any other read-only server is backed up, because a cutover needs that.
 * But it may be a replica too, or a former primary. The result is then a warning for the operator.
 */
export function backUpServer(
  server: DatabaseServer,
  to: string,
  options: BackupOptions,
): Promise<string | undefined> {
  requireNewFile(to);
  return withSession(server, async (connection) => {
    const readOnly = await server.readReadOnlyCause(connection);
    if (readOnly?.isReplica) {
      throw new StorageError('unavailable', `${server.location} ${readOnly.text}`);
    }
    if (server instanceof PostgresServer) {
      await requireAllRows(connection, [...tablesOfStore, migrationsTable], ['select']);
    }
    await requireStore(server, connection);
    const { size, disk } = await measureServer(server, connection);

    const copy: BackupSource['copy'] = async (draft, signal) => {
      using tables = await BackupTableWriter.create(draft);
      using _abort = addAbortListener(signal, () => connection.destroy());

      await beginSnapshot(server, connection);
      for (const table of tablesOfStore) {
        await tables.copy(connection, table);
      }
      await connection.rollBack();
      tables.commit();
    };
    await writeBackup({ bytes: size.bytes, isSizeKnown: false, disk, copy }, to, options);
    return (
      readOnly &&
      `${server.location} is read-only. If it is a replica or a former primary, the backup may lack confirmed messages.`
    );
  });
}

async function requireStore(server: DatabaseServer, connection: ServerConnection): Promise<void> {
  await checkSchema(server, connection, { mustExist: true, readOnly: true });
}

/** Begins the backup's transaction, and rejects if its snapshot is no usable store. */
async function beginSnapshot(server: DatabaseServer, connection: ServerConnection): Promise<void> {
  // A restore drops the table `node` first, and cannot do that once this transaction has read it.
  const node = await runUncommitted(connection, server.beginRead, readNodeIdentity());
  await requireStore(server, connection);
  if (node === undefined) {
    throw invalid(`No node has started on ${server.location} yet.`);
  }

  const hasLossTables = await hasAllTables(server, connection);
  const rows = hasLossTables ? await connection.run(sql.readLoss().sql, []) : [];
  const [loss] = rows;
  if (loss !== undefined) {
    throw invalid(
      `A backup would hide a loss (${loss.reason}). Restore an earlier backup, or first start the node once with --accept-storage ${loss.code}.`,
    );
  }
}
