import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { emptyMetadata } from '../../core/cluster/recovery/member-metadata.ts';
import { metadataOf } from '../../core/cluster/recovery/test/reports.ts';
import { markAsBackup, replicasOf, StoreMetadata } from './store-metadata.ts';

const metadataAt = (stamp: number) => ({ ...emptyMetadata, stamp });

/** Opens the store as a new process does, and reads its member metadata. */
async function reopen(storage: MemoryStorageAdapter) {
  await storage.close();
  const identity = await storage.open();
  const metadata = StoreMetadata.ofMember(storage);
  return { identity, metadata, value: await metadata.read(identity) };
}

/** A store whose metadata was written `count` times. Each version has its number as its stamp. */
async function storeWithVersions(count: number): Promise<MemoryStorageAdapter> {
  const storage = new MemoryStorageAdapter();
  const { metadata } = await reopen(storage);
  await Promise.all(
    Array.from({ length: count }, (_, index) => metadata.write(metadataAt(index + 1))),
  );
  return storage;
}

function damage(storage: MemoryStorageAdapter, version: number): void {
  assert.is(
    storage.flipBit(Buffer.from(JSON.stringify({ version, value: metadataAt(version) }))),
    1,
  );
}

function failNextAppend(storage: MemoryStorageAdapter): void {
  const { append } = storage;
  storage.append = async () => {
    storage.append = append;
    throw new StorageError('full', 'The disk is full.');
  };
}

const codeOf = (write: Promise<void>) => write.catch((error: StorageError) => error.code);

test('each start reads the newest version of the metadata', async () => {
  const storage = new MemoryStorageAdapter();
  for (let stamp = 1; stamp <= 70; stamp++) {
    const { metadata, value } = await reopen(storage);
    assert.is(value?.stamp, stamp === 1 ? undefined : stamp - 1);
    await metadata.write(metadataAt(stamp));
  }
});

test('overlapping writes are stored in order, and old versions are deleted', async () => {
  const { identity, value } = await reopen(await storeWithVersions(100));
  assert.is(value?.stamp, 100);
  assert.equal(
    identity.partitions.map(({ end }) => end),
    [4, 16],
  );
});

test('the two kinds of metadata are separate, and are no replicas', async () => {
  const storage = await storeWithVersions(20);
  await storage.append([
    { partition: 3, baseOffset: 0, leaderEpoch: 1, streams: [], entries: [], crcs: [] },
  ]);
  await StoreMetadata.ofCommits(storage).write({ 3: [9, 1] });
  const { identity, value } = await reopen(storage);
  assert.is(value?.stamp, 20);
  assert.equal(await StoreMetadata.ofCommits(storage).read(identity), { 3: [9, 1] });
  assert.equal(
    replicasOf(identity).map(({ partition }) => partition),
    [3],
  );
});

test('a crash between emptying a log and appending to it keeps the previous version', async () => {
  const storage = await storeWithVersions(32);
  const { metadata } = await reopen(storage);
  failNextAppend(storage);
  assert.is(await codeOf(metadata.write(metadataAt(33))), 'full');
  const after = await reopen(storage);
  assert.equal(
    after.identity.partitions.map(({ end }) => end),
    [0, 16],
  );
  assert.is(after.value?.stamp, 32);
  await after.metadata.write(metadataAt(34));
  assert.is((await reopen(storage)).value?.stamp, 34);
});

test('a failed write does not stop the next one', async () => {
  const storage = await storeWithVersions(32);
  const { metadata } = await reopen(storage);
  failNextAppend(storage);
  assert.equal(
    await Promise.all([33, 34].map((stamp) => codeOf(metadata.write(metadataAt(stamp))))),
    ['full', undefined],
  );
  assert.is((await reopen(storage)).value?.stamp, 34);
});

test('a damaged newest version gives the one before, and the next write removes the damage', async () => {
  for (const count of [1, 5, 16, 17, 33]) {
    const storage = await storeWithVersions(count);
    damage(storage, count);
    const { metadata, value } = await reopen(storage);
    assert.equal([value?.stamp ?? 0, metadata.isDamaged], [count - 1, true], `${count} versions`);
    await metadata.write(metadataAt(99));
    const healed = await reopen(storage);
    assert.equal(
      [healed.value?.stamp, healed.metadata.isDamaged],
      [99, false],
      `${count} versions`,
    );
  }
});

test("a backup of a member's store is marked, and loses its token", async () => {
  const storage = new MemoryStorageAdapter();
  await (await reopen(storage)).metadata.write(metadataOf('a'));
  await markAsBackup(storage, (await reopen(storage)).identity);
  const { value } = await reopen(storage);
  assert.equal([value?.isBackup, value?.token, value?.storageId], [true, undefined, 'a-store']);
});

test('a copy of a backup keeps the date of that backup, also if it has none', async () => {
  for (const date of [5, undefined]) {
    const storage = new MemoryStorageAdapter();
    await (await reopen(storage)).metadata.write(metadataOf('a'));
    for (const now of [date, 9]) {
      await markAsBackup(storage, (await reopen(storage)).identity, now);
    }
    assert.is((await reopen(storage)).value?.backupAt, date);
  }
});

test('a backup of a store that is no member stays as it is', async () => {
  for (const count of [0, 1]) {
    const storage = await storeWithVersions(count);
    const { identity } = await reopen(storage);
    await markAsBackup(storage, identity);
    assert.equal((await reopen(storage)).identity.partitions, identity.partitions);
  }
});

test.run();
