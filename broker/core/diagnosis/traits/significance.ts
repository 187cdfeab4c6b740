// The test that keeps the diagnosis silent about patterns that chance would explain.

import { sumOf } from '../../../../proto/shared/sum.ts';

/**
 * A few outcomes that were close together in time. Failures are compared with successes only within
 * a round, so an outage does not incriminate the values or workers that happened to be there.
 */
export interface OutcomeRound {
  readonly outcomes: number;
  readonly failures: number;
  /** The number of outcomes that have the suspected value or worker. */
  readonly suspects: number;
  readonly failedSuspects: number;
}

/** The accepted probability that a queue which fails by chance gets a finding. */
export const falseAlarmChance = 0.003;

/**
 * The start and the end of an outage each spoil one round. A pattern must show in more rounds than
 * two outages spoil.
 */
const roundsMin = 4;

/** Fewer failures than this prove nothing. */
export const failuresMin = 5;

/** A suspect must be this many times as common among failures as among successes. */
export const contrastMin = 5;

const isMixed = ({ outcomes, failures, suspects }: OutcomeRound): boolean =>
  failures > 0 && failures < outcomes && suspects > 0 && suspects < outcomes;

/**
 * The probability that the suspects have at least this many of the failures, if the failures of
 * each round fall at random. This is the exact form of the Cochran-Mantel-Haenszel test. It is 1 if
 * too few rounds allow a comparison.
 */
export function pValueOf(rounds: readonly OutcomeRound[]): number {
  const mixed = rounds.filter(isMixed);
  return mixed.length < roundsMin ? 1 : exactChance(mixed);
}

/**
 * Fisher's exact test: the probability for one large round. It fits sets that do not mix in time.
 */
export const pValueOfTable = (table: OutcomeRound): number =>
  isMixed(table) ? exactChance([table]) : 1;

function exactChance(mixed: readonly OutcomeRound[]): number {
  // The test counts the failures that the suspects could have had, but did not. That number is
  // small for a real pattern.
  const spared = sumOf(mixed, (round) => mostOf(round) - round.failedSuspects);
  let chances = [1];
  for (const round of mixed) {
    chances = convolve(chances, chancesOfSpared(round), spared);
  }
  return sumOf(chances);
}

const mostOf = ({ failures, suspects }: OutcomeRound): number => Math.min(failures, suspects);

/** The hypergeometric distribution of a round, from the most failed suspects to the fewest. */
function chancesOfSpared(round: OutcomeRound): number[] {
  const { outcomes, failures, suspects } = round;
  const others = outcomes - suspects;
  const logWeights = [0];
  for (let hit = mostOf(round); hit > Math.max(0, failures - others); hit--) {
    const step = (hit * (others - failures + hit)) / ((suspects - hit + 1) * (failures - hit + 1));
    logWeights.push(logWeights.at(-1)! + Math.log(step));
  }
  const largest = Math.max(...logWeights);
  const weights = logWeights.map((logWeight) => Math.exp(logWeight - largest));
  const total = sumOf(weights);
  return weights.map((weight) => weight / total);
}

/** The distribution of the sum of two counts, up to the sum `max`. */
function convolve(one: readonly number[], other: readonly number[], max: number): number[] {
  const sums = new Array<number>(Math.min(max + 1, one.length + other.length - 1)).fill(0);
  for (let i = 0; i < one.length; i++) {
    for (let j = 0; j < other.length && i + j <= max; j++) {
      sums[i + j]! += one[i]! * other[j]!;
    }
  }
  return sums;
}
