import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { copyingBytesPerSecond } from '../busy-queue.ts';
import { ReplacedNode } from './replaced-node.ts';

/** A snapshot takes 6 s, and the history lasts less than 1 s. */
const load = { backlog: 150, perSecond: 5, history: 4 };

test('a replica needs one snapshot although the leader changes, and the history shrinks afterwards', async () => {
  const cluster = await ReplacedNode.start(load);
  await cluster.replace();
  await cluster.pass(2);

  await cluster.moveLeader('n2');
  await cluster.within(12, 'n4 joins', () => cluster.isMember('n4'));

  assert.is(cluster.snapshots, 1);
  assert.ok(cluster.queue.longestSendMs < 2_000);
  await cluster.within(5, 'the history is short', () => cluster.history < 15);
});

test('two replicas copy at the same time, each with one snapshot', async () => {
  const cluster = await ReplacedNode.start(load);

  await cluster.replace(['n2', 'n3'], ['n4', 'n5']);
  await cluster.within(12, 'both join', () => cluster.isMember('n4') && cluster.isMember('n5'));

  assert.is(cluster.snapshots, 2);
});

test('a member that is down holds no history back, and needs one snapshot when it returns', async () => {
  const cluster = await ReplacedNode.start(load);
  cluster.node('n3').crash(true);
  await cluster.pass(6);
  assert.ok(cluster.history < 20);

  cluster.simulation.peers.speeds.limit('n3', copyingBytesPerSecond);
  void cluster.node('n3').start();
  await cluster.within(15, 'n3 joins', () => cluster.isMember('n3'));

  assert.is(cluster.snapshots, 1);
});

for (const [whose, name] of Object.entries({ leader: 'n1', member: 'n2' })) {
  test(`a low disk of a ${whose} cancels the snapshot, and frees the history`, async () => {
    const cluster = await ReplacedNode.start({ ...load, backlog: 250 });
    await cluster.replace();
    await cluster.pass(3);
    const { floor } = cluster.runner.log;

    cluster.node(name).disk.freeBytes = 1.9 * limits.freeBytesReserve;
    await cluster.within(4, 'the log is pruned', () => cluster.runner.log.floor > floor + 10);

    assert.is(cluster.snapshots, 0);
  });
}

test.run();
