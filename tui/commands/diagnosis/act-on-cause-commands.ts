// The commands that act on all queues and subscriptions of one cause.

import { failingMin } from '../../../proto/shared/diagnosis/groups/failed-attempt-rules.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { AffectedGroup, BrokerCause, Chasqui } from '../../client/client.ts';
import { ChasquiError } from '../../client/internal.ts';
import { groupNameOf } from '../../operations/diagnosis/add-findings-to-cause.ts';
import { groupsText } from '../../operations/diagnosis/fetch-broker-causes.ts';
import { paginate } from '../../operations/paginate.ts';
import { commaCountText, thousandsText } from '../../text/number-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { confirmFlag, planOnce } from '../confirm.ts';
import { dedupIdsWarning } from '../groups/taken-dedup-id-warnings.ts';
import { one, optional } from '../option.ts';
import { text } from '../print/output-view.ts';
import type { RefusedItem } from '../print/report-error.ts';
import { commandLine } from './advice-lines.ts';
import { findCause } from './why.ts';

type Group = Pick<AffectedGroup, 'kind' | 'name'>;

/** The queues and subscriptions that a command will act on, and the lines that describe them. */
interface Plan {
  readonly groups: readonly Group[];
  readonly notes: readonly string[];
}

/** The part of a command's invocation from which its plan is made. */
interface Asked<Id> {
  readonly args: { readonly cause: Id };
  readonly context: CommandContext;
}

type Planner<Id> = (id: Id, context: CommandContext) => Promise<Plan>;

const notesInQuestion = 6;

const causeArgument = one('Id of the cause, as chasqui why prints it');

export const retry = defineCommand({
  name: 'cause retry',
  summary: 'Make the messages of one error ready now, in all queues',
  details:
    'Messages that failed with other errors keep waiting. The command first shows how many it will retry.',
  arguments: { cause: causeArgument },
  options: { yes: confirmFlag },
  examples: ['chasqui cause retry 5f3a9c1e'],
  client: true,
  deletesNothing: true,
  question: (invocation) => questionOf('Retry them now?', invocation, planRetry),
  sentence: (rows: readonly (Group & { retried: number })[]) =>
    `${commaCountText(
      sumOf(rows, ({ retried }) => retried),
      'message',
    )} ready now in ${countGroups(rows)}.`,
  view: () =>
    text(
      (row: Group & { retried: number }) =>
        `${nameOf(row)}: ${commaCountText(row.retried, 'message')} ready now.`,
    ),
  async *run({ args, context }) {
    const groups = await confirmed({ args, context }, planRetry);
    yield* forEach(groups, context, (handle) =>
      handle.retry({ ...context.call, search: `cause:${args.cause}` }),
    );
  },
});

async function planRetry(id: string, context: CommandContext): Promise<Plan> {
  const cause = await findError(id, 'retry', context);
  const { groups, leftOut } = allowed(cause.affected.filter(({ retrying }) => retrying));
  if (groups.length === 0) {
    return { groups, notes: ['No message of this cause waits for a retry.'] };
  }
  const amount = `${amountText(groups, 'retrying', 'message')} in ${countGroups(groups)}`;
  return { groups, notes: [...leftOut, `${cause.title}: ${amount}. ${lastAttemptText(groups)}`] };
}

export const redrive = defineCommand({
  name: 'cause redrive',
  summary: 'Make the dead letters of one error ready again, in all queues',
  details: 'Dead letters with other errors stay. The command first shows how many it will redrive.',
  arguments: { cause: causeArgument },
  options: { yes: confirmFlag },
  examples: ['chasqui cause redrive 5f3a9c1e'],
  client: true,
  deletesNothing: true,
  question: (invocation) => questionOf('Redrive them?', invocation, planRedrive),
  sentence: (rows: readonly (Group & { redriven: number })[]) =>
    `${commaCountText(
      sumOf(rows, ({ redriven }) => redriven),
      'dead letter',
    )} ready again in ${countGroups(rows)}.`,
  view: () =>
    text(
      (row: Group & { redriven: number }) =>
        `${nameOf(row)}: ${commaCountText(row.redriven, 'dead letter')} ready again.`,
    ),
  async *run({ args, context }) {
    const groups = await confirmed({ args, context }, planRedrive);
    yield* forEach(groups, context, (handle, group) =>
      redriveCause(args.cause, handle, group, context),
    );
  },
});

