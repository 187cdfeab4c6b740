import { test } from 'uvu';
import { testSeeds } from './seed-tests.ts';

testSeeds(1, 10, false);
testSeeds(1, 5, true);

test.run();
