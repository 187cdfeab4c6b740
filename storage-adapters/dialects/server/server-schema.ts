import type { Knex } from 'knex';
import { tablesOfStore } from '../../../migrations/migrations.ts';
import { sql } from '../../generated/sql.ts';
import {
  isUpToDate,
  migrateStore,
  migrationsTable,
  requireOwnDatabase,
  requireUpToDate,
} from '../../migrate-store.ts';
import { createLossTableSql, lossTables } from '../../queries/lost-write-detection.ts';
import { StorageError } from '../../storage-adapter.ts';
import type { StorageOptions } from '../dialect.ts';
import type { DatabaseServer, ServerConnection } from './database-server.ts';
import { runEach, runTransaction } from './run-transaction.ts';
import { hasKind, ServerError, toServerError } from './server-errors.ts';

/** The tables of an open store, without those of Knex. */
export const allTables = [...tablesOfStore, ...Object.keys(lossTables)];

/**
 * Checks that this release can use the database's tables, and changes nothing. Resolves with
 * whether they need no migration.
 */
export async function checkSchema(
  server: DatabaseServer,
  connection: ServerConnection,
  { mustExist, readOnly }: StorageOptions,
): Promise<boolean> {
  const { location } = server;
  const { tables, applied } = await readSchema(server, connection);

  requireOwnDatabase(tables, applied, location);
  if (tables.length === 0 && mustExist) {
    throw new StorageError('invalid', `There is no store in ${location}.`);
  }
  if (tables.length > 0 && readOnly) {
    requireUpToDate(applied, location);
  }
  return isUpToDate(applied);
}

/** Reads the names of a database's tables, and of its applied migrations. */
export async function readSchema(server: DatabaseServer, connection: ServerConnection) {
  // The record of a loss may be all that is left of a store.
  const tables = (await server.readTables(connection)).filter((name) => !(name in lossTables));
  const applied = tables.includes(migrationsTable) ? await readMigrations(connection) : [];
  return { tables, applied };
}

async function readMigrations(connection: ServerConnection): Promise<string[]> {
  const rows = await connection.run(sql.readMigrations().sql, []);
  return rows.map(({ name }) => String(name));
}

/**
 * Runs the migrations that the database lacks, or makes another `change` of its tables. The caller
 * holds the store's lock.
 */
export async function migrate(
  server: DatabaseServer,
  change: (database: Knex) => Promise<void> = migrateStore,
): Promise<void> {
  const { default: knex } = await import('knex'); // Loaded late: only a migration needs it.
  // Knex would print its errors, which the caller reports too.
  const database = knex({ ...server.migrations, log: { warn() {}, error() {} } });

  // The first error is the cause. Knex puts the SQL before its message.
  let cause: Error | undefined;
  database.on('query-error', (error: Error) => {
    error.message = error.message.replace(/^.*? - /s, '');
    cause ??= error;
  });

  try {
    await change(database);
  } catch (error) {
    const isOwn = error instanceof StorageError || error instanceof ServerError;
    throw isOwn ? error : toServerError(cause ?? error, server.location);
  } finally {
    await database.destroy();
  }
}

/** Creates the tables of queries/lost-write-detection.ts that the database lacks. */
export async function addLossTables(
  server: DatabaseServer,
  connection: ServerConnection,
): Promise<void> {
  const tables = await server.readTables(connection);
  const missing = Object.keys(lossTables).filter((name) => !tables.includes(name));
  if (missing.length > 0) {
    await runTransaction(connection, server.beginWrite, runEach(missing.map(createLossTableSql)));
  }
}

/** Reads which of the tables that an open store has are not listed in the database. */
async function readAbsentTables(
  server: DatabaseServer,
  connection: ServerConnection,
): Promise<string[]> {
  const tables = await server.readTables(connection);
  return allTables.filter((name) => !tables.includes(name));
}

/** Whether the database lists all the tables that an open store has. */
export async function hasAllTables(
  server: DatabaseServer,
  connection: ServerConnection,
): Promise<boolean> {
  return (await readAbsentTables(server, connection)).length === 0;
}

/**
 * Whether a table of an open store is gone. That ends the connection. MySQL also leaves a table out
 * of its list if the user has lost all privileges on it: then this rejects.
 */
export async function hasLostTable(
  server: DatabaseServer,
  connection: ServerConnection,
): Promise<boolean> {
  try {
    for (const name of await readAbsentTables(server, connection)) {
      await connection.command(`select 1 from "${name}" limit 0`);
    }
    return false;
  } catch (error) {
    if (hasKind(error, 'missing')) {
      return true;
    }
    throw error;
  }
}
