import {
  permissions as allPermissions,
  explainedActions,
  type Permission,
} from '../../../proto/access-table.ts';
import {
  everyUser,
  isAddressPattern,
  topicOfPattern,
} from '../../../proto/shared/text/topics/grant-address-pattern.ts';
import type { AccessDecision, CallOptions, Chasqui, Grant } from '../../client/client.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { paginate } from '../../operations/paginate.ts';
import { type CommandContext, defineCommand, type RequiredPermission } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { confirmFlag, planOnce } from '../confirm.ts';
import { flag, integer, one, optional, text, type ValuesOf } from '../option.ts';
import { table, text as textView, withCommandHints } from '../print/output-view.ts';
import { canAsk } from '../shell/shell.ts';
import { namesakeWarning } from './namesake-warning.ts';

/** The flags for the permissions of a grant or a token. */
export const permissionOptions = {
  publish: flag('To send'),
  consume: flag('To receive, settle, read and watch'),
  admin: flag('To create, change, purge and delete'),
  watch: flag('To watch the feed of new messages, which takes nothing from consumers'),
};

/** Lists the permissions whose flags are set. */
export const flaggedPermissions = (typed: ValuesOf<typeof permissionOptions>): Permission[] =>
  allPermissions.filter((name) => typed[name]);

/** Lists the permissions whose flags are set. @throws CommandError `usage` when there is none */
export function toPermissions(typed: ValuesOf<typeof permissionOptions>): Permission[] {
  const permissions = flaggedPermissions(typed);
  if (permissions.length === 0) {
    throw usageError('Give at least one permission: --publish, --consume, --admin, --watch.');
  }
  return permissions;
}

export const ls = defineCommand({
  name: 'grant ls',
  summary: 'List who has which permissions',
  arguments: {
    username: optional(
      'Name of the user, or * for the grants to every user; default all, for admins',
    ),
  },
  options: {
    name: text(
      'name',
      'Only permissions on the queue, topic or subscription of this name; for its owner and admins',
    ),
    count: integer('Maximum number to list'),
  },
  examples: ['chasqui grant ls', 'chasqui grant ls ana', 'chasqui grant ls --name bills'],
  client: true,
  stopsWithReader: true,
  view: () =>
    table<Grant>('There are no grants that you may see.', [
      { title: 'USER', cell: ({ username }) => username },
      { title: 'NAMES', cell: ({ pattern }) => pattern },
      { title: 'PERMISSIONS', cell: ({ rights }) => rights.join(' ') },
      { title: 'OWNED BY', cell: ({ owner }) => owner ?? 'anybody' },
      { title: 'CREATED', cell: ({ createdAt }) => createdAt },
    ]),
  async *run({
    args: { username },
    options: { name, count = Number.POSITIVE_INFINITY },
    context: { client, call },
  }) {
    const { grants } = await client();
    yield* paginate(count, 'grants', (page) =>
      grants.list({ ...omitUndefined({ username, name }), ...page }, call),
    );
  },
});

function needs({ pattern = '' }: { readonly pattern?: string }): RequiredPermission {
  const name = isAddressPattern(pattern) ? topicOfPattern(pattern) : pattern;
  return name === undefined || name.endsWith('*')
    ? { action: 'manageGrants' }
    : { action: 'share', name: name || undefined };
}

const granteeText = (username: string) => (username === everyUser ? 'Every user' : username);

/** Looks for namesakes once, for the question and for the note. */
function warningOf(
  args: { readonly pattern: string },
  permissions: readonly Permission[],
  { client, call }: CommandContext,
): Promise<string | undefined> {
  const grant = { pattern: args.pattern, permissions };
  return planOnce(args, async () => namesakeWarning(await client(), grant, call));
}

export const add = defineCommand({
  name: 'grant add',
  summary: 'Give a user permissions on queues, topics and subscriptions',
  details: [
    'Owners grant permissions on the exact names that they own, and on addresses in their topics. Admins may use any pattern. Quote a * or a #, or the shell replaces it.',
    'An address pattern is an MQTT filter. %u stands for the user, and %c for the MQTT client id. A client chooses its own id, so %c does not prove who the client is.',
    'Grants only add permissions, so they keep nobody out of a shared queue or a public topic.',
    'A grant applies to the queue, the topic and the subscription of its name. If you may mean only one of them, the command asks first. A script then needs --yes.',
    'The permissions replace earlier ones for the same pattern. A grant for one name, or for addresses in one topic, is removed when that queue, topic or subscription is deleted.',
  ].join('\n'),
  arguments: {
    username: one('Name of the user, or * for every user', 'user'),
    pattern: one('A name, a prefix followed by *, or an address pattern'),
  },
  options: {
    ...permissionOptions,
    yes: { ...confirmFlag, describe: 'Do not ask if several things have this name' },
  },
  examples: [
    "chasqui grant add ana 'orders.*' --publish --consume",
    'chasqui grant add ana bills --admin',
    "chasqui grant add '*' 'owntracks/%u/#' --publish",
  ],
  client: true,
  needs,
  lossAnswer: 'Grant it anyway',
  async question({ args, options, context }) {
    const warning = await warningOf(args, toPermissions(options), context);
    return warning && `${warning} Grant it anyway?`;
  },
  view: () => textView(grantText),
  async run({ args, options, context }) {
    const { username, pattern } = args;
    const { client, call, note, screen, shell } = context;
    const permissions = toPermissions(options);
    // The screen has asked already.
    const warning = !screen && (await warningOf(args, permissions, context));
    if (warning && !options.yes && !canAsk(shell)) {
      throw new CommandError('not_confirmed', `${warning} To grant it anyway, add --yes.`);
    }
    if (warning) {
      await context.confirm();
    }

    const grant = await (await client()).grants.put(username, pattern, permissions, call);
    if (grant.warning) {
      note(`Warning: ${grant.warning}`);
    }
    if (pattern.includes('%c')) {
      note('Clients choose their own id, so %c is no identity. Only %u is fixed by the log-in.');
    }
    return grant;
  },
});

