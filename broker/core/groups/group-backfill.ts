import type { IFilled } from '../../../proto/log/protobuf-types.ts';
import { assert } from '../assert.ts';
import type { DeliveryGroup } from './delivery-group.ts';
import type { OffsetIndex } from './offset-index.ts';
import type { OrderIndexes } from './order/order-index.ts';

interface Indexes {
  readonly offsetIndex: OffsetIndex;
  readonly orderIndexes: OrderIndexes;
}

/** Applies one step of a backfill, which gives a new subscription its earlier messages. */
export function applyBackfill(
  { offsetIndex, orderIndexes }: Indexes,
  group: DeliveryGroup,
  { messages, until, done }: IFilled,
  entryOffset: number,
): void {
  assert(group.fillFrom !== undefined, `subscription ${group.id} is filled already`);

  for (const message of messages ?? []) {
    const { size, dueAt, publishedAt } = message;
    const filled = message.offset ?? 0;
    group.start = Math.min(group.start, filled);
    offsetIndex.add(group.id, group.nextMatchFrom, filled);
    orderIndexes.add(group, message, group.nextMatchFrom);
    group.accept(filled, size ?? 0, dueAt ?? 0, message, publishedAt ?? 0);
  }

  group.fillFrom = done ? undefined : (until ?? 0);
  if (done) {
    group.start = Math.min(group.start, entryOffset + 1);
  }
}
