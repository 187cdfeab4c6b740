import { addAbortListener } from 'node:events';
import { statSync } from 'node:fs';
import { migrations, tablesOfStore } from '../../migrations/migrations.ts';
import { sumOf } from '../../proto/shared/sum.ts';
import { diskFreeBytesSync } from '../dialects/disk-space.ts';
import { PostgresServer } from '../dialects/postgres/postgres-server.ts';
import type { DatabaseServer, ServerConnection } from '../dialects/server/database-server.ts';
import { rowBytesOf, runTransaction } from '../dialects/server/run-transaction.ts';
import { floorBytes } from '../dialects/server/server-disk.ts';
import {
  hasKind,
  isLockTimeout,
  ServerError,
  toStorageError,
} from '../dialects/server/server-errors.ts';
import { ServerLock } from '../dialects/server/server-lock.ts';
import { readSchema } from '../dialects/server/server-schema.ts';
import { sql } from '../generated/sql.ts';
import { migrationsTable, requireReplaceable } from '../migrate-store.ts';
import type { Query, Step } from '../queries/query.ts';
import { type StorageAdapter, StorageError } from '../storage-adapter.ts';
import { measureServer, type ServerSpace, withSession } from './back-up-server.ts';
import { mebibytesText } from './backup-space-guard.ts';
import { BackupTableWriter } from './backup-table-writer.ts';
import { MysqlTableReplacement } from './mysql-table-replacement.ts';
import { PostgresTableReplacement } from './postgres-table-replacement.ts';
import { readBackup } from './read-backup-rows.ts';
import { storeInSession } from './single-connection-store.ts';
import type { TableReplacement } from './table-replacement.ts';
import { isRestoreMarker, restoreMarker } from './unfinished-restore.ts';
import { type BackupOptions, type BackupSource, writeBackup } from './write-backup.ts';

/** The space that a server needs for rows in key order, compared with a backup's size. */
const growth = 1.5;

/** Runs `body` while it holds the lock of a database. Rejects with `in_use` if a node runs. */
export function withLockedDatabase<T>(
  server: DatabaseServer,
  body: (database: LockedDatabase) => Promise<T>,
): Promise<T> {
  return withSession(server, async (connection) => {
    await server.requireOwnSession?.(connection);
    await server.requirePrimary(connection);
    await new ServerLock(server).take(connection);
    const recreateSql = await server.readRecreateSql(connection);

    let database: LockedDatabase | undefined;
    try {
      const { tables, applied } = await readSchema(server, connection);
      requireReplaceable(tables, applied, server.location);
      database = new LockedDatabase(server, connection, tables, applied.find(isRestoreMarker));
      return await body(database);
    } catch (error) {
      throw database?.hasBegun ? error : withWayAroundDamage(error, recreateSql);
    }
  });
}

/**
 * Adds advice to an error that a damaged store may have caused. MySQL crashes when it reads a
 * damaged page, which looks like any other broken connection.
 */
function withWayAroundDamage(error: unknown, recreateSql: string): unknown {
  const kinds = ['damaged', 'lost', 'unlisted'] as const;
  if (!kinds.some((kind) => hasKind(error, kind))) {
    return error;
  }

  const { code, message } = toStorageError(error);
  const sentences = [
    `The old contents could not be saved, so nothing was restored: ${withPeriod(message)}`,
    'Run the restore again when the server is up.',
    "If a damaged table stops it again, delete the database with all its tables, and then restore. As the database's administrator, run:",
    recreateSql,
  ];
  return new StorageError(code, sentences.join(' '), error);
}

/**
 * A database whose store a restore replaces. Rows change only through the session that holds the
 * lock, so a restore that loses the lock ends. `unfinished-restore.ts` explains the marker.
 */
export class LockedDatabase {
  /** The marker that an interrupted restore has left. */
  readonly earlierMarker: string | undefined;
  /** Whether the restore has begun to change the database. */
  hasBegun = false;
  readonly #server: DatabaseServer;
  readonly #connection: ServerConnection;
  /** The tables that the database had before the restore. */
  readonly #tables: readonly string[];
  readonly #replacement: TableReplacement;

  constructor(
    server: DatabaseServer,
    connection: ServerConnection,
    tables: readonly string[],
    earlierMarker: string | undefined,
  ) {
    this.#server = server;
    this.#connection = connection;
    this.#tables = tables;
    this.earlierMarker = earlierMarker;

    const Replacement =
      server instanceof PostgresServer ? PostgresTableReplacement : MysqlTableReplacement;
    this.#replacement = new Replacement(server, connection);
  }

  get hasContents(): boolean {
    return this.#ownTables.length > 0;
  }

  get #ownTables(): string[] {
    return tablesOfStore.filter((name) => this.#tables.includes(name));
  }

