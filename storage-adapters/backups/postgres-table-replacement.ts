import type { Knex } from 'knex';
import type { DatabaseServer, ServerConnection } from '../dialects/server/database-server.ts';
import { allTables, migrate } from '../dialects/server/server-schema.ts';
import { migrateStore, migrationsTable } from '../migrate-store.ts';
import { readAccessRules, restoreAccessRules } from './postgres-access-rules.ts';
import { allCommands, requireAllRows } from './postgres-row-access.ts';
import { createTables, type TableReplacement } from './table-replacement.ts';

const knexTables = [migrationsTable, `${migrationsTable}_lock`];

/**
 * Replaces the tables in PostgreSQL, where access rules are lost with a table. One transaction
 * drops the tables, creates them and restores their rules, so no interruption loses those.
 */
export class PostgresTableReplacement implements TableReplacement {
  readonly #server: DatabaseServer;
  readonly #lockHolder: ServerConnection;

  constructor(server: DatabaseServer, lockHolder: ServerConnection) {
    this.#server = server;
    this.#lockHolder = lockHolder;
  }

  async rehearse(): Promise<void> {
    await this.#inTransaction(async (transaction) => {
      await replaceTables(transaction);
      await transaction.rollback();
    });
    // A user who cannot hand a table over keeps it, and must gain no access to its rows by that.
    await requireAllRows(this.#lockHolder, [...allTables, migrationsTable], allCommands);
  }

  createMigrationsTable(): Promise<void> {
    return this.#inTransaction(async (transaction) => {
      const old = await readAccessRules(transaction, [...allTables, ...knexTables]);
      const missing = knexTables.filter((name) => !old.some(({ table }) => table === name));
      await migrateStore(transaction, []);
      await restoreAccessRules(transaction, missing, old);
    });
  }

  run(): Promise<void> {
    return this.#inTransaction(async (transaction) => {
      await replaceTables(transaction);
      // If the store's lock is lost, another process may have filled the tables by now.
      await this.#lockHolder.command('select 1');
    });
  }

  #inTransaction(change: (transaction: Knex.Transaction) => Promise<void>): Promise<void> {
    return migrate(this.#server, (database) => database.transaction(change));
  }
}

async function replaceTables(transaction: Knex): Promise<void> {
  const old = await readAccessRules(transaction, [...allTables, migrationsTable]);
  const existing = allTables.filter((name) => old.some(({ table }) => table === name));
  // A policy may read another table, and the two can then be dropped only together. Otherwise each
  // table gets its own statement, whose error names it.
  const names = existing.map((table) => `"${table}"`);
  const hasPolicies = old.some(({ policies }) => policies.length > 0);
  for (const list of hasPolicies && names.length > 0 ? [names.join(', ')] : names) {
    await transaction.raw(`drop table ${list}`);
  }

  await createTables(transaction);
  await restoreAccessRules(transaction, allTables, old);
}
