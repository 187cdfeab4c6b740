import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../client/client.ts';
import { runCli } from '../run-cli.ts';
import { memoryShell } from './test/memory-shell.ts';
import { type CommandRig, withCommands } from './test/with-commands.ts';

const numbers = (length: number) => `${Array.from({ length }, (_, n) => n).join('\n')}\n`;

const lists = [
  { create: 'queue create q', send: 'queue send q', list: 'queue browse q' },
  { create: 'topic create t', send: 'topic publish t', list: 'topic read t' },
];

test('a pipe gets every message, and a terminal the first hundred', () =>
  withCommands(async ({ run }) => {
    for (const { create, send, list } of lists) {
      await run(create);
      await run(`${send} --lines -`, { stdin: numbers(250) });

      const piped = await run(list);
      assert.equal([piped.rows.length, piped.err], [250, '']);
      assert.is((await run(`${list} --count 120`)).rows.length, 120);
      const shown = await run(`${list} --json`, { terminal: { stdout: true } });
      assert.is(shown.rows.length, 100);
      assert.match(shown.err, 'There are more');
    }
    assert.match((await run('topic read t --newest')).err, '--newest lists at most');
  }));

test('a list ends with the newest message at its start, although a producer is faster', () =>
  withCommands(async ({ run }) => {
    for (const { create, send, list } of lists) {
      await run(create);
      const produce = () => run(`${send} --lines -`, { stdin: numbers(250) });
      await produce();

      let written = 0;
      const writeOut = async () => {
        written += 1;
        assert.ok(written <= 250, list);
        await (written % 100 === 1 && produce());
      };
      const shell = { ...memoryShell({ env: process.env }), writeOut };
      assert.equal([await runCli(list.split(' '), shell), written], [0, 250]);
    }
  }));

/** Runs the loop of a manual page that saves the queue `orders`, and returns its file. */
async function rescueAsIn(page: string, { run }: CommandRig): Promise<string> {
  const text = readFileSync(`docs/${page}.md`, 'utf8');
  const [, states, command] = /for state in (.+); do chasqui (.+); done > orders\.jsonl/.exec(
    text,
  )!;
  let file = '';
  for (const state of states!.split(' ')) {
    file += (await run(command!.replace('$state', state))).out;
  }
  return file;
}

/** Fills `orders` with a leased, a dead, a delayed and three ready messages. */
async function sendInEachState({ run }: CommandRig): Promise<void> {
  await run('queue create orders');
  await run('queue send orders leased --key a --header region=eu');
  await run('queue receive orders');
  await run('queue send orders {"id":1234567890123456789} --key b');
  await run(`queue reject orders ${(await run('queue receive orders')).rows[0].lease}`);
  await run('queue send orders "delayed" --key c --delay 1h');
  await run('queue send orders 42 --raw --key d --priority 3');
  await using chasqui = await connect({ context: 'ana' });
  await chasqui.queue('orders').send({ payload: gzipSync('bytes'), key: 'e' });
  await chasqui.queue('orders').send({ payload: new Uint8Array(), key: 'f' });
}

test("the manual's rescue file has the messages of every state, and --saved restores them", () =>
  withCommands(async (rig) => {
    await sendInEachState(rig);
    const file = await rescueAsIn('troubleshooting', rig);
    assert.is(await rescueAsIn('backups', rig), file);

    await rig.run('queue rm orders --yes');
    await rig.run('queue create orders');
    const sent = await rig.run('queue send orders --saved -', { stdin: file });
    assert.is(sent.rows.length, 6, sent.err);

    const contentOf = (lines: string) =>
      lines
        .trim()
        .split('\n')
        .map((line) => line.replace(/^.*?"contentType"|,"state":.*/g, ''))
        .sort();
    const restored = await rescueAsIn('backups', rig);
    assert.equal(contentOf(restored), contentOf(file));
    assert.match(restored, '{"id":1234567890123456789}');
    assert.match(restored, /"delayed","state":"scheduled"/);
  }));

test('long numbers are shown, searched and sent again with all their digits', () =>
  withCommands(async ({ run }) => {
    const payload = '{"id":1234567890123456789}';
    await run('topic create t');
    await run('topic publish t --lines -', { stdin: `${payload}\n{"id":1234567890123456788}\n` });
    const { out } = await run('topic read t --search json.id:1234567890123456789');

    await run('queue create q');
    await run('queue create other');
    await run('queue send q --saved -', { stdin: out });
    await run('queue move q other');
    const { rows } = await run('queue browse other');
    assert.is(rows.length, 1);
    for (const command of ['queue browse other', `message status ${rows[0].id}`]) {
      assert.match((await run(command)).out, payload);
      assert.match((await run(`${command} --table`)).out, '1234567890123456789');
    }
    assert.match((await run('queue receive other')).out, payload);
  }));

test.run();
