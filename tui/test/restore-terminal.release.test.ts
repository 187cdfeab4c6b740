import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { processIsAlive } from '../../broker/test/rig/process-is-alive.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import { connect } from '../client/client.ts';
import { spawnChasqui } from '../commands/test/spawn-chasqui.ts';
import { isReady, readNodeFile } from '../commands/up/find-local-node.ts';
import {
  assertTerminalRestored,
  main,
  narrow,
  processesOf,
  processOf,
  quit,
  wide,
  withUpCommand,
} from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));
const node = process.execPath;

test('Ctrl-C and SIGTERM close the screen and restore the terminal', async () => {
  await withUpCommand(narrow, async (rig) => {
    await rig.terminal.press('C-c');
    await assertTerminalRestored(rig);
    assert.match(await rig.terminal.screen(), /exit code 0/);
  });
  await withUpCommand(narrow, async (rig) => {
    process.kill(processOf(rig.directory, 'up'), 'SIGTERM');
    await assertTerminalRestored(rig);
    assert.match(
      await rig.terminal.screen(),
      /node stopped[\s\S]*chasqui: Interrupted\. [\s\S]*exit code 130/,
    );
  });
});

test('after kill -9 of the screen its node ends too, and a new screen finds the data', () =>
  withUpCommand(narrow, async ({ terminal, directory }) => {
    await terminal.until(/No queues yet/);
    await terminal.type('corders');
    await terminal.press('Enter');
    await terminal.until(/✔ Queue orders created/);
    const serve = processOf(directory, 'serve');
    process.kill(processOf(directory, 'up'), 'SIGKILL');
    await waitUntil('the node has ended', () => !processIsAlive(serve));
    assert.not.ok(existsSync(`${directory}/data/node.json`), 'it ended cleanly');
    const spawned = spawnChasqui([
      'up',
      '--data',
      `${directory}/data`,
      '--listen',
      'http://127.0.0.1:0',
    ]);
    await waitUntil('another serves', () => spawned.out() !== '' || undefined);
    await using chasqui = await connect({ context: 'local' });
    assert.is((await chasqui.queues.info('orders')).name, 'orders');
    spawned.child.kill('SIGTERM');
    assert.is(await spawned.ended, 0);
  }));

test('a node that dies is started again, and the screen reconnects', () =>
  withUpCommand(narrow, async ({ terminal, directory }) => {
    const serve = processOf(directory, 'serve');
    process.kill(serve, 'SIGSTOP');
    await terminal.until(/✖ \w+, retrying.*data \d+s old/);
    process.kill(serve, 'SIGCONT');
    await terminal.until(/● live/);
    process.kill(serve, 'SIGKILL');
    // It may be back before the screen misses it.
    await waitUntil('another node serves', async () => {
      const node = await readNodeFile(`${directory}/data`);
      return node !== undefined && node.pid !== serve && (await isReady(node.address));
    });
    // The screen refuses keys while it is disconnected. A new queue shows that it has reached the
    // new process.
    await using chasqui = await connect({ context: 'local' });
    await chasqui.queues.create({ name: 'after-restart' });
    await terminal.until(/● live[\s\S]*after-restart/);
    await terminal.type('corders\r');
    await terminal.until(/● live[\s\S]*✔ Queue orders created/);
    await terminal.type('@/SIGKILL\r');
    await terminal.until(/The node is down and will restart: SIGKILL ended it/);
    await quit(terminal);
    await terminal.until(/node stopped, data kept[\s\S]*exit code/);
  }));

test('Ctrl-Z gives the terminal to the shell, and fg brings the screen back in the size that the window has then', () =>
  withTemporaryDirectory(async (directory) => {
    writeFileSync(`${directory}/rc`, "PS1='shell> '\n");
    const env = { CHASQUI_CONFIG_DIR: directory, LANG: 'C.UTF-8' };
    await withTmuxTerminal(
      { size: narrow, command: `exec bash --rcfile "${directory}/rc" -i`, env },
      async (terminal) => {
        await terminal.until(/shell>/);
        // As npm does it: the program is not the leader of its group.
        await terminal.type(
          `sh -c '"${node}" "${main}" up --data "${directory}/data" --listen http://127.0.0.1:0; exit'`,
        );
        await terminal.press('Enter');
        await terminal.until(/● live/);
        await terminal.press('C-z');
        await terminal.until(/Stopped[\s\S]*shell>/);
        assert.is(await terminal.format('#{alternate_on} #{wrap_flag}'), '0 1');
        await terminal.type('echo a command');
        await terminal.press('Enter');
        await terminal.until(/\na command/);
        await terminal.resize(wide);
        await terminal.type('fg');
        await terminal.press('Enter');
        await terminal.until(/● live[\s\S]*9 schedules[\s\S]*No queues yet/);
        await terminal.type('c');
        await terminal.until(/Create a queue/);
        await terminal.press('Escape');
        await terminal.until(/ c create /);
        await quit(terminal);
        assert.not.match(await terminal.until(/node stopped[\s\S]*shell>/), '[0n');
      },
    );
    await waitUntil('no process is left', () => processesOf(directory).length === 0);
  }));

/** The kinds of failure, each with its error message. */
const failures = [
  ['exception', 'something failed'],
  ['promise', 'nobody caught this'],
  ['nothing', 'An unknown error ended the screen.'],
  ['drawing', 'this cannot be drawn'],
  ['input', 'The terminal has gone: its input has ended.'],
  ['output', 'The terminal has gone: write EIO.'],
] as const;

test('after any failure the terminal is restored before the error is printed', () =>
  withTemporaryDirectory(async (directory) => {
    const program = join(import.meta.dirname, '../screen/test/failing-screen.js');
    const names = failures.map(([what]) => what).join(' ');
    const run = `"${node}" "${program}" http://127.0.0.1:9 $what; echo "exit code $?"; stty -a > "${directory}/$what"`;
    const command = `stty -a > "${directory}/before"; for what in ${names}; do ${run}; done; echo all done; cat`;
    await withTmuxTerminal({ size: wide, command, env: { LANG: 'C.UTF-8' } }, async (terminal) => {
      // They start one after the other.
      const text = await terminal.until(/all done/);
      // The input only seems to have ended, so the terminal may still respond to the last frame.
      const lines = text.replaceAll('^[[0n', '').split('\n');
      assert.equal(
        lines.slice(0, 2 * failures.length),
        failures.flatMap(([, said]) => [`the program hears: ${said}`, 'exit code 1']),
      );
      assert.is(await terminal.format('#{alternate_on} #{cursor_flag} #{wrap_flag}'), '0 1 1');
      const before = readFileSync(`${directory}/before`, 'utf8');
      for (const [what] of failures) {
        assert.is(readFileSync(`${directory}/${what}`, 'utf8'), before, what);
      }
    });
  }));

test.run();
