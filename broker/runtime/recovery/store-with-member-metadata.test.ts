import { crc32 } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeEntries } from '../../../proto/log/encode-entries.ts';
import { Entry, type IEntry } from '../../../proto/log/protobuf-types.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { CatalogState } from '../../core/catalog/catalog-state.ts';
import { definitionChanges } from '../../core/catalog/partition-definition-updates.ts';
import type { RecoveredStore } from '../../core/cluster/recovery/cluster-timeline.ts';
import { metadataOf } from '../../core/cluster/recovery/test/reports.ts';
import { defaultGroupOptions } from '../../core/groups/group-options.ts';
import { TestLeader } from '../../core/partition/test/test-leader.ts';
import { markAsBackup } from '../store/store-metadata.ts';
import { reportReplica } from './report-replica.ts';
import { MemberStore } from './store-with-member-metadata.ts';

const queue = (name: string): IEntry => ({
  groupDefined: { name, owner: 'o', createdAt: 1, options: defaultGroupOptions },
});
const fillers = (length: number): IEntry[] => Array.from({ length }, () => ({ epochStart: {} }));
/** A catalog with one data partition. The queues have the ids 2 and 3. */
const catalog: IEntry[] = [
  ...fillers(1),
  { clusterDefined: { id: 'c1', partitions: 1 } },
  queue('kept'),
  queue('old'),
];

/** A store with these logs of epoch 1, from partition 0 on. */
async function storeWith(...logs: IEntry[][]): Promise<MemberStore> {
  const storage = new MemoryStorageAdapter();
  await storage.open();
  for (const [partition, log] of logs.entries()) {
    const entries = encodeEntries(log);
    const rows = {
      entries,
      streams: entries.map(() => 0),
      crcs: entries.map((entry) => crc32(entry)),
    };
    await storage.append([{ partition, baseOffset: 0, leaderEpoch: 1, ...rows }]);
  }
  return reopen({ storage });
}

async function reopen(
  { storage }: Pick<MemberStore, 'storage'>,
  hasFailed = false,
): Promise<MemberStore> {
  await storage.close();
  return MemberStore.open(storage, await storage.open(), hasFailed);
}

async function memberStore(): Promise<MemberStore> {
  const store = await storeWith(catalog, fillers(10));
  await store.save(metadataOf('a', { storageId: store.storageId }));
  return store;
}

async function adopt(store: MemberStore, changes: Partial<RecoveredStore>, won: number[] = []) {
  const cut: number[][] = [];
  const isWinner = (partition: number) => won.includes(partition);
  const doubtful = await store.adopt({ token: 't', cuts: [], ...changes }, isWinner, (...one) =>
    cut.push(one),
  );
  return { doubtful, cut, ends: store.logs.map(({ end }) => end) };
}

async function storedCatalog({ storage, logs }: MemberStore): Promise<IEntry[]> {
  const rows = await storage.read(0, 0, logs[0]!.end, { rows: 100, bytes: 1_000_000 });
  return rows.map(({ bytes }) => Entry.decode(bytes));
}

function stateOf(entries: readonly IEntry[]): CatalogState {
  const state = new CatalogState();
  for (const [offset, entry] of entries.entries()) {
    state.apply(offset, entry);
  }
  return state;
}

/** Copies the catalog's definitions into the partition, and returns its queues with their ids. */
function follow(leader: TestLeader, entries: readonly IEntry[]): Record<string, number> {
  const target = {
    partition: 1,
    partitions: 1,
    state: leader.state,
    since: leader.state.catalogApplied,
  };
  const changes = definitionChanges(
    { state: stateOf(entries), highWatermark: entries.length },
    target,
  );
  leader.request({ type: 'applyDefinitions', ...changes });
  return Object.fromEntries(
    Array.from(leader.state.groups.values(), ({ definition: { name, id } }) => [name, id]),
  );
}

test('adopting a recovery cuts a log, and forgets the commit positions', async () => {
  const store = await memberStore();
  await store.saveCommits({ 1: [5, 1] });
  assert.equal(await adopt(store, { cuts: [[1, 6]] }), {
    doubtful: [],
    cut: [[1, 4]],
    ends: [4, 6],
  });
  assert.equal((await reopen(store)).commits, {});
});

test('a replica that cannot be cut is kept whole and becomes doubtful', async () => {
  const store = await storeWith(catalog, fillers(10), fillers(10), fillers(10));
  for (const partition of [1, 2]) {
    await store.storage.completeCheckpoint(partition, 7, new Uint8Array(1));
  }
  const cuts = [
    [1, 6],
    [2, 7],
    [3, 0],
  ];
  assert.equal(await adopt(store, { cuts }), {
    doubtful: [1, 3],
    cut: [[2, 3]],
    ends: [4, 10, 7, 10],
  });
});

test('a damaged replica is emptied if the partition must start on this store', async () => {
  assert.equal(await adopt(await memberStore(), { cuts: [[1, 0]] }, [1]), {
    doubtful: [],
    cut: [[1, 10]],
    ends: [4, 0],
  });
});

