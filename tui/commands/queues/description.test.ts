import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from '../test/with-commands.ts';

const terminal = { stdout: true, stderr: true, columns: 120 };

test('a description is stored, shown escaped, kept by other changes, limited in length and removed by an empty text', () =>
  withCommands(async ({ run }) => {
    const text = 'Año\n\u001b[2J';
    for (const [noun, ...more] of [['queue'], ['topic'], ['sub', 'a/#']] as const) {
      const update = (description: string) =>
        run([noun, 'update', 'a', '--description', description]);
      await run([noun, 'create', 'a', ...more, '--description', text]);
      assert.is((await run(`${noun} update a --ttl 1h`)).rows[0].options.description, text);
      assert.match((await run(`${noun} info a`, { terminal })).out, /description +Año␊␛\[2J\n/);
      assert.match((await run(`${noun} ls`, { terminal })).out, /DESCR.*\n.*Año␊␛/);
      assert.is((await update('🦙'.repeat(200))).exitCode, 0);
      assert.match((await update('x'.repeat(201))).err, 'At most 200 characters, not 201.');
      assert.not('description' in (await update('')).rows[0].options);
      assert.not.match((await run(`${noun} ls`, { terminal })).out, 'DESCR');
    }
  }));

test.run();
