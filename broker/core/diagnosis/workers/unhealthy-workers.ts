// Finds the workers that fail while others, at the same time, do not.

import type { SickWorker } from '../../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { mergeErrors } from '../../../../proto/shared/diagnosis/error-pattern.ts';
import {
  formatAge,
  formatCount,
  instantOf,
} from '../../../../proto/shared/diagnosis/format-text.ts';
import type { Steps } from '../../../../proto/shared/stepwise-work.ts';
import { lastFailurePeriod } from '../failures/failure-periods.ts';
import { comparedCausesMax } from '../failures/failure-sample-types.ts';
import { failuresMin, falseAlarmChance } from '../traits/significance.ts';
import {
  hasLeft,
  type MergedWorker,
  type MergedWorkers,
  messagesIn,
  type Trial,
} from './merge-worker-reports.ts';
import { findSuspectWorkers, type IsFailure } from './suspect-workers.ts';
import { coveringPools, poolsOf, type WorkerPool } from './worker-pools.ts';

/**
 * The unhealthy workers of one cause. Causes that follow from one problem have the same list of
 * workers.
 */
export interface WorkerProblem {
  readonly id: string;
  readonly error: string;
  readonly workers: readonly SickWorker[];
}

/** The workers that have most failures of an incident, and all trials since it began. */
interface Finding {
  readonly unhealthy: ReadonlySet<MergedWorker>;
  readonly trials: readonly Trial[];
  readonly isFailure: IsFailure;
}

/** More unhealthy workers without a common name are described together. */
const namedMax = 3;
/** A process in a crash loop is expected back for this long. */
const restartMs = 60_000;
/**
 * A worker that failed rarely needs very many acks to prove its recovery. After this time, so many
 * are enough.
 */
const quiet = { ms: 15 * 60_000, acks: 20 };

export function* findUnhealthyWorkers(record: MergedWorkers, now: number): Steps<WorkerProblem[]> {
  const failures = record.trials.filter(
    ({ cause }) => cause !== undefined && record.causes.has(cause),
  );
  const byCause = [...Map.groupBy(failures, ({ cause }) => cause!)].sort(
    ([, a], [, b]) => b.length - a.length,
  );
  const tested = byCause
    .filter(([, trials]) => trials.length >= failuresMin)
    .slice(0, comparedCausesMax);
  const pools = poolsOf(record.workers);
  const chanceMax = falseAlarmChance / (tested.length + 1);
  const found = new Map<string, readonly SickWorker[]>();
  for (const [id] of tested) {
    const finding = find(record, ({ cause }) => cause === id, pools, chanceMax);
    if (finding) {
      found.set(id, describe(finding, record, pools, now));
    }
    yield;
  }
  // One problem may give many causes, such as one for each tenant's name. So all failures are also
  // tested together.
  const rest = byCause.filter(([id]) => !found.has(id));
  const overall =
    byCause.length > 1 && rest.length > 0 && find(record, isAnyFailure, pools, chanceMax);
  if (overall) {
    const workers = describe(overall, record, pools, now);
    const isExplained = ({ worker, endedAt }: Trial) =>
      overall.unhealthy.has(worker) && endedAt >= overall.trials[0]!.endedAt;
    for (const [id, trials] of rest) {
      if (trials.every(isExplained)) {
        found.set(id, workers);
      }
    }
  }
  return Array.from(found, ([id, workers]) => {
    const errors = record.causes.get(id)!.map(({ error }) => error);
    return { id, error: errors.reduce(mergeErrors), workers };
  });
}

const isAnyFailure: IsFailure = ({ cause }) => cause !== undefined;

/** The last incident among some trials. A failure that repeats an earlier one does not count. */
const incidentIn = (trials: readonly Trial[], isFailure: IsFailure) =>
  lastFailurePeriod(trials, (trial) => isFailure(trial) && !trial.isRepeat);

function find(
  record: MergedWorkers,
  isFailure: IsFailure,
  pools: readonly WorkerPool<MergedWorker>[],
  chanceMax: number,
): Finding | undefined {
  const findAmong = (isCounted: (trial: Trial) => boolean): Finding | undefined => {
    const rounds = record.rounds.map((round) =>
      round.filter((trial) => isCounted(trial) && !trial.isRepeat),
    );
    const unhealthy = findSuspectWorkers(rounds, isFailure, pools, chanceMax);
    return unhealthy && { unhealthy, trials: record.trials.filter(isCounted), isFailure };
  };
  const incident = incidentIn(withoutHealthyAcks(record.trials, isFailure), isFailure);
  const found = incident && findAmong(({ endedAt }) => endedAt >= incident.since);
  if (found === undefined || hasMostFailures(found)) {
    return found;
  }
  // The test omits a time in which every attempt failed. If the others have recovered since, the
  // counts begin there.
  const ofOthers = found.trials.filter(({ worker }) => !found.unhealthy.has(worker));
  const pausedAt = incidentIn(ofOthers, isFailure)?.pausedAt ?? Number.POSITIVE_INFINITY;
  const firstAck = ofOthers.find(({ endedAt }) => endedAt > pausedAt);
  const later = firstAck && findAmong(({ endedAt }) => endedAt >= firstAck.endedAt);
  return later && hasMostFailures(later) ? later : undefined;
}

