import type { ErrorCode } from '../../../../proto/error-catalogue.ts';
import { limits } from '../../../../proto/limits.ts';
import type { IEntry } from '../../../../proto/log/protobuf-types.ts';
import {
  expiryErrorOf,
  isSqsConsumer,
} from '../../../../proto/shared/diagnosis/sqs-worker-text.ts';
import { shownDueTime } from '../../../../proto/shared/merge-postpone-rules.ts';
import { backoffMs } from '../../backoff.ts';
import type { GroupDispatcher } from '../../dispatch/group-dispatcher.ts';
import type { Lease, LeaseHolder } from '../../dispatch/leases/lease.ts';
import { isSameLease } from '../../dispatch/leases/lease-nonce.ts';
import { orderedBackoffMs, retryBackoffMs } from '../../dispatch/retry-backoff.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { takenBackReason } from '../../groups/taken-back-messages.ts';
import { isFailedAttempt } from '../diagnosis/traffic-stats.ts';
import { runDispatcher } from '../dispatch-runner.ts';
import type {
  InputOf,
  SettleAction,
  SettleItem,
  SettleOutcome,
  TakeBackOutcome,
} from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';
import { LeaderPart } from '../leader-part.ts';
import { AckCollector, deadEntry, type FailedLease, returnedEntry } from '../settle-entries.ts';
import { mustListJob, readKeptJobs } from './list-kept-jobs.ts';
import { refuseStaleLease } from './refuse-stale-lease.ts';
import { resumeLeases } from './resume-expired-leases.ts';

type ActionOf<K extends SettleAction['kind']> = Extract<SettleAction, { readonly kind: K }>;

/**
 * The redelivery delay after a message's second temporary nack in a row. Each further one doubles
 * it.
 */
const temporaryNackDelayMs = 1_000;
const temporaryNackDelayMsMax = 60_000;

/** The last free space is kept for plain acks, which are small. */
const noSpaceForResult = {
  refused: 'storage_full',
  detail: 'The disk of the node is too full for results. Free some space, or ack without a result.',
} as const;
const hasResult = ({ action }: SettleItem) => action.kind === 'ack' && action.result !== undefined;

/**
 * Acks, nacks, rejects, extends or releases leases. Appends one entry per kind of outcome, or more
 * for large results.
 */
export function settleLeases(
  leader: LeaderContext,
  input: InputOf<'settle'>,
  isDiskFull: boolean,
): void {
  const { id, group: groupId, items, by } = input;
  const group = leader.liveGroup(groupId);
  if (group === undefined) {
    leader.refuse(id, 'queue_not_found');
    return;
  }

  const dispatcher = leader.dispatcherOf(group);
  if (readMissingJobs(leader, dispatcher, input, isDiskFull)) {
    return;
  }
  leader.attempts.recordLateAcks(groupId, items, leader.now);
  if (input.late && resumeLeases(leader, dispatcher, input)) {
    return;
  }

  const timings = leader.timings.open(groupId);
  const acked = new AckCollector();
  const failed: FailedLease[] = [];
  // The reply waits for the entries from `first` to `last`. If `last` stays -1, there are none.
  let first = leader.log.logEnd;
  let last = -1;
  const outcomes = items.map((item): SettleOutcome => {
    const lease = findLease(item, dispatcher);
    if (lease === undefined) {
      return refuseStaleLease(leader, dispatcher, item);
    }
    if (leader.locks.isHandingOver && needsNoEntry(item)) {
      return { refused: 'partition_unavailable' };
    }
    if (lease.settling === undefined && isDiskFull && hasResult(item)) {
      return noSpaceForResult;
    }

    if (lease.settling === undefined) {
      timings.recordContact(lease, leader.now);
      if (!needsNoEntry(item)) {
        timings.finished(lease, item.action.kind === 'ack', leader.now);
        timeMatch(leader, dispatcher, lease);
      }
      return act(leader, item, lease, dispatcher, acked, failed);
    }

    if (lease.settling.action !== item.action.kind) {
      return actOnEnding(leader, item, lease, dispatcher);
    }
    // A repeated settlement waits for the entry of the first one.
    first = Math.min(first, lease.settling.entryOffset);
    last = Math.max(last, lease.settling.entryOffset);
    return outcomeOf(item.action, lease, group);
  });

  const lastAppended = appendEndings(leader, group, acked, failed, by);
  last = Math.max(last, lastAppended);
  if (input.mayWait && !dependsOnAcks(leader, dispatcher)) {
    leader.allowWait(lastAppended);
  }
  runDispatcher(leader, dispatcher);
  leader.dropIfIdle(dispatcher);

  if (last < leader.log.highWatermark) {
    leader.reply(id, { type: 'settled', outcomes });
    return;
  }

  const refused = (code: ErrorCode) =>
    outcomes.map((one, index) =>
      'refused' in one || needsNoEntry(items[index]!) ? one : { refused: code },
    );
  // Waiting responses would pile up, one for each retry. The entries count when the store is back.
  if (input.isStoreAway) {
    leader.reply(id, { type: 'settled', outcomes: refused('outcome_unknown') });
    return;
  }
  leader.pending.respond({
    id,
    first,
    last,
    committed: () => ({ type: 'settled', outcomes }),
    refused: (code) => ({ type: 'settled', outcomes: refused(code) }),
  });
}

