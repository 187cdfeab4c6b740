import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { supportedFeatureLevel } from '../../../proto/feature-level.ts';
import type { Cluster } from '../../../proto/http/cluster.ts';
import { levelFence } from '../../cluster/zookeeper/znode-paths.ts';
import { type Ask, mqttLogin } from '../faults/cluster/cluster-client.ts';
import { runClusterFaults } from '../faults/cluster/cluster-faults.ts';
import type { FaultCluster } from '../faults/cluster/fault-cluster.ts';
import type { ServedNode } from '../faults/cluster/served-node.ts';
import type { Fault } from '../faults/cluster/storm.ts';
import { PacketClient } from '../mqtt/packet-client.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { patienceMs, waitUntil } from '../rig/wait-until.ts';
import { zookeeperPackages } from '../rig/with-zookeeper.ts';
import { unpackFirstRelease } from './first-release.ts';
import { attemptAfterTemporaryNack, type Call, useQueue, useTopic } from './forwarded-calls.ts';

const test = testUnless(missingPackage(...zookeeperPackages));
const firstRelease = join(unpackFirstRelease(), 'tui', 'main.js');

/** The steps of an operator who upgrades a cluster. */
class Operator {
  readonly #cluster: FaultCluster;
  #names = 0;

  constructor(cluster: FaultCluster) {
    this.#cluster = cluster;
  }

  async status(node: ServedNode): Promise<Cluster> {
    return waitUntil('the node answers', () => this.#callAt(node)('GET', '/v1/cluster'));
  }

  until(what: string, node: ServedNode, isSo: (status: Cluster) => boolean): Promise<true> {
    return waitUntil(what, async () => isSo(await this.status(node)), { everyMs: 200 });
  }

  async restart(node: ServedNode, release: 'old' | 'new'): Promise<void> {
    await node.stop();
    node.program = release === 'old' ? firstRelease : undefined;
    node.start();
    await this.#cluster.healthy(patienceMs);
  }

  /** Moves the catalog and two data partitions to a node. */
  async letLead({ name }: ServedNode): Promise<void> {
    for (const partition of [0, 1, 2]) {
      await waitUntil(`${name} leads ${partition}`, () => this.#cluster.client.moveLeader(partition, name), {
        everyMs: 200,
      });
    }
  }

  /** Lets a node take partitions, moves them all to the other nodes, and runs `work` while the node has to forward everything. */
  async whileDrained(node: ServedNode, work: () => Promise<void>): Promise<void> {
    const { client } = this.#cluster;
    const { name } = node;
    await this.letLead(node);
    await waitUntil(`${name} drains`, () => client.setDraining(name, true));
    await this.until('the others lead', node, ({ partitions }) =>
      partitions.every(({ leader }) => leader !== name && leader !== ''),
    );
    await work();
    await waitUntil(`${name} drains no more`, () => client.setDraining(name, false));
  }

  /** Runs calls at a node. An election on a busy machine may disturb them: then they run again under a new name. */
  async use<T>(node: ServedNode, calls: (call: Call, name: string) => Promise<T>): Promise<T> {
    const epochs = async () => (await this.status(node)).partitions.map(({ leaderEpoch }) => leaderEpoch).join();
    for (let triesLeft = 10; ; triesLeft--) {
      const before = await epochs();
      try {
        return await calls(this.#callAt(node), `mixed${this.#names++}`);
      } catch (error) {
        const wasDisturbed = /: 503 /.test(String(error)) || (await epochs()) !== before;
        if (!wasDisturbed || triesLeft === 0) throw error;
        await this.until('all partitions are led', node, ({ partitions }) =>
          partitions.every(({ leader }) => leader !== ''),
        );
      }
    }
  }

  /** Creates a queue with a description, which needs level 2. Resolves with the description or the refusal. */
  describeQueue(node: ServedNode): Promise<string> {
    const create = (call: Call, name: string) => call('POST', '/v1/queues', { name, description: 'accepted' });
    return this.use(node, create).then(({ options }) => options.description, String);
  }

  #callAt(node: ServedNode): Call {
    return async (method, path, body) => {
      const answer = await this.#cluster.client.ask(node, { method, path, body, timeoutMs: patienceMs } as Ask);
      if (answer.status < 300) return answer.body;
      throw new Error(`${method} ${path} at ${node.name}: ${answer.status} ${JSON.stringify(answer.body)}`);
    };
  }
}

