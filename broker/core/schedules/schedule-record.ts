import {
  type IMessage,
  type IScheduleDefined,
  Message,
} from '../../../proto/log/protobuf-types.ts';
import { runHeaders } from '../../../proto/schedule-options.ts';
import { type DefinitionIdentity, identityOf } from '../groups/group-definition.ts';

/** When a schedule is due. Either `cron` and `timezone` are set, or `everyMs`. */
export interface Recurrence {
  readonly cron: string;
  readonly timezone: string;
  readonly everyMs: number;
}

/**
 * The definition of a schedule, in the catalog and in the partition of its queue. log.proto
 * explains the fields.
 */
export interface ScheduleRecord extends DefinitionIdentity, Recurrence {
  readonly kind: 'schedule';
  readonly queue: string;
  readonly skipMissed: boolean;
  readonly skipOverlap: boolean;
  readonly paused: boolean;
  readonly message: Uint8Array;
  readonly delayMs: number;
  readonly ttlMs: number;
  readonly nextAt: number;
  readonly token?: string;
  readonly queueId?: number;
}

export function scheduleOf(
  defined: IScheduleDefined,
  id?: number,
  catalogOffset?: number,
): ScheduleRecord {
  return {
    kind: 'schedule',
    ...identityOf(defined, id, catalogOffset),
    queue: defined.queue ?? '',
    cron: defined.cron ?? '',
    timezone: defined.timezone ?? '',
    everyMs: defined.everyMs ?? 0,
    skipMissed: defined.skipMissed ?? false,
    skipOverlap: defined.skipOverlap ?? false,
    paused: defined.paused ?? false,
    // A copy, because decoded bytes are a view of the whole log row.
    message: new Uint8Array(defined.message ?? []),
    delayMs: defined.delayMs ?? 0,
    ttlMs: defined.ttlMs ?? 0,
    nextAt: defined.nextAt ?? 0,
    ...(defined.token && { token: defined.token }),
    ...(defined.queueId && { queueId: defined.queueId }),
  };
}

export const isSameTiming = (a: Recurrence, b: Recurrence): boolean =>
  a.cron === b.cron && a.timezone === b.timezone && a.everyMs === b.everyMs;

/**
 * One run of a schedule. `stream` is the queue's id. A run that a user started has neither `dueAt`
 * nor `nextAt`.
 */
interface Run {
  readonly stream: number;
  readonly by: string;
  readonly dueAt?: number;
  readonly nextAt?: number;
}

/** Builds the message of one run, as an item of a publish request. */
export function messageOfRun(
  schedule: ScheduleRecord,
  { stream, by, dueAt = 0, nextAt = 0 }: Run,
  now: number,
) {
  const template = Message.decode(schedule.message);
  const message: IMessage = {
    ...template,
    stream,
    publishedBy: by,
    headers: [...template.headers, ...runHeaders(schedule.name, dueAt || now)],
    dueAt: schedule.delayMs && now + schedule.delayMs,
    run: { schedule: schedule.id, dueAt, nextAt },
  };
  return { message, sequence: 0, ttlMs: schedule.ttlMs };
}
