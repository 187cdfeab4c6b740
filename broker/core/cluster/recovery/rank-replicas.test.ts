import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { commonEnd, hasAllCommitted, rankReplicas } from './rank-replicas.ts';
import type { ReplicaReport } from './store-report-types.ts';
import { replicaOf } from './test/reports.ts';

/** The names of the replicas, the best first. */
function ranking(replicas: Record<string, ReplicaReport>, minInSync = 2): string[] {
  const named = Object.entries(replicas).map(([name, replica]) => ({ ...replica, name }));
  return rankReplicas(named, minInSync).map(({ name }) => name);
}

test('two replicas are equal until the shorter one ends, or until their epochs differ', () => {
  assert.is(commonEnd(replicaOf(1, 10), replicaOf(1, 7)), 7);
  assert.is(commonEnd(replicaOf(1, 10), replicaOf(1, 20, { 1: 0, 2: 6 })), 6);
  assert.is(commonEnd(replicaOf(1, 20, { 1: 0, 3: 8 }), replicaOf(1, 20, { 1: 0, 2: 9 })), 8);
  assert.is(commonEnd(replicaOf(1, 20, { 1: 0, 2: 8 }), replicaOf(1, 20, { 1: 0, 2: 9 })), 8);
  assert.is(commonEnd(replicaOf(1, 10), replicaOf(1, 10, { 2: 0 })), 0);
  assert.is(commonEnd(replicaOf(1, 10), replicaOf(1, 0, {})), 0);
});

test('two epochs with one number differ if their first entries have different checksums', () => {
  const withCrc = (crc: number | undefined) => {
    const replica = replicaOf(1, 20, { 1: 0, 2: 5 });
    return { ...replica, epochs: replica.epochs.with(1, { leaderEpoch: 2, startOffset: 5, crc }) };
  };
  assert.is(commonEnd(withCrc(7), withCrc(8)), 5);
  assert.is(commonEnd(withCrc(7), withCrc(7)), 20);
  assert.is(commonEnd(withCrc(7), withCrc(undefined)), 20);
});

test('a replica must reach the commit position of every other replica', () => {
  const other = replicaOf(1, 10, { 1: 0 }, { committed: 8 });
  assert.is(hasAllCommitted(replicaOf(1, 8), [other]), true);
  assert.is(hasAllCommitted(replicaOf(1, 7), [other]), false);
});

test('the second entry of an epoch proves that its first entry is committed', () => {
  assert.is(hasAllCommitted(replicaOf(1, 10), [replicaOf(1, 11, { 1: 0, 2: 10 })]), true);
  assert.is(hasAllCommitted(replicaOf(1, 10), [replicaOf(1, 12, { 1: 0, 2: 10 })]), false);
});

test('the replica with the highest epoch wins, then the longest', () => {
  const replicas = {
    long: replicaOf(1, 30),
    new: replicaOf(1, 12, { 1: 0, 2: 10 }),
    newer: replicaOf(1, 14, { 1: 0, 2: 10 }),
  };
  assert.equal(ranking(replicas), ['newer', 'new', 'long']);
});

test('a damaged replica is not ranked', () => {
  assert.equal(
    ranking({
      damaged: replicaOf(1, 30, { 1: 0 }, { content: undefined }),
      short: replicaOf(1, 5),
    }),
    ['short'],
  );
});

test('an epoch whose leader never served does not beat a longer log', () => {
  const replicas = { elected: replicaOf(1, 6, { 1: 0, 2: 5 }), long: replicaOf(1, 10) };
  assert.equal(ranking(replicas), ['long', 'elected']);
});

test('an epoch with one entry counts once minInSync replicas have it', () => {
  const elected = replicaOf(1, 6, { 1: 0, 2: 5 });
  assert.equal(ranking({ long: replicaOf(1, 10), elected, follower: elected }), [
    'elected',
    'follower',
    'long',
  ]);
  assert.equal(ranking({ long: replicaOf(1, 10), elected }, 1), ['elected', 'long']);
});

test('a replica with all committed entries beats a newer one that lacks some', () => {
  const elected = replicaOf(1, 6, { 1: 0, 2: 5 });
  const complete = replicaOf(1, 10, { 1: 0 }, { committed: 9 });
  assert.is(ranking({ elected, follower: elected, complete })[0], 'complete');
});

test.run();
