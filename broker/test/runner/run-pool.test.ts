import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runPool } from './run-pool.ts';

const networks = { n: 'changes', w: 'steady', x: 'steady' } as const;

/** Runs one job for each letter; capitals are clusters. Returns the jobs that ran at each start. */
async function runningAtEachStart(names: string, jobsAtOnce: number): Promise<string[]> {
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
  await runPool(jobs, jobsAtOnce);
  return seen;
}

test('a fixed number of jobs runs at once, in their order', async () => {
  assert.equal(await runningAtEachStart('abcd', 2), ['a', 'ab', 'bc', 'cd']);
});

test('a cluster waits for its turn, and later jobs pass it', async () => {
  assert.equal(await runningAtEachStart('ABCd', 3), ['A', 'Ad', 'dB', 'C']);
});

test('a job that changes the network waits for those that need it steady, and the other way round', async () => {
  assert.equal(await runningAtEachStart('wnxa', 3), ['w', 'wx', 'wxa', 'an']);
  assert.equal(await runningAtEachStart('nwa', 3), ['n', 'na', 'aw']);
});

test.run();
