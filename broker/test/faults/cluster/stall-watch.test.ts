import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Progress } from '../programs/progress.ts';
import { now } from './cluster-client.ts';
import { StallWatch } from './stall-watch.ts';

/** Judges the last minute of a worker that succeeded so many seconds ago, with a limit of 20 s. */
async function judge(...secondsAgo: number[]): Promise<StallWatch> {
  const to = now();
  const worker = new Progress('workers', 'a worker');
  for (const seconds of secondsAgo) {
    worker.succeeded(to - seconds * 1_000);
  }
  worker.failed('refused', to - 1_000);
  const watch = new StallWatch([worker], 20_000);
  await watch.expectProgress('a cut', to - 60_000);
  return watch;
}

/** A success that comes after the judgement has begun. */
const soon = -3_600;

test('a client that has no success for less than the limit has not stalled', async () => {
  const { anomalies, longestMs } = await judge(45, 27, 10, 0, soon);
  assert.equal(anomalies, []);
  assert.is(Math.round(longestMs / 1_000), 18);
});

test('a client that works again after too long a gap has stalled', async () => {
  const { anomalies } = await judge(55, 25, 10, 0, soon);
  assert.equal(anomalies, [
    { kind: 'stalled', text: 'a cut: no success in 30000 ms for a worker (refused)' },
  ]);
});

test('a client that never works again has stalled', async () => {
  const { anomalies } = await judge(45, 30);
  assert.match(anomalies[0]!.text, /^a cut: no success in 3\d+ ms/);
});

test.run();
