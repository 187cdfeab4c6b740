// Finds the priorities that starve the lower ones, and ranks a culprit among the other messages.
//
// A priority is no trait. Urgent jobs are always more common among the running jobs than among the
// waiting ones, so a comparison would always accuse them. They are named only if they take most of
// the workers' time, or of a rate, while a message of lower priority misses its reserved delivery.

import { limits } from '../../../../proto/limits.ts';
import type { WaitFinding } from '../../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import { noiseMs } from '../../../../proto/shared/diagnosis/groups/load-change-facts.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import { coverageMin } from '../traits/suspect-traits.ts';
import { hasTrait, lacksTrait, type MessageTerms, priorityOf } from '../traits/trait-predicates.ts';
import type { SampledRun, Shortage } from './waiting-and-running-sample.ts';

/** The jobs from `priority` upwards, which starve the others. */
export interface Starvation {
  readonly priority: number;
  /** Whether some of the jobs have a higher priority than `priority`. */
  readonly hasHigher: boolean;
  /** Their part of the workers' time or of the rate, from 0 to 1. */
  readonly share: number;
}

/** Jobs starve the others if they leave them at most a quarter. */
const starvingShare = 3 / 4;
/** A message that has waited for less is not starved, however many jobs have overtaken it. */
const starvedMs = 5_000;
/** The number of the latest jobs that are judged. */
const runsMax = 100;

/** Finds the fewest priorities, from the highest down, that starve the `ready` ones below them. */
export function findStarvation(
  ready: readonly MessageTerms[],
  runs: readonly (MessageTerms & SampledRun)[],
  shortage: Shortage,
  now: number,
): Starvation | undefined {
  const latest = runs.toSorted((a, b) => b.startedAt - a.startedAt).slice(0, runsMax);
  const costOf = ({ ms }: SampledRun) => (shortage === 'rate' ? 1 : ms + noiseMs);

  for (let priority = limits.priorityMax; priority > 0; priority--) {
    const lower = ready.filter((message) => priorityOf(message) < priority);
    const waitingSince = Math.min(...lower.map(({ sentAt }) => sentAt));
    const meanwhile = latest.filter(({ startedAt }) => startedAt >= waitingSince);
    if (now - waitingSince < starvedMs || meanwhile.length <= limits.lowPriorityEvery) {
      continue;
    }

    const urgent = meanwhile.filter((run) => priorityOf(run) >= priority);
    const share = sumOf(urgent, costOf) / sumOf(meanwhile, costOf);
    if (share >= starvingShare) {
      return { priority, hasHigher: urgent.some((run) => priorityOf(run) > priority), share };
    }
  }
  return undefined;
}

/** The lowest priority of the messages that match no culprit. It is 0 if there are none. */
export function lowestOtherPriority(
  messages: readonly MessageTerms[],
  culprits: readonly string[],
): number {
  const others = culprits.reduce((left, term) => left.filter(lacksTrait(term)), messages);
  return others.length === 0 ? 0 : Math.min(...others.map(priorityOf));
}

/**
 * Says whether a rule up to `othersPriority` would cover a real part of a culprit. A flood below
 * that priority delays nobody. Slow jobs do, because they keep their workers.
 */
export function rankCulprit(
  { kind, search = '' }: WaitFinding,
  messages: readonly MessageTerms[],
  othersPriority: number,
): Pick<WaitFinding, 'isUrgent' | 'isAlone'> {
  const priorities = messages.filter(hasTrait(search)).map(priorityOf);
  const areFew = (test: (priority: number) => boolean) =>
    priorities.filter(test).length < coverageMin * priorities.length;

  if (areFew((priority) => priority <= othersPriority)) {
    return { isUrgent: true };
  }
  const isBehind = kind === 'flood' && areFew((priority) => priority >= othersPriority);
  return isBehind ? { isAlone: true } : {};
}
