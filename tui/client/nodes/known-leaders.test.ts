import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { messagePaths, queuePaths, subscriptionPaths } from '../../../proto/http/paths.ts';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import type { ScriptedRequest } from '../test/scripted-node.ts';
import { type ClusterRig, meetAllNodes, withCluster } from '../test/with-cluster.ts';

const partition = partitionOfQueue('jobs', 32);
const other = partitionOfQueue('mail', 32);
const receipt = { id: '1-1', partition: 1, offset: 1, copies: 3 };
/** Accepts every send and responds to every receive with no messages. */
const serve = ({ path, body }: ScriptedRequest) =>
  path === messagePaths.all
    ? { status: 201, body: { results: body.messages.map(() => receipt) } }
    : { body: { messages: [], results: [] } };

const countsOf = ({ nodes }: ClusterRig, path: string) =>
  nodes.map((node) => node.askedOf(path).length);

/** A client that has learned the partition leaders. */
async function connected(rig: ClusterRig) {
  const client = await rig.connect();
  await meetAllNodes(client);
  return client;
}

test('calls on a queue go to the leader of its partition', () =>
  withCluster(3, serve, async (rig) => {
    rig.nodes[2]!.leads = [partition];
    const client = await connected(rig);
    for (let n = 0; n < 4; n++) {
      await client.queue('jobs').send({ payload: n });
      await client.messages.receive('jobs', { waitMs: 0 });
      await client.messages.settle('jobs', {});
    }
    for (const path of [messagePaths.all, queuePaths.receive('jobs'), queuePaths.settle('jobs')]) {
      assert.equal(countsOf(rig, path), [0, 0, 4], path);
    }
  }));

test('calls on a subscription go to the leader of its last message', () => {
  const deliver = () => ({ body: { messages: [{ id: `${other}-7` }], results: [] } });
  return withCluster(3, deliver, async (rig) => {
    rig.nodes[1]!.leads = [other];
    const { messages } = (await connected(rig)).subscriptions;
    for (let n = 0; n < 6; n++) {
      await messages.receive('jobs', { waitMs: 0 });
      await messages.settle('jobs', {});
    }
    assert.equal(countsOf(rig, subscriptionPaths.settle('jobs')), [0, 6, 0]);
    assert.ok(countsOf(rig, subscriptionPaths.receive('jobs'))[1]! >= 5);
  });
});

test('a subscription without messages, and a partition that nobody is known to lead, are asked for round robin', () =>
  withCluster(3, serve, async (rig) => {
    rig.nodes[2]!.leads = [partition];
    const client = await connected(rig);
    for (let n = 0; n < 3; n++) {
      await client.subscriptions.messages.receive('jobs', { waitMs: 0 });
      await client.queues.messages.receive('mail', { waitMs: 0 });
    }
    const asked = [subscriptionPaths.receive('jobs'), queuePaths.receive('mail')].map((path) =>
      countsOf(rig, path),
    );
    assert.equal(
      asked.map((counts) => Math.max(...counts) < 3),
      [true, true],
    );
  }));

test('messages of one request that go to several partitions go to the nodes round robin', () =>
  withCluster(2, serve, async (rig) => {
    rig.nodes[1]!.leads = [partition];
    rig.nodes[0]!.leads = [other];
    const client = await connected(rig);
    for (let n = 0; n < 4; n++) {
      await Promise.all(['jobs', 'mail'].map((name) => client.queue(name).send({ payload: n })));
    }
    assert.equal(countsOf(rig, messagePaths.all), [2, 2]);
  }));

test('another node is tried at once when the leader is down', () =>
  withCluster(3, serve, async (rig) => {
    const [, , leader] = rig.nodes;
    leader!.leads = [partition];
    const client = await connected(rig);
    await leader!.stop();
    for (let n = 0; n < 3; n++) {
      await client.queue('jobs').send({ payload: n });
    }
    leader!.draining = true;
    await leader!.restart();
    await client.cluster();
    for (let n = 0; n < 3; n++) {
      await client.queue('jobs').send({ payload: n });
    }
    assert.is(
      leader!.askedOf(messagePaths.all).length,
      0,
      'nor is one that gives up what it leads',
    );
  }));

test.run();
