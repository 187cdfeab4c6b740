import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { aloneTimeline } from './cluster-timeline.ts';
import { surveyStores } from './combine-store-reports.ts';
import type { StoreReport } from './store-report-types.ts';
import {
  cluster,
  emptyReportOf,
  noFacts,
  olderReleaseReportOf,
  recordMap,
  recordOn,
  replicaOf,
  reportOf,
  timelineOf,
  viewOf,
} from './test/reports.ts';

const survey = (...reports: StoreReport[]) => surveyStores(viewOf(), reports, noFacts);
const namesOf = (stores: readonly StoreReport[]) => stores.map(({ node }) => node);

test('the metadata of the stores gives the settings and the nodes of the cluster', () => {
  const found = surveyStores(viewOf(), [reportOf('c'), reportOf('a')], {
    nodes: [],
    copies: 1,
    minInSync: 1,
  });
  assert.equal(found.cluster, cluster);
  assert.equal(namesOf(found.stores), ['a', 'c']);
  assert.equal(found.missing, [{ node: 'b', why: 'did not answer' }]);
});

test('the record with the highest epoch wins, then the one with the highest version', () => {
  const old = recordOn(['a'], {}, 5);
  const later = recordOn(['b'], {}, 6);
  const elected = recordOn(['d'], { leaderEpoch: 2 });
  const reports = [
    reportOf('a', [], { records: { 0: old, 1: later, 2: old } }),
    reportOf('b', [], { records: { 0: later, 1: old, 2: later } }),
  ];
  const found = surveyStores(
    viewOf({ cluster, records: recordMap({ 2: elected }) }),
    reports,
    noFacts,
  );
  assert.equal(Object.fromEntries(found.records), { 0: later, 1: later, 2: elected });
  assert.equal(found.missing, [{ node: 'd', why: 'did not answer' }]);
});

test('an empty store counts as missing, and takes no part', () => {
  const found = survey(reportOf('a'), reportOf('b'), emptyReportOf('c'));
  assert.equal(found.missing, [{ node: 'c', why: 'is empty' }]);
  assert.equal(namesOf(found.stores), ['a', 'b']);
});

test('a store with a new storage id counts as missing, but takes part', () => {
  const found = survey(reportOf('a'), reportOf('b'), { ...reportOf('c'), storageId: 'c-renewed' });
  assert.equal(found.missing, [{ node: 'c', why: 'was restored, or has failed' }]);
  assert.equal(namesOf(found.stores), ['a', 'b', 'c']);
});

test('a store counts as restored when another node has seen a later start of it', () => {
  const missingWith = (boot: number) =>
    survey(reportOf('a', [], { boots: { 'c-store': boot } }), reportOf('b'), reportOf('c')).missing;
  assert.equal(missingWith(1), []);
  assert.equal(missingWith(2), [{ node: 'c', why: 'was restored, or has failed' }]);
});

test('the history with the most recoveries wins, even against more stores and the coordinator', () => {
  const reports = [reportOf('a'), reportOf('b'), reportOf('c', [], { history: timelineOf('h1') })];
  const found = surveyStores(viewOf({ cluster }), reports, noFacts);
  assert.is(found.history.id, 'h1');
  assert.equal(found.missing, [
    { node: 'a', why: 'belongs to another history' },
    { node: 'b', why: 'belongs to another history' },
  ]);
});

test("among histories with as many recoveries, the coordinator's wins, then the one with most stores", () => {
  const h1 = { history: timelineOf('h1') };
  const h2 = { history: timelineOf('h2') };
  const reports = [reportOf('a', [], h1), reportOf('b', [], h2), reportOf('c', [], h2)];
  assert.is(surveyStores(viewOf({ cluster, ...h1 }), reports, noFacts).history.id, 'h1');
  assert.is(survey(...reports).history.id, 'h2');
});

test('a store that has not adopted the last recovery yet takes part in the next', () => {
  const history = timelineOf('h1', { stores: [{ token: 'b-token', cuts: [] }] });
  const found = survey(reportOf('a', [], { history }), reportOf('b'), reportOf('c'));
  assert.equal(namesOf(found.stores), ['a', 'b']);
  assert.equal(found.missing, [{ node: 'c', why: 'belongs to another history' }]);
});

test('a store that missed a revival takes part without its old replica', () => {
  const logs = [{ partition: 1, lastEpoch: 1, end: 10 }];
  const revivals = [{ id: 'r', leaderEpoch: 1_000_000, stores: ['a-store'], logs }];
  const history = timelineOf('', { recoveries: 0, revivals });
  const continued = reportOf('a', [replicaOf(1, 12, { 1: 0, 1000001: 10 })], { history });
  const found = survey(reportOf('c', [replicaOf(1, 11)]), reportOf('b'), continued);
  assert.equal([found.missing, found.unfinished], [[], revivals]);
  assert.equal(
    found.stores.map(({ copies }) => copies.map(({ partition }) => partition).join()),
    ['0,1,2', '0,1,2', '0,2'],
  );
  assert.equal(survey(reportOf('b'), continued).unfinished, []);
  assert.equal(
    survey(reportOf('c', [replicaOf(1, 11)]), reportOf('a', [], { history })).unfinished,
    [],
  );
});

test('the operator must name the nodes of stores of an older release', () => {
  const reports = [olderReleaseReportOf('a'), olderReleaseReportOf('b')];
  assert.throws(() => survey(...reports), /Name them all: --nodes/);
  const found = surveyStores(viewOf(), reports, {
    nodes: ['a', 'b', 'c'],
    copies: 2,
    minInSync: 1,
  });
  assert.equal(found.missing, [{ node: 'c', why: 'did not answer' }]);
  assert.equal(found.cluster, { id: 'c1', partitions: 2, copies: 2, minInSync: 1 });
});

test('a recovery is refused when no store of the cluster has reported, and names what each node has', () => {
  const alone = reportOf('b', [], { place: undefined, history: aloneTimeline });
  const reports = [
    emptyReportOf('a'),
    alone,
    { ...reportOf('c'), cluster: { id: 'c2', partitions: 2 } },
  ];
  assert.throws(
    () => surveyStores(viewOf({ cluster }), reports, noFacts),
    /a is empty, b has run as a single node, c belongs to another cluster\./,
  );
});

test('a revival never takes stores of another history', () => {
  const view = viewOf({
    cluster,
    history: timelineOf('h1'),
    request: { id: 'r', partitions: [1] },
  });
  assert.throws(
    () => surveyStores(view, [reportOf('a')], noFacts),
    /a belongs to another timeline/,
  );
});

test('members of two clusters are refused, unless the coordinator names the cluster', () => {
  const reports = [reportOf('a'), { ...reportOf('x'), cluster: { id: 'c2', partitions: 2 } }];
  assert.throws(() => survey(...reports), /several clusters wait here: a of c1, x of c2/);
  assert.equal(namesOf(surveyStores(viewOf({ cluster }), reports, noFacts).stores), ['a']);
});

test.run();
