// BullMQ, on each of its two stores.
import { createPostgresBackend, Queue, Worker } from 'bullmq';
import { SharedServer } from '../../test/rig/databases/shared-server.ts';
import {
  type PostgresRig,
  postgresProgram,
  withPostgres,
} from '../../test/rig/databases/with-postgres.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { queue } from '../bench-broker.ts';
import type { Calls, Rival, RivalServers, Send, WorkerPlan } from './rival.ts';
import { host, startRedis } from './rivals.ts';

type Jobs = Pick<Queue, 'add' | 'drain' | 'close'> & { waitUntilReady(): Promise<unknown> };
type JobWorker = Pick<Worker, 'close'> & { waitUntilReady(): Promise<unknown> };

/** The constructors of BullMQ's two classes for one store. */
interface Backend {
  createQueue(): Jobs;
  createWorker(handle: () => Promise<void>, concurrency: number): JobWorker;
}

async function callsOf(stack: AsyncDisposableStack, backend: Backend): Promise<Calls> {
  const open = async () => {
    const jobs = stack.adopt(backend.createQueue(), (one) => one.close());
    await jobs.waitUntilReady();
    return jobs;
  };
  const sendWith =
    (jobs: Jobs): Send =>
    (payload) =>
      jobs.add('job', payload, { removeOnComplete: true });
  const first = await open();
  const work = async ({ concurrency, handle }: WorkerPlan) => {
    const worker = backend.createWorker(async () => handle(), concurrency);
    await worker.waitUntilReady();
    return () => worker.close();
  };
  return {
    send: sendWith(first),
    openProducer: async () => sendWith(await open()),
    purge: () => first.drain(),
    work,
  };
}

/** The calls of BullMQ on a queue in Redis. `stack` closes the connections. */
export function bullMqCalls(
  stack: AsyncDisposableStack,
  port: number,
  queue: string,
): Promise<Calls> {
  const connection = { host, port };
  return callsOf(stack, {
    createQueue: () => new Queue(queue, { connection }),
    createWorker: (handle, concurrency) => new Worker(queue, handle, { connection, concurrency }),
  });
}

export const bullMq: Rival = {
  name: 'BullMQ',
  confirms: 'on disk (Redis, appendfsync always)',
  program: 'redis-server',
  package: 'redis-server',
  start: async (servers) => bullMqCalls(servers, await startRedis(servers), queue),
};

/** Starts a PostgreSQL with its default memory and syncs. Returns the URL of an empty database. */
async function startPostgres(servers: RivalServers): Promise<string> {
  const sessions = "select pid from pg_stat_activity where datname <> 'postgres'";
  const settings = ['-c', 'shared_buffers=128MB', '-c', 'max_connections=200'];
  const shared = new SharedServer<PostgresRig>((body) => withPostgres(body, settings));
  const server = await shared.get();
  servers.defer(async () => {
    // A closed pool's connections end a moment later. BullMQ would print an error for each that the
    // server ends.
    await waitUntil(
      'the connections have ended',
      async () => (await server.ask('postgres', sessions)).length === 0,
    );
    await shared.end();
  });
  servers.count('postgres', server.process.pid);
  return server.url(await server.createDatabase());
}

export const bullMqOnPostgres: Rival = {
  name: 'BullMQ on PostgreSQL',
  confirms: 'on disk (synchronous_commit on)',
  program: postgresProgram('postgres'),
  package: 'postgresql',
  async start(servers) {
    // The pools keep their connections while the other brokers are measured.
    const connection = {
      connectionString: await startPostgres(servers),
      migrate: true,
      idleTimeoutMillis: 0,
    };
    const calls = await callsOf(servers, {
      createQueue: () => new Queue(queue, { connection }, createPostgresBackend),
      createWorker: (handle, concurrency) =>
        new Worker(queue, handle, { connection, concurrency }, createPostgresBackend),
    });
    return { ...calls, backlogShare: 0.25 };
  },
};
