// The messages that a finding counts as waiting. A postponed message is *runnable* if its rule
// would let an idle worker have it now. While workers are present, it waits by design.

import { formatCount } from '../format-text.ts';
import { deliveryLimitOf, isDeliveryStopped } from './delivery-limits.ts';
import { consumerGraceMs, type GroupHealth, isConsumed } from './health-facts.ts';
import {
  type BacklogWait,
  isBacklog,
  type Lateness,
  latenessOf,
  mergeBacklogWaits,
} from './lateness.ts';

type WaitingFacts = { readonly ready: number; readonly runnable?: number | undefined };

export const waitingFacts = { ready: 'public', runnable: 'public' } as const;

/** The ready and the runnable messages. */
export const deliverableCounts = ({ counts: { ready }, runnable }: GroupHealth): WaitingFacts =>
  runnable ? { ready, runnable } : { ready };

/** The ready messages, and also the runnable ones if no worker can get them. */
export function unservedCounts(health: GroupHealth): WaitingFacts {
  const { counts, symptoms, now } = health;

  // Under a low rate, most polls of a worker are empty and lead to no ack.
  const hasJustPolled = symptoms.contact && now - symptoms.contact.since < consumerGraceMs;
  const isServed = !health.paused && (isConsumed(health) || hasJustPolled);
  return isServed ? { ready: counts.ready } : deliverableCounts(health);
}

/** The wait of the unserved messages, and of those whose nacks have asked for a hold. */
export function unservedWait(health: GroupHealth): BacklogWait | undefined {
  const { waiting, hold } = health.symptoms;
  const others = [runnableSince(health), hold?.nackedSince]
    .filter((since) => since !== undefined)
    .map((since) => ({ since, isArriving: false, isDraining: false }));
  return mergeBacklogWaits(waiting ? [waiting, ...others] : others);
}

/** An unserved runnable message has waited since the group was last served. */
function runnableSince(health: GroupHealth): number | undefined {
  const { oldestRunnable, contact, lastAck } = health.symptoms;
  if (oldestRunnable === undefined || !unservedCounts(health).runnable) {
    return undefined;
  }

  const servedAt = health.paused ? lastAck?.since : contact?.since;
  return Math.max(oldestRunnable.since, servedAt ?? 0);
}

export const hasBacklog = ({ counts, rates }: Pick<GroupHealth, 'counts' | 'rates'>, blocked = 0) =>
  isBacklog(counts.ready - blocked, rates.outPerSecond);

/** Whether the backlog waits behind a failed message, and not for a free worker. */
function isBlocked(health: GroupHealth): boolean {
  const { blocked } = health.symptoms;
  if (blocked === undefined) {
    return false;
  }
  return deliveryLimitOf(health) === 'keyOrder' || !hasBacklog(health, blocked.blocks);
}

/** Whether workers can take the waiting messages. */
export const isMoving = (health: GroupHealth): boolean =>
  isConsumed(health) && !isDeliveryStopped(health) && !isBlocked(health);

/**
 * Whether the speed of the jobs decides how long messages wait: their run time, and how many the
 * workers, `maxLeased` or the order of keys let run at once.
 */
export function waitsForJobs(health: GroupHealth): boolean {
  const { hold, webhookDown, webhookStopped } = health.symptoms;
  const limit = deliveryLimitOf(health) ?? 'workers';
  const isLimitedByJobs = limit === 'workers' || limit === 'maxLeased' || limit === 'keyOrder';
  if (!isLimitedByJobs || webhookDown || webhookStopped) {
    return false;
  }

  const areOnlyHeldWaiting = hold && isConsumed(health) && !hasBacklog(health, hold.ready);
  return !areOnlyHeldWaiting && !isBlocked(health);
}

/** Whether a queue or subscription is late, whatever the reason. */
export function groupLatenessOf(health: GroupHealth): Lateness | undefined {
  const { options, symptoms, now } = health;

  // The messages of a dead-letter queue wait for a person, so it has no default.
  const keepsDeadLetters = symptoms.holdsDeadLetters && !isConsumed(health);
  const chosenMs = options.lateAfterMs ?? (keepsDeadLetters ? 0 : undefined);
  return latenessOf(unservedWait(health), chosenMs, isMoving(health), now);
}

export const waitingCount = ({ ready, runnable = 0 }: WaitingFacts): number => ready + runnable;

/** The count in a sentence: "12 waiting", or "12 waiting (5 postponed)". */
export function waitingText(facts: WaitingFacts): string {
  const text = `${formatCount(waitingCount(facts))} waiting`;
  return facts.runnable ? `${text} (${formatCount(facts.runnable)} postponed)` : text;
}
