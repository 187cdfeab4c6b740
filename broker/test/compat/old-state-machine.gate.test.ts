import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry } from '../../../proto/log/protobuf-types.ts';
import { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import { queueAfterMishaps } from '../jobs/rule-mishaps.ts';
import { importReleased, previousRelease } from './releases.ts';

const { version } = previousRelease;

test(`a replica of ${version} has the same state after each entry of postponing`, async () => {
  const released = await importReleased<{ DataPartitionState: typeof DataPartitionState }>(
    'broker/core/groups/data-partition-state.js',
  );

  for (let seed = 1; seed <= 20; seed++) {
    const old = new released.DataPartitionState();
    const present = new DataPartitionState();
    for (const [offset, bytes] of queueAfterMishaps(seed).rows.entries()) {
      old.apply(offset, Entry.decode(bytes));
      present.apply(offset, Entry.decode(bytes));
      assert.is(present.hash(), old.hash(), `seed ${seed}, entry ${offset}`);
    }
  }
});

test.run();