/** Sends a message to itself through a persistent MQTT session. Resolves with the payload, or the reason of a refusal. */
async function tryMqtt({ name, mqttAddress }: ServedNode): Promise<string> {
  const client = new PacketClient(mqttAddress!);
  try {
    const { connack } = await client.connect({
      ...mqttLogin,
      clientId: name,
      properties: { sessionExpiryInterval: 60 },
    });
    if (connack.reasonCode !== 0) return connack.properties?.reasonString ?? '';
    await client.subscribe(`upgraded/${name}`);
    await client.publish(`upgraded/${name}`, 'served');
    return (await client.payloads(1))[0]!;
  } finally {
    client.socket.destroy();
  }
}

async function upgrade(cluster: FaultCluster): Promise<void> {
  const operator = new Operator(cluster);
  const [n1, n2, n3] = cluster.nodes as [ServedNode, ServedNode, ServedNode];
  const logOf = ({ name }: ServedNode) => readFileSync(join(cluster.folder, `${name}.log`), 'utf8');

  // A new node forwards to old leaders.
  await operator.restart(n1, 'new');
  await operator.whileDrained(n1, async () => {
    await operator.use(n1, useQueue);
    await operator.use(n1, useTopic);
    assert.is(await operator.use(n1, attemptAfterTemporaryNack), 2, 'an old leader counts the attempt');
  });
  assert.match(await operator.describeQueue(n1), /upgrade_needed.*at level 1: n2 .*, n3 /);

  // At level 1 a node can go back.
  await operator.restart(n1, 'old');
  await operator.restart(n1, 'new');

  // An old node forwards to new leaders, and folds their entries.
  await operator.restart(n2, 'new');
  await operator.whileDrained(n3, async () => {
    await operator.use(n3, useQueue);
    await operator.use(n3, useTopic);
    assert.is(await operator.use(n1, attemptAfterTemporaryNack), 1);
  });
  await operator.letLead(n3);
  for (const node of [n1, n2]) assert.match(await tryMqtt(node), 'MQTT starts when every node');

  await n3.stop();
  assert.match(await operator.describeQueue(n2), /upgrade_needed.*n3 is down/);
  await operator.restart(n3, 'new');
  await operator.until('the level rises', n3, ({ featureLevel }) => featureLevel === supportedFeatureLevel);
  assert.is(await operator.describeQueue(n3), 'accepted');
  for (const node of [n1, n2, n3]) await waitUntil('MQTT serves', async () => (await tryMqtt(node)) === 'served');

  // From now on the old release is refused, and leaves the store usable.
  await n3.stop();
  n3.program = firstRelease;
  n3.start();
  await waitUntil('the old release gives up', () => !n3.runs && logOf(n3).includes(levelFence));
  await operator.restart(n3, 'new');
}

test('three nodes of the first release are upgraded one by one under load, and no confirmed message is lost', async () => {
  const told: string[] = [];
  let failure: unknown;
  // The clients only stop when the fault returns, so its error waits until then.
  const fault: Fault = async ({ cluster }) => {
    failure = await upgrade(cluster).catch((error) => error);
    return true;
  };
  const shape = { seed: 1, nodes: 3, more: 0, isRoot: false, program: firstRelease };
  const { anomalies, history } = await runClusterFaults({
    ...shape,
    plan: { faults: [fault] },
    tell: (text) => told.push(text),
  });
  const story = told.join('\n');
  if (failure !== undefined) throw failure;
  assert.equal(anomalies.filter(({ kind }) => kind !== 'slow').slice(0, 20), [], story);
  const crashes = told.filter((text) => text.includes('ended by itself') && !text.includes(levelFence));
  assert.equal(crashes, []);
  assert.ok(history.deliveries.length > 500, 'the clients were busy');
  console.log(`${history.sends.length} sends, ${history.deliveries.length} deliveries`);
});

test.run();
