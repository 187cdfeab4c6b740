import type { Matches } from '../../client/client.ts';
import { readableSummary } from '../../payloads/decoded-text.ts';
import { commaCountText, thousandsText } from '../../text/number-text.ts';
import { payloadText } from '../../text/payload-text.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import { planOnce, requirePermission } from '../confirm.ts';
import { ProgressLine } from '../print/progress-line.ts';
import { printNoMatchAdvice } from '../print/search-with-progress.ts';
import { countMatches, requiredSearch } from './count-matches.ts';
import type { GroupKind } from './group-kind.ts';
import {
  type UnexaminedField,
  unexaminedField,
  warnIneffectiveTerms,
  withIneffectiveTerms,
  withUnexamined,
} from './search-term-warnings.ts';

/**
 * The messages that `delete --search` is for. `args` is the object that its question and its run
 * share.
 */
interface Selection extends Pick<Matches, 'search' | 'state'> {
  readonly args: { readonly name: string };
  /** Whether the command asks no question. */
  readonly yes: boolean;
}

export interface DeletedMatches extends Pick<Matches, 'state'>, UnexaminedField {
  readonly name: string;
  readonly matched: number;
  readonly deleted: number;
}

export const deletedStates = ['ready', 'scheduled', 'retrying', 'postponed', 'dead'] as const;

const examplesShown = 3;
const exampleLength = 60;

const nounOf = (state: Matches['state']) => (state === 'dead' ? 'dead letter' : `${state} message`);

interface Choices {
  readonly search: string | undefined;
  readonly state: Matches['state'] | undefined;
  readonly ifDead: boolean;
  readonly yes: boolean;
}

/** The search of a `delete`. Undefined if the command names its messages by id. */
export function selectionOf(
  { noun, word }: GroupKind,
  args: Selection['args'] & { readonly id: readonly string[] },
  { search, state, ifDead, yes }: Choices,
): Selection | undefined {
  if (search === undefined) {
    if (state !== undefined) {
      throw usageError(`--state needs --search. For all messages, use ${noun} purge.`);
    }
    if (args.id.length === 0) {
      throw usageError(
        `Name the messages by their ids, or find them with --search. To delete the ${word} itself, use ${noun} rm.`,
      );
    }
    return undefined;
  }
  if (args.id.length > 0) {
    throw usageError('Name messages or search for them, not both.');
  }
  if (ifDead) {
    throw usageError('With --search, write --state dead instead of --if-dead.');
  }
  return { args, yes, search: requiredSearch(search, `${noun} purge`), state: state ?? 'ready' };
}

function matchesOf(
  kind: GroupKind,
  { args, ...selection }: Selection,
  context: CommandContext,
): Promise<Matches> {
  return planOnce(args, () => countMatches(kind, { name: args.name, ...selection }, context));
}

/**
 * The question of `delete --search`. A shell prints the examples before it, because its questions
 * have one line.
 */
export async function deletionQuestion(
  kind: GroupKind,
  selection: Selection,
  context: CommandContext,
) {
  const matches = await matchesOf(kind, selection, context);
  const { count, looked } = matches;
  const found = `${thousandsText(count)} of ${commaCountText(looked, nounOf(selection.state))} match.`;
  const { name } = selection.args;
  const asked = `${withUnexamined(found, unexaminedField(matches))} Delete ${matches.unexamined === 0 ? 'them' : 'the matches'} from ${kind.word} ${name}?`;
  const question = await withIneffectiveTerms(kind, { ...selection, name }, context, asked);
  const examples = context.screen ? await exampleLines(kind, selection, context) : [];
  return [question, ...examples].join('\n');
}

async function exampleLines(
  kind: GroupKind,
  selection: Selection,
  context: CommandContext,
): Promise<string[]> {
  const { args, search, state } = selection;
  const wanted = Math.min(examplesShown, (await matchesOf(kind, selection, context)).count);
  const group = kind.group(await context.client(), args.name);
  const messages = wanted === 0 ? [] : group.search(search, { ...context.call, state });
  const lines: string[] = [];
  for await (const message of messages) {
    const payload = readableSummary(message, {}, payloadText).replace(/\s+/g, ' ');
    lines.push(
      `${message.id}  ${payload.slice(0, exampleLength)}${payload.length > exampleLength ? '…' : ''}`,
    );
    if (lines.length === wanted) {
      break;
    }
  }
  return lines;
}

/**
 * Deletes the counted matches. After an interrupt or an error, prints how far it came and throws.
 */
export async function deleteMatches(
  kind: GroupKind,
  selection: Selection,
  context: CommandContext,
) {
  const { args, search, state } = selection;
  const { name } = args;
  const group = kind.group(await context.client(), name);
  await requirePermission({ action: 'deleteMessage', kind: kind.word, name }, context);
  const matches = await matchesOf(kind, selection, context);
  if (matches.count === 0) {
    await printNoMatchAdvice(context, search, (page) =>
      group.browse({ ...page, state }, context.call),
    );
  } else if (!context.screen) {
    context.note(`Found ${commaCountText(matches.count, nounOf(state))}, such as:`);
    for (const line of await exampleLines(kind, selection, context)) {
      context.note(`  ${line}`);
    }
    await context.confirm();
  }
  if (selection.yes) {
    await warnIneffectiveTerms(kind, { name, search, state }, context);
  }
  let deleted = 0;
  const soFar = () =>
    `${thousandsText(deleted)} of ${commaCountText(matches.count, nounOf(state))} deleted`;
  try {
    using progress = new ProgressLine(context);
    await group.deleteMatches(matches, {
      ...context.call,
      onProgress: (step) => {
        deleted = step.deleted;
        progress.show(step.tried, matches.count, soFar());
      },
    });
  } catch (error) {
    const rest = context.signal.aborted
      ? 'the others are as they were'
      : 'the call that failed may have deleted more';
    context.note(`${soFar()}; ${rest}.`);
    throw error;
  }
  return {
    name,
    state,
    matched: matches.count,
    deleted,
    ...unexaminedField(matches),
  } satisfies DeletedMatches;
}

export function deletedText({ state, matched, deleted, ...rest }: DeletedMatches): string {
  const left =
    matched > deleted
      ? ` ${thousandsText(matched - deleted)} had left that state since the count.`
      : '';
  return withUnexamined(`${commaCountText(deleted, nounOf(state))} deleted.${left}`, rest);
}
