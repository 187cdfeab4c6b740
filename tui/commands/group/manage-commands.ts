import { groupOptions } from '../../../proto/options.ts';
import type { Consumer, ErrorCode, PurgeResult } from '../../client/client.ts';
import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { hasCode } from '../connection/has-code.ts';
import { choice, flag, many } from '../option.ts';
import { flagsOf, optionSummary, readFlags } from '../option-flags.ts';
import type { Refused } from '../print/report-error.ts';
import { countText } from '../print/units.ts';
import { table, text } from '../print/view.ts';
import { confirm, confirmFlag } from '../shell/confirm.ts';
import type { GroupKind, GroupView } from './group-kind.ts';

export const info = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} info`,
    summary: `Show a ${kind.word}: options, counts, rates`,
    arguments: { name: kind.argument },
    options: {},
    examples: [
      `chasqui ${kind.noun} info ${kind.example}`,
      `chasqui ${kind.noun} info ${kind.example} --json | jq '.counts.ready'`,
    ],
    client: true,
    view: () => text(kind.details),
    run: async ({ args, context }) => kind.groups(await context.client()).info(args.name, context.call),
  });

export const update = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} update`,
    summary: `Change options of a ${kind.word}`,
    arguments: { name: kind.argument },
    options: flagsOf(groupOptions),
    examples: [`chasqui ${kind.noun} update ${kind.example} --lease 2m`],
    client: true,
    view: () =>
      text(({ name, options }: GroupView) => `${kind.Word} ${name}: ${optionSummary(groupOptions, options)}.`),
    async run({ args, options, context }) {
      const patch = readFlags(groupOptions, options);
      if (Object.keys(patch).length === 0) throw usageError('Name an option to change, such as --lease or --ttl.');
      return kind.groups(await context.client()).update(args.name, patch, context.call);
    },
  });

export const rm = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} rm`,
    summary: `Delete a ${kind.word} with its messages`,
    arguments: { name: kind.argument },
    options: {
      yes: confirmFlag,
      ifExists: flag('Succeed if it does not exist'),
      ...kind.rmOptions,
    },
    examples: [`chasqui ${kind.noun} rm ${kind.example}`, `chasqui ${kind.noun} rm ${kind.example} --yes --if-exists`],
    client: true,
    view: () =>
      text(({ name, deleted }: { readonly name: string; readonly deleted: boolean }) =>
        deleted ? `${kind.Word} ${name} deleted.` : `There is no ${kind.word} ${name}.`,
      ),
    async run({ args: { name }, options: { yes, ifExists, ...more }, context }) {
      const groups = kind.groups(await context.client());
      try {
        await confirm(context, yes, async () => {
          const { counts } = await groups.info(name, context.call);
          const held = counts.ready + counts.leased + counts.scheduled + counts.dead;
          return `Delete ${kind.word} ${name} with ${countText(held, 'message')}?`;
        });
        await groups.remove(name, { ...context.call, ...more });
        return { name, deleted: true };
      } catch (error) {
        if (ifExists && hasCode(error, kind.notFound)) return { name, deleted: false };
        throw error;
      }
    },
  });

const scopes = ['waiting', 'dead', 'all'] as const;

export const purge = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} purge`,
    summary: `Delete the messages of a ${kind.word}`,
    details:
      'Waiting messages are those that are ready, leased or scheduled; dead letters are kept unless --scope says so.',
    arguments: { name: kind.argument },
    options: { yes: confirmFlag, scope: choice('which', scopes, 'Messages to delete; default waiting') },
    examples: [
      `chasqui ${kind.noun} purge ${kind.example}`,
      `chasqui ${kind.noun} purge ${kind.example} --scope dead --yes`,
    ],
    client: true,
    view: () =>
      text(
        ({ name, dropped }: PurgeResult & { readonly name: string }) =>
          `${countText(dropped, 'message')} of ${kind.word} ${name} dropped.`,
      ),
    async run({ args: { name }, options: { yes, scope = 'waiting' }, context }) {
      const groups = kind.groups(await context.client());
      await confirm(context, yes, async () => {
        const { counts } = await groups.info(name, context.call);
        const waiting = counts.ready + counts.leased + counts.scheduled;
        const count = { waiting, dead: counts.dead, all: waiting + counts.dead }[scope];
        return `Drop ${countText(count, 'message')} of ${kind.word} ${name}?`;
      });
      return { name, scope, ...(await groups.purge(name, { scope }, context.call)) };
    },
  });