/**
 * Reads the facts that the acks of a request lack (list-kept-jobs.ts), and then handles the request
 * once more. Returns whether it must wait for that.
 */
function readMissingJobs(
  leader: LeaderContext,
  dispatcher: GroupDispatcher,
  input: InputOf<'settle'>,
  isDiskFull: boolean,
): boolean {
  const lacking: Lease[] = [];
  for (const item of input.items) {
    const isListed =
      item.action.kind === 'ack' &&
      mustListJob(leader, dispatcher.group, item.claim?.offset ?? -1, hasResult(item));
    const lease = isListed ? findLease(item, dispatcher) : undefined;
    if (lease !== undefined && lease.job === undefined && lease.settling === undefined) {
      lacking.push(lease);
    }
  }
  if (lacking.length === 0) {
    return false;
  }

  const offsets = lacking.map(({ offset }) => offset);
  readKeptJobs(leader, input, offsets, (jobAt) => {
    for (const lease of lacking) {
      lease.job = jobAt(lease.offset);
    }
    settleLeases(leader, input, isDiskFull);
  });
  return true;
}

/**
 * Whether the next delivery or send of a group can depend on the commit of an ack.
 * The limits of its backlog cannot, because they count uncommitted acks.
 */
function dependsOnAcks({ gates }: LeaderContext, { group, leases }: GroupDispatcher): boolean {
  const { maxLeased, dedupUntil } = group.definition;
  const limitsLeases = maxLeased !== undefined || leases.size >= limits.leasedMax / 2;
  const limitsDelivery = limitsLeases || group.index !== undefined || gates.has(group.id);
  return limitsDelivery || Boolean(dedupUntil);
}

/** Finds the lease for a token. */
function findLease({ claim }: SettleItem, { group, leases }: GroupDispatcher): Lease | undefined {
  const known = claim?.group === group.id ? leases.get(claim.offset) : undefined;
  return known && isSameLease(known, claim!) ? known : undefined;
}

/** Handles an action on a lease that another action is ending, with an uncommitted entry. */
function actOnEnding(
  leader: LeaderContext,
  item: SettleItem,
  lease: Lease,
  dispatcher: GroupDispatcher,
): SettleOutcome {
  // A revoked lease is valid until the commit. Only then can its holder learn the reason.
  if (lease.settling!.isStillRunning && item.action.kind === 'extend') {
    return extend(leader, lease, item.action);
  }

  lease.settling!.isStillRunning &&= false;
  return refuseStaleLease(leader, dispatcher, item);
}

