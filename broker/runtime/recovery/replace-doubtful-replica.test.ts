import { crc32 } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeEntries } from '../../../proto/log/encode-entries.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { recordOn } from '../../core/cluster/recovery/test/reports.ts';
import type { VersionedRecord } from '../../core/cluster/replica/partition-record.ts';
import { replaceDoubtfulReplica } from './replace-doubtful-replica.ts';
import { MemberStore } from './store-with-member-metadata.ts';

type Tools = Parameters<typeof replaceDoubtfulReplica>[1];

const ledByB = () => recordOn(['b'], { leaderEpoch: 2 });
const unchanged = { isStored: true, doubtful: [1] };

/**
 * Lets node a check its doubtful replica of partition 1 once, and then stops it. `led` lists the
 * partitions that node b says it leads, and is undefined if b does not respond.
 */
async function afterOneCheck(
  recordFor: (storageId: string) => VersionedRecord | undefined,
  led?: readonly object[],
) {
  const storage = new MemoryStorageAdapter();
  const store = await MemberStore.open(storage, await storage.open(), false);
  const entries = encodeEntries([{ epochStart: {} }]);
  const rows = { entries, streams: [0], crcs: [crc32(entries[0]!)] };
  await storage.append([{ partition: 1, baseOffset: 0, leaderEpoch: 1, ...rows }]);
  await store.save({ doubtful: [1] });
  let checks = 0;
  await replaceDoubtfulReplica(1, {
    name: 'a',
    store,
    events: { record() {} },
    isClosed: () => checks > 1,
    calls: { describe: async () => led && { led } } as Tools['calls'],
    async read() {
      checks += 1;
      return recordFor(store.storageId);
    },
    after(_delayMs, callback) {
      queueMicrotask(callback);
      return () => {};
    },
  });
  return { isStored: (await storage.readState(1))?.end === 1, doubtful: store.metadata.doubtful };
}

test('a doubtful replica is deleted once another node leads its partition', async () => {
  assert.equal(await afterOneCheck(ledByB, [{ partition: 1, leaderEpoch: 2 }]), {
    isStored: false,
    doubtful: [],
  });
});

test('a doubtful replica is kept until the leader confirms this partition in the current epoch', async () => {
  for (const led of [
    undefined,
    [],
    [{ partition: 2, leaderEpoch: 2 }],
    [{ partition: 1, leaderEpoch: 1 }],
  ]) {
    assert.equal(await afterOneCheck(ledByB, led), unchanged);
  }
});

test('a doubtful replica is kept while its partition has no record, or only the former store of its node', async () => {
  const led = [{ partition: 1, leaderEpoch: 1 }];
  for (const record of [undefined, recordOn(['a'])]) {
    assert.equal(await afterOneCheck(() => record, led), unchanged);
  }
});

test('a doubtful replica that a recovery has chosen is kept, and is trusted again', async () => {
  const chosen = (storageId: string) => recordOn(['a'], { inSync: [{ node: 'a', storageId }] });
  assert.equal(await afterOneCheck(chosen), { isStored: true, doubtful: [] });
});

test.run();
