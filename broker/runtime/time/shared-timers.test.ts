import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { TestClock } from '../test/with-runtime.ts';
import { SharedTimers } from './shared-timers.ts';

test('callbacks with the same interval run together, each until it is stopped', () => {
  const clock = new TestClock();
  const timers = new SharedTimers(clock);
  const calls: string[] = [];

  const stopFirst = timers.every(300, () => calls.push('first'));
  clock.tick(100);
  timers.every(300, () => calls.push('second'));
  timers.every(1_000, () => calls.push('slow'));
  clock.tick(200);
  stopFirst();
  clock.tick(300);

  assert.equal(calls, ['first', 'second', 'second']);
});

test('a timer ends with its last callback, and a second stop does not end its successor', () => {
  let running = 0;
  const every = () => {
    running += 1;
    return () => void running--;
  };
  const timers = new SharedTimers({ every });

  const stop = timers.every(300, () => {});
  stop();
  assert.is(running, 0);

  timers.every(300, () => {});
  stop();
  timers.every(300, () => {});
  assert.is(running, 1);
});

test.run();
