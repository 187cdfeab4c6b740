// The states of a queue's jobs as the manual describes them, beside a real leader. A verb's rule
// says what must happen at once. Timers may fire a little late, and a full queue chooses its
// victims, so `compare` takes such changes from the leader, but only where a rule allows them.

import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../../proto/options.ts';
import type { LeaseGrant } from '../../core/dispatch/leases/lease.ts';
import type { GroupOptions as LoggedOptions } from '../../core/groups/group-options.ts';
import { OneQueueLeader } from '../../core/partition/test/one-queue-leader.ts';
import { isStaged, postponedAt } from '../../core/postpone/postponed-state-lookups.ts';
import { toGroupOptions } from '../../router/groups/group-options.ts';
import type { Random } from '../simulation/random.ts';
import { KeyRateModel } from './key-rate-model.ts';

export type JobState = 'ready' | 'scheduled' | 'leased' | 'dead' | 'acked' | 'expired' | 'dropped';

/** The options of a message that stay with its job. */
export interface JobOptions {
  readonly dedupId: string;
  readonly key: string;
  readonly maxAttempts?: number | undefined;
  readonly retryDelayMs?: number | undefined;
  readonly maxDelayMs?: number | undefined;
}

export interface Rule {
  readonly key: string;
  readonly until: number;
  readonly hasRate: boolean;
  readonly whenIdle: boolean;
  readonly maxLeased: number | undefined;
}

export interface Job extends JobOptions {
  readonly offset: number;
  readonly owner: string;
  readonly size: number;
  readonly sentAt: number;
  state: JobState;
  holdsId: boolean;
  attempts: number;
  dueAt: number;
  /** When the queue's time to live began for the job. */
  ttlFrom: number;
  /** The end of the job's own time to live. */
  expiresAt: number;
  diedAt: number;
  /** The end of its latest failed attempt. */
  failedAt?: number;
  grant?: LeaseGrant;
  isPostponed?: boolean;
  /** The rule of postponement under which the job has had its wait. A failure ends that. */
  waitedUnder?: Rule | undefined;
  /** The rule that has postponed the job last. */
  rule?: Rule | undefined;
  /** Whether this postponed job has blocked one that can expire, even if that one is gone now. */
  hasBlockedExpiring?: boolean;
}

interface KeptId extends Pick<Job, 'offset' | 'owner'> {
  readonly ackedAt: number;
}

/** The age limit of the history. */
const historyMs = 9_000;
/** How late a timer may fire: a sweep runs once a second, and may follow another timer. */
const lateMs = 2_500;
export const never = Number.POSITIVE_INFINITY;

export const isWaiting = ({ state }: Job): boolean => state === 'ready' || state === 'scheduled';
export const isLive = (job: Job): boolean => isWaiting(job) || job.state === 'leased';

export class JobModel {
  readonly random: Random;
  readonly leader: OneQueueLeader;
  options: Partial<GroupOptions>;
  isPaused = false;
  postponeRule: Rule | undefined;
  /** The rules of postponement, by the ids that the leader gave them. */
  readonly rules = new Map<number | undefined, Rule>();
  /** The waiting, leased and dead jobs, oldest first. */
  jobs: Job[] = [];
  /** For each dedup id of a queue with a window: the stored message, and the end of its window. */
  readonly windows = new Map<string, { readonly offset: number; readonly until: number }>();
  /** The acked job of each kept dedup id. */
  readonly keptIds = new Map<string, KeptId>();
  /** The jobs that were deleted while they were leased. */
  readonly #cancelled: Job[] = [];
  readonly deliveredAt: number[] = [];
  readonly keyRates = new KeyRateModel();
  /** Whether the present step may make a full queue drop a message. A repair must not. */
  mayOverflow = true;
  readonly #ended = { acked: 0, expired: 0, dropped: 0 };
  #logged: LoggedOptions;

