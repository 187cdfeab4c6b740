// The messages that a finding counts as waiting. A postponed message is *runnable* if its rule
// would let an idle worker have it now. While workers are present, it waits by design.

import { consumerGraceMs, type Health, isConsumed } from './health.ts';
import { isBacklog, type Lateness, latenessOf, mergeWaiting, type Waiting } from './lateness.ts';
import { countWords } from './words.ts';

type WaitingFacts = { readonly ready: number; readonly runnable?: number | undefined };

export const waitingFacts = { ready: 'public', runnable: 'public' } as const;

/** The ready and the runnable messages. */
export const deliverable = ({ counts: { ready }, runnable }: Health): WaitingFacts =>
  runnable ? { ready, runnable } : { ready };

/** The ready messages, and also the runnable ones if no worker can get them. */
export function unserved(health: Health): WaitingFacts {
  const { counts, symptoms, now } = health;

  // Under a low rate, most polls of a worker are empty and lead to no ack.
  const hasJustPolled = symptoms.contact && now - symptoms.contact.since < consumerGraceMs;
  const isServed = !health.paused && (isConsumed(health) || hasJustPolled);
  return isServed ? { ready: counts.ready } : deliverable(health);
}

/** The wait of the unserved messages. A runnable one has waited since it was last served. */
export function unservedWait(health: Health): Waiting | undefined {
  const { waiting, oldestRunnable, contact } = health.symptoms;
  if (oldestRunnable === undefined || !unserved(health).runnable) {
    return waiting;
  }

  const servedAt = health.paused ? health.symptoms.lastAck?.since : contact?.since;
  const since = Math.max(oldestRunnable.since, servedAt ?? 0);
  const ofRunnable = { since, isArriving: false, isDraining: false };
  return waiting ? mergeWaiting([waiting, ofRunnable]) : ofRunnable;
}

export const hasBacklog = ({ counts, rates }: Pick<Health, 'counts' | 'rates'>, blocked = 0) =>
  isBacklog(counts.ready - blocked, rates.outPerSecond);

/** Whether the backlog waits behind a failed message, and not for a free worker. */
export function isBlocked(health: Health): boolean {
  const { blocked, hotKey } = health.symptoms;
  return blocked !== undefined && (hotKey !== undefined || !hasBacklog(health, blocked.blocks));
}

/** Whether workers can take the waiting messages. */
export const isMoving = (health: Health): boolean =>
  isConsumed(health) && !health.paused && !isBlocked(health);

/** Whether a queue or subscription is late, whatever the reason. */
export function lateness(health: Health): Lateness | undefined {
  const { options, symptoms, now } = health;

  // The messages of a dead-letter queue wait for a person, so it has no default.
  const keepsDeadLetters = symptoms.holdsDeadLetters && !isConsumed(health);
  const chosenMs = options.lateAfterMs ?? (keepsDeadLetters ? 0 : undefined);
  return latenessOf(unservedWait(health), chosenMs, isMoving(health), now);
}

export const waitingCount = ({ ready, runnable = 0 }: WaitingFacts): number => ready + runnable;

/** The count in a sentence: "12 waiting", or "12 waiting (5 postponed)". */
export function waitingText(facts: WaitingFacts): string {
  const text = `${countWords(waitingCount(facts))} waiting`;
  return facts.runnable ? `${text} (${countWords(facts.runnable)} postponed)` : text;
}
