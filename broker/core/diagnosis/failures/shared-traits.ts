// Finds the traits that the failed messages of one cause share, and the successes of the same time
// do not.
import type { Steps } from '../../../../proto/shared/stepwise-work.ts';
import {
  contrastMin,
  failuresMin,
  falseAlarmChance,
  type OutcomeRound,
  pValueOf,
} from '../traits/significance.ts';
import { coverageMin, findingsMax, findSuspectTraits } from '../traits/suspect-traits.ts';
import { hasTrait, lacksTrait, type MessageTerms } from '../traits/trait-predicates.ts';

export type FailedState = 'dead' | 'retrying';

/** One message of a sample. A message occurs once, however often it was tried. */
export interface ComparedMessage extends MessageTerms {
  /**
   * `other` is a message that still waits, was dropped, or failed with an error that was not read.
   */
  readonly state: FailedState | 'acked' | 'other';
  /** The id of a failed message's cause. */
  readonly cause: string | undefined;
}

const roundLength = 6;

/**
 * The messages from the first failure of a cause to its last. `messages` must be in the order of
 * their sends.
 */
export function periodOf(messages: readonly ComparedMessage[], cause: string): ComparedMessage[] {
  const isOfCause = (message: ComparedMessage) => message.cause === cause;
  return messages.slice(messages.findIndex(isOfCause), messages.findLastIndex(isOfCause) + 1);
}

/**
 * The search terms that set the failures of `cause` apart within its period, the strongest first.
 * `causeCount` is the number of causes that are compared, because each is another chance for a
 * false alarm.
 */
export function* findSharedTraits(
  period: readonly ComparedMessage[],
  cause: string,
  causeCount: number,
): Steps<string[]> {
  const found: string[] = [];
  let left = period;
  while (found.length < findingsMax) {
    const term = yield* strongestTrait(left, cause, falseAlarmChance / causeCount);
    if (term === undefined) {
      break;
    }
    found.push(term);
    left = left.filter(lacksTrait(term));
  }
  return found;
}

function* strongestTrait(
  all: readonly ComparedMessage[],
  cause: string,
  chanceMax: number,
): Steps<string | undefined> {
  const compared = all.filter((message) => message.cause === cause || message.state === 'acked');
  const { failed = [], acked = [] } = Object.groupBy(compared, ({ state }) =>
    state === 'acked' ? state : 'failed',
  );
  if (failed.length < failuresMin || acked.length === 0) {
    return undefined;
  }
  const isStrong = (share: number, ackedShare: number) =>
    share >= Math.max(coverageMin, contrastMin * ackedShare);
  for (const { term, tries } of yield* findSuspectTraits(failed, acked, {
    countMin: failuresMin,
    isStrong,
  })) {
    yield;
    if (pValueOf(roundsOf(compared, cause, term)) > chanceMax / tries) {
      continue;
    }
    // A value that always fails with another error is missing from the successes, but says nothing
    // about this cause.
    if (pValueOf(roundsOf(all, cause, term)) <= chanceMax) {
      return term;
    }
  }
  return undefined;
}

function roundsOf(
  messages: readonly ComparedMessage[],
  cause: string,
  term: string,
): OutcomeRound[] {
  const rounds: OutcomeRound[] = [];
  const isSuspect = hasTrait(term);
  for (let from = 0; from < messages.length; from += roundLength) {
    const round = messages.slice(from, from + roundLength);
    const suspects = round.filter(isSuspect);
    rounds.push({
      outcomes: round.length,
      failures: round.filter((message) => message.cause === cause).length,
      suspects: suspects.length,
      failedSuspects: suspects.filter((message) => message.cause === cause).length,
    });
  }
  return rounds;
}
