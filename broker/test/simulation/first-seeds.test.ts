import { test } from 'uvu';
import { testSeeds } from './seed-tests.ts';

testSeeds(1, 6, false);
testSeeds(1, 2, true);

test.run();
