import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runPool } from './run-pool.ts';

/** Runs six jobs that end at the third sample of the idle cores. Returns how many had started by then. */
async function startedAtOnce(idleCores: number): Promise<number> {
  const sampled = Promise.withResolvers<number>();
  let started = 0;
  let samples = 0;
  const job = async () => {
    started += 1;
    await sampled.promise;
  };
  await runPool(Array(6).fill(job), { min: 2, max: 3 }, () => {
    samples += 1;
    if (samples === 3) sampled.resolve(started);
    return idleCores;
  });
  assert.is(started, 6);
  return sampled.promise;
}

test('a busy machine runs the minimum number of jobs at once', async () => {
  assert.is(await startedAtOnce(0.1), 2);
});

test('idle cores start more jobs, up to the maximum', async () => {
  assert.is(await startedAtOnce(1), 3);
});

test.run();