export const pause = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} pause`,
    summary: `Pause delivery from a ${kind.word}`,
    details: 'Sending and settling still work. Consumers wait.',
    arguments: { name: kind.argument },
    options: {},
    examples: [`chasqui ${kind.noun} pause ${kind.example}`],
    client: true,
    view: () => pausedView(kind),
    async run({ args: { name }, context }): Promise<Paused> {
      await kind.groups(await context.client()).pause(name, context.call);
      return { name, paused: true };
    },
  });

export const resume = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} resume`,
    summary: `Resume delivery from a paused ${kind.word}`,
    arguments: { name: kind.argument },
    options: {},
    examples: [`chasqui ${kind.noun} resume ${kind.example}`],
    client: true,
    view: () => pausedView(kind),
    async run({ args: { name }, context }): Promise<Paused> {
      await kind.groups(await context.client()).resume(name, context.call);
      return { name, paused: false };
    },
  });

interface Paused {
  readonly name: string;
  readonly paused: boolean;
}

const pausedView = ({ Word }: GroupKind) =>
  text(({ name, paused }: Paused) => `${Word} ${name} ${paused ? 'is paused' : 'delivers messages'}.`);

export const consumers = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} consumers`,
    summary: `List the consumers of a ${kind.word}`,
    arguments: { name: kind.argument },
    options: {},
    examples: [`chasqui ${kind.noun} consumers ${kind.example}`],
    client: true,
    view: () =>
      table<Consumer>(`This ${kind.word} has no consumers.`, [
        { title: 'CONSUMER', cell: ({ consumer }) => consumer },
        { title: 'USER', cell: ({ user }) => user },
        { title: 'WAITING', align: 'right', cell: ({ waiting }) => String(waiting) },
        { title: 'LEASED', align: 'right', cell: ({ leased }) => String(leased) },
        { title: 'LEASE UNTIL', cell: ({ leaseUntil }) => leaseUntil ?? '' },
      ]),
    async *run({ args, context }) {
      yield* await kind.groups(await context.client()).consumers(args.name, context.call);
    },
  });

/** Defines the `delete` command, which deletes messages of a queue or subscription by id. */
export const deleteMessages = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} delete`,
    summary: `Delete single messages of a ${kind.word}`,
    arguments: { name: kind.argument, id: many('Ids of messages') },
    options: { yes: confirmFlag },
    examples: [`chasqui ${kind.noun} delete ${kind.example} 7-1234 --yes`],
    client: true,
    view: () => text(({ id }: { readonly id: string }) => `Message ${id} dropped.`),
    async *run({ args: { name, id: ids }, options: { yes }, context }) {
      const { messages } = kind.groups(await context.client());
      await confirm(context, yes, () => `Drop ${countText(ids.length, 'message')} of ${kind.word} ${name}?`);
      for (const id of ids) {
        try {
          await messages.remove(name, id, context.call);
          yield { id, deleted: true };
        } catch (error) {
          yield { id, error: refusalOfItem(error) };
        }
      }
    },
  });

/** Error codes that concern only one of the messages given to a command. The others may still succeed. */
const ofOneItem: readonly ErrorCode[] = ['message_not_found', 'message_gone', 'invalid_message_id', 'not_dead'];

/**
 * Converts an error about one item of a command, such as an unknown message id, to the code and detail to print.
 * @throws the error itself when it is not about the item
 */
function refusalOfItem(error: unknown): Refused['error'] {
  const code = ofOneItem.find((one) => hasCode(error, one));
  if (code === undefined) throw error;
  return { code, detail: (error as { detail?: string }).detail };
}
