// The options of schedules. As with proto/options.ts, types, REST schemas, flags and form fields
// are derived from them.
import { limits } from './limits.ts';
import type { OptionTable } from './option-spec.ts';
import { messageOptions } from './options.ts';

/** The options that say when a schedule sends its message. */
export const scheduleOptions = {
  cron: {
    type: 'text',
    max: 256,
    placeholder: 'expression',
    everyday: true,
    summary: 'When to send, such as 0 3 * * *',
    details:
      'The fields are minute, hour, day of month, month and day of week. A sixth field in front is the second',
  },
  timezone: {
    type: 'text',
    max: 64,
    label: 'time zone',
    placeholder: 'zone',
    needs: ['cron'],
    everyday: true,
    summary: 'Zone of the cron times, such as America/Lima',
    details: 'If absent, UTC',
  },
  everyMs: {
    type: 'duration',
    min: limits.scheduleEveryMsMin,
    max: limits.delayMsMax,
    everyday: true,
    summary: 'Send at this interval, instead of cron',
  },
  missed: {
    type: 'choice',
    choices: ['once', 'skip'],
    default: 'once',
    summary: 'After an outage: send once, or skip',
    details: `A run counts as missed if it was due more than ${limits.scheduleLateMsMax / 1000} s ago`,
  },
  overlap: {
    type: 'choice',
    choices: ['allow', 'skip'],
    summary: 'With skip: no run while the last one is open',
    details: 'A run is open until its message is acked, dead, expired or deleted. If absent, allow',
  },
} as const satisfies OptionTable;

const { dedupId: _, ...repeatable } = messageOptions;
/**
 * The options of a schedule's message. It has no dedup id, because each run would be a duplicate of
 * the first.
 */
export const scheduleMessageOptions = repeatable;

/** The headers that tell a consumer which schedule sent a message, and for which time. */
export const runHeaders = (name: string, dueAt: number) => [
  { name: 'chasqui-schedule', value: name },
  { name: 'chasqui-due-at', value: new Date(dueAt).toISOString() },
];

const skipTexts: Readonly<Record<string, string>> = {
  missed: 'the broker could not send in time',
  overlap: 'the message of the last run has not ended',
  forbidden: 'its owner may not send to the queue',
  token_ended: 'the token that made it was deleted or has expired',
  queue_not_found: 'its queue was deleted',
  queue_full: 'the queue is full',
  quota_exceeded: "the quota of the queue's owner is full",
  limit_reached: 'the queue has too many delayed, expiring or prioritised messages',
  payload_too_large: 'the message is larger than the maxBytes of the queue',
  expires_before_due: 'the message would expire before its delay ends',
};

export const skipReasons = Object.keys(skipTexts);

/**
 * Whether a run that fails with this error code is skipped. After other errors it is tried again.
 */
export const isSkipReason = (code: string): boolean => Object.hasOwn(skipTexts, code);

/** Explains why a run was skipped, as the end of a sentence. */
export const skipText = (reason: string): string =>
  isSkipReason(reason) ? skipTexts[reason]! : reason;
