// The everyday path of two ordinary users, in real terminals of 80×24, on a MariaDB that is set up
// by the manual's words. Only the ports differ, because the system chooses them.
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import * as assert from 'uvu/assert';
import {
  type MysqlRig,
  mariadbPackages,
  withMariadb,
} from '../../broker/test/rig/databases/with-mysql.ts';
import { freePorts } from '../../broker/test/rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import {
  createTopics,
  deleteAll,
  registerAndLogInAgain,
  useQueues,
  useTopics,
} from './journey-steps.ts';
import { SimulatedUser } from './simulated-user.ts';
import { narrow, processesOf } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux', ...mariadbPackages));

const readme = readFileSync('README.md', 'utf8');
const setUpSql = /```sql\n(.*?)```/s.exec(readFileSync('docs/databases.md', 'utf8'))![1]!;
const startCommand = /chasqui up --store mysql:\S+/.exec(readme)![0];

/** The settings of a MariaDB that has just been installed, where the rig has others. */
const stockSettings = ['--max-allowed-packet=16M', '--skip-name-resolve=0'];

/** Runs a command in the terminal of a user with a home directory of their own. */
function withTerminal(
  { home, address, command }: { home: string; address: string; command: string },
  body: (user: SimulatedUser) => Promise<void>,
): Promise<void> {
  const env = {
    CHASQUI_CONFIG_DIR: join(home, 'config'),
    XDG_DATA_HOME: join(home, 'data'),
    CHASQUI_NODE_LISTEN: address,
    LANG: 'C.UTF-8',
  };
  const script = `export PATH="${resolve('.')}:$PATH"; ${command}; echo "exit code $?"; cat`;
  return withTmuxTerminal({ size: narrow, command: script, env }, (terminal) =>
    body(new SimulatedUser(terminal)),
  );
}

async function withTwoUsers(
  server: MysqlRig,
  body: (ana: SimulatedUser, leo: SimulatedUser) => Promise<void>,
): Promise<void> {
  await server.ask('mysql', "drop user chasqui@localhost, chasqui@'127.0.0.1'");
  await server.ask('mysql', setUpSql);
  const address = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const start = startCommand.replace('@localhost/', `@localhost:${server.port}/`);

  await withTemporaryDirectory(async (directory) => {
    const of = (user: string) => ({ home: join(directory, user), address, command: 'chasqui' });
    await withTerminal({ home: directory, address, command: start }, async (admin) => {
      await admin.sees(/admin@local .*● live/);
      await withTerminal(of('ana'), (ana) => withTerminal(of('leo'), (leo) => body(ana, leo)));
    });
    await waitUntil('the node has stopped', () => processesOf(directory).length === 0);
  });
}

test('two users get through an ordinary day on MariaDB with only the keys that the screen shows', () =>
  withMariadb(
    (server) =>
      withTwoUsers(server, async (ana, leo) => {
        await Promise.all([registerAndLogInAgain(ana, 'ana'), registerAndLogInAgain(leo, 'leo')]);
        await useQueues(ana, leo);
        await createTopics(ana, leo);
        await useTopics(ana, leo);
        await deleteAll(ana, leo);

        assert.not.equal(await server.ask('chasqui', 'show tables'), []);
        for (const user of [ana, leo]) {
          await user.presses('quit');
          await user.sees(/exit code 0/);
        }
      }),
    stockSettings,
  ));

test.run();
