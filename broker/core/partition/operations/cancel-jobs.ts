import { Outcome } from '../../../../proto/log/protobuf-types.ts';
import { senderOf, type UniqueIdHolder } from '../../dedup/unique-job-ids.ts';
import type { GroupDispatcher } from '../../dispatch/group-dispatcher.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import type { InputOf } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';
import { settledEntry } from '../settle-entries.ts';

type Cancel = InputOf<'cancel' | 'cancelMany'>;

export const notUnique =
  'cancel needs a queue that was created with dedupUntil: end. Any other queue forgets the dedup id of a waiting job.';
const notOwn =
  'Another user sent the job with this dedup id. Cancelling it needs the admin permission.';
const isRunning =
  'A worker has the job with this dedup id. Cancelling it needs the admin permission, or a queue with sendersCancel.';

/**
 * Builds the predicate for whether a user may cancel a job. `ownFrom` limits the user to their own
 * jobs.
 */
export function ownershipPredicate({ by, ownFrom }: Pick<Cancel, 'by' | 'ownFrom'>) {
  const user = senderOf({ publishedBy: by });
  return ({ sender, offset }: UniqueIdHolder): boolean =>
    ownFrom === undefined || (sender === user && offset >= ownFrom);
}

/** Drops all unfinished jobs with a unique id in one entry. */
export function cancelUniqueJob(leader: LeaderContext, input: InputOf<'cancel'>): void {
  const group = queueOrRefuse(leader, input);
  if (group === undefined) {
    return;
  }

  const holders = group.uniqueJobIds?.holdersOf(input.dedupId) ?? [];
  if (holders.length === 0) {
    confirmNone(leader, input);
    return;
  }

  const dispatcher = leader.dispatcherOf(group);
  if (holders.some(({ offset }) => leader.locks.isUndecided(dispatcher, offset))) {
    leader.locks.defer(input);
    return;
  }

  const areOwn = holders.every(ownershipPredicate(input));
  const mayEndLease = input.ownFrom === undefined || group.definition.sendersCancel;
  const isLeased = holders.some(({ offset }) => dispatcher.leases.has(offset));
  if (!areOwn || (isLeased && !mayEndLease)) {
    leader.dropIfIdle(dispatcher);
    leader.refuse(input.id, 'forbidden', areOwn ? isRunning : notOwn);
    return;
  }

  drop(leader, dispatcher, input, holders);
}

/**
 * Drops the unfinished jobs with any of several unique ids. It skips jobs that an uncommitted entry
 * may change, because busy workers always have some. The reply then says `more`.
 */
export function cancelUniqueJobs(leader: LeaderContext, input: InputOf<'cancelMany'>): void {
  const group = queueOrRefuse(leader, input);
  if (group === undefined) {
    return;
  }

  const holders = [...new Set(input.dedupIds)]
    .flatMap((dedupId) => group.uniqueJobIds?.holdersOf(dedupId) ?? [])
    .filter(({ offset }) => offset < input.below)
    .filter(ownershipPredicate(input));
  if (holders.length === 0) {
    confirmNone(leader, input);
    return;
  }

  const dispatcher = leader.dispatcherOf(group);
  const decided = holders.filter(({ offset }) => !leader.locks.isUndecided(dispatcher, offset));
  if (decided.length === 0) {
    leader.locks.defer(input);
    return;
  }

  drop(leader, dispatcher, input, decided, decided.length < holders.length);
}

function queueOrRefuse(leader: LeaderContext, input: Cancel): DeliveryGroup | undefined {
  const group = leader.liveGroup(input.group);
  if (group === undefined) {
    leader.refuse(input.id, 'queue_not_found');
    return undefined;
  }
  if (!group.definition.dedupUntil) {
    leader.refuse(input.id, 'invalid_options', notUnique);
    return undefined;
  }
  return group;
}

/**
 * Responds that no job was found. A deposed leader may not know the job, so a commit first proves
 * that this one still leads.
 */
function confirmNone(leader: LeaderContext, { id }: Cancel): void {
  const proof = leader.append({ leaderConfirmed: {} });
  leader.afterCommit(id, proof, () => leader.reply(id, { type: 'cancelled', jobs: [] }));
}

function drop(
  leader: LeaderContext,
  dispatcher: GroupDispatcher,
  { id, by }: Cancel,
  holders: readonly UniqueIdHolder[],
  more = false,
): void {
  const { group } = dispatcher;
  const leases = holders.flatMap(({ offset }) => dispatcher.leases.get(offset) ?? []);
  const ended = holders.map((holder) => ({
    ...holder,
    isReturned: !group.isWaitingInOrder(holder.offset),
  }));
  const jobs = holders.map(({ offset }) => ({ offset, wasLeased: dispatcher.leases.has(offset) }));
  const waiting = ended.filter(({ offset }) => !dispatcher.leases.has(offset));

  const last = leader.endUnleased(
    dispatcher,
    waiting,
    settledEntry(group.id, Outcome.DROPPED_DELETED, ended, by),
  );
  leader.endLeasesWith(leases, 'delete', last);

  const reply = { type: 'cancelled', jobs, ...(more && { more }) } as const;
  leader.afterCommit(id, last, () => leader.reply(id, reply));
}
