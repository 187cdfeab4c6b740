// The limits within which a finding is no trouble. The owner of a queue allows a wait with
// `lateAfterMs`, and a share of failures with `allowFailuresPercent`. A row names the allowance
// that covers its findings.

import type { CauseAllowance } from '../cause-definition.ts';
import {
  deliverableCounts,
  groupLatenessOf,
  unservedWait,
  waitingCount,
} from './count-waiting-messages.ts';
import { areFailuresAllowed, failedOrLostPercent } from './failed-attempt-rules.ts';
import type { GroupHealth } from './health-facts.ts';

const hourMs = 3_600_000;
/** The values that the advice offers. They are few, so that the advice rarely changes. */
const offeredHours = [1, 6, 24, 168];
const offeredPercents = [5, 10, 25, 50, 75, 90];

const heldMs = ({ symptoms: { held }, now }: GroupHealth): number => now - (held?.since ?? now);

export const allowedWait: CauseAllowance = {
  flag: '--late-after',
  isChosen: ({ options }) => options.lateAfterMs !== undefined,
  covers(health) {
    // A leader may not have read the waiting time yet.
    const isUnknown = waitingCount(deliverableCounts(health)) > 0 && !unservedWait(health);
    return health.options.lateAfterMs === 0 || (!isUnknown && !groupLatenessOf(health));
  },
  offer(health) {
    const { since = health.now, newWaitMs = 0 } = unservedWait(health) ?? {};
    const waitMs = Math.max(health.now - since, newWaitMs, heldMs(health));
    const hours = offeredHours.find((hours) => hours * hourMs > 2 * waitMs);
    return hours === undefined ? '0' : `${hours}h`;
  },
};

/** The allowed wait without its default. It covers the time in a worker's hands too. */
export const chosenWait: CauseAllowance = {
  ...allowedWait,
  covers(health) {
    const { lateAfterMs } = health.options;
    if (lateAfterMs === undefined) {
      return false;
    }
    return allowedWait.covers(health) && heldMs(health) <= (lateAfterMs || Infinity);
  },
};

/** `atRisk` counts the messages that have not been lost yet, but soon will be. */
export const allowedFailures = (
  atRisk: (health: GroupHealth) => number = () => 0,
): CauseAllowance => ({
  flag: '--allow-failures',
  isChosen: ({ options }) => Boolean(options.allowFailuresPercent),
  covers: (health) => areFailuresAllowed(health, atRisk(health)),
  offer(health) {
    const seen = failedOrLostPercent(health.symptoms, atRisk(health));
    const withMargin = Math.min(2 * seen, (seen + 100) / 2);
    return `${offeredPercents.find((percent) => percent >= withMargin) ?? 100}%`;
  },
});