async function redriveCause(
  id: string,
  handle: Handle,
  group: Group,
  { signal, note }: CommandContext,
) {
  let redriven = 0;
  try {
    for await (const step of handle.redriveAtRate({ search: `cause:${id}`, signal })) {
      redriven = step.redriven;
    }
    return { redriven };
  } catch (error) {
    if (redriven > 0) {
      note(`${nameOf(group)}: only ${commaCountText(redriven, 'dead letter')} ready again.`);
    }
    throw error;
  }
}

async function planRedrive(id: string, context: CommandContext): Promise<Plan> {
  const cause = await findError(id, 'redrive', context);
  const { groups, leftOut } = allowed(cause.affected.filter(({ dead }) => dead));
  if (groups.length === 0) {
    return { groups, notes: ['This cause has no dead letters.'] };
  }
  const amount = `${amountText(groups, 'dead', 'dead letter')} in ${countGroups(groups)}`;
  const warnings: string[] = [];
  for (const { name } of groups.filter(({ kind }) => kind === 'queue')) {
    const warning = await dedupIdsWarning(name, { search: `cause:${id}` }, context);
    if (warning !== undefined) {
      warnings.push(warning);
    }
  }
  return {
    groups,
    notes: [
      ...leftOut,
      `${cause.title}: ${amount}. Each gets all its attempts again.`,
      ...warnings,
    ],
  };
}

export const pause = defineCommand({
  name: 'cause pause',
  summary: 'Pause the queues and subscriptions of one cause',
  details:
    'Their messages then use up no more attempts. A queue that works apart from a few failures is not paused.',
  arguments: { cause: causeArgument },
  options: { yes: confirmFlag },
  examples: ['chasqui cause pause 5f3a9c1e'],
  client: true,
  deletesNothing: true,
  question: (invocation) => questionOf('Pause them?', invocation, planPause),
  sentence: (rows: readonly Group[]) => `Paused ${countGroups(rows)}.`,
  view: () => text((row: Group) => `${nameOf(row)} is paused.`),
  async *run({ args, context }) {
    const groups = await confirmed({ args, context }, planPause);
    yield* forEach(groups, context, (handle) =>
      handle.pause(context.call).then(() => ({ paused: true })),
    );
    if (groups.length > 0 && !context.screen) {
      context.note(`To undo this, run ${commandLine(context, ['cause', 'resume', args.cause])}`);
    }
  },
});

async function planPause(id: string, context: CommandContext): Promise<Plan> {
  const cause = await findCause(id, 'pause', context);
  const running = cause.affected.filter(({ paused }) => !paused);
  const failing: AffectedGroup[] = [];
  const working: AffectedGroup[] = [];
  for (const group of running) {
    ((await needsPause(group, context)) ? failing : working).push(group);
  }
  const { groups, leftOut } = allowed(failing);
  const spared =
    working.length > 0 ? [`Left running, with few recent failures: ${countGroups(working)}.`] : [];
  if (groups.length === 0) {
    return {
      groups,
      notes: [['This cause has no queue or subscription left to pause.', ...spared].join(' ')],
    };
  }
  const waiting = `Waiting for a retry: ${amountText(groups, 'retrying', 'message')}. ${lastAttemptText(groups)}`;
  const heading = `${cause.title}: ${countGroups(groups)}.`;
  return {
    groups,
    notes: [...leftOut, heading, ...(sum(groups, 'retrying') > 0 ? [waiting] : []), ...spared],
  };
}

/**
 * Whether a queue has more than a few failures. One dead letter makes it red, so its recent
 * attempts decide then.
 */
