import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../test/rig/test-unless.ts';
import type { Scale } from './harness/benchmark.ts';
import { lightLoad } from './light-load.bench.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('the benchmark light-load reports the share of a core for each of three nodes', async () => {
  const scale: Partial<Scale> = { seconds: 0.2, warmUp: 100, only: /Chasqui/, logProgress() {} };
  const { table } = await lightLoad.run(scale as Scale);

  const lines = table!.slice(1);
  assert.equal(
    lines.map(([title]) => title),
    ['idle, Chasqui', '20 jobs/s, Chasqui'],
  );
  for (const [title, ...cells] of lines) {
    const plausible = cells.map(Number).filter((percent) => percent > 0 && percent < 200);
    assert.is(plausible.length, 3, `${title}: ${cells}`);
  }
});

test.run();
