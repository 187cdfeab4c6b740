import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../storage-adapters/memory-storage-adapter.ts';
import { StorageError } from '../../storage-adapters/storage-adapter.ts';
import { withAuth } from '../auth/test/with-auth.ts';
import { startNode } from '../main.ts';
import { withTemporaryDirectory } from '../test/rig/temporary-directory.ts';
import { testNodeSettings } from '../test/rig/with-node.ts';

/** A listener that cannot open unless `file` exists. */
const listenerThatReads = (file: string) => `
  import { readFileSync } from 'node:fs';
  const create = (url) => (readFileSync(${JSON.stringify(file)}), { address: url.href, close: async () => {} });
  export default { socket: 'listener', scheme: 'probe', create };`;

test('a node has written admin.token before its first listener opens', () =>
  withTemporaryDirectory(async (data) => {
    const plugin = join(data, 'probe.mjs');
    writeFileSync(plugin, listenerThatReads(join(data, 'admin.token')));
    const node = await startNode(
      testNodeSettings(data, { plugins: [plugin], listen: ['probe://127.0.0.1:0'] }),
    );
    await node.close();
  }));

test("a node whose store fails at any write of its start ends with the store's error", async () => {
  const broken = new StorageError('corrupt', 'the disk is broken');
  const startWith = (goodWrites: number) =>
    withTemporaryDirectory(async (data) => {
      const storage = new MemoryStorageAdapter();
      const append = storage.append.bind(storage);
      let writes = 0;
      storage.append = (batches) =>
        writes++ < goodWrites ? append(batches) : Promise.reject(broken);
      const node = await startNode(testNodeSettings(data, { partitions: 1 }), storage);
      await node.close().catch(() => {}); // The stop writes too.
    }).then(() => 'started', String);
  const ends: string[] = [];
  while (ends.at(-1) !== 'started' && ends.length < 50) {
    ends.push(await startWith(ends.length));
  }
  assert.equal([...new Set(ends)], [String(broken), 'started']);
});

test('an admin password is reported as ignored only if it differs from the stored one', () =>
  withAuth(async ({ auth, warnings }) => {
    for (const password of ['the first one', 'the first one', undefined]) {
      await auth.ensureAdmin(password);
    }
    assert.equal(warnings, []);
    await auth.ensureAdmin('another one');
    assert.match(String(warnings), /--admin-password-file is ignored.*--local-admin/);
    assert.not.match(String(warnings), 'another one');
  }));

test.run();
