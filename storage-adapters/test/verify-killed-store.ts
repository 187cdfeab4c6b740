import * as assert from 'uvu/assert';
import { plainRows, sampleRows, unlimited } from '../conformance/sample-rows.ts';
import { OpenStore } from '../conformance/suite-harness.ts';
import { openStorage } from '../open-storage.ts';
import { keepsRow, partitions, rowSize, rowsPerBatch, stateOf } from './killed-store.ts';

export async function withStore<T>(
  url: string,
  body: (store: OpenStore) => Promise<T>,
): Promise<T> {
  const store = await OpenStore.on({ createAdapter: () => openStorage(url) });
  try {
    return await body(store);
  } finally {
    await store.adapter.close();
  }
}

/**
 * Checks a store after `write-until-killed.ts` was killed: whole batches, exact rows, and a
 * consistent checkpoint in every partition. Returns the end of the logs.
 */
export async function verifyKilledStore(store: OpenStore, confirmed: number): Promise<number> {
  const { end } = store.state(1);
  assert.ok(end >= confirmed, `${confirmed} was confirmed, the log ends at ${end}`);
  assert.is(end % rowsPerBatch, 0, 'a batch is there whole or not at all');
  for (const partition of partitions) {
    const state = store.state(partition);
    assert.is(state.end, end, 'an append is there in all its partitions or in none');
    const expected = sampleRows({ partition, from: 0, count: end, size: rowSize });
    const rows = plainRows(await store.adapter.read(partition, 0, 1e9, unlimited));
    assert.equal(
      rows.map(({ offset }) => offset),
      expected
        .map(({ offset }) => offset)
        .filter((offset) => offset >= state.floor || keepsRow(offset)),
    );
    assert.ok(
      rows.every(({ offset, bytes }) => Buffer.from(bytes).equals(expected[offset]!.bytes)),
    );
    await verifyCheckpoint(store, partition);
  }
  return end;
}

async function verifyCheckpoint({ adapter }: OpenStore, partition: number): Promise<void> {
  const checkpoint = await adapter.loadCheckpoint(partition, 'newest');
  if (checkpoint === undefined) {
    return;
  }
  const { offset, header, parts } = checkpoint;
  assert.equal(new Uint8Array(header), stateOf(offset));
  assert.equal(
    parts.map(({ group, state }) => [group, new Uint8Array(state)]),
    [1, 2, 3].map((group) => [group, stateOf(offset)]),
  );
}
