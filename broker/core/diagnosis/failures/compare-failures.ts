import {
  type FailureCause,
  listedCausesMax,
  type SharedValue,
} from '../../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { mergeErrors } from '../../../../proto/shared/diagnosis/error-pattern.ts';
import type { Steps } from '../../../../proto/shared/stepwise-work.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import { causeText, commonText, remarkText, sharedText } from '../finding-text.ts';
import { failuresMin } from '../traits/significance.ts';
import { commonTraits } from '../traits/suspect-traits.ts';
import { countHaving, unpackTraits } from '../traits/trait-predicates.ts';
import { type CausePart, comparedCausesMax, type FailureSample } from './failure-sample-types.ts';
import {
  type ComparedMessage,
  type FailedState,
  findSharedTraits,
  periodOf,
} from './shared-traits.ts';

export type CausesByState = Readonly<Record<FailedState, readonly FailureCause[]>>;

/**
 * The comparison of one cause. Its dead letters and its retrying messages are compared together.
 */
interface Comparison {
  readonly period: readonly ComparedMessage[];
  readonly terms: readonly string[];
  /** The values that most failed messages have, if the period has no success. */
  readonly common: readonly string[];
}

/**
 * Groups the failed messages of a queue or subscription by cause, and compares each cause with the
 * successes.
 */
export function* compareFailures(samples: readonly FailureSample[]): Steps<CausesByState> {
  const causes = mergeCauses(samples.flatMap((sample) => sample.causes));
  const messages = yield* inOrderOfSends(samples);
  const ids = [...new Set(causes.map(({ id }) => id))].slice(0, comparedCausesMax);
  const comparisons = new Map<string, Comparison>();
  for (const id of ids) {
    const period = periodOf(messages, id);
    const terms = yield* findSharedTraits(period, id, ids.length);
    const hasSuccess = period.some(({ state }) => state === 'acked');
    const common = hasSuccess
      ? []
      : yield* commonTraits(period.filter(({ cause }) => cause === id));
    comparisons.set(id, { period, terms, common });
  }
  const hasAllSuccesses = samples.every(({ isComplete }) => isComplete);
  const listOf = (state: FailedState) => {
    const own = causes.filter((cause) => cause.state === state);
    const context = { hasAllSuccesses, isOnlyCause: own.length === 1 };
    return own
      .slice(0, listedCausesMax)
      .map((cause) => describe(cause, comparisons.get(cause.id), context));
  };
  return { dead: listOf('dead'), retrying: listOf('retrying') };
}

/** Adds up the causes of all partitions. The commonest comes first. */
function mergeCauses(parts: readonly CausePart[]): CausePart[] {
  const merged = Array.from(
    Map.groupBy(parts, ({ state, id }) => `${state} ${id}`).values(),
    (same) => ({
      ...same[0]!,
      error: same.map(({ error }) => error).reduce(mergeErrors),
      count: Math.round(sumOf(same, ({ count }) => count)),
      isEstimate: same.some(({ isEstimate }) => isEstimate),
    }),
  );
  return merged.sort((a, b) => b.count - a.count);
}

/**
 * Merges the samples by time. The messages of one batch have one date, so their partitions are
 * interleaved.
 */
function* inOrderOfSends(samples: readonly FailureSample[]): Steps<ComparedMessage[]> {
  const all: (ComparedMessage & { readonly batchIndex: number })[] = [];
  for (const { messages } of samples) {
    let batchIndex = 0;
    for (const [index, message] of messages.entries()) {
      if (index % 100 === 0) {
        yield;
      }
      batchIndex = message.sentAt === messages[index - 1]?.sentAt ? batchIndex + 1 : 0;
      all.push({ ...unpackTraits(message), batchIndex });
    }
  }
  return samples.length === 1
    ? all
    : all.sort((a, b) => a.sentAt - b.sentAt || a.batchIndex - b.batchIndex);
}

function describe(
  cause: CausePart,
  comparison: Comparison | undefined,
  {
    hasAllSuccesses,
    isOnlyCause,
  }: { readonly hasAllSuccesses: boolean; readonly isOnlyCause: boolean },
): FailureCause {
  const { id, state, error, count, isEstimate } = cause;
  const { period = [], terms = [], common = [] } = comparison ?? {};
  const failed = period.filter((message) => message.cause === id && message.state === state);
  const acked = period.filter((message) => message.state === 'acked');
  const failedCount = { of: failed.length, isAll: !isEstimate && failed.length === count };
  const ackedCount = { of: acked.length, isAll: hasAllSuccesses };
  const shared = terms.map((term): SharedValue => {
    const having = (messages: readonly ComparedMessage[]) => countHaving(messages, term);
    return {
      search: isOnlyCause && !isEstimate ? term : `cause:${id} ${term}`,
      failed: having(failed),
      acked: having(acked),
      sentence: sharedText(
        term,
        { ...failedCount, having: having(failed) },
        { ...ackedCount, having: having(acked) },
      ),
    };
  });
  const needsRemark = comparison !== undefined && terms.length === 0 && count >= failuresMin;
  const [first, ...twins] = failed.length > 0 ? common : [];
  const shares =
    first &&
    commonText(first, twins, { ...failedCount, having: countHaving(failed, first) }, 'failed');
  const note =
    needsRemark && [shares, remarkText(failedCount, ackedCount)].filter(Boolean).join(' ');
  return {
    id,
    error,
    count,
    isEstimate,
    sentence: causeText(cause),
    compared: {
      failed: failed.length,
      acked: acked.length,
      isSample: !(failedCount.isAll && ackedCount.isAll),
    },
    shared: shared.filter((value) => value.failed > 0),
    workers: [],
    ...(note && { note }),
  };
}
