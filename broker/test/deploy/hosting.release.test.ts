import { readFileSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as assert from 'uvu/assert';
import { giveToServer } from '../../../storage-adapters/test/server-tls.ts';
import { connect } from '../../../tui/client/client.ts';
import { makeDevCertificates } from '../../admin/dev-certificates.ts';
import { commandsOf } from '../readme/document-commands.ts';
import { installProgram } from '../readme/install-program.ts';
import { runCommands } from '../readme/run-commands.ts';
import { type Shell, withShell } from '../readme/with-shell.ts';
import {
  type PostgresRig,
  postgresPackages,
  withPostgres,
} from '../rig/databases/with-postgres.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { missingMounts, startInstance, startProxy } from './hosting-platform.ts';

const test = testUnless(missingMounts() ?? missingPackage(...postgresPackages, 'bsdutils'));

/** The only `sh` and `js` samples of the page are those for hosting platforms. */
const [start, ...steps] = commandsOf('docs/install.md');
const startCommand = start!.command.replace('0.0.0.0', '127.0.0.1');
/** The password that the person at the test's terminal types. */
const password = 'correct horse';

/** Turns TLS on in the database server, and returns the variables that a platform would set. */
async function provision(server: PostgresRig, directory: string) {
  const { ca, nodes } = makeDevCertificates({
    directory,
    nodes: ['platform'],
    hosts: ['localhost'],
    now: Date.now(),
  });
  const files = nodes.get('platform')!;
  giveToServer(directory);
  const tls = ['ssl=on', `ssl_cert_file=${files.cert}`, `ssl_key_file=${files.key}`];
  await server.process.restart(...tls.flatMap((setting) => ['-c', setting]));

  const url = server.url(await server.createDatabase());
  const variables = {
    DATABASE_URL: `${url}?sslmode=require&channel_binding=require`,
    CHASQUI_NODE_STORE_CA: readFileSync(ca, 'utf8').replaceAll('\n', '\\n'),
    CHASQUI_NODE_ADMIN_PASSWORD: password,
  };
  return { files, variables };
}

/** Runs `body` in the terminal of a user who has the command and the SDK, and trusts `ca`. */
function withUser(ca: string, body: (shell: Shell) => Promise<void>): Promise<void> {
  return withTemporaryDirectory((home) => {
    installProgram(join(home, 'bin'), process.cwd());
    symlinkSync(join(process.cwd(), 'node_modules'), join(home, 'node_modules'));
    const PATH = [join(home, 'bin'), dirname(process.execPath), process.env.PATH].join(':');
    const env = { PATH, HOME: home, LANG: 'C.UTF-8', CHASQUI_CA: ca };
    return withShell({ directory: home, env, terminal: true }, body);
  });
}

async function followPage(server: PostgresRig, directory: string): Promise<void> {
  const { files, variables } = await provision(server, directory);
  const ca = variables.CHASQUI_NODE_STORE_CA;
  using proxy = await startProxy(files);
  await using first = await startInstance(startCommand, variables);
  proxy.routeTo(first);

  await withUser(ca, async (shell) => {
    const here = (text: string) => text.replaceAll('https://broker.example.com', proxy.url);
    await runCommands(shell, steps, here);
    await shell.run('unset CHASQUI_URL CHASQUI_TOKEN');

    await using stranger = await connect({ nodes: proxy.url, ca });
    const refused = await stranger.users
      .register({ username: 'eve', password })
      .catch((error) => error);
    assert.is(refused.code, 'registration_closed');

    const made = await shell.run('chasqui token create shop --publish --raw --quiet');
    await using shop = await connect({ nodes: proxy.url, ca, token: made.output.trim() });

    await using second = await startInstance(startCommand, variables);
    assert.is(await second.statusOf('/readyz'), 503);
    proxy.routeTo(second);
    const sending = shop.queue('orders').send({ payload: { n: 2 } });
    assert.is(await first.stop(), 0, first.output());
    await sending;

    // The admin's session and the tokens were made before the deploy.
    await waitUntil('the worker has acked both jobs', async () =>
      /"acked":2\b/.test((await shell.run('chasqui queue info orders --json')).output),
    );
    assert.is(await second.stop(), 0, second.output());
    assert.not.match(first.output() + second.output(), /correct horse|"level":"(?:warn|error)"/);
  });
}

test('the page for hosting platforms leads to a worker that goes on through a second deploy', () =>
  withPostgres((server) => withTemporaryDirectory((directory) => followPage(server, directory))));

test('the start command refuses an empty DATABASE_URL', async () => {
  const refusal = await startInstance(startCommand, { DATABASE_URL: '' }).then(
    (instance) => instance.stop(),
    (error: Error) => error.message,
  );
  assert.match(String(refusal), '--store is empty');
});

test.run();
