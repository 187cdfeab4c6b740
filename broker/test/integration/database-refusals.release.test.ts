import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { spawnChasqui } from '../../../tui/commands/test/spawn-chasqui.ts';
import { hastyMysql, mariadbPackages, withMariadb } from '../rig/databases/with-mysql.ts';
import { hastyPostgres, postgresPackages, withPostgres } from '../rig/databases/with-postgres.ts';
import { serveAt } from '../rig/serve-at.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';

const test = testUnless(missingPackage(...postgresPackages, ...mariadbPackages));

/** Returns the error of a node that refuses to start. */
async function refusal(data: string, store: string): Promise<string> {
  const node = spawnChasqui([
    'serve',
    `--data=${data}`,
    '--listen=http://127.0.0.1:0',
    `--store=${store}`,
  ]);
  assert.is(await node.ended, 1, node.err());
  assert.is(node.out(), '');
  assert.not.ok(existsSync(join(data, 'node.json')));
  const lines = node.err().trim().split('\n');
  assert.is(lines.length, 1, node.err());
  assert.not.match(lines[0]!, 'of a test'); // The password.
  return lines[0]!;
}

/** Servers whose settings may lose confirmed writes. */
const weakServers = {
  postgres: (body: Parameters<typeof withPostgres<void>>[0]) => withPostgres(body, hastyPostgres),
  mysql: (body: Parameters<typeof withMariadb<void>>[0]) => withMariadb(body, hastyMysql),
};

for (const [name, withServer] of Object.entries(weakServers)) {
  test(`${name}: a node that cannot use its database ends with one sentence and makes nothing; what it accepts shows`, () =>
    withServer((server) =>
      withTemporaryDirectory(async (data) => {
        const database = await server.createDatabase();
        const url = server.url(database);
        const wrong = url.replace('of%20a%20test', 'wrong');
        assert.match(await refusal(data, wrong), 'the URL of the store has the password');
        assert.match(await refusal(data, server.url('store_of_nobody')), 'create it first');
        assert.match(await refusal(data, url), 'or start with --accept-weak-durability');
        const tables =
          "select table_name from information_schema.tables where table_name in ('node', 'knex_migrations')";
        assert.equal(await server.ask(database, tables), []);
        assert.match(
          await acceptedBy(data, url),
          /^(fsync|innodb_flush_log_at_trx_commit) is \w+ and must be/,
        );
      }),
    ));
}

/** Reads the cluster status of a node that accepted weak durability. */
async function acceptedBy(data: string, store: string): Promise<string> {
  const { address, process } = await serveAt(data, store, '--accept-weak-durability');
  const token = await registerUser(address);
  await using chasqui = await connect({ nodes: address, token });
  const { storage } = await chasqui.cluster();
  process.child.kill('SIGTERM');
  assert.is(await process.ended, 0);
  return storage.durability.weak ?? 'nothing';
}

test.run();
