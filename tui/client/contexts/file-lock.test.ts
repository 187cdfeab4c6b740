import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { withFileLock } from './file-lock.ts';

test('the time spent waiting for a lock does not count towards its age', () =>
  withTemporaryDirectory(async (directory) => {
    const path = join(directory, 'lock');
    const heldSince = Date.now();
    await writeFile(path, `${process.pid} ${heldSince} other`);
    const content = await withFileLock(path, 200, () => readFile(path, 'utf8'));
    assert.ok(Number(content.split(' ')[1]) > heldSince + 200, content);
  }));

test.run();
