import { test } from 'uvu';
import { registerStoreTests } from '../conformance/conformance.ts';
import { sqliteStore } from '../test/sqlite-store.ts';

registerStoreTests(sqliteStore);

test.run();
