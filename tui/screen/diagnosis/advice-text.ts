// The advice of a finding as the screen words it, with its key.

import { adviceOf, anyQueue, followedBy } from '../../../proto/diagnosis/advice.ts';
import type { Advice } from '../../../proto/diagnosis/cause-row.ts';
import { missingComparisonText } from '../../../proto/diagnosis/missing-comparison.ts';
import { type Reason, severityOf } from '../../../proto/diagnosis/verdict.ts';
import { culpritOf } from '../../../proto/diagnosis/wait-findings.ts';
import { findingAgeText } from '../../text/incident-text.ts';
import { keysOf } from '../keys.ts';
import { type Line, paragraph } from '../terminal/line.ts';

/**
 * The node's sentence, followed by the advice and the key that helps. `verdict` may have the
 * results of a comparison.
 */
export function reasonText(reason: Reason, verdict: readonly Reason[] = [reason]): string {
  const compared = verdict.find(({ cause }) => cause === reason.cause) ?? reason;
  const advice = adviceOf(compared, anyQueue, compared.causes?.[0], verdict);
  const finding = culpritOf(compared)?.sentence ?? missingComparisonText(compared);
  const age = findingAgeText(compared.examinedAt, Date.now());

  // A harmless fact asks for nothing, but its advice may say what to check before its key.
  const wayOut =
    (severityOf(reason) !== 'fine' || advice.key) && adviceText(advice, keyHint(advice));
  return [reason.sentence, finding, finding && age, wayOut].filter(Boolean).join(' ');
}

/** The key of an advice with its effect: `P postpones them`. */
export const keyHint = ({ key }: Advice): string | undefined =>
  key && `${keysOf(key[0])[0]} ${key[1]}`;

/** An advice with its key or command. A repair that is not yet safe follows "then:". */
export function adviceText({ text, repair }: Advice, step: string | undefined): string {
  if (step === undefined) {
    return text;
  }
  return repair && !repair.isSafe ? followedBy(text, step) : `${text} ${step}`;
}

/** The lines that say how to declare a state normal, one for each option in the advice. */
export function allowLines(advice: readonly Advice[], width: number, hasKey = true): Line[] {
  const verb = hasKey ? `${keysOf('options')[0]} sets` : 'Set';
  const offers = advice
    .filter(({ hidesHang }) => !hidesHang)
    .flatMap(({ allow }) => allow?.slice(-2).join(' ') ?? []);
  return [...new Set(offers)].flatMap((offer) =>
    paragraph(`Normal? ${verb} ${offer}`, width, 'muted'),
  );
}