/** Applies an action to a lease. Acks and failures are collected for `appendEndings`. */
function act(
  leader: LeaderContext,
  { action }: SettleItem,
  lease: Lease,
  dispatcher: GroupDispatcher,
  acked: AckCollector,
  failed: FailedLease[],
): SettleOutcome {
  if (action.kind === 'extend') {
    return extend(leader, lease, action);
  }
  if (action.kind === 'release') {
    release(leader, lease, dispatcher);
    return { outcome: 'released' };
  }

  leader.leaseDeadlines.remove(lease, lease.deadline);
  // Marked before the entry is appended, so that a second mention in the same request sees it.
  lease.settling = { action: action.kind, entryOffset: leader.log.logEnd };
  if (action.kind === 'nack' && action.temporary) {
    return nackTemporarily(leader, dispatcher, lease, action, failed);
  }

  leader.failureStreaks.forget(lease);
  if (action.kind === 'ack') {
    const { result } = action;
    const isListed = mustListJob(leader, dispatcher.group, lease.offset, result !== undefined);
    acked.add(lease, result, isListed ? lease.job : undefined);
  } else if (action.kind === 'reject') {
    failed.push({ lease, dueAt: 0, reason: 'rejected', error: action.reason });
  } else {
    const dueAt =
      action.delayMs > 0
        ? leader.delayStart + action.delayMs
        : retryTime(leader, lease, dispatcher.group);
    failed.push({ lease, dueAt, reason: 'nacked', error: action.error });
  }
  return outcomeOf(action, lease, dispatcher.group);
}

/**
 * When a failed message is ready again according to the retry options, in ms since 1970. 0 means at
 * once.
 */
function retryTime(
  { delayStart }: LeaderContext,
  lease: Lease,
  { definition, index }: DeliveryGroup,
): number {
  const backoffDelayMs =
    retryBackoffMs(definition, index?.get(lease.offset)?.retry, lease) ||
    orderedBackoffMs(definition, lease);
  return backoffDelayMs > 0 ? delayStart + backoffDelayMs : 0;
}

/** Ends a lease and makes its message deliverable again, without counting a delivery attempt. */
function release(leader: LeaderContext, lease: Lease, dispatcher: GroupDispatcher): void {
  leader.leaseDeadlines.remove(lease, lease.deadline);
  dispatcher.release(lease);
  leader.limited.putBack(lease);
  leader.dropIfReplaced(dispatcher, lease.offset);
  leader.checkHeadAt(dispatcher.group, leader.now);
}

/** The distinct users and service tokens that have leases, for each group. */
export function leaseHoldersOf({ dispatchers }: LeaderContext): LeaseHolder[] {
  const holders = new Map<string, LeaseHolder>();
  for (const { leases } of dispatchers.values()) {
    for (const { group, user, token } of leases.values()) {
      holders.set(`${group} ${user} ${token ?? ''}`, { group, user, token });
    }
  }
  return [...holders.values()];
}

/**
 * Releases the leases of a holder who lost the permission to settle them, and ends that holder's
 * long polls.
 */
export function endLeases(
  leader: LeaderContext,
  { group, user, token, hasOtherToken }: InputOf<'endLeases'>,
): void {
  const dispatcher = leader.dispatchers.get(group);
  // During a hand-over, the next leader checks these leases.
  if (dispatcher === undefined || leader.locks.isHandingOver) {
    return;
  }

  // The holder may wait through a node that does not know of the change yet, and would get the
  // released messages.
  for (const waiter of dispatcher.waiters.values()) {
    if (waiter.user !== user || waiter.token !== token) {
      continue;
    }
    dispatcher.waiters.delete(waiter.id);
    leader.endReceive(waiter, { grants: [] });
  }

  for (const lease of [...dispatcher.leases.values()]) {
    const isTheirs = lease.user === user && lease.token === token && lease.settling === undefined;
    if (isTheirs && hasOtherToken && lease.outlivesNode) {
      awaitOtherToken(leader, lease);
    } else if (isTheirs) {
      release(leader, lease, dispatcher);
    }
  }

  runDispatcher(leader, dispatcher);
  leader.dropIfIdle(dispatcher);
}

/**
 * Gives a worker some time to go on with its next token. If it does not, the lease ends as a
 * release.
 */
