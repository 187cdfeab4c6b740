import type { Knex } from 'knex';
import {
  databaseKind,
  type Migration,
  migrations,
  tablesOfStore,
} from '../migrations/migrations.ts';
import { isRestoreMarker, refuseUnfinishedRestore } from './backups/unfinished-restore.ts';
import { StorageError } from './storage-adapter.ts';

/** The table in which Knex lists the migrations that it has applied. */
export const migrationsTable = 'knex_migrations';
const ownTables: readonly string[] = [migrationsTable, `${migrationsTable}_lock`, ...tablesOfStore];

/**
 * Throws `invalid` unless a database is empty, a store, or the beginning of a store whose first
 * start was interrupted. Other programs use Knex too, so its table alone proves nothing.
 */
export function requireOwnDatabase(
  tables: readonly string[],
  applied: readonly string[],
  location: string,
): void {
  refuseUnfinishedRestore(applied, location);
  if (tables.length === 0 || applied.includes(migrations[0]!.name)) {
    return;
  }
  const hasOnlyOwnTables =
    tables.includes(migrationsTable) && tables.every((name) => ownTables.includes(name));
  if (applied.length === 0 && hasOnlyOwnTables) {
    return;
  }
  throw new StorageError(
    'invalid',
    `${location} is a database of another program; give the node one of its own`,
  );
}

/**
 * Throws unless a restore may replace the store's tables in a database. Any of them may be missing.
 * A newer version's tables are refused, because they could not be saved first.
 */
export function requireReplaceable(
  tables: readonly string[],
  applied: readonly string[],
  location: string,
): void {
  const names = applied.filter((name) => !isRestoreMarker(name));
  const hasOnlyOwnTables = tables.every((name) => ownTables.includes(name));
  if (names.length > 0 || !hasOnlyOwnTables) {
    requireOwnDatabase(tables, names, location);
  }
  isUpToDate(names); // Throws for a newer schema.
}

/**
 * Updates the schema. Throws `newer_schema` if a newer version wrote it. The caller holds the
 * store's exclusive lock, so an existing migration lock was left by a dead process.
 */
export async function migrateStore(
  knex: Knex,
  known: readonly Migration[] = migrations,
): Promise<void> {
  // Knex's own loader would store file names, which differ between .ts and .js.
  const migrationSource: Knex.MigrationSource<Migration> = {
    getMigrations: async () => [...known],
    getMigrationName: ({ name }) => name,
    getMigration: async ({ up }) => ({
      up,
      down: () => Promise.reject(new Error('migrations go forward only')),
    }),
  };
  const config = { migrationSource };
  if (await knex.schema.hasTable(migrationsTable)) {
    isUpToDate(await knex(migrationsTable).pluck('name'), known); // Throws for a newer schema.
    await knex.migrate.forceFreeMigrationsLock(config);
    if (databaseKind(knex) === 'mysql') {
      await dropHalfMade(knex);
    }
  }
  await knex.migrate.latest(config);
}

/**
 * Drops the tables of a store whose creation was interrupted. MySQL commits each schema change
 * separately, so a killed process leaves half a schema. That store was never opened, so nothing is
 * lost.
 */
async function dropHalfMade(knex: Knex): Promise<void> {
  if ((await knex.schema.hasTable('node')) && (await knex('node').first('id')) !== undefined) {
    return;
  }
  for (const name of tablesOfStore) {
    await knex.schema.dropTableIfExists(name);
  }
  await knex(migrationsTable).delete();
}

/**
 * Whether all migrations are applied, given the names of the applied ones. @throws StorageError
 * `newer_schema`
 */
export function isUpToDate(applied: readonly string[], known = migrations): boolean {
  const names = new Set(known.map(({ name }) => name));
  const unknown = applied.find((name) => !names.has(name));
  if (unknown === undefined) {
    return applied.length === names.size;
  }
  throw new StorageError(
    'newer_schema',
    `the store was written by a newer version of Chasqui (it has the migration "${unknown}"); start that version`,
  );
}

/**
 * Throws unless the store at `location` has exactly this version's tables. For commands that may
 * not migrate it.
 */
export function requireUpToDate(applied: readonly string[], location: string): void {
  if (applied.length === 0) {
    throw new StorageError('invalid', `There is no store in ${location}.`);
  }
  if (isUpToDate(applied)) {
    return;
  }
  throw new StorageError(
    'invalid',
    `${location} has the tables of an older version. Start a node on it once, or on a copy.`,
  );
}
