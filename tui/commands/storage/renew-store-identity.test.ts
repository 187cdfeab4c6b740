import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import { runCommandLine } from '../test/with-commands.ts';

test('a store that was put back gets another id; one that is in use, or not there, stays as it is', () =>
  withTemporaryDirectory(async (data) => {
    const renew = (...args: string[]) => runCommandLine(['storage', 'renew', ...args]);
    const file = join(data, 'chasqui.db');
    const missing = await renew('--data', data);
    assert.is(missing.exitCode, 2);
    assert.match(missing.err, /There is no store at .*chasqui\.db/);
    assert.not(existsSync(file));

    const storage = openStorage(`sqlite:${file}`);
    const { storageId } = await storage.open();
    const used = await renew('--data', data);
    assert.is(used.exitCode, 6, used.err);
    await storage.close();

    const { exitCode, rows } = await renew('--store', `sqlite:${file}`);
    assert.is(exitCode, 0);
    assert.is(rows[0].before, storageId);
    const again = openStorage(`sqlite:${file}`);
    const renewed = await again.open();
    await again.close();
    assert.is(renewed.storageId, rows[0].storageId);
    assert.is.not(renewed.storageId, storageId);
  }));

test.run();