function grantText({ username, pattern, rights }: Grant): string {
  return `${granteeText(username)} may ${rights.join(', ')}: ${pattern}.`;
}

export const explain = defineCommand({
  name: 'access explain',
  summary: 'Say whether a user may do something, and by which rule',
  details: [
    `The actions are ${explainedActions.join(', ')}.`,
    'Everybody may ask about their own permissions, and admins about any user. Owners may also ask about access to their queues and topics. The exit code is 0 even if the action is not allowed.',
  ].join('\n'),
  arguments: {
    username: one('Name of the user', 'user'),
    action: one('A permission or an action, such as publish, consume, create or purge'),
    name: one('Name of a queue, topic or subscription, an address, or an MQTT filter'),
  },
  options: { client: text('id', 'The MQTT client id, for grants with %c') },
  examples: [
    'chasqui access explain ana publish owntracks/ana/phone',
    'chasqui access explain ana purge bills',
  ],
  client: true,
  view: () => textView(decisionText),
  sentence: (rows) => rows.map(decisionText).join(' '),
  async *run({ args: { username, action: typed, name }, options, context: { client, call } }) {
    const action = explainedActions.find((one) => one === typed);
    if (action === undefined) {
      throw usageError(`The action is one of ${explainedActions.join(', ')}.`);
    }
    yield* (
      await (
        await client()
      ).grants.explain({ username, action, name, ...omitUndefined(options) }, call)
    ).decisions;
  },
});

function decisionText({ allowed, kind, name, sentence }: AccessDecision): string {
  return `${allowed ? 'Allowed' : 'Refused'}${kind ? ` for the ${kind} ${name}` : ''}. ${sentence}`;
}

interface Revoked {
  readonly username: string;
  readonly pattern: string;
  /**
   * The names that match the pattern and that the user owns. An owner needs no grant. Absent if
   * there are none.
   */
  readonly stillOwns?: readonly string[];
}

/** The most names of each kind that `grant rm` lists. */
const ownedMax = 20;

/** Lists the user's queues, topics and subscriptions that a grant's pattern names. */
async function ownedUnder(
  client: Chasqui,
  { username: owner, pattern }: Revoked,
  call: CallOptions,
): Promise<string[]> {
  const names = isAddressPattern(pattern) ? (topicOfPattern(pattern) ?? '*') : pattern;
  const query = { owner, prefix: names.replace(/\*$/, ''), limit: ownedMax };
  const lists = {
    queue: (await client.queues.list(query, call)).queues,
    topic: (await client.topics.list(query, call)).topics,
    subscription: (await client.subscriptions.list(query, call)).subscriptions,
  };
  return Object.entries(lists).flatMap(([kind, list]) =>
    list
      .filter(({ name }) => names.endsWith('*') || name === names)
      .map(({ name }) => `${kind} ${name}`),
  );
}

function revokedText({ username, pattern, stillOwns }: Revoked): string {
  const revoked = `Nothing is granted to ${username} for ${pattern}.`;
  if (stillOwns === undefined) {
    return revoked;
  }
  const cure = `chasqui user handover ${username} SUCCESSOR`;
  return `${revoked}\n${username} still owns, and may use and share: ${stillOwns.join(', ')}. An admin ends that with: ${cure}`;
}

export const rm = defineCommand({
  name: 'grant rm',
  summary: 'Remove a grant',
  details:
    'Removing a grant does not take away ownership. So the command lists the queues, topics and subscriptions that match the pattern and still belong to the user.',
  arguments: { username: one('Name of the user'), pattern: one('The pattern of the grant') },
  options: {},
  examples: ["chasqui grant rm ana 'orders.*'"],
  client: true,
  needs,
  question: ({ args }) => `Remove the permissions of ${args.username} on ${args.pattern}?`,
  view: () => withCommandHints(textView(revokedText)),
  async run({ args, context: { client, call } }): Promise<Revoked> {
    await (await client()).grants.remove(args.username, args.pattern, call);
    const stillOwns =
      args.username === everyUser ? [] : await ownedUnder(await client(), args, call);
    return { ...args, ...(stillOwns.length > 0 && { stillOwns }) };
  },
});
