// A comparison that was asked for, but has no result. The verdict then says so, because its advice
// would otherwise read as if no kind of message were at fault.

import type { MissingComparison, Reason } from './cause-row.ts';

const sentences: Readonly<Record<MissingComparison, string>> = {
  open: 'The messages are still being compared.',
  timed_out: 'The node was too slow to compare the messages.',
  failed: 'The messages could not be compared.',
  incomplete: 'The messages could not be compared, because a partition did not respond.',
};

/** The reasons that a flood or a slow kind of job can explain. */
const waitCauses: readonly string[] = [
  'webhook_down',
  'held_too_long',
  'key_at_limit',
  'rate_limited',
  'falling_behind',
];

/** Whether a comparison of the waiting and running messages can explain a reason. */
export const isWait = ({ cause, facts }: Pick<Reason, 'cause' | 'facts'>): boolean =>
  waitCauses.includes(cause) || (cause === 'no_consumers' && facts.leased !== undefined);

/** The reasons whose comparison groups the failures by their error. */
export const failureCauses: readonly string[] = ['failing', 'dead_letters'];

/** Whether a comparison can add something to a reason. */
export const isComparable = (reason: Reason): boolean =>
  isWait(reason) || failureCauses.includes(reason.cause);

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
