import { test } from 'uvu';
import { testFilterChanges } from './filter-change-seeds.ts';

testFilterChanges(1, 6, false);
testFilterChanges(1, 1, true);

test.run();
