import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry } from '../../../proto/log/protobuf-types.ts';
import { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import { queueAfterMishaps } from '../jobs/rule-mishaps.ts';
import { unpackRelease } from './releases.ts';

test('a replica of 0.9.0 has the same state after each entry of postponing', async () => {
  const { dist } = unpackRelease('e83e3f80');
  const released = await import(join(dist, 'broker/core/groups/data-partition-state.js'));

  for (let seed = 1; seed <= 20; seed++) {
    const old: DataPartitionState = new released.DataPartitionState();
    const present = new DataPartitionState();
    for (const [offset, bytes] of queueAfterMishaps(seed).rows.entries()) {
      old.apply(offset, Entry.decode(bytes));
      present.apply(offset, Entry.decode(bytes));
      assert.is(present.hash(), old.hash(), `seed ${seed}, entry ${offset}`);
    }
  }
});

test.run();
