import * as assert from 'uvu/assert';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { withCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { followEvents } from '../rig/http/follow-events.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { withNodeProcess } from '../rig/with-node-process.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const visitors = Array.from({ length: 2_000 }, (_, n) => n);
const steps = Array.from({ length: 20 }, (_, n) => n);

interface Viewer {
  /** The payloads, gaps and errors so far. */
  seen(): unknown[];
  /** Cuts the stream, and resumes it with a new ticket at the next node. */
  reconnect?(): Promise<void>;
}

type OpenViewer = (server: Chasqui, visitor: number, nodes: string[]) => Promise<Viewer>;

const openSdkFeed: OpenViewer = (server, visitor) =>
  new Promise((resolve, reject) => {
    const seen: unknown[] = [];
    const feed = server.feed(`shop/${visitor}`, {
      onOpen: () => resolve({ seen: () => seen }),
      onDropped: () => seen.push('gap'),
    });
    const read = async () => {
      for await (const message of feed) {
        seen.push(message.json());
      }
    };
    read().catch(reject);
  });

const openTicketStream: OpenViewer = async (server, visitor, nodes) => {
  const filter = `shop/${visitor}`;
  const open = async (index: number, cursor = '') => {
    const { ticket } = await server.feedTicket({ filter });
    const query = new URLSearchParams({ filter, ticket, cursor });
    const stream = await followEvents(`${nodes[index % nodes.length]}/v1/feed?${query}`, {});
    await stream.until(1);
    return stream;
  };

  let stream = await open(visitor);
  let earlier: typeof stream.events = [];
  return {
    seen: () =>
      [...earlier, ...stream.events]
        .filter(({ event }) => event !== 'position')
        .map(({ event, data }) => (event === 'message' ? data.payload : event)),
    reconnect: async () => {
      stream.vanish();
      earlier = [...stream.events];
      stream = await open(visitor + 1, earlier.at(-1)!.id);
    },
  };
};

/** Serves all visitors with one token of an ordinary user, and checks the messages of each. */
async function serveVisitors(nodes: string[], login: string, open: OpenViewer): Promise<void> {
  await using owner = await connect({ nodes, token: login });
  await owner.topics.create({ name: 'shop', private: true, partitions: 3 });
  const { token } = await owner.tokens.create({
    name: 'server',
    pattern: 'shop',
    rights: ['publish', 'watch'],
  });
  // On a busy machine, a burst of 2,000 publishes can outlast the default timeout.
  await using server = await connect({ nodes, token, timeoutMs: slowly.deadlineMs });
  const viewers = await Promise.all(visitors.map((n) => open(server, n, nodes)));

  for (const step of steps) {
    const leaving = viewers.filter((_, n) => n % steps.length === step);
    await Promise.all([
      ...leaving.map((viewer) => viewer.reconnect?.()),
      ...visitors.map((n) =>
        server.topic('shop').publish(`${n}`, { payload: [n, step], key: `${n}` }),
      ),
    ]);
  }

  for (const [n, { seen }] of viewers.entries()) {
    const isDone = () => seen().length >= steps.length || !seen().every(Array.isArray);
    await waitUntil(`viewer ${n} has its messages`, isDone, { ...slowly, seen });
    assert.equal(
      seen(),
      steps.map((step) => [n, step]),
    );
  }
}

const ways = { 'feeds of the SDK': openSdkFeed, 'streams with tickets': openTicketStream };
for (const [way, open] of Object.entries(ways)) {
  test(`2,000 ${way} miss no message on one node`, () =>
    withNodeProcess({}, (node) => serveVisitors([node.address], node.token, open)));

  test(`2,000 ${way} miss no message on three nodes`, () =>
    withCluster(({ nodes, token }) => {
      const addresses = Array.from(nodes.values(), ({ address }) => address);
      return serveVisitors(addresses, token, open);
    }));
}

test.run();
