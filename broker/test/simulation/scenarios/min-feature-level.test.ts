// A starting node and the peers of older releases (docs/upgrading.md, "Feature levels").
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { minFeatureLevel } from '../../../../proto/log/feature-level.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { MovedPartition } from './moved-partition.ts';

const levelOf = (node: SimulatedNode) => node.runtime!.featureLevel.current;

/** Three nodes with five messages, which all pin level 10. */
async function pinnedCluster() {
  const cluster = new MovedPartition(3, { maxFeatureLevel: 10 });
  await cluster.start();
  // Simulated nodes create no signing key, and a cluster without one counts as new.
  const { catalogClient } = cluster.node('n1').runtime!;
  await cluster.wait(catalogClient.append({ signingKeyDefined: { id: 'key' } }));
  return cluster;
}

/** Kills a node, and starts it with other settings. */
function restart(node: SimulatedNode, settings: Partial<SimulatedNode>): void {
  node.crash(true);
  Object.assign(node, settings).start();
}

/** Waits until a starting node exits, and returns its last words. */
async function refusalOf({ simulation }: MovedPartition, node: SimulatedNode) {
  await simulation.pass('the node exits', () => node.isDown);
  return JSON.stringify(simulation.ledger.anomalies.splice(0));
}

test('a new cluster serves at the lowest feature level from its first request on', async () => {
  const cluster = new MovedPartition(3);
  const nodes = [...cluster.simulation.nodes.values()];
  for (const node of nodes) {
    node.start();
  }
  await cluster.until(() => nodes.some(({ runtime }) => runtime?.runner(1) !== undefined));
  const first = nodes.find(({ runtime }) => runtime?.runner(1) !== undefined)!;
  assert.ok(levelOf(first) >= minFeatureLevel);
});

test('a starting node exits and names a running peer that is older than 0.9.0', async () => {
  const cluster = new MovedPartition(3);
  await cluster.start();
  restart(cluster.node('n2'), { version: '0.8.0' });
  await cluster.until(() => cluster.simulation.isServing());

  restart(cluster.node('n3'), {});
  assert.match(await refusalOf(cluster, cluster.node('n3')), 'n2 runs release 0.8.0');

  restart(cluster.node('n2'), { version: '0.9.0' });
  cluster.node('n3').start();
  await cluster.until(() => cluster.simulation.isServing());
});

test('a starting node exits and names the running peers that pin level 10', async () => {
  const cluster = await pinnedCluster();
  restart(cluster.node('n3'), { maxFeatureLevel: undefined });
  assert.match(
    await refusalOf(cluster, cluster.node('n3')),
    'a pin on n1, n2 keeps the cluster at level 10',
  );

  await cluster.pass(10_000);
  await cluster.send();
  assert.is(levelOf(cluster.node('n1')), 10);
});

test('a low pin of a peer does not matter once the level has risen, also to an empty node', async () => {
  const cluster = new MovedPartition(3);
  await cluster.start();
  restart(cluster.node('n1'), { maxFeatureLevel: 10 });
  await cluster.until(() => cluster.simulation.isServing());

  const node = cluster.node('n3');
  node.loseDisk('wipe');
  node.start();
  await cluster.until(() => cluster.simulation.isServing());
  await cluster.audit();
});

test('two upgraded nodes raise the level without the third, which is down, and lose nothing', async () => {
  const cluster = await pinnedCluster();
  const [n1, n2, n3] = [...cluster.simulation.nodes.values()];
  for (const node of [n1!, n2!, n3!]) {
    node.crash(false);
    node.maxFeatureLevel = undefined;
  }
  n1!.start();
  n2!.start();
  await cluster.until(() => n1!.isUp && n2!.isUp);
  assert.equal([n1!, n2!].map(levelOf), [minFeatureLevel, minFeatureLevel]);
  const events = [n1!, n2!].flatMap(({ runtime }) => runtime!.events.since().events);
  assert.ok(events.some(({ code }) => code === 'feature_level_raised'));

  n3!.start();
  await cluster.until(() => cluster.simulation.isServing());
  await cluster.audit();
});

test('a node opens no data partition while a running peer, which may have a pin, does not respond', async () => {
  const cluster = await pinnedCluster();
  const { simulation } = cluster;
  const [n1, n2, n3] = [...simulation.nodes.values()];
  simulation.peers.closedPorts.add('n1');
  n1!.crash(true);
  n2!.crash(true);
  restart(n3!, { maxFeatureLevel: undefined });
  Object.assign(n2!, { maxFeatureLevel: undefined }).start();
  n1!.start();

  await cluster.pass(30_000);
  assert.equal(n3!.runtime!.awaitedPeers, ['n1']);
  assert.is(levelOf(n3!), 10);
  assert.is(n3!.runtime!.runner(1), undefined);

  n1!.crash(true);
  await cluster.until(() => n2!.isUp && n3!.isUp);
  assert.is(levelOf(n3!), minFeatureLevel);
});

test.run();