function awaitOtherToken(leader: LeaderContext, lease: Lease): void {
  leader.leaseDeadlines.remove(lease, lease.deadline);
  lease.awaitsToken = true;
  lease.deadline = Math.min(lease.deadline, leader.now + limits.tokenHandOverMs);
  leader.leaseDeadlines.add(lease, lease.deadline);
}

/**
 * Ends a lease for the group's owner, as a failed attempt. Nothing remembers the lease for a late
 * ack.
 */
export function takeBackLease(
  leader: LeaderContext,
  { id, group: groupId, offset, attempt, by }: InputOf<'takeBack'>,
): void {
  const group = leader.liveGroup(groupId);
  if (group === undefined) {
    leader.refuse(id, 'queue_not_found');
    return;
  }

  const lease = leader.dispatchers.get(groupId)?.leases.get(offset);
  if (lease === undefined || lease.settling !== undefined) {
    leader.refuse(id, 'not_leased');
    return;
  }
  if (attempt !== undefined && attempt !== lease.attempt) {
    const detail = `Attempt ${attempt} is not running: attempt ${lease.attempt} is.`;
    leader.refuse(id, 'not_leased', detail);
    return;
  }
  const notEnded = group.takeBackOutcome.filter((one) => group.isRetained(one.offset ?? 0));
  if (notEnded.length >= limits.takenBackMax) {
    const detail = `${limits.takenBackMax} messages were taken back and have not ended. Stop the worker instead.`;
    leader.refuse(id, 'limit_reached', detail);
    return;
  }

  leader.leaseDeadlines.remove(lease, lease.deadline);
  lease.settling = { action: 'takeBack', entryOffset: leader.log.logEnd };
  leader.failureStreaks.forget(lease);
  const failed = {
    lease,
    dueAt: retryTime(leader, lease, group),
    reason: takenBackReason,
    error: '',
  } as const;
  const last = appendEndings(leader, group, new AckCollector(), [failed], by);

  leader.afterCommit(id, last, () => {
    // The same commit may have deleted the group. No entry about it may follow.
    if (leader.liveGroup(groupId) === undefined) {
      leader.refuse(id, 'queue_not_found');
    } else {
      respondToTakeBack(leader, id, group, lease);
    }
  });
}

/**
 * Responds to a committed take-back with the state of its message, after any entry that ends the
 * message at once.
 */
function respondToTakeBack(
  leader: LeaderContext,
  id: number,
  group: DeliveryGroup,
  lease: Lease,
): void {
  const { offset, consumer, attempt, publishedAt = leader.now } = lease;
  const dispatcher = leader.dispatcherOf(group);
  const isFree =
    group.attemptsOfLive(offset) !== undefined &&
    !dispatcher.isTaken(offset) &&
    !leader.locks.isLocked(group.id);
  if (isFree && group.deadlineOf(offset, publishedAt) <= leader.earliest) {
    leader.expire(dispatcher, [{ offset, from: offset, size: lease.size, isReturned: true }]);
  }

  const respond = () =>
    leader.reply(id, { type: 'takenBack', consumer, attempt, ...stateAfterFailure(group, offset) });
  const respondAfterEnd = () => {
    if (dispatcher.ending.has(offset)) {
      leader.afterCommit(id, leader.log.logEnd - 1, respond);
    } else {
      respond();
    }
  };

  // A queue that is over its limit drops messages only after this step, and perhaps this one.
  if (leader.limited.get(group.id)?.isOver) {
    const entryOffset = leader.append({ leaderConfirmed: {} });
    leader.afterCommit(id, entryOffset, respondAfterEnd);
  } else {
    respondAfterEnd();
  }
}

function stateAfterFailure(
  group: DeliveryGroup,
  offset: number,
): Pick<TakeBackOutcome, 'state' | 'dueAt'> {
  // The drop of a job with a replacement may still wait for another operation on the queue.
  if (group.uniqueJobIds?.successorOf(offset) !== undefined) {
    return { state: 'dropped' };
  }

  const state = group.stateOf(offset);
  if (state === 'scheduled') {
    const dueAt = shownDueTime(group.scheduled.get(offset)!.at);
    return dueAt === undefined ? { state } : { state, dueAt };
  }
  // Another consumer may have been quick.
  return { state: state === 'waiting' || state === 'acked' ? 'ready' : state };
}

