import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { secret } from '../../broker/webhooks/test/with-target.ts';
import { commandForms } from './command-form-registry.ts';
import { withCommands } from './test/with-commands.ts';

/** Starts the example target, on a port that the system chooses. */
function startDocumentedTarget() {
  const env = { WEBHOOK_SECRET: secret, PORT: '0' };
  return spawn(process.execPath, ['examples/webhook-target/webhook-target.ts'], { env });
}

test('the example target gets an order, with the secret read from a file', () =>
  withCommands(
    async ({ run, directory }) => {
      using target = startDocumentedTarget();
      const [url] = /http:\S+/.exec(String(await once(target.stdout, 'data')))!;
      const file = join(directory, 'secret');
      const create = `queue create q --webhook ${url} --webhook-secret @${file}`;
      assert.match((await run(create)).err, 'no such file');
      writeFileSync(file, `${secret}\n`);
      assert.is((await run(create)).exitCode, 0);
      await run('queue send q {"order":1}');
      await waitUntil(
        'the order is acked',
        async () => (await run('queue info q')).rows[0].counts.acked === 1,
      );
    },
    { webhookAllow: ['127.0.0.1'] },
  ));

test('a form hides the secret, also in its command line', () => {
  const commandForm = commandForms['queue create'];
  assert.is(commandForm.fields.find(({ name }) => name === 'webhookSecret')?.kind, 'secret');
  assert.match(
    commandForm.prepare({ queue: 'q', webhookSecret: secret }).shellText,
    /--webhook-secret '?…'?$/,
  );
});

test.run();
