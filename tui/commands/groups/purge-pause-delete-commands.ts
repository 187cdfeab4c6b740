import type { ErrorCode, MessageStatus, PurgeResult } from '../../client/client.ts';
import { ChasquiError } from '../../client/internal.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { unsettledCount } from '../../operations/unsettled-count.ts';
import { countText, thousandsText } from '../../text/number-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { confirmFlag } from '../confirm.ts';
import { any, choice, flag } from '../option.ts';
import { text } from '../print/output-view.ts';
import type { RefusedItem } from '../print/report-error.ts';
import { needsPermission } from '../resource-commands.ts';
import { requiredSearchOption } from './count-matches.ts';
import {
  type DeletedMatches,
  deletedStates,
  deletedText,
  deleteMatches,
  deletionQuestion,
  selectionOf,
} from './delete-matches.ts';
import type { GroupKind } from './group-kind.ts';
import { reportOtherMatches } from './postponed-matches-hint.ts';
import { warnRetainedPayloads } from './remaining-payload-warning.ts';
import { listedByName, withIneffectiveTerms } from './search-term-warnings.ts';

const scopes = ['waiting', 'dead', 'all'] as const;

export const purge = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} purge`,
    summary: `Delete all messages, and keep the ${kind.word}`,
    details:
      'Waiting means ready, leased, scheduled or postponed; dead letters are kept unless --scope says so.',
    arguments: { name: kind.argument },
    options: {
      yes: confirmFlag,
      scope: {
        ...choice('which', scopes, 'Messages to delete; default waiting'),
        initial: 'waiting',
      },
    },
    examples: [
      `chasqui ${kind.noun} purge ${kind.example}`,
      `chasqui ${kind.noun} purge ${kind.example} --scope dead --yes`,
    ],
    client: true,
    needs: needsPermission(kind, 'purge'),
    async question({ args: { name }, options: { scope = 'waiting' }, context }) {
      const view = await kind.calls(await context.client()).info(name, context.call);
      const count =
        (scope === 'dead' ? 0 : unsettledCount(view)) +
        (scope === 'waiting' ? 0 : view.counts.dead);
      const postponed = scope !== 'dead' && view.postponed;
      const included = postponed ? `, including ${thousandsText(postponed)} postponed` : '';
      return `Delete ${countText(count, scope === 'dead' ? 'dead letter' : 'message')} of ${kind.word} ${name}${included}?`;
    },
    view: () =>
      text(
        ({ name, dropped }: PurgeResult & { readonly name: string }) =>
          `${countText(dropped, 'message')} of ${kind.word} ${name} deleted.`,
      ),
    async run({ args: { name }, options: { scope = 'waiting' }, context }) {
      const groups = kind.calls(await context.client());
      await context.confirm();
      const purged = await groups.purge(name, { scope }, context.call);
      if (purged.dropped > 0) {
        await warnRetainedPayloads(kind.word, context);
      }
      return { name, scope, ...purged };
    },
  });

const pauseCommand =
  (verb: 'pause' | 'resume', summary: string, done: string) => (kind: GroupKind) =>
    defineCommand({
      name: `${kind.noun} ${verb}`,
      summary: `${summary} ${kind.word}`,
      details: 'During a pause, sending and settling still work. Consumers wait.',
      arguments: { name: kind.argument },
      options: {},
      examples: [`chasqui ${kind.noun} ${verb} ${kind.example}`],
      client: true,
      needs: needsPermission(kind, 'pause'),
      view: () => text(({ name }: { readonly name: string }) => `${kind.Word} ${name} ${done}.`),
      async run({ args: { name }, context }) {
        await kind.calls(await context.client())[verb](name, context.call);
        return { name, paused: verb === 'pause' };
      },
    });

export const pause = pauseCommand('pause', 'Pause delivery from a', 'is paused');
export const resume = pauseCommand(
  'resume',
  'Resume delivery from a paused or held',
  'delivers messages',
);

type Deleted = { readonly id: string } | DeletedMatches;

const rowText = (row: Deleted): string =>
  'id' in row ? `Message ${row.id} deleted.` : deletedText(row);

/**
 * Defines the `delete` command, which deletes messages of a queue or subscription by id or by a
 * search.
 */
export const deleteMessages = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} delete`,
    summary: 'Delete single messages, by their ids or by a search',
    details: `With --search, it first shows the count and three examples. It deletes only the counted messages, and no running job. \`${kind.noun} rm\` deletes the ${kind.word} itself.`,
    arguments: { name: kind.argument, id: any('Ids of messages') },
    options: {
      yes: confirmFlag,
      ifDead: flag('Check each message first, and delete only dead letters'),
      search: requiredSearchOption,
      state: choice(
        'state',
        deletedStates,
        'With --search: the state of the messages; default ready. Scheduled includes retrying and postponed',
      ),
    },
    examples: [
      `chasqui ${kind.noun} delete ${kind.example} 7-1234 --yes`,
      `chasqui ${kind.noun} delete ${kind.example} --search json.project:88213 --state postponed`,
    ],
    client: true,
    needs: needsPermission(kind, 'deleteMessage'),
    question({ args, options, context }) {
      const { name, id } = args;
      const selection = selectionOf(kind, args, options);
      if (selection) {
        return deletionQuestion(kind, selection, context);
      }
      const what = id.length === 1 ? `message ${id[0]}` : `${id.length} messages`;
      const listed = { name, search: context.screen?.values[listedByName], state: 'dead' } as const;
      return withIneffectiveTerms(kind, listed, context, `Delete ${what} of ${kind.word} ${name}?`);
    },
    sentence: (rows: readonly Deleted[]) =>
      rows.length === 1 ? rowText(rows[0]!) : `${rows.length} messages deleted.`,
    view: () => text(rowText),
    async *run({ args, options, context }) {
      const selection = selectionOf(kind, args, options);
      if (selection) {
        const matches = await deleteMatches(kind, selection, context);
        if (matches.deleted > 0) {
          await warnRetainedPayloads(kind.word, context);
        }
        yield matches;
        await reportOtherMatches(kind, 'delete', { ...selection, name: args.name }, context);
        return;
      }
      yield* deleteByIds(kind, args, options.ifDead, context);
    },
  });

