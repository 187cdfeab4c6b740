// Chasqui in the comparison. Another commit can be a rival, to show whether a change has made a row
// slower.
import { basename, dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import type { NodeSettings } from '../../main.ts';
import { previousRelease, unpackRelease } from '../../test/compat/releases.ts';
import { type BenchBroker, queue, startBroker } from '../bench-broker.ts';
import type { Scale } from '../harness/benchmark.ts';
import { drain } from '../harness/traffic.ts';
import type { Calls, Rival } from './rival.ts';

/**
 * The calls of the SDK on a broker. `connectTo` opens the further clients, and `stack` closes them.
 */
export function chasquiCalls(
  broker: BenchBroker,
  stack: AsyncDisposableStack,
  connectTo = connect,
): Calls {
  const { client, processes, token } = broker;
  const open = async () =>
    stack.use(await connectTo({ nodes: processes.map(({ url }) => url), token }));
  return {
    ...queueCalls(client, queue),
    openProducer: async () => queueCalls(await open(), queue).send,
  };
}

/** The calls of one client on one queue. */
export function queueCalls(client: Chasqui, name: string): Calls {
  const jobs = client.queue(name);
  return {
    send: (payload) => jobs.send({ payload }),
    drain: (count) => drain(client, name, count),
    purge: () => client.queues.purge(name),
    async work({ handle, ...options }) {
      const stop = new AbortController();
      const working = jobs.work(handle, { ...options, signal: stop.signal });
      return () => Promise.all([working, stop.abort()]);
    },
  };
}

/** The file that a checkout has after `npm run build`, and that starts its node. */
export const starterIn = (directory: string): string =>
  resolve(directory, 'dist/broker/bench/bench-broker.js');

export const loadStarter = (directory: string): Promise<typeof import('../bench-broker.ts')> =>
  load(starterIn(directory));

export const loadSdk = (directory: string): Promise<{ connect: typeof connect }> =>
  load(resolve(directory, 'dist/tui/client/client.js'));

const load = (path: string) => import(pathToFileURL(path).href);

export const nameOfCheckout = (directory: string): string =>
  `Chasqui in ${basename(resolve(directory))}`;

/** The node and the SDK of one commit. */
export const thisCheckout = { name: 'Chasqui', startBroker, connect };

export type Checkout = typeof thisCheckout;

export async function loadCheckout(directory: string): Promise<Checkout> {
  const { startBroker } = await loadStarter(directory);
  const { connect } = await loadSdk(directory);
  return { name: nameOfCheckout(directory), startBroker, connect };
}

/** The node and the SDK of the previous release. */
export async function loadRelease(): Promise<Checkout> {
  const { dist } = unpackRelease();
  const { connect } = await loadSdk(dirname(dist));
  const environmentOf = () => ({ BENCH_NODE_MAIN: join(dist, 'broker/main.js') });
  return {
    name: previousRelease.version,
    startBroker: (scale, nodes) => startBroker({ ...scale, environmentOf }, nodes),
    connect,
  };
}

/** The built checkout in `directory` as a rival: a single node, or the cluster of `nodes`. */
export function otherCheckout(
  directory: string,
  scale: Scale,
  nodes?: readonly Partial<NodeSettings>[],
): Rival {
  return {
    name: nameOfCheckout(directory),
    confirms: 'on disk',
    program: process.execPath,
    package: 'nodejs',
    async start(servers) {
      const other = await loadCheckout(directory);
      const broker = servers.use(
        await other.startBroker({ ...scale, profileFolder: undefined }, nodes),
      );
      for (const { name, pid } of broker.processes) {
        servers.count(name, pid);
      }
      return chasquiCalls(broker, servers, other.connect);
    },
  };
}
