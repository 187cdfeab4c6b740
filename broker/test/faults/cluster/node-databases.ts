import { tablesOfStore } from '../../../../migrations/migrations.ts';
import type { DatabaseProcess } from '../../rig/databases/database-process.ts';
import { SharedServer } from '../../rig/databases/shared-server.ts';
import { withMariadb } from '../../rig/databases/with-mysql.ts';
import { withPostgres } from '../../rig/databases/with-postgres.ts';

/** A PostgreSQL or MariaDB database that holds one node's data. */
export interface NodeDatabase {
  /**
   * The database URL. It names a Unix socket, which is reachable from inside a network namespace.
   */
  readonly url: string;
  readonly server: DatabaseProcess;
  /** Drops the node's tables, to simulate a lost disk. */
  empty(): Promise<unknown>;
}

/** The operations common to the PostgreSQL and MariaDB test servers. */
interface Rig {
  readonly process: DatabaseProcess;
  createDatabase(): Promise<string>;
  socketUrl(database: string): string;
  ask(database: string, sql: string): Promise<unknown>;
}

/** Runs a PostgreSQL and a MariaDB server, each with a database for one node. */
export class NodeDatabases {
  readonly #servers: readonly SharedServer<Rig>[] = [
    new SharedServer<Rig>((body) => withPostgres(body)),
    new SharedServer<Rig>((body) => withMariadb(body)),
  ];
  #opened: readonly NodeDatabase[] = [];

  get opened(): readonly NodeDatabase[] {
    return this.#opened;
  }

  async open(): Promise<void> {
    this.#opened = await Promise.all(
      this.#servers.map(async (server) => databaseIn(await server.get())),
    );
  }

  killNow(): void {
    for (const { server } of this.#opened) {
      void server.stop('SIGKILL');
    }
  }

  async close(): Promise<void> {
    for (const server of this.#servers) {
      await server.end();
    }
  }
}

async function databaseIn(rig: Rig): Promise<NodeDatabase> {
  const name = await rig.createDatabase();
  const tables = [...tablesOfStore, 'knex_migrations', 'knex_migrations_lock'];
  return {
    url: rig.socketUrl(name),
    server: rig.process,
    empty: () => rig.ask(name, `drop table if exists ${tables.join(', ')}`),
  };
}
