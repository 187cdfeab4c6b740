import { createHash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withExistingStore } from '../../../broker/admin/open-stopped-store.ts';
import { startNode } from '../../../broker/main.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { testNodeSettings } from '../../../broker/test/rig/with-node.ts';
import { Entry } from '../../../proto/log/protobuf-types.ts';
import { runCommandLine } from '../test/with-commands.ts';

const storage = (...args: string[]) => runCommandLine(['storage', ...args]);

/**
 * The hashes of a directory's files, and its time of change, which also shows a file that came and
 * went.
 */
function stateOf(directory: string) {
  const hashOf = (name: string) =>
    createHash('sha256')
      .update(readFileSync(join(directory, name)))
      .digest('hex');
  return {
    changedAt: statSync(directory).mtimeMs,
    files: readdirSync(directory).map((name) => [name, hashOf(name)]),
  };
}

test('verify, info, copy and restore read a backup or a store in a read-only directory, and change nothing there', () =>
  withTemporaryDirectory(async (directory) => {
    const data = join(directory, 'data');
    const shelf = join(directory, 'shelf ?#%20');
    const shelve = (name: string, part = '') =>
      copyFileSync(join(data, `chasqui.db${part}`), join(shelf, name + part));
    mkdirSync(shelf);
    const node = await startNode(testNodeSettings(data));
    try {
      await node.router.createQueue({ user: 'ann', admin: false }, 'orders', {});
      await storage('backup', join(shelf, 'backup'), '--data', data);
      for (const part of ['', '-wal']) {
        shelve('killed', part);
      }
    } finally {
      await node.close();
    }
    shelve('stopped');
    utimesSync(shelf, 0, 0);
    chmodSync(shelf, 0o555);
    const before = stateOf(shelf);
    try {
      for (const name of ['backup', 'killed', 'stopped']) {
        const file = join(shelf, name);
        const copy = `sqlite:${join(directory, `copy of ${name}`)}`;
        const runs = [
          await storage('verify', file),
          await storage('info', '--store', `sqlite:${file}`),
          await storage('copy', '--store', `sqlite:${file}`, '--to', copy),
          await storage('restore', file, '--data', join(directory, name)),
          await storage('verify', '--data', join(directory, name)),
        ];
        for (const { exitCode, err } of runs) {
          assert.is(exitCode, 0, `${name}: ${err}`);
        }
        assert.ok(runs[0]!.rows.length > 1, name);
        assert.is(runs[4]!.rows.length, runs[0]!.rows.length, name);
        assert.equal(stateOf(shelf), before, name);
      }
    } finally {
      chmodSync(shelf, 0o755);
    }
  }));

const badEntries = {
  'breaks a rule of the state': [{ trimmed: { below: 1 } }, { trimmed: { below: 0 } }].map(
    (entry) => Entry.encode(entry).finish(),
  ),
  'cannot be decoded': [Uint8Array.of(0xff)],
};

for (const [fault, entries] of Object.entries(badEntries)) {
  test(`verify fails if an entry after the newest checkpoint ${fault}, as the start of a node does`, () =>
    withTemporaryDirectory(async (data) => {
      await (await startNode(testNodeSettings(data))).close();
      await withExistingStore(`sqlite:${join(data, 'chasqui.db')}`, (store, { partitions }) => {
        const { partition, end, currentEpoch } = partitions[1]!;
        const rows = {
          entries,
          streams: entries.map(() => 0),
          crcs: entries.map((entry) => crc32(entry)),
        };
        return store.append([{ partition, baseOffset: end, leaderEpoch: currentEpoch, ...rows }]);
      });
      const { exitCode, out } = await storage('verify', '--data', data);
      assert.is(exitCode, 3);
      assert.match(out, /The log of partition 1 cannot be replayed: /);
      assert.instance(await startNode(testNodeSettings(data)).catch((error) => error), Error);
    }));
}

test.run();
