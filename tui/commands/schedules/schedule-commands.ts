import { scheduleMessageOptions, scheduleOptions } from '../../../proto/schedule-options.ts';
import type { NewSchedule, Schedule } from '../../client/client.ts';
import { payloadBytes, retryIfResponseLost } from '../../client/internal.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { paginate } from '../../operations/paginate.ts';
import { ageText } from '../../text/number-text.ts';
import { lastRunText, nextRunText, scheduleFacts, timingText } from '../../text/schedule-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { namesOptions } from '../common-options.ts';
import { confirmFlag } from '../confirm.ts';
import { flagsOf, readFlags, typedValues } from '../flags-from-option-tables.ts';
import { messageValues } from '../groups/resend.ts';
import { newPayloadArgument, payloadArgument, sendOptions } from '../messages/send-options.ts';
import { readGivenPayload, receiptView } from '../messages/send-payloads.ts';
import {
  flag,
  integer,
  type OptionSet,
  one,
  text as textOption,
  type ValuesOf,
} from '../option.ts';
import { refuseEmptyInput } from '../parse/read-payload.ts';
import { withHiddenCount } from '../print/forbidden-row-count.ts';
import { details, table, text } from '../print/output-view.ts';
import {
  createResource,
  deletedView,
  ifExistsFlag,
  ifNotExistsFlag,
} from '../resource-commands.ts';

const named = { name: one('Name of the schedule', 'schedule') };

/** Copies options, and overrides some properties of each. */
const mapFlags = <S extends OptionSet>(
  flags: S,
  change: (option: OptionSet[string]) => object,
): S =>
  Object.fromEntries(
    Object.entries(flags).map(([key, one]) => [key, { ...one, ...change(one) }]),
  ) as S;

const timingFlags = flagsOf(scheduleOptions);
const messageFlags = {
  file: sendOptions.file,
  raw: sendOptions.raw,
  ...mapFlags(flagsOf(scheduleMessageOptions), () => ({ rare: true })),
};
type MessageValues = ValuesOf<typeof messageFlags>;

async function payloadOf(
  context: CommandContext,
  argument: string | undefined,
  options: MessageValues,
) {
  const given = await readGivenPayload(context, argument, {
    ...options,
    contentType: options.contentType || undefined,
  });
  const payload = payloadBytes(given);
  refuseEmptyInput(payload, argument);
  return { payload, contentType: given.contentType };
}

/** Formats a time for a table: `in 2h5m` or `12s ago`. */
const relativeText = (instant: string): string =>
  Date.parse(instant) > Date.now() ? `in ${ageText(instant, -1)}` : `${ageText(instant)} ago`;

const stateView = (done: string) =>
  text((schedule: Schedule & { created?: boolean }) => {
    const times = schedule.nextTimes?.join(', then ') ?? nextRunText(schedule, String);
    const next = schedule.paused ? 'It is paused' : `Next run: ${times}`;
    return `Schedule ${schedule.name} ${schedule.created === false ? 'exists already' : done}. ${next}.`;
  });

export const create = defineCommand({
  name: 'schedule create',
  summary: 'Create a schedule, which sends a recurring message',
  details:
    'Give --queue, and --cron or --every. At each due time the message is sent once, in your name.',
  arguments: {
    name: { ...one('Name of the schedule'), shownAs: 'schedule' },
    payload: payloadArgument,
  },
  options: {
    queue: textOption('name', 'The queue that gets the messages', {
      names: 'queue',
      required: true,
    }),
    ...timingFlags,
    paused: flag('Create it paused', { rare: true }),
    ...messageFlags,
    ifNotExists: ifNotExistsFlag,
  },
  examples: [
    `chasqui schedule create nightly --queue reports --cron '0 3 * * *' --timezone America/Lima '{"kind":"daily"}'`,
    'chasqui schedule create poll --queue jobs --every 10m --ttl 10m ping',
  ],
  client: true,
  view: () => stateView('created'),
  async run({ args: { name, payload }, options, context }) {
    const { queue, paused } = options;
    if (queue === undefined) {
      throw usageError('Name the queue that gets the messages, with --queue.');
    }
    const message = {
      ...readFlags(scheduleMessageOptions, options),
      ...(await payloadOf(context, payload, options)),
    };
    const schedule = { queue, ...readFlags(scheduleOptions, options), paused, message };
    const { schedules } = await context.client();
    return createResource('schedule', options.ifNotExists, (more) =>
      schedules.create(name, schedule, { ...context.call, ...more }),
    );
  },
});

