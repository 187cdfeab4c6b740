import { Receipt } from '../../../../proto/http/messages.ts';
import * as schemas from '../../../../proto/http/schedules.ts';
import { isJsonContent } from '../../../../proto/shared/text/json/json-scan.ts';
import { InvalidFields } from '../../../router/input-checks.ts';
import type { ScheduleMessage, ScheduleView } from '../../../router/schedules/schedule-types.ts';
import { type BodyMessage, toMessagesToSend } from '../bodies/messages-to-send.ts';
import { toInstant, withInstants } from '../bodies/timestamps.ts';
import { routeDefiner } from '../define-route.ts';
import { toListQuery } from '../list-query.ts';

const route = routeDefiner('schedules');
const fullErrors = ['queue_full', 'limit_reached', 'quota_exceeded'] as const;
const ofOne = ['invalid_name', 'schedule_not_found'] as const;
const invalid = [
  'invalid_cron',
  'invalid_timezone',
  'invalid_options',
  'expires_before_due',
] as const;
const definitionErrors = [...invalid, 'payload_too_large', 'queue_not_found'] as const;
const operators = 'its owner, an admin, or a user with the `admin` permission on its queue';
/** Enough for the largest message in base64, with its headers. */
const options = { bodyLimit: 256 * 1024 };

/** The REST routes of schedules. They need a body parser that keeps the payload as raw bytes. */
export const scheduleRoutes = [
  route('POST /v1/schedules', 'createSchedule', {
    summary: 'Create a schedule',
    description:
      'Give `cron` or `everyMs`. Each due time sends the message to the queue once, on behalf of the caller.',
    permission:
      'any user who may send to the queue; a token needs `publish` and `admin` for the queue',
    body: schemas.CreateSchedule,
    options,
    responses: { 201: { description: 'Created', schema: schemas.Schedule } },
    errors: [
      'invalid_name',
      'schedule_exists',
      'limit_reached',
      'quota_exceeded',
      ...definitionErrors,
    ],
    handle: async ({ router }, { identity, body: { name, message, ...rest } }) =>
      scheduleJson(
        await router.schedules.create(identity, name, { ...rest, message: toMessage(message) }),
      ),
  }),

  route('GET /v1/schedules', 'listSchedules', {
    summary: 'List schedules',
    permission:
      'any signed-in user, for their own schedules and those of queues that they may read',
    querystring: schemas.ListSchedulesQuery,
    responses: { 200: { description: 'A page', schema: schemas.SchedulePage } },
    errors: ['invalid_cursor'],
    async handle({ router }, { identity, query }) {
      const { items, cursor, place, hidden } = await router.schedules.list(
        identity,
        toListQuery(query, identity),
      );
      return Buffer.from(
        withRawField(
          { cursor, ...place, hidden },
          'schedules',
          `[${items.map(scheduleText).join()}]`,
        ),
      );
    },
  }),

  route('GET /v1/schedule-times', 'scheduleTimes', {
    summary: 'Check a cron expression or an interval, and list its next three times',
    querystring: schemas.ScheduleTiming,
    responses: { 200: { description: 'The times', schema: schemas.ScheduleTimes } },
    errors: ['invalid_cron', 'invalid_timezone', 'invalid_options'],
    handle: async ({ router }, { query }) => ({
      nextTimes: router.schedules.firstTimes({ ...query }).map(toInstant),
    }),
  }),

  route('GET /v1/schedules/:name', 'getSchedule', {
    summary: 'A schedule: definition, next time, last run',
    permission: 'its owner, an admin, or a user who may read its queue',
    responses: { 200: { description: 'The schedule', schema: schemas.Schedule } },
    errors: ofOne,
    handle: async ({ router }, { identity, params }) =>
      scheduleJson(await router.schedules.get(identity, params.name)),
  }),

  route('PATCH /v1/schedules/:name', 'updateSchedule', {
    summary: 'Change, pause or resume a schedule',
    description:
      '`cron` and `everyMs` replace each other, and `message` is replaced as a whole. The next time is computed again only if the timing changes or the schedule is resumed.',
    permission:
      'its owner or an admin; for `paused` alone, also a user with the `admin` permission on its queue',
    body: schemas.SchedulePatch,
    options,
    responses: { 200: { description: 'The updated schedule', schema: schemas.Schedule } },
    errors: [...ofOne, ...definitionErrors],
    async handle({ router }, { identity, params, body: { message, ...rest } }) {
      const patch = { ...rest, ...(message && { message: toMessage(message) }) };
      return scheduleJson(await router.schedules.update(identity, params.name, patch));
    },
  }),

  route('DELETE /v1/schedules/:name', 'deleteSchedule', {
    summary: 'Delete a schedule',
    description: 'The messages that it has sent stay in the queue.',
    permission: operators,
    responses: { 204: { description: 'Deleted' } },
    errors: ofOne,
    handle: ({ router }, { identity, params }) => router.schedules.delete(identity, params.name),
  }),

  route('POST /v1/schedules/:name/run', 'runSchedule', {
    summary: 'Send the message of a schedule now',
    description:
      'This works while it is paused, and does not change its next time. Each call sends a message.',
    permission: `${operators}; the caller must be allowed to send to the queue`,
    responses: { 201: { description: 'The receipt of the message', schema: Receipt } },
    errors: [...ofOne, 'queue_not_found', ...fullErrors, 'payload_too_large', 'expires_before_due'],
    async handle({ router }, { identity, params }) {
      const { duplicate: _, ...receipt } = await router.schedules.run(identity, params.name);
      return receipt;
    },
  }),
];

/** Checks and converts a schedule's message by the rules of a send. */
function toMessage({ delayMs, ...json }: schemas.ScheduleMessage): ScheduleMessage {
  try {
    return {
      ...toMessagesToSend([json as BodyMessage], { target: { queue: '' }, now: 0 })[0]!,
      delayMs,
    };
  } catch (error) {
    if (!(error instanceof InvalidFields)) {
      throw error;
    }
    throw new InvalidFields(
      error.issues.map((one) => ({ ...one, path: one.path.replace('messages/0', 'message') })),
    );
  }
}

/** Serialises an object with one more field, whose value is JSON text already. */
function withRawField(fields: object, name: string, json: string): string {
  const start = JSON.stringify(fields).slice(0, -1);
  return `${start}${start === '{' ? '' : ','}"${name}":${json}}`;
}

/** Serialises a message. A JSON payload is copied, because parsing it would round long numbers. */
function messageText({ payload, key, headers, ...rest }: ScheduleMessage): string {
  const named = Object.fromEntries(headers.map(({ name, value }) => [name, value]));
  const fields = {
    ...rest,
    key: key || undefined,
    headers: headers.length > 0 ? named : undefined,
  };
  const bytes = Buffer.from(payload);
  if (isJsonContent(rest.contentType)) {
    return withRawField(fields, 'payload', bytes.toString());
  }
  return JSON.stringify({ ...fields, payloadBase64: bytes.toString('base64') });
}

function scheduleText({ message, nextAt, nextTimes, lastRun, ...rest }: ScheduleView): string {
  const times = { nextAt: nextAt && toInstant(nextAt), lastRun: lastRun && withInstants(lastRun) };
  const fields = { ...withInstants(rest), ...times, nextTimes: nextTimes?.map(toInstant) };
  return withRawField(fields, 'message', messageText(message));
}

const scheduleJson = (view: ScheduleView): Buffer => Buffer.from(scheduleText(view));
