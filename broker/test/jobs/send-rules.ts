// The rules of the verbs that store a message: a send and a correction.
import * as assert from 'uvu/assert';
import type { ReplyValue } from '../../core/partition/input-and-effect-types.ts';
import { isWaiting, type Job, type JobModel, type JobOptions, never } from './job-model.ts';
import { messageOptionRules as rules } from './option-rules.ts';

export const users = ['ann', 'ann', 'bob'];
const sizes = [10, 10, 15];

/** The offset of a stored message, `duplicate of N`, or the code of a refusal. */
function resultOf(reply: ReplyValue): number | string {
  const outcome = reply.type === 'published' ? reply.outcomes[0]! : { refused: reply.type };
  if ('refused' in outcome) {
    return outcome.refused;
  }
  return outcome.duplicate ? `duplicate of ${outcome.offset}` : outcome.offset;
}

function drawMessage({ random, isUnique }: JobModel) {
  const dedupId = random.pick(rules.dedupId.values);
  const replace = isUnique && dedupId !== '' && random.pick(rules.replace.values);
  return {
    dedupId,
    replace,
    key: random.pick(rules.key.values),
    delayMs: random.pick(rules.delayMs.values),
    ttlMs: random.pick(rules.ttlMs.values),
    priority: random.pick(rules.priority.values),
    maxAttempts: random.pick(rules.maxAttempts.values),
    retryDelayMs: random.pick(rules.retryDelayMs.values),
    maxDelayMs: replace ? random.pick(rules.maxDelayMs.values) : undefined,
    owner: random.pick(users),
    size: random.pick(sizes),
  };
}
type Drawn = ReturnType<typeof drawMessage>;

function request({ leader, now }: JobModel, message: Drawn): ReplyValue {
  const {
    dedupId,
    key,
    priority,
    owner,
    ttlMs,
    delayMs,
    maxAttempts = 0,
    retryDelayMs = 0,
    maxDelayMs,
  } = message;
  const retry = maxAttempts || retryDelayMs ? { maxAttempts, retryDelayMs } : null;
  const replacing = message.replace && {
    replace: 'own' as const,
    ...(maxDelayMs && { maxDelayMs }),
  };
  const content = { key, size: message.size - key.length, user: owner };
  return leader.send({
    ...content,
    dedupId,
    priority,
    ttlMs,
    dueAt: delayMs && now + delayMs,
    retry,
    ...replacing,
  });
}

export function send(model: JobModel): void {
  const message = drawMessage(model);
  const result = resultOf(request(model, message));
  freeIdOfLateJobs(
    model,
    message.dedupId,
    (holder) => message.replace && holder.owner === message.owner,
  );
  const resultForId = resultForHeldId(model, message);
  if (resultForId !== undefined) {
    return void assert.is(result, resultForId);
  }
  const holders = model.holders(message.dedupId);
  const newest = holders.at(-1);
  // A job whose longest wait is over keeps its position. The leader may have forgotten when that
  // wait began.
  const mayStay =
    message.maxDelayMs && holders.length === 1 && newest!.attempts === 0 && isDue(model, newest!);
  const hasStayed =
    mayStay && (typeof result !== 'number' || !model.leader.log[result]!.message!.replaces);
  const replaced = hasStayed || newest?.state === 'leased' ? undefined : newest;
  const refusal = refusalOf(model, message, replaced);
  if (refusal !== undefined) {
    return void assert.is(result, refusal);
  }
  if (replaced) {
    model.end(replaced, 'dropped');
  }
  accept(model, result, message);
}

/**
 * The response to a send that may not have its dedup id. Undefined if the id is free, or the send
 * may replace its job.
 */
function resultForHeldId(model: JobModel, { dedupId, replace, owner }: Drawn): string | undefined {
  const window = model.windows.get(dedupId);
  if (window && window.until > model.now) {
    return `duplicate of ${window.offset}`;
  }
  const earlier = model.holders(dedupId).at(-1) ?? model.keptIds.get(dedupId);
  if (earlier === undefined) {
    return undefined;
  }
  if (!replace) {
    return `duplicate of ${earlier.offset}`;
  }
  return earlier.owner === owner ? undefined : 'forbidden';
}

