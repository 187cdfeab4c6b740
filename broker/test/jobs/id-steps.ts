// The steps of the model test of dedup ids. Each makes real calls, and compares with id-model.ts.
import * as assert from 'uvu/assert';
import type { Delivery, Receipt } from '../../../tui/client/client.ts';
import { waitUntil } from '../rig/wait-until.ts';
import type { Random } from '../simulation/random.ts';
import { type Caller, type IdModel, isLive, type ModelJob } from './id-model.ts';

export interface IdRig {
  readonly random: Random;
  readonly model: IdModel;
  readonly operator: Caller;
  readonly callers: readonly Caller[];
  nextPayload(): number;
  /** Runs `chasqui queue move dead jobs` as the operator, and returns its JSON. */
  runMove(): Promise<{ moved: number; withoutId?: number }>;
  /** Restarts the node cleanly, and calls `whileDown` in between. */
  restart(whileDown: () => Promise<void>): Promise<void>;
}

const dedupIds = ['job/a', 'job/b', 'job/c'];
const slotMs = 10_000;
const offsetOf = ({ id }: ModelJob) => Number(id!.split('-')[1]);
const codeOf = ({ code }: { code: string }) => code;

/** Starts a send. The returned check runs once the earlier calls have shown their message ids. */
function startSend(rig: IdRig, caller: Caller, dedupId: string, lastOfKey: Map<string, number>) {
  const payload = rig.nextPayload();
  const replace = rig.random.chance(0.35);
  const key = rig.random.pick(['x', 'y']);
  const expected = rig.model.send(caller, payload, dedupId, replace);
  const sent = caller.client.queue('jobs').send({ payload, dedupId, key, replace }).catch(codeOf);

  return async () => {
    const receipt = (await sent) as Receipt;
    const call = `${caller.name} ${replace ? 'replaces' : 'sends'} ${dedupId}`;
    if (expected === 'forbidden') {
      return void assert.is(receipt, expected, `${call}, and may not`);
    }

    expected.job.id ??= receipt.id;
    const reported = [receipt.id ?? receipt, receipt.duplicate === true];
    assert.equal(reported, [expected.job.id, expected.duplicate], call);
    if (!receipt.duplicate) {
      assert.ok(receipt.offset > (lastOfKey.get(key) ?? 0), `${call} before an earlier send`);
      lastOfKey.set(key, receipt.offset);
    }
  };
}

function startCancel({ model }: IdRig, caller: Caller, dedupId: string) {
  const expected = model.cancel(caller, dedupId, performance.now() + slotMs);
  const cancelled = caller.client
    .queue('jobs')
    .cancel(dedupId)
    .then(({ cancelled }) => cancelled.map(({ id }) => id), codeOf);

  return async () => {
    const ids = expected === 'forbidden' ? expected : expected.map(({ id }) => id);
    assert.equal(await cancelled, ids, `${caller.name} cancels ${dedupId}`);
  };
}

/** Makes several sends and cancels of one caller, and awaits none before the last has begun. */
async function burst(rig: IdRig): Promise<void> {
  const { random } = rig;
  const caller = random.pick(rig.callers);
  const lastOfKey = new Map<string, number>();
  const checks = Array.from({ length: random.between(1, 7) }, () => {
    const dedupId = random.pick(dedupIds);
    return random.chance(0.35)
      ? startCancel(rig, caller, dedupId)
      : startSend(rig, caller, dedupId, lastOfKey);
  });

  for (const check of checks) {
    await check();
  }
}

/** Receives every job that may start, and demands that no other one does. */
async function receive({ model, operator }: IdRig): Promise<void> {
  const waiting = model.jobs.filter(({ state }) => state === 'waiting');
  const free = waiting.filter((job) => model.startsFrom(job) === 0);

  // A replacement becomes ready a moment after the end of the job before it.
  const deliveries: Delivery[] = [];
  await waitUntil('the free jobs are delivered', async () => {
    deliveries.push(...(await operator.client.queues.messages.receive('jobs', { max: 100 })));
    return free.every((job) => deliveries.some(({ id }) => id === job.id));
  });

  for (const { id, lease } of deliveries) {
    const job = waiting.find((one) => one.id === id);
    assert.ok(job, `${id} is delivered, and does not wait`);
    assert.ok(model.startsFrom(job) <= performance.now(), `${job.dedupId} runs twice at once`);
    Object.assign(job, { state: 'leased', lease });
  }
}

/** Makes a step that acts on one of some jobs, if there is one. */
const onOne =
  (jobsOf: (model: IdModel) => ModelJob[], act: (rig: IdRig, job: ModelJob) => Promise<void>) =>
  async (rig: IdRig) => {
    const jobs = jobsOf(rig.model);
    if (jobs.length > 0) {
      await act(rig, rig.random.pick(jobs));
    }
  };

/** Makes a step that first receives, because a burst soon cancels most running jobs. */
const afterReceive = (step: (rig: IdRig) => Promise<void>) => (rig: IdRig) =>
  receive(rig).then(() => step(rig));

const running = ({ jobs }: IdModel) => jobs.filter(({ state }) => state === 'leased');

