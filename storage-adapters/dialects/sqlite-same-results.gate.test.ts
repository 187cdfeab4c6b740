import { test } from 'uvu';
import { registerSameResults } from '../conformance/compare-with-memory-store.ts';
import { sqliteStore } from '../test/sqlite-store.ts';

registerSameResults(sqliteStore, { runs: 120 });

test.run();
