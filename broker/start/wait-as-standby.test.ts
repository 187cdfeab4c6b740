import { join } from 'node:path';
import { pino } from 'pino';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../storage-adapters/memory-storage-adapter.ts';
import { openStorage } from '../../storage-adapters/open-storage.ts';
import { type StorageAdapter, StorageError } from '../../storage-adapters/storage-adapter.ts';
import { withTemporaryDirectory } from '../test/rig/temporary-directory.ts';
import { standBy } from './wait-as-standby.ts';

/** Waits for the store, and calls `free` at the first sleep. Resolves with the reasons shown. */
async function reasonsOfWait(storage: StorageAdapter, free: () => unknown): Promise<unknown[]> {
  const shown: unknown[] = [];
  const show = (reason: () => string | undefined) => {
    shown.push(reason());
    free();
  };
  await standBy(storage, {
    log: pino({ enabled: false }),
    statusServer: { show },
    signal: undefined,
  });
  return shown;
}

for (const [holder, readOnly] of Object.entries({
  'a node': false,
  'a command that reads it': true,
})) {
  test(`a standby waits for an SQLite file while ${holder} has it open`, () =>
    withTemporaryDirectory(async (directory) => {
      const url = `sqlite:${join(directory, 'store.db')}`;
      assert.equal(await reasonsOfWait(openStorage(url), () => {}), []);
      const first = openStorage(url);
      await first.open();
      await first.close();

      const held = openStorage(url, { readOnly });
      await held.open();
      const reasons = await reasonsOfWait(openStorage(url), () => held.close());
      assert.match(reasons.join(), /^This node is a standby: \S+ is in use by another process$/);
    }));
}

test("a standby waits for a plugin's store by trying to open it", async () => {
  const storage = new MemoryStorageAdapter();
  const { open } = storage;
  storage.open = () => Promise.reject(new StorageError('in_use', 'stop that node first'));

  const reasons = await reasonsOfWait(storage, () => Object.assign(storage, { open }));
  assert.equal(reasons, ['This node is a standby: the store is in use by another node']);
});

test.run();