  /** Throws a `BrokerError` if the options contradict each other. */
  constructor(random: Random, options: Partial<GroupOptions>) {
    this.random = random;
    this.#logged = toGroupOptions('queue', options);
    this.options = options;
    this.keyRates.setOption(this.#logged.ratePerKey);
    this.leader = new OneQueueLeader({ ...this.#logged, deadMax: 1_000, sliceMax: 3 });
  }

  get now(): number {
    return this.leader.now;
  }

  get isUnique(): boolean {
    return this.options.dedupUntil === 'end';
  }

  /**
   * Changes options, or pauses the queue. Throws a `BrokerError` if the options contradict each
   * other.
   */
  update(patch: Partial<GroupOptions>, paused = this.isPaused): void {
    this.#logged = { ...toGroupOptions('queue', patch, 1, this.#logged), paused };
    this.options = {
      ...this.options,
      ...(patch.retryDelayMs === 0 && { retryMaxDelayMs: 0, retryJitter: 0 }),
      ...patch,
    };
    this.isPaused = paused;
    this.keyRates.setOption(this.#logged.ratePerKey);
    if (!this.options.keepAckedIds) {
      this.keptIds.clear();
    }
    this.leader.define(this.#logged);
  }

  /** Runs a pass of the node's maintenance, which ends the kept ids whose time is over. */
  expireResults(): void {
    const { keepResultsMs = -1 } = this.options;
    const keepMs = keepResultsMs === -1 ? historyMs : keepResultsMs;
    for (const [id, { ackedAt }] of this.keptIds) {
      if (ackedAt + keepMs <= this.now) {
        this.keptIds.delete(id);
      }
    }
    this.leader.input({ type: 'expireResults', historyMs });
  }

  inState(...states: JobState[]): Job[] {
    return this.jobs.filter(({ state }) => states.includes(state));
  }

  /** The jobs that hold a dedup id, oldest first. */
  holders(dedupId: string): Job[] {
    return this.jobs.filter((job) => job.holdsId && job.dedupId === dedupId && isLive(job));
  }

  hasSuccessor(job: Job): boolean {
    return job.holdsId && this.holders(job.dedupId).at(-1) !== job;
  }

  isBehind(job: Job): boolean {
    return job.holdsId && this.holders(job.dedupId)[0] !== job;
  }

  deadlineOf({ expiresAt, ttlFrom }: Job): number {
    return Math.min(expiresAt, ttlFrom + (this.options.ttlMs || never));
  }

  /** Whether the queue would be over a limit with `count` more messages of `bytes` in total. */
  isOverWith(count: number, bytes: number): boolean {
    const live = this.jobs.filter(isLive);
    const liveBytes = live.reduce((sum, { size }) => sum + size, 0);
    return (
      live.length + count > (this.options.maxLength || never) ||
      liveBytes + bytes > (this.options.maxBytes || never)
    );
  }

  /** Whether the slots of recently cancelled jobs may keep a job from being delivered. */
  mayWaitForCancelled(job: Job): boolean {
    const { maxLeased, maxLeasedPerKey, ordered } = this.options;
    const cancelled = this.#cancelled.filter(({ diedAt }) => this.now < diedAt + 10_000);
    const running = [...cancelled, ...this.inState('leased')];
    const ofKey = running.filter(({ key }) => key !== '' && key === job.key);
    const keyMax = ordered === 'key' ? 1 : maxLeasedPerKey || never;
    if (job.holdsId && cancelled.some(({ dedupId }) => dedupId === job.dedupId)) {
      return true;
    }
    return running.length >= (maxLeased || never) || ofKey.length >= keyMax;
  }

  end(job: Job, state: 'dead' | 'acked' | 'expired' | 'dropped'): void {
    if (job.state === 'leased' && state === 'dropped') {
      this.#cancelled.push(job);
    }

    if (job.holdsId && state === 'acked' && this.options.keepAckedIds && !this.hasSuccessor(job)) {
      const { offset, owner } = job;
      this.keptIds.set(job.dedupId, { offset, owner, ackedAt: this.now });
    } else if (job.holdsId) {
      this.keptIds.delete(job.dedupId);
    }

    Object.assign(job, { state, holdsId: false, diedAt: this.now, waitedUnder: undefined });
    if (state !== 'dead') {
      this.#ended[state] += 1;
    }
  }

  expire(job: Job): void {
    this.end(job, this.options.expiredTo === 'dead' ? 'dead' : 'expired');
  }

  /** Counts a failed attempt of a leased job. `delayMs` replaces the delay of the retry options. */
  fail(job: Job, delayMs = 0): void {
    job.attempts += 1;
    job.failedAt = this.now;
    job.waitedUnder = undefined;
    job.isPostponed = false;
    const [least, most] = delayMs > 0 ? [delayMs, delayMs] : this.#retryDelay(job);
    if (job.attempts >= (job.maxAttempts ?? this.options.maxAttempts!)) {
      this.end(job, 'dead');
    } else if (this.hasSuccessor(job)) {
      this.end(job, 'dropped');
    } else {
      job.state = most > 0 ? 'scheduled' : 'ready';
      const scheduled = this.leader.group.scheduled.get(job.offset);
      job.dueAt = scheduled && !scheduled.isPostponed ? scheduled.at : this.now + least;
      const waitMs = job.dueAt - this.now;
      assert.ok(
        waitMs >= least && waitMs <= most,
        `${job.offset} is delayed for ${waitMs} ms, not ${least} to ${most}`,
      );
    }
  }

  #retryDelay(job: Job): [least: number, most: number] {
    if (job.retryDelayMs) {
      return [job.retryDelayMs, job.retryDelayMs];
    }
    const { retryDelayMs = 0, retryMaxDelayMs, retryJitter = 0 } = this.options;
    const most = Math.min(retryDelayMs * 2 ** (job.attempts - 1), retryMaxDelayMs || retryDelayMs);
    return [most * (1 - retryJitter / 100), most];
  }

  /** The state of a job at the leader. */
  actual({ offset }: Pick<Job, 'offset'>): JobState {
    const state = this.leader.group.stateOf(offset);
    if (state !== 'waiting') {
      return state;
    }
    if (this.leader.partition.dispatcher(1)?.leases.has(offset)) {
      return 'leased';
    }
    return isStaged(this.leader.group, offset) ? 'scheduled' : 'ready';
  }

  /** Lets time pass, and compares after each timer of the leader. */
  pass(ms: number): void {
    const end = this.now + ms;
    while (this.leader.partition.nextDeadline <= end) {
      this.leader.tick(Math.max(0, this.leader.partition.nextDeadline - this.now));
      this.compare();
    }
    this.leader.tick(end - this.now);
    this.compare();
    for (const job of this.jobs) {
      assert.ok(
        this.#nextChangeOf(job) > end - Math.min(ms, lateMs) || ms < lateMs,
        `${job.offset} is still ${job.state}`,
      );
    }
  }

  /** When a timer must change a job. */
  #nextChangeOf(job: Job): number {
    if (job.state === 'leased') {
      return job.grant!.lease.deadline;
    }
    if (job.state === 'dead') {
      return this.#deadUntil(job);
    }
    const dueAt = job.state === 'scheduled' && !this.isBehind(job) ? job.dueAt : never;
    // The leader looks for expired messages from the oldest on, up to the first one that has time
    // left.
    const isShielded = this.jobs.some(
      (older) => older.offset < job.offset && older.ttlFrom > job.ttlFrom,
    );
    // A job does not expire while it is leased.
    const expiresAt = Math.max(this.deadlineOf(job), job.failedAt ?? 0);
    return Math.min(dueAt, isShielded ? never : expiresAt);
  }

  #deadUntil({ diedAt }: Job): number {
    return this.options.deadTo ? never : diedAt + (this.options.deadTtlMs || never);
  }

  /**
   * Takes over the changes that timers and limits may have made, and then demands the same state.
   */
  compare(): void {
    const { group } = this.leader;
    // A drop may come before an expiry that would have freed capacity, or after a lease has
    // expired.
    this.#followDrops();
    for (const job of this.jobs) {
      if (job.state !== this.actual(job)) {
        this.#followTimers(job);
      }
    }
    this.#followDrops();
    for (const job of this.jobs) {
      if (isWaiting(job)) {
        followPostponement(this, job);
      }
      if (job.state === 'scheduled' && job.dueAt <= this.now && this.actual(job) === 'ready') {
        job.state = 'ready';
      }
      assert.is(
        this.actual(job),
        job.state,
        `job ${job.offset} is ${this.actual(job)}, and should be ${job.state}`,
      );
      assert.not(
        job.state === 'ready' && this.isBehind(job),
        `job ${job.offset} is ready beside the holder of its id`,
      );
      assert.is(
        group.uniqueJobIds?.get(job.offset) !== undefined,
        job.holdsId,
        `whether job ${job.offset} holds its id`,
      );
      if (isLive(job)) {
        assert.is(
          group.attemptsOfLive(job.offset),
          job.attempts,
          `the attempts of job ${job.offset}`,
        );
      }
    }
    this.jobs = this.jobs.filter((job) => isLive(job) || job.state === 'dead');
    assert.equal(
      { acked: group.acked, expired: group.expired, dropped: group.droppedTotal },
      this.#ended,
    );
    assert.is(group.live + group.dead.count, this.jobs.length);
  }

  #followTimers(job: Job): void {
    const actual = this.actual(job);
    if (job.state === 'leased' && job.grant!.lease.deadline <= this.now) {
      this.fail(job);
    }
    const hasExpired = actual === 'expired' || actual === 'dead';
    if (isWaiting(job) && hasExpired && this.deadlineOf(job) <= this.now) {
      this.expire(job);
    }
    if (job.state === 'dead' && actual === 'expired' && this.#deadUntil(job) <= this.now) {
      this.end(job, 'expired');
    }
  }

  #followDrops(): void {
    const dropped = this.jobs.filter((job) => isWaiting(job) && this.actual(job) === 'dropped');
    const replaced = dropped.filter((job) => this.hasSuccessor(job));
    const mayOverflow = this.mayOverflow && this.options.overflow === 'drop-oldest';
    // The largest one goes last, so that each drop is needed whatever order the leader has chosen.
    for (const job of dropped
      .filter((one) => !replaced.includes(one))
      .sort((a, b) => a.size - b.size)) {
      if (mayOverflow && this.isOverWith(0, 0)) {
        this.end(job, 'dropped');
      }
    }
    for (const job of replaced) {
      this.end(job, 'dropped');
    }
  }
}