async function ack({ model, operator }: IdRig, job: ModelJob): Promise<void> {
  const ackWithResult = [{ lease: job.lease!, result: job.payload }];
  await operator.client.queue('jobs').settle({ ackWithResult });
  model.ack(job);
}

async function reject({ model, operator: { client } }: IdRig, job: ModelJob): Promise<void> {
  await client.queue('jobs').settle({ reject: [{ lease: job.lease! }] });
  model.reject(job);
  await waitUntil('the dead letter has moved', async () => {
    const { counts } = await client.queues.info('jobs');
    return counts.dead === 0;
  });
}

async function letGo({ model, operator }: IdRig, job: ModelJob): Promise<void> {
  await operator.client.queue('jobs').settle({ release: [job.lease!] });
  model.slots.delete(job);
}

/** Learns the message ids of the jobs that a move has stored, and checks their dedup ids. */
async function followMove({ model, operator }: IdRig): Promise<ModelJob[]> {
  const jobs = model.copyLetters();
  const { messages } = await operator.client.queue('jobs').browse({ limit: 200 });
  for (const job of jobs) {
    const copy = messages.find(({ payload }) => payload === job.payload);
    assert.ok(copy, `the move has lost ${job.dedupId}`);
    assert.is(copy.dedupId === job.dedupId, job.hasId, `whether ${job.dedupId} gets its id back`);
    job.id = copy.id;
  }
  return jobs;
}

async function move(rig: IdRig): Promise<void> {
  const { moved, withoutId = 0 } = await rig.runMove();
  const jobs = await followMove(rig);
  assert.is(moved, rig.model.letters.splice(0).length);
  assert.is(withoutId, jobs.filter(({ hasId }) => !hasId).length);
}

/** Does what a move does that is killed before its acks. */
async function interruptedMove(rig: IdRig): Promise<void> {
  const { queues } = rig.operator.client;
  const letters = await queues.messages.receive('dead', { max: 100, waitMs: 0 });
  if (letters.length === 0) {
    return;
  }

  await queues.copyMessages('dead', { to: 'jobs', ids: letters.map(({ id }) => id) });
  await queues.messages.settle('dead', { release: letters.map(({ lease }) => lease) });
  await followMove(rig);
}

const foundAs = {
  waiting: { state: 'waiting' },
  leased: { state: 'leased' },
  acked: { state: 'acked' },
  cancelled: { state: 'dropped', reason: 'deleted' },
  replaced: { state: 'dropped', reason: 'replaced' },
  moved: { state: 'dropped', reason: 'deleted', movedTo: 'dead' },
};

async function find({ random, model, callers }: IdRig): Promise<void> {
  const caller = random.pick(callers);
  const dedupId = random.pick(dedupIds);
  const job = model.find(caller, dedupId);
  const found = await caller.client.queue('jobs').find(dedupId);

  const expected = job && {
    id: job.id,
    ...foundAs[job.state],
    ...(job.state === 'acked' && { result: job.payload }),
  };
  const actual = found && {
    id: found.id,
    state: found.state === 'ready' || found.state === 'scheduled' ? 'waiting' : found.state,
    ...(found.reason && { reason: found.reason }),
    ...(found.movedTo && { movedTo: found.movedTo.queue }),
    ...(found.result !== undefined && { result: found.result }),
  };
  assert.equal(actual, expected, `${caller.name} finds ${dedupId}`);
}

async function countPrefix({ random, model, callers }: IdRig): Promise<void> {
  const caller = random.pick(callers);
  const found = await caller.client.queues.countPrefix('jobs', 'job/').catch(codeOf);
  if (typeof found === 'string') {
    return void assert.is(found, 'forbidden');
  }

  const jobs = model.jobs.filter((job) => job.hasId && isLive(job) && model.mayChange(caller, job));
  // A send may overtake one with another id that waits for a cancel.
  const stored = jobs.toSorted((a, b) => offsetOf(a) - offsetOf(b));
  const shown = stored.filter((job) => model.mayRead(caller, job)).map(({ dedupId }) => dedupId);
  assert.equal([found.count, found.examples], [jobs.length, shown.slice(0, 3)], caller.name);
}

/** Restarts the node. The calls of a burst begin while it is down, so each needs a retry. */
async function restart(rig: IdRig): Promise<void> {
  rig.model.slots.clear();
  await rig.restart(() => burst(rig));
}

export const idSteps = {
  burst: { weight: 10, run: burst },
  receive: { weight: 5, run: receive },
  ack: { weight: 6, run: afterReceive(onOne(running, ack)) },
  reject: { weight: 4, run: afterReceive(onOne(running, reject)) },
  'let go': { weight: 1.5, run: onOne(({ slots }) => [...slots.keys()], letGo) },
  move: { weight: 2, run: move },
  'interrupted move': { weight: 2, run: interruptedMove },
  find: { weight: 10, run: find },
  count: { weight: 3, run: countPrefix },
  restart: { weight: 0.6, run: restart },
};

/** Demands that the queue has stored each job of the model once, and no other. */
export async function compareCounts({ model, operator }: IdRig): Promise<void> {
  const { ready, scheduled, leased, accepted } = (await operator.client.queues.info('jobs')).counts;
  const live = model.jobs.filter(isLive).length;
  assert.equal([accepted, ready + scheduled + leased], [model.jobs.length, live], 'the counts');
}
