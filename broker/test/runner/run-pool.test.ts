import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type PoolSize, runPool } from './run-pool.ts';

/** Runs one job for each letter; capitals are clusters. Returns the jobs that ran at each start. */
async function runningAtEachStart(names: string, size: PoolSize): Promise<string[]> {
  const running = new Set<string>();
  const seen: string[] = [];
  const jobs = [...names].map((name) => ({
    isCluster: name < 'a',
    async run() {
      running.add(name);
      seen.push([...running].join(''));
      await new Promise(setImmediate);
      running.delete(name);
    },
  }));
  await runPool(jobs, size);
  return seen;
}

test('a fixed number of jobs runs at once, in their order', async () => {
  assert.equal(await runningAtEachStart('abcd', { jobs: 2, clusters: 1 }), ['a', 'ab', 'bc', 'cd']);
});

test('a cluster waits for its turn, and later jobs pass it', async () => {
  assert.equal(await runningAtEachStart('ABCd', { jobs: 3, clusters: 1 }), ['A', 'Ad', 'dB', 'C']);
});

test.run();
