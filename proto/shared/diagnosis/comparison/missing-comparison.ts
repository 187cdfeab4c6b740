// A comparison that was asked for, but has no result. The verdict then says so, because its advice
// would otherwise read as if no kind of message were at fault.

import type { MissingComparison, Reason } from '../cause-definition.ts';
import { webhookTimeoutText } from '../format-text.ts';
import type { WaitFinding } from './wait-findings.ts';

const sentences: Readonly<Record<MissingComparison, string>> = {
  open: 'The messages are still being compared.',
  timed_out: 'The node was too slow to compare the messages.',
  failed: 'The messages could not be compared.',
  incomplete: 'The messages could not be compared, because a partition did not respond.',
};

/** The reasons that a flood or a slow kind of job can explain. */
const waitCauses: readonly string[] = [
  'held_too_long',
  'key_at_limit',
  'rate_limited',
  'falling_behind',
];

/** The errors of a webhook whose requests hang, until its own timeout or that of a proxy. */
const hangErrors: readonly unknown[] = [webhookTimeoutText, 'HTTP 504', 'HTTP 524'];

/** Whether jobs hang, although the reason blames the workers or the webhook's target. */
const hidesHungJobs = ({ cause, facts }: Pick<Reason, 'cause' | 'facts'>): boolean =>
  (cause === 'no_consumers' && facts.leased !== undefined) ||
  (cause === 'webhook_down' && hangErrors.includes(facts.error));

/** Whether a comparison of the waiting and running messages can explain a reason. */
export const isWaitReason = (reason: Pick<Reason, 'cause' | 'facts'>): boolean =>
  waitCauses.includes(reason.cause) || hidesHungJobs(reason);

/**
 * Adds the findings of a comparison to a wait. Only a queue that falls behind has no known cause.
 * Any other wait gets only the findings that name its culprits, and no second cause.
 */
export function withWaitFindings(wait: Reason, all: readonly WaitFinding[]): Reason {
  const isCauseKnown = wait.cause !== 'falling_behind';
  const findings = all.filter(({ kind, search }) => !isCauseKnown || search || kind === 'worker');
  return findings.length > 0 ? { ...wait, findings } : wait;
}

/** The reasons whose comparison groups the failures by their error. */
export const failureCauses: readonly string[] = ['failing', 'dead_letters'];

/** Whether a comparison can add something to a reason. */
export const isComparable = (reason: Reason): boolean =>
  isWaitReason(reason) || failureCauses.includes(reason.cause);

/** The sentence about the missing comparison of a reason. Undefined if none is missing. */
export const missingComparisonText = ({ missingComparison, details }: Reason): string | undefined =>
  missingComparison && details?.at(-1);

/** Marks a reason that lacks its comparison. Any other reason stays as it is. */
export function withoutComparison(reason: Reason, missingComparison: MissingComparison): Reason {
  if (!isComparable(reason) || reason.findings || reason.causes) {
    return reason;
  }
  const details = [...(reason.details ?? []), sentences[missingComparison]];
  return { ...reason, details, missingComparison };
}
