import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { member } from '../replica/test/replica-rig.ts';
import { lostPartitions, planRecovery, type RecoveryPlan } from './plan-recovery.ts';
import type { ReplicaContent, ReportedDefinition, StoreReport } from './store-report-types.ts';
import {
  cluster,
  contentOf,
  emptyReportOf,
  everywhere,
  noFacts,
  olderReleaseReportOf,
  recordMap,
  recordOn,
  replicaOf,
  reportOf,
  timelineOf,
  viewOf,
} from './test/reports.ts';

const nodes = ['a', 'b', 'c'];
const plan = (...reports: StoreReport[]) => planRecovery({ id: 'r' }, viewOf(), reports, noFacts);
const risksOf = ({ partitions }: RecoveryPlan) => partitions.map(({ risk }) => risk);
const cutsOf = ({ change }: RecoveryPlan) =>
  Object.fromEntries(change.history.stores.map((one) => [one.token, one.cuts]));
const epochsOf = ({ change }: RecoveryPlan) =>
  [...change.records.values()].map(({ record }) => record.leaderEpoch);
const damaged = (partition: number, committed = 0) =>
  replicaOf(partition, 10, { 1: 0 }, { content: undefined, committed });
const onlyOn = (names: string) => `confirmed messages may be only on ${names}`;
const allSafe = [undefined, undefined, undefined];
const queue = (id: number, ...partitions: number[]): ReportedDefinition => ({
  id,
  kind: 'queue',
  name: `q${id}`,
  partitions,
});
const holding = (partition: number, content: Partial<ReplicaContent>) =>
  replicaOf(partition, 10, { 1: 0 }, { content: contentOf(content) });

test('the newest log of each partition wins, and only the winner starts in sync', () => {
  const made = plan(
    reportOf('a', [replicaOf(1, 12, { 1: 0, 2: 10 })]),
    reportOf('b', [replicaOf(1, 30), replicaOf(2, 11)]),
    reportOf('c', [replicaOf(0, 11)]),
  );
  assert.equal(
    made.partitions.map(({ node }) => node),
    ['c', 'a', 'b'],
  );
  assert.equal([made.answered, made.missing, risksOf(made)], [nodes, [], allSafe]);
  assert.equal(made.change.expected, nodes);
  assert.equal(made.change.records.get(1), {
    version: 0,
    record: {
      leader: undefined,
      leaderIncarnation: undefined,
      leaderEpoch: 1_000_000,
      inSync: [member('a')],
      replicas: nodes,
      target: undefined,
      minInSync: 2,
      minInSyncWanted: 2,
      nonce: 'recovery r',
    },
  });
});

test('equal logs spread their winners over the nodes', () => {
  assert.equal(
    plan(...nodes.map((node) => reportOf(node))).partitions.map(({ node }) => node),
    nodes,
  );
});

test('a partition stays on the nodes that held it', () => {
  const records = everywhere(recordOn(['a', 'b', 'd']));
  const made = plan(...['a', 'b', 'c', 'd'].map((node) => reportOf(node, [], { records })));
  assert.equal(made.change.records.get(1)!.record.replicas, ['b', 'd', 'a']);
});

test('a partition is safe only while fewer nodes are missing than its minInSync', () => {
  assert.equal(risksOf(plan(reportOf('a'), reportOf('b'))), allSafe);
  assert.equal(risksOf(plan(reportOf('a'))), new Array(3).fill(onlyOn('b, c')));
  const records = { ...everywhere(recordOn(nodes)), 2: recordOn(nodes, { minInSync: 1 }) };
  const made = plan(reportOf('a', [], { records }), reportOf('b', [], { records }));
  assert.equal(risksOf(made), [undefined, undefined, onlyOn('c')]);
});

test('a wiped, restored or replaced store counts as missing', () => {
  const restored = { ...reportOf('b'), storageId: 'b-new' };
  const replaced = { ...reportOf('b', [], { storageId: 'b-new' }), storageId: 'b-new' };
  for (const b of [emptyReportOf('b'), restored, replaced]) {
    assert.equal(risksOf(plan(reportOf('a'), b, reportOf('c'))), allSafe);
    assert.equal(risksOf(plan(reportOf('a'), b)), new Array(3).fill(onlyOn('c')));
  }
});

