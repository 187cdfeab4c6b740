import { statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryFolder } from '../../test/rig/temporary-folder.ts';
import { prepareDataFolder } from './data-folder.ts';

test('a data folder is created for its owner alone, and may already exist', () =>
  withTemporaryFolder(async (folder) => {
    const data = join(folder, 'of', 'n1');
    await prepareDataFolder(data);
    assert.is(statSync(data).mode & 0o777, 0o700);
    await prepareDataFolder(data);
  }));

test.run();
