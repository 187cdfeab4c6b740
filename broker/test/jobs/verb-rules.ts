// The rule of each `chasqui queue` verb in the model of jobs. A rule makes the verb's request,
// checks the response, and changes the model's jobs. The test then compares them with the leader. A
// verb without a row here fails the test.

import * as assert from 'uvu/assert';
import type { OptionSpec } from '../../../proto/option-spec.ts';
import { groupOptions } from '../../../proto/options.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { SettleAction } from '../../core/partition/input-and-effect-types.ts';
import { postponedAt } from '../../core/postpone/postponed-state-lookups.ts';
import { findInStore } from './find-in-store.ts';
import {
  hasConditions,
  hasPassedRule,
  isLive,
  isWaiting,
  type Job,
  type JobModel,
  mustWait,
  never,
  ruleOf,
} from './job-model.ts';
import { type NoEffect, type OptionRule, queueOptionRules } from './option-rules.ts';
import { deleteMatches, postpone, retryPostponed } from './postpone-rules.ts';
import { correct, send, users } from './send-rules.ts';

export interface VerbRule {
  /** How often the verb is drawn, compared with the others. */
  readonly weight: number;
  readonly run: (model: JobModel) => void | Promise<void>;
}

const group = 1;
const by = 'operator';

/** The options that have an effect on jobs, with their rules. */
export const drawableOptions = Object.entries<OptionSpec>(groupOptions).flatMap(([name, spec]) => {
  const rule: OptionRule | NoEffect = Reflect.get(queueOptionRules, name);
  return 'values' in rule ? [[name, rule, spec] as const] : [];
});
const optionRules = drawableOptions.map(([, rule]) => rule);

function update(model: JobModel): void {
  const [name, { values }] = model.random.pick(drawableOptions.filter(([, , { fixed }]) => !fixed));
  // Times to live meet most other features.
  const patch = model.random.chance(0.3)
    ? { ttlMs: model.random.pick([0, 6_000, 20_000]) }
    : { [name]: model.random.pick(values) };
  try {
    model.update(patch);
  } catch (error) {
    if (!(error instanceof BrokerError)) {
      throw error;
    }
  }
}

/** The rule that has just ended, because its time is over and this was its last job. */
const endedRuleOf = ({ leader }: JobModel, job: Job) =>
  job.isPostponed && !leader.group.postponeRule ? job.rule : undefined;

function receive(model: JobModel): void {
  const max = model.random.pick([1, 3]);
  const id = model.leader.request({
    type: 'receive',
    group,
    max,
    waitMs: 0,
    leaseMs: undefined,
    consumer: 'c',
    user: 'u',
  });
  // A match that has just come to the front of its key is staged by a timer that is due at once.
  if (model.leader.responses[id] === undefined && model.leader.group.scheduled.postponed > 0) {
    model.leader.tick(0);
  }
  const reply = model.leader.responses[id];
  if (reply === undefined) {
    model.leader.input({ type: 'cancelReceive', group, id });
  }
  const grants = reply?.type === 'received' ? reply.grants : [];
  for (const grant of grants) {
    const job = model.jobs.find(({ offset }) => offset === grant.lease.offset)!;
    // A released job is tested only by its next delivery, and may pass the rule in the same step.
    const hasPassed = hasPassedRule(model, job);
    const rule = ruleOf(model, job);
    const isDue = job.dueAt <= model.now || hasConditions(rule ?? endedRuleOf(model, job));
    const mayRun = isWaiting(job) && isDue && model.deadlineOf(job) > model.now;
    assert.ok(
      mayRun && !model.isPaused,
      `job ${job.offset} is delivered while it is ${job.state}, or too late`,
    );
    assert.not(
      optionRules.some(({ forbids }) => forbids?.(model, job)),
      `an option forbids the delivery of ${job.offset}`,
    );
    assert.not(
      mustWait(model, job) && !hasPassed,
      `job ${job.offset} is delivered, and should be postponed`,
    );
    assert.equal(
      [grant.lease.attempt, grant.lease.deadline],
      [job.attempts + 1, model.now + model.options.leaseMs!],
    );
    Object.assign(job, { state: 'leased', grant, dueAt: Math.min(job.dueAt, model.now) });
    job.isPostponed = hasConditions(rule);
    job.rule = rule ?? job.rule;
    model.deliveredAt.push(model.now);
    model.keyRates.delivered(job.key, model.now);
  }
  // A receive that meets expired messages may end early.
  const metExpired = model.jobs.some((job) => isWaiting(job) && model.deadlineOf(job) <= model.now);
  if (grants.length > 0 || model.isPaused || metExpired) {
    return;
  }
  mustHaveNoneToDeliver(model);
}