function refusalOf(model: JobModel, message: Drawn, replaced: Job | undefined): string | undefined {
  const lifeMs = Math.min(message.ttlMs || never, model.options.ttlMs || never);
  if (Math.min(message.delayMs, message.maxDelayMs ?? never) >= lifeMs) {
    return 'expires_before_due';
  }
  return model.options.overflow !== 'drop-oldest' && exceeds(model, message.size, replaced)
    ? 'queue_full'
    : undefined;
}

const isDue = ({ now }: JobModel, job: Job) =>
  job.state === 'ready' || job.isPostponed || job.dueAt <= now;

function accept(model: JobModel, result: number | string, message: Drawn): void {
  const { dedupId, ttlMs, delayMs, maxDelayMs } = message;
  const { now, options } = model;
  const job = store(model, result, message, delayMs);
  if (ttlMs > 0) {
    job.expiresAt = now + ttlMs;
  }
  if (dedupId && !model.isUnique) {
    model.windows.set(dedupId, { offset: job.offset, until: now + options.dedupWindowMs! });
  }
  if (!maxDelayMs || job.state !== 'scheduled') {
    return;
  }
  // The wait of earlier sends counts too.
  const scheduled = model.leader.group.scheduled.get(job.offset);
  job.dueAt = scheduled && !scheduled.isPostponed ? scheduled.at : now;
  assert.ok(
    job.dueAt <= now + Math.min(delayMs, maxDelayMs),
    `job ${job.offset} waits longer than its maxDelayMs`,
  );
}

/**
 * Expires the holders of an id that would not run in time, unless the new message replaces them
 * anyway.
 */
function freeIdOfLateJobs(
  model: JobModel,
  dedupId: string,
  isReplaced: (holder: Job) => boolean,
): void {
  for (const holder of model.holders(dedupId).reverse()) {
    const hasDate = holder.state === 'scheduled' && !holder.isPostponed;
    const nextAttemptAt = Math.max(model.now, hasDate ? holder.dueAt : 0);
    if (!isWaiting(holder) || isReplaced(holder) || nextAttemptAt < model.deadlineOf(holder)) {
      return;
    }
    model.expire(holder);
  }
}

function exceeds(model: JobModel, size: number, replaced: Job | undefined): boolean {
  return replaced && isWaiting(replaced)
    ? model.isOverWith(0, size - replaced.size)
    : model.isOverWith(1, size);
}

function store(
  model: JobModel,
  result: number | string,
  fields: JobOptions & Pick<Job, 'owner' | 'size'>,
  delayMs: number,
): Job {
  assert.type(result, 'number', `the send returns ${result}`);
  const { now } = model;
  const job: Job = {
    ...fields,
    offset: result as number,
    state: delayMs > 0 || model.holders(fields.dedupId).length > 0 ? 'scheduled' : 'ready',
    holdsId: model.isUnique && fields.dedupId !== '',
    sentAt: now,
    attempts: 0,
    dueAt: now + delayMs,
    ttlFrom: now,
    expiresAt: never,
    diedAt: 0,
  };
  model.jobs.push(job);
  return job;
}

export function correct(model: JobModel): void {
  if (model.jobs.length === 0) {
    return;
  }
  const original = model.random.pick(model.jobs);
  const size = model.random.pick(sizes);
  const result = resultOf(model.leader.correct(original.offset, { size }));
  model.mayOverflow = false;
  const isDead = original.state === 'dead';
  const isOver = !isDead && model.deadlineOf(original) <= model.now;
  if (original.state === 'leased' || isOver) {
    return void assert.is(result, 'message_gone');
  }
  if (exceeds(model, size, original)) {
    return void assert.is(result, 'queue_full');
  }
  const keepsId =
    model.isUnique && (model.holders(original.dedupId).at(-1) ?? original) === original;
  model.end(original, 'dropped');
  const job = store(
    model,
    result,
    { dedupId: keepsId ? original.dedupId : '', key: '', owner: original.owner, size },
    0,
  );
  if (isDead) {
    return;
  }
  job.expiresAt = original.expiresAt;
  job.ttlFrom = original.ttlFrom;
}
