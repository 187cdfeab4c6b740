import type { WebhookStop } from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import type { DefinitionItem } from './definition-schema.ts';

/**
 * The field that is sent to take a schedule over. The broker has no call for that, but any update
 * does it. `missed` is used because every schedule has a value for it.
 */
const anyScheduleField = 'missed';

/**
 * The fields that a program sets again when it declares an existing queue, subscription or
 * schedule. That changes no value, but the webhook, `deadTo` or schedule then runs on the program's
 * permissions. `found` is the broker's view.
 */
export function fieldsToTakeOver(found: DefinitionItem): string[] {
  const fields: string[] = [];
  const webhookStop = found.webhookStopped as WebhookStop | undefined;
  if (found.tokenOutdated || webhookStop?.setBy) {
    fields.push('webhook');
  }
  if (found.deadToOutdated) {
    fields.push('deadTo');
  }
  const isSchedule = Boolean(found[anyScheduleField]);
  const needsNewToken = found.tokenOutdated || found.stopped === 'token_ended';
  if (isSchedule && needsNewToken) {
    fields.push(anyScheduleField);
  }
  return fields;
}
