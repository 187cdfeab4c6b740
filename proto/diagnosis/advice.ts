// Turns a finding into the lines and the advice that commands and screen show.

import { allowedWait } from './allowances.ts';
import type { Advice, Command, Reason } from './cause-row.ts';
import { inLocalTime } from './change-lines.ts';
import type { FailureCause } from './failure-causes.ts';
import { rowOf } from './verdict.ts';

/** A queue or subscription, as a command names it. */
export interface Named {
  readonly noun: string;
  readonly name: string;
}

/**
 * The advice for a finding, or for one of its errors. A cause that only a newer node knows has
 * none. `verdict` has all findings about the queue or subscription.
 */
export function adviceOf(
  reason: Reason,
  { noun, name }: Named,
  failure?: FailureCause,
  verdict: readonly Reason[] = [reason],
): Advice {
  const own = (verb: string, ...rest: string[]): Command => [noun, verb, name, ...rest];
  const asked = { facts: reason.facts, reason, verdict, failure, own };
  const option = reason.allowWith?.split(' ');
  const hidesHang = option?.[0] === allowedWait.flag && verdict.some(showsHang);
  const allow = option && { allow: own('update', ...option), hidesHang };
  const advice = { text: '', ...rowOf(reason.cause)?.advise(asked), ...allow };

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
export const anyQueue: Named = { noun: 'queue', name: 'NAME' };

/** The advice of a cause where no queue is meant, such as on the reference page. */
export const generalAdvice = (cause: string, facts: Reason['facts'] = {}): Advice =>
  adviceOf({ cause, since: null, facts, sentence: '' }, anyQueue);

/** The lines below the sentence of a finding, or of one of its errors. */
export function findingsOf(reason: Reason, failure?: FailureCause): string[] {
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

/** Joins the advice with a step that must wait until the advice was followed. */
export const followedBy = (text: string, step: string): string =>
  `${text.replace(/\.$/, '')}, then: ${step}`;

/**
 * One advice for all causes of an incident: that of the first cause, which explains the others. If
 * it has no repair, the first one that has a repair follows it.
 */
export function joinedAdvice(all: readonly Advice[]): Advice {
  const lead = all[0]!;
  const repair = all.find((advice) => advice.repair ?? advice.key) ?? lead;
  const text = repair.text.startsWith(lead.text) ? repair.text : `${lead.text} ${repair.text}`;
  return { ...repair, text };
}

/** The advice for a reader who may not run its repair. */
export const withoutPermission = ({ text }: Advice): string =>
  `${text} Ask the owner or an admin for the repair.`.trim();
