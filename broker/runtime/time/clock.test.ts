import { getEventListeners } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type After, sleepOn, withinTime } from './clock.ts';

/** Timers that fire only when the test says so. */
function manualTimers() {
  const running = new Map<() => void, number>();
  const after: After = (delayMs, callback) => {
    running.set(callback, delayMs);
    return () => running.delete(callback);
  };
  const fire = () => {
    for (const callback of running.keys()) {
      callback();
    }
  };
  return { after, fire, delays: () => [...running.values()] };
}

const failure = new Error('failed');
const caught = (error: unknown) => error;

test('a result that comes in time is returned, and the timer stops', async () => {
  const { after, delays } = manualTimers();
  assert.is(await withinTime(after, 50, Promise.resolve(1)), 1);
  assert.is(
    await withinTime<number>(after, 50, (callback) => queueMicrotask(() => callback(2))),
    2,
  );
  assert.equal(delays(), []);
});

test('an error that comes in time is passed on, and the timer stops', async () => {
  const { after, delays } = manualTimers();
  const throwing = () => {
    throw failure;
  };
  assert.is(await withinTime(after, 50, Promise.reject(failure)).catch(caught), failure);
  assert.is(await withinTime(after, 50, throwing).catch(caught), failure);
  assert.equal(delays(), []);
});

test('a timeout gives undefined, and a later error is ignored', async () => {
  const { after, fire, delays } = manualTimers();
  const work = Promise.withResolvers<number>();
  const waiting = withinTime(after, 50, work.promise);
  assert.equal(delays(), [50]);
  fire();
  work.reject(failure);
  assert.is(await waiting, undefined);
});

for (const end of [
  'an answer',
  'an immediate answer',
  'a timeout',
  'an abort',
  'an earlier abort',
]) {
  test(`a wait that ends with ${end} unsubscribes once, and leaves no timer or listener`, async () => {
    const { after, fire, delays } = manualTimers();
    const abort = new AbortController();
    let unsubscribed = 0;
    let notify = (_value: number) => {};
    const subscribe = (callback: (value: number) => void) => {
      notify = callback;
      if (end === 'an immediate answer') {
        callback(1);
      }
      return () => unsubscribed++;
    };
    if (end === 'an earlier abort') {
      abort.abort();
    }
    const waiting = withinTime(after, 50, subscribe, abort.signal);
    if (end === 'an answer') {
      notify(1);
    }
    if (end === 'a timeout') {
      fire();
    }
    if (end === 'an abort') {
      abort.abort();
    }
    assert.equal([unsubscribed, delays(), getEventListeners(abort.signal, 'abort')], [1, [], []]);
    notify(2);
    assert.equal([await waiting, unsubscribed], [end.endsWith('answer') ? 1 : undefined, 1]);
  });
}

test('a sleep ends when its time is up or its signal aborts', async () => {
  const { after, fire, delays } = manualTimers();
  const abort = new AbortController();
  const whole = sleepOn(after, 10);
  const aborted = sleepOn(after, 20, abort.signal);
  assert.equal(delays(), [10, 20]);
  abort.abort();
  await aborted;
  assert.equal(delays(), [10]);
  fire();
  await whole;
});

test.run();
