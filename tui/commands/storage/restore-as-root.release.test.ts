import { chownSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { testUnless } from '../../../broker/test/rig/test-unless.ts';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import { runCommandLine } from '../test/with-commands.ts';

const test = testUnless(process.getuid?.() === 0 ? undefined : 'needs root');

test('files that root restores belong to the owner of the data directory', () =>
  withTemporaryDirectory(async (directory) => {
    const data = join(directory, 'data');
    const file = join(directory, 'backup.db');
    const storage = openStorage(`sqlite:${file}`);
    await storage.open();
    await storage.close();
    mkdirSync(data);
    chownSync(data, 1234, 1234);
    assert.is((await runCommandLine(['storage', 'restore', file, '--data', data])).exitCode, 0);
    for (const name of readdirSync(data)) {
      assert.is(statSync(join(data, name)).uid, 1234, name);
    }
  }));

test.run();
