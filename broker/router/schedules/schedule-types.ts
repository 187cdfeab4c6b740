import type { Receipt } from '../../../proto/http/messages.ts';
import type { ListSchedulesQuery } from '../../../proto/http/schedules.ts';
import type { DeliveryOptions, OptionPatch, OptionValues } from '../../../proto/options.ts';
import type { scheduleOptions } from '../../../proto/schedule-options.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { ListNames, ListPage } from '../lists/list-types.ts';
import type { ResourceView } from '../lists/view-types.ts';
import type { MessageContent } from '../messages/message-types.ts';

/** The message of each run of a schedule. Its delay counts from the run. */
export interface ScheduleMessage extends MessageContent, DeliveryOptions {
  readonly ttlMs?: number | undefined;
  readonly delayMs?: number | undefined;
}

/**
 * Changes of a schedule. `cron` and `everyMs` replace each other, and a message is replaced as a
 * whole.
 */
export interface SchedulePatch extends OptionPatch<typeof scheduleOptions> {
  readonly queue?: string;
  readonly paused?: boolean;
  readonly message?: ScheduleMessage;
}

export type NewSchedule = SchedulePatch & Required<Pick<SchedulePatch, 'queue' | 'message'>>;

export interface ScheduleView extends ResourceView, OptionValues<typeof scheduleOptions> {
  readonly queue: string;
  readonly paused: boolean;
  /** The reason why the schedule cannot send, as a skip reason. */
  readonly stopped?: string;
  readonly warning?: string;
  readonly nextTimes?: readonly number[];
  readonly message: ScheduleMessage;
  /** `message` is empty, because the caller may not read it. */
  readonly messageHidden?: true;
  readonly nextAt: number | undefined;
  readonly lastRun: LastRunView | undefined;
  readonly sent: number;
  readonly skipped: number;
  /**
   * `true` if the partition does not respond or lacks the newest definition. Times and counts may
   * then be missing.
   */
  readonly pending: boolean;
}

export interface LastRunView {
  readonly at: number;
  /** The time for which the run was due. Undefined if a user started it. */
  readonly dueAt: number | undefined;
  readonly messageId?: string;
  /** Why the run sent nothing: `missed`, `overlap`, or an error code. */
  readonly skipped?: string;
}

export type ListSchedules = Omit<ListSchedulesQuery, 'part' | 'around'> &
  Pick<ListNames, 'limit' | 'part'>;

export interface ScheduleCalls {
  create(actor: Actor, name: string, schedule: NewSchedule): Promise<ScheduleView>;
  get(actor: Actor, name: string): Promise<ScheduleView>;
  list(actor: Actor, query: ListSchedules): Promise<ListPage<ScheduleView>>;
  update(actor: Actor, name: string, patch: SchedulePatch): Promise<ScheduleView>;
  firstTimes(timing: SchedulePatch): number[];
  delete(actor: Actor, name: string): Promise<void>;
  /**
   * Sends the schedule's message now, in the caller's name if the caller may read it. The next time
   * stays as it is.
   */
  run(actor: Actor, name: string): Promise<Receipt>;
}
