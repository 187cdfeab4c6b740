import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SyncLatencyMeter } from './sync-latency-meter.ts';

function timerRig() {
  const time = { now: 0, busyMs: 0 };
  const timer = new SyncLatencyMeter({ steady: () => time.now }, () => time.busyMs);
  const write = (ms: number, busyMs = 0) => {
    const end = timer.begin(7);
    time.now += ms;
    time.busyMs += busyMs;
    end();
  };
  return { time, timer, write };
}

test('one outlier does not change the typical write, and two do', () => {
  const { timer, write } = timerRig();
  assert.is(timer.typical, undefined);
  for (const ms of [3, 4, 300]) {
    write(ms);
  }
  assert.is(timer.typical!.ms, 4);
  write(250, 100);
  const { ms, idleMs, bytes } = timer.typical!;
  assert.equal({ ms, idleMs, bytes }, { ms: 250, idleMs: 150, bytes: 7 });
});

test('a long write is a stall, unless the node was busy meanwhile', () => {
  const { timer, write } = timerRig();
  write(2_200);
  write(3_000, 2_500);
  write(3);
  assert.equal(timer.lastStall, { ms: 2_200, idleMs: 2_200, bytes: 7, endedAt: 2_200 });
});

test('after a rest only the last write counts', () => {
  const { time, timer, write } = timerRig();
  for (const ms of [3, 4, 300]) {
    write(ms);
  }
  time.now += 60_000;
  assert.equal([timer.typical!.ms, timer.restedMs], [300, 60_000]);
});

test('a write that hangs counts before it has ended', () => {
  const { time, timer, write } = timerRig();
  write(3);
  timer.begin(0);
  time.now += 1_000;
  assert.equal([timer.typical!.ms, timer.restedMs], [1_000, 0]);
});

test.run();
