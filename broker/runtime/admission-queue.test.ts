import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { AdmissionQueue } from './admission-queue.ts';

/** A line whose calls take `callMs` each, and may wait for 100 times as long. */
function openQueue(callMs = 1) {
  let now = 0;
  let idle = 0;
  const workers = { isActive: false };
  const planned: (() => void)[] = [];
  const queue = new AdmissionQueue(100 * callMs, workers, {
    now: () => now,
    afterInput: (next) => planned.push(next),
    afterRest: (next) => planned.push(next),
    idleMs: () => idle,
  });
  let started = '';

  const work = async (name: string) => {
    now += callMs;
    started += name;
    return name;
  };
  const call = (user: string, name = user, memory?: Disposable) =>
    queue.run(user, () => work(name), memory);
  const proceed = (name: string) => queue.proceed(() => work(name));
  /** Ends a tick after other work. Returns all calls that have started so far. */
  const tick = (otherWorkMs = 0, idleMs = 0) => {
    now += otherWorkMs + idleMs;
    idle += idleMs;
    planned.shift()?.();
    return started;
  };
  return { workers, line: queue, call, proceed, tick, planned, started: () => started };
}

test('calls start at once until their time is used up, and the rest follow in order, tick by tick', async () => {
  const { line: queue, call, tick, started } = openQueue();
  const results = [...'1234567'].map((name) => call('ana', name));
  assert.equal([started(), tick(), tick(), tick()], ['12', '1234', '123456', '1234567']);
  assert.equal(await Promise.all(results), [...'1234567']);
  assert.not(queue.isPaused);
});

test('late large calls wait for other work or idle time to pay their debt, but only while workers receive', () => {
  const { workers, call, tick } = openQueue(20);
  Array.from({ length: 9 }, () => call('a'));
  workers.isActive = true;
  assert.equal([tick(100), tick(100)], ['a', 'aa']);
  assert.equal([tick(0, 10), tick(0, 10)], ['aa', 'aaa']);

  workers.isActive = false;
  assert.equal([tick(), tick()], ['aaaa', 'aaaaa']);
});

test('much other work does not starve the calls', () => {
  const { call, tick } = openQueue();
  Array.from({ length: 50 }, () => call('a'));
  assert.is(tick(100).length, 2 + 10);
});

test("one user's flood does not hold up another user", () => {
  const { call, tick } = openQueue();
  Array.from({ length: 50 }, () => call('a'));
  void call('b');
  assert.is(tick(), 'aaab');
});

test('a call that waits too long never starts, is refused with a time to retry, and frees its memory', async () => {
  const { line: queue, call, tick } = openQueue();
  let freed = 0;
  void call('a');
  void call('a');
  const late = call('a', 'late', { [Symbol.dispose]: () => void freed++ }).catch((error) => error);
  assert.equal([tick(101), freed, queue.isOverloaded], ['aa', 1, true]);

  const { code, retryAfterMs } = await late;
  assert.equal([code, retryAfterMs, await call('a')], ['too_many_requests', 1_000, 'a']);
  tick(15_000);
  assert.not(queue.isOverloaded);
});

test('a waiting call that throws fails alone', async () => {
  const { line: queue, call, tick } = openQueue();
  void call('a');
  void call('a');
  const failing = queue.run('a', () => JSON.parse('{')).catch(({ name }) => name);
  const next = call('a');
  tick();
  assert.equal([await failing, await next], ['SyntaxError', 'a']);
});

test('a step within a call shares its time slice, and its time counts once', () => {
  const { line: queue, proceed, tick, started } = openQueue();
  for (const name of '12345') {
    void queue.run('ana', () => proceed(name));
  }
  assert.equal([started(), tick()], ['12', '1234']);
});

test('later steps never wait, but use up the time of new calls', () => {
  const { call, proceed, tick, planned, started } = openQueue();
  for (const name of '1234') {
    void proceed(name);
  }
  void call('a');
  assert.equal([started(), planned.length, tick()], ['1234', 1, '1234a']);
});

test('long waits begin no overload, but let one go on', () => {
  const { line: queue, call, tick } = openQueue();
  const isOverloadedAfter = (waitMs: number) => {
    while (!queue.isPaused) {
      void call('a');
    }
    call('a').catch(() => {});
    tick(waitMs);
    tick(10_000);
    return queue.isOverloaded;
  };
  assert.equal([50, 101, 50, 10].map(isOverloadedAfter), [false, true, true, false]);
});

test.run();
