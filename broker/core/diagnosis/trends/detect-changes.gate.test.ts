import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { changeLines } from '../../../../proto/shared/diagnosis/groups/load-change-text.ts';
import {
  healthyQueues,
  incidentsWithCulprit,
  incidentsWithoutCulprit,
  type Planned,
  risesWithCulprit,
  risesWithoutCulprit,
} from '../test/queue-plans.ts';
import { between, type Random, shareOf } from '../test/random-queues.ts';
import { type Extends, type Observation, replay } from '../test/replay-timings.ts';
import { sendTimes, start } from '../test/simulated-queue.ts';

const minuteMs = 60_000;
const runs = Number(process.env.RUNS ?? 4);
const repeat = `To repeat it: SEED=${process.env.SEED ?? 1} npm test -- detect-changes`;
const always: Extends = () => true;
const never: Extends = () => false;
type Planner = (random: Random) => Planned;

/** The changes that a finding would name. There is none without lateness or a backlog. */
function named({ late, ready, changes }: Observation): string[] {
  if (!changes || (!late && ready < 10)) {
    return [];
  }
  const dates = {
    arrivals: changes.arrivalsRoseAt,
    'run time': changes.runTimeRoseAt,
    workers: changes.workersFellAt,
  };
  return Object.entries(dates).flatMap(([name, at]) => (at ? [name] : []));
}

const steady = healthyQueues['a steady load']!;

/**
 * Each worker takes ten messages, and runs them one after another. The load rises until they are
 * all busy.
 */
const sqsBatches: Planner = (random) => {
  const plan = healthyQueues.prefetch!(random);
  const single = ({ name }: { name: string }, n: number) => ({
    name: `${name}-${n}`,
    slots: 1,
    prefetch: 9,
  });
  const workers = plan.workers.flatMap((one) =>
    Array.from({ length: one.slots }, (_, n) => single(one, n)),
  );
  return { ...plan, workers };
};

/** Stretches every time of a queue, so that a job comes every few minutes. */
const slowly =
  (planner: Planner, factor: number): Planner =>
  (random) => {
    const plan = planner(random);
    const stretch = (at: number) => start + (at - start) * factor;
    return {
      now: stretch(plan.now),
      changeAt: stretch(plan.changeAt),
      sends: plan.sends.map((send) => ({ ...send, sentAt: stretch(send.sentAt) })),
      workers: plan.workers.map((worker) => ({
        ...worker,
        ...(worker.until && { until: stretch(worker.until) }),
      })),
      runMs: (job, at, worker) => factor * plan.runMs(job, start + (at - start) / factor, worker),
    };
  };

/** For each healthy queue, the changes that really happen in it. */
const healthy: readonly (readonly [name: string, plan: Planner, ...happens: string[]])[] = [
  ...[
    'a steady load',
    'a batch that takes an hour',
    'one kind of job that is always slow',
    'a failover',
  ].map((name) => [name, healthyQueues[name]!] as const),
  ['low priorities that wait', healthyQueues['low priorities that wait']!],
  ['a hot key', healthyQueues['a hot key']!],
  ['prefetch', healthyQueues.prefetch!, 'arrivals'],
  ['SQS batches', sqsBatches, 'arrivals'],
  ['an autoscaler', healthyQueues['an autoscaler']!, 'arrivals'],
  ['a rolling deploy', healthyQueues['a rolling deploy']!, 'workers'],
];

test('a healthy queue is accused in at most 1 % of the observations: of lost workers, a change or a wait that it never has', () => {
  const accused: string[] = [];
  let total = 0;
  for (const [name, planner, ...happens] of healthy) {
    shareOf(runs, (random) => {
      const plan = planner(random);
      const observations = replay(plan, random() < 0.5 ? always : never);
      const isOverloaded =
        name === 'an autoscaler' || observations.some(({ waitedMs }) => waitedMs > 45_000);
      const mayBeLate = isOverloaded && name !== 'a batch that takes an hour';
      const isWrong = (observation: Observation) =>
        observation.areHoldersSilent ||
        (observation.late && !mayBeLate) ||
        named(observation).some((one) => !happens.includes(one));
      total += observations.length;
      accused.push(
        ...observations.filter(isWrong).map((observation) => `${name}: ${named(observation)}`),
      );
      return true;
    });
  }
  assert.ok(
    accused.length <= total / 100,
    `${accused.length} of ${total}:\n${accused.join('\n')}\n${repeat}`,
  );
});

const flood = incidentsWithCulprit['a flood at once']!;
const allSlower = incidentsWithoutCulprit['all jobs get slower']!;
const workersLeave = incidentsWithoutCulprit['most workers leave, and one kind was always slow']!;

const incidents: readonly (readonly [name: string, plan: Planner, changed: string])[] = [
  ['a flood at once', flood, 'arrivals'],
  ['a flood that goes on', incidentsWithCulprit['a flood that goes on']!, 'arrivals'],
  ['all jobs get slower', allSlower, 'run time'],
  ['one kind gets slow', incidentsWithCulprit['one kind of job gets slow']!, 'run time'],
  ['some jobs hang', incidentsWithCulprit['some jobs hang because of their input']!, 'run time'],
  ['most workers leave', workersLeave, 'workers'],
];

const isFound = (observation: Observation, changed: string) =>
  observation.late !== undefined && named(observation).join() === changed;

