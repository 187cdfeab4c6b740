import type { DatabaseServer, ServerConnection } from '../dialects/server/database-server.ts';
import { hasKind, isRetryable, toServerError } from '../dialects/server/server-errors.ts';
import { allTables, migrate } from '../dialects/server/server-schema.ts';
import { migrateStore } from '../migrate-store.ts';
import { createTables, type TableReplacement } from './table-replacement.ts';

/**
 * Statements that change nothing, but test the privileges of a restore on a table. The server
 * checks those first, also for a missing table or column. A rename needs CREATE, ALTER, DROP and
 * INSERT. Like a drop, it waits for open transactions. It then fails because its target exists.
 */
const probesOf = (table: string) => [
  `rename table "${table}" to "${table}"`,
  `select 1 from "${table}" where false`,
  `update "${table}" set id = 0 where false`,
  `delete from "${table}" where false`,
];

/**
 * Replaces the tables in MySQL or MariaDB, which cannot roll that back. Their grants belong to the
 * name of a table or column, so they stay. These servers have no other access rules for a table.
 */
export class MysqlTableReplacement implements TableReplacement {
  readonly #server: DatabaseServer;
  readonly #lockHolder: ServerConnection;

  constructor(server: DatabaseServer, lockHolder: ServerConnection) {
    this.#server = server;
    this.#lockHolder = lockHolder;
  }

  rehearse(): Promise<void> {
    const rethrowObstacle = (cause: unknown) => {
      const error = toServerError(cause, this.#server.location);
      if (hasKind(error, 'refused') || isRetryable(error)) {
        throw error;
      }
    };

    return migrate(this.#server, async (database) => {
      for (const probe of allTables.flatMap(probesOf)) {
        await database.raw(probe).catch(rethrowObstacle);
      }
    });
  }

  createMigrationsTable(): Promise<void> {
    return migrate(this.#server, (database) => migrateStore(database, []));
  }

  async run(): Promise<void> {
    for (const table of allTables) {
      await this.#lockHolder.command(`drop table if exists "${table}"`);
    }
    await migrate(this.#server, createTables);
  }
}
