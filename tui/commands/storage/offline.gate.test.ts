import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../../../broker/main.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { testNodeSettings } from '../../../broker/test/rig/with-node.ts';
import { runCommandLine } from '../test/with-commands.ts';

test('the store of a node that runs is left alone; a stopped one is shown, verified and copied', () =>
  withTemporaryDirectory(async (directory) => {
    const data = join(directory, 'data');
    const storage = (verb: string, ...args: string[]) =>
      runCommandLine(['storage', verb, '--data', data, ...args]);
    const node = await startNode(testNodeSettings(data));
    try {
      for (const verb of ['info', 'verify', 'renew']) {
        assert.is((await storage(verb)).exitCode, 6, verb);
      }
    } finally {
      await node.close();
    }
    const to = `sqlite:${join(directory, 'copy.db')}`;
    const toFile = join(directory, 'to.url');
    await writeFile(toFile, `${to}\n`);
    const info = await storage('info');
    const verified = await storage('verify');
    const copied = await storage('copy', '--to-file', toFile);
    assert.equal([info.exitCode, verified.exitCode, copied.exitCode], [0, 0, 0], copied.err);
    assert.is(info.rows[0].durability.synchronous, 'FULL');
    assert.is(verified.rows.length, info.rows[0].copies);
    assert.is(copied.rows[0].rows, info.rows[0].entries);
    assert.is(
      (await runCommandLine(['storage', 'info', '--store', to])).rows[0].cluster,
      info.rows[0].cluster,
    );
  }));

test('a command that would work on another store than the node uses is refused, and its advice works', () =>
  withTemporaryDirectory(async (directory) => {
    const data = join(directory, 'data');
    const store = `sqlite:${join(directory, 'elsewhere.db')}`;
    const storage = (...args: string[]) => runCommandLine(['storage', ...args, '--data', data]);
    const nothing = await storage('set-aside');
    assert.is(nothing.exitCode, 2);
    assert.match(nothing.err, /There is no store at .*--data.*--config/);
    await (await startNode({ ...testNodeSettings(data), store })).close();
    const file = join(directory, 'backup.db');
    const config = join(directory, 'node.env');
    await writeFile(config, `CHASQUI_NODE_STORE=${store}\n`);
    for (const args of [
      ['info'],
      ['verify'],
      ['renew'],
      ['backup', file],
      ['restore', file],
      ['set-aside'],
    ]) {
      const { exitCode, err } = await storage(...args);
      assert.is(exitCode, 2, args[0]);
      assert.match(err, new RegExp(`last used the store ${store}, .* file in --config FILE`));
      assert.is((await storage(...args, '--config', config)).exitCode, 0, args[0]);
    }
  }));

/** Gives a node a store in its data directory, copies that store, and serves from the copy. */
async function moveToCopy(directory: string) {
  const data = join(directory, 'data');
  const old = testNodeSettings(data).store;
  const copy = `sqlite:${join(directory, 'copy.db')}`;
  const storage = (...args: string[]) => runCommandLine(['storage', ...args, '--data', data]);
  const start = (store: string, acceptStorage?: string) =>
    startNode({ ...testNodeSettings(data), store, ...(acceptStorage && { acceptStorage }) }).then(
      (node) => node.close().then(() => 'served'),
      (error: Error) => error.message,
    );
  await start(old);
  assert.is((await storage('copy', '--to', copy)).exitCode, 0);
  assert.is(await start(copy), 'served');
  return { old, copy, storage, start };
}

test('once a copy has served, the old store is refused for a start and a backup until the operator goes back', () =>
  withTemporaryDirectory(async (directory) => {
    const { old, copy, storage, start } = await moveToCopy(directory);
    const moved = `last used ${copy}, and ${old} has an older state of its data`;
    const refusal = await start(old);
    assert.match(refusal, moved);
    const code = /--accept-storage (\w+)/.exec(refusal)![1]!;
    const { exitCode, err } = await storage('backup', join(directory, 'backup.db'), '--store', old);
    assert.is(exitCode, 2);
    assert.match(err, moved);
    assert.match(err, `--accept-storage ${code}`);
    assert.is((await storage('verify', '--store', old)).exitCode, 0);
    assert.is(await start(old, code), 'served');
    assert.is(await start(old), 'served');
    assert.match(await start(copy, code), `last used ${old}`);
  }));

test('a copy of the copy may take the place of the old store, but an empty store may not', () =>
  withTemporaryDirectory(async (directory) => {
    const { old, copy, storage, start } = await moveToCopy(directory);
    await rm(old.slice('sqlite:'.length));
    assert.match(await start(old), `last used ${copy}`);
    assert.is((await storage('copy', '--store', copy, '--to', old)).exitCode, 0);
    assert.is(await start(old), 'served');
  }));

test('a copy is refused once the node has served from the original again', () =>
  withTemporaryDirectory(async (directory) => {
    const { copy, storage, start } = await moveToCopy(directory);
    const late = `sqlite:${join(directory, 'late.db')}`;
    await storage('copy', '--store', copy, '--to', late);
    await start(copy);

    const refusal = await start(late);
    assert.match(refusal, `last used ${copy}, and ${late} has an older state`);
    assert.is(await start(late, /--accept-storage (\w+)/.exec(refusal)![1]), 'served');
  }));

test('no node starts on a backup or changes it, until storage renew makes it a store', () =>
  withTemporaryDirectory(async (directory) => {
    const { copy, storage, start } = await moveToCopy(directory);
    const backup = join(directory, 'backup.db');
    // A member of a cluster keeps the mark of this command for good, and its backups must not.
    await storage('renew', '--store', copy);
    assert.is((await storage('backup', backup, '--store', copy)).exitCode, 0);
    const bytes = await readFile(backup);

    assert.match(
      await start(`sqlite:${backup}`),
      /backup\.db is a backup.* chasqui storage restore/,
    );
    assert.ok(bytes.equals(await readFile(backup)));
    assert.is(await start(copy), 'served');

    await storage('renew', '--store', `sqlite:${backup}`);
    assert.is(await start(`sqlite:${backup}`), 'served');
  }));

test.run();
