import * as assert from 'uvu/assert';
import { freePorts } from '../../broker/test/rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import { ContextStore } from '../client/contexts/context-store.ts';
import { password, runCommandLine, withCommands } from '../commands/test/with-commands.ts';
import { withTlsCommands } from '../commands/test/with-tls-commands.ts';
import { main, narrow, quit, withUpCommand } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));
const readContext = async (directory: string) =>
  (await new ContextStore(directory).get('local')).context;
const chasqui = `"${process.execPath}" "${main}"`;

test('a new user creates an account on the screen, and tries the demo', () =>
  withCommands(async ({ run, url, directory }) => {
    await run(['context', 'add', 'new', url, '--use']);
    const env = { CHASQUI_CONFIG_DIR: `${directory}/config`, LANG: 'C.UTF-8' };
    const command = `${chasqui} ui; echo left $?; ${chasqui} whoami; cat`;
    await withTmuxTerminal({ size: narrow, command, env }, async (terminal) => {
      await terminal.until(/not logged in[\s\S]*▸ Log in[\s\S]*Register/);
      await terminal.press('Down', 'Enter');
      await terminal.type(`carla\t${password}\t${password}\r`);
      await terminal.until(/● live[\s\S]*No queues yet/);
      await terminal.type('T');
      await terminal.until(/demo\.thumbnails/);
      await quit(terminal);
      await terminal.until(/left 0\s[\s\S]*carla/);
      assert.equal((await run('queue ls')).rows, [], 'quitting deletes the demo queues');
    });
  }));

test('a user whose local node is down can connect to another broker', () =>
  withCommands(({ url }) =>
    withTemporaryDirectory(async (directory) => {
      const nodes = [`http://127.0.0.1:${(await freePorts(1))[0]}`];
      await new ContextStore(directory).save('local', { nodes }, { makeCurrent: true });
      const env = {
        CHASQUI_CONFIG_DIR: directory,
        CHASQUI_NODE_LISTEN: nodes[0]!,
        LANG: 'C.UTF-8',
      };
      await withTmuxTerminal(
        { size: narrow, command: `${chasqui} ui; echo left $?; cat`, env },
        async (terminal) => {
          await terminal.until(/Start one here\?/);
          await terminal.type('n\r');
          assert.not.match(await terminal.until(/Welcome to Chasqui[\s\S]*Address/), '✖');
          await terminal.type(`${url}\t\ttest\r`);
          await terminal.until(/▸ Log in/);
          await terminal.press('Enter');
          await terminal.type(`ana\t${password}\r`);
          await terminal.until(/^ chasqui \w+@test .*● live[\s\S]*No queues yet/);
          await quit(terminal);
          await terminal.until(/left 0/);
        },
      );
    }),
  ));

test('chasqui with only the options of a broker opens the welcome', () =>
  withTlsCommands(async ({ url, directory }) => {
    const env = { HOME: directory, CHASQUI_CONFIG_DIR: directory, LANG: 'C.UTF-8' };
    const options = `--url ${new URL(url).host} --ca=~/ca.pem --context work`;
    const command = `${chasqui} ${options}; echo left $?; cat`;
    await withTmuxTerminal({ size: narrow, command, env }, async (terminal) => {
      await terminal.until(/▸ Log in/);
      await terminal.type(`\rana\t${password}\r`);
      await terminal.until(/^ chasqui ana@work .*● live/);
      await quit(terminal);
      await terminal.until(/left 0/);
    });
  }));

test('the owner of a local node is logged in again without a password', () =>
  withUpCommand(narrow, async ({ terminal, directory }) => {
    const before = await readContext(directory);
    assert.is((await runCommandLine('logout')).exitCode, 0);
    await waitUntil('there is another session', async () => {
      const { refreshToken } = await readContext(directory);
      return refreshToken !== undefined && refreshToken !== before.refreshToken;
    });
    await terminal.type('c');
    await terminal.until(/Create a queue/);
    await terminal.type('orders\r');
    await terminal.until(/● live[\s\S]*✔ Queue orders created/);
    await quit(terminal);
    await terminal.until(/exit code 0/);
  }));

test.run();
