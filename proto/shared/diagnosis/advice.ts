// Turns a finding into the lines and the advice that commands and screen show.

import {
  type Advice,
  type AdvisedCommand,
  fullAdviceText,
  type Reason,
} from './cause-definition.ts';
import type { FailureCause } from './comparison/failure-cause-types.ts';
import { allowedWait } from './groups/finding-tolerances.ts';
import { inLocalTime } from './groups/load-change-text.ts';
import { queueRowOf } from './groups/verdict.ts';

/** A queue or subscription, as a command names it. */
export interface NamedGroup {
  readonly noun: string;
  readonly name: string;
}

/**
 * The advice for a finding, or for one of its errors. A cause that only a newer node knows has
 * none. `verdict` has all findings about the queue or subscription.
 */
export function adviceOf(
  reason: Reason,
  { noun, name }: NamedGroup,
  failure?: FailureCause,
  verdict: readonly Reason[] = [reason],
): Advice {
  const own = (verb: string, ...rest: string[]): AdvisedCommand => [noun, verb, name, ...rest];
  const input = { facts: reason.facts, reason, verdict, failure, own };
  const option = reason.allowWith?.split(' ');
  const hidesHang = option?.[0] === allowedWait.flag && verdict.some(showsHang);
  const allow = option && { allow: own('update', ...option), hidesHang };
  const advice = { text: '', ...queueRowOf(reason.cause)?.advise(input), ...allow };

  // The messages that a comparison has counted are the first thing to look at.
  const [look, alsoLook] = (reason.findings ?? []).flatMap(({ state, search }) =>
    search === undefined ? [] : [own('browse', '--state', state, '--search', search)],
  );
  return look === undefined ? advice : { ...advice, look, ...(alsoLook && { alsoLook }) };
}

/** Whether a finding has evidence of a hung job. A long job alone is none: all may be as long. */
function showsHang({ facts, findings = [] }: Reason): boolean {
  const isOverdue = (facts.longestRunMs ?? facts.oldestJobMs ?? facts.silentMs) !== undefined;
  return isOverdue || findings.some(({ workers }) => workers);
}

/** Stands in for the queue where the advice's commands are not shown. */
export const anyQueue: NamedGroup = { noun: 'queue', name: 'NAME' };

/** The advice of a cause where no queue is meant, such as on the reference page. */
export function generalAdvice(cause: string, facts: Reason['facts'] = {}): Advice {
  const advice = adviceOf(
    { cause, severity: 'warning', since: null, facts, sentence: '' },
    anyQueue,
  );
  return { ...advice, text: fullAdviceText(advice), more: undefined };
}

/** The lines below the sentence of a finding, or of one of its errors. */
export function findingLinesOf(reason: Reason, failure?: FailureCause): string[] {
  if (failure === undefined) {
    const details = (reason.details ?? []).map((line) => inLocalTime(line, reason.facts));
    return [...details, ...(reason.findings ?? []).map(({ sentence }) => sentence)];
  }
  return comparedLines(failure);
}

/** The results of comparing the messages of one error with the successes. */
export function comparedLines(failure: FailureCause): string[] {
  const sentences = [...failure.shared, ...failure.workers].map(({ sentence }) => sentence);
  return failure.note ? [...sentences, failure.note] : sentences;
}

/** The step for which a repair must wait: `first stop mailer-3`. Undefined for a safe repair. */
export function prerequisiteOf({ text, repair }: Advice): string | undefined {
  const step = text.charAt(0).toLowerCase() + text.slice(1).replace(/\.$/, '');
  return repair && !repair.isSafe ? `first ${step}` : undefined;
}

/**
 * The lines of an advice for a shell, where `command` is its repair. Only a safe repair stands
 * alone in its line. The parentheses keep a shell from running any other line that is pasted whole.
 */
export function commandLines(advice: Advice, command: string | undefined): string[] {
  const step = command && prerequisiteOf(advice);
  const lines = step ? [`${command}  (${step})`] : [command, advice.text];
  return [...lines, advice.more].filter((line): line is string => Boolean(line));
}

/** The advice for a reader who may not run its repair. */
export const withoutPermission = ({ text, more }: Advice): Advice => ({
  text: `${text} Ask the owner or an admin for the repair.`.trim(),
  more,
});
