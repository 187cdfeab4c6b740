import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { gate } from '../test/gate.ts';
import { rejection } from '../test/rejection.ts';
import { ScriptedLog } from '../test/scripted-log.ts';
import { withClient } from '../test/with-client.ts';

const thirtyDaysMs = 30 * 86_400_000;

test('a call that may take 30 days waits for its response', async () => {
  const log = new ScriptedLog();
  const response = gate();
  await withClient(
    async (asked) => {
      await response.opened;
      return log.accept(asked);
    },
    async ({ client }) => {
      const late = rejection(client.queue('q').send({ payload: 1 }, { timeoutMs: 20 }));
      const patient = client.queue('q').send({ payload: 2 }, { timeoutMs: thirtyDaysMs });
      const single = client.messages.send([{ queue: 'q', payload: 3 }], {
        timeoutMs: thirtyDaysMs,
      });
      await late;
      response.open();
      await patient;
      await single;
    },
  );
});

test('a combined signal still times out after a garbage collection', async () => {
  const program = `const { eitherSignal, nextTick, withTimeout } = await import('${import.meta.resolve('./timers.js')}');
    const either = eitherSignal(AbortSignal.timeout(100), new AbortController().signal);
    await nextTick();
    gc();
    await withTimeout(30_000, new Promise(() => {}), either);
    console.log(either.reason?.name);`;
  assert.is(
    (await promisify(execFile)(process.execPath, ['--expose-gc', '--eval', program])).stdout,
    'TimeoutError\n',
  );
});

test.run();
