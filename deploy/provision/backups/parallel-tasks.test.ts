import { once } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runInParallel, runWithWatchdog } from './parallel-tasks.ts';

const { signal } = new AbortController();
const failureOf = (work: Promise<unknown>) => work.then(() => 'none', String);

test('the first failure stops the other servers, and is reported when they have ended', async () => {
  const stopped: string[] = [];
  const work = runInParallel(['n1', 'n2', 'n3'], signal, async (name, signal) => {
    if (name === 'n2') {
      throw new Error('the disk of n2 is full');
    }
    await once(signal, 'abort');
    stopped.push(name);
    throw new Error(`${name} was stopped`);
  });

  assert.match(await failureOf(work), 'the disk of n2 is full');
  assert.equal(stopped, ['n1', 'n3']);
});

test('work without progress is stopped, and the failure names its server', async () => {
  let given: AbortSignal | undefined;
  const work = runWithWatchdog(
    { name: 'n2', what: 'the copy', signal, patienceMs: 1 },
    (signal) => {
      given = signal;
      return new Promise(() => {});
    },
  );

  assert.match(await failureOf(work), 'n2: the copy has made no progress for 1ms.');
  assert.ok(given!.aborted);
});

test.run();