/** Demands that an option holds back each job that an empty receive has left. */
function mustHaveNoneToDeliver(model: JobModel): void {
  const fillsIdle = ({ isPostponed, rule }: Job) =>
    isPostponed && rule!.whenIdle && !rule!.hasRate && !rule!.maxLeased;
  for (const job of [...model.inState('ready'), ...model.inState('scheduled').filter(fillsIdle)]) {
    const isHeldBack = optionRules.some(({ forbids, mayHoldBack = forbids }) =>
      mayHoldBack?.(model, job),
    );
    assert.ok(
      isHeldBack ||
        model.mayWaitForCancelled(job) ||
        model.actual(job) !== job.state ||
        (job.isPostponed && ruleOf(model, job) !== job.rule),
      `job ${job.offset} is ${job.state}, and was not delivered`,
    );
  }
}

/** Makes a rule that acts on one of the jobs that `fits`, if there is one. */
const onOne = (
  weight: number,
  fits: (job: Job) => boolean,
  run: (model: JobModel, job: Job) => void,
): VerbRule => ({
  weight,
  run(model) {
    const jobs = model.jobs.filter(fits);
    if (jobs.length > 0) {
      run(model, model.random.pick(jobs));
    }
  },
});

const isLeased = ({ state }: Job) => state === 'leased';

/**
 * Makes the rule of a way to settle. `change` returns the outcome that the consumer must receive.
 */
const settling = (
  weight: number,
  action: SettleAction,
  change: (model: JobModel, job: Job) => string,
) =>
  onOne(weight, isLeased, (model, job) => {
    const reply = model.leader.settle([job.grant!], action);
    const outcome = reply.type === 'settled' && reply.outcomes[0]!;
    assert.is(outcome && 'outcome' in outcome && outcome.outcome, change(model, job));
  });

function ended(model: JobModel, job: Job, state: 'acked' | 'dead'): string {
  model.end(job, state);
  return state;
}

function nacked(model: JobModel, job: Job): string {
  model.fail(job);
  return job.state === 'dead' ? 'dead' : 'returned';
}

function released(model: JobModel, job: Job): string {
  job.state = 'ready';
  // A replacement with a `maxDelayMs` may leave the job its first attempt.
  if (model.hasSuccessor(job) && !model.holders(job.dedupId).at(-1)!.maxDelayMs) {
    model.end(job, 'dropped');
  }
  return 'released';
}

function takeBack(model: JobModel, job: Job): void {
  const reply = model.leader.ask({
    type: 'takeBack',
    group,
    offset: job.offset,
    attempt: job.attempts + 1,
    by,
  });
  model.fail(job);
  if (isWaiting(job) && model.deadlineOf(job) <= model.now) {
    model.expire(job);
  }
  // The rule of postponement may take the job after the response.
  const isPostponed = postponedAt(model.leader.group, job.offset);
  assert.is(reply.type === 'takenBack' && reply.state, isPostponed ? 'ready' : model.actual(job));
}

function redrive(model: JobModel): void {
  const dead = model.inState('dead');
  const chosen = dead.filter(() => model.random.chance(0.7)).slice(0, 3);
  if (chosen.length === 0) {
    return;
  }
  const reply = model.leader.ask({
    type: 'redrive',
    group,
    offsets: chosen.map(({ offset }) => offset),
    by,
  });
  model.mayOverflow = false;
  if (
    model.isOverWith(
      chosen.length,
      chosen.reduce((sum, { size }) => sum + size, 0),
    )
  ) {
    return void assert.is(reply.type === 'refused' && reply.refused, 'limit_reached');
  }
  const { now } = model;
  let withoutId = 0;
  for (const job of chosen.toReversed()) {
    const wantsId = model.isUnique && job.dedupId !== '';
    const holdsId = wantsId && model.holders(job.dedupId).length === 0;
    if (wantsId && !holdsId) {
      withoutId += 1;
    }
    Object.assign(job, {
      state: 'ready',
      holdsId,
      attempts: 0,
      dueAt: now,
      expiresAt: never,
      ttlFrom: now,
    });
  }
  assert.equal(reply, { type: 'done', count: chosen.length, ...(withoutId > 0 && { withoutId }) });
}

function retry(model: JobModel): void {
  const reply = model.leader.ask({ type: 'retry', group, offsets: undefined, delayed: true, by });
  const jobs = model.inState('scheduled').filter((job) => !model.isBehind(job));
  for (const job of jobs) {
    Object.assign(job, { state: 'ready', dueAt: model.now });
  }
  assert.equal(reply, { type: 'done', count: jobs.length });
}

function cancel(model: JobModel): void {
  const dedupId = model.random.pick(['a', 'b']);
  const user = model.random.pick([by, ...users]);
  const reply = model.leader.ask({
    type: 'cancel',
    group,
    dedupId,
    by: user,
    ownFrom: user === by ? undefined : 0,
  });
  const holders = model.holders(dedupId);
  const areOwn = holders.every((job) => job.owner === user);
  const isAllowed =
    user === by || (areOwn && (model.options.sendersCancel || holders.every(isWaiting)));
  if (!model.isUnique || !isAllowed) {
    return void assert.is(reply.type, 'refused');
  }
  const jobs = holders.map((job) => ({ offset: job.offset, wasLeased: isLeased(job) }));
  assert.equal(reply, { type: 'cancelled', jobs });
  for (const job of holders) {
    model.end(job, 'dropped');
  }
}

