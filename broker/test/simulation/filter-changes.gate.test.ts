import { test } from 'uvu';
import { testFilterChanges } from './filter-change-seeds.ts';

testFilterChanges(5, 7, false);

test.run();
