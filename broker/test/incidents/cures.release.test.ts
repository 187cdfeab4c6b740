// The incidents that `postpone` cures. table.ts explains the table.
import { test } from 'uvu';
import { cures, gradualOnsets } from './cures.ts';
import { rowsOnOneNode } from './table.ts';

rowsOnOneNode([...cures, ...gradualOnsets]);

test.run();
