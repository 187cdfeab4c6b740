import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import { main, processesOf, wide } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));

test('as a background job, up runs the node without the screen; fg and Ctrl-C end it', () =>
  withTemporaryDirectory(async (directory) => {
    const env = { CHASQUI_CONFIG_DIR: directory, LANG: 'C.UTF-8', PS1: '> ' };
    await withTmuxTerminal({ size: wide, command: 'bash --norc -i', env }, async (terminal) => {
      await terminal.type(
        `"${process.execPath}" "${main}" up --data "${directory}/data" --listen http://127.0.0.1:0 &\r`,
      );
      await terminal.until(/node +http:\/\/127\.0\.0\.1:\d+$/m);
      assert.not.match(await terminal.until(/^stop /m), '"level":30');
      await terminal.type('clear; jobs\r');
      await terminal.until(/^\[1\]\+ +Running/m);
      await terminal.type('fg\r');
      await waitUntil('the job is in the foreground', async () =>
        (await terminal.format('#{pane_current_command}')) !== 'bash' ? true : undefined,
      );
      await terminal.press('C-c');
      await waitUntil('the node has ended', () => processesOf(directory).length === 0);
      await terminal.type('echo "exit code $?"; jobs; echo "no jobs"\r');
      await terminal.until(/^exit code 0\nno jobs$/m);
    });
  }));

test.run();
