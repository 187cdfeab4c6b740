import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { partitionStats } from './hosted-partition-metrics.ts';

const replicas = ['n1', 'n2', 'n3'];
const idle = { all: [], data: [], totals: [], closed: { delivered: 7, redelivered: 2 } };
const leader = (isServing: boolean, inSync: string[]) => ({
  isServing,
  leading: { view: { record: { replicas, inSync } }, catchUpTracker: { progress: [] } },
});

test('a partition that is missing a replica is counted by its leader, even if that leader cannot serve yet', () => {
  const follower = { isServing: false, leading: undefined };
  const all = [leader(true, replicas), leader(true, ['n1', 'n2']), leader(false, ['n1']), follower];
  assert.is(partitionStats({ ...idle, all } as never, 3).underReplicated, 2);
});

test('the counters of deliveries include the replicas that have moved away', () => {
  const { delivered, redelivered } = partitionStats(idle as never, 3);
  assert.equal({ delivered, redelivered }, idle.closed);
});

test.run();
