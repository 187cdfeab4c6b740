import { createReadStream, openSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type CommandRig, withCommands } from '../test/with-commands.ts';

const numbers = (count: number) => Array.from({ length: count }, (_, n) => `{"n":${n + 1}}`);

/** A queue `q`, and a file of these lines. */
const withFile = (
  content: string,
  body: (rig: CommandRig & { file: string; ready(): Promise<number> }) => Promise<void>,
) =>
  withCommands(async (rig) => {
    const file = join(rig.directory, 'lines');
    await writeFile(file, content);
    await rig.run('queue create q');
    const ready = async () => (await rig.run('queue info q')).rows[0].counts.ready;
    await body({ ...rig, file, ready });
  });

test('a line that cannot be sent ends the command, which says its number and how many were sent', () => {
  const lines = numbers(2000).with(1499, 'x'.repeat(2 ** 22 + 1));
  return withFile(lines.join('\n'), async ({ run, file, ready }) => {
    const { exitCode, err, rows } = await run(`queue send q --lines -f ${file}`);
    assert.equal([exitCode, rows.length, await ready()], [3, 1499, 1499]);
    assert.match(err, /Line 1500: .*1499 messages before it were sent/);
  });
});

test('under an idempotency key the same lines can be sent again once the wrong one is corrected', () => {
  const lines = numbers(1200);
  return withFile(
    lines.with(699, 'x'.repeat(2 ** 22 + 1)).join('\n'),
    async ({ run, file, ready }) => {
      const send = `queue send q --lines --idempotency-key monday -f ${file}`;
      assert.match((await run(send)).err, /Line 700: .*500 messages before it were sent/);
      await writeFile(file, lines.join('\n'));
      assert.equal([(await run(send)).exitCode, await ready()], [0, 1200]);
    },
  );
});

test('with a JSON type a file is checked to its end before anything is sent', () =>
  withFile(numbers(2000).with(1499, 'oops').join('\n'), async ({ run, file, ready }) => {
    const { exitCode, err } = await run(
      `queue send q --lines -f ${file} --content-type application/json`,
    );
    assert.equal([exitCode, await ready()], [2, 0]);
    assert.match(err, /Line 1500: The payload is not JSON.* Nothing was sent/);
  }));

test('text among JSON is sent as text, and a note names the first line that begins like JSON', () =>
  withFile('started\n{"n":1},\n{"n":2}\n[info] done', async ({ run, file }) => {
    const { exitCode, err } = await run(`queue send q --lines -f ${file}`);
    assert.is(exitCode, 0);
    assert.match(err, /^Line 2 begins like JSON .*--raw .*--content-type application\/json.*\n$/);
    const { rows } = await run('queue browse q');
    assert.equal(
      rows.map(({ payload }) => payload),
      ['started', '{"n":1},', { n: 2 }, '[info] done'],
    );
    assert.is((await run(`queue send q --lines --raw -f ${file}`)).err, '');
  }));

test('the name of a file in place of a payload is refused, lines that were typed are not', () =>
  withFile('', async ({ run, ready }) => {
    const { exitCode, err } = await run('queue send q --lines orders.ndjson');
    assert.is(exitCode, 2);
    assert.match(err, /--lines -f orders\.ndjson/);
    assert.is((await run(['queue', 'send', 'q', '--lines', '1\n2'])).exitCode, 0);
    assert.is(await ready(), 2);
  }));

test('two values for one header are refused', () =>
  withFile('', async ({ run }) => {
    const { exitCode, err } = await run('queue send q 1 --header a=1 --header a=2');
    assert.is(exitCode, 2);
    assert.match(err, /"a" is given twice/);
  }));

test('a payload that begins with a dash goes after two', () =>
  withFile('', async ({ run }) => {
    assert.match(
      (await run(['queue', 'send', 'q', '- buy milk'])).err,
      /write -- before a value that begins with -/,
    );
    assert.is((await run(['queue', 'send', 'q', '--', '- buy milk'])).exitCode, 0);
    assert.is((await run('queue receive q --raw')).out, '- buy milk');
  }));

test('a single typed line is sent, unless it is the name of a file', () =>
  withFile('', async ({ run, file }) => {
    for (const line of ['{"to":"a.example"}', 'buy milk', '1.5']) {
      assert.is((await run(['queue', 'send', 'q', '--lines', line])).exitCode, 0, line);
    }
    assert.is((await run(['queue', 'send', 'q', '--lines', file])).exitCode, 2);
  }));

test('a note names the first line that is not UTF-8', () =>
  withFile('', async ({ run, file }) => {
    await writeFile(file, 'tea\n["café"]\nmaté\n', 'latin1');
    assert.match(
      (await run(`queue send q --lines -f ${file}`)).err,
      /^Line 2 is not valid UTF-8.*\n$/,
    );
  }));

test('leases are read as PowerShell saves them, in UTF-16', () =>
  withFile('1\n2', async ({ run, file }) => {
    await run(`queue send q --lines -f ${file}`);
    const { out } = await run('queue receive q --count 2');
    const { exitCode, rows } = await run('queue ack q -', {
      stdin: Buffer.from(`\ufeff${out}`, 'utf16le'),
    });
    assert.equal([exitCode, rows.length], [0, 2]);
  }));

test('a file on stdin is checked first only while it fits into memory', () =>
  withFile('1\noops\n', async ({ run, file, ready }) => {
    const send = () =>
      run('queue send q --lines - --content-type application/json', {
        stdin: createReadStream('', { fd: openSync(file, 'r') }),
      });
    assert.match((await send()).err, /Line 2: .* Nothing was sent/);

    await writeFile(
      file,
      `1\noops\n${' '
        .repeat(2 ** 20)
        .concat('\n')
        .repeat(64)}`,
    );
    assert.match((await send()).err, /Line 2: .* 1 message before it was sent/);
    assert.is(await ready(), 1);
  }));

test.run();
