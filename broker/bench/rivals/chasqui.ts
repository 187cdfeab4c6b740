// Chasqui in the comparison. Another commit can be a rival, to show whether a change has made a row slower.
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { type BenchBroker, queue } from '../bench-broker.ts';
import type { Scale } from '../question.ts';
import { drain } from '../traffic.ts';
import type { Calls, Rival, Send } from './rival.ts';

/** The calls of the SDK on a broker. `connectTo` opens the further clients, and `stack` closes them. */
export function chasquiCalls(broker: BenchBroker, stack: AsyncDisposableStack, connectTo = connect): Calls {
  const { client, processes, token } = broker;
  const sendWith = (own: Chasqui): Send => {
    const orders = own.queue(queue);
    return (payload) => orders.send({ payload });
  };
  const open = async () => stack.use(await connectTo({ nodes: processes.map(({ url }) => url), token }));
  return {
    send: sendWith(client),
    openProducer: async () => sendWith(await open()),
    drain: (count) => drain(client, queue, count),
    purge: () => client.queues.purge(queue),
    async work({ handle, ...options }) {
      const stop = new AbortController();
      const working = client.queue(queue).work(handle, { ...options, signal: stop.signal });
      return () => Promise.all([working, stop.abort()]);
    },
  };
}

/** The file that a checkout has after `npm run build`, and that starts its node. */
export const starterIn = (folder: string): string => resolve(folder, 'dist/broker/bench/bench-broker.js');

/** The node and the SDK of the built checkout in `folder`. */
export function otherCheckout(folder: string, scale: Scale): Rival {
  const load = (path: string) => import(pathToFileURL(path).href);
  return {
    name: `Chasqui in ${basename(resolve(folder))}`,
    confirms: 'on disk',
    program: process.execPath,
    package: 'nodejs',
    async start(servers) {
      const starter: typeof import('../bench-broker.ts') = await load(starterIn(folder));
      const sdk: { connect: typeof connect } = await load(join(resolve(folder), 'dist/tui/client/client.js'));
      const broker = servers.use(await starter.startBroker({ ...scale, profileFolder: undefined }));
      for (const { name, pid } of broker.processes) servers.count(name, pid);
      return chasquiCalls(broker, servers, sdk.connect);
    },
  };
}
