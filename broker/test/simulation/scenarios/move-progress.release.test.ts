// The status, the causes and the metric of a move, as operators get them.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { nodeCauses } from '../../../router/diagnosis/node-causes.ts';
import { ReplacedNode } from './replaced-node.ts';

/** Asks n2, which does not lead, about the partition's move. */
async function observe(cluster: ReplacedNode) {
  const { simulation } = cluster;
  const asked = cluster.node('n2').call((router) => router.cluster(simulation.world.actor));
  await simulation.wait('the status', asked);

  const view = await asked;
  return {
    remainingBytes: view.partitions[1]!.catchUps?.[0]?.remainingBytes,
    movedReplicas: view.nodes.map(({ movedReplicas }) => movedReplicas),
    causes: nodeCauses(view, [], false).map(({ subject }) => subject.title),
    underReplicated: cluster.node(cluster.record.leader!).runtime!.stats.underReplicated,
  };
}

test('a move raises an alarm only while traffic outruns it, and leaves a counted replica behind', async () => {
  const cluster = await ReplacedNode.start({ backlog: 300, perSecond: 1, history: 4 });
  await cluster.replace();

  await cluster.pass(3);
  const early = await observe(cluster);
  await cluster.pass(5);
  const healthy = await observe(cluster);
  assert.ok(healthy.remainingBytes! < early.remainingBytes!);
  assert.equal([healthy.causes, healthy.underReplicated], [[], 0]);

  // The new replica copies 25 messages per second.
  cluster.queue.messagesPerSecond = 30;
  await cluster.pass(80);
  const stalled = await observe(cluster);
  assert.equal(stalled.causes, ['The move of partition 1 to n4 is stalled']);
  assert.is(stalled.underReplicated, 1);

  // The advice is to slow down the senders.
  cluster.queue.messagesPerSecond = 1;
  await cluster.within(120, 'the move ends', () => cluster.record.target === undefined);
  await cluster.pass(0.5);
  const done = await observe(cluster);
  assert.equal([done.causes, done.movedReplicas], [[], [0, 0, 1, 0]]);
});

test.run();
