import { test } from 'uvu';
import { registerSameAnswers } from '../conformance/same-answers.ts';
import { sqliteStore } from '../test/sqlite-store.ts';

registerSameAnswers(sqliteStore, { runs: 120 });

test.run();
