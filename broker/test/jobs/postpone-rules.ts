// The rules of `postpone`, `retry --postponed` and `delete --search` in the model of jobs. Each
// search selects a key.
import * as assert from 'uvu/assert';
import type { JobModel } from './job-model.ts';
import { mustWait } from './job-model.ts';

const group = 1;
const by = 'operator';

export function postpone(model: JobModel): void {
  const { random, leader, now } = model;
  const key = random.pick(['x', 'y']);
  const rate = random.pick(['', '1/s']);
  const forMs = random.pick([2_000, 10_000]);
  const whenIdle = random.chance(0.6);
  const maxLeased = random.pick([undefined, undefined, 1]);
  const until = now + forMs;
  const postponed = model.inState('scheduled').filter(({ isPostponed }) => isPostponed);
  const before = new Map(postponed.map((job) => [job, job.dueAt]));
  model.postponeRule = { key, until, hasRate: rate !== '', whenIdle, maxLeased };

  const reply = leader.ask({
    type: 'postpone',
    group,
    search: `key:${key}`,
    ...(whenIdle && { whenIdle }),
    ...(maxLeased && { maxLeased }),
    rate,
    partitions: 1,
    forMs,
    by,
  });
  assert.is(reply.type, 'done');
  model.rules.set(leader.group.postponeRule!.id, model.postponeRule);
  model.compare();

  // `compare` has judged the jobs that have returned or ended meanwhile.
  for (const job of model
    .inState('scheduled')
    .filter((one) => one.isPostponed && before.has(one))) {
    if (job.key !== key) {
      assert.is(job.dueAt, before.get(job), `the due time of job ${job.offset}, which is no match`);
    } else if (model.deadlineOf(job) > now) {
      assert.is(job.rule, model.postponeRule, `job ${job.offset} is not taken over`);
    }
  }
  for (const job of model.inState('ready')) {
    assert.not(mustWait(model, job), `job ${job.offset} is not postponed`);
  }
}

export function retryPostponed(model: JobModel): void {
  model.postponeRule = undefined;
  const jobs = model.inState('scheduled').filter(({ isPostponed }) => isPostponed);
  let retried = 0;
  for (let count = 1; count > 0; retried += count) {
    const reply = model.leader.ask({ type: 'retryPostponed', group, by });
    count = reply.type === 'done' ? reply.count : Number.NaN;
  }
  assert.is(retried, jobs.length);
  for (const job of jobs) {
    Object.assign(job, { state: 'ready', dueAt: model.now });
  }
}

/**
 * The request names all jobs of a key, as a count from an earlier moment could. Only those in the
 * state may go.
 */
export function deleteMatches(model: JobModel): void {
  const key = model.random.pick(['x', 'y']);
  const state = model.random.pick(['ready', 'scheduled', 'postponed', 'dead'] as const);
  const counted = model.jobs.filter((job) => job.key === key);
  const messages = counted.map(({ offset, size }) => ({
    offset,
    size,
    from: model.leader.intervalStart(offset),
  }));
  const jobs = counted.filter((job) =>
    state === 'postponed' ? job.state === 'scheduled' && job.isPostponed : job.state === state,
  );
  const reply = model.leader.ask({ type: 'deleteMessages', group, state, messages, by });
  assert.equal(reply, { type: 'done', count: jobs.length });
  for (const job of jobs) {
    model.end(job, 'dropped');
  }
}