async function* deleteByIds(
  kind: GroupKind,
  { name, id: ids }: { readonly name: string; readonly id: readonly string[] },
  ifDead: boolean,
  context: CommandContext,
) {
  const { messages } = kind.calls(await context.client());
  await context.confirm();
  let deleted = 0;
  for (const [index, id] of ids.entries()) {
    try {
      if (ifDead) {
        await fetchDeadLetter(kind, { name, id }, context);
      } else if (context.screen) {
        await fetchShownMessage(id, context);
      }
      await messages.remove(name, id, context.call);
      deleted += 1;
      yield { id, deleted: true };
    } catch (error) {
      yield { id, error: refusalOfItem(error) };
    }
    context.screen?.onProgress?.({
      done: index + 1,
      total: ids.length,
      text: 'Deleting',
      ids: [id],
    });
  }
  // On the screen, a failure needs the space.
  if (deleted >= (context.screen ? ids.length : 1)) {
    await warnRetainedPayloads(kind.word, context);
  }
}

/**
 * Error codes that concern only one of the messages given to a command. The others may still
 * succeed.
 */
const ofOneItem: readonly ErrorCode[] = [
  'message_not_found',
  'message_gone',
  'invalid_message_id',
  'not_dead',
  'not_leased',
];

/**
 * Converts an error about one item of a command, such as an unknown message id, to the code and
 * detail to print.
 * @throws the error itself when it is not about the item
 */
export function refusalOfItem(error: unknown): RefusedItem['error'] {
  const code = ofOneItem.find((one) => hasErrorCode(error, one));
  if (code === undefined) {
    throw error;
  }
  return { code, detail: (error as { detail?: string }).detail };
}

/** Fetches a dead letter. @throws CommandError `not_dead` if the message is in another state */
export async function fetchDeadLetter(
  { word }: GroupKind,
  { name, id }: { readonly name: string; readonly id: string },
  context: CommandContext,
): Promise<MessageStatus> {
  const message = await fetchShownMessage(id, context);
  const state = message.groups.find((group) => group.kind === word && group.name === name)?.state;
  if (state === 'dead') {
    return message;
  }
  throw new CommandError(
    'not_dead',
    `Message ${id} is not a dead letter of ${name}${state ? `: it is ${state}` : ''}.`,
  );
}

/** The name of the value in which the screen passes the publish time of a selected message. */
export const publishTimeName = (id: string): string => `publishedAt ${id}`;

/**
 * Reads a message. Throws if the screen has shown another message with this id, as it can before a
 * restore.
 */
export async function fetchShownMessage(
  id: string,
  { client, call, screen }: CommandContext,
): Promise<MessageStatus> {
  const message = await (await client()).messages.status(id, call);
  const shownAt = screen?.values[publishTimeName(id)] ?? message.publishedAt;
  if (shownAt === message.publishedAt) {
    return message;
  }
  const detail = `Message ${id} was lost in a restore or recovery. Another message has its id.`;
  throw new ChasquiError('message_not_found', { detail });
}
