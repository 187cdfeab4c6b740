// The incidents in which jobs fail. table.ts explains the table.
import { test } from 'uvu';
import { failingJobs } from './failing-jobs.ts';
import { hiddenFailures } from './hidden-failures.ts';
import { rowsOnOneNode } from './table.ts';
import { temptingRepairs } from './tempting-repairs.ts';

rowsOnOneNode([...failingJobs, ...hiddenFailures, ...temptingRepairs]);

test.run();
