// The calls that collect their response from several nodes.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeRouter } from '../../router/node-router.ts';
import { calmCluster } from './scenarios/calm-cluster.ts';
import { Simulation } from './simulation.ts';

/**
 * Three simulated nodes. Each has the only replica of one partition, and n1 also has the catalog.
 */
class Cluster extends Simulation {
  readonly actor = this.world.actor;

  async at<T>(node: string, work: (router: NodeRouter) => Promise<T>): Promise<T> {
    const response = this.nodes.get(node)!.call((router) => work(router as NodeRouter));
    await this.wait('a response', response);
    assert.equal(this.ledger.anomalies, []);
    return response;
  }

  leaderOf(partition: number): string | undefined {
    return this.coordinator.now.records.get(partition)?.record.leader;
  }
}

function testCluster(title: string, body: (cluster: Cluster) => Promise<void>): void {
  test(title, async () => {
    const change = calmCluster({ nodes: 3, latecomers: 0, copies: 1, minInSync: 1, partitions: 3 });
    const cluster = new Cluster(1, { cluster: true, change });
    for (const node of cluster.nodes.values()) {
      node.start();
    }
    await cluster.pass('the cluster is created', () => cluster.isServing());
    await body(cluster);
  });
}

const message = { payload: Buffer.from('1'), contentType: 'text/plain', headers: [], key: '' };

testCluster(
  'every node explains a route alike, and names a partition whose leader is frozen',
  async (cluster) => {
    const { actor } = cluster;
    const explain = (node: string) =>
      cluster.at(node, (router) => router.explainRoute(actor, { address: 'news/1' }));
    const { partitions } = await cluster.at('n2', ({ topics }) => topics.create(actor, 'news', {}));
    const leader = cluster.leaderOf(partitions[0]!)!;
    await cluster.at('n2', ({ subscriptions }) =>
      subscriptions.put(actor, 'all', { filter: 'news/#' }, { maxLength: 1 }),
    );
    const published = {
      ...message,
      queue: '',
      topic: { name: 'news', path: '1' },
      dueAt: 0,
      sequence: undefined,
    };
    await cluster.at('n3', (router) => router.send(actor, [published]));
    for (const node of cluster.nodes.keys()) {
      const { receivers, refusal, notes } = await explain(node);
      assert.equal(
        [receivers.map(({ name, cause }) => `${name} ${cause}`), refusal, notes],
        [['all full'], undefined, []],
      );
    }
    assert.is.not(leader, 'n1');
    cluster.nodes.get(leader)!.pause();
    const { receivers, refusal, notes } = await explain('n1');
    assert.equal([receivers[0]?.gets, refusal?.code], [true, 'partition_unavailable']);
    assert.equal(notes, [`The node ${leader} is down. Its MQTT clients may be missing.`]);
  },
);

testCluster(
  'a list of schedules does not wait for a frozen leader, and shows its schedules as pending',
  async (cluster) => {
    const { actor } = cluster;
    const expected: boolean[] = [];
    for (const queue of ['a', 'b', 'c', 'd']) {
      const { partition } = await cluster.at('n1', (router) =>
        router.createQueue(actor, queue, {}),
      );
      await cluster.at('n1', ({ schedules }) =>
        schedules.create(actor, queue, { queue, cron: '@yearly', message }),
      );
      expected.push(cluster.leaderOf(partition) === 'n2');
    }
    cluster.nodes.get('n2')!.pause();
    const { items } = await cluster.at('n1', ({ schedules }) =>
      schedules.list(actor, { limit: 9 }),
    );
    assert.equal([items.map(({ pending }) => pending), new Set(expected).size], [expected, 2]);
  },
);

testCluster(
  'a quota sums all partitions, holds on every node, and stays full while a leader is frozen',
  async (cluster) => {
    const actor = { user: 'ana', admin: false };
    const queueAt = new Map<string | undefined, string>();
    for (const queue of 'abcdefgh') {
      const { partition } = await cluster.at('n1', (router) =>
        router.createQueue(actor, queue, {}),
      );
      queueAt.set(cluster.leaderOf(partition), queue);
    }
    const { catalogClient } = cluster.nodes.get('n1')!.runtime!;
    const id = await cluster.at('n1', () => catalogClient.append({ userDefined: { name: 'ana' } }));
    await cluster.at('n1', () =>
      catalogClient.append({ userDefined: { id, name: 'ana', quotas: { maxBytes: 303 } } }),
    );
    const send = async (node: string, leader: string) => {
      const sent = { ...message, queue: queueAt.get(leader)!, dueAt: 0, sequence: undefined };
      const [result] = await cluster.at(node, (router) => router.send(actor, [sent]));
      return 'error' in result! ? result.error.code : 'stored';
    };
    const pass = (ms: number) => {
      const runtime = cluster.nodes.get('n1')!.runtime!;
      return cluster.at('n1', () => new Promise<void>((resolve) => runtime.after(ms, resolve)));
    };
    const nodes = [...cluster.nodes.keys()];
    for (const leader of nodes) {
      assert.is(await send('n2', leader), 'stored');
    }
    await pass(1_000);
    for (const node of nodes) {
      for (const leader of nodes) {
        assert.is(await send(node, leader), 'quota_exceeded');
      }
    }
    cluster.nodes.get('n3')!.pause();
    await pass(5_000);
    assert.is(await send('n1', 'n2'), 'quota_exceeded');
    await cluster.at('n1', ({ queues }) => queues.purge(actor, queueAt.get('n1')!, 'all'));
    await pass(8_000);
    assert.is(await send('n1', 'n2'), 'stored');
  },
);

testCluster(
  'every node counts the messages that new options delete, and learns why a subscription is gone',
  async (cluster) => {
    const { actor } = cluster;
    const published = { ...message, queue: '', topic: { name: 'news', path: '1' }, dueAt: 0 };
    await cluster.at('n2', ({ topics }) => topics.create(actor, 'news', { partitions: 3 }));
    await cluster.at('n2', ({ subscriptions }) =>
      subscriptions.put(actor, 'news', { filter: 'news/#' }, {}),
    );
    const two = [published, published].map((one) => ({ ...one, sequence: undefined }));
    await cluster.at('n2', (router) => router.send(actor, two));

    const changes = [
      { kind: 'subscription', name: 'news', patch: { ttlMs: 1_000 } },
      { kind: 'topic', name: 'news', patch: { retentionMs: 1_000 } },
    ] as const;
    for (const node of cluster.nodes.keys()) {
      for (const change of changes) {
        const { messages } = await cluster.at(node, (router) =>
          router.previewChange(actor, change),
        );
        assert.equal(messages, { atLeast: 2, atMost: 2 });
      }
    }

    await cluster.at('n2', ({ topics }) =>
      topics.delete(actor, 'news', { withSubscriptions: true }),
    );
    const detail = await cluster.at('n3', ({ subscriptions }) =>
      subscriptions.get(actor, 'news').catch((error) => error.detail),
    );
    assert.match(detail, 'deleted it together with its topic news');
  },
);

test.run();
