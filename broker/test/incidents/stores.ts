// The kinds of store on which a healthy broker is checked.
import type { NodeSettings } from '../../main.ts';
import {
  mariadbPackages,
  mysqlPackages,
  withMariadb,
  withMysql,
} from '../rig/databases/with-mysql.ts';
import { postgresPackages, withPostgres } from '../rig/databases/with-postgres.ts';

type Body = (settings: Partial<NodeSettings>) => Promise<void>;

interface Store {
  readonly name: string;
  readonly packages: readonly string[];
  /** Runs `body` with the settings of a node that uses an empty store of this kind. */
  provide(body: Body): Promise<void>;
}

interface DatabaseServer {
  createDatabase(): Promise<string>;
  url(database: string): string;
}

const onDatabase = (body: Body) => async (server: DatabaseServer) =>
  body({ store: server.url(await server.createDatabase()) });

export const stores: readonly Store[] = [
  { name: 'memory', packages: [], provide: (body) => body({ store: 'memory:' }) },
  { name: 'SQLite', packages: [], provide: (body) => body({}) },
  {
    name: 'PostgreSQL',
    packages: postgresPackages,
    provide: (body) => withPostgres(onDatabase(body)),
  },
  { name: 'MariaDB', packages: mariadbPackages, provide: (body) => withMariadb(onDatabase(body)) },
  { name: 'MySQL', packages: mysqlPackages, provide: (body) => withMysql(onDatabase(body)) },
];
