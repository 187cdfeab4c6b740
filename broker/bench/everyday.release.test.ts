import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../test/rig/test-unless.ts';
import { everyday } from './everyday.bench.ts';
import type { Scale } from './harness/benchmark.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('the benchmark everyday has a value for Chasqui in every row', async () => {
  const scale = { seconds: 0.2, peerRounds: 1, backlog: 20_000, warmUp: 100, logProgress() {} };
  const { table } = await everyday.run(scale as Partial<Scale> as Scale);

  const lines = table!.slice(1);
  assert.is(lines.length, 20);
  for (const [title, ours] of lines) {
    assert.ok(Number(ours!.replaceAll(',', '')) > 0, `${title}: ${ours}`);
  }
});

test.run();
