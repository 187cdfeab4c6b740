import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mergePartitionRules } from './merge-postpone-rules.ts';

/** The total of a rate that three partitions shared. `counts` are the matches of each partition. */
const totalOf = (rate: string, counts: readonly number[]) =>
  mergePartitionRules(counts.map((count) => ({ since: 0, rate, partitions: 3, count })))!.rate;

test('the total rate has a share for each partition with matches, and is never below the given rate', () => {
  assert.is(totalOf('6/10m', [1, 0, 0, 0]), '6/10m');
  assert.is(totalOf('6/10m', [1, 1, 1, 1, 0]), '8/10m');
  assert.is(totalOf('1/m', [1, 1, 1, 1]), '4/3m');
  assert.is(totalOf('1/30d', [1, 1, 1, 1]), '2/30d');
});

test('a partition that reports no count counts as one that has matches', () => {
  const older = { since: 1, rate: '', maxLeased: 2 };
  const newer = { ...older, since: 0, partitions: 1, count: 5 };
  assert.is(mergePartitionRules([older, newer])!.maxLeased, 4);
});

test.run();
