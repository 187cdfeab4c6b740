import type { Knex } from 'knex';
import { tablesOfStore } from '../../migrations/migrations.ts';
import { sql } from '../generated/sql.ts';
import {
  isUpToDate,
  migrateStore,
  migrationsTable,
  requireOwnDatabase,
  requireUpToDate,
} from '../migrate-store.ts';
import { lossTables } from '../queries/loss-rows.ts';
import type { Query } from '../queries/query.ts';
import { StorageError } from '../storage-adapter.ts';
import type { DatabaseServer, ServerConnection } from './database-server.ts';
import type { StorageOptions } from './dialect.ts';
import { runTransaction } from './run-transaction.ts';
import { serverError } from './server-errors.ts';

/**
 * Checks that this release can use the database's tables, and changes nothing. Resolves with
 * whether they need no migration.
 */
export async function checkSchema(
  server: DatabaseServer,
  connection: ServerConnection,
  { mustExist, readOnly }: StorageOptions,
): Promise<boolean> {
  const { place } = server;
  const { tables, applied } = await readSchema(server, connection);

  requireOwnDatabase(tables, applied, place);
  if (tables.length === 0 && mustExist) {
    throw new StorageError('invalid', `There is no store in ${place}.`);
  }
  if (tables.length > 0 && readOnly) {
    requireUpToDate(applied, place);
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
    throw error instanceof StorageError ? error : serverError(cause ?? error, server.place);
  } finally {
    await database.destroy();
  }
}

/** Creates the tables of queries/loss-rows.ts that the database lacks. */
export async function addLossTables(
  server: DatabaseServer,
  connection: ServerConnection,
): Promise<void> {
  const tables = await server.readTables(connection);
  const missing = Object.keys(lossTables).filter((name) => !tables.includes(name));
  if (missing.length > 0) {
    await runTransaction(connection, server.beginWrite, createLossTables(missing));
  }
}

function* createLossTables(names: readonly string[]): Query<void> {
  // Only MySQL and MariaDB read this kind of comment.
  const options = '/*! engine = InnoDB charset = utf8mb4 */';
  for (const name of names) {
    const sql = `create table ${name} (${lossTables[name]}) ${options}`;
    yield { sql, values: [], returnsRows: false };
  }
}

/** Whether the database has all the tables that an open store has. */
export async function hasAllTables(
  server: DatabaseServer,
  connection: ServerConnection,
): Promise<boolean> {
  const tables = await server.readTables(connection);
  return [...tablesOfStore, ...Object.keys(lossTables)].every((name) => tables.includes(name));
}
