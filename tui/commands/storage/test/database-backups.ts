import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { readStoppedStore } from '../../../../broker/admin/open-stopped-store.ts';
import { restoreStore } from '../../../../broker/admin/restore-store.ts';
import { StoreMetadata } from '../../../../broker/runtime/store/store-metadata.ts';
import {
  contents,
  maintenance,
  makeHistory,
} from '../../../../broker/runtime/test/pruned-history.ts';
import { withRuntime } from '../../../../broker/runtime/test/with-runtime.ts';
import {
  type DatabaseRig,
  databasePackages,
} from '../../../../broker/test/rig/databases/database-nodes.ts';
import { SharedServer } from '../../../../broker/test/rig/databases/shared-server.ts';
import {
  mysqlPackages,
  withMariadb,
  withMysql,
} from '../../../../broker/test/rig/databases/with-mysql.ts';
import { withPostgres } from '../../../../broker/test/rig/databases/with-postgres.ts';
import { withTemporaryDirectory } from '../../../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../../../broker/test/rig/test-unless.ts';
import { limits } from '../../../../proto/limits.ts';
import { openStorage } from '../../../../storage-adapters/open-storage.ts';
import { runCommandLine } from '../../test/with-commands.ts';

const ann = { user: 'ann', admin: false };

/** Returns a test file's `test`, and one server of each kind for all its tests. */
export function serversOfFile() {
  const test = testUnless(missingPackage(...databasePackages, ...mysqlPackages));
  const servers = {
    PostgreSQL: new SharedServer<DatabaseRig>(withPostgres),
    MariaDB: new SharedServer<DatabaseRig>(withMariadb),
    MySQL: new SharedServer<DatabaseRig>(withMysql),
  };

  test.after(async () => {
    await Promise.all(Object.values(servers).map((server) => server.end()));
  });
  return { test, servers };
}

export const open = (store: string) => openStorage(store, { acceptWeakDurability: true });

/** Everything that a client can see in the store. */
function contentsOf(store: string) {
  return withRuntime(
    (rig) => {
      // A backup of a running node looks like a crash.
      rig.clock.tick(limits.leaseGraceMs);
      return contents(rig);
    },
    { storage: open(store), maintenance },
  );
}

/**
 * Runs a `storage` command, and checks that its output lacks the password of the test's servers.
 */
export async function storage(...args: string[]) {
  const ran = await runCommandLine(['storage', ...args]);
  assert.not.match(ran.out + ran.err, /of%20a%20test|of a test/);
  return ran;
}

export async function succeed(...args: string[]) {
  const { exitCode, err, rows } = await storage(...args);
  assert.is(exitCode, 0, err);
  return rows[0];
}

/** The bytes of an SQLite store with a history. Making one takes seconds, so all tests share it. */
let historyBytes: Buffer | undefined;

/** Writes an SQLite store with a pruned history into a directory, and returns its path. */
export async function writeHistory(directory: string): Promise<string> {
  const file = join(directory, 'history.db');
  if (historyBytes === undefined) {
    await withRuntime(makeHistory, { storage: open(`sqlite:${file}`), maintenance });
    historyBytes = readFileSync(file);
  }
  writeFileSync(file, historyBytes);
  return file;
}

/** A database with a history, and a backup of it that lacks the queue `later`. */
export interface BackedUp {
  readonly server: DatabaseRig;
  readonly database: string;
  readonly store: string;
  readonly directory: string;
  readonly data: string;
  readonly file: string;
  /** The options that name the store and the data directory. */
  readonly storeArgs: readonly string[];
}

export function withBackup(
  server: DatabaseRig,
  body: (backedUp: BackedUp) => Promise<void>,
): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const database = await server.createDatabase();
    const store = server.url(database);
    const data = join(directory, 'data');
    const file = join(directory, 'backup.db');
    const storeArgs = ['--store', store, '--data', data];

    await withTemporaryDirectory(async (source) => {
      const history = await writeHistory(source);
      await succeed('copy', '--store', `sqlite:${history}`, '--data', source, '--to', store);
    });
    await withRuntime(
      async (rig) => {
        await succeed('backup', file, ...storeArgs);
        await rig.router.createQueue(ann, 'later', {});
      },
      { storage: open(store), maintenance },
    );
    await body({ server, database, store, directory, data, file, storeArgs });
  });
}

export function hasLaterQueue(store: string): Promise<boolean> {
  return withRuntime(
    ({ router }) =>
      router.getQueue(ann, 'later').then(
        () => true,
        () => false,
      ),
    { storage: open(store), maintenance },
  );
}

export const rowPrivileges = 'select, insert, update, delete';
let users = 0;

/** Creates a user with these privileges on the store's tables, and returns its URL of the store. */
export async function createUser({ server, database, store }: BackedUp, privileges: string) {
  const name = `user${++users}`;
  const sql = store.startsWith('postgres')
    ? `create user ${name} password 'of a test';
       grant ${privileges} on all tables in schema public to ${name};
       grant usage on all sequences in schema public to ${name}`
    : `create user ${name}@'127.0.0.1' identified by 'of a test';
       grant ${privileges} on ${database}.* to ${name}@'127.0.0.1'`;
  await server.ask(database, sql);
  return { name, url: store.replace('chasqui', name) };
}

/** Checks that a restore is refused with this advice, and that a node still finds the old store. */
export async function assertRefused({ store, data, file }: BackedUp, url: string, advice: string) {
  const { exitCode, err } = await storage('restore', file, '--store', url, '--data', data);
  assert.is.not(exitCode, 0);
  assert.match(err, 'The store is unchanged');
  assert.match(err, advice);
  assert.not(existsSync(data));
  await succeed('verify', '--store', store);
}

/** Aborts a restore when it has loaded its first rows. */
export async function interruptRestore({ file, store, data }: BackedUp): Promise<void> {
  const stopping = new AbortController();
  const restoring = restoreStore(file, store, {
    data,
    now: new Date(),
    signal: stopping.signal,
    onProgress: (_done, _of, step) => step === 'restoring' && stopping.abort(),
  });
  assert.match(await restoring.then(String, String), 'AbortError');
}

/** Checks the main rules of a backup and a restore on a database server. */
export async function checkRoundTrip(backedUp: BackedUp): Promise<void> {
  const { server, database, store, data, file, storeArgs } = backedUp;
  assert.is(statSync(file).mode & 0o777, 0o600);
  const expected = await contentsOf(store);
  const isPostgres = store.startsWith('postgres');
  if (isPostgres) {
    await server.ask(database, 'alter table log_segments enable row level security');
  }

  await interruptRestore(backedUp);
  const [saved] = readdirSync(data);
  const refusal = await open(store).open().then(String, String);
  assert.match(refusal, /restore of .* is unfinished.* run chasqui storage restore again/);

  const { before } = await succeed('restore', file, ...storeArgs);
  assert.is(before, join(data, saved!));
  assert.equal(readdirSync(data), [saved, 'store.json']);
  assert.is(statSync(before).mode & 0o777, 0o600);
  assert.ok(await hasLaterQueue(`sqlite:${before}`));

  const hasGoneBack = await readStoppedStore(store, (restored, identity) =>
    StoreMetadata.ofGoingBack(restored).read(identity),
  );
  assert.ok(hasGoneBack);
  assert.equal(await contentsOf(store), expected);
  assert.not(await hasLaterQueue(store));
  if (isPostgres) {
    const closed = await server.ask(database, 'select relname from pg_class where relrowsecurity');
    assert.equal(closed, [{ relname: 'log_segments' }]);
  }
}
