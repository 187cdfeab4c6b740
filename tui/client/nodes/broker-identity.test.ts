import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { Chasqui } from '../chasqui.ts';
import type { ConnectOptions } from '../connect.ts';
import { ContextStore } from '../contexts/context-store.ts';
import { rejection } from '../test/rejection.ts';
import type { ScriptedNode } from '../test/scripted-node.ts';
import {
  type ClusterRig,
  clusterIdentity,
  meetAllNodes,
  withCluster,
} from '../test/with-cluster.ts';
import { withEnvironment } from '../test/with-environment.ts';
import { KnownBroker } from './broker-identity.ts';

const serve = () => ({ body: { messages: [] } });
const recovered = 'cluster=ours&timeline=r1&level=11';
const foreign = 'cluster=theirs&timeline=&level=11';
const upgraded = 'cluster=ours&timeline=&level=12';
const single = 'cluster=ours&timeline=standalone&level=11';

/** The number of requests that carried a token or a body. */
function credentialsAt({ asked, askedWho, probes }: ScriptedNode): number {
  const requests = [...asked, ...askedWho].filter((one) => one.body ?? one.headers.authorization);
  return requests.length + probes.filter(({ authorization }) => authorization).length;
}

/** Options with which a call fails as soon as it has tried all nodes. */
const oneRound: ConnectOptions = { backoff: { baseMs: 3_600_000, maxMs: 3_600_000 } };

const untilUsed = (client: Chasqui, node: ScriptedNode) => {
  const before = node.askedOf('/v1/me').length;
  return waitUntil('the node gets calls', async () => {
    await client.users.me();
    return node.askedOf('/v1/me').length > before;
  });
};

const withContexts = (body: (rig: ClusterRig, store: ContextStore) => Promise<void>) =>
  withTemporaryDirectory((directory) =>
    withEnvironment({ CHASQUI_CONFIG_DIR: directory }, () =>
      withCluster(2, serve, (rig) => body(rig, new ContextStore())),
    ),
  );

test('a learned address is judged by the identity that a configured one gave', () => {
  const cases = [
    [clusterIdentity, clusterIdentity, 'trusted'],
    [clusterIdentity, upgraded, 'trusted'],
    [clusterIdentity, foreign, 'otherBroker'],
    [clusterIdentity, recovered, 'otherTimeline'],
    [clusterIdentity, 'cluster=', 'starting'],
    [clusterIdentity, undefined, 'otherBroker'],
    [single, single, 'otherBroker'],
    ['cluster=ours', single, 'otherBroker'],
    ['cluster=ours', foreign, 'otherBroker'],
    ['cluster=ours', clusterIdentity, 'trusted'],
    [undefined, undefined, 'otherBroker'],
    [undefined, clusterIdentity, 'nothingKnown'],
  ] as const;
  for (const [known, shown, verdict] of cases) {
    assert.is(new KnownBroker(known, () => {}).judge(shown), verdict, `${known} and ${shown}`);
  }
});

test('a configured node that restarts or is upgraded stays the same broker', () => {
  const broker = new KnownBroker('cluster=ours', () => assert.unreachable());
  for (const shown of [clusterIdentity, upgraded, 'cluster=']) {
    broker.adopt(shown);
  }
  assert.is(broker.text, upgraded);
});

test('another broker or a trial restore at a learned address gets no credentials, even as the last node', () =>
  withCluster(3, serve, async (rig) => {
    const [own, other, trial] = rig.nodes;
    other!.identity = foreign;
    trial!.identity = recovered;
    const client = await rig.connect(oneRound);
    await meetAllNodes(client);
    await client.waitingNodes();
    await own!.stop();

    const { message } = await rejection(client.users.me());
    await rejection(client.sessions.logIn({ username: 'ana', password: 'secret' }));

    assert.match(message, `${other!.url}: it belongs to another broker`);
    assert.match(message, `${trial!.url}: it is on another timeline`);
    assert.match(message, 'To follow the new timeline, configure the address of one of its nodes');
    assert.equal([credentialsAt(other!), credentialsAt(trial!)], [0, 0]);
  }));

test('a broker that takes over a port while the client is idle gets neither a call nor a socket', () =>
  withCluster(2, serve, async (rig) => {
    const node = rig.nodes[1]!;
    node.offerSocket();
    const client = await rig.connect();
    await meetAllNodes(client);
    await untilUsed(client, node);
    await node.stop();
    node.identity = foreign;
    await node.restart();
    const before = credentialsAt(node);

    for (let n = 0; n < 10; n++) {
      await client.messages.receive('jobs', { waitMs: 0 });
    }

    assert.equal([credentialsAt(node), node.upgrades], [before, 0]);
  }));

test('after a recovery, a running client learns anew from its configured address', () =>
  withCluster(2, serve, async (rig) => {
    const client = await rig.connect();
    await meetAllNodes(client);
    for (const node of rig.nodes) {
      await node.stop();
      node.identity = recovered;
      await node.restart();
    }
    await untilUsed(client, rig.nodes[1]!);
  }));

test('a context whose configured address leads to another broker drops the learned addresses', () =>
  withContexts(async ({ nodes: [configured, learned], connect }, store) => {
    await store.save('c', { nodes: [configured!.url], accessToken: 't' });
    const first = await connect({ context: 'c' });
    await first.cluster();
    await first.close();
    assert.is((await store.get('c')).context.identity, clusterIdentity);

    configured!.identity = foreign;
    learned!.isRemoved = true;
    const second = await connect({ context: 'c' });
    await second.users.me();
    assert.equal(second.nodes, [configured!.url]);
    await second.close();

    assert.equal([(await store.get('c')).context.learned, credentialsAt(learned!)], [[], 0]);
  }));

test('a context of an older release fails over, but only to the cluster that issued its token', () =>
  withContexts(async ({ nodes: [configured, learned], connect }, store) => {
    const accessToken = `e30.${Buffer.from('{"aud":"ours"}').toString('base64url')}.x`;
    await store.save('c', { nodes: [configured!.url], learned: [learned!.url], accessToken });
    await configured!.stop();

    learned!.identity = foreign;
    await rejection((await connect({ context: 'c', ...oneRound })).users.me());
    assert.is(credentialsAt(learned!), 0);

    learned!.identity = clusterIdentity;
    await (await connect({ context: 'c' })).users.me();
  }));

test.run();
