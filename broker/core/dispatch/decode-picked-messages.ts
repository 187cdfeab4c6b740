// The messages in the rows that a dispatcher has read, for delivery or for an expiry check.
import { Entry } from '../../../proto/log/protobuf-types.ts';
import { assert, fail } from '../assert.ts';
import { messageSize } from '../groups/data-partition-state.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { ChosenMessage } from '../groups/order/delivery-lane.ts';
import type { PickedMessage } from './leases/grant-lease.ts';
import type { EndingMessage } from './leases/lease.ts';

export interface ReadRow {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/**
 * Pairs picked messages with the log entries read for them. `unread` has those beyond the read's
 * byte limit, and `phantoms` the requeued offsets that hold no message of the group.
 */
export function decodePickedMessages(
  group: DeliveryGroup,
  picked: readonly ChosenMessage[],
  rows: readonly ReadRow[],
) {
  const taken: PickedMessage[] = [];
  const unread: ChosenMessage[] = [];
  const phantoms: number[] = [];
  const readUntil = rows.at(-1)?.offset ?? Number.POSITIVE_INFINITY;
  let byOffset: Map<number, ReadRow> | undefined;
  for (const candidate of picked) {
    let row = rows[taken.length];
    if (row?.offset !== candidate.offset) {
      byOffset ??= new Map(rows.map((one) => [one.offset, one]));
      row = byOffset.get(candidate.offset);
    }
    if (row === undefined) {
      assert(
        candidate.offset > readUntil,
        `message ${candidate.offset} of group ${group.id} has no row`,
      );
      unread.push(candidate);
      continue;
    }
    const { message, timestamp } = Entry.decode(row.bytes);
    const isOurs = message && (group.isSubscription || message.stream === group.id);
    if (isOurs) {
      taken.push({ candidate, message, publishedAt: timestamp });
    } else if (group.returned.has(candidate.offset)) {
      phantoms.push(candidate.offset);
    } else {
      fail(`row ${candidate.offset} is no message of group ${group.id}`);
    }
  }
  return { taken, unread, phantoms };
}

/** The messages whose time to live was over at `earliest`. */
export function expiredAmong(
  group: DeliveryGroup,
  taken: readonly PickedMessage[],
  earliest: number,
): EndingMessage[] {
  const expired = taken.filter(
    ({ candidate, publishedAt }) => group.deadlineOf(candidate.offset, publishedAt) <= earliest,
  );
  return expired.map(({ candidate: { offset, from }, message }) => {
    const isReturned = group.returned.has(offset) || group.scheduled.has(offset);
    return { offset, from, size: messageSize(message), isReturned };
  });
}
