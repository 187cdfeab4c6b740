// The incidents in which jobs wait. table.ts explains the table.
import { test } from 'uvu';
import { slowJobs } from './slow-jobs.ts';
import { rowsOnOneNode } from './table.ts';
import { waitingMessages } from './waiting-messages.ts';

rowsOnOneNode([...slowJobs, ...waitingMessages]);

test.run();