test('the plan after a restore is the same before and after the nodes have registered with their new stores', () => {
  const metadata = { doubtful: [0, 1, 2], backupAt: 7 };
  const replicas = [
    replicaOf(0, 10, { 1: 0 }, { committed: 9 }),
    holding(1, { definitions: [queue(9)], catalogSeen: 9 }),
  ];
  const planWith = (storageIdOf: (node: string) => string) =>
    plan(
      ...nodes.map((node) => ({
        ...reportOf(node, replicas, { ...metadata, storageId: storageIdOf(node) }),
        storageId: `${node}-new`,
      })),
    );
  const before = planWith((node) => `${node}-store`);
  assert.equal(
    planWith((node) => `${node}-new`),
    before,
  );
  assert.equal(before.missing[0], { node: 'a', why: 'was restored, or has failed', backupAt: 7 });
  assert.equal(
    risksOf(before),
    new Array(3).fill('a, b, c may no longer have the newest confirmed messages'),
  );
});

test('stores from before the last recovery begin a later history, and no partition is safe', () => {
  const records = recordMap(
    everywhere(recordOn(['a', 'd'], { leaderEpoch: 2_000_001, minInSync: 2 })),
  );
  const view = viewOf({ cluster, history: timelineOf('h2', { recoveries: 2 }), records });
  const made = planRecovery(
    { id: 'r' },
    view,
    nodes.map((node) => reportOf(node)),
    noFacts,
  );
  assert.equal([made.change.history.recoveries, epochsOf(made)[0]], [3, 3_000_000]);
  assert.equal(made.missing, [{ node: 'd', why: 'did not answer' }]);
  for (const risk of risksOf(made)) {
    assert.match(risk ?? 'safe', 'from before the last recovery');
  }
});

test('a damaged or doubtful replica counts as missing only in its own partition', () => {
  for (const b of [reportOf('b', [damaged(1)]), reportOf('b', [], { doubtful: [1] })]) {
    assert.equal(risksOf(plan(reportOf('a'), b)), [undefined, onlyOn('c'), undefined]);
  }
});

test('a restored store wins if it has the newest log', () => {
  const made = plan(reportOf('a'), reportOf('b'), {
    ...reportOf('c', [replicaOf(1, 11)]),
    storageId: 'c-new',
  });
  assert.equal(made.change.records.get(1)!.record.inSync, [{ node: 'c', storageId: 'c-new' }]);
});

test('a partition is not safe when two replicas have committed different entries', () => {
  const made = plan(
    reportOf('a', [replicaOf(1, 20, { 1: 0 }, { committed: 20 })]),
    reportOf('b', [replicaOf(1, 15, { 1: 0, 2: 10 })]),
    reportOf('c'),
  );
  assert.equal(risksOf(made), [
    undefined,
    'no intact replica has all messages that the others have confirmed',
    undefined,
  ]);
});

test('a partition is not safe when only a damaged replica has its committed entries', () => {
  const made = plan(
    reportOf('a', [damaged(1, 10)]),
    reportOf('b', [replicaOf(1, 9)]),
    reportOf('c', [replicaOf(1, 9)]),
  );
  assert.is(risksOf(made)[1], 'no intact replica has all messages that the others have confirmed');
});

test('the new epochs are above those of every log, all metadata and the coordinator', () => {
  const accepted = reportOf('a', [replicaOf(2, 10, { 1: 0 }, { currentEpoch: 1_000_000 })]);
  assert.equal(epochsOf(plan(accepted)), new Array(3).fill(2_000_000));
  const recorded = reportOf('a', [], {
    records: { 1: recordOn(nodes, { leaderEpoch: 2_000_003 }) },
  });
  assert.equal(epochsOf(plan(recorded)), new Array(3).fill(3_000_000));
  const view = viewOf({
    cluster,
    records: recordMap({ 1: recordOn(nodes, { leaderEpoch: 3_999_999 }, 7) }),
  });
  const made = planRecovery(
    { id: 'r' },
    view,
    [reportOf('a', [], { history: timelineOf('h1') })],
    noFacts,
  );
  assert.equal(epochsOf(made), new Array(3).fill(4_000_000));
  assert.equal(
    [...made.change.records.values()].map(({ version }) => version),
    [0, 7, 0],
  );
});

