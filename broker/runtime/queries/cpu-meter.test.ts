import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CpuMeter } from './cpu-meter.ts';
import { TimeSlicer } from './time-sliced-reader.ts';

const nextTick = () => new Promise((resolve) => setImmediate(resolve));

/** Measures three steps of 10 ms. Between them, the thread does other work for `otherMs`. */
async function measure(otherMs: number): Promise<number> {
  let cpuMs = 0;
  const { signal } = new AbortController();
  const meter = new CpuMeter(signal, () => cpuMs);
  await nextTick();

  for (let step = 0; step < 3; step++) {
    await new TimeSlicer(signal).giveWay();
    cpuMs += 10;
    await nextTick();
    cpuMs += otherMs;
  }
  return meter.ms;
}

test('a task is charged its exact time on an idle node, and at most twice that on a busy one', async () => {
  assert.equal([await measure(0), await measure(1_000)], [30, 60]);
});

test.run();