  /**
   * Saves the old contents in the new SQLite file `to`. Resolves with the server's error for each
   * table that it could read only in part.
   */
  async save(to: string, options: BackupOptions): Promise<string[]> {
    const { size } = await this.#measure();
    const errors: string[] = [];

    const copy: BackupSource['copy'] = async (draft, signal) => {
      using tables = await BackupTableWriter.create(draft);
      using _abort = addAbortListener(signal, () => this.#connection.destroy());

      for (const table of this.#ownTables) {
        await tables.copy(this.#connection, table).catch((error) => {
          if (!(error instanceof ServerError && error.kind === 'damaged')) {
            throw error;
          }
          errors.push(`The table ${table} is saved only in part: ${error.message}`);
        });
      }

      if (this.earlierMarker !== undefined) {
        tables.addRestoreMarker(this.earlierMarker);
      }
      tables.commit();
    };
    await writeBackup(
      { bytes: size.bytes, isSizeKnown: false, disk: undefined, copy },
      to,
      options,
    );
    return errors;
  }

  /** Rejects if the restore would fail halfway, as far as that can be known. Changes nothing. */
  async requireReady(backup: string): Promise<void> {
    await this.#requireSpace(backup);
    await this.#replacement.rehearse().catch((error) => {
      throw explainObstacle(error);
    });
  }

  /** Rejects with `full` if the database's disk is known, and has no space for the backup. */
  async #requireSpace(backup: string): Promise<void> {
    const { size, disk } = await this.#measure();
    if (disk === undefined) {
      return;
    }

    const { size: backupBytes } = statSync(backup);
    const logBytes = disk.hasBinaryLog ? backupBytes : Math.min(backupBytes, size.walBytesMax ?? 0);
    // The old tables are dropped first, which returns their space.
    const neededBytes = growth * backupBytes + logBytes + floorBytes - size.logBytes;
    const freeBytes = diskFreeBytesSync(disk.path);
    if (freeBytes < neededBytes) {
      throw new StorageError(
        'full',
        `The restore needs ${mebibytesText(neededBytes)} on the disk of ${disk.path}. Free ${mebibytesText(neededBytes - freeBytes)} more there. The store is unchanged.`,
      );
    }
  }

  /** Marks the store as unfinished. `saved` is the name of the file with its old contents. */
  async begin(saved: string | undefined): Promise<void> {
    this.hasBegun = true;
    if (!this.#tables.includes(migrationsTable)) {
      await this.#replacement.createMigrationsTable();
    }
    await this.#listMigrations(restoreMarker(saved));
  }

  /** Replaces the tables of the store with those of a backup file. */
  async load(path: string, { signal, onProgress }: BackupOptions): Promise<void> {
    const { disk } = await this.#measure();
    await this.#replacement.run();

    const { size } = statSync(path);
    let loadedBytes = 0;
    for (const insertion of readBackup(path)) {
      signal.throwIfAborted();
      if (disk !== undefined && diskFreeBytesSync(disk.path) < floorBytes) {
        throw new StorageError('full', `The disk of ${disk.path} is nearly full.`);
      }

      await this.#write(insertion);
      loadedBytes += sumOf(insertion.rows, rowBytesOf);
      onProgress(loadedBytes, size);
    }
  }

  /** The loaded store, not yet opened. */
  createAdapter(): StorageAdapter {
    return storeInSession(this.#server, this.#connection);
  }

  /** Removes the marker, so that a node can start. */
  async finish(): Promise<void> {
    await this.#listMigrations();
  }

  /** Lists all migrations as applied, and then the marker if there is one. */
  #listMigrations(...marker: string[]): Promise<void> {
    const names = [...migrations.map(({ name }) => name), ...marker];
    const rows = names.map((name) => ({ name }));
    return this.#write(sql.deleteMigrations(), sql.insertMigrations(rows));
  }

  #write(...steps: readonly Step[]): Promise<void> {
    function* run(): Query<void> {
      for (const step of steps) {
        yield step;
      }
    }
    return runTransaction(this.#connection, this.#server.beginWrite, run());
  }

  #measure(): Promise<ServerSpace> {
    return measureServer(this.#server, this.#connection);
  }
}

/** Explains an error of the rehearsal. One that damage may have caused stays as it is. */
function explainObstacle(error: unknown): unknown {
  if (error instanceof StorageError) {
    return new StorageError(error.code, `The store is unchanged. ${error.message}`, error);
  }
  if (!(error instanceof ServerError) || error.kind === 'lost' || error.kind === 'damaged') {
    return error;
  }

  // The error's own advice is meant for a node, which needs fewer privileges.
  const { message } = (error.cause ?? error) as Error;
  const cause = `The store is unchanged, because its tables cannot be replaced: ${withPeriod(message)}`;
  return new StorageError('unavailable', `${cause} ${adviceFor(error)}`, error);
}

function adviceFor(obstacle: ServerError): string {
  if (obstacle.kind === 'refused') {
    return "Restore as a user who may drop and create them: their owner, or the database's administrator.";
  }
  return isLockTimeout(obstacle)
    ? 'End the open transactions that have read them, such as those of a backup or an SQL client. Then restore again.'
    : 'Remove that cause, and restore again.';
}

const withPeriod = (message: string): string => message.replace(/\.?$/, '.');
