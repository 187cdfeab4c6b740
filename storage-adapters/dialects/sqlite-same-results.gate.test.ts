import { test } from 'uvu';
import { registerSameResults } from '../conformance/same-results.ts';
import { sqliteStore } from '../test/sqlite-store.ts';

registerSameResults(sqliteStore, { runs: 120 });

test.run();