export const ls = defineCommand({
  name: 'schedule ls',
  summary: 'List schedules with their next and last runs',
  arguments: {},
  options: {
    ...namesOptions,
    queue: textOption('name', 'Only the schedules of this queue', { names: 'queue' }),
    owner: textOption('user', 'Only schedules of this user; me for your own'),
    count: integer('Maximum number to list'),
  },
  examples: ['chasqui schedule ls', 'chasqui schedule ls --queue reports'],
  client: true,
  stopsWithReader: true,
  view: () =>
    table<Schedule>('There are no schedules.', [
      { title: 'NAME', cell: ({ name }) => name },
      { title: 'QUEUE', cell: ({ queue }) => queue },
      { title: 'WHEN', cell: timingText },
      { title: 'NEXT', cell: (schedule) => nextRunText(schedule, relativeText) },
      { title: 'LAST RUN', cell: (schedule) => lastRunText(schedule, relativeText) },
    ]),
  async *run({ options: { count = Number.POSITIVE_INFINITY, ...query }, context }) {
    const { schedules } = await context.client();
    const ask = withHiddenCount(context, 'schedule', (page) =>
      schedules.list({ ...omitUndefined(query), ...page }, context.call),
    );
    yield* paginate(count, 'schedules', ask);
  },
});

export const info = defineCommand({
  name: 'schedule info',
  summary: 'Show a schedule: message, next time, last run',
  arguments: named,
  options: {},
  examples: ['chasqui schedule info nightly'],
  client: true,
  view: () =>
    text((schedule: Schedule) => {
      const facts = Object.entries({ name: [schedule.name], ...scheduleFacts(schedule, String) });
      return details(
        facts.flatMap(([label, lines]) =>
          lines.map((line, at) => [at === 0 ? label : '', line] as const),
        ),
      );
    }),
  run: async ({ args, context }) => (await context.client()).schedules.get(args.name, context.call),
});

/** Lets an option take an empty value, which unsets it. */
const clearable = <S extends OptionSet>(flags: S): S =>
  mapFlags(flags, ({ parse }) => ({ parse: (typed: string) => typed && parse(typed) }));

const withoutEmpty = <T extends object>(values: T): T =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== '')) as T;

/** Merges the given payload and options into a schedule's message. Undefined if none is given. */
async function changedMessage(
  name: string,
  argument: string | undefined,
  given: MessageValues,
  context: CommandContext,
) {
  const clearsHeaders = given.header.length === 1 && given.header[0] === '';
  const options = readFlags(scheduleMessageOptions, {
    ...given,
    header: clearsHeaders ? [] : given.header,
  });
  const hasPayload = (argument ?? given.file) !== undefined;
  if (!hasPayload && !clearsHeaders && Object.keys(options).length === 0) {
    return undefined;
  }
  const { message } = await (await context.client()).schedules.get(name, context.call);
  const { payloadBase64: _, ...kept } = message;
  // A content type that the user once chose also applies to a new payload.
  const typed = { ...given, contentType: given.contentType ?? messageValues(message).contentType };
  const payload = hasPayload
    ? await payloadOf(context, argument, typed)
    : { payload: payloadBytes(message) };
  const contentType = options.contentType || kept.contentType;
  return withoutEmpty({
    ...kept,
    ...(clearsHeaders && { headers: {} }),
    ...options,
    contentType,
    ...payload,
  });
}

