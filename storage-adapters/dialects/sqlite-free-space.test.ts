import files from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { openStorage } from '../open-storage.ts';

test('free space is counted in fragments, also if blocks are larger', () =>
  withTemporaryDirectory(async (directory) => {
    const adapter = await openStorage(`sqlite:${directory}/store.db`);
    await adapter.open();
    try {
      mock.method(files, 'statfs', async () => ({
        bsize: 2 ** 20,
        frsize: 4_096,
        bavail: 2 ** 18,
      }));
      syncBuiltinESMExports();
      assert.is(Math.round((await adapter.stats()).freeBytes! / 2 ** 30), 1);
    } finally {
      mock.restoreAll();
      syncBuiltinESMExports();
      await adapter.close();
    }
  }));

test.run();
