// The findings of `queue why` with their advice, as JSON and as text.

import {
  adviceOf,
  findingLinesOf,
  type NamedGroup,
} from '../../../proto/shared/diagnosis/advice.ts';
import type { Refusals } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { clientRowOf } from '../../../proto/shared/diagnosis/client-causes.ts';
import {
  type FailureCause,
  listedCausesMax,
} from '../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import type { Reason } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { duplicatesSentence } from '../../text/duplicates-text.ts';
import { thousandsText } from '../../text/number-text.ts';
import { findingAgeText, lastIncidentText } from '../../text/past-incident-text.ts';
import { safeText } from '../../text/safe-text.ts';
import type { CommandContext } from '../command.ts';
import {
  adviceLines,
  type PrintedAdvice,
  printedAdvice,
  type ReaderPermissions,
} from './advice-lines.ts';

/**
 * `repair` is the advice of an error whose messages must not be tried again before it was followed.
 */
type AdvisedCause = FailureCause & PrintedAdvice & { readonly repair?: string };
type AdvisedRefusals = Refusals & PrintedAdvice;
export type AdvisedReason = Omit<Reason, 'causes' | 'refusals'> &
  PrintedAdvice & {
    readonly causes?: readonly AdvisedCause[];
    readonly refusals?: readonly AdvisedRefusals[];
  };

/**
 * Adds the advice to a reason and to each of its errors. The reason gets the advice of its
 * commonest error.
 */
export function withAdvice(
  reason: Reason,
  verdict: readonly Reason[],
  group: NamedGroup,
  context: CommandContext,
  reader: ReaderPermissions,
): AdvisedReason {
  const advise = (failure?: FailureCause) =>
    printedAdvice(adviceOf(reason, group, failure, verdict), context, reader);
  const { causes: failures, refusals: refused, ...plain } = reason;
  const causes = failures?.map((failure) => {
    const { allow: _ofReason, ...printed } = advise(failure);
    return {
      ...failure,
      ...printed,
      ...(!printed.next && { repair: printed.advice.replace(/\.$/, '') }),
    };
  });
  const refusals = refused?.map((one) => {
    const advice = clientRowOf(one.kind)?.advise(one.facts) ?? { text: one.advice };
    return { ...one, ...printedAdvice(advice, context, reader) };
  });
  return {
    ...plain,
    ...(causes && { causes }),
    ...(refusals && { refusals }),
    ...advise(failures?.[0]),
  };
}

/** The lines of a reason on a terminal. The last incident and refused programs follow the first. */
export function reasonText(reason: AdvisedReason): string {
  const { cause, lastIncident, duplicates, refusals = [] } = reason;
  const past = lastIncident && lastIncidentText(lastIncident, cause === 'keeping_up');
  const notes = [duplicates && duplicatesSentence(duplicates), past && safeText(past)];
  const own = [presentText(reason), ...notes].filter(Boolean).join('\n  ');

  const warnings = refusals.map((one) =>
    indentedBlock(`Warning: ${one.title}.`, [...one.details, ...adviceLines(one)]),
  );
  return [own, ...warnings].join('\n');
}

/** The findings and the advice of a reason. Each error has its own lines. */
function presentText(reason: AdvisedReason): string {
  const { cause, sentence, facts, causes = [], examinedAt } = reason;
  const age = findingAgeText(examinedAt, Date.now()) ?? [];
  if (causes.length === 0) {
    return indentedBlock(sentence, findingLinesOf(reason).concat(adviceLines(reason), age));
  }
  // The sentence of `failing` also has the share of failed attempts.
  const isWhole = cause === 'failing' && causes.length === 1;
  const blocks = causes.map((one) =>
    indentedBlock(
      isWhole ? sentence : one.sentence,
      findingLinesOf(reason, one).concat(adviceLines(one), age),
    ),
  );
  const others = Number(facts.dead ?? facts.retrying) - sumOf(causes, ({ count }) => count);
  if (others > 0 && causes.length >= listedCausesMax) {
    const about = causes.some(({ isEstimate }) => isEstimate) ? 'About ' : '';
    blocks.push(`${about}${thousandsText(others)} more with other errors.`);
  }

  return [blocks.join('\n'), ...(reason.details ?? []).map(safeText)].join('\n  ');
}

/** The lines that say how to declare the states of a verdict normal. */
export function declareNormalLines(verdict: readonly AdvisedReason[]): string[] {
  const commands = new Set(verdict.flatMap(({ allow }) => allow ?? []));
  return Array.from(commands, (command) => safeText(`If this is normal: ${command}`));
}

/** A sentence with indented lines below it. All of it is escaped. */
export const indentedBlock = (sentence: string, lines: readonly string[]): string =>
  [sentence, ...lines].map(safeText).join('\n  ');
