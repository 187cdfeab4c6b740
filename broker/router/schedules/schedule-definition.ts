import { SchedulePatch as PatchSchema } from '../../../proto/http/schedules.ts';
import { limits } from '../../../proto/limits.ts';
import { Message } from '../../../proto/log/protobuf-types.ts';
import { runHeaders } from '../../../proto/schedule-options.ts';
import { retryContradiction } from '../../../proto/shared/check-retry-options.ts';
import { BrokerError } from '../../core/broker-error.ts';
import {
  isSameTiming,
  type Recurrence,
  type ScheduleRecord,
} from '../../core/schedules/schedule-record.ts';
import { ambiguityOf, firstCronTime } from '../../runtime/schedules/cron-times.ts';
import { checkFields, contentProblem, invalidField } from '../input-checks.ts';
import { toEntry } from '../messages/send-messages.ts';
import type { ScheduleMessage, SchedulePatch } from './schedule-types.ts';

/**
 * Validates changes, and merges them into a definition. A new one starts empty. Only the `stored`
 * timing may be ambiguous.
 */
export function changedSchedule(
  before: ScheduleRecord,
  given: SchedulePatch,
  now: number,
  stored = before,
) {
  const { message, ...fields } = given;
  const patch = checkFields(PatchSchema, fields);
  if (patch.queue !== undefined && patch.queue !== before.queue) {
    throw contradiction(
      'The queue of a schedule cannot be changed. Create a new schedule instead.',
    );
  }
  const timing = timingOf(before, patch);
  const { paused = before.paused } = patch;
  const keepsTime = isSameTiming(before, timing) && paused === before.paused;
  // The time is computed for a paused schedule too, because that validates the cron expression.
  const nextAt = keepsTime ? before.nextAt : firstTime(timing, now);
  const ambiguity = !isSameTiming(stored, timing) && ambiguityOf(timing);
  if (ambiguity) {
    throw ambiguity;
  }
  return {
    ...before,
    ...timing,
    ...(message && storedMessage(before.name, message)),
    skipMissed: patch.missed === undefined ? before.skipMissed : patch.missed === 'skip',
    skipOverlap: patch.overlap === undefined ? before.skipOverlap : patch.overlap === 'skip',
    paused,
    nextAt: paused ? 0 : nextAt,
  };
}

const contradiction = (detail: string) => new BrokerError('invalid_options', { detail });

function timingOf(before: Recurrence, { cron, timezone, everyMs }: SchedulePatch): Recurrence {
  if (cron !== undefined && everyMs !== undefined) {
    throw contradiction('Give cron or an interval, not both.');
  }
  const interval = cron === undefined ? (everyMs ?? before.everyMs) : 0;
  if (interval > 0 && timezone) {
    throw contradiction('A time zone goes with cron, not with an interval.');
  }
  if (interval > 0) {
    return { cron: '', timezone: '', everyMs: interval };
  }
  if (cron === undefined && before.cron === '') {
    throw contradiction('A schedule needs cron or an interval (every).');
  }
  return {
    cron: cron ?? before.cron,
    timezone: (timezone ?? before.timezone) || 'UTC',
    everyMs: 0,
  };
}

const firstTime = ({ cron, timezone, everyMs }: Recurrence, now: number): number =>
  everyMs > 0 ? now + everyMs : firstCronTime(cron, timezone, now);

/** Validates the message of a schedule, and returns its stored form. */
function storedMessage(name: string, { delayMs = 0, ttlMs = 0, ...message }: ScheduleMessage) {
  const { length } = message.payload;
  if (length > limits.schedulePayloadBytesMax) {
    const detail = `The payload has ${length} bytes. The limit for a schedule is ${limits.schedulePayloadBytesMax}.`;
    throw new BrokerError('payload_too_large', { detail });
  }
  const added = runHeaders(name, 0);
  if (contentProblem({ ...message, headers: [...message.headers, ...added] })) {
    throw invalidField(
      'message/headers',
      `must leave room for ${added.map((header) => header.name).join(' and ')}`,
    );
  }
  if (ttlMs > 0 && delayMs >= ttlMs) {
    throw new BrokerError('expires_before_due');
  }
  const entry = toEntry({ ...message, queue: '', dueAt: 0, sequence: undefined }, noRoute, '');
  const detail = entry.retry && retryContradiction(entry.retry);
  if (detail) {
    throw contradiction(detail);
  }
  return { message: Message.encode(entry).finish(), delayMs, ttlMs };
}

const noRoute = { stream: 0, address: '', isPrivate: false };

/** Decodes the message of a schedule. Options that are not set are left out. */
export function messageOf({ message, delayMs, ttlMs }: ScheduleRecord): ScheduleMessage {
  const { payload, contentType, key, headers, lane, retry } = Message.decode(message);
  const options = Object.entries({ delayMs, ttlMs, priority: lane, ...retry }).filter(
    ([, value]) => value,
  );
  return {
    payload: Buffer.from(payload),
    contentType,
    key,
    headers: headers.map(({ name, value }) => ({ name: name ?? '', value: value ?? '' })),
    ...Object.fromEntries(options),
  };
}
