import type { WebhookStop } from '../../../proto/verdict.ts';
import { type Item, isSameUser } from './sections.ts';

/**
 * The fields to send although they do not differ, because sending them takes over a webhook or restarts a schedule.
 * `createsQueue` is true if the same plan creates the queue of this schedule.
 */
export function restartsOf(before: Item, after: Item, createsQueue: boolean) {
  const { webhook, paused, owner = before.owner } = after;
  // A hand-over usually takes the right from the user who set the URL.
  const losesSetter = (before.webhookStopped as WebhookStop | undefined)?.setBy || !isSameUser(owner, before.owner);
  if (webhook && webhook === before.webhook && losesSetter) return [{ field: 'webhook', from: webhook, to: webhook }];
  const resumes = before.paused ? createsQueue && paused === undefined : before.stopped === 'token_ended' && !paused;
  return resumes ? [{ field: 'paused', from: before.paused, to: false }] : [];
}
