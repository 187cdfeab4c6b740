// The incidents in which one kind of message is at fault. table.ts explains the table.
import { test } from 'uvu';
import { culprits } from './culprits.ts';
import { rowsOnOneNode } from './table.ts';

rowsOnOneNode(culprits);

test.run();