/** Whether the queue's rule covers a job that is ready. */
function isCovered({ postponeRule: rule, now }: JobModel, job: Job): boolean {
  return rule !== undefined && now < rule.until && job.key === rule.key && job.waitedUnder !== rule;
}

export const hasConditions = (rule: Rule | undefined): boolean =>
  Boolean(rule?.hasRate || rule?.whenIdle || rule?.maxLeased);

/** The rule that postpones a job at the leader. */
export const ruleOf = ({ rules, leader }: JobModel, { offset }: Job): Rule | undefined =>
  rules.get(leader.group.ruleIdAt(offset));

/** The jobs that wait if this one does. */
function heldBackWith(model: JobModel, job: Job): Job[] {
  return model.options.ordered === 'key'
    ? model.jobs.filter((one) => one.state !== 'dead' && one.key === job.key)
    : [job];
}

const mayExpire = (model: JobModel, job: Job) =>
  heldBackWith(model, job).some((one) => Number.isFinite(model.deadlineOf(one)));

/** Whether a job must not be delivered, because the rule has to postpone it. */
export const mustWait = (model: JobModel, job: Job): boolean =>
  isCovered(model, job) && !mayExpire(model, job);

/** Whether a job has passed the rule's conditions within one step. */
export function hasPassedRule(model: JobModel, job: Job): boolean {
  const rule = model.postponeRule;
  return hasConditions(rule) && ruleOf(model, job) === rule;
}