export const update = defineCommand({
  name: 'schedule update',
  summary: 'Change the times or the message of a schedule',
  details:
    "--cron and --every replace each other. An empty value removes an option of the message: --key ''.",
  arguments: { ...named, payload: newPayloadArgument },
  options: {
    ...clearable(timingFlags),
    ...clearable(messageFlags),
    file: messageFlags.file,
    raw: messageFlags.raw,
  },
  examples: [
    "chasqui schedule update nightly --cron '30 4 * * MON-FRI'",
    `chasqui schedule update nightly '{"n":2}'`,
  ],
  client: true,
  async current({ name }, { client, call }) {
    const schedule = await (await client()).schedules.get(name, call);
    const { delay, ttl } = typedValues(scheduleMessageOptions, schedule.message);
    return {
      ...typedValues(scheduleOptions, schedule),
      ...messageValues(schedule.message),
      delay: delay!,
      ttl: ttl!,
    };
  },
  view: () => stateView('changed'),
  async run({ args: { name, payload }, options, context }) {
    const message = await changedMessage(name, payload, options, context);
    const patch: Partial<NewSchedule> = {
      ...withoutEmpty(readFlags(scheduleOptions, options)),
      ...omitUndefined({ timezone: options.timezone, message }),
    };
    if (Object.keys(patch).length === 0) {
      throw usageError(
        context.screen ? 'Nothing was changed.' : 'Give a payload, or an option such as --cron.',
      );
    }
    return (await context.client()).schedules.update(name, patch, context.call);
  },
});

const pauseCommand = (verb: 'pause' | 'resume', help: { summary: string; details?: string }) =>
  defineCommand({
    name: `schedule ${verb}`,
    ...help,
    arguments: named,
    options: {},
    examples: [`chasqui schedule ${verb} nightly`],
    client: true,
    view: () =>
      verb === 'pause'
        ? text(({ name }: Schedule) => `Schedule ${name} paused.`)
        : stateView('resumed'),
    run: async ({ args, context }) =>
      (await context.client()).schedules.update(
        args.name,
        { paused: verb === 'pause' },
        context.call,
      ),
  });

export const pause = pauseCommand('pause', {
  summary: 'Pause a schedule: it sends nothing until it is resumed',
});
export const resume = pauseCommand('resume', {
  summary: 'Resume a paused schedule',
  details: 'Runs that were due during the pause are not sent.',
});

export const run = defineCommand({
  name: 'schedule run',
  summary: 'Send the message of a schedule now',
  details: 'This works while the schedule is paused, and does not change its next time.',
  arguments: named,
  options: {},
  examples: ['chasqui schedule run nightly'],
  client: true,
  question: ({ args: { name } }) => `Send the message of schedule ${name} now?`,
  view: () => receiptView('Sent'),
  run: async ({ args, context }) => (await context.client()).schedules.run(args.name, context.call),
});

export const rm = defineCommand({
  name: 'schedule rm',
  summary: 'Delete a schedule',
  details: 'The messages that it has sent stay in the queue.',
  arguments: named,
  options: { yes: confirmFlag, ifExists: ifExistsFlag },
  examples: ['chasqui schedule rm nightly', 'chasqui schedule rm nightly --yes --if-exists'],
  client: true,
  async question({ args: { name }, context: { client, call } }) {
    const schedule = await (await client()).schedules.get(name, call);
    return `Delete schedule ${name} (${timingText(schedule)}, to ${schedule.queue})?`;
  },
  view: () => deletedView('schedule', 'Schedule'),
  async run({ args: { name }, options, context }) {
    const remove = async () => (await context.client()).schedules.remove(name, context.call);
    try {
      await context.confirm();
      await (options.ifExists ? retryIfResponseLost(remove) : remove());
      return { name, deleted: true };
    } catch (error) {
      if (options.ifExists && hasErrorCode(error, 'schedule_not_found')) {
        return { name, deleted: false };
      }
      throw error;
    }
  },
});
