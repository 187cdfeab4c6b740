import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { runCommandLine } from '../../../tui/commands/test/with-commands.ts';
import { startNode } from '../../main.ts';
import { mysqlClientDirectory } from '../install-system-packages.ts';
import { installProgram } from '../readme/install-program.ts';
import { readShellBlocks } from '../readme/read-shell-blocks.ts';
import { runCommands } from '../readme/run-commands.ts';
import { withShell } from '../readme/with-shell.ts';
import {
  type MysqlRig,
  mariadbPackages,
  mysqlPackages,
  withMariadb,
  withMysql,
} from '../rig/databases/with-mysql.ts';
import { postgresPackages, withPostgres } from '../rig/databases/with-postgres.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { testNodeSettings } from '../rig/with-node.ts';

const tools = ['mariadb-client', 'mysql-client=8.4'];
const test = testUnless(
  missingPackage(...postgresPackages, ...mysqlPackages, ...mariadbPackages, ...tools),
);

/**
 * Runs the steps of one section of the page. `server` is the URL of the server, without a database.
 */
function withSteps(
  section: string,
  server: string,
  home: string,
  body: (steps: Steps) => Promise<void>,
) {
  const { hostname, port, username, password } = new URL(server);
  const settings = `[client]\nhost=${hostname}\nport=${port}\nprotocol=tcp\nuser=root\n`;
  writeFileSync(join(home, '.my.cnf'), settings, { mode: 0o600 });
  writeFileSync(join(home, '.pgpass'), `*:*:*:${username}:${decodeURIComponent(password)}\n`, {
    mode: 0o600,
  });
  installProgram(join(home, 'bin'), process.cwd());
  const path = [
    join(home, 'bin'),
    dirname(process.execPath),
    join(mysqlClientDirectory, 'bin'),
    process.env.PATH,
  ];
  const env = {
    PATH: path.join(':'),
    HOME: home,
    PGHOST: hostname,
    PGPORT: port,
    PGUSER: username,
  };
  const sections = readFileSync('docs/backups.md', 'utf8').split(/^#+ /m);
  const commands = readShellBlocks(
    sections.find((text) => text.startsWith(`Steps for ${section}`))!,
  );
  const here = (text: string) =>
    text
      .replace('password=secret', `password=${password}`)
      .replace('@localhost/', `@${hostname}:${port}/`)
      .replace('@localhost', `@'${hostname}'`);
  return withShell({ directory: home, env }, (shell) =>
    body({
      dump: () => runCommands(shell, commands.slice(0, 2), here),
      convert: () => runCommands(shell, commands.slice(2), here),
    }),
  );
}

interface Steps {
  dump(): Promise<void>;
  /** Turns the dump into the backup `today.db`. */
  convert(): Promise<void>;
}

/**
 * The `storage` commands that name only the data directory must not claim to have done anything.
 */
async function assertAdvice(data: string, store: string): Promise<void> {
  for (const verb of ['renew', 'set-aside', 'verify']) {
    const { exitCode, err } = await runCommandLine(['storage', verb, '--data', data]);
    assert.is(exitCode, 2, verb);
    assert.match(
      err,
      /last used the store \w+:\/\/127.0.0.1:\d+\/chasqui, not the default .* settings file in --config/,
    );
  }
  const config = join(data, 'node.env');
  writeFileSync(config, `CHASQUI_NODE_STORE=${store}\n`);
  assert.is(
    (await runCommandLine(['storage', 'renew', '--data', data, '--config', config])).exitCode,
    0,
  );
  const { exitCode, err } = await runCommandLine([
    'storage',
    'set-aside',
    '--data',
    data,
    '--config',
    config,
  ]);
  assert.is(exitCode, 2);
  assert.match(err, 'save it with chasqui storage backup');
}

function followPage(section: string, server: string): Promise<void> {
  return withTemporaryDirectory((home) =>
    withSteps(section, server, home, async ({ dump, convert }) => {
      const data = join(home, 'data');
      const large = randomBytes(900_000);
      let node = await startNode(testNodeSettings(data, { store: `${server}chasqui` }));
      try {
        const token = await registerUser(node.addresses[0]!);
        await using before = await connect({ nodes: node.addresses[0]!, token });
        await before.queues.create({ name: 'orders' });
        await before.queue('orders').send({ payload: large });
        let isDumping = true;
        const dumped = dump().finally(() => {
          isDumping = false;
        });
        while (isDumping) {
          await before.queue('orders').send({ payload: 'meanwhile' });
        }
        await dumped;
        await before.queues.create({ name: 'later' });
        await node.close();
        await assertAdvice(data, `${server}chasqui`);
        await convert();
        const dataArgs = ['--data', data, '--config', join(data, 'node.env')];
        const restored = await runCommandLine([
          'storage',
          'restore',
          join(home, 'today.db'),
          ...dataArgs,
        ]);
        assert.is(restored.exitCode, 0, restored.err);
        node = await startNode(testNodeSettings(data, { store: `${server}chasqui` }));
        await using after = await connect({ nodes: node.addresses[0]!, token });
        const [first] = await after.queue('orders').receiveBatch({ max: 1 });
        assert.ok(large.equals(first!.bytes()));
        assert.is(
          (await after.queues.info('later').catch((error) => error)).code,
          'queue_not_found',
        );
      } finally {
        await node.close();
      }
    }),
  );
}

test('a node on PostgreSQL is backed up under load and restored as its page says', () =>
  withPostgres(async (server) => {
    await server.ask('postgres', 'create database chasqui');
    await followPage('PostgreSQL', server.url(''));
  }));

for (const [section, withServer] of Object.entries({ MySQL: withMysql, MariaDB: withMariadb })) {
  test(`a node on ${section} is backed up under load and restored as its page says`, () =>
    withServer(async (server: MysqlRig) => {
      const grant = "grant all on chasqui.* to chasqui@'127.0.0.1'";
      await server.ask('mysql', `create database chasqui; ${grant}`);
      await followPage(section, server.url(''));
    }));
}

test.run();
