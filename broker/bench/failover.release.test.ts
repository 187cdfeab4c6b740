import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../test/rig/test-unless.ts';
import { failover } from './failover.bench.ts';
import type { Scale } from './harness/benchmark.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('the benchmark failover reports the failures that are asked for, and none restarts a job', async () => {
  const scale: Partial<Scale> = { peerRounds: 1, only: /seven|frozen$|single/, logProgress() {} };
  const { table } = await failover.run(scale as Scale);

  const lines = table!.slice(1);
  assert.equal(
    lines.map(([title]) => title),
    [
      'until sends are confirmed: leader killed after seven changes',
      'until sends are confirmed: leader frozen',
      'until an idle worker gets a job: leader killed after seven changes',
      'running jobs that start again: leader killed after seven changes',
      'running jobs that start again: leader frozen',
      'running jobs that start again: single node killed and started',
    ],
  );
  for (const [title, _goal, ...cells] of lines) {
    assert.match(cells.join(' '), /^(?:(?:[\d.]+ s ){2} (?:met|missed)|0 0 0 of 20 met)/, title);
  }
});

test.run();