test('a recovery begins a new history that counts one more recovery', () => {
  const { history } = plan(
    reportOf('a', [], { history: timelineOf('h2', { recoveries: 2 }) }),
  ).change;
  assert.equal([history.id, history.recoveries, history.revivals], ['r', 3, []]);
});

test("a replica is cut where it differs from the winner's, a damaged one wholly, and a shorter one not at all", () => {
  const made = plan(
    reportOf('a', [replicaOf(1, 12, { 1: 0, 2: 8 })]),
    reportOf('b', [damaged(2)]),
    reportOf('c', [replicaOf(1, 5)]),
  );
  assert.equal(cutsOf(made), {
    'a-token': [],
    'b-token': [
      [1, 8],
      [2, 0],
    ],
    'c-token': [],
  });
});

test('a partition whose replicas are all damaged starts empty, and is not safe', () => {
  const made = plan(...nodes.map((node) => reportOf(node, [damaged(1)])));
  assert.equal(
    [made.partitions[1]!.isEmpty, made.partitions[1]!.risk],
    [true, 'every replica is damaged and will be deleted, so keep a copy of the stores'],
  );
  assert.equal(Object.values(cutsOf(made)), new Array(3).fill([[1, 0]]));
});

test('the catalog never starts empty', () => {
  for (const catalog of [damaged(0), replicaOf(0, 0, {})]) {
    assert.throws(
      () => plan(...nodes.map((node) => reportOf(node, [catalog]))),
      /No node has an intact replica of the catalog/,
    );
  }
});

test('the plan names the definitions and MQTT sessions in each partition', () => {
  const sessions = [{ id: 5, kind: 'MQTT session', name: 'ana/lamp', partitions: [2] }];
  const made = plan(
    reportOf('a', [holding(0, { definitions: [queue(3, 1), queue(4, 1, 2)], sessions })]),
  );
  assert.equal(
    made.partitions.map(({ definitions }) => definitions.map(({ name }) => name)),
    [[], ['q3', 'q4'], ['q4', 'ana/lamp']],
  );
});

test('the winning catalog is extended only if a partition has seen an offset beyond it', () => {
  const extensionsAt = (catalogSeen: number) => {
    const made = plan(
      reportOf('a', [replicaOf(0, 9), holding(2, { catalogSeen })]),
      reportOf('b', [replicaOf(2, 9)]),
    );
    return made.change.history.stores.map(({ catalog }) => catalog);
  };
  assert.equal(extensionsAt(9), [undefined, undefined]);
  assert.equal(extensionsAt(10), [undefined, { end: 12, leaderEpoch: 1_000_000, removals: [] }]);
});

test('an older catalog loses the definitions that a newer partition has deleted, the newest first', () => {
  const topic = { id: 3, kind: 'topic', name: 't', partitions: [1] };
  const reader = { id: 4, kind: 'subscription', name: 's', partitions: [1] };
  const catalog = holding(0, { definitions: [topic, reader, queue(5, 1), queue(9, 2)] });
  const newer = holding(1, { definitions: [queue(5)], catalogApplied: 20, catalogSeen: 20 });
  const older = holding(2, { catalogApplied: 8, catalogSeen: 8 });
  assert.equal(
    plan(reportOf('a', [catalog, newer, older])).change.history.stores[0]!.catalog!.removals,
    [
      { kind: 'subscription', id: 4 },
      { kind: 'topic', id: 3 },
    ],
  );
});

