import type { Affected, HandoverCounts, RemovedUser } from '../../../proto/http/users.ts';
import { quotaNames, quotaOptions, quotaSettings } from '../../../proto/quotas.ts';
import type { AlteredUser, User, UserPatch } from '../../client/client.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { paginate } from '../../operations/paginate.ts';
import { optionSummary } from '../../text/format-option-values.ts';
import { countText } from '../../text/number-text.ts';
import { isQuotaFull, quotaBreakdownLines, quotaUsageText } from '../../text/quota-text.ts';
import { type AnyCommand, type CommandContext, defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { namesOptions } from '../common-options.ts';
import { confirmFlag } from '../confirm.ts';
import { flagsForUpdate, readFlags, typedValues } from '../flags-from-option-tables.ts';
import { flag, integer, one, optional } from '../option.ts';
import { details, type TableView, table, text, withCommandHints } from '../print/output-view.ts';
import { newPassword, passwordReader, passwordStdin } from '../shell/read-password.ts';

const permissionsText = ({ admin, disabled, deleted }: User) =>
  deleted ? 'deleted' : disabled ? 'disabled' : admin ? 'admin' : '';

const userTable: TableView<User> = table('There are no users.', [
  { title: 'NAME', cell: ({ username }) => username },
  { title: 'PERMISSIONS', cell: permissionsText },
  { title: 'CREATED', cell: ({ createdAt }) => createdAt },
]);

export const ls = defineCommand({
  name: 'user ls',
  summary: 'List users; for admins',
  arguments: {},
  options: {
    ...namesOptions,
    count: integer('Maximum number to list'),
    deleted: flag('List the deleted users, whose names are reserved'),
  },
  examples: ['chasqui user ls', "chasqui user ls --json | jq -r 'select(.admin).username'"],
  client: true,
  stopsWithReader: true,
  view: () => userTable,
  async *run({
    options: { count = Number.POSITIVE_INFINITY, deleted, ...names },
    context: { client, call },
  }) {
    const { users } = await client();
    const query = { ...omitUndefined(names), ...(deleted && { deleted }) };
    yield* paginate(count, 'users', (page) => users.list({ ...query, ...page }, call));
  },
});

export const info = defineCommand({
  name: 'user info',
  summary: 'Show a user with quotas and their use',
  details: 'Only admins see other users.',
  arguments: { username: optional('Name of the user; default your own', 'user') },
  options: {},
  examples: ['chasqui user info', 'chasqui user info ana'],
  client: true,
  view: () =>
    text((user: User) =>
      details([
        ['user', user.username],
        ['permissions', permissionsText(user) || undefined],
        ['created', user.createdAt],
        ...quotaNames.map((name) => {
          const state = isQuotaFull(user, name) ? ' (full)' : user[name] ? '' : ' (no limit)';
          return [quotaOptions[name].label, quotaUsageText(user, name) + state] as const;
        }),
        [quotaSettings.mqtt5WhenFull.label, user.maxBytes ? user.mqtt5WhenFull : undefined],
        ...quotaBreakdownLines(user).map(
          (line, index) => [index === 0 ? 'filled by' : '', line] as const,
        ),
      ]),
    ),
  run: async ({ args, context: { client, call } }) =>
    (await client()).users.info(args.username, call),
});

export const quota = defineCommand({
  name: 'user quota',
  summary: 'Set or remove quotas of a user; for admins',
  details: 'Only the given quotas change. 0 removes a quota.',
  arguments: { username: one('Name of the user', 'user') },
  options: flagsForUpdate(quotaSettings),
  examples: [
    'chasqui user quota ana --max-bytes 1GiB --max-queues 50',
    'chasqui user quota ana --max-bytes 0',
  ],
  client: true,
  needs: () => ({ action: 'manageUsers' }),
  current: async ({ username }, { client, call }) =>
    typedValues(quotaSettings, await (await client()).users.info(username, call)),
  view: () =>
    text(
      (user: User) =>
        `Quotas of ${user.username}: ${optionSummary(quotaSettings, user) || 'none'}.`,
    ),
  async run({ args, options, context: { client, call } }) {
    const patch = readFlags(quotaSettings, options);
    if (Object.keys(patch).length === 0) {
      throw usageError('Name a quota to change, such as --max-bytes 1GiB.');
    }
    return (await client()).users.update(args.username, patch, call);
  },
});

export const create = defineCommand({
  name: 'user create',
  summary: 'Create an account for somebody else',
  arguments: { username: one('Name of the user') },
  options: { passwordStdin },
  passwords: { password: newPassword },
  examples: ['chasqui user create ana'],
  client: true,
  view: () => text(({ username }: User) => `User ${username} created.`),
  async run({ args: { username }, options, context }) {
    const password = await passwordReader(context, options.passwordStdin).readNew('Password');
    return (await context.client()).users.register({ username, password }, context.call);
  },
});

interface UserChange {
  readonly verb: string;
  readonly summary: string;
  readonly details?: string;
  readonly patch: UserPatch;
  readonly question?: (username: string, context: CommandContext) => string | Promise<string>;
  readonly done: string | ((user: AlteredUser) => string);
}

/** Defines a command that applies a fixed change to a user. */
const patchCommand = ({ verb, patch, done, question, ...help }: UserChange): AnyCommand =>
  defineCommand({
    name: `user ${verb}`,
    ...help,
    arguments: { username: one('Name of the user', 'user') },
    options: {},
    examples: [`chasqui user ${verb} ana`],
    client: true,
    needs: () => ({ action: 'manageUsers' }),
    question: ({ args, context }) => question?.(args.username, context),
    view: () =>
      withCommandHints(
        text(
          (user: AlteredUser) =>
            `${user.username} ${typeof done === 'string' ? done : done(user)}.${revokedText(user.endedTokenNames)}${affectedText(user.affected)}`,
        ),
      ),
    async run({ args: { username }, context: { client, call } }) {
      return (await client()).users.update(username, patch, call);
    },
  });

export const disable = patchCommand({
  verb: 'disable',
  summary: 'Lock a user out; for admins',
  details:
    'The user is logged out at once, and all their tokens are revoked for good: user enable does not bring them back. So first list them with chasqui token ls --user NAME, and give their programs new tokens. Messages that are leased to the user become ready again. Queues, topics and subscriptions stay: see chasqui user handover.',
  patch: { disabled: true },
  question: async (name, context) =>
    `Disable ${name}? All their sessions and tokens are revoked for good.${await tokensAtStake(name, context)}`,
  done: ({ endedTokens = 0 }) =>
    `is disabled; all sessions and ${countText(endedTokens, 'token')} are revoked`,
});

export const enable = patchCommand({
  verb: 'enable',
  summary: 'Let a disabled user in again; for admins',
  patch: { disabled: false },
  done: 'may log in',
});

export const rm = defineCommand({
  name: 'user rm',
  summary: 'Delete a user who owns nothing; for admins',
  details:
    'The tokens, grants and MQTT sessions of the user are deleted, and the wills of those sessions are published. Webhooks and schedules that the user set up stop. The name stays reserved: see chasqui user free.',
  arguments: { username: one('Name of the user', 'user') },
  options: { yes: confirmFlag },
  examples: ['chasqui user rm ana'],
  client: true,
  needs: () => ({ action: 'manageUsers' }),
  question: async ({ args, context }) =>
    `Delete ${args.username}? All their tokens, grants and MQTT sessions are deleted too.${await tokensAtStake(args.username, context)}`,
  view: () =>
    withCommandHints(
      text(
        ({ username, endedTokens, endedGrants, endedClients, affected }: RemovedUser) =>
          `${username} is deleted, with ${countText(endedTokens, 'token')}, ${countText(endedGrants, 'grant')} and ${countText(endedClients, 'MQTT session')}. The name stays reserved.${affectedText(affected)}`,
      ),
    ),
  async run({ args, context: { client, call, confirm } }) {
    await confirm();
    return (await client()).users.delete(args.username, call);
  },
});

const inheritance =
  'Grants with %u let a new user of this name read the data that the deleted user left at those addresses. Old client certificates with this name log in as the new user.';

export const free = defineCommand({
  name: 'user free',
  summary: 'Free the name of a deleted user; for admins',
  details: inheritance,
  arguments: { username: one('Name of the deleted user') },
  options: { yes: confirmFlag },
  examples: ['chasqui user free ana'],
  client: true,
  needs: () => ({ action: 'manageUsers' }),
  question: ({ args }) => `Free the name ${args.username}? ${inheritance}`,
  view: () =>
    text(({ username }: { readonly username: string }) => `The name ${username} is free.`),
  async run({ args, context: { client, call, confirm } }) {
    await confirm();
    await (await client()).users.freeName(args.username, call);
    return args;
  },
});

export const handover = defineCommand({
  name: 'user handover',
  summary: 'Give what a user owns to another user; for admins',
  details:
    'Changes the owner of queues, topics and subscriptions. Their messages, options and grants stay.',
  arguments: {
    username: one('The current owner', 'user'),
    to: one('The new owner', 'user'),
    pattern: optional('A name, or a prefix and *; default all'),
  },
  options: {},
  examples: ['chasqui user handover ana bob', "chasqui user handover ana bob 'bills*'"],
  client: true,
  needs: () => ({ action: 'manageUsers' }),
  view: () =>
    withCommandHints(
      text(
        ({ queues, topics, subscriptions, schedules, affected }: HandoverCounts) =>
          `Handed over ${countText(queues, 'queue')}, ${countText(topics, 'topic')}${schedules ? `, ${countText(schedules, 'schedule')}` : ''} and ${countText(subscriptions, 'subscription')}.${affectedText(affected)}`,
      ),
    ),
  async run({ args: { username, to, pattern = '*' }, context: { client, call } }) {
    return (await client()).users.handOver(username, { to, pattern }, call);
  },
});

export const promote = patchCommand({
  verb: 'promote',
  summary: 'Make a user an admin; for admins',
  patch: { admin: true },
  question: (name) => `Make ${name} an admin?`,
  done: 'is an admin',
});

export const demote = patchCommand({
  verb: 'demote',
  summary: 'Make an admin an ordinary user; for admins',
  patch: { admin: false },
  question: (name) => `Take the admin role from ${name}?`,
  done: 'is not an admin',
});

interface Changed {
  readonly username: string;
  /** Number of tokens that stay valid after you change your own password. */
  readonly keptTokens?: number;
  /** Number of the user's service tokens that were revoked because an admin reset the password. */
  readonly endedTokens?: number;
  readonly endedTokenNames?: readonly string[];
}

export const passwd = defineCommand({
  name: 'user passwd',
  summary: 'Change your own password or, as an admin, reset that of another user',
  details: [
    'When you change your own password, your other sessions are logged out, and your tokens for programs stay valid. When an admin resets a password, the user is logged out everywhere, and all their tokens are revoked.',
    'An admin needs no current password: press Enter, or give only the new one on stdin.',
  ].join('\n'),
  arguments: { username: optional('Name of the user; default your own', 'user') },
  options: {
    passwordStdin: flag(
      'Read the current and the new password from stdin, a line each; for another user only the new one',
      { shellOnly: true },
    ),
  },
  examples: ['chasqui user passwd', 'chasqui user passwd ana'],
  client: true,
  passwords: {
    currentPassword: optional('Only for your own password; an admin needs none'),
    password: { ...newPassword, label: 'new password' },
  },
  view: () =>
    text(({ username, keptTokens, endedTokens = 0, endedTokenNames }: Changed) =>
      keptTokens === undefined
        ? `Password of ${username} reset; all sessions and ${countText(endedTokens, 'token')} are revoked.${revokedText(endedTokenNames)}`
        : `Password of ${username} changed; other sessions have ended, ${countText(keptTokens, 'token')} for programs stay.`,
    ),
  async run({ args, options, context }): Promise<Changed> {
    const { users, tokens } = await context.client();
    const { username, admin } = await users.me(context.call);
    const reader = passwordReader(context, options.passwordStdin);
    if (args.username !== undefined && args.username !== username) {
      const password = await reader.readNew(`New password of ${args.username}`);
      return users.update(args.username, { password }, context.call);
    }
    const currentPassword = admin
      ? await reader.readOptional('Current password (an admin may leave it empty)')
      : await reader.read('Current password');
    const newPassword = await reader.readNew('New password');
    await users.changePassword(
      { ...(currentPassword ? { currentPassword } : {}), newPassword },
      context.call,
    );
    return { username, keptTokens: (await tokens.list(context.call)).length };
  },
});

const tokensInQuestionMax = 5;

/**
 * A sentence for a question, which names the tokens of a user. It is empty if there are none, or if
 * the node does not list them.
 */
async function tokensAtStake(username: string, { client, call }: CommandContext): Promise<string> {
  const { tokens } = await client();
  const all = await tokens.listOf(username, call).catch(() => []);
  if (all.length === 0) {
    return '';
  }

  const names = all.slice(0, tokensInQuestionMax).map(({ name }) => name);
  const more = all.length > names.length ? ` and ${all.length - names.length} more` : '';
  return ` Programs with these tokens lose access: ${names.join(', ')}${more}.`;
}

/** Names the tokens that a change of a user has revoked, on a new line. */
const revokedText = (names: readonly string[] | undefined): string =>
  names ? `\nRevoked for good: ${names.join(', ')}. Programs that used them need new tokens.` : '';

/** Lists the webhooks and schedules that a change of a user concerns, each on a new line. */
function affectedText(affected: readonly Affected[] = []): string {
  const lines = affected.map(({ kind, name, target, stopped }) => {
    const subject = kind === 'schedule' ? `Schedule ${name}` : `The webhook of ${kind} ${name}`;
    const help = `chasqui ${kind === 'subscription' ? 'sub' : kind} info ${name}`;
    return `\n${subject} (to ${target}) ${stopped ? `is stopped: see ${help}` : 'goes on'}.`;
  });
  return lines.join('');
}
