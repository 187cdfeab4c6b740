import { cpSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { StorageError } from '../storage-adapter.ts';
import { withStore } from '../test/with-store.ts';

test('small commits do not make the write-ahead log grow, and survive a crash in its zeros', () =>
  withTemporaryDirectory(async (directory) => {
    const path = join(directory, 'live/store.db');
    const entry = new Uint8Array(100).fill(7);
    const batch = {
      partition: 1,
      leaderEpoch: 1,
      entries: [entry],
      streams: [1],
      crcs: [crc32(entry)],
    };
    await withStore(`sqlite:${path}`, async (store) => {
      const sizes: number[] = [];
      for (let baseOffset = 0; baseOffset < 150; baseOffset++) {
        await store.append([{ ...batch, baseOffset }]);
        // The writer thread adds the zeros after its response. It refuses this gap only when they
        // are complete.
        const gap = await store
          .append([{ ...batch, baseOffset: baseOffset + 2 }])
          .catch((error) => error);
        assert.instance(gap, StorageError);
        sizes.push(statSync(`${path}-wal`).size);
      }
      assert.ok(new Set(sizes.slice(-70)).size <= 2, `sizes: ${sizes.slice(-70)}`);
      cpSync(join(directory, 'live'), join(directory, 'crashed'), { recursive: true });
    });
    await withStore(`sqlite:${join(directory, 'crashed/store.db')}`, async (recovered) => {
      assert.is((await recovered.readState(1))?.end, 150);
    });
  }));

test.run();
