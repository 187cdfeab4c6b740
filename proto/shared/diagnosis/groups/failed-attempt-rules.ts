// The rules that decide when failed attempts are a problem, and which error the dead letters have.
//
// A queue fails while its share of failures is too high, and a failed message waits or an attempt
// failed within a minute. Both halves are needed. The share fades only with further attempts, so
// alone it would keep one burst in a quiet queue for ever. Waiting messages alone would come and go
// with every retry that succeeds. An attempt that makes a dead letter counts in the share, but it
// begins no such minute, because dead letters are a cause of their own.
import { sumOf } from '../../sum.ts';
import { causeIdOf, groupByCause } from '../error-pattern.ts';
import { expiryErrorOf, sqsConsumerPrefix } from '../sqs-worker-text.ts';
import type { GroupHealth, Symptoms } from './health-facts.ts';

/** Older dead letters are no failure. */
export const recentDeadMs = 3_600_000;
/** Fewer failures are normal: this share of the recent attempts, and so many of them. */
export const failingMin = { failures: 5, percent: 10 };
/** Failures, dead letters and losses have stopped coming after this time without any. */
export const failuresQuietMs = 60_000;
/** A single late ack may follow from a stall of its worker. */
const lateAcksMin = 2;

/** Whether an error only says that a lease ran out. */
export const isLeaseExpiryError = (error: string | undefined): boolean =>
  error === 'lease_expired' || error === expiryErrorOf(sqsConsumerPrefix);

/** The number of recent attempts that failed or were acked. */
const recentCount = ({ tries = [] }: Symptoms, name: 'failed' | 'acked'): number =>
  sumOf(tries, (one) => one.recent[name]);

/**
 * The share of the recent attempts that failed, in percent. NaN if the leaders have seen no
 * attempt.
 */
export function failedPercent(symptoms: Symptoms): number {
  const failed = recentCount(symptoms, 'failed');
  return Math.round((100 * failed) / (failed + recentCount(symptoms, 'acked')));
}

const failedOrLost = (symptoms: Symptoms, atRisk: number): number =>
  recentCount(symptoms, 'failed') +
  sumOf(symptoms.tries ?? [], ({ recent }) => recent.lost) +
  atRisk;

/** Like `failedPercent`, but an expired or dropped message counts as a failed attempt. */
export function failedOrLostPercent(symptoms: Symptoms, atRisk: number): number {
  const failed = failedOrLost(symptoms, atRisk);
  return Math.round((100 * failed) / (failed + recentCount(symptoms, 'acked')));
}

/**
 * Whether there are enough failures to judge by their share. In a quiet queue, a few count if they
 * outnumber the acks. A single one counts only if no message was ever acked, or if an earlier
 * leader has seen enough.
 */
function areEnough(failures: number, symptoms: Symptoms): boolean {
  const { tries = [] } = symptoms;
  if (failures >= failingMin.failures || !tries.some(({ hasAcked }) => hasAcked)) {
    return true;
  }
  if (failures > 0 && tries.some(({ wasFailing }) => wasFailing)) {
    return true;
  }
  return failures > 1 && failures > Math.round(recentCount(symptoms, 'acked'));
}

/**
 * The share of failures by the stored counts, for a leader that has seen no attempt. Old acks say
 * nothing about many waiting retries, so these count as 100 %.
 */
function storedFailedPercent({ counts, retrying = 0, symptoms }: GroupHealth): number {
  const acked = sumOf(symptoms.tries ?? [], ({ ackedEver }) => ackedEver);
  const failed = counts.dead + retrying;
  return retrying >= failingMin.failures ? 100 : (100 * failed) / Math.max(1, failed + acked);
}

/** Whether `allowFailuresPercent` covers the recent failures. */
export function areFailuresAllowed(health: GroupHealth, atRisk = 0): boolean {
  const { options, symptoms } = health;
  const allowed = options.allowFailuresPercent;
  if (!allowed) {
    return false;
  }

  const percent = failedOrLostPercent(symptoms, atRisk);
  if (Number.isNaN(percent)) {
    return storedFailedPercent(health) <= allowed;
  }
  return percent <= allowed || !areEnough(Math.round(failedOrLost(symptoms, atRisk)), symptoms);
}

