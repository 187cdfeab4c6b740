import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type FaultProxy, withProxy } from '../../../broker/test/rig/network/with-proxy.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { queuePaths } from '../../../proto/http/paths.ts';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import type { Chasqui } from '../chasqui.ts';
import { connectWithoutLogin } from '../connect.ts';
import { clusterIdentity, type MemberNode, withCluster } from '../test/with-cluster.ts';
import type { Retry } from '../transport/transport.ts';

const serve = () => ({ body: { messages: [] } });

interface Rig {
  readonly client: Chasqui;
  readonly configured: MemberNode;
  /** The leader of the queue `jobs`. Its URL is the advertised one. */
  readonly leader: MemberNode;
  /** The way to the leader's private address. */
  readonly inside: FaultProxy;
  /** The address of each try that failed. */
  readonly failedAt: string[];
}

const withTwoAddresses = (body: (rig: Rig) => Promise<void>) =>
  withCluster(2, serve, ({ nodes: [configured, leader], connect }) =>
    withProxy(leader!.url, async (inside) => {
      leader!.privateAddress = inside.address;
      leader!.leads = [partitionOfQueue('jobs', 32)];
      const failedAt: string[] = [];
      const client = await connect({ onRetry: ({ node }) => failedAt.push(node) });
      await client.cluster();
      await body({ client, configured: configured!, leader: leader!, inside, failedAt });
    }),
  );

/** Polls the queue until the leader gets the poll at this address. */
const untilPolledAt = (url: string, { client, leader }: Rig) =>
  waitUntil(`the leader is called at ${url}`, async () => {
    await client.messages.receive('jobs', { waitMs: 0 });
    return leader.askedOf(queuePaths.receive('jobs')).at(-1)?.headers.host === new URL(url).host;
  });

test('outside the network, a client fails over to the advertised address, and loses no try on the private one', () =>
  withTwoAddresses(async (rig) => {
    rig.inside.requests = 'swallow';
    await rig.configured.stop();
    await rig.client.users.me();
    assert.equal(rig.failedAt, [rig.configured.url]);
    assert.is(rig.client.answeringNode, rig.leader.url);
  }));

test('inside the network, a client uses only the private address, until it leaves the network', () =>
  withTwoAddresses(async (rig) => {
    await untilPolledAt(rig.inside.address, rig);
    rig.leader.asked.length = 0;
    for (let n = 0; n < 6; n++) {
      await rig.client.users.me();
    }
    const urls = rig.leader.asked.map(({ headers }) => `http://${headers.host}`);
    assert.equal([...new Set(urls)], [rig.inside.address]);

    rig.inside.refusing = true;
    rig.inside.cutAll();
    await untilPolledAt(rig.leader.url, rig);
  }));

test('a node with two addresses gives one view of the cluster', () =>
  withTwoAddresses(async ({ client }) => {
    assert.is((await client.clusterViews()).length, 2);
  }));

test('a new client whose configured address drops packets loses no try on it', () =>
  withTwoAddresses(async ({ inside, leader }) => {
    inside.requests = 'swallow';
    const context = { nodes: [inside.address], learned: [leader.url], identity: clusterIdentity };
    const onRetry = ({ node }: Retry) => assert.unreachable(node);
    await using client = connectWithoutLogin(context, { onRetry }, () => {});
    await client.users.register({ username: 'ana', password: 'secret' });
  }));

test.run();