/**
 * Handles a temporary nack. The message returns at once the first time, then after a delay that
 * doubles.
 */
function nackTemporarily(
  leader: LeaderContext,
  { group, leases }: GroupDispatcher,
  lease: Lease,
  { delayMs, error, hold }: ActionOf<'nack'>,
  failed: FailedLease[],
): SettleOutcome {
  const { holds } = leader.rateLimits;
  // An attempt before the time that the worker has asked for must not double the next delay.
  const times = holds.isEarly(group, lease) ? 1 : leader.failureStreaks.add(lease, 'temporaryNack');
  const backoffDelayMs =
    times === 1 ? 0 : backoffMs(temporaryNackDelayMs, times - 2, temporaryNackDelayMsMax);
  const longerMs = Math.max(backoffDelayMs, delayMs);
  const dueAt = longerMs > 0 ? leader.delayStart + longerMs : 0;

  failed.push({ lease, dueAt, reason: 'nacked', error, isFree: true });
  const request = hold && { scope: hold, delayMs, running: leases.size };
  const held = request && holds.add(group, lease, request, leader.now);
  return { outcome: 'returned', ...(longerMs > 0 && { delayMs: longerMs }), ...held };
}

function extend(
  leader: LeaderContext,
  lease: Lease,
  { leaseMs, progress }: ActionOf<'extend'>,
): SettleOutcome {
  if (progress) {
    lease.progress = progress;
  }

  leader.leaseDeadlines.remove(lease, lease.deadline);
  if (leaseMs > 0) {
    lease.deadline = leader.now + leaseMs;
  }
  if (leaseMs > 0 && lease.awaitsToken) {
    Object.assign(lease, { awaitsToken: false, token: undefined });
  }
  if (isSqsConsumer(lease.consumer)) {
    lease.hiddenMs = leaseMs;
  }
  if (lease.settling === undefined) {
    leader.leaseDeadlines.add(lease, lease.deadline);
  }

  return { outcome: 'extended', leaseUntil: lease.deadline };
}

/**
 * Appends the entries that ack, requeue or dead-letter leased messages. Returns the last offset, or
 * -1 if none.
 */
function appendEndings(
  leader: LeaderContext,
  group: DeliveryGroup,
  acked: AckCollector,
  failed: readonly FailedLease[],
  by: string,
): number {
  const dead = failed.filter((item) => isDead(item, group));
  const returned = failed.filter((item) => !isDead(item, group));

  let last = -1;
  const end = (entry: IEntry, leases: readonly Lease[]) => {
    last = leader.append(entry);
    for (const lease of leases) {
      lease.settling = { action: lease.settling!.action, entryOffset: last };
    }
    leader.removeLeasesOnCommit(leases, last);
  };

  for (const { entry, leases } of acked.entries(group.id, by)) {
    end(entry, leases);
    leader.attempts.addAcks(group.id, leases, leader.now);
  }

  for (const item of failed) {
    const { lease, error, reason } = item;
    leader.rateLimits.holds.forgetEarlierNacks(group, lease);
    const hold = leader.rateLimits.holds.askedBy(group, lease.offset);
    leader.heldJobs.recordFailure(group, item, hold, leader.now);
    if (hold === undefined && isFailedAttempt({ reason, error, attempts: lease.attempt })) {
      leader.attempts.addFailure(lease, error || reason, leader.now, isDead(item, group));
    }
  }
  const leasesOf = (items: readonly FailedLease[]) => items.map(({ lease }) => lease);
  if (returned.length > 0) {
    end(returnedEntry(group.id, returned, by), leasesOf(returned));
  }
  if (dead.length > 0) {
    leader.evictDeadLetters(group, dead.length, by);
    end(deadEntry(group.id, dead, by), leasesOf(dead));
  }
  return last;
}

