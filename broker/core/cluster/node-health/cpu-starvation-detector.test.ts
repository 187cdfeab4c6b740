import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CpuStarvationDetector } from './cpu-starvation-detector.ts';

/** Returns a function that lets equal ticks pass, and returns the timer factor after them. */
function startWatch() {
  const watch = new CpuStarvationDetector();
  let now = 0;
  let totalCpuMs = 0;
  watch.tick(totalCpuMs, now, 0);

  return (count: number, { ms, cpuMs }: { ms: number; cpuMs: number }): number => {
    for (let tick = 0; tick < count; tick++) {
      now += ms;
      totalCpuMs += cpuMs;
      watch.tick(totalCpuMs, now, ms - 50);
    }
    return watch.timerFactor;
  };
}

const idle = { ms: 51, cpuMs: 1 };
const throttled = { ms: 100, cpuMs: 10 };

test('a node with a tenth of a core is starved after 2 s', () => {
  const pass = startWatch();
  assert.is(pass(19, throttled), 1);
  assert.is(pass(1, throttled), 5);
});

test('an idle node and a busy node on a healthy machine keep the usual timers', () => {
  const pass = startWatch();
  assert.is(pass(1_000, idle), 1);
  assert.is(pass(1_000, { ms: 400, cpuMs: 200 }), 1);
});

test('a node that is frozen now and then keeps the usual timers', () => {
  const pass = startWatch();
  for (let freezes = 0; freezes < 100; freezes++) {
    assert.is(pass(1, { ms: 60_000, cpuMs: 0 }), 1);
    pass(20, idle);
  }
});

test('the usual timers return 30 s after even a long starvation', () => {
  const pass = startWatch();
  pass(10_000, throttled);
  assert.is(pass(599, idle), 5);
  assert.is(pass(1, idle), 1);
});

test.run();
