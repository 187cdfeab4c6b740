import { execFileSync } from 'node:child_process';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil, waitWhileFalling } from './wait-until.ts';

test('waitUntil returns the first value that is neither undefined nor false, including 0', async () => {
  let asked = 0;
  const value = await waitUntil('asked three times', () => (++asked < 3 ? undefined : 0), {
    everyMs: 1,
  });
  assert.is(value, 0);
  assert.is(asked, 3);
});

test('a condition that throws is retried', async () => {
  let asked = 0;
  const condition = () => {
    asked += 1;
    if (asked < 2) {
      throw new Error('not there yet');
    }
    return 'there';
  };
  assert.is(await waitUntil('it is there', condition, { everyMs: 1 }), 'there');
});

test('waitUntil fails at the deadline and names the condition and its last error', async () => {
  const condition = () => {
    throw new Error('refused');
  };
  try {
    await waitUntil('the node responds', condition, { deadlineMs: 20, everyMs: 1 });
    assert.unreachable();
  } catch (error) {
    assert.is(
      (error as Error).message,
      'gave up after 20 ms waiting until the node responds: refused',
    );
    assert.is(((error as Error).cause as Error).message, 'refused');
  }
});

test('a wait that fails without an error shows its condition and the last state', async () => {
  const queue = { ready: 2 };
  const options = { deadlineMs: 0, seen: () => queue };
  const message = await waitUntil('it is empty', () => queue.ready === 0, options).catch(
    (error) => error.message,
  );
  assert.match(
    message,
    'until it is empty: still false: () => queue.ready === 0\nlast seen: { ready: 2 }',
  );
});

test('outside CI a wait gives up after 30 s', () => {
  const program = `console.log((await import('${import.meta.resolve('./wait-until.js')}')).patienceMs)`;
  const patienceWith = (env: NodeJS.ProcessEnv) =>
    Number(execFileSync(process.execPath, ['-e', program], { env }));
  assert.equal([patienceWith({}), patienceWith({ CI: 'true' })], [30_000, 300_000]);
});

test('a wait goes on beyond its deadline while a count falls, and ends when it stays', async () => {
  const fallingTo = (end: number) => {
    let count = 50;
    return () => Math.max(end, count--);
  };
  assert.is(await waitWhileFalling(fallingTo(0), 0), 0);
  assert.is(await waitWhileFalling(fallingTo(7), 0), 7);
});

test.run();
