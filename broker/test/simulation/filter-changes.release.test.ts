import { test } from 'uvu';
import { testFilterChanges } from './filter-change-seeds.ts';

testFilterChanges(7, 60, false);
testFilterChanges(2, 12, true);

test.run();
