import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import { connect } from '../client/client.ts';
import { spawnChasqui } from '../commands/test/spawn-chasqui.ts';
import { createShop } from '../screen/test/shop-fixture.ts';
import {
  assertTerminalRestored,
  main,
  narrow,
  processesOf,
  quit,
  wide,
  withUpCommand,
} from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));
const node = process.execPath;

test('a message is sent, received and acked from the keyboard, and the terminal is restored', () =>
  withUpCommand(narrow, async (rig) => {
    const { terminal, directory } = rig;
    await terminal.type('1corders\rphello\rrapbye\r');
    await terminal.until(/\[ready 1\][\s\S]*bye/);
    await terminal.type('@G');
    const [, requestId] = /Request (\S+)/.exec(
      await terminal.until(/Queue orders created\..*\n.*Request /),
    )!;
    assert.match(
      readFileSync(join(directory, 'data', 'node.log'), 'utf8'),
      new RegExp(`createQueue.*"${requestId}"`),
    );
    await terminal.type(':token create\rshop\t\ty\rw');
    await terminal.until(/Saved as/);
    assert.is(statSync(join(directory, 'shop.token')).mode & 0o777, 0o600);
    await terminal.type('V');
    await terminal.until(/Enter goes back/);
    assert.is(
      (await terminal.unwrapped()).split('\n')[0],
      readFileSync(join(directory, 'shop.token'), 'utf8'),
    );
    assert.is(await terminal.format('#{alternate_on} #{mouse_any_flag}'), '1 0');
    await terminal.press('Enter');
    await terminal.until(/shown only once/);
    await terminal.press('1', 'd', 'Down', 'Enter', 'q');
    await assertTerminalRestored(rig);
    assert.match(
      await terminal.screen(),
      /Not done, because you quit: chasqui queue rm orders[\s\S]*exit code 0/,
    );
  }));

test('home says why a queue is stuck, a click leads to it, and the named key helps', () =>
  withUpCommand(wide, async ({ terminal }) => {
    await using client = await connect({ context: 'local' });
    await createShop(client);
    await terminal.type('0');
    const paused = /! mail\.notify +Late: paused/;
    await terminal.until(/! eu-dashboard +Late: no consumers/);
    const row =
      (await terminal.until(paused)).split('\n').findIndex((text) => paused.test(text)) + 1;
    await terminal.type(`\u001b[<0;9;${row}M\u001b[<0;9;${row}m`);
    await terminal.until(/▸ ! mail\.notify +Late: paused/);
    assert.match(
      await terminal.format('#{pane_title}'),
      '✖ Full and late: no consumers (ledger.export) - chasqui local',
    );
    await terminal.type('\rZy');
    await terminal.until(
      /│ ! No consumers, 9 waiting[\s\S]*Asked the terminal to copy mail\.notify/,
    );
    assert.is(await terminal.format('#{buffer_sample}'), 'mail.notify');
    await quit(terminal);
    await terminal.until(/exit code 0/);
    assert.not.match(await terminal.format('#{pane_title}'), 'chasqui local');
  }));

test('a broker that a program uses can be kept running, until chasqui down stops it', () =>
  withUpCommand(wide, async ({ terminal, directory }) => {
    await using client = await connect({ context: 'local' });
    const program = new AbortController();
    await client.queues.create({ name: 'orders' });
    const working = client.queue('orders').work(async () => {}, { signal: program.signal });
    await terminal.until(/▸ +orders/);
    await terminal.type('q');
    await terminal.until(/1 program uses this broker/);
    await terminal.press('Down');
    await terminal.press('Enter');
    const said = await terminal.until(/To stop it: chasqui down --data [\s\S]*exit code 0/);
    assert.match(said, /The node runs on at http/);
    await client.queue('orders').send({ payload: 1 });
    await waitUntil(
      'the worker goes on',
      async () => (await client.queues.info('orders')).counts.acked === 1,
    );
    program.abort();
    await working;
    const down = spawnChasqui(['down', '--data', join(directory, 'data')]);
    assert.is(await down.ended, 0, down.err());
  }));

test('after a resize the screen is as if it were drawn anew', () =>
  withUpCommand(narrow, async ({ terminal }) => {
    await using chasqui = await connect({ context: 'local' });
    for (const name of ['mail', 'orders', 'payments']) {
      await chasqui.queues.create({ name });
    }
    await terminal.type('1');
    await terminal.until(/of 3[\s\S]*No message is ready/);
    // Each pattern ends in the last row of its size, so the frame is complete when it matches.
    for (const [size, sign] of [
      [wide, /queues \(3\)[\s\S]*No consumer is connected[\s\S]*f live feed .* q quit$/m],
      [{ columns: 50, rows: 12 }, /too small: 50×12[\s\S]*q quits/],
      [
        { columns: 60, rows: 16 },
        /● live[\s\S]*No message is ready[\s\S]*^╰─{58}╯\n.*\n.*q quit$/m,
      ],
      [narrow, /^╰─{78}╯\n.*\n.*q quit$/m],
    ] as const) {
      await terminal.resize(size);
      const after = withoutCharts(await terminal.until(withHistory(sign)));
      // Without this, the old frame would match before Ctrl-L is handled.
      await terminal.wipe();
      await terminal.press('C-l');
      let anew = '';
      const isSame = async () => {
        anew = withoutCharts(await terminal.screen());
        return anew === after;
      };
      await waitUntil('the screen drawn anew is the same', isSame).catch(() => {});
      assert.is(anew, after);
    }
    await quit(terminal);
    await terminal.until(/exit code/);
  }));

