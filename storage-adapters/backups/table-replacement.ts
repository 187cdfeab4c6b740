import type { Knex } from 'knex';
import { migrations } from '../../migrations/migrations.ts';
import { createLossTableSql, lossTables } from '../queries/lost-write-detection.ts';
import { StorageError } from '../storage-adapter.ts';

/** The error for a new table that would not have the access rules of the old one. */
export class UnkeptAccessRules extends StorageError {
  constructor(table: string, cause: string) {
    super('unavailable', `The access rules of the table ${table} cannot be kept: ${cause}`);
  }
}

/** The steps of a restore that change the schema, for one kind of database server. */
export interface TableReplacement {
  /**
   * Rejects if `run` would fail for a missing privilege, or for another transaction's lock. Also
   * rejects if a table would lose an access rule. It changes nothing.
   */
  rehearse(): Promise<void>;
  /** Creates the empty list of migrations. */
  createMigrationsTable(): Promise<void>;
  /** Drops the store's tables, which may be damaged or missing, and creates empty ones. */
  run(): Promise<void>;
}

/** Creates all tables of an open store, so that its node needs no privilege to add one. */
export async function createTables(database: Knex): Promise<void> {
  for (const { up } of migrations) {
    await up(database);
  }
  for (const name of Object.keys(lossTables)) {
    await database.raw(createLossTableSql(name));
  }
}