test('adopting the same recovery again after a crash changes nothing more', async () => {
  const store = await memberStore();
  const changes = {
    cuts: [[1, 6]],
    catalog: { end: 9, leaderEpoch: 1_000_000, removals: [{ kind: 'queue', id: 3 }] },
  };
  assert.equal(await adopt(store, changes), { doubtful: [], cut: [[1, 4]], ends: [10, 6] });
  const entries = await storedCatalog(store);
  const again = await reopen(store);
  assert.equal(await adopt(again, changes), { doubtful: [], cut: [], ends: [10, 6] });
  assert.equal(await storedCatalog(again), entries);
});

test('an extended catalog continues in the new epoch, without the removed definitions', async () => {
  const topic = {
    topicDefined: { name: 't', owner: 'o', createdAt: 1, partitions: 1, options: {} },
  };
  const store = await storeWith([...catalog, topic], fillers(1));
  const removals = [
    { kind: 'topic', id: 4 },
    { kind: 'queue', id: 3 },
  ];
  await adopt(store, { catalog: { end: 9, leaderEpoch: 1_000_000, removals } });
  assert.equal(store.replicas[0]!.epochs.at(-1), { leaderEpoch: 1_000_000, startOffset: 5 });
  assert.equal(
    Array.from(stateOf(await storedCatalog(store)).definitions(), ({ name }) => name),
    ['kept'],
  );
});

test('a partition drops a queue that the extended catalog lacks, and a new queue gets a higher id', async () => {
  const leader = new TestLeader();
  assert.equal(follow(leader, [...catalog, ...fillers(3), queue('lost')]), {
    kept: 2,
    old: 3,
    lost: 7,
  });
  const store = await memberStore();
  await adopt(store, {
    catalog: { end: leader.state.catalogApplied + 2, leaderEpoch: 1_000_000, removals: [] },
  });
  const extended = [...(await storedCatalog(store)), ...fillers(1)];
  assert.equal(follow(leader, extended), { kept: 2, old: 3 });
  assert.equal(follow(leader, [...extended, queue('new')]), { kept: 2, old: 3, new: 10 });
});

test('a stored commit position counts only while the log still has that entry', async () => {
  const store = await memberStore();
  const committedWith = async (end: number, leaderEpoch: number) => {
    await store.saveCommits({ 1: [end, leaderEpoch] });
    return store.committed(store.replicas[1]!);
  };
  assert.equal(
    [await committedWith(10, 1), await committedWith(11, 1), await committedWith(8, 2)],
    [10, 0, 0],
  );
});

test('a sound store keeps its id, and a failed one gets a new id and doubts all its replicas', async () => {
  const sound = await reopen(await memberStore());
  assert.equal([sound.storageId, sound.metadata.doubtful], [sound.metadata.storageId, []]);
  const failed = await reopen(sound, true);
  assert.is.not(failed.storageId, sound.storageId);
  assert.equal(failed.metadata.doubtful, [0, 1]);
});

test('a backup gets a new id and doubts all its replicas at its first start only', async () => {
  const { storage, storageId } = await memberStore();
  await storage.close();
  await markAsBackup(storage, await storage.open());
  const restored = await reopen({ storage });
  assert.is.not(restored.storageId, storageId);
  const later = await reopen(restored);
  assert.equal([later.storageId, later.metadata.doubtful], [restored.storageId, [0, 1]]);
});

test('a store without metadata is a member only if it lacks partitions', async () => {
  assert.is((await storeWith(catalog)).metadata.place, '');
  assert.is((await storeWith(catalog, fillers(1))).metadata.place, undefined);
  assert.is((await storeWith()).metadata.place, undefined);
});

test("a replica's report lists its definitions, and the checksum of each epoch's first entry", async () => {
  const store = await memberStore();
  const { content, epochs, end } = await reportReplica(store, store.replicas[0]!);
  assert.equal(content!.definitions, [
    { id: 2, kind: 'queue', name: 'kept', partitions: [1] },
    { id: 3, kind: 'queue', name: 'old', partitions: [1] },
  ]);
  assert.equal([end, epochs.map(({ crc }) => crc)], [4, [crc32(encodeEntries(catalog)[0]!)]]);
});

test("the catalog's report lists the MQTT sessions that queue messages", async () => {
  const connect = (client: string): IEntry => ({
    clientAttached: { user: 'ana', client, expiryMs: 1_000 },
  });
  const added = [{ filter: 't/#', qos: 1, routes: ['t/#'] }];
  const subscribe = { clientSubscribed: { session: 4, epoch: 4, added } };
  const store = await storeWith([...catalog, connect('lamp'), connect('idle'), subscribe]);
  const { content } = await reportReplica(store, store.replicas[0]!);
  assert.equal(content!.sessions, [
    { id: 4, kind: 'MQTT session', name: 'ana/lamp', partitions: [1] },
  ]);
});

test('a replica that is damaged or lacks entries is reported without content, so a recovery cannot choose it', async () => {
  const store = await memberStore();
  const state = store.replicas[1]!;
  assert.ok((await reportReplica(store, state)).content);
  const read = store.storage.read.bind(store.storage);
  store.storage.read = async (...asked) =>
    (await read(...asked)).filter(({ offset }) => offset !== 5);
  assert.is((await reportReplica(store, state)).content, undefined);
  store.storage.read = () => Promise.reject(new StorageError('corrupt', 'A checksum is wrong.'));
  assert.is((await reportReplica(store, state)).content, undefined);
});

test.run();