/**
 * Matches only once the charts have their numbers. Until then they show a question mark, beside an
 * empty chart.
 */
const withHistory = ({ source }: RegExp) =>
  new RegExp(
    `(?<![\\s\\S])(?![\\s\\S]*(?:waiting|failed) [^\\w\\n]*\\?)[\\s\\S]*?(?:${source})`,
    'm',
  );

/** Charts grow and their times move while the test reads the screen. */
const withoutCharts = (screen: string): string =>
  screen.replace(/[▁-█\u2800-\u28ff·]+|└?\d\d:\d\d(:\d\d)?/g, '').replace(/ +/g, ' ');

test("the terminal's cursor stands at the text cursor, where an input method opens", () =>
  withUpCommand(narrow, async (rig) => {
    const { terminal } = rig;
    const untilCursorIsBehind = (text: string) =>
      waitUntil(`the cursor is behind ${text}`, async () => {
        const rows = (await terminal.screen()).split('\n');
        const y = rows.findIndex((row) => row.includes(text));
        const cursor = await terminal.format('#{cursor_flag} #{cursor_x} #{cursor_y}');
        assert.is(cursor, `1 ${rows[y]!.indexOf(text) + text.length} ${y}`);
        return true;
      });
    await terminal.type(':xyzzy');
    await untilCursorIsBehind('> xyzzy');
    await terminal.press('Left');
    await untilCursorIsBehind('> xyzz');
    await terminal.resize({ columns: 100, rows: 20 });
    await terminal.press('Left');
    await untilCursorIsBehind('> xyz');
    await terminal.press('Escape');
    await waitUntil(
      'the cursor is hidden',
      async () => (await terminal.format('#{cursor_flag}')) === '0',
    );
    await terminal.resize(narrow);
    await terminal.type('1cparcels');
    await untilCursorIsBehind('parcels');
    await terminal.press('C-u', 'C-c');
    await assertTerminalRestored(rig);
  }));

test('ten kilobytes are pasted as one text, and sent as they are', () =>
  withUpCommand(wide, async ({ terminal }) => {
    await using chasqui = await connect({ context: 'local' });
    await chasqui.queues.create({ name: 'orders' });
    await terminal.until(/▸ +orders/);
    const value = { text: 'ä'.repeat(5_000), q: 'quit\n' };
    await terminal.type('p');
    await terminal.until(/Send to orders/);
    await terminal.paste(JSON.stringify(value, undefined, 1));
    await terminal.until(/JSON, 9\.8 KiB/);
    await terminal.press('Enter');
    await terminal.until(/✔ Sent/);
    const [message] = await chasqui.queue('orders').receiveBatch({ waitMs: 5_000 });
    assert.equal(message?.json(), value);
    await message?.ack();
    await quit(terminal);
    await terminal.until(/exit code/);
  }));

test('control characters in a message do not reach the terminal', () =>
  withUpCommand(narrow, async (rig) => {
    const { terminal } = rig;
    await using chasqui = await connect({ context: 'local' });
    await chasqui.queues.create({ name: 'hostile' });
    const payload = '\u001b[?1049l\u001b[2J\u001b]2;owned\u0007\u009b31m\u202e';
    await chasqui.queue('hostile').send({
      payload,
      contentType: 'text/plain',
      key: '\u001b[8m',
      headers: { 'x-a': '\u001bc' },
    });
    await terminal.until(/Live feed.*hostile +1b 5b 3f/s);
    await terminal.type('1');
    await terminal.until(/▸ [ !] +hostile[\s\S]*␛\[8m[\s\S]*·\[\?1049l/);
    await terminal.press('Tab', 'Enter');
    await terminal.until(/x-a: ␛c/);
    assert.is(await terminal.format('#{alternate_on} #{wrap_flag}'), '1 0');
    assert.not.match(await terminal.format('#{pane_title}'), /owned/);
    await terminal.press('Escape');
    await terminal.until(/╭ Queues.* hostile/s);
    await quit(terminal);
    await assertTerminalRestored(rig);
  }));

test('keys that are typed during the start are handled, and do not shift the screen', () =>
  withTemporaryDirectory(async (directory) => {
    const env = { CHASQUI_CONFIG_DIR: directory, LANG: 'C.UTF-8' };
    const up = `"${node}" "${main}" up --data "${directory}/data" --listen http://127.0.0.1:0`;
    const command = `${up}; echo "exit code $?"; cat`;
    await withTmuxTerminal({ size: narrow, command, env }, async (terminal) => {
      await terminal.until(/starting a node/);
      await terminal.type('?'); // The terminal echoes it: nobody reads yet.
      const screen = await terminal.until(/● live[\s\S]*type to search all/);
      assert.match(screen, /^ chasqui (admin@)?local /);
      await terminal.press('C-c');
      await terminal.until(/exit code 0/);
    });
    await waitUntil('no process is left', () => processesOf(directory).length === 0);
  }));

test.run();