/** The messages that wait for a retry, except those whose nacks have asked for a hold. */
const failedRetrying = ({ retrying = 0, symptoms }: GroupHealth): number =>
  retrying - (symptoms.hold?.retrying ?? 0);

/** Whether a failed message waits, or an attempt failed within a minute. */
export function hasRetries(health: GroupHealth): boolean {
  const { symptoms } = health;
  const isReturned = (symptoms.tries ?? []).some((one) => one.isReturned);
  return failedRetrying(health) > 0 || (isReturned && failedPercent(symptoms) >= 0);
}

/** Whether a queue has retries, and enough attempts fail to mention it. */
export function hasFailures(health: GroupHealth): boolean {
  const { symptoms, options } = health;
  const percentMin = Math.min(failingMin.percent, options.allowFailuresPercent || 100);
  if (!hasRetries(health) || failedPercent(symptoms) < percentMin) {
    return false;
  }

  const failed = Math.round(recentCount(symptoms, 'failed'));
  return areEnough(Math.max(failedRetrying(health), failed), symptoms);
}

export const isFailing = (health: GroupHealth): boolean =>
  hasFailures(health) && !areFailuresAllowed(health);

/**
 * Whether many recent attempts failed, and dead letters still come. With one attempt or a reject,
 * no message waits for a retry.
 */
export function isDeadLettering(health: GroupHealth): boolean {
  const { symptoms, now } = health;
  const diedAt = symptoms.lastDead?.since ?? Number.NEGATIVE_INFINITY;
  const failures = Math.round(recentCount(symptoms, 'failed'));
  return (
    now - diedAt < failuresQuietMs && failures >= failingMin.failures && !areFailuresAllowed(health)
  );
}

/** Whether waiting messages still expire, or are dropped. */
export const isLosingMessages = ({ symptoms: { lastLoss }, now }: GroupHealth): boolean =>
  lastLoss !== undefined && now - lastLoss.since < failuresQuietMs;

/** The late acks of all partitions with the times of the slowest job, if they are a problem. */
export function lateAcksOf({ symptoms }: GroupHealth) {
  const { lateAcks = [] } = symptoms;
  const count = sumOf(lateAcks, (one) => one.count);
  if (count < lateAcksMin || failedPercent(symptoms) < failingMin.percent) {
    return undefined;
  }
  const { runMs, leaseMs } = lateAcks.reduce((one, other) =>
    other.runMs > one.runMs ? other : one,
  );
  return { lateAcks: count, runMs: Math.round(runMs), leaseMs: Math.round(leaseMs) };
}

/** The age of the latest late ack, if it is over a minute old and the queue has no retries. */
export function lateAcksEndedMs(health: GroupHealth): number | undefined {
  const times = (health.symptoms.tries ?? []).flatMap(({ lateAckAt }) => lateAckAt ?? []);
  if (times.length === 0 || hasRetries(health)) {
    return undefined;
  }

  const ageMs = health.now - Math.max(...times);
  return ageMs >= failuresQuietMs ? ageMs : undefined;
}

/** The dead letters that have left by `deadTo`. */
export const movedCount = ({ moved = [] }: Symptoms): number => sumOf(moved, ({ count }) => count);

/**
 * The commonest error of so many dead letters. If some have another error, also its share, and the
 * newest error.
 */
export function deadErrorOf({ lastDead, deadErrors = [] }: Symptoms, dead: number) {
  const causes = groupByCause(deadErrors, ({ error }) => error)
    .map(({ id, error, items }) => ({ id, error, count: sumOf(items, ({ count }) => count) }))
    .sort((a, b) => b.count - a.count);
  const [commonest] = causes;
  const newest = lastDead?.error || undefined;
  // The dead letters may not have been sampled yet.
  if (commonest === undefined) {
    return dead === 1 ? { error: newest } : { lastError: newest };
  }
  const lastError = newest && causeIdOf(newest) !== commonest.id ? newest : undefined;
  if (causes.length === 1 && lastError === undefined) {
    return { error: commonest.error };
  }
  // The sample may be a moment older than the count, and at least one letter has another error.
  const count = Math.min(commonest.count, dead - 1);
  const errorPercent = Math.max(1, Math.min(99, Math.round((100 * count) / dead)));
  return { error: commonest.error, errorPercent, lastError };
}
