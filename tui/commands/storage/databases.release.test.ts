import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { contents, maintenance, makeHistory } from '../../../broker/runtime/test/pruned-history.ts';
import { withRuntime } from '../../../broker/runtime/test/with-runtime.ts';
import {
  hastyMysql,
  mariadbPackages,
  withMariadb,
} from '../../../broker/test/rig/databases/with-mysql.ts';
import {
  hastyPostgres,
  postgresPackages,
  withPostgres,
} from '../../../broker/test/rig/databases/with-postgres.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import { runCommandLine } from '../test/with-commands.ts';

const test = testUnless(missingPackage(...postgresPackages, ...mariadbPackages));

const withServers = (body: (servers: { postgres: string; mysql: string }) => Promise<void>) =>
  withPostgres(
    (postgres) =>
      withMariadb(
        async (mysql) =>
          body({
            postgres: postgres.url(await postgres.createDatabase()),
            mysql: mysql.url(await mysql.createDatabase()),
          }),
        hastyMysql,
      ),
    hastyPostgres,
  );

async function storage(verb: string, store: string, ...args: string[]) {
  const ran = await runCommandLine(['storage', verb, '--store', store, ...args]);
  assert.not.match(ran.out + ran.err, /of%20a%20test|of a test/); // The password.
  return ran;
}

/** Everything that a client can see in the store. */
const contentsOf = (store: string) =>
  withRuntime(contents, {
    storage: openStorage(store, { acceptWeakDurability: true }),
    maintenance,
  });

test('a stopped node moves from SQLite to PostgreSQL, from there to MariaDB and back, with all that it has', () =>
  withServers(({ postgres, mysql }) =>
    withTemporaryDirectory(async (directory) => {
      const [first, last] = ['first', 'last'].map((name) => `sqlite:${join(directory, name)}`) as [
        string,
        string,
      ];
      await withRuntime(makeHistory, { storage: openStorage(first), maintenance });
      for (const [from, to] of [
        [first, postgres],
        [postgres, mysql],
        [mysql, last],
      ] as const) {
        const copied = await storage('copy', from, '--to', to, '--accept-weak-durability');
        assert.is(copied.exitCode, 0, copied.err);
        const verified = await storage('verify', to);
        assert.is(verified.exitCode, 0, verified.err);
        const there = await storage('info', to);
        const here = await storage('info', from);
        assert.is(there.rows[0].entries, here.rows[0].entries);
        assert.is((await storage('renew', to)).rows[0].before, there.rows[0].storageId);
      }
      const expected = await contentsOf(first);
      for (const store of [postgres, mysql, last]) {
        assert.equal(await contentsOf(store), expected);
      }
    }),
  ));

test('a database in which no node has been is left as it is, and one that may lose data is no place for a copy', () =>
  withServers(({ postgres, mysql }) =>
    withTemporaryDirectory(async (directory) => {
      const file = `sqlite:${join(directory, 'store')}`;
      await withRuntime(makeHistory, { storage: openStorage(file), maintenance });
      for (const store of [postgres, mysql]) {
        const copy = await storage('copy', file, '--to', store);
        assert.is(copy.exitCode, 1);
        assert.match(copy.err, /may lose what it has confirmed: .*--accept-weak-durability/);
        for (const verb of ['info', 'verify', 'renew', 'info']) {
          const { exitCode, err } = await storage(verb, store);
          assert.is(exitCode, 2);
          assert.match(err, /There is no store in (postgres|mysql):/);
        }
      }
    }),
  ));

test.run();
