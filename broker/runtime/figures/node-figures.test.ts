import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { partitionFigures } from './node-figures.ts';

const replicas = ['n1', 'n2', 'n3'];
const leader = (isServing: boolean, inSync: string[]) => ({
  isServing,
  leading: { view: { record: { replicas, inSync } } },
});

test('a partition that is missing a copy is counted by its leader, even if that leader cannot serve yet', () => {
  const follower = { isServing: false, leading: undefined };
  const all = [leader(true, replicas), leader(true, ['n1', 'n2']), leader(false, ['n1']), follower];
  assert.is(partitionFigures({ all, data: [], totals: [] } as never, 3).lackingCopies, 2);
});

test.run();
