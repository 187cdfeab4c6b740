import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ReplacedNode } from './replaced-node.ts';

const loads = [
  { backlog: 2_000, perSecond: 5, history: 64 },
  { backlog: 2_000, perSecond: 5, history: 1_024 },
  { backlog: 2_000, perSecond: 1, history: 64 },
  { backlog: 200, perSecond: 20, history: 8 },
];

for (const load of loads) {
  const { backlog, perSecond, history } = load;
  test(`a replica copies ${backlog} MB once, beside ${perSecond} MB/s and a history of ${history} MB`, async () => {
    const cluster = await ReplacedNode.start(load);
    const shortestSeconds = backlog / (25 - perSecond);

    await cluster.replace();
    await cluster.within(1.25 * shortestSeconds + 10, 'n4 joins', () => cluster.isMember('n4'));

    assert.is(cluster.snapshots, 1);
    assert.ok(cluster.queue.longestSendMs < 2_000);
  });
}

test.run();