/**
 * `find` gives the holder of an id. Without one, it gives a job that is no older than any dead
 * letter with the id. Within the history, an earlier `find` changes nothing.
 */
async function find(model: JobModel): Promise<void> {
  const dedupId = model.random.pick(['a', 'b']);
  const found = (await findInStore(model.leader, dedupId)) ?? -1;
  const holder = model.holders(dedupId).at(-1);
  const letter = model.inState('dead').findLast((job) => job.dedupId === dedupId);
  if (holder) {
    assert.is(found, holder.offset);
  } else {
    assert.ok(
      found >= (letter?.offset ?? -1),
      `find does not see the dead letter ${letter?.offset}`,
    );
    const kept = model.keptIds.get(dedupId)?.offset ?? -1;
    assert.ok(found >= kept, `find does not see the acked job ${kept}`);
  }

  const first = (await findInStore(model.leader, dedupId, true)) ?? -1;
  if (Math.max(found, first) >= model.leader.state.trimmed) {
    assert.is(found, first, `find gives ${found} after an earlier one, and otherwise ${first}`);
  }
}

function remove(model: JobModel, job: Job): void {
  const { offset, size } = job;
  const from = model.leader.intervalStart(offset);
  assert.equal(model.leader.ask({ type: 'deleteMessage', group, offset, from, size, by }), {
    type: 'done',
    count: 1,
  });
  model.end(job, 'dropped');
}

function purge(model: JobModel): void {
  const scope = model.random.pick(['waiting', 'dead', 'all'] as const);
  const reply = model.leader.ask({ type: 'purge', group, scope, by });
  const jobs = model.jobs.filter((job) => scope === 'all' || isLive(job) === (scope === 'waiting'));
  assert.equal(reply, { type: 'done', count: jobs.length });
  for (const job of jobs) {
    model.end(job, 'dropped');
  }
}

const onlyReads = { noEffect: 'It only reads.' };
const ofWholeQueue = { noEffect: 'The model has one queue, from its first step to its last.' };

export const verbRules: Readonly<Record<string, VerbRule | NoEffect>> = {
  send: { weight: 24, run: send },
  receive: { weight: 16, run: receive },
  ack: settling(3, { kind: 'ack' }, (model, job) => ended(model, job, 'acked')),
  nack: settling(5, { kind: 'nack', delayMs: 0, error: '' }, nacked),
  reject: settling(5, { kind: 'reject', reason: '' }, (model, job) => ended(model, job, 'dead')),
  release: settling(2, { kind: 'release' }, released),
  extend: settling(1, { kind: 'extend', leaseMs: 9_000 }, () => 'extended'),
  'take-back': onOne(3, isLeased, takeBack),
  redrive: { weight: 6, run: redrive },
  resend: { weight: 6, run: correct },
  retry: { weight: 1, run: retry },
  cancel: { weight: 2, run: cancel },
  find: { weight: 4, run: find },
  delete: onOne(1, () => true, remove),
  purge: { weight: 0.5, run: purge },
  update: { weight: 5, run: update },
  pause: { weight: 0.5, run: (model) => model.update({}, true) },
  resume: { weight: 3, run: (model) => model.update({}, false) },
  postpone: { weight: 3, run: postpone },
  'retry --postponed': { weight: 1, run: retryPostponed },
  'delete --search': { weight: 1, run: deleteMatches },
  create: ofWholeQueue,
  rm: ofWholeQueue,
  move: { noEffect: 'It is a receive, a send and an ack.' },
  work: { noEffect: 'It receives and settles.' },
  browse: onlyReads,
  consumers: onlyReads,
  history: onlyReads,
  info: onlyReads,
  tail: onlyReads,
  ls: onlyReads,
  why: onlyReads,
};

/** The things that happen to a queue without a verb. */
export const eventRules: Readonly<Record<string, VerbRule>> = {
  time: { weight: 8, run: (model) => model.pass(model.random.pick([300, 3_000, 3_000, 7_000])) },
  checkpoint: { weight: 2, run: (model) => model.leader.checkpoint() },
  maintenance: { weight: 3, run: (model) => model.expireResults() },
  'short history': {
    weight: 3,
    run: ({ leader }) => leader.input({ type: 'trim', below: leader.rows.length }),
  },
  crash: {
    weight: 2,
    run(model) {
      model.leader.restart();
      model.keyRates.forget();
      for (const job of model.inState('leased')) {
        job.state = 'ready';
      }
    },
  },
};
