import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { neededAmongSlow } from './in-sync-set.ts';
import type { PartitionRecord } from './partition-record.ts';

const members = (...nodes: string[]) => nodes.map((node) => ({ node, storageId: node }));

/** The followers that the leader `a` needs, while `b` and `c` both count as slow. */
function needed(inSync: string[], slowest: string[]): string[] {
  const record = { inSync: members(...inSync), minInSync: 1, minInSyncWanted: 1 } as unknown;
  const slow = members('b', 'c');
  const found = neededAmongSlow(record as PartitionRecord, members('a'), slow, new Set(slowest));
  return found.map(({ node }) => node).sort();
}

test('a slow member stays in the set unless another slow node is much faster', () => {
  assert.equal(needed(['a', 'b'], []), ['b']);
  assert.equal(needed(['a', 'b'], ['c']), ['b']);
});

test('the slowest member is needed until its replacement has joined', () => {
  assert.equal(needed(['a', 'b'], ['b']), ['b', 'c']);
  assert.equal(needed(['a', 'b', 'c'], ['b']), ['c']);
});

test.run();