async function needsPause(
  group: AffectedGroup,
  { client, call }: CommandContext,
): Promise<boolean> {
  if (group.severity === 'fine') {
    return false;
  }
  if (group.problem !== 'dead_letters') {
    return true;
  }
  const { queues, subscriptions } = await client();
  // A slow queue may have had no attempt in the shorter spans.
  for (const span of ['2m', '1h', '1d'] as const) {
    const chartData = await (group.kind === 'queue' ? queues : subscriptions).history(
      group.name,
      { span },
      call,
    );
    const recent = (measure: 'failed' | 'done') => sumOf(chartData[measure], (count) => count ?? 0);
    const attempts = recent('failed') + recent('done');
    if (attempts > 0) {
      return (100 * recent('failed')) / attempts >= failingMin.percent;
    }
  }
  return false;
}

export const resume = defineCommand({
  name: 'cause resume',
  summary: 'Resume the paused queues and subscriptions of one cause, or all',
  details:
    'The command lists them and asks, because somebody may have paused one for another reason.',
  arguments: { cause: optional('Id of the cause; none means all that are paused') },
  options: { yes: confirmFlag },
  examples: ['chasqui cause resume 5f3a9c1e', 'chasqui cause resume'],
  client: true,
  deletesNothing: true,
  question: (invocation) => questionOf('Resume them?', invocation, planResume),
  sentence: (rows: readonly Group[]) => `Resumed ${countGroups(rows)}.`,
  view: () => text((row: Group) => `${nameOf(row)} delivers messages.`),
  async *run({ args, context }) {
    const groups = await confirmed({ args, context }, planResume);
    yield* forEach(groups, context, (handle) =>
      handle.resume(context.call).then(() => ({ paused: false })),
    );
    if (args.cause !== undefined) {
      await warnStillPaused(groups, context);
    }
  },
});

async function planResume(id: string | undefined, context: CommandContext): Promise<Plan> {
  const { groups, leftOut } =
    id === undefined
      ? { groups: await allPaused(context), leftOut: [] }
      : allowed(await pausedOf(id, context));
  if (groups.length === 0) {
    return { groups, notes: ['Nothing to resume.'] };
  }
  const names = groups.map((group) => `  ${nameOf(group)}`);
  return { groups, notes: [...leftOut, `Paused: ${countGroups(groups)}.`, ...names] };
}

/**
 * Counts the queues that stay paused. Once its retries are due, a paused queue belongs only to its
 * latest errors.
 */
async function warnStillPaused(resumed: readonly Group[], context: CommandContext): Promise<void> {
  const names = new Set(resumed.map(nameOf));
  const others = (await allPaused(context)).filter((group) => !names.has(nameOf(group)));
  const command = context.screen ? ':cause resume' : commandLine(context, ['cause', 'resume']);
  if (others.length > 0) {
    context.note(`Still paused: ${countGroups(others)}. To list and resume them, run ${command}`);
  }
}

/**
 * A shell has printed the plan before it asks. The screen shows the start of the plan in the
 * question.
 */
async function questionOf<Id>(
  question: string,
  { args, context }: Asked<Id>,
  plan: Planner<Id>,
): Promise<string> {
  if (!context.screen) {
    return question;
  }
  const { groups, notes } = await planOnce(args, () => plan(args.cause, context));
  if (groups.length === 0) {
    throw usageError(notes[0]!);
  }
  const more =
    notes.length > notesInQuestion
      ? [`  and ${thousandsText(notes.length - notesInQuestion)} more`]
      : [];
  return [...notes.slice(0, notesInQuestion), ...more, question].join('\n');
}

/** Prints a plan, and returns its queues and subscriptions once the user has agreed. */
async function confirmed<Id>(
  { args, context }: Asked<Id>,
  plan: Planner<Id>,
): Promise<readonly Group[]> {
  const { groups, notes } = await planOnce(args, () => plan(args.cause, context));
  if (groups.length === 0 || !context.screen) {
    for (const note of notes) {
      context.note(note);
    }
  }
  if (groups.length > 0) {
    await context.confirm();
  }
  return groups;
}

async function findError(id: string, verb: string, context: CommandContext): Promise<BrokerCause> {
  const cause = await findCause(id, verb, context);
  if (cause.kind === 'error') {
    return cause;
  }
  throw usageError(`The cause "${cause.title}" is not an error of messages. ${cause.advice}`);
}

/**
 * Keeps the queues and subscriptions that the user may change. `leftOut` has a note that counts the
 * others.
 */
