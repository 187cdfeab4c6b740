// Finds the workers that fail while others, at the same time, do not.
import { mergeErrors } from '../../../proto/diagnosis/error-pattern.ts';
import type { SickWorker } from '../../../proto/diagnosis/failure-causes.ts';
import { instantOf } from '../../../proto/diagnosis/verdict.ts';
import { hostOf, isNamed, workerName } from '../../../proto/diagnosis/worker-name.ts';
import { chanceOf, contrastMin, failuresMin, falseAlarmChance, type Round, type Steps } from './chance.ts';
import { comparedCausesMax } from './failure-sample.ts';
import { sickText } from './finding-text.ts';
import { hasLeft, type MergedWorkers, sumOf, type Worker } from './merge-workers.ts';
import { hasRecovered, type WorkerCause } from './recovery.ts';
import type { Trial } from './worker-counts.ts';

/** The sick workers of one cause. */
export interface Sickness {
  readonly id: string;
  readonly error: string;
  readonly workers: readonly SickWorker[];
}

/** One worker, or several that have a name or a host in common. */
interface Suspect {
  readonly name: string;
  readonly members: ReadonlySet<Worker>;
}

/** The messages of some workers in the rounds of a cause. */
interface Score {
  readonly failures: number;
  readonly acks: number;
}

type Rounds = readonly (readonly Trial<Worker>[])[];

const culpritsMax = 3;
const testedMax = 12;
/** A process in a crash loop is expected back for this long. */
const restartMs = 60_000;

export function* sickWorkers({ workers, rounds }: MergedWorkers, now: number): Steps<Sickness[]> {
  const failures = rounds.flat().filter(({ cause }) => cause !== undefined);
  const ids = [...Map.groupBy(failures, ({ cause }) => cause!)]
    .filter(([, trials]) => trials.length >= failuresMin)
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, comparedCausesMax)
    .map(([id]) => id);
  const suspects = suspectsAmong(workers);
  const found: Sickness[] = [];
  for (const id of ids) {
    const own = rounds.filter((round) => round.some(({ cause }) => cause === id));
    const culprits = yield* culpritsOf(id, own, suspects, falseAlarmChance / ids.length / suspects.length);
    const accused = culprits.flatMap(({ members }) => [...members]);
    // The rounds omit a time in which every attempt failed. The totals show whether the culprits still stand out.
    if (2 * failuresOf(accused, id) <= failuresOf(workers, id)) continue;
    const peers = [...new Set(own.flat().map(({ worker }) => worker))].filter((one) => !accused.includes(one));
    const errors = causesOf(accused, id).flatMap(({ error, count }) => (count > 0 ? [error] : []));
    const described = culprits.map((culprit) => describe(culprit, id, { workers, peers }, now));
    found.push({ id, error: errors.reduce(mergeErrors), workers: described });
  }
  return found;
}

/** Lists each worker, the workers of each name, those of each host, and the processes that have ended on each host. */
function suspectsAmong(workers: readonly Worker[]): Suspect[] {
  const byName = Map.groupBy(workers, workerName);
  const labelOf = (worker: Worker) => {
    const name = workerName(worker);
    const isAmbiguous = isNamed(worker) && worker.process !== undefined && byName.get(name)!.length > 1;
    return isAmbiguous ? `${name} (${worker.process})` : name;
  };
  const pools: [string, Worker[]][] = [...byName];
  for (const [host, own] of Map.groupBy(workers, hostOf)) {
    if (host === undefined) continue;
    pools.push([host, own], [host, own.filter(({ isConnected }) => !isConnected)]);
  }
  return [
    ...workers.map((worker) => ({ name: labelOf(worker), members: new Set([worker]) })),
    ...pools.filter(([, own]) => own.length > 1).map(([name, own]) => ({ name, members: new Set(own) })),
  ];
}

