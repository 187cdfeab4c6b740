import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { planRecovery } from '../../core/cluster/recovery/plan-recovery.ts';
import {
  cluster,
  contentOf,
  everywhere,
  metadataOf,
  noFacts,
  recordMap,
  recordOn,
  replicaOf,
  reportOf,
  timelineOf,
  viewOf,
} from '../../core/cluster/recovery/test/reports.ts';
import { refuseUnfinishedCopy } from '../membership/prepare-standalone-store.ts';
import { StoreMetadata } from '../store/store-metadata.ts';
import { type AdmissionDependencies, ClusterAdmission } from './cluster-admission.ts';
import { MemberStore } from './store-with-member-metadata.ts';

const nodes = ['a', 'b', 'c'];

test('a partition is not safe when a node of an older release has founded the cluster anew and served alone', () => {
  const metadata = { records: everywhere(recordOn(nodes, { leaderEpoch: 3 }, 6)) };
  const view = viewOf({
    cluster,
    records: recordMap(everywhere(recordOn(['a'], { leaderEpoch: 2, minInSync: 1 }, 2))),
  });
  const plan = planRecovery(
    { id: 'r' },
    view,
    [reportOf('b', [], metadata), reportOf('c', [], metadata)],
    noFacts,
  );
  assert.is(plan.partitions[1]!.risk, 'confirmed messages may be only on a');
});

test('a partition is not safe when left-out nodes have served it from outdated records', () => {
  const metadata = {
    history: timelineOf('h1'),
    records: everywhere(recordOn(nodes, { leaderEpoch: 1_000_001 })),
  };
  const served = everywhere(recordOn(['d', 'e'], { leaderEpoch: 2 }, 3));
  const theirs = [replicaOf(1, 50, { 1: 0, 2: 10 }, { committed: 50 })];
  const reports = [
    ...nodes.map((node) => reportOf(node, [], metadata)),
    ...['d', 'e'].map((node) => reportOf(node, theirs, { records: served })),
  ];
  const plan = planRecovery(
    { id: 'r' },
    viewOf({ cluster, records: recordMap(served) }),
    reports,
    noFacts,
  );
  assert.is(plan.partitions[1]!.risk, 'confirmed messages may be only on d, e');
});

test('a store that the coordinator knows as failed or as an older copy counts as missing', () => {
  const records = everywhere(recordOn(nodes));
  const stores = new Map([['b', { storageId: 'b-store', bootSequence: 5, isPoisoned: true }]]);
  const view = viewOf({
    cluster,
    records: recordMap(records),
    stores,
    stamps: new Map([['b', 40]]),
  });
  assert.ok(
    planRecovery({ id: 'r' }, view, [reportOf('a'), reportOf('b')], noFacts).partitions[1]!.risk,
  );
});

test('a cluster that has only ever had one node can commit after a recovery', () => {
  const records = everywhere(recordOn(['a'], { minInSync: 1 }));
  const plan = planRecovery({ id: 'r' }, viewOf(), [reportOf('a', [], { records })], noFacts);
  assert.is(plan.change.records.get(0)!.record.minInSync, 1);
});

test('a node on a full disk keeps waiting when a recovery asks for its report', async () => {
  const storage = new MemoryStorageAdapter();
  const identity = await storage.open();
  const store = await MemberStore.open(storage, identity, false);
  await store.save(metadataOf('a', { storageId: store.storageId, token: undefined }));
  storage.append = () => Promise.reject(new StorageError('full', 'The disk is full.'));
  const waits = Promise.withResolvers<string>();
  const calls = {
    inspect: (callback: (view: unknown) => void) => callback(viewOf({ request: { id: 'r' } })),
    announce: (_: unknown, __: unknown, callback: (outcome: string) => void) => callback('done'),
  };
  const tools = {
    name: 'a',
    coordinatorUrl: 'p',
    identity,
    store,
    calls,
    hosted: { all: [] },
    events: { record() {} },
    after: () => waits.resolve('waits'),
  };
  const entered = new ClusterAdmission(tools as unknown as AdmissionDependencies).enter();
  assert.is(await Promise.race([entered.catch((error) => error.code), waits.promise]), 'waits');
});

test('the plan lists a queue whose id means another queue in the winning catalog', () => {
  const named = (name: string) =>
    contentOf({ definitions: [{ id: 9, kind: 'queue', name, partitions: [1] }], catalogSeen: 9 });
  const replicas = [
    replicaOf(0, 10, { 1: 0 }, { committed: 9, content: named('never-committed') }),
    replicaOf(1, 10, { 1: 0 }, { content: named('orders') }),
  ];
  assert.equal(
    planRecovery({ id: 'r' }, viewOf(), [reportOf('a', replicas)], noFacts).lacking.map(
      ({ name }) => name,
    ),
    ['orders'],
  );
});

test('a store that has only metadata is no unfinished copy', async () => {
  const storage = new MemoryStorageAdapter();
  await storage.open();
  await StoreMetadata.ofMember(storage).write(metadataOf('a'));
  await storage.close();
  const identity = await storage.open();
  assert.not.throws(() => refuseUnfinishedCopy(identity));
});

test.run();
