import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { writableBytes } from './partition-disk-space.ts';

const free: Readonly<Record<string, number>> = { b: 20, c: 30 };
const freeOf = (node: string) => free[node] ?? Number.POSITIVE_INFINITY;
const record = (nodes: string, minInSync: number) => ({ inSync: [...nodes], minInSync });

test('the free space of a partition is the least among its leader and the members that it needs', () => {
  assert.is(writableBytes(90, 'a', record('a', 1), freeOf), 90);
  assert.is(writableBytes(90, 'a', record('ab', 2), freeOf), 20);
  assert.is(writableBytes(10, 'a', record('ab', 2), freeOf), 10);
  assert.is(writableBytes(90, 'a', record('abc', 2), freeOf), 30, 'b may go');
  assert.is(writableBytes(90, 'a', record('abc', 3), freeOf), 20);
  assert.is(writableBytes(90, 'a', record('ad', 2), freeOf), 90, 'nobody knows of d');
});

test.run();