function* culpritsOf(id: string, rounds: Rounds, suspects: readonly Suspect[], chanceMax: number): Steps<Suspect[]> {
  const scores = new Map<Worker, Score>();
  for (const [worker, trials] of Map.groupBy(rounds.flat(), (trial) => trial.worker)) {
    const failures = trials.filter(({ cause }) => cause === id).length;
    scores.set(worker, { failures, acks: sumOf(trials, ({ cause, messages }) => (cause ? 0 : messages)) });
  }
  const scoreOf = (workers: Iterable<Worker>): Score => totalOf([...workers].flatMap((one) => scores.get(one) ?? []));
  const all = scoreOf(scores.keys());
  const ranked = suspects
    .map((suspect) => ({ suspect, own: scoreOf(suspect.members) }))
    .filter(({ own }) => own.failures >= failuresMin)
    .map((one) => ({ ...one, lead: one.own.failures / all.failures - one.own.acks / all.acks }))
    .sort((a, b) => b.lead - a.lead || a.suspect.members.size - b.suspect.members.size);
  const culprits: Suspect[] = [];
  for (const { suspect, own } of ranked.slice(0, testedMax)) {
    yield;
    const { members } = suspect;
    if (culprits.some((culprit) => [...culprit.members].some((worker) => members.has(worker)))) continue;
    const others = [...scores].filter(([worker]) => !members.has(worker)).map(([, score]) => score);
    if (standsOut(own, others) && chanceOf(rounds.map((round) => tally(round, id, members))) <= chanceMax)
      culprits.push(suspect);
  }
  return culprits.slice(0, culpritsMax);
}

const totalOf = (scores: readonly Score[]): Score => ({
  failures: sumOf(scores, ({ failures }) => failures),
  acks: sumOf(scores, ({ acks }) => acks),
});

const failedShare = ({ failures, acks }: Score): number => failures / Math.max(1, failures + acks);

/** Whether most of the other workers' acks come from workers that fail far less, and that had enough jobs to show it. */
function standsOut(own: Score, others: readonly Score[]): boolean {
  const healthy = totalOf(others.filter((other) => contrastMin * failedShare(other) <= failedShare(own)));
  const expectedFailures = healthy.acks * failedShare(totalOf([own, healthy]));
  return 2 * healthy.acks > totalOf(others).acks && expectedFailures >= failuresMin;
}

function tally(round: readonly Trial<Worker>[], id: string, members: ReadonlySet<Worker>): Round {
  const suspects = round.filter(({ worker }) => members.has(worker));
  return {
    outcomes: round.length,
    failures: round.filter(({ cause }) => cause === id).length,
    suspects: suspects.length,
    failedSuspects: suspects.filter(({ cause }) => cause === id).length,
  };
}

const causesOf = (workers: readonly Worker[], id: string): WorkerCause[] =>
  workers.flatMap(({ causes }) => causes.filter((cause) => cause.id === id));

const failuresOf = (workers: readonly Worker[], id: string): number =>
  sumOf(causesOf(workers, id), ({ count }) => count);

function failsWith(worker: Worker, id: string, now: number): boolean {
  const parts = causesOf([worker], id).filter(({ count }) => count > 0);
  return parts.length > 0 && !hasRecovered(parts, now);
}

/** The date at which a worker's counts of a cause began. */
function countedSince(worker: Worker, id: string): number {
  const parts = causesOf([worker], id);
  return parts.length > 0 ? Math.min(...parts.map(({ since }) => since)) : worker.since;
}

function describe(
  { name, members }: Suspect,
  id: string,
  { workers, peers }: Record<'workers' | 'peers', readonly Worker[]>,
  now: number,
): SickWorker {
  const own = [...members];
  const isAround = (worker: Worker) => !hasLeft(worker, now) || (own.length > 1 && now - worker.lastAt < restartMs);
  const attemptsOf = (some: readonly Worker[]) =>
    sumOf(some, ({ acks, failures }) => acks + failures) - sumOf(causesOf(some, id), (one) => one.attemptsBefore);
  const since = [...own, ...peers].reduce((first, worker) => Math.min(first, countedSince(worker, id)), now);
  const facts = {
    name,
    processes: own.length,
    failures: failuresOf(own, id),
    attempts: attemptsOf(own),
    others: { workers: peers.length, failures: failuresOf(peers, id), attempts: attemptsOf(peers) },
    since: instantOf(since),
    isFailing: own.some((worker) => isAround(worker) && failsWith(worker, id, now)),
  };
  return { ...facts, sentence: sickText(facts, failuresOf(workers, id), now - since) };
}
