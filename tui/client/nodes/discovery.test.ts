import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { limits } from '../../../proto/limits.ts';
import type { Chasqui } from '../chasqui.ts';
import { connect } from '../connect.ts';
import { ContextStore } from '../contexts/context-store.ts';
import { gate } from '../test/gate.ts';
import { ScriptedNode, withScriptedNode } from '../test/scripted-node.ts';
import { withClock } from '../test/with-clock.ts';
import { type ClusterRig, meetAllNodes, withCluster } from '../test/with-cluster.ts';
import { withEnvironment } from '../test/with-environment.ts';
import { callAfter } from '../transport/timers.ts';
import { NodeDiscovery } from './node-discovery.ts';

const serve = () => ({ body: {} });
const urlsOf = ({ nodes }: ClusterRig): string[] => nodes.map(({ url }) => url);

/** Makes one call and waits until the client has learned `nodes`. */
async function learned(client: Chasqui, nodes: readonly string[]): Promise<void> {
  await client.users.me();
  const wanted = [...nodes].sort().join();
  await waitUntil('it knows them', () => [...client.nodes].sort().join() === wanted);
}

test('after the first response of one node a client knows and uses all', () =>
  withCluster(3, serve, async (rig) => {
    const client = await rig.connect();
    assert.equal(client.nodes, [rig.nodes[0]!.url]);
    await learned(client, urlsOf(rig));
    await meetAllNodes(client);
    for (const node of rig.nodes) {
      node.asked.length = 0;
    }
    for (let n = 0; n < 9; n++) {
      await client.users.me();
    }
    assert.equal(
      rig.nodes.map(({ asked }) => asked.length),
      [3, 3, 3],
    );
  }));

test('a client names a node that responds, not one that went away', () =>
  withCluster(2, serve, async (rig) => {
    const client = await rig.connect();
    await learned(client, urlsOf(rig));
    const [first, second] = rig.nodes;
    assert.is(client.answeringNode, first!.url);
    await first!.stop();
    await client.users.me();
    await client.users.me();
    assert.is(client.answeringNode, second!.url);
  }));

test('a call of cluster() also discovers the nodes, in one request', () =>
  withCluster(3, serve, async (rig) => {
    const client = await rig.connect();
    await client.cluster();
    assert.is(client.nodes.length, 3);
    await client.users.me();
    assert.is(rig.nodes.flatMap(({ askedWho }) => askedWho).length, 1);
  }));

test('no call waits for a discovery that hangs or fails', async () => {
  const never = gate();
  for (const reported of [
    { bodyAfter: never.opened, body: {} },
    { status: 500, body: 'x' },
    { drop: true },
  ]) {
    const node = new ScriptedNode(serve, () => reported);
    await node.start();
    const client = await connect({ nodes: node.url, token: 't' });
    for (let n = 0; n < 3; n++) {
      await client.users.me();
    }
    await waitUntil('it has asked', () => node.askedWho.length > 0);
    assert.equal(client.nodes, [node.url]);
    await client.close();
    await node.stop();
  }
  never.open();
});

test('an anonymous client runs no discovery', () =>
  withCluster(2, serve, async (rig) => {
    const client = await rig.connect({ token: undefined });
    for (let n = 0; n < 3; n++) {
      await client.sessions.logIn({ username: 'u', password: 'p' });
    }
    assert.equal([rig.nodes[0]!.askedWho.length, client.nodes.length], [0, 1]);
  }));

test('nodes that are draining or not live are left alone while there are others, and used when there are none', () =>
  withCluster(3, serve, async (rig) => {
    const [, second, third] = rig.nodes;
    second!.draining = true;
    third!.live = false;
    const client = await rig.connect();
    await learned(client, urlsOf(rig));
    for (let n = 0; n < 5; n++) {
      await client.users.me();
    }
    assert.equal([second!.asked.length, third!.asked.length], [0, 0]);
    await rig.nodes[0]!.stop();
    for (let n = 0; n < 4; n++) {
      await client.users.me();
    }
    assert.ok(second!.asked.length > 0);
  }));

test('with learnNodes off, only the configured addresses are used', () =>
  withCluster(2, serve, async (rig) => {
    const client = await rig.connect({ learnNodes: false });
    await client.users.me();
    await client.cluster();
    assert.equal([client.nodes, rig.nodes[0]!.askedWho.length], [[rig.nodes[0]!.url], 1]);
  }));

