// The three incidents that every change must pass. table.ts explains the table.
import { test } from 'uvu';
import { brokenWorker } from './failing-jobs.ts';
import { rowsOnOneNode } from './table.ts';
import { blockedKey, noWorkers } from './waiting-messages.ts';

rowsOnOneNode([brokenWorker, noWorkers, blockedKey]);

test.run();
