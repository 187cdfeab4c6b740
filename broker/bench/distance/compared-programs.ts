// The programs that `distance` compares, and the stores that they use.
import { join } from 'node:path';
import { mysqlDirectory } from '../../test/install-system-packages.ts';
import { SharedServer } from '../../test/rig/databases/shared-server.ts';
import { type MysqlRig, withMariadb, withMysql } from '../../test/rig/databases/with-mysql.ts';
import {
  type PostgresRig,
  postgresProgram,
  withPostgres,
} from '../../test/rig/databases/with-postgres.ts';
import { atExit, type BenchBroker, queue } from '../bench-broker.ts';
import type { Scale } from '../harness/benchmark.ts';
import { inFlight, keepSending } from '../harness/traffic.ts';
import { type Checkout, queueCalls } from '../rivals/chasqui.ts';
import type { Calls } from '../rivals/rival.ts';
import { payload, withWorker } from '../steady/load.ts';
import type { Relay } from './relay.ts';

export type Server = PostgresRig | MysqlRig;

/** A column of the table. SQLite has no server. */
export interface Store {
  readonly name: string;
  readonly server?: {
    /** The file that must be installed. */
    readonly program: string;
    run(body: (server: Server) => Promise<void>): Promise<void>;
  };
}

export const sqlite: Store = { name: 'SQLite' };

// The rigs save memory. These settings restore the servers' defaults.
const postgresDefaults = ['-c', 'shared_buffers=128MB', '-c', 'max_connections=100'];
const mysqlDefaults = ['--innodb-buffer-pool-size=128M', '--max-connections=151'];

export const postgres: Store = {
  name: 'PostgreSQL',
  server: {
    program: postgresProgram('postgres'),
    run: (body) => withPostgres(body, postgresDefaults),
  },
};

const mariadb: Store = {
  name: 'MariaDB',
  server: { program: 'mariadbd', run: (body) => withMariadb(body, mysqlDefaults) },
};

const mysql: Store = {
  name: 'MySQL',
  server: {
    program: join(mysqlDirectory, 'bin/mysqld'),
    run: (body) => withMysql(body, mysqlDefaults),
  },
};

/** Starts the server of a store that has one. `stack` stops it. */
export async function startServer(store: Store, stack: AsyncDisposableStack): Promise<Server> {
  const shared = new SharedServer(store.server!.run);
  const server = await shared.get();
  stack.use(atExit(() => void server.process.stop()));
  stack.defer(() => shared.end());
  return server;
}

/** An empty database behind its own relay. */
export interface Database {
  readonly server: Server;
  readonly name: string;
  readonly relay: Relay;
  /** The URL that leads through the relay. */
  readonly url: string;
}

/** A program that runs on one store. */
export interface Side {
  /** Returns the calls on a queue, which it creates if necessary. */
  open(queue: string): Promise<Calls>;
  /** Prepares for working off a backlog, which must then be read from the store. */
  restart?(): Promise<void>;
  readonly durability?: BenchBroker['durability'];
}

/**
 * A program to start. A `node` is Chasqui, a `library` has jobs too, and an `insert` only sends.
 */
export interface Program {
  readonly name: string;
  readonly kind: 'node' | 'library' | 'insert';
  readonly stores: readonly Store[];
  /** Starts the program. Without a database it uses SQLite. `stack` stops it. */
  start(stack: AsyncDisposableStack, database: Database | undefined): Promise<Side>;
}

export const allStores = [sqlite, postgres, mariadb, mysql];

/** Starts a node of a checkout. Its token outlasts a session. `stack` stops the node. */
export async function startNode(
  checkout: Checkout,
  stack: AsyncDisposableStack,
  store: string | undefined,
) {
  const broker = stack.use(await checkout.startBroker({}, [store === undefined ? {} : { store }]));
  const { token } = await broker.client.tokens.create({
    name: 'distance',
    rights: ['publish', 'consume', 'admin'],
  });
  const connect = async (url = broker.url) =>
    stack.use(await checkout.connect({ nodes: [url], token }));
  return { broker, connect, client: await connect() };
}

/** Stores `messages` as fast as possible. */
export function fill(calls: Calls, messages: number): Promise<unknown> {
  return (
    calls.fill?.(payload, messages) ??
    keepSending(() => calls.send(payload), { inFlight, messages })
  );
}

/** Sends `messages` as fast as possible, beside a worker. */
export function sendAndWork(calls: Calls, messages: number): Promise<unknown> {
  return withWorker(calls, (send) => keepSending(() => send(payload), { inFlight, messages }));
}

/** One node of a checkout, with the SDK of the same checkout. */
export function nodeOf(checkout: Checkout, scale: Scale): Program {
  return {
    name: checkout.name,
    kind: 'node',
    stores: allStores,
    async start(stack, database) {
      const { broker, client } = await startNode(checkout, stack, database?.url);
      return {
        durability: broker.durability,
        async open(name) {
          await client.queues.create({ name }, { ifNotExists: true });
          return queueCalls(client, name);
        },
        async restart() {
          await broker.processes[0]!.end('SIGTERM');
          await broker.processes[0]!.start();
          await sendAndWork(queueCalls(client, queue), scale.warmUp / 10);
        },
      };
    },
  };
}

/** The least that a send can cost: one INSERT that commits by itself. */
export const bareInsert: Program = {
  name: 'a bare INSERT',
  kind: 'insert',
  stores: [postgres, mariadb, mysql],
  async start(stack, database) {
    const { server, name, relay } = database!;
    await server.ask(name, 'create table jobs (id serial primary key, payload text)');

    const farServer: Server = Object.create(server, { port: { value: relay.port } });
    const session = await farServer.openSession(name);
    stack.defer(() => session.end());

    const send = (text: string) => session.ask(`insert into jobs (payload) values ('${text}')`);
    return { open: async () => ({ send }) };
  },
};
