// A correction is a send whose entry also drops a waiting message or a dead letter. The router
// names that original in `replaces`, and gives its publish time as `ttlFrom`. Like a deletion, a
// correction locks its queue until it is committed.
import type { IMessage } from '../../../../proto/log/protobuf-types.ts';
import type { PublishMessage, RefusedOutcome } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';

const gone = (fact: string): RefusedOutcome => ({
  refused: 'message_gone',
  detail: `The message ${fact}. Nothing was sent.`,
});

/**
 * Whether a request has a correction that must wait for an uncommitted entry about its queue or its
 * original.
 */
export function mustCorrectLater(
  { dispatchers, locks }: LeaderContext,
  messages: readonly PublishMessage[],
): boolean {
  // A correction is the only message of its request.
  const { stream, replaces } = messages[0]?.message ?? {};
  const dispatcher = replaces ? dispatchers.get(stream ?? 0) : undefined;
  if (dispatcher === undefined) {
    return false;
  }
  return locks.isUndecided(dispatcher, replaces!.offset ?? 0);
}

/**
 * Completes a correction with the state of its original, or refuses it. It inherits a waiting
 * original's lifetime.
 */
export function decideCorrection(
  leader: LeaderContext,
  item: PublishMessage,
): PublishMessage | RefusedOutcome {
  const { message } = item;
  const queue = leader.liveGroup(message.stream ?? 0);
  if (queue === undefined) {
    return { refused: 'queue_not_found' };
  }
  const offset = message.replaces!.offset ?? 0;
  if (!queue.isRetained(offset)) {
    return gone('has ended, or was corrected already');
  }
  if (leader.dispatchers.get(queue.id)?.leases.has(offset)) {
    return gone('is leased, and a worker runs it');
  }
  const wasDead = queue.dead.has(offset);
  const replaces = { ...message.replaces, wasDead };
  if (wasDead || item.ttlMs) {
    return { ...item, message: { ...message, replaces, ttlFrom: null } };
  }
  const publishedAt = message.ttlFrom ?? 0;
  if (queue.deadlineOf(offset, publishedAt) <= leader.earliest) {
    return gone('has expired');
  }
  const { expiresAt, ttlFrom = null } = queue.expiries.inheritedFrom(offset, publishedAt);
  return {
    ...item,
    message: { ...message, replaces, ttlFrom },
    ttlMs: expiresAt && expiresAt - leader.now,
  };
}

/**
 * Keeps deliveries and other operations away from the original until the correction's entry is
 * decided.
 */
export function lockOriginal(
  leader: LeaderContext,
  { stream, replaces }: IMessage,
  entryOffset: number,
): void {
  const dispatcher = leader.dispatcherOf(leader.state.groups.get(stream ?? 0)!);
  leader.locks.lockUntil(entryOffset, dispatcher, { deletes: replaces!.offset ?? 0 });
}
