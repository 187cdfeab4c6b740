import { test } from 'uvu';
import { testFilterChanges } from './filter-change-seeds.ts';

testFilterChanges(8, 50, false);
testFilterChanges(1, 10, true);

test.run();
