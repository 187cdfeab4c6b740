import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { emptyMetadata, type MemberMetadata } from './member-metadata.ts';
import {
  type CoordinatorView,
  type JudgedStore,
  judgeStore,
  staleReplicasOf,
} from './store-admission.ts';
import {
  cluster,
  everywhere,
  metadataOf,
  recordMap,
  recordOn,
  replicaOf,
  timelineOf,
  viewOf,
} from './test/reports.ts';

const nodes = ['a', 'b', 'c'];
const emptyStore: JudgedStore = {
  storageId: 'new',
  note: emptyMetadata,
  clusterId: undefined,
  logs: [],
};

function storeOf(metadata: Partial<MemberMetadata> = {}, logs = [replicaOf(1, 10)]): JudgedStore {
  return { storageId: 'a-store', note: metadataOf('a', metadata), clusterId: cluster.id, logs };
}

function liveView(changes: Partial<CoordinatorView> = {}): CoordinatorView {
  return viewOf({ cluster, records: recordMap(everywhere(recordOn(nodes))), ...changes });
}

test('a member and an empty store join a cluster whose records are current', () => {
  assert.is(judgeStore(storeOf(), liveView()), 'join');
  assert.is(judgeStore(emptyStore, liveView({ history: timelineOf('h1') })), 'join');
});

test('a member joins when the records are newer than its own', () => {
  const records = recordMap(everywhere(recordOn(nodes, { leaderEpoch: 4 }, 9)));
  assert.is(
    judgeStore(storeOf({ stamp: 3 }), liveView({ records, stamps: new Map([['a', 4]]) })),
    'join',
  );
});

test('a member waits when there is no cluster, even if it has no entries', () => {
  assert.is(judgeStore(storeOf(), viewOf()), 'missing');
  assert.is(judgeStore(storeOf({}, []), viewOf()), 'missing');
  assert.is(judgeStore(storeOf({ place: '' }), viewOf()), 'missing');
});

test('an empty store and the store of a single node may found a cluster, unless members wait for theirs', () => {
  const waiting = viewOf({ announcements: [{ node: 'b', reason: 'missing' }] });
  for (const store of [emptyStore, storeOf(emptyMetadata)]) {
    assert.is(judgeStore(store, viewOf()), 'join');
    assert.is(judgeStore(store, waiting), 'othersWait');
    assert.is(
      judgeStore(store, viewOf({ announcements: [{ node: 'b', reason: 'othersWait' }] })),
      'join',
    );
  }
});

test('the records of another cluster are foreign, also to a member without entries', () => {
  const view = liveView({ cluster: { ...cluster, id: 'c2' } });
  assert.is(judgeStore(storeOf(), view), 'foreign');
  assert.is(judgeStore(storeOf({}, []), view), 'foreign');
});

test('the records are older when the store has a higher stamp', () => {
  const view = liveView({ stamps: new Map(Object.entries({ a: 3, b: 9 })) });
  assert.is(judgeStore(storeOf({ stamp: 3 }), view), 'join');
  assert.is(judgeStore(storeOf({ stamp: 4 }), view), 'older');
  assert.is(judgeStore(storeOf({ stamp: 1 }), liveView()), 'older');
});

test('the records are older when the store has seen a higher version, or a record that is gone', () => {
  assert.is(judgeStore(storeOf({ records: { 2: recordOn(nodes, {}, 2) } }), liveView()), 'older');
  assert.is(
    judgeStore(
      storeOf({}, [replicaOf(0, 10)]),
      liveView({ records: recordMap({ 0: recordOn(nodes) }) }),
    ),
    'older',
  );
});

test('the records are older when a replica has accepted a higher epoch', () => {
  assert.is(
    judgeStore(storeOf({}, [replicaOf(1, 10, { 1: 0 }, { currentEpoch: 2 })]), liveView()),
    'older',
  );
});

test('the records are older when they lack a recovery that the store has adopted', () => {
  assert.is(judgeStore(storeOf({ history: timelineOf('h1') }), liveView()), 'older');
});

test('a store adopts a recovery only if it reported to it, and joins once it has adopted it', () => {
  const history = timelineOf('h1', { stores: [{ token: 'a-token', cuts: [] }] });
  const view = liveView({ history });
  assert.is(judgeStore(storeOf(), view), 'adopt');
  assert.is(judgeStore(storeOf({ token: 'other' }), view), 'leftOut');
  assert.is(judgeStore(storeOf({ token: undefined }), view), 'leftOut');
  assert.is(judgeStore(storeOf({ history, token: undefined }), view), 'join');
});

test('a store of another history with as many recoveries is left out', () => {
  assert.is(
    judgeStore(storeOf({ history: timelineOf('h2') }), liveView({ history: timelineOf('h1') })),
    'leftOut',
  );
  assert.is(
    judgeStore(storeOf({ history: timelineOf('alone', { recoveries: 0 }) }), liveView()),
    'leftOut',
  );
});

test('a store that missed a revival keeps a replica aside only if it holds more than the revived replica', () => {
  const revival = {
    id: 'r',
    leaderEpoch: 1_000_000,
    logs: [{ partition: 1, lastEpoch: 1, end: 10 }],
  };
  const records = recordMap(everywhere(recordOn(nodes, { leaderEpoch: 1_000_001 }, 5)));
  const revivedBy = (...stores: string[]) =>
    liveView({
      records,
      history: timelineOf('', { recoveries: 0, revivals: [{ ...revival, stores }] }),
    });
  const verdictOf = (...logs: ReturnType<typeof replicaOf>[]) =>
    judgeStore(storeOf({}, logs), revivedBy('b-store'));
  assert.is(verdictOf(replicaOf(1, 11)), 'keepAside');
  assert.is(verdictOf(replicaOf(1, 8, { 1: 0, 2: 5 })), 'keepAside');
  assert.is(verdictOf(replicaOf(1, 10), replicaOf(2, 99)), 'join');
  assert.is(verdictOf(replicaOf(1, 20, { 1: 0, 1000001: 10 })), 'join');
  assert.is(judgeStore(storeOf({}, [replicaOf(1, 11)]), revivedBy('a-store')), 'join');
  assert.equal(
    staleReplicasOf(
      storeOf({}, [replicaOf(1, 11), replicaOf(2, 99)]),
      revivedBy().history.revivals,
    ),
    [1],
  );
  assert.is(
    judgeStore(storeOf({}, [replicaOf(1, 11)]), { ...revivedBy(), request: { id: 'next' } }),
    'recovering',
  );
});

test('a recovery of the whole cluster stops every node, and a revival stops none', () => {
  assert.is(judgeStore(storeOf(), liveView({ request: { id: 'r' } })), 'recovering');
  assert.is(judgeStore(emptyStore, viewOf({ request: { id: 'r' } })), 'recovering');
  assert.is(judgeStore(storeOf(), viewOf({ request: { id: 'r' } })), 'missing');
  assert.is(judgeStore(storeOf(), liveView({ request: { id: 'r', partitions: [1] } })), 'join');
});

test.run();
