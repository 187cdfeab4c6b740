// Finds when failures began, and whether they have stopped.
//
// Both are one question: is a run of acks too long for chance, at the rate at which the failures
// around it came? If so, the failures before that run are an earlier incident. If the run lasts
// until now, the incident is over.
import { sumOf } from '../../../../proto/shared/sum.ts';
import { falseAlarmChance } from '../traits/significance.ts';
import type { MergedWorkers, Trial } from '../workers/merge-worker-reports.ts';
import type { FailedState } from './shared-traits.ts';

/** The last series of failures. Times are dates in ms. */
export interface FailurePeriod {
  readonly since: number;
  readonly lastAt: number;
  /** The last failure that a long run of acks followed. It is `lastAt` if the incident is over. */
  readonly pausedAt: number | undefined;
  readonly isOver: boolean;
  readonly acksSince: number;
}

/** A failure, and the number of acks between it and the next one. */
interface Gap {
  readonly at: number;
  acks: number;
}

/**
 * The last incident among trials, which must be in their order. Undefined if none of them is a
 * failure.
 */
export function lastFailurePeriod(
  trials: readonly Trial[],
  isFailure: (trial: Trial) => boolean,
): FailurePeriod | undefined {
  let gaps: Gap[] = [];
  for (const trial of trials) {
    if (gaps.length > 0) {
      gaps.at(-1)!.acks += trial.droppedAcks + (trial.cause === undefined ? 1 : 0);
    }
    if (isFailure(trial)) {
      gaps.push({ at: trial.endedAt, acks: 0 });
    }
  }
  const last = gaps.at(-1);
  if (last === undefined) {
    return undefined;
  }
  const acksSince = last.acks;
  let pausedAt: number | undefined;
  let isOver = false;
  for (let quietGap = quietGapIn(gaps); quietGap !== undefined; quietGap = quietGapIn(gaps)) {
    pausedAt = Math.max(pausedAt ?? quietGap.at, quietGap.at);
    isOver ||= quietGap === last;
    if (quietGap === last) {
      last.acks = 0;
    } else {
      gaps = gaps.slice(gaps.indexOf(quietGap) + 1);
    }
  }
  return { since: gaps[0]!.at, lastAt: last.at, pausedAt, isOver, acksSince };
}

/**
 * The longest gap, if failures that fall at random among the acks would hardly leave one as long.
 */
function quietGapIn(gaps: readonly Gap[]): Gap | undefined {
  const longest = gaps.reduce((one, other) => (other.acks >= one.acks ? other : one));
  const acks = sumOf(gaps, (gap) => gap.acks);
  let chance = gaps.length;
  for (let others = 1; others < gaps.length; others++) {
    chance *= (acks - longest.acks + others) / (acks + others);
  }
  return chance <= falseAlarmChance ? longest : undefined;
}

/**
 * Whether a message that had failed with a cause was acked after the last such failure, and not by
 * luck. Only a redriven message speaks for dead letters, because temporary failures may have the
 * same error.
 */
export function succeedsAgain(
  { trials, causes }: MergedWorkers,
  id: string,
  state: FailedState,
): boolean {
  const parts = causes.get(id) ?? [];
  const failedAt = Math.max(...parts.map(({ lastAt }) => lastAt));
  const successes = parts.flatMap(({ succeeded }) => succeeded ?? []);
  const incident = lastFailurePeriod(trials, ({ cause }) => cause === id);
  const isOver = incident?.isOver === true && incident.lastAt >= failedAt;
  // If some retries succeeded while others still failed, one more success is no news.
  const isNews = successes.every(({ firstAt }) => firstAt > failedAt);
  const ackTimes = parts.map((part) =>
    state === 'dead' ? part.deadAckedAt : part.succeeded?.lastAt,
  );
  return ackTimes.some((at = 0) => at > failedAt) && (isNews || isOver);
}
