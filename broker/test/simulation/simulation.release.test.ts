import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { runSeed, testSeeds } from './seed-tests.ts';

for (const { name, cluster, last } of [
  { name: 'standalone node', cluster: false, last: isFullMatrix ? 100 : 40 },
  { name: 'cluster', cluster: true, last: isFullMatrix ? 60 : 20 },
]) {
  for (let from = 1; from <= last; from += 20) {
    testSeeds(from, Math.min(from + 19, last), cluster);
  }

  test(`the same seed repeats the run of a ${name}, and another seed does not`, async () => {
    const hashes = [await runSeed(1, cluster), await runSeed(last, cluster)];
    assert.equal([await runSeed(1, cluster), await runSeed(last, cluster)], hashes);
    assert.is.not(hashes[0], hashes[1]);
  });
}

test('a leader that is elected again after a full disk confirms a send only once it is applied', async () => {
  await runSeed(435, true);
});

test.run();
