import { existsSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { openStorage } from '../../storage-adapters/open-storage.ts';
import { contents, maintenance, makeHistory } from '../runtime/test/pruned-history.ts';
import { withRuntime } from '../runtime/test/with-runtime.ts';
import { withTemporaryDirectory } from '../test/rig/temporary-directory.ts';
import { type CopyOptions, copyStore } from './copy-store.ts';
import { describeStore } from './open-stopped-store.ts';
import { type VerifiedPartition, verifyStore } from './verify-store.ts';

const patient: CopyOptions = { signal: new AbortController().signal, onProgress: () => {} };

/**
 * Provides a stopped node's store, with a pruned log, waiting messages and dead letters, and a URL
 * to copy it to.
 */
function withStores(body: (from: string, to: string) => Promise<void>): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const [from, to] = ['from', 'to'].map((name) => `sqlite:${join(directory, name)}`) as [
      string,
      string,
    ];
    await withRuntime(makeHistory, { storage: openStorage(from), maintenance });
    await body(from, to);
  });
}

/** The error that `work` rejects with, as text. */
function refusal(work: Promise<unknown>): Promise<string> {
  return work.then(
    () => 'it came about',
    (error: Error) => error.message,
  );
}

async function verified(store: string): Promise<VerifiedPartition[]> {
  const found: VerifiedPartition[] = [];
  await verifyStore(store, (one) => found.push(one), patient.signal);
  return found;
}

/** Flips one bit of a stored message. */
function damageOne(file: string): void {
  const database = new Database(file);
  const row = database
    .prepare('select rowid, bodies from log_segments where partition_id > 0 limit 1')
    .get();
  const { rowid, bodies } = row as { rowid: number; bodies: Buffer };
  bodies[bodies.length - 1]! ^= 4;
  database.prepare('update log_segments set bodies = ? where rowid = ?').run(bodies, rowid);
  database.close();
}

test('a node that begins with the copy of a store has every message, dead letter and count of the first one', () =>
  withStores(async (from, to) => {
    const { rows, partitions } = await copyStore(from, to, patient);
    assert.is(partitions, 4);
    assert.ok(rows > 100);
    const original = await describeStore(from);
    const copied = await describeStore(to);
    assert.equal(
      [copied.cluster, copied.entries, copied.copies],
      [original.cluster, original.entries, original.copies],
    );
    assert.is.not(copied.storageId, original.storageId);
    const found = await withRuntime(contents, { storage: openStorage(to), maintenance });
    assert.equal(found, await withRuntime(contents, { storage: openStorage(from), maintenance }));
    assert.ok(found.some(({ dead }) => dead.length > 0));
  }));

test('no node starts on an interrupted copy, and the next attempt completes it', () =>
  withStores(async (from, to) => {
    const stop = new AbortController();
    const onProgress = (done: number) => done === 2 && stop.abort();
    await refusal(copyStore(from, to, { signal: stop.signal, onProgress }));
    assert.match(
      await refusal(withRuntime(contents, { storage: openStorage(to) })),
      /a copy that was not finished/,
    );
    await copyStore(from, to, patient);
    assert.equal((await verified(to)).length, 4);
    assert.match(await refusal(copyStore(from, to, patient)), /name an empty one/);
  }));

test('copying a missing store fails and creates nothing', () =>
  withTemporaryDirectory(async (directory) => {
    const from = join(directory, 'from');
    const to = join(directory, 'to');
    assert.match(
      await refusal(copyStore(`sqlite:${from}`, `sqlite:${to}`, patient)),
      /There is no store at/,
    );
    assert.equal([existsSync(from), existsSync(to)], [false, false]);
  }));

test('an intact store passes verification, and a flipped bit is found and named', () =>
  withStores(async (from) => {
    const sound = await verified(from);
    assert.equal(
      sound.map(({ damage }) => damage),
      sound.map(() => undefined),
    );
    assert.ok(sound.some(({ replayed = 0 }) => replayed > 0));
    damageOne(from.slice('sqlite:'.length));
    const damaged = (await verified(from)).filter((one) => one.damage !== undefined);
    assert.is(damaged.length, 1);
    assert.match(damaged[0]!.damage!, /partition \d/);
  }));

test.run();
