import { statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../test/rig/temporary-directory.ts';
import { prepareDataDirectory } from './data-directory.ts';

test('a data directory is created for its owner alone, and may already exist', () =>
  withTemporaryDirectory(async (directory) => {
    const data = join(directory, 'of', 'n1');
    await prepareDataDirectory(data);
    assert.is(statSync(data).mode & 0o777, 0o700);
    await prepareDataDirectory(data);
  }));

test.run();
