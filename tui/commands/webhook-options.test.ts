import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { secret } from '../../broker/webhooks/test/with-target.ts';
import { withCommands } from './test/with-commands.ts';
import { verbs } from './verbs.ts';

/**
 * Starts the target from the manual, on a port that the system chooses. The program prints that
 * port first.
 */
function startDocumentedTarget() {
  const [, program] = /```js\n(.*?);\n```/s.exec(readFileSync('docs/webhooks.md', 'utf8'))!;
  const printPort = ".on('listening', function () { console.log(String(this.address().port)); });";
  const env = { WEBHOOK_SECRET: secret, PORT: '0' };
  return spawn(process.execPath, ['--input-type=module', '-e', program + printPort], { env });
}

test('the target from the manual gets JSON and text, with the secret read from a file', () =>
  withCommands(
    async ({ run, folder }) => {
      using target = startDocumentedTarget();
      const [port] = await once(target.stdout, 'data');
      const file = join(folder, 'secret');
      const create = `queue create q --webhook http://127.0.0.1:${Number(String(port))}/ --webhook-secret @${file}`;
      assert.match((await run(create)).err, 'no such file');
      writeFileSync(file, `${secret}\n`);
      assert.is((await run(create)).exitCode, 0);
      for (const payload of ['{"n":1}', 'ping']) {
        const printed = once(target.stdout, 'data');
        await run(`queue send q ${payload}`);
        assert.match(String((await printed)[0]), payload);
      }
      await waitUntil(
        'both are acked',
        async () => (await run('queue info q')).rows[0].counts.acked === 2,
      );
    },
    { webhookAllow: ['127.0.0.1'] },
  ));

test('a form hides the secret, also in its command line', () => {
  const verb = verbs['queue create'];
  assert.is(verb.fields.find(({ name }) => name === 'webhookSecret')?.kind, 'secret');
  assert.match(
    verb.prepare({ queue: 'q', webhookSecret: secret }).shellText,
    /--webhook-secret '?…'?$/,
  );
});

test.run();
