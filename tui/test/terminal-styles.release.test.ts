import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import { main, narrow, processesOf } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));

test('a terminal without Unicode gets ASCII, and one that reports a white background gets a light selection', () =>
  withTemporaryDirectory(async (directory) => {
    const up = `"${process.execPath}" "${main}" up --data "${directory}/data" --listen http://127.0.0.1:0`;
    const command = `LC_ALL=C TERM=xterm-256color ${up}; echo "exit code $?"; cat`;
    await withTmuxTerminal(
      { size: narrow, command, env: { CHASQUI_CONFIG_DIR: directory } },
      async (terminal) => {
        await terminal.until(/\* live/);
        await terminal.type('corders\r');
        assert.not.match(
          await terminal.until(/^ chasqui admin@local [\s\S]*\|> +orders/),
          /[^\n -~]/,
        );
        await terminal.type('\u001b]11;rgb:ffff/ffff/ffff\u001b\\');
        await waitUntil('the selection is light', async () =>
          (await terminal.styled()).includes('48;5;254m'),
        );
        await terminal.type('y');
        await terminal.until(/\+ Queues [\s\S]*to copy orders/);
        await terminal.press('C-c');
        await terminal.until(/exit code 0/);
      },
    );
    await waitUntil('no process is left', () => processesOf(directory).length === 0);
  }));

test('each frame is followed by a request for its receipt, and the last one is erased before the screen closes', () =>
  withTemporaryDirectory(async (directory) => {
    const program = join(import.meta.dirname, '../screen/test/failing-screen.js');
    const log = join(directory, 'output');
    // Without `alternate-screen`, tmux behaves like GNU screen.
    const setUp = `tmux set -g alternate-screen off \\; pipe-pane "cat > '${log}'"`;
    const command = `${setUp}; "${process.execPath}" "${program}" http://127.0.0.1:9 never; echo "exit code $?"; cat`;
    await withTmuxTerminal(
      { size: narrow, command, env: { LANG: 'C.UTF-8' } },
      async (terminal) => {
        const requests = () => readFileSync(log, 'utf8').split('\u001b[5n').length - 1;
        await terminal.until(/q quit/);
        let presses = 0;
        await waitUntil('three frames have asked for a receipt', async () => {
          await terminal.press(presses++ % 2 === 0 ? '1' : '2');
          return requests() > 3;
        });
        await terminal.press('C-c');
        assert.is((await terminal.until(/exit code/)).trim(), 'exit code 0');
      },
    );
  }));

test.run();