/** Takes over the postponement of a job, and its end, where the rule allows them. */
function followPostponement(model: JobModel, job: Job): void {
  const postponed = postponedAt(model.leader.group, job.offset);
  if (postponed === undefined) {
    if (model.actual(job) === 'ready') {
      followReturn(model, job);
    }
    job.isPostponed = false;
    job.hasBlockedExpiring = false;
  } else if (job.state !== 'scheduled' || job.dueAt !== postponed.at) {
    followNewTime(model, job, postponed.at);
  }
  if (postponed !== undefined) {
    followRule(model, job);
    job.hasBlockedExpiring ||= mayExpire(model, job);
  }
}

/** Demands that a job changes only to the newest rule, and only if that rule matches it. */
function followRule(model: JobModel, job: Job): void {
  const rule = ruleOf(model, job)!;
  const mayTake = rule === model.postponeRule && rule.key === job.key;
  assert.ok(rule === job.rule || mayTake, `job ${job.offset} is taken by a rule for other jobs`);
  job.rule = rule;
}

function followNewTime(model: JobModel, job: Job, dueAt: number): void {
  const { now } = model;
  const rule = ruleOf(model, job);
  const wasFree = job.state === 'ready' || job.dueAt <= now || job.isPostponed;
  // A rule gives its jobs new times, and keeps those whose lease is released.
  const isKept = job.isPostponed;
  assert.ok(
    isKept || (wasFree && isCovered(model, job)),
    `job ${job.offset} is postponed while it is ${job.state}`,
  );

  const deadline = Math.min(...heldBackWith(model, job).map((one) => model.deadlineOf(one)));
  const halfLife = (now + deadline) / 2 - lateMs;
  assert.ok(
    hasConditions(rule) || dueAt >= Math.min(rule!.until, halfLife),
    `job ${job.offset} returns before the rule ends`,
  );
  assert.ok(
    dueAt <= model.deadlineOf(job) || (job.state === 'ready' && isKept),
    `job ${job.offset} is postponed beyond its expiry`,
  );
  Object.assign(job, { state: 'scheduled', dueAt, isPostponed: true, waitedUnder: undefined });
}

/** Records that a ready job was postponed. If the conditions were met, that took no time. */
function followReturn(model: JobModel, job: Job): void {
  const rule = model.postponeRule;
  const hasPassed = isCovered(model, job) && hasPassedRule(model, job);
  if (job.isPostponed || hasPassed) {
    job.waitedUnder = hasPassed ? rule : job.rule;
  }

  // Nothing but a due time ends a hold.
  const givesWay = hasConditions(job.rule);
  const wasTakenOver = hasConditions(rule) && rule!.key === job.key;
  const isUrgent = job.hasBlockedExpiring || mayExpire(model, job);
  const isHurried = isUrgent && (givesWay || wasTakenOver);
  if (job.isPostponed && (hasPassed || isHurried)) {
    job.dueAt = Math.min(job.dueAt, model.now);
  }
}