/**
 * Omits the acks of workers that hardly failed. They say nothing about when an unhealthy worker
 * recovered.
 */
function withoutHealthyAcks(trials: readonly Trial[], isFailure: IsFailure): Trial[] {
  const failures = Map.groupBy(trials.filter(isFailure), ({ worker }) => worker);
  return trials.filter(
    (trial) => isFailure(trial) || (failures.get(trial.worker)?.length ?? 0) >= failuresMin,
  );
}

function hasMostFailures({ unhealthy, trials, isFailure }: Finding): boolean {
  const failures = trials.filter(isFailure);
  return (
    2 * messagesIn(failures.filter(({ worker }) => unhealthy.has(worker))) > messagesIn(failures)
  );
}

function describe(
  finding: Finding,
  record: MergedWorkers,
  pools: readonly WorkerPool<MergedWorker>[],
  now: number,
): SickWorker[] {
  const { unhealthy, trials, isFailure } = finding;
  const countsOf = (some: readonly Trial[]) => ({
    failures: messagesIn(some.filter(isFailure)),
    attempts: messagesIn(some),
  });
  const healthy = trials.filter(({ worker }) => !unhealthy.has(worker));
  const others = {
    workers: new Set(healthy.map(({ worker }) => worker)).size,
    ...countsOf(healthy),
  };
  const since = trials[0]!.endedAt;
  const counted = {
    failures: countsOf(trials).failures,
    ms: now - since,
    isSample: since <= record.droppedUntil,
  };
  return namesOf(unhealthy, pools).map(({ name, members }) => {
    const own = trials.filter(({ worker }) => members.has(worker));
    const facts = {
      name,
      processes: new Set(own.map(({ worker }) => worker)).size,
      ...countsOf(own),
      others,
      since: instantOf(since),
      isFailing: isStillFailing(finding, members, now),
    };
    return { ...facts, sentence: unhealthyText(facts, counted) };
  });
}

function namesOf(
  unhealthy: ReadonlySet<MergedWorker>,
  pools: readonly WorkerPool<MergedWorker>[],
): WorkerPool<MergedWorker>[] {
  const cover = coveringPools(unhealthy, pools);
  if (cover.length <= namedMax) {
    return cover;
  }
  const first = cover.slice(0, namedMax).map(({ name }) => name);
  return [
    {
      name: `${first.join(', ')} and ${formatCount(cover.length - namedMax)} more`,
      members: unhealthy,
    },
  ];
}

function isStillFailing(
  { trials, isFailure }: Finding,
  members: ReadonlySet<MergedWorker>,
  now: number,
): boolean {
  const isAround = (worker: MergedWorker) =>
    !hasLeft(worker, now) || (members.size > 1 && now - worker.lastAt < restartMs);
  const own = trials.filter(({ worker }) => members.has(worker) && isAround(worker));
  const incident = incidentIn(own, isFailure);
  if (incident === undefined || incident.isOver) {
    return false;
  }
  return now - incident.lastAt < quiet.ms || incident.acksSince < quiet.acks;
}

/** `counted` has the failures of all workers, and the time that the counts cover. */
function unhealthyText(
  { name, processes, failures, others }: Omit<SickWorker, 'sentence'>,
  counted: { readonly failures: number; readonly ms: number; readonly isSample: boolean },
): string {
  const total = formatCount(counted.failures);
  const amount =
    failures === counted.failures && !counted.isSample
      ? `All ${total}`
      : `${formatCount(failures)} of ${total}`;
  const sampled = counted.isSample ? ' sampled' : '';
  const where = processes > 1 ? `${name}, in ${formatCount(processes)} processes` : name;
  const peers = others.workers === 1 ? 'worker' : `${formatCount(others.workers)} workers`;
  const theirs = `${others.failures === 0 ? 'none' : formatCount(others.failures)} of ${formatCount(others.attempts)}`;
  const period = formatAge(Math.max(1_000, counted.ms));
  return `${amount}${sampled} failed attempts were on ${where}. The other ${peers} failed ${theirs}${sampled} jobs in the last ${period}.`;
}
