// The advice of a finding as the screen words it: its key comes first.

import { adviceOf, anyQueue, prerequisiteOf } from '../../../proto/shared/diagnosis/advice.ts';
import type { Advice } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { missingComparisonText } from '../../../proto/shared/diagnosis/comparison/missing-comparison.ts';
import { culpritOf } from '../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import { capitalized, splitFirstSentence } from '../../../proto/shared/diagnosis/format-text.ts';
import type { Reason } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { keysOf } from '../key-bindings.ts';

/**
 * The node's sentence, its culprit and the action, for a view whose keys act on the whole queue.
 * `verdict` may have the results of a comparison.
 */
export function reasonWithAdvice(reason: Reason, verdict: readonly Reason[] = [reason]): string {
  const compared = verdict.find(({ cause }) => cause === reason.cause) ?? reason;
  const finding = culpritOf(compared)?.sentence ?? missingComparisonText(compared);
  const culprit = finding && splitFirstSentence(finding)[0];

  // The commonest error decides the advice, but the key acts on the messages of all errors.
  const failure = compared.causes?.[0];
  const advice = adviceOf(compared, anyQueue, failure, verdict);
  const key = failure && advice.key ? adviceOf(reason, anyQueue).key : advice.key;

  // A harmless fact asks for nothing, but its advice may say what to check before its key.
  const action = (reason.severity !== 'fine' || key) && adviceText({ ...advice, key });
  return [reason.sentence, culprit, action].filter(Boolean).join(' ');
}

/** An advice as an action: `M redrives the 15 dead letters. First stop mailer-3.` */
export function adviceText(advice: Advice): string {
  const { key, keyHint, text } = advice;
  if (key === undefined) {
    return text;
  }

  // The number of a view repairs nothing.
  const effect = `${keysOf(key[0])[0]} ${key[1]}.`;
  if (typeof key[0] === 'number') {
    return `${text} ${effect}`;
  }

  const step = prerequisiteOf(advice);
  const note = keyHint ?? (step && `${capitalized(step)}.`);
  return note ? `${effect} ${note}` : effect;
}
