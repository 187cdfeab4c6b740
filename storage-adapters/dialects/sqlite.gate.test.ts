import { test } from 'uvu';
import { registerStoreTests } from '../conformance/register-with-uvu.ts';
import { sqliteStore } from '../test/sqlite-store.ts';

registerStoreTests(sqliteStore);

test.run();