test('95 % of the planted incidents are late, with the one thing that changed', () => {
  const shares = incidents.map(([, planner, changed]) =>
    shareOf(runs, (random) => isFound(replay(planner(random), always, Infinity).at(-1)!, changed)),
  );
  const share = shares.reduce((sum, one) => sum + one) / shares.length;
  assert.ok(
    share >= 0.95,
    `${incidents.map(([name], index) => `${name}: ${shares[index]}\n`).join('')}${repeat}`,
  );
});

test('90 % of the rises of 15 minutes to an hour are found, with the one thing that changed', () => {
  const rises = { ...risesWithCulprit, ...risesWithoutCulprit };
  const shares = Object.entries(rises).map(([name, planner]) => {
    const changed = name.endsWith('slower') ? 'run time' : 'arrivals';
    const find = (random: Random) =>
      isFound(replay(planner(random), always, Infinity).at(-1)!, changed);
    return shareOf(runs, find);
  });
  const share = shares.reduce((sum, one) => sum + one) / shares.length;
  assert.ok(share >= 0.9, `${shares}. ${repeat}`);
});

test('a new leader that finds an incident calls no stat "as before"', () => {
  for (const [name, planner] of incidents) {
    shareOf(runs / 2, (random) => {
      const plan = planner(random);
      const failoverAt = plan.changeAt + 3 * minuteMs;
      const observations = replay({ ...plan, failoverAt }, always);
      const wasLate = observations.findLast(({ at }) => at < failoverAt)!.late !== undefined;
      const lines = observations
        .filter(({ at }) => wasLate && at > failoverAt)
        .flatMap(({ changes, at }) => changeLines({ ...changes }, at));
      assert.not.match(lines.join(), 'as before', `${name}: ${lines}. ${repeat}`);
      return true;
    });
  }
});

test('incidents are found in slow queues too', () => {
  for (const [planner, changed] of [
    [flood, 'arrivals'],
    [allSlower, 'run time'],
    [workersLeave, 'workers'],
  ] as const) {
    const find = (random: Random) =>
      isFound(replay(slowly(planner, 40)(random), always, Infinity).at(-1)!, changed);
    assert.ok(shareOf(1, find) === 1, `${changed}. ${repeat}`);
  }
});

/** Ten minutes at 2/s with four workers, and then an incident that has lasted for two hours. */
function longIncident(random: Random, changes: (changeAt: number) => Partial<Planned>): Planned {
  const changeAt = start + 10 * minuteMs + between(random, 0, 2_000);
  const now = changeAt + 120 * minuteMs;
  const sends = sendTimes(random, start, now, 2).map((sentAt) => ({ sentAt, payload: {} }));
  const workers = [1, 2, 3, 4].map((n) => ({ name: `web-${n}`, slots: 1 }));
  const { sends: more = [], ...changed } = changes(changeAt);
  return {
    changeAt,
    now,
    workers,
    runMs: () => 1_000 + 1_000 * random(),
    ...changed,
    sends: [...sends, ...more],
  };
}

test('after two hours, the time of the change and the stats before it are still known', () => {
  shareOf(1, (random) => {
    const lastChanges = (plan: Planned) => replay(plan, always, Infinity).at(-1)!.changes!;
    const isNear = (at: string | undefined, { changeAt }: Planned) =>
      Math.abs(Date.parse(at!) - changeAt) < minuteMs;
    const slower = longIncident(random, (changeAt) => ({
      runMs: (_job, at) => (at < changeAt ? 1_500 : 15_000),
    }));
    const { runTimeRoseAt, runMsBefore, runMsAfter, arrivalsRoseAt } = lastChanges(slower);
    assert.ok(isNear(runTimeRoseAt, slower) && !arrivalsRoseAt, repeat);
    assert.ok(
      runMsBefore < 1_700 && runMsAfter > 13_000,
      `${runMsBefore} to ${runMsAfter}. ${repeat}`,
    );
    const burst = (sentAt: number) =>
      Array.from({ length: 12_000 }, () => ({ sentAt, payload: {} }));
    const flooded = longIncident(random, (changeAt) => ({ sends: burst(changeAt) }));
    const changes = lastChanges(flooded);
    assert.ok(isNear(changes.arrivalsRoseAt, flooded) && !changes.runTimeRoseAt, repeat);
    assert.ok(
      changes.arrivalsBefore < 2.5 && changes.arrivalsAfter > 500,
      `${JSON.stringify(changes)}. ${repeat}`,
    );
    return true;
  });
});

test('killed workers count as gone once their leases have run out, and their jobs do not count as slow', () => {
  const killAll = (random: Random, survivor?: string) => {
    const plan = steady(random);
    const isDead = (worker: string, at: number) => worker !== survivor && at >= plan.changeAt;
    const runMs: Planned['runMs'] = (job, at, worker) =>
      isDead(worker, at) ? 1e9 : plan.runMs(job, at, worker);
    const workers = [...plan.workers, ...(survivor ? [{ name: survivor, slots: 1 }] : [])];
    const leases = survivor && { leaseMs: 30_000 };
    return replay(
      { ...plan, workers, runMs, ...leases },
      (worker, at) => !isDead(worker, at),
      Infinity,
    ).at(-1)!;
  };
  assert.is(
    shareOf(runs, (random) => killAll(random).areHoldersSilent),
    1,
    repeat,
  );
  assert.ok(shareOf(runs, (random) => isFound(killAll(random, 'last'), 'workers')) >= 0.75, repeat);
});

test.run();
