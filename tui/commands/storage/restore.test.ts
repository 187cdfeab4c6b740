import { existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../../../broker/main.ts';
import { withTemporaryFolder } from '../../../broker/test/rig/temporary-folder.ts';
import { testNodeSettings } from '../../../broker/test/rig/with-node.ts';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import { runCommandLine } from '../test/with-commands.ts';

test('a backup is verified and restored over a store or into an empty folder, but never while the node runs', () =>
  withTemporaryFolder(async (folder) => {
    const data = join(folder, 'data');
    const file = join(folder, 'backup.db');
    const storage = (verb: string, ...args: string[]) => runCommandLine(['storage', verb, ...args]);
    const ann = { user: 'ann', admin: false };
    const node = await startNode(testNodeSettings(data));
    try {
      await node.router.createQueue(ann, 'before', {});
      const { rows } = await storage('backup', file, '--data', data);
      assert.is(rows[0].store, `sqlite:${join(data, 'chasqui.db')}`);
      assert.is(statSync(file).mode & 0o777, 0o600);
      await node.router.createQueue(ann, 'after', {});
      assert.is((await storage('restore', file, '--data', data)).exitCode, 6);
    } finally {
      await node.close();
    }
    const verified = await storage('verify', file);
    assert.is(verified.exitCode, 0, verified.err);
    assert.ok(verified.rows.length > 1);
    // A leftover write-ahead log, which SQLite would apply to the restored backup.
    writeFileSync(join(data, 'chasqui.db-wal'), 'of another database');
    for (const place of [data, join(folder, 'empty')]) {
      const { exitCode, err, rows } = await storage('restore', file, '--data', place);
      assert.is(exitCode, 0, err);
      assert.is(existsSync(`${rows[0].before}-wal`), place === data);
      const again = await startNode(testNodeSettings(place));
      try {
        await again.router.getQueue(ann, 'before');
        assert.is(
          (await again.router.getQueue(ann, 'after').catch((error) => error)).code,
          'queue_not_found',
        );
      } finally {
        await again.close();
      }
    }
  }));

test('a backup is put back also where the store has a folder of its own and the node has none yet', () =>
  withTemporaryFolder(async (folder) => {
    const file = join(folder, 'backup.db');
    const store = `sqlite:${join(folder, 'stores', 'chasqui.db')}`;
    const storage = openStorage(`sqlite:${file}`);
    await storage.open();
    await storage.close();
    const restored = ['storage', 'restore', file, '--store', store, '--data', join(folder, 'data')];
    const { err, exitCode } = await runCommandLine(restored);
    assert.is(exitCode, 0, err);
  }));

test('an invalid backup or target is named, and the old store stays', () =>
  withTemporaryFolder(async (folder) => {
    const store = join(folder, 'chasqui.db');
    const empty = join(folder, 'empty');
    const foreign = join(folder, 'foreign');
    writeFileSync(store, 'a store');
    writeFileSync(empty, '');
    writeFileSync(foreign, 'no database at all');
    for (const [args, sentence] of [
      [['restore', join(folder, 'none'), '--data', folder], /There is no store at .*none\. /],
      [['restore', empty, '--data', folder], /There is no store at .*empty: the file is empty\. /],
      [['restore', foreign, '--data', folder], /foreign is damaged: file is not a database/],
      [
        ['restore', foreign, '--store', 'redis://db/x'],
        /For the store of a plugin, copy the backup into an empty one with chasqui storage copy/,
      ],
      [
        ['backup', join(folder, 'none', 'backup.db'), '--data', folder],
        /There is no directory .*none to write to/,
      ],
      [['verify', empty], /the file is empty/],
    ] as const) {
      const { exitCode, err } = await runCommandLine(['storage', ...args]);
      assert.is.not(exitCode, 0);
      assert.match(err, sentence);
    }
    assert.is(statSync(store).size, 'a store'.length);
  }));

test.run();
