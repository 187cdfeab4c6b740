import { existsSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { type NodeSettings, startNode } from '../../main.ts';
import { withTemporaryDirectory } from '../../test/rig/temporary-directory.ts';
import { testNodeSettings } from '../../test/rig/with-node.ts';
import { StoreIdentityGuard, StoreRefusal } from './store-identity-guard.ts';

interface Start {
  /** The cluster id found in the store. */
  readonly cluster?: string;
  readonly store?: string;
  readonly accepted?: string | undefined;
  readonly isAlone?: boolean;
}

const readStorageId = async () => 'same';
const log = { info: () => {}, warn: () => {} };

/** Calls the guard as a starting node does. The store is a file that is never opened. */
async function start(
  data: string,
  { cluster = 'mine', isAlone = true, accepted, store }: Start = {},
) {
  const file = join(data, 'chasqui.db');
  const guard = new StoreIdentityGuard({
    data,
    store: store ?? `sqlite:${file}`,
    isAlone,
    accepted,
    readStorageId,
    log,
  });
  await guard.admit();
  writeFileSync(file, 'data', { flag: 'a' });
  await guard.served(cluster, 'same');
  return guard;
}

/** Asserts that the start is refused, and returns the code for `--accept-storage`. */
async function refusal(starting: Promise<unknown>, sentence: RegExp): Promise<string> {
  const error = await starting.then(
    () => new Error('it serves'),
    (reason: Error) => reason,
  );
  assert.instance(error, StoreRefusal);
  assert.match(error.message, sentence);
  return /start once with --accept-storage (\w+)\.$/.exec(error.message)![1]!;
}

const emptied = /chasqui\.db is empty or gone, and this node had data in it: restore a backup/;
const broken = new StorageError('doubtful', 'the disk is broken');

test('a single node refuses an empty or missing store, and keeps the leftover files', () =>
  withTemporaryDirectory(async (data) => {
    const file = join(data, 'chasqui.db');
    const log = join(data, 'chasqui.db-wal');
    writeFileSync(file, ''); // As a power cut at the very first start leaves it.
    await start(data);
    await start(data);
    truncateSync(file);
    writeFileSync(log, 'what is left');
    const accepted = await refusal(start(data), emptied);
    assert.is(await refusal(start(data, { accepted: 'another' }), emptied), accepted);
    assert.ok(existsSync(log));
    await start(data, { accepted, cluster: 'new' });
    assert.ok(existsSync(`${log}.${accepted}`));
    await start(data, { accepted, cluster: 'new' });
    rmSync(file);
    assert.is.not(await refusal(start(data, { accepted }), emptied), accepted);
    for (const name of readdirSync(data)) {
      rmSync(join(data, name));
    }
    await start(data);
  }));

test('a single node refuses foreign data in its store, but accepts a new store URL', () =>
  withTemporaryDirectory(async (data) => {
    const first = 'postgres://ann:secret@db/first';
    const second = 'postgres://ann:secret@db/second';
    await start(data, { store: first });
    await start(data, { store: second, cluster: 'another' });
    const accepted = await refusal(
      start(data, { store: second }),
      /emptied, or belongs to another node/,
    );
    await start(data, { store: second.replace('secret', 'changed'), accepted });
    await start(data, { store: second });
  }));

test('a single node reports a disk failure at each start until it is accepted, and the next failure has a new code', () =>
  withTemporaryDirectory(async (data) => {
    // Later calls to a failed store carry the first failure as their cause.
    await (await start(data)).failed(new StorageError('failed', broken.message, broken));
    const accepted = await refusal(
      start(data),
      /^The store failed at 20.* UTC \(the disk is broken\), and there is no other/,
    );
    assert.is(await refusal(start(data), /the disk is broken/), accepted);
    const guard = await start(data, { accepted });
    await start(data);
    await guard.failed(broken);
    assert.is.not(await refusal(start(data, { accepted }), /the disk is broken/), accepted);
    for (const left of ['', '{}', '\0\0\0']) {
      // As a power cut may leave it when its sync failed.
      writeFileSync(join(data, 'store.json'), left);
      await refusal(start(data), /store\.json cannot be read/);
    }
  }));

test('a disk that fails while the node begins to serve is remembered, whichever is recorded first', async () => {
  for (const order of [
    ['served', 'failed'],
    ['failed', 'served'],
  ]) {
    await withTemporaryDirectory(async (data) => {
      const guard = new StoreIdentityGuard({
        data,
        store: 'postgres://db/x',
        isAlone: true,
        accepted: undefined,
        readStorageId,
        log,
      });
      await guard.admit();
      const record = {
        served: () => guard.served('ours', 'same'),
        failed: () => guard.failed(broken),
      };
      await Promise.all(order.map((each) => record[each as keyof typeof record]()));
      await refusal(start(data, { store: 'postgres://db/x' }), /the disk is broken/);
    });
  }
});

test('a database outage, or a failure in a cluster, needs no acceptance', () =>
  withTemporaryDirectory(async (data) => {
    await (await start(data)).failed(new StorageError('failed', 'it did not come back'));
    rmSync(join(data, 'chasqui.db'));
    const among = { isAlone: false, cluster: 'theirs' };
    await (await start(data, among)).failed(broken);
    await start(data, among);
  }));

test('a node finds its store emptied, damaged or failed, and says so before it touches what is there', () =>
  withTemporaryDirectory(async (data) => {
    const settings = testNodeSettings(data, { partitions: 1, localAdmin: false });
    const run = async (changes: Partial<NodeSettings> = {}) =>
      (await startNode({ ...settings, ...changes })).close();
    const storage = openStorage(settings.store);
    const failing = await startNode(settings, storage);
    storage.append = () => Promise.reject(broken);
    await failing.router.createQueue({ user: 'ann', admin: false }, 'orders', {}).catch(() => {});
    await failing.failed;
    await failing.close();
    const acceptStorage = await refusal(run(), /the disk is broken/);
    await run({ acceptStorage });
    truncateSync(join(data, 'chasqui.db'));
    await refusal(run({ acceptStorage }), emptied);
    writeFileSync(join(data, 'chasqui.db'), 'no database at all');
    assert.is((await run().catch((error) => error)).code, 'corrupt');
    await refusal(run(), /The store failed at .*chasqui\.db is damaged/);
  }));

test('a store that got a new address, and then its old one again, is no copy', () =>
  withTemporaryDirectory(async (data) => {
    for (const host of ['db1', 'db2', 'db1']) {
      assert.not((await start(data, { store: `postgres://${host}/x` })).isAccepted);
    }
  }));

test.run();
