import * as assert from 'uvu/assert';
import { withTemporaryFolder } from '../broker/test/rig/temporary-folder.ts';
import { missingPackage, testUnless } from '../broker/test/rig/test-unless.ts';
import { waitUntil } from '../broker/test/rig/wait-until.ts';
import { ContextStore } from './client/context-store.ts';
import { password, runCommandLine, withCommands } from './commands/test/with-commands.ts';
import { withTmuxTerminal } from './pictures/tmux-terminal.ts';
import { main, narrow, quit, withUp } from './test/with-up.ts';

const test = testUnless(missingPackage('tmux'));
const readContext = async (folder: string) => (await new ContextStore(folder).get('local')).context;
const chasqui = `"${process.execPath}" "${main}"`;

test('whoever is not logged in makes an account on the screen, and is shown the broker', () =>
  withCommands(async ({ run, url, folder }) => {
    await run(['context', 'add', 'new', url, '--use']);
    const env = { CHASQUI_CONFIG_DIR: `${folder}/config`, LANG: 'C.UTF-8' };
    const command = `${chasqui} ui; echo left $?; ${chasqui} whoami; cat`;
    await withTmuxTerminal({ size: narrow, command, env }, async (terminal) => {
      await terminal.until(/✖ not logged in[\s\S]*Log in to new[\s\S]*User/);
      await terminal.type(`carla\t${password}\r`);
      await terminal.until(/✖ invalid_credentials/);
      await terminal.type(`\t${password}\r`);
      await terminal.until(/● live[\s\S]*No queues yet/);
      await terminal.type('T');
      await terminal.until(/demo\.thumbnails +\d+[\s\S]*✔ Traffic to look at has begun/);
      await quit(terminal);
      await terminal.until(/left 0\s[\s\S]*carla/);
      assert.equal((await run('queue ls')).rows, [], 'what the traffic needed has gone with the screen');
    });
  }));

test('whoever knows no node that runs, and wants none here, names another one', () =>
  withCommands(({ url }) =>
    withTemporaryFolder(async (folder) => {
      const env = { CHASQUI_CONFIG_DIR: folder, LANG: 'C.UTF-8' };
      await withTmuxTerminal({ size: narrow, command: `${chasqui} ui; echo left $?; cat`, env }, async (terminal) => {
        await terminal.until(/Start one here\?/);
        await terminal.type('n\r');
        const shown = await terminal.until(/ (✖|●) [\s\S]*No context is saved yet/);
        // Another node may run where one does by default, and asks who is there.
        if (/Log in to/.test(shown)) await terminal.press('Escape');
        await terminal.type(`ctest\t${url}\r`);
        await terminal.until(/✔ Added the context test/);
        await terminal.press('Enter');
        await terminal.until(/Log in to test/);
        await terminal.type(`ana\t${password}\r`);
        await terminal.until(/^ chasqui test .*● live[\s\S]*No queues yet/);
        await quit(terminal);
        await terminal.until(/left 0/);
      });
    }),
  ));

test('the owner of the machine, whose password nobody knows, is let in again without being asked', () =>
  withUp(narrow, async ({ terminal, folder }) => {
    const before = await readContext(folder);
    assert.is((await runCommandLine('logout')).exitCode, 0);
    await waitUntil('there is another session', async () => {
      const { refreshToken } = await readContext(folder);
      return refreshToken !== undefined && refreshToken !== before.refreshToken;
    });
    await terminal.type('c');
    await terminal.until(/Create a queue/);
    await terminal.type('orders\r');
    await terminal.until(/● live[\s\S]*✔ Created queue orders/);
    await quit(terminal);
    await terminal.until(/exit code 0/);
  }));

test.run();
