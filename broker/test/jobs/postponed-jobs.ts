// What a rule of postponement may do to the jobs of the model.
import * as assert from 'uvu/assert';
import { postponedAt } from '../../core/groups/postponed-messages.ts';
import type { Job, JobModel } from './job-model.ts';

/** Whether the queue's rule covers a job that is ready. */
function isCovered({ postponeRule: rule, now }: JobModel, job: Job): boolean {
  return rule !== undefined && now < rule.until && job.key === rule.key && job.waitedUnder !== rule;
}

export const hasConditions = ({ postponeRule: rule }: JobModel): boolean =>
  rule?.givesTurns === false && Boolean(rule.hasRate || rule.whenIdle || rule.maxLeased);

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

/** Whether a job has passed the rule's conditions, or its free turn, within one step. */
export function hasPassedRule(model: JobModel, { offset }: Job): boolean {
  const { group } = model.leader;
  if (hasConditions(model)) {
    return postponedAt(group, offset) !== undefined;
  }
  return Boolean(model.postponeRule?.hasRate && group.returned.get(offset)?.at);
}

/** Takes over the postponement of a job, and its end, where the rule allows them. */
export function followPostponement(model: JobModel, job: Job): void {
  const postponed = postponedAt(model.leader.group, job.offset);
  if (postponed === undefined) {
    if (model.actual(job) === 'ready') {
      followReturn(model, job);
    }
    job.isPostponed = false;
  } else if (job.state !== 'scheduled' || job.dueAt !== postponed.at) {
    followNewTime(model, job, postponed.at);
  }
}

function followNewTime(model: JobModel, job: Job, dueAt: number): void {
  const { now, postponeRule: rule } = model;
  const wasFree = job.state === 'ready' || job.dueAt <= now || job.isPostponed;
  // A rule takes over the jobs of the one before it, and keeps those whose lease is released.
  const isKept = job.isPostponed && !rule!.givesTurns;
  assert.ok(
    isKept || (wasFree && isCovered(model, job)),
    `job ${job.offset} is postponed while it is ${job.state}`,
  );

  const mayBeEarly = rule!.hasRate || (!rule!.givesTurns && mayExpire(model, job));
  assert.ok(
    mayBeEarly || isKept || dueAt >= rule!.until,
    `job ${job.offset} returns before the rule ends`,
  );
  assert.ok(
    dueAt <= model.deadlineOf(job) || (job.state === 'ready' && isKept),
    `job ${job.offset} is postponed beyond its expiry`,
  );
  Object.assign(job, { state: 'scheduled', dueAt, isPostponed: true, waitedUnder: undefined });
}

/** Notes that a ready job was postponed. With a free turn, that took no time. */
function followReturn(model: JobModel, job: Job): void {
  const rule = model.postponeRule;
  const hadFreeTurn = isCovered(model, job) && hasPassedRule(model, job);
  if (job.isPostponed || hadFreeTurn) {
    job.waitedUnder = rule;
  }

  const isHurried = mayExpire(model, job) && (model.options.ordered === 'key' || !rule?.givesTurns);
  const isOver = rule?.givesTurns === false && !hasConditions(model) && rule.until <= model.now;
  if (job.isPostponed && (hadFreeTurn || isHurried || isOver)) {
    job.dueAt = Math.min(job.dueAt, model.now);
  }
}
