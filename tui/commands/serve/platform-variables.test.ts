import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../../broker/admin/dev-certificates.ts';
import { serveSettings } from '../../../broker/test/deploy/serve-settings.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { parseDatabaseAddress } from '../../../storage-adapters/dialects/server/server-address.ts';
import { connect } from '../../client/client.ts';
import { formatCommand } from '../../text/suggested-commands.ts';
import { runCommandLine, startCommandLine } from '../test/with-commands.ts';
import { serveArguments, serveEnvironment } from '../up/serve-arguments.ts';
import { defaultStoreWarning } from './node-options.ts';

type Env = Record<string, string>;

const password = 'correct horse';
const store = 'postgres://ana:secret@db.example/x';

/** Gives `body` a directory, a node's certificate files, and their CA as one line in quotes. */
function withCertificates(
  body: (made: { directory: string; cert: string; key: string; ca: string }) => Promise<void>,
) {
  return withTemporaryDirectory((directory) => {
    const hosts = ['127.0.0.1'];
    const { ca, nodes } = makeDevCertificates({ directory, nodes: ['n1'], hosts, now: Date.now() });
    return body({ directory, ...nodes.get('n1')!, ca: JSON.stringify(readFileSync(ca, 'utf8')) });
  });
}

const printConfig = (env: Env) =>
  runCommandLine(['serve', '--print-config', '--config', 'none'], { env });

test("a node and its clients take the admin's password and each CA from variables", () =>
  withCertificates(async ({ directory, cert, key, ca }) => {
    const env = {
      CHASQUI_NODE_CONFIG: 'none',
      CHASQUI_NODE_DATA: join(directory, 'data'),
      CHASQUI_NODE_LISTEN: 'https://127.0.0.1:0,mqtts://127.0.0.1:0',
      CHASQUI_NODE_LOG_LEVEL: 'silent',
      CHASQUI_NODE_ADMIN_PASSWORD: `${password}\n`,
      CHASQUI_NODE_TLS_CA: ca,
      CHASQUI_NODE_MQTT_CLIENT_CA: ca,
      DATABASE_URL: store,
    };
    const node = startCommandLine(['serve', '--tls-cert', cert, '--tls-key', key], { env });
    try {
      await waitUntil('it serves', () => node.shell.out() !== '');
      const [url] = JSON.parse(node.shell.out()).addresses;
      await using anonymous = await connect({ nodes: url, ca });
      const { accessToken } = await anonymous.sessions.logIn({ username: 'admin', password });
      const client = { CHASQUI_URL: url, CHASQUI_TOKEN: accessToken, CHASQUI_CA: ca };

      assert.is((await runCommandLine('whoami', { env: client })).rows[0].admin, true);
      assert.is(formatCommand({ url, ca }, 'whoami'), `chasqui whoami --url ${url}`);
    } finally {
      node.shell.interrupt();
    }

    const { err } = await node.ended;
    assert.match(err, 'add --store "$DATABASE_URL"');
    assert.not.match(err, /secret|horse/);
  }));

test("the admin's password is never printed, and up hands it to its node in a variable", async () => {
  const env = { CHASQUI_NODE_ADMIN_PASSWORD: password };
  const { exitCode, out } = await printConfig(env);
  assert.is(exitCode, 0);
  assert.not.match(out, password);

  const settings = await serveSettings(['serve'], env);
  assert.not.match(serveArguments(settings).join(), password);
  assert.is(serveEnvironment(settings, {}).CHASQUI_NODE_ADMIN_PASSWORD, password);

  const refused = await runCommandLine('serve --config none', {
    env: { CHASQUI_NODE_ADMIN_PASSWORD: 'hush' },
  });
  assert.is(
    refused.err,
    'chasqui: CHASQUI_NODE_ADMIN_PASSWORD: A password has 8 to 1024 bytes. (usage)\n',
  );
});

test("a program that a command starts does not inherit the admin's password", () => {
  const program = `
    import { execSync } from 'node:child_process';
    import { processShell } from './tui/commands/shell/process-shell.ts';
    processShell();
    console.log(String(execSync('env')));`;
  const env = { CHASQUI_NODE_ADMIN_PASSWORD: password, OTHER: 'kept' };
  const inherited = String(execFileSync(process.execPath, ['-e', program], { env }));

  assert.match(inherited, 'OTHER=kept');
  assert.not.match(inherited, password);
});

test("the database's CA goes into the store's URL, and is not printed", () =>
  withCertificates(async ({ ca }) => {
    for (const [query, tls] of [
      ['', 'verify-full'],
      ['?sslmode=require', 'verify-ca'],
    ]) {
      const env = { CHASQUI_NODE_STORE: store + query, CHASQUI_NODE_STORE_CA: ca };
      const settings = await serveSettings(['serve'], env);
      const rest = settings.store.slice('postgres:'.length);
      const address = parseDatabaseAddress('postgres:', rest, 5432);
      assert.equal([address.tls, address.authority], [tls, JSON.parse(ca)]);
      assert.match((await printConfig(env)).out, 'sslrootcert=…"');
    }

    const off = { CHASQUI_NODE_STORE: `${store}?sslmode=disable`, CHASQUI_NODE_STORE_CA: ca };
    assert.match((await printConfig(off)).err, 'turns TLS off');
  }));

test('a key in place of a CA or a file is refused without being shown', () =>
  withCertificates(async ({ key }) => {
    const text = readFileSync(key, 'utf8');
    const names = ['STORE_CA', 'TLS_CA', 'PEER_CA', 'MQTT_CLIENT_CA', 'TLS_KEY'];
    const refusals = [
      await runCommandLine('whoami --url https://127.0.0.1:1', { env: { CHASQUI_CA: text } }),
    ];
    for (const name of names) {
      refusals.push(
        await printConfig({ CHASQUI_NODE_STORE: store, [`CHASQUI_NODE_${name}`]: text }),
      );
    }

    for (const { exitCode, err } of refusals) {
      assert.is(exitCode, 2);
      assert.match(err, /must be whole|Only a CA can be given as PEM text/);
      assert.not.match(err, text.split('\n')[1]!);
    }
  }));

test('a node warns of SQLite only if its environment speaks of a database that it does not use', () => {
  const warningFor = (env: Env, typed?: string) =>
    defaultStoreWarning({ data: undefined, store: typed, config: 'none' }, env);

  assert.match(warningFor({ DATABASE_URL: '' })!, 'does not read DATABASE_URL');
  assert.is(warningFor({}), undefined);
  assert.is(warningFor({ DATABASE_URL: store, CHASQUI_NODE_STORE: store }), undefined);
  assert.is(warningFor({ DATABASE_URL: store }, 'sqlite:chasqui.db'), undefined);
});

test.run();
