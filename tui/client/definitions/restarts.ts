import type { WebhookStop } from '../../../proto/verdict.ts';
import { type Item, isSameUser } from './sections.ts';

/**
 * The fields to send although they do not differ, because sending them takes over a webhook or restarts a schedule.
 * `createsQueue` is true if the same plan creates the queue of this schedule.
 */
export function restartsOf(before: Item, after: Item, createsQueue: boolean) {
  const { webhook, paused, missed = 'once', owner = before.owner } = after;
  // A hand-over usually takes the right from the user who set the URL.
  const losesSetter = (before.webhookStopped as WebhookStop | undefined)?.setBy || !isSameUser(owner, before.owner);
  const same = (field: string, to: unknown) => (to && to === before[field] ? [{ field, from: to, to }] : []);
  if (webhook) return losesSetter || before.tokenOutdated ? same('webhook', webhook) : [];
  const resumes = before.paused ? createsQueue && paused === undefined : before.stopped === 'token_ended' && !paused;
  return resumes
    ? [{ field: 'paused', from: before.paused, to: false }]
    : same('missed', before.tokenOutdated && missed);
}
