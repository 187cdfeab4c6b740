// The messages in the rows that a dispatcher has read, for delivery or for an expiry check.
import { Entry } from '../../../proto/log/log-messages.ts';
import { assert, fail } from '../assert.ts';
import type { Choice } from '../groups/delivery-order.ts';
import { messageSize } from '../groups/group-fold.ts';
import type { Taken } from './grant-lease.ts';
import type { DispatchHost, GroupDispatcher, ReadRow } from './group-dispatcher.ts';

/**
 * Pairs picked messages with the log entries read for them. `unread` has those beyond the read's
 * byte limit.
 */
export function pairWithRows(
  dispatcher: GroupDispatcher,
  picked: readonly Choice[],
  rows: readonly ReadRow[],
  host: DispatchHost,
) {
  const { group } = dispatcher;
  const taken: Taken[] = [];
  const unread: Choice[] = [];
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
      host.forgetPhantom(dispatcher, candidate.offset);
    } else {
      fail(`row ${candidate.offset} is no message of group ${group.id}`);
    }
  }
  return { taken, unread };
}

/** Expires the overdue messages and returns the others. */
export function endOverdue(
  dispatcher: GroupDispatcher,
  taken: readonly Taken[],
  host: DispatchHost,
): readonly Taken[] {
  const { group } = dispatcher;
  const neverExpires = group.definition.ttlMs === 0 && group.expiries.isEmpty;
  if (neverExpires || host.locks.isLocked(group.id)) {
    return taken;
  }
  const { earliest } = host;
  const isOver = (one: Taken) =>
    group.deadlineOf(one.candidate.offset, one.publishedAt) <= earliest;
  const overdue = taken.filter(isOver);
  if (overdue.length === 0) {
    return taken;
  }
  const messages = overdue.map(({ candidate: { offset, from }, message }) => {
    const isReturned = group.returned.has(offset) || group.scheduled.has(offset);
    return { offset, from, size: messageSize(message), isReturned };
  });
  host.expire(dispatcher, messages);
  return taken.filter((one) => !isOver(one));
}
