// The headings and the advice under which the list of the broker's causes shows queues and
// subscriptions.
import { generalAdvice } from '../../../proto/shared/diagnosis/advice.ts';
import { fullAdviceText } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { causeIdOfName } from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import { isThrottling } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { errorPhrase } from '../../../proto/shared/diagnosis/format-text.ts';
import { throttlingAdvice } from '../../../proto/shared/diagnosis/groups/failure-advice.ts';
import { causes, queueRowOf, type Reason } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import type { CauseSubject } from './cause-collector.ts';

/** The cause under which a finding is listed, if no node and no error explains it. */
export function subjectOfReason({ cause, facts }: Pick<Reason, 'cause' | 'facts'>): CauseSubject {
  const row = queueRowOf(cause)!;
  const { kind = cause, title = row.title, names = {} } = row.heading?.(facts) ?? {};
  const id = causeIdOfName([kind, ...Object.values(names)].join(' '));
  return {
    id,
    kind,
    title,
    advice: generalAdvice(cause, facts).text,
    facts: names,
    rank: causes.indexOf(cause),
  };
}

/** A full quota is a failure even if its user has only topics. */
export const subjectOfQuota = (user: string): CauseSubject => ({
  ...subjectOfReason({ cause: 'quota_full', facts: { user } }),
  severity: 'failure',
});

const failing = subjectOfReason({ cause: 'failing', facts: {} });

/** The cause of an error. Without an id, the error was not read. */
export function subjectOfError(id: string, error: string): CauseSubject {
  const advice = isThrottling(error) ? fullAdviceText(throttlingAdvice) : failing.advice;
  return id === '' ? failing : { ...failing, id, kind: 'error', title: errorPhrase(error), advice };
}
