// Text that a sender or another user chose, on its way to a terminal, a file or a program.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from './test/with-commands.ts';

const terminal = { terminal: { stdout: true } };

test('a line break in a message or an option cannot forge a row', () =>
  withCommands(async ({ run }) => {
    const forged = 'x\nforged  yes';
    await run('queue create q');
    const outputs = [await run(['queue', 'update', 'q', '--description', forged], terminal)];
    const [{ id }] = (
      await run(['queue', 'send', 'q', forged, '--key', forged, '--header', `h=${forged}`])
    ).rows;
    const [{ lease }] = (await run('queue receive q')).rows;
    await run(['queue', 'reject', 'q', lease, '--reason', forged]);
    await run(['queue', 'send', 'q', forged, '--key', forged]);
    for (const command of [
      `message status ${id}`,
      'queue browse q',
      'queue receive q',
      'queue info q',
    ]) {
      outputs.push(await run(command, terminal));
    }
    for (const { out } of outputs) {
      assert.match(out, 'forged');
      assert.not.match(out, /^\s*forged/m);
    }
  }));

test('an export escapes direction marks and C1 controls, and is applied without a change', () =>
  withCommands(async ({ run }) => {
    const text =
      'a\u202eb\u009b\u0085\u2028\tc\u{e0041}\nsecond line, long enough for YAML to fold it \\';
    await run(['queue', 'create', 'q', '--description', text]);
    await run([
      'schedule',
      'create',
      's',
      '--queue',
      'q',
      '--every',
      '1h',
      JSON.stringify({ [text]: text }),
    ]);
    for (const command of ['defs export', 'defs export --json']) {
      const { out } = await run(command);
      assert.match(out, 'a\\u202eb\\u009b');
      assert.match(out, /^[\n -~]+$/);
      assert.is((await run('defs apply -', { stdin: out })).err, 'Nothing to change.\n');
    }
  }));

test('a definitions file may use one anchor often, but anchors in anchors cannot grow without limit', () =>
  withCommands(async ({ run }) => {
    const queues = Array.from({ length: 500 }, (_, n) => `  - { <<: *common, name: q${n} }\n`);
    const stdin = `queues:\n  - &common { name: q, maxAttempts: 3 }\n${queues.join('')}`;
    assert.is((await run('defs apply - --dry-run', { stdin })).err, 'Dry run: 501 to create.\n');
    const levels = Array.from(
      { length: 12 },
      (_, n) => `a${n + 1}: &a${n + 1} [${Array(9).fill(`*a${n}`)}]\n`,
    );
    const { err } = await run('defs diff -', { stdin: `a0: &a0 [x]\n${levels.join('')}` });
    assert.match(err, 'The aliases stand for more than 64');
  }));

test('a program gets a key with NUL', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    await run(['queue', 'send', 'q', '1', '--key', 'a\0b']);
    const check = 'process.exit(process.env.CHASQUI_KEY === "a␀b" ? 0 : 1)';
    const { err } = await run([
      'queue',
      'work',
      'q',
      '--count',
      '1',
      '--',
      process.execPath,
      '-e',
      check,
    ]);
    assert.is(err, '1 done, 0 given back\n');
  }));

test.run();
