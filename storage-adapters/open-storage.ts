import type { StorageOptions } from './dialects/dialect.ts';
import { MysqlServer } from './dialects/mysql/mysql-server.ts';
import { PostgresServer } from './dialects/postgres/postgres-server.ts';
import { ReadOnlySqlite } from './dialects/read-only-sqlite.ts';
import type { DatabaseServer } from './dialects/server/database-server.ts';
import { parseDatabaseAddress } from './dialects/server/server-address.ts';
import { ServerDialect } from './dialects/server/server-dialect.ts';
import { requireDatabase } from './dialects/sqlite-connection.ts';
import { SqliteDialect } from './dialects/sqlite-dialect.ts';
import { KnexStorageAdapter } from './knex-storage-adapter.ts';
import { MemoryStorageAdapter } from './memory-storage-adapter.ts';
import { invalid } from './partition-rules.ts';
import type { StorageAdapter } from './storage-adapter.ts';

type Create = (rest: string, options: StorageOptions) => StorageAdapter;

const postgres = { port: 5432, Server: PostgresServer };
const mysql = { port: 3306, Server: MysqlServer };
const servers = {
  'postgres:': postgres,
  'postgresql:': postgres,
  'mysql:': mysql,
  'mariadb:': mysql,
};

const schemes: Record<string, Create> = {
  'memory:': openMemory,
  'sqlite:': openSqlite,
  ...Object.fromEntries(Object.keys(servers).map((scheme) => [scheme, inServer(scheme)])),
};

/**
 * Creates an adapter, not yet opened, for `sqlite:PATH`, `postgres://USER:PASSWORD@HOST/DATABASE`,
 * `mysql://…` or `memory:`. Relative paths start at the working directory. Throws `invalid` for
 * other URLs.
 */
export function openStorage(url: string, options: StorageOptions = {}): StorageAdapter {
  const scheme = url.slice(0, url.indexOf(':') + 1);
  const create = Object.hasOwn(schemes, scheme) ? schemes[scheme] : undefined;
  if (create === undefined) {
    const known = Object.keys(schemes).join(', ');
    // Name only the scheme: the URL may contain a password.
    throw invalid(
      `there is no store of the kind "${scheme}"; a store begins with one of ${known} or needs --plugin`,
    );
  }
  return create(url.slice(scheme.length), options);
}

/** Adds a plugin's kind of store for the whole process. `scheme` has no colon. */
export function addStoreKind(scheme: string, create: (url: string) => StorageAdapter): void {
  schemes[`${scheme}:`] = (rest) => create(`${scheme}:${rest}`);
}

export const isKnownStore = (url: string): boolean =>
  Object.keys(schemes).some((scheme) => url.startsWith(scheme));

function openMemory(rest: string): StorageAdapter {
  if (rest !== '') {
    throw invalid(`"memory:" takes nothing after it, not "${rest}"`);
  }
  return new MemoryStorageAdapter();
}

function openSqlite(path: string, { mustExist, readOnly }: StorageOptions): StorageAdapter {
  if (path === '' || path.endsWith('/') || path.includes('\0')) {
    throw invalid(`"sqlite:" needs the path of a file after it, not "${path}"`);
  }
  if (path === ':memory:') {
    throw invalid('for a store in memory say "memory:"');
  }
  if (mustExist) {
    requireDatabase(path);
  }
  return new KnexStorageAdapter(readOnly ? new ReadOnlySqlite(path) : new SqliteDialect(path));
}

function inServer(scheme: string): Create {
  return (rest, options) =>
    new KnexStorageAdapter(new ServerDialect(serverOf(scheme + rest, options), options));
}

/** The server of a database URL, not yet connected. `database` replaces the URL's database. */
export function serverOf(
  url: string,
  options: StorageOptions = {},
  database?: string,
): DatabaseServer {
  const scheme = url.slice(0, url.indexOf(':') + 1) as keyof typeof servers;
  const { port, Server } = servers[scheme];
  const address = parseDatabaseAddress(scheme, url.slice(scheme.length), port);
  return new Server({ ...address, database: database ?? address.database }, options);
}
