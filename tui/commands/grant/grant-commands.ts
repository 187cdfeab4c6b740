import { rights as allRights, type Right } from '../../../proto/access-table.ts';
import type { Grant } from '../../client/client.ts';
import { defineCommand, type Need } from '../command.ts';
import { usageError } from '../command-error.ts';
import { pageByPage } from '../connection/page-by-page.ts';
import { flag, integer, one, optional, text, type ValuesOf } from '../option.ts';
import { defined } from '../parse/defined.ts';
import { table, text as textView } from '../print/view.ts';

/** The flags for the rights of a grant or a token. */
export const rightOptions = {
  publish: flag('To send'),
  consume: flag('To receive, settle, read and watch'),
  admin: flag('To create, change, purge and delete'),
  watch: flag('To watch the feed of new messages, which takes nothing from consumers'),
};

/** Lists the rights whose flags are set. @throws CommandError `usage` when there is none */
export function toRights(typed: ValuesOf<typeof rightOptions>): Right[] {
  const rights = allRights.filter((name) => typed[name]);
  if (rights.length === 0) throw usageError('Give at least one right: --publish, --consume, --admin, --watch.');
  return rights;
}

export const ls = defineCommand({
  name: 'grant ls',
  summary: 'List who has which rights',
  arguments: { username: optional('Name of the user; default all, for admins') },
  options: {
    name: text('name', 'Only rights to the queue, topic or subscription of this name; for its owner and admins'),
    count: integer('Maximum number to list'),
  },
  examples: ['chasqui grant ls', 'chasqui grant ls ana', 'chasqui grant ls --name bills'],
  client: true,
  view: () =>
    table<Grant>('Nothing is granted.', [
      { title: 'USER', cell: ({ username }) => username },
      { title: 'NAMES', cell: ({ pattern }) => pattern },
      { title: 'RIGHTS', cell: ({ rights }) => rights.join(' ') },
      { title: 'CREATED', cell: ({ createdAt }) => createdAt },
    ]),
  async *run({ args: { username }, options: { name, count = Number.POSITIVE_INFINITY }, context: { client, call } }) {
    const { grants } = await client();
    yield* pageByPage(count, 'grants', (page) => grants.list({ ...defined({ username, name }), ...page }, call));
  },
});

const needs = ({ pattern }: { readonly pattern?: string }): Need =>
  pattern?.endsWith('*') ? { action: 'manageGrants' } : { action: 'share', name: pattern };

export const add = defineCommand({
  name: 'grant add',
  summary: 'Give a user rights to queues, topics and subscriptions',
  details: [
    'Owners grant rights to the exact names that they own. Admins may use any pattern. Quote a *, or the shell replaces it.',
    'The rights replace those that were granted for the same pattern before. Rights to exactly one name end when the queue, topic or subscription of that name is deleted.',
  ].join('\n'),
  arguments: {
    username: one('Name of the user', 'user'),
    pattern: one('Name of a queue, topic or subscription, or a prefix followed by *'),
  },
  options: rightOptions,
  examples: ["chasqui grant add ana 'orders.*' --publish --consume", 'chasqui grant add ana bills --admin'],
  client: true,
  needs,
  view: () => textView(({ username, pattern, rights }: Grant) => `${username} may ${rights.join(', ')}: ${pattern}.`),
  async run({ args: { username, pattern }, options, context: { client, call } }) {
    return (await client()).grants.put(username, pattern, toRights(options), call);
  },
});

interface Revoked {
  readonly username: string;
  readonly pattern: string;
}

export const rm = defineCommand({
  name: 'grant rm',
  summary: 'Remove a grant',
  arguments: { username: one('Name of the user'), pattern: one('The pattern of the grant') },
  options: {},
  examples: ["chasqui grant rm ana 'orders.*'"],
  client: true,
  needs,
  question: ({ args }) => `Remove the rights of ${args.username} to ${args.pattern}?`,
  view: () => textView(({ username, pattern }: Revoked) => `Nothing is granted to ${username} for ${pattern}.`),
  async run({ args, context: { client, call } }): Promise<Revoked> {
    await (await client()).grants.remove(args.username, args.pattern, call);
    return args;
  },
});
