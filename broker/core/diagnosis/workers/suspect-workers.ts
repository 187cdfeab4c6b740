// Chooses the one set of workers that explains some failures best, and tests it.
//
// A candidate is a pool, or any number of the workers that fail most. There are far more sets of
// the second kind, so one of them fits more easily by chance. Each candidate therefore pays for the
// number of sets that were as likely a choice.
import { sumOf } from '../../../../proto/shared/sum.ts';
import { contrastMin, failuresMin, type OutcomeRound, pValueOf } from '../traits/significance.ts';
import { type MergedWorker, messagesIn, type Trial } from './merge-worker-reports.ts';
import type { WorkerPool } from './worker-pools.ts';

export type IsFailure = (trial: Trial) => boolean;

/** Acks count by their messages, because a large batch is more likely to contain a failure. */
interface Score {
  readonly failures: number;
  readonly acks: number;
}

interface Candidate {
  readonly members: Iterable<MergedWorker>;
  readonly score: Score;
  /** The logarithm of the number of sets that this one was chosen from. */
  readonly logChoices: number;
}

/**
 * The workers that fail far more often than the others in the same rounds. Undefined if chance
 * explains that.
 */
export function findSuspectWorkers(
  allRounds: readonly (readonly Trial[])[],
  isFailure: IsFailure,
  pools: readonly WorkerPool<MergedWorker>[],
  chanceMax: number,
): ReadonlySet<MergedWorker> | undefined {
  const rounds = allRounds.filter((round) => round.some(isFailure) && round.some(isAck));
  const scores = new Map<MergedWorker, Score>();
  for (const [worker, trials] of Map.groupBy(rounds.flat(), (trial) => trial.worker)) {
    scores.set(worker, {
      failures: trials.filter(isFailure).length,
      acks: messagesIn(trials.filter(isAck)),
    });
  }
  const all = totalOf([...scores.values()]);
  const ofPools = pools.map(({ members }) => {
    const score = totalOf([...members].flatMap((worker) => scores.get(worker) ?? []));
    return { members, score, logChoices: Math.log(pools.length) };
  });
  const merit = ({ score, logChoices }: Candidate) =>
    logFit(score) + logFit(without(all, score)) - logChoices;
  const [best] = [...ofPools, ...worstWorkers(scores, all)]
    .filter(({ score }) => standsOut(score, without(all, score)))
    .sort((a, b) => merit(b) - merit(a));
  if (best === undefined) {
    return undefined;
  }
  const members = new Set(best.members);
  const chance = pValueOf(rounds.map((round) => tally(round, isFailure, members)));
  return Math.log(chance) + best.logChoices <= Math.log(chanceMax) ? members : undefined;
}

/**
 * The two workers that fail most, the three, and so on. Each must have enough failures of its own.
 */
function worstWorkers(scores: ReadonlyMap<MergedWorker, Score>, all: Score): Candidate[] {
  const excess = ({ failures, acks }: Score) => failures - failedShare(all) * (failures + acks);
  const ranked = [...scores]
    .filter(([, score]) => score.failures >= failuresMin)
    .sort(([, a], [, b]) => excess(b) - excess(a));
  const candidates: Candidate[] = [];
  let logChoices = Math.log(scores.size);
  for (let size = 1; size <= ranked.length; size++) {
    logChoices += Math.log((scores.size - size + 1) / size);
    const worst = new Map(ranked.slice(0, size));
    if (size > 1) {
      candidates.push({
        members: [...worst.keys()],
        score: totalOf([...worst.values()]),
        logChoices,
      });
    }
  }
  return candidates;
}

/** Whether the others fail far less, and had enough jobs to show it. */
function standsOut(own: Score, others: Score): boolean {
  const expectedFailures = others.acks * failedShare(totalOf([own, others]));
  const isContrast = contrastMin * failedShare(others) <= failedShare(own);
  return own.failures >= failuresMin && isContrast && expectedFailures >= failuresMin;
}

/**
 * The log-likelihood of a score at its own rate of failures. It is 0 if all trials ended alike, and
 * else negative.
 */
function logFit({ failures, acks }: Score): number {
  const part = (count: number) => (count === 0 ? 0 : count * Math.log(count / (failures + acks)));
  return part(failures) + part(acks);
}

function tally(
  round: readonly Trial[],
  isFailure: IsFailure,
  members: ReadonlySet<MergedWorker>,
): OutcomeRound {
  const suspects = round.filter(({ worker }) => members.has(worker));
  return {
    outcomes: round.length,
    failures: round.filter(isFailure).length,
    suspects: suspects.length,
    failedSuspects: suspects.filter(isFailure).length,
  };
}

const isAck = ({ cause }: Trial): boolean => cause === undefined;

const failedShare = ({ failures, acks }: Score): number => failures / Math.max(1, failures + acks);

const totalOf = (scores: readonly Score[]): Score => ({
  failures: sumOf(scores, ({ failures }) => failures),
  acks: sumOf(scores, ({ acks }) => acks),
});

const without = (all: Score, part: Score): Score => ({
  failures: all.failures - part.failures,
  acks: all.acks - part.acks,
});
