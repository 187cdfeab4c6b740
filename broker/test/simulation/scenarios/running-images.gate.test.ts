// Images of running nodes that are put back (docs/internals/replication.md, rules 58, 69 and 70).
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { backUp } from '../failures/disaster.ts';
import type { DiskCopy } from '../simulated-disk.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { keepMs, MovedPartition } from './moved-partition.ts';
import { RestoredImage } from './restored-image.ts';

const divergedNodes = (cluster: MovedPartition) =>
  cluster.node(cluster.record.leader!).runtime?.runner(1)?.leading?.divergences.nodes ?? [];
const hasMessage = ({ disk }: SimulatedNode, text: string) =>
  disk.log(1).some(({ bytes }) => Buffer.from(bytes).includes(text));

function restore(cluster: MovedPartition, node: SimulatedNode, image: DiskCopy): void {
  // The models cannot follow a leader that commits other entries at the same offsets.
  cluster.simulation.ledger.isMuted = true;
  node.crash(false);
  node.disk.replace(image);
  node.start();
}

/** Moves the only replica, and puts back an image of its new node from the middle of the move. */
async function afterRestoredMove() {
  const cluster = new MovedPartition(3, {}, { copies: 1, minInSync: 1 });
  await cluster.start();
  // An image that also lacks entries of the catalog would be noticed (rule 23).
  await cluster.pass(10_000);
  const old = cluster.node(cluster.record.leader!);
  cluster.simulation.coordinator.drain(old.name, true);

  await cluster.until(() => cluster.record.target !== undefined);
  const target = cluster.node(cluster.record.target![0]!);
  const image = target.disk.copy();
  await cluster.until(() => cluster.record.target === undefined);

  restore(cluster, target, image);
  await cluster.pass(keepMs + 20_000);
  assert.is(cluster.record.leader, target.name);
  assert.not.ok(hasMessage(target, 'orders 5'));
  return { cluster, old };
}

test('both logs are kept and both nodes stay up if the restored leader has committed since', async () => {
  const cluster = new MovedPartition(3);
  await cluster.start();
  const restored = cluster.node(cluster.record.leader!);
  const [wiped, sound] = cluster.record.replicas
    .filter((name) => name !== restored.name)
    .map((name) => cluster.node(name)) as [SimulatedNode, SimulatedNode];
  const image = restored.disk.copy();
  await cluster.send();
  await cluster.pass(2_000);

  sound.crash(false);
  wiped.loseDisk('wipe');
  restore(cluster, restored, image);
  wiped.start();
  await cluster.pass(20_000);
  await cluster.wait(cluster.client.send(1, 'orders', restored));
  assert.match(cluster.trace.findLast((line) => line.startsWith('carol'))!, '11 confirmed');

  sound.start();
  await cluster.pass(20_000);
  assert.equal(divergedNodes(cluster), [sound.name]);
  assert.ok(hasMessage(sound, 'orders 10') && hasMessage(restored, 'orders 11'));
  assert.ok(sound.isUp && restored.isUp);
  assert.not.match(cluster.trace.join('\n'), 'gives up');
});

test('a restored leader gives way to a stale follower, and the partition waits for its member', async () => {
  const cluster = await RestoredImage.of('n3', 'stale');
  await cluster.bringBack('restored');
  await cluster.bringBack('follower');
  assert.match(cluster.trace.join('\n'), 'gives up');
  assert.is(cluster.record.leader, undefined);

  await cluster.bringBack('member');
  await cluster.audit();
});

test('the old node keeps a moved replica whose new node has gone back', async () => {
  const { cluster, old } = await afterRestoredMove();
  assert.ok(hasMessage(old, 'orders 5'));
  assert.equal(divergedNodes(cluster), [old.name]);

  await cluster.wait(old.stop());
  await cluster.wait(old.start());
  await cluster.pass(keepMs + 20_000);
  assert.ok(hasMessage(old, 'orders 5'));
});

test('an operator gives up such a replica by renewing its store', async () => {
  const { cluster, old } = await afterRestoredMove();
  await cluster.wait(old.stop());
  restore(cluster, old, await backUp(old));

  await cluster.until(() => !cluster.holds(old.name));
});

test.run();
