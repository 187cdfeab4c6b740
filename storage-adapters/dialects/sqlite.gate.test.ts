import { test } from 'uvu';
import { register } from '../conformance/conformance.ts';
import { sqliteStore } from '../test/sqlite-store.ts';

register(sqliteStore);

test.run();
