// The incidents in which one kind of message is at fault, and their cures. table.ts explains the
// table.
import { test } from 'uvu';
import { culprits } from './culprits.ts';
import { cures } from './cures.ts';
import { rowsOnOneNode } from './table.ts';

rowsOnOneNode([...culprits, ...cures]);

test.run();