test('the plan lists each definition that is newer than the catalog once', () => {
  const one = holding(1, { definitions: [queue(9), queue(10), queue(14)], catalogSeen: 14 });
  const two = holding(2, { definitions: [queue(14)], catalogSeen: 14 });
  assert.equal(
    plan(reportOf('a', [one, two])).lacking.map(({ name }) => name),
    ['q10', 'q14'],
  );
});

test("stores of an older release are judged by the operator's nodes and minInSync", () => {
  const reports = [olderReleaseReportOf('a'), olderReleaseReportOf('b')];
  assert.throws(() => plan(...reports), /--nodes/);
  const risksWith = (minInSync: number) =>
    risksOf(planRecovery({ id: 'r' }, viewOf(), reports, { nodes, copies: 3, minInSync }));
  assert.equal(risksWith(2), allSafe);
  assert.equal(risksWith(1), new Array(3).fill(onlyOn('c')));
});

/** A running cluster in which partition 1 was in sync only on the node d, which is gone. */
const running = viewOf({
  cluster,
  records: recordMap({
    ...everywhere(recordOn(nodes)),
    1: recordOn(['d', 'a', 'b'], { inSync: [member('d')] }, 4),
  }),
  nodes: new Map(nodes.map((node) => [node, { storageId: `${node}-store`, address: node }])),
});
const revive = (...reports: StoreReport[]) =>
  planRecovery({ id: 'r', partitions: [1] }, running, reports, noFacts);

test('a partition is lost when none of its in-sync stores is registered', () => {
  assert.equal(lostPartitions(running), [1]);
  const withStore = (storageId: string) => ({
    ...running,
    nodes: new Map([...running.nodes, ['d', { storageId, address: 'd' }]]),
  });
  assert.equal(lostPartitions(withStore('d-new')), [1]);
  assert.equal(lostPartitions(withStore('d-store')), []);
});

test('a revival continues one partition from its best replica within the same history, and is never safe', () => {
  const made = revive(
    reportOf('a', [holding(0, { definitions: [queue(3, 1), queue(4, 2)] }), replicaOf(1, 12)]),
    reportOf('b'),
  );
  assert.equal(made.partitions, [
    {
      partition: 1,
      node: 'a',
      isEmpty: false,
      risk: 'all its in-sync replicas are lost',
      definitions: [queue(3, 1)],
    },
  ]);
  assert.equal(
    [...made.change.records].map(([partition, { version }]) => [partition, version]),
    [[1, 4]],
  );
  const logs = [{ partition: 1, lastEpoch: 1, end: 12 }];
  const revivals = [{ id: 'r', leaderEpoch: 1_000_000, stores: ['a-store', 'b-store'], logs }];
  assert.equal(made.change.history, { ...running.history, revivals });
});

test('a partition without an intact replica is revived empty, on a node that has no replica of it', () => {
  const { node, isEmpty } = revive(
    reportOf('a', [replicaOf(1, 0, {})]),
    reportOf('b', [damaged(1)]),
  ).partitions[0]!;
  assert.equal([node, isEmpty], ['a', true]);
  assert.throws(
    () => revive(reportOf('b', [damaged(1)])),
    /Every replica of partition 1 is damaged/,
  );
});

test("a recovery restores the highest replication factor in any store's metadata, and judges each partition by its own record", () => {
  const before = { ...cluster, copies: 1, minInSync: 1 };
  const records = {
    ...everywhere(recordOn(nodes)),
    2: recordOn(['c'], { minInSync: 1, minInSyncWanted: 1 }),
  };
  const reports = [reportOf('a', [], { cluster: before, records }), reportOf('b', [], { records })];
  for (const view of [viewOf(), viewOf({ cluster: before })]) {
    const made = planRecovery({ id: 'r' }, view, reports, noFacts);
    assert.equal(made.change.cluster, cluster);
    assert.equal(risksOf(made), [undefined, undefined, onlyOn('c')]);
    const minimums = [...made.change.records.values()].map(({ record }) => [
      record.minInSync,
      record.minInSyncWanted,
    ]);
    assert.equal(minimums.flat(), [2, 2, 2, 2, 1, 1]);
  }
});

test.run();
