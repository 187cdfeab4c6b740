import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { commonEnd, hasAllCommitted, rankCopies } from './choose-copy.ts';
import type { CopyReport } from './store-report.ts';
import { copyOf } from './test/reports.ts';

/** The names of the copies, the best first. */
function ranking(copies: Record<string, CopyReport>, minInSync = 2): string[] {
  const named = Object.entries(copies).map(([name, copy]) => ({ ...copy, name }));
  return rankCopies(named, minInSync).map(({ name }) => name);
}

test('two copies are equal until the shorter one ends, or until their epochs differ', () => {
  assert.is(commonEnd(copyOf(1, 10), copyOf(1, 7)), 7);
  assert.is(commonEnd(copyOf(1, 10), copyOf(1, 20, { 1: 0, 2: 6 })), 6);
  assert.is(commonEnd(copyOf(1, 20, { 1: 0, 3: 8 }), copyOf(1, 20, { 1: 0, 2: 9 })), 8);
  assert.is(commonEnd(copyOf(1, 20, { 1: 0, 2: 8 }), copyOf(1, 20, { 1: 0, 2: 9 })), 8);
  assert.is(commonEnd(copyOf(1, 10), copyOf(1, 10, { 2: 0 })), 0);
  assert.is(commonEnd(copyOf(1, 10), copyOf(1, 0, {})), 0);
});

test('two epochs with one number differ if their first entries have different checksums', () => {
  const withCrc = (crc: number | undefined) => {
    const copy = copyOf(1, 20, { 1: 0, 2: 5 });
    return { ...copy, epochs: copy.epochs.with(1, { leaderEpoch: 2, startOffset: 5, crc }) };
  };
  assert.is(commonEnd(withCrc(7), withCrc(8)), 5);
  assert.is(commonEnd(withCrc(7), withCrc(7)), 20);
  assert.is(commonEnd(withCrc(7), withCrc(undefined)), 20);
});

test('a copy must reach the commit position of every other copy', () => {
  const other = copyOf(1, 10, { 1: 0 }, { committed: 8 });
  assert.is(hasAllCommitted(copyOf(1, 8), [other]), true);
  assert.is(hasAllCommitted(copyOf(1, 7), [other]), false);
});

test('the second entry of an epoch proves that its first entry is committed', () => {
  assert.is(hasAllCommitted(copyOf(1, 10), [copyOf(1, 11, { 1: 0, 2: 10 })]), true);
  assert.is(hasAllCommitted(copyOf(1, 10), [copyOf(1, 12, { 1: 0, 2: 10 })]), false);
});

test('the copy with the highest epoch wins, then the longest', () => {
  const copies = {
    long: copyOf(1, 30),
    new: copyOf(1, 12, { 1: 0, 2: 10 }),
    newer: copyOf(1, 14, { 1: 0, 2: 10 }),
  };
  assert.equal(ranking(copies), ['newer', 'new', 'long']);
});

test('a damaged copy is not ranked', () => {
  assert.equal(
    ranking({ damaged: copyOf(1, 30, { 1: 0 }, { content: undefined }), short: copyOf(1, 5) }),
    ['short'],
  );
});

test('an epoch whose leader never served does not beat a longer log', () => {
  const copies = { elected: copyOf(1, 6, { 1: 0, 2: 5 }), long: copyOf(1, 10) };
  assert.equal(ranking(copies), ['long', 'elected']);
});

test('an epoch with one entry counts once minInSync copies have it', () => {
  const elected = copyOf(1, 6, { 1: 0, 2: 5 });
  assert.equal(ranking({ long: copyOf(1, 10), elected, follower: elected }), [
    'elected',
    'follower',
    'long',
  ]);
  assert.equal(ranking({ long: copyOf(1, 10), elected }, 1), ['elected', 'long']);
});

test('a copy with all committed entries beats a newer one that lacks some', () => {
  const elected = copyOf(1, 6, { 1: 0, 2: 5 });
  const complete = copyOf(1, 10, { 1: 0 }, { committed: 9 });
  assert.is(ranking({ elected, follower: elected, complete })[0], 'complete');
});

test.run();
