import type { Receipt } from '../../../proto/http/messages.ts';
import { isMissingName, schedulePaths } from '../../../proto/http/paths.ts';
import type {
  CreateSchedule,
  ListSchedulesQuery,
  Schedule,
  SchedulePage,
} from '../../../proto/http/schedules.ts';
import { parseExactText } from '../../../proto/shared/text/json/exact-json.ts';
import { missingNameError } from '../chasqui-error.ts';
import { canonicalMessage } from '../definitions/normalize-schedule-message.ts';
import { encodeJson } from '../send/encode-json.ts';
import { encodeMessage, type OutgoingMessage } from '../send/outgoing-message.ts';
import { payloadField } from '../send/send-body.ts';
import { RestCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/transport.ts';
import {
  refuseMisplacedOptions,
  refuseOptionsInRequest,
  refuseUnknownOptions,
} from '../unknown-option-checks.ts';
import {
  type CreateOptions,
  createIfNotExists,
  knownCreateOptions,
} from './create-if-not-exists.ts';

/**
 * The definition of a schedule. Give `cron` or `everyMs`. docs/commands.md#schedules explains the
 * fields.
 */
export interface NewSchedule extends Omit<CreateSchedule, 'name' | 'message'> {
  /** The message of each run, as in `send`. A delay counts from the run. */
  readonly message: Omit<
    OutgoingMessage,
    'deliverAt' | 'dedupId' | 'replace' | 'maxDelayMs' | 'retain'
  >;
}

/** Manages schedules. A schedule sends a message to a queue at each due time. */
export class Schedules extends RestCalls {
  /**
   * Creates a schedule and returns it.
   * @throws ChasquiError `schedule_exists`, `queue_not_found`, `invalid_cron`, `invalid_timezone`,
   * `invalid_options`
   */
  async create(name: string, schedule: NewSchedule, given: CreateOptions = {}): Promise<Schedule> {
    const { ifNotExists, ...options } = knownCreateOptions(
      given,
      'schedule',
      'schedules.create(name, { queue, message, … })',
    );
    refuseOptionsInRequest(schedule, 'schedules.create(name, { queue, message }, …)');
    if (isMissingName(name)) {
      throw missingNameError();
    }

    const call = {
      ...options,
      path: schedulePaths.all,
      body: await encodeSchedule({ ...schedule, name }),
    };
    const create = () =>
      this.calls.ask<Schedule>({ ...call, method: 'POST', repeatable: Boolean(ifNotExists) });
    if (!ifNotExists) {
      return create();
    }
    const find = () => this.get(name, options);
    const update = (patch: object) => this.update(name, patch, options);
    const { paused: _, timezone, message, ...fields } = parseExactText(call.body) as CreateSchedule;
    const wanted = {
      ...fields,
      timezone: timezone || undefined,
      message: message && canonicalMessage(message),
    };
    const optionsOf = (found: Schedule) => ({ ...found, message: canonicalMessage(found.message) });
    const made = await createIfNotExists({
      kind: 'schedule',
      create,
      find,
      update,
      wanted,
      optionsOf,
    });
    if (made.warning) {
      console.warn(`chasqui: ${made.warning}`);
    }
    return made;
  }

  /**
   * Checks a timing and lists its next three times. @throws ChasquiError `invalid_cron`,
   * `invalid_timezone`
   */
  async times(
    query: Pick<NewSchedule, 'cron' | 'timezone' | 'everyMs'>,
    options: CallOptions = {},
  ) {
    refuseMisplacedOptions(query, options, 'schedules.times(query, …)');

    const call = { ...options, path: schedulePaths.times, query, repeatable: true };
    return this.calls.ask<{ nextTimes: string[] }>({ ...call, method: 'GET' });
  }

  /** Returns one page of schedules, by name. Pass its `cursor`, if any, for the next page. */
  async list(query: ListSchedulesQuery = {}, options: CallOptions = {}): Promise<SchedulePage> {
    refuseMisplacedOptions(query, options, 'schedules.list(query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: schedulePaths.all,
      query,
      repeatable: true,
    });
  }

  /**
   * Fetches a schedule's definition, next time and last run. @throws ChasquiError
   * `schedule_not_found`, `forbidden`
   */
  async get(name: string, options: CallOptions = {}): Promise<Schedule> {
    refuseUnknownOptions(options, 'schedules.get(name, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: schedulePaths.one(name),
      repeatable: true,
    });
  }

  /**
   * Changes only the given fields. `{ paused: true }` pauses the schedule. `cron` and `everyMs`
   * replace each other, and a message is replaced as a whole. The queue cannot be changed.
   * @throws ChasquiError `schedule_not_found`, `forbidden`, and the errors of `create`
   */
  async update(
    name: string,
    patch: Partial<NewSchedule>,
    options: CallOptions = {},
  ): Promise<Schedule> {
    refuseMisplacedOptions(patch, options, 'schedules.update(name, patch, …)');

    const body = await encodeSchedule(patch);
    return this.calls.ask({
      ...options,
      method: 'PATCH',
      path: schedulePaths.one(name),
      body,
      repeatable: true,
    });
  }

  /**
   * Deletes a schedule. The messages that it has sent stay. @throws ChasquiError
   * `schedule_not_found`, `forbidden`
   */
  async remove(name: string, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'schedules.remove(name, …)');

    await this.calls.call({
      ...options,
      method: 'DELETE',
      path: schedulePaths.one(name),
      repeatable: false,
    });
  }

  /**
   * Sends the schedule's message now, even while it is paused. Its next time is unchanged.
   * @throws ChasquiError `schedule_not_found`, `forbidden`, `queue_not_found`, `queue_full`
   */
  async run(name: string, options: CallOptions = {}): Promise<Receipt> {
    refuseUnknownOptions(options, 'schedules.run(name, …)');

    return this.calls.ask({
      ...options,
      method: 'POST',
      path: schedulePaths.run(name),
      repeatable: false,
    });
  }
}

async function encodeSchedule({
  message,
  ...fields
}: Partial<NewSchedule> & { name?: string }): Promise<string> {
  const json = encodeJson(fields);
  if (!message) {
    return json;
  }
  const payload =
    message.payload instanceof Blob ? await message.payload.arrayBuffer() : message.payload;
  // Each encoded field begins with a comma.
  const encoded = encodeMessage('', { ...message, payload });
  return `{"message":{${payloadField(encoded)}${encoded.fields}}${json === '{}' ? '' : ','}${json.slice(1)}`;
}
