import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../../../broker/main.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { testNodeSettings } from '../../../broker/test/rig/with-node.ts';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import { runCommandLine } from '../test/with-commands.ts';

test('a backup is verified and restored over a store or into an empty directory, but never while the node runs', () =>
  withTemporaryDirectory(async (directory) => {
    const data = join(directory, 'data');
    const file = join(directory, 'backup.db');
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
    for (const destination of [data, join(directory, 'empty')]) {
      const { exitCode, err, rows } = await storage('restore', file, '--data', destination);
      assert.is(exitCode, 0, err);
      assert.is(existsSync(`${rows[0].before}-wal`), destination === data);
      const again = await startNode(testNodeSettings(destination));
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

test('a backup is put back also where the store has a directory of its own and the node has none yet', () =>
  withTemporaryDirectory(async (directory) => {
    const file = join(directory, 'backup.db');
    const store = `sqlite:${join(directory, 'stores', 'chasqui.db')}`;
    const storage = openStorage(`sqlite:${file}`);
    await storage.open();
    await storage.close();
    const restored = [
      'storage',
      'restore',
      file,
      '--store',
      store,
      '--data',
      join(directory, 'data'),
    ];
    const { err, exitCode } = await runCommandLine(restored);
    assert.is(exitCode, 0, err);
  }));

/** Runs `body` with a data directory whose node has left a store, and a backup of that store. */
function withStoppedNode(body: (data: string, file: string) => Promise<void>): Promise<void> {
  return withTemporaryDirectory(async (data) => {
    const file = join(data, 'backup.db');
    const node = await startNode(testNodeSettings(data));
    await node.router.createQueue({ user: 'ann', admin: false }, 'orders', {});
    await node.close();
    await runCommandLine(['storage', 'backup', file, '--data', data]);
    await body(data, file);
  });
}

test('a backup with a damaged row is not restored', () =>
  withStoppedNode(async (data, file) => {
    const before = readFileSync(join(data, 'chasqui.db'));
    writeFileSync(file, readFileSync(file, 'latin1').replaceAll('orders', 'ordErs'), 'latin1');

    const { err } = await runCommandLine(['storage', 'restore', file, '--data', data]);
    assert.match(err, /backup\.db is damaged, so nothing was restored: .*partition 0/);
    assert.ok(before.equals(readFileSync(join(data, 'chasqui.db'))));
  }));

test('no store opens between the two renames of a restore, and the next restore finishes them', () =>
  withStoppedNode(async (data, file) => {
    const path = join(data, 'chasqui.db');
    const restore = () => runCommandLine(['storage', 'restore', file, '--data', data]);
    // The restore cannot delete this directory, and fails between its renames.
    rmSync(join(data, 'store.json'));
    mkdirSync(join(data, 'store.json'));
    assert.is.not((await restore()).exitCode, 0);
    rmSync(join(data, 'store.json'), { recursive: true });

    const refusal = await openStorage(`sqlite:${path}`).open().then(String, String);
    assert.match(refusal, /is unfinished.* run chasqui storage restore again/);

    // A crash may leave the old write-ahead log behind, which belongs to the renamed file.
    writeFileSync(`${path}-wal`, 'the last commits');
    const { before } = (await restore()).rows[0];
    assert.ok(existsSync(before));
    assert.is(readFileSync(`${before}-wal`, 'utf8'), 'the last commits');
    await (await startNode(testNodeSettings(data))).close();
  }));

test('an invalid backup or target is named, and the old store stays', () =>
  withTemporaryDirectory(async (directory) => {
    const store = join(directory, 'chasqui.db');
    const empty = join(directory, 'empty');
    const foreign = join(directory, 'foreign');
    writeFileSync(store, 'a store');
    writeFileSync(empty, '');
    writeFileSync(foreign, 'no database at all');
    for (const [args, sentence] of [
      [['restore', join(directory, 'none'), '--data', directory], /There is no store at .*none\. /],
      [
        ['restore', empty, '--data', directory],
        /There is no store at .*empty: the file is empty\. /,
      ],
      [
        ['restore', foreign, '--data', directory],
        /foreign is damaged: file is not a database.* Unpack a compressed backup first/,
      ],
      [['restore', directory, '--data', directory], /There is no store at .*: it is a directory/],
      [
        ['restore', foreign, '--store', 'redis://db/x'],
        /For the store of a plugin, copy the backup into an empty one with chasqui storage copy/,
      ],
      [
        ['backup', join(directory, 'none', 'backup.db'), '--data', directory],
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
