import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type PoolSize, runPool } from './run-pool.ts';

const networks = { n: 'changes', w: 'steady', x: 'steady' } as const;

/** Runs one job for each letter; capitals are clusters. Returns the jobs that ran at each start. */
async function runningAtEachStart(names: string, size: PoolSize): Promise<string[]> {
  const running = new Set<string>();
  const seen: string[] = [];
  const jobs = [...names].map((name) => ({
    isCluster: name < 'a',
    network: networks[name as keyof typeof networks],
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

test('a job that changes the network waits for those that need it steady, and the other way round', async () => {
  assert.equal(await runningAtEachStart('wnxa', { jobs: 3, clusters: 1 }), [
    'w',
    'wx',
    'wxa',
    'an',
  ]);
  assert.equal(await runningAtEachStart('nwa', { jobs: 3, clusters: 1 }), ['n', 'na', 'aw']);
});

test.run();
