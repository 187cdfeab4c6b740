import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry } from '../../../proto/log/protobuf-types.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { TimeSlicedReader, TimeSlicer } from '../queries/time-sliced-reader.ts';
import { CauseTally, readErrors } from './count-causes.ts';

test('errors that the limit of bytes leaves unread are estimated, and do not count as gone', async () => {
  const retrying = {
    count: 100,
    at: (index: number) => ({ offset: index + 1, at: index + 1_001 }),
  };
  const rowOf = (offset: number) => {
    const messages = [{ offset: offset - 1_000, error: 'timeout' }];
    return { offset, bytes: Entry.encode({ returned: { messages } }).finish() };
  };
  const storage = {
    readOffsets: async (_partition: number, offsets: number[]) => offsets.slice(0, 5).map(rowOf),
  };
  const reader = new TimeSlicedReader(
    { storage, partition: 1, timeSlicer: new TimeSlicer() } as unknown as QuerySource,
    1,
  );
  const tally = new CauseTally(
    {} as QuerySource,
    { retrying } as unknown as DeliveryGroup,
    'retrying',
    100,
  );
  await readErrors(reader, [tally]);
  const { causes } = tally;
  assert.equal(
    causes.map(({ error, count, isEstimate }) => [error, count, isEstimate]),
    [['timeout', 100, true]],
  );
});

test.run();
