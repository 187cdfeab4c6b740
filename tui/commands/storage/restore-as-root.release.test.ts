import { chmodSync, chownSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { testUnless } from '../../../broker/test/rig/test-unless.ts';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import { runCommandLine } from '../test/with-commands.ts';

const test = testUnless(process.getuid?.() === 0 ? undefined : 'needs root');

const restore = (file: string, data: string) =>
  runCommandLine(['storage', 'restore', file, '--data', data]);

/** Runs `body` with a backup, and a data directory of the user 1234 into which root restored it. */
const withRestored = (body: (data: string, file: string) => Promise<void>) =>
  withTemporaryDirectory(async (directory) => {
    const data = join(directory, 'data');
    const file = join(directory, 'backup.db');
    const storage = openStorage(`sqlite:${file}`);
    await storage.open();
    await storage.close();
    mkdirSync(data);
    chownSync(data, 1234, 1234);
    chmodSync(directory, 0o755);
    assert.is((await restore(file, data)).exitCode, 0);
    await body(data, file);
  });

test('files that root restores belong to the owner of the data directory', () =>
  withRestored(async (data) => {
    for (const name of readdirSync(data)) {
      assert.is(statSync(join(data, name)).uid, 1234, name);
    }
  }));

test('a restored store keeps its owner and is closed to all others, also across an interruption', () =>
  withRestored(async (data, file) => {
    const path = join(data, 'chasqui.db');
    const assertKept = async () => {
      assert.is((await restore(file, data)).exitCode, 0);
      const { uid, gid, mode } = statSync(path);
      assert.equal([uid, gid, mode & 0o777], [2345, 3456, 0o600]);
      assert.is(statSync(`${path}.lock`).uid, 2345);
    };
    chownSync(path, 2345, 3456);
    chmodSync(file, 0o666);
    await assertKept();

    // The restore cannot delete this directory, and fails between its renames.
    mkdirSync(join(data, 'store.json'));
    assert.is.not((await restore(file, data)).exitCode, 0);
    rmSync(join(data, 'store.json'), { recursive: true });
    await assertKept();
  }));

test('a user who cannot keep the owner of the store does not restore it', () =>
  withRestored(async (data, file) => {
    const path = join(data, 'chasqui.db');
    chownSync(path, 2345, 2345);
    const { ino } = statSync(path);

    process.seteuid!(1234);
    const { err } = await restore(file, data).finally(() => process.seteuid!(0));
    assert.match(err, /unchanged, because .* belongs to another user. Restore as that user/);
    assert.is(statSync(path).ino, ino);
  }));

test.run();