/** Ends the leases that ran out. Each counts as a failed attempt, unless it was cancelled. */
export class LeaseExpiry extends LeaderPart {
  override readonly isBackground = true;

  override get next(): number {
    return this.leader.leaseDeadlines.next;
  }

  override clockSet(byMs: number): void {
    const { leaseDeadlines, dispatchers } = this.leader;
    const running = leaseDeadlines.takeAll();
    for (const { leases } of dispatchers.values()) {
      for (const lease of leases.ofRunning()) {
        lease.deadline += byMs;
      }
    }
    for (const lease of running) {
      leaseDeadlines.add(lease, lease.deadline);
    }
  }

  override tick(): void {
    const { leader } = this;
    const { leaseDeadlines, now } = leader;
    if (leaseDeadlines.next > now || leader.sliceBudget <= 0) {
      return;
    }

    const due = leaseDeadlines.takeDue(now, leader.sliceBudget);
    const byGroup = Map.groupBy(due, (lease) => lease.group);
    for (const [id, leases] of byGroup) {
      const dispatcher = leader.dispatchers.get(id);
      const freed = leases.filter((one) => dispatcher?.freeSlot(one));
      if (leader.liveGroup(id) === undefined || dispatcher === undefined) {
        continue;
      }
      const running = leases.filter(
        (one) => one.settling === undefined && dispatcher.leases.get(one.offset) === one,
      );
      expire(leader, dispatcher, running);

      if (freed.length > 0) {
        runDispatcher(leader, dispatcher);
        leader.dropIfIdle(dispatcher);
      }
    }
  }
}

function expire(
  leader: LeaderContext,
  dispatcher: GroupDispatcher,
  leases: readonly Lease[],
): void {
  const { group } = dispatcher;
  const failed: FailedLease[] = [];
  for (const lease of leases) {
    if (lease.awaitsToken && !leader.locks.isHandingOver) {
      release(leader, lease, dispatcher);
      continue;
    }

    lease.settling = { action: 'expire', entryOffset: leader.log.logEnd };
    // The lease is remembered for a late ack, outside the memory budget.
    lease.progress &&= undefined;
    leader.failureStreaks.add(lease, 'lost', { lease, at: leader.log.logEnd });
    const error = expiryErrorOf(lease.consumer);
    failed.push({ lease, dueAt: retryTime(leader, lease, group), reason: 'lease_expired', error });
  }

  const last = appendEndings(leader, group, new AckCollector(), failed, '');
  if (last >= 0) {
    leader.spendBudget(failed.length, last);
  }
  if (failed.length < leases.length) {
    runDispatcher(leader, dispatcher);
  }
}

function outcomeOf(action: SettleAction, lease: Lease, group: DeliveryGroup): SettleOutcome {
  if (action.kind === 'ack') {
    return { outcome: 'acked' };
  }
  const reason = action.kind === 'reject' ? 'rejected' : 'nacked';
  const isFree = action.kind === 'nack' && action.temporary === true;
  return { outcome: isDead({ lease, reason, isFree }, group) ? 'dead' : 'returned' };
}

function isDead(
  { lease, reason, isFree }: Omit<FailedLease, 'dueAt' | 'error'>,
  group: DeliveryGroup,
): boolean {
  if (isFree) {
    return false;
  }
  return (
    reason === 'rejected' ||
    lease.attempt >= group.maxAttemptsOf(lease.offset, lease.ignoresMaxAttempts)
  );
}

/**
 * Whether the action is an extend or a release. These write no log entry, so a failed commit cannot
 * undo them, and a planned leader change would lose them.
 */
function needsNoEntry({ action }: SettleItem): boolean {
  return action.kind === 'extend' || action.kind === 'release';
}

/** Measures the run time of a finished attempt, if its message is the match of a rule. */
function timeMatch({ gates, now }: LeaderContext, { leases }: GroupDispatcher, lease: Lease): void {
  if (leases.matches.has(lease.offset) && lease.grantedAt !== undefined) {
    gates.get(lease.group)?.throughput.matchRunMs.add(Math.max(0, now - lease.grantedAt));
  }
}