test('a node that comes back at another address is found when another was lost', () =>
  withCluster(3, serve, async (rig) => {
    const client = await rig.connect();
    await learned(client, urlsOf(rig));
    await rig.nodes[2]!.stop();
    await rig.nodes[2]!.start();
    await waitUntil('the new address is used', async () => {
      await client.users.me();
      return client.nodes.includes(rig.nodes[2]!.url);
    });
    assert.is(client.nodes.length, 3, 'the old address is forgotten');
  }));

test('an address that was given is never forgotten, whatever the nodes say', () =>
  withScriptedNode(serve, (aside) =>
    withCluster(2, serve, async (rig) => {
      const client = await rig.connect({ nodes: [rig.nodes[0]!.url, aside.url] });
      // The node outside the cluster reports no members.
      for (let n = 0; n < 2; n++) {
        await client.cluster();
      }
      assert.is(client.nodes.length, 3);
      assert.ok(client.nodes.includes(aside.url));
      await Promise.all(rig.nodes.map((node) => node.stop()));
      await client.users.me();
    }),
  ));

test('an unreachable or invalid learned address costs no try', async () => {
  let reported: { address: string; live: boolean }[] = [];
  const node = new ScriptedNode(serve, () => ({ nodes: reported }));
  await node.start();
  const stopped = new ScriptedNode(serve);
  await stopped.start();
  await stopped.stop();
  const strange = [
    stopped.url,
    'nonsense',
    'ftp://127.0.0.1',
    'http://0.0.0.0:7470',
    'http://10.0.0.1:7470',
  ];
  reported = [node.url, ...strange].map((address) => ({ address, live: true }));
  const failedAt: string[] = [];
  const client = await connect({
    nodes: node.url,
    token: 't',
    onRetry: (retry) => failedAt.push(retry.node),
  });
  await learned(client, [node.url, stopped.url]);
  for (let n = 0; n < 10; n++) {
    await client.users.me();
  }
  assert.equal(failedAt, []);
  await client.close();
  await node.stop();
});

test('however many nodes it learns of, a client uses a bounded number', async () => {
  const many = Array.from({ length: 500 }, (_, n) => ({
    address: `http://127.0.0.1:${n + 1}`,
    live: false,
  }));
  const node = new ScriptedNode(serve, () => ({ nodes: many }));
  await node.start();
  const client = await connect({ nodes: node.url, token: 't' });
  await client.cluster();
  assert.is(client.nodes.length, 3 * limits.nodesMax);
  await client.close();
  await node.stop();
});

test('a context keeps what was learned of it: the next client lives without the node it was given', () =>
  withTemporaryDirectory((directory) =>
    withEnvironment({ CHASQUI_CONFIG_DIR: directory }, () =>
      withCluster(3, serve, async (rig) => {
        const [first, ...others] = rig.nodes;
        const store = new ContextStore();
        await store.save('c', { nodes: [first!.url], accessToken: 't' });
        const once = await connect();
        await once.users.me();
        await once.close();
        const { context } = await store.get('c');
        assert.equal(
          [context.nodes, context.learned],
          [[first!.url], others.map(({ url }) => url)],
        );
        await first!.stop();
        const later = await connect();
        await later.users.me();
        await later.close();
      }),
    ),
  ));

test('a discovery that has failed slowly is not repeated soon, whatever else fails', () =>
  withClock(async (pass) => {
    let fetches = 0;
    const call = async () => {
      fetches += 1;
      await new Promise<void>((resolve) => callAfter(2_000, resolve));
      throw new Error('timed out');
    };
    const transport = { watch() {}, learned: {} } as never;
    const discovery = new NodeDiscovery({ hasToken: true, call } as never, transport, {
      learnNodes: true,
    });
    const fetchesAfter = async (ms: number) => {
      discovery.lost();
      await pass(ms);
      discovery.responded();
      return fetches;
    };

    assert.is(await fetchesAfter(0), 1);
    assert.is(await fetchesAfter(5_000), 1);
    assert.is(await fetchesAfter(5_000), 1);
    assert.is(await fetchesAfter(5_000), 2);
  }));

test.run();