function allowed(wanted: readonly AffectedGroup[]): {
  groups: readonly AffectedGroup[];
  leftOut: string[];
} {
  const others = wanted.filter(({ mayChange }) => !mayChange);
  if (others.length === 0) {
    return { groups: wanted, leftOut: [] };
  }
  const sentence = `You may not change ${countGroups(others)} of this cause`;
  if (others.length === wanted.length) {
    throw new CommandError('forbidden', `${sentence}. Ask an owner or an admin.`);
  }
  return {
    groups: wanted.filter(({ mayChange }) => mayChange),
    leftOut: [`${sentence}. The command leaves them out.`],
  };
}

async function pausedOf(id: string, context: CommandContext): Promise<AffectedGroup[]> {
  const cause = await findCause(id, 'resume', context).catch((error: unknown) => {
    if (!(error instanceof CommandError && error.code === 'cause_not_found')) {
      throw error;
    }
    throw new CommandError(
      error.code,
      `No current cause has the id ${id}. Leave it out to list all paused queues.`,
    );
  });
  return cause.affected.filter(({ paused }) => paused);
}

async function allPaused({ client, call }: CommandContext): Promise<Group[]> {
  const { queues, subscriptions } = await client();
  const search = 'is:paused';
  const groups: Group[] = [];
  for await (const { name } of paginate(Infinity, 'queues', (page) =>
    queues.list({ ...page, search }, call),
  )) {
    groups.push({ kind: 'queue', name });
  }
  const pages = paginate(Infinity, 'subscriptions', (page) =>
    subscriptions.list({ ...page, search }, call),
  );
  for await (const { name } of pages) {
    groups.push({ kind: 'subscription', name });
  }
  return groups;
}

const handleOf = (client: Chasqui, { kind, name }: Group) =>
  kind === 'queue' ? client.queue(name) : client.subscription(name);

type Handle = ReturnType<typeof handleOf>;

/** Error codes that concern only one queue or subscription. The others may still succeed. */
const ofOneGroup = [
  'queue_not_found',
  'subscription_not_found',
  'forbidden',
  'partition_unavailable',
  'seek_in_progress',
  'limit_reached',
];

/** Acts on one queue or subscription after the other, and yields each result or refusal. */
async function* forEach<Result>(
  groups: readonly Group[],
  context: CommandContext,
  act: (handle: Handle, group: Group) => Promise<Result>,
): AsyncGenerator<(Group & Result) | RefusedItem> {
  const client = await context.client();
  for (const [done, { kind, name }] of groups.entries()) {
    context.screen?.onProgress?.({ done, total: groups.length, text: name });
    try {
      yield { kind, name, ...(await act(handleOf(client, { kind, name }), { kind, name })) };
    } catch (error) {
      if (!(error instanceof ChasquiError && ofOneGroup.includes(error.code))) {
        throw error;
      }
      yield { id: name, error: { code: error.code, detail: error.detail } };
    }
    context.signal.throwIfAborted();
  }
}

const nameOf = (group: Group): string => `${groupNameOf(group).noun} ${group.name}`;

type Counted = 'retrying' | 'lastAttempt' | 'dead';

const sum = (groups: readonly AffectedGroup[], field: Counted): number =>
  sumOf(groups, (group) => group[field] ?? 0);

function countGroups(groups: readonly Group[]): string {
  const queues = groups.filter(({ kind }) => kind === 'queue').length;
  return groupsText(queues, groups.length - queues);
}

const isEstimated = (groups: readonly AffectedGroup[]): boolean =>
  groups.some(({ estimated }) => estimated);

const amountText = (groups: readonly AffectedGroup[], field: Counted, noun: string): string =>
  `${isEstimated(groups) ? 'about ' : ''}${commaCountText(sum(groups, field), noun)}`;

function lastAttemptText(groups: readonly AffectedGroup[]): string {
  const count = sum(groups, 'lastAttempt');
  const about = isEstimated(groups) ? 'About ' : '';
  if (count === 0) {
    return about
      ? 'None of the sampled messages is on its last attempt.'
      : 'None is on its last attempt.';
  }
  const state = count === 1 ? 'is on its last attempt' : 'are on their last attempt';
  return `${about}${thousandsText(count)} ${state}, so another failure makes a dead letter.`;
}
