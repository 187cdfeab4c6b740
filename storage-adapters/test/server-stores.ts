import { test as uvuTest } from 'uvu';
import type { DatabaseProcess } from '../../broker/test/rig/databases/database-process.ts';
import { SharedServer } from '../../broker/test/rig/databases/shared-server.ts';
import {
  hastyMysql,
  type MysqlRig,
  mariadbPackages,
  mysqlPackages,
  withMariadb,
  withMysql,
} from '../../broker/test/rig/databases/with-mysql.ts';
import {
  hastyPostgres,
  type PostgresRig,
  postgresPackages,
  withPostgres,
} from '../../broker/test/rig/databases/with-postgres.ts';
import {
  missingPackage,
  type SkippableTest,
  testUnless,
} from '../../broker/test/rig/test-unless.ts';
import { tablesOfStore } from '../../migrations/migrations.ts';
import type { StoreData, StoreKind } from '../conformance/suite-harness.ts';
import { openStorage } from '../open-storage.ts';

interface TestSession {
  ask(sql: string): Promise<unknown[]>;
  end(): Promise<void>;
}

/** A database server as a test sees it. */
export interface TestServer {
  readonly process: DatabaseProcess;
  readonly port: number;
  /** The `--store` URL of a database. Pass `host` to connect through a proxy. */
  url(database: string, host?: string): string;
  /** Creates an empty database and returns its name. */
  createDatabase(options?: string): Promise<string>;
  endSessions(database: string): Promise<void>;
  ask(database: string, sql: string): Promise<unknown[]>;
  openSession(database: string): Promise<TestSession>;
  setReadOnly(isReadOnly: boolean): Promise<void>;
  cancelWaiting(database: string): Promise<void>;
  /** Identifies the transaction that waits for a lock, if any. Each retry has a new id. */
  waitingTransaction(database: string): Promise<unknown>;
  /** Flips a bit wherever the column contains these bytes. Returns the number of rows changed. */
  flipBit(
    database: string,
    column: { table: string; name: string },
    bytes: Uint8Array,
  ): Promise<number>;
}

/** The columns that the store protects with checksums. */
const columns = [
  { table: 'log_segments', name: 'bodies' },
  { table: 'checkpoints', name: 'header' },
  { table: 'checkpoint_parts', name: 'state' },
  { table: 'index_blocks', name: 'offsets' },
];

/**
 * Provides empty stores. It reuses databases, because emptying one is ten times as fast as creating
 * one.
 */
class ServerStores {
  readonly #server: () => Promise<TestServer>;
  readonly #free: string[] = [];

  constructor(server: () => Promise<TestServer>) {
    this.#server = server;
  }

  async use(body: (data: StoreData) => Promise<void>): Promise<void> {
    const server = await this.#server();
    const database = this.#free.pop() ?? (await server.createDatabase());
    await body({
      createAdapter: () => openStorage(server.url(database), { acceptWeakDurability: true }),
      async flipBit(bytes) {
        let count = 0;
        for (const column of columns) {
          count += await server.flipBit(database, column, bytes);
        }
        return count;
      },
    });
    await server.ask(database, tablesOfStore.map((table) => `delete from ${table}`).join(';'));
    this.#free.push(database);
  }
}

interface ServerOfFile<Server> {
  /** Starts the server on first use. It runs until the tests of the file end. */
  readonly server: () => Promise<Server>;
  /** Counts its tests as skipped where the server is not installed. */
  readonly test: SkippableTest;
}

interface StoresOfFile extends ServerOfFile<TestServer> {
  readonly kind: StoreKind;
}

/** A PostgreSQL server with durable settings. */
export function postgresServer(args: readonly string[] = []): ServerOfFile<PostgresRig> {
  return serverOfFile(
    postgresPackages,
    new SharedServer<PostgresRig>((body) => withPostgres(body, args)),
  );
}

const mysqlServers = {
  mariadb: { packages: mariadbPackages, withServer: withMariadb },
  mysql: { packages: mysqlPackages, withServer: withMysql },
} as const;

/** A MySQL or MariaDB server with durable settings. */
export function mysqlServer(
  name: keyof typeof mysqlServers,
  args: readonly string[] = [],
): ServerOfFile<MysqlRig> {
  const { packages, withServer } = mysqlServers[name];
  return serverOfFile(packages, new SharedServer<MysqlRig>((body) => withServer(body, args)));
}

/** Stores in a PostgreSQL server without fsync, for tests that do not depend on durability. */
export function postgresStores(): StoresOfFile {
  return storesIn('postgres', postgresServer(hastyPostgres));
}

/** Stores in a MySQL or MariaDB server without fsync. */
export function mysqlStores(name: keyof typeof mysqlServers): StoresOfFile {
  return storesIn(name, mysqlServer(name, hastyMysql));
}

function storesIn(name: string, { server, test }: ServerOfFile<TestServer>): StoresOfFile {
  const stores = new ServerStores(server);
  return { kind: { name, open: (body) => stores.use(body) }, server, test };
}

function serverOfFile<Server>(
  packages: readonly string[],
  server: SharedServer<Server>,
): ServerOfFile<Server> {
  const test = testUnless(missingPackage(...packages));
  const { run } = test;
  test.run = () => {
    uvuTest.after(() => server.end()); // Once the stores that tests share are closed.
    run();
  };
  return { server: () => server.get(), test };
}
