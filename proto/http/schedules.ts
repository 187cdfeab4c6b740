import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { scheduleMessageOptions, scheduleOptions } from '../schedule-options.ts';
import {
  Counter,
  component,
  exactObject,
  Instant,
  optionalBoolean,
  optionalString,
  optionInputs,
  optionOutputs,
  PartialPagePosition,
  QueueName,
} from './common-schemas.ts';
import { listNamesQuery } from './topics.ts';

const ScheduleMessage = exactObject(
  {
    payload: Type.Optional(
      Type.Unknown({ description: 'Any JSON value; or payloadBase64 for bytes' }),
    ),
    payloadBase64: optionalString({
      description: 'Bytes; exactly one of payload and payloadBase64',
    }),
    ...optionInputs(scheduleMessageOptions),
  },
  {
    description: `The message of each run. Its payload has at most ${limits.schedulePayloadBytesMax / 1024} KiB`,
  },
);
export type ScheduleMessage = Static<typeof ScheduleMessage>;

const changeable = {
  ...optionInputs(scheduleOptions),
  paused: optionalBoolean({
    description: 'true: it sends nothing. Times that pass meanwhile are not made up for',
  }),
};
const queue = { ...QueueName, description: 'The queue that gets the messages. Cannot be changed' };

export const CreateSchedule = component('CreateSchedule', {
  name: QueueName,
  queue,
  ...changeable,
  message: ScheduleMessage,
});
export type CreateSchedule = Static<typeof CreateSchedule>;

export const SchedulePatch = component('SchedulePatch', {
  queue: Type.Optional(queue),
  ...changeable,
  message: Type.Optional(ScheduleMessage),
});
export type SchedulePatch = Static<typeof SchedulePatch>;

export const ScheduleTiming = exactObject(
  Type.Pick(SchedulePatch, ['cron', 'timezone', 'everyMs']).properties,
);
const nextTimes = Type.Array(Instant, {
  description: 'The next three times. Lists of schedules leave them out',
});
export const ScheduleTimes = component('ScheduleTimes', { nextTimes });

export const Schedule = component('Schedule', {
  name: Type.String(),
  id: Counter,
  owner: Type.String({ description: 'The user on whose behalf the messages are sent' }),
  createdAt: Instant,
  queue: Type.String(),
  ...optionOutputs(scheduleOptions),
  paused: Type.Boolean(),
  stopped: optionalString({
    description: 'Why it cannot send: `queue_not_found`, `token_ended` or `forbidden`',
  }),
  warning: optionalString({
    description: 'Why a new schedule could not have this `cron` or `timezone`',
  }),
  tokenOutdated: optionalBoolean({
    description: 'true: it stops with your older token. Any change takes it over',
  }),
  messageHidden: optionalBoolean({
    description: 'true: `message` is empty, because you may not read it',
  }),
  message: exactObject({ ...ScheduleMessage.properties, contentType: Type.String() }),
  nextAt: Type.Optional({
    ...Instant,
    description: 'When the next run is due. Absent while paused or pending',
  }),
  nextTimes: Type.Optional(nextTimes),
  lastRun: Type.Optional(
    exactObject({
      at: Instant,
      dueAt: Type.Optional({ ...Instant, description: 'Absent if a user started the run' }),
      messageId: optionalString({ description: 'The message that it sent' }),
      skipped: optionalString({
        description: 'Why it sent nothing: `missed`, `overlap`, or an error code',
      }),
    }),
  ),
  sent: { ...Counter, description: 'Runs that sent a message' },
  skipped: { ...Counter, description: 'Runs that sent nothing' },
  pending: Type.Boolean({
    description:
      'true: its partition does not respond, or lacks the newest definition. Times and counts may be missing',
  }),
});
export type Schedule = Static<typeof Schedule>;

export const SchedulePage = component('SchedulePage', {
  schedules: Type.Array(Type.Ref('Schedule')),
  ...PartialPagePosition,
});
export type SchedulePage = { schedules: Schedule[] } & PartialPagePosition;

export const ListSchedulesQuery = exactObject({
  ...listNamesQuery,
  queue: optionalString({
    maxLength: limits.nameLengthMax,
    description: 'Only the schedules of this queue',
  }),
  search: optionalString({
    maxLength: 256,
    description: 'Words that must all be in its name or queue; ! negates one',
  }),
});
export type ListSchedulesQuery = Static<typeof ListSchedulesQuery>;
