import { permissionsText } from '../../../proto/access-table.ts';
import { limits } from '../../../proto/limits.ts';
import { tokenIdIn } from '../../../proto/shared/text/access-key-id.ts';
import type { NewServiceToken, ServiceToken } from '../../client/client.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { secretText } from '../../text/token-secret-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { flaggedPermissions, permissionOptions, toPermissions } from '../grant/grant-commands.ts';
import { duration, flag, one, optional, text } from '../option.ts';
import { type OutputView, plain, table, text as textView } from '../print/output-view.ts';

/** Options for the scope and the lifetime of a token. */
export const tokenOptions = {
  for: text(
    'pattern',
    'A name, a prefix followed by *, or an address pattern such as fleet/dev1/#; default all',
    {
      label: 'queues and topics',
    },
  ),
  ...permissionOptions,
  see: flag(
    'To see only names, options and counts, for monitoring. Every other permission includes it',
  ),
  expires: duration('Lifetime; default 90d', { min: 60_000, max: limits.serviceTokenMsMax }),
};

/** The tokens that a word names. An id or an `accessKeyId` wins over names, which may repeat. */
function tokensNamed(tokens: readonly ServiceToken[], word: string): readonly ServiceToken[] {
  const byId = tokens.filter(({ id }) => id === (tokenIdIn(word) ?? word));
  return byId.length > 0 ? byId : tokens.filter(({ name }) => name === word);
}

/**
 * The id of the one token that a word names. An id need not be listed, because another node may
 * just have made it.
 */
function idNamed(tokens: readonly ServiceToken[], word: string): string {
  const found = tokensNamed(tokens, word);
  if (found.length > 1) {
    throw usageError(
      `${found.length} tokens are named ${word}. Choose an id from chasqui token ls ${word}.`,
    );
  }
  const id = found[0]?.id ?? tokenIdIn(word) ?? word;
  if (!/^[\w-]{22}$/.test(id)) {
    throw notFound(word);
  }
  return id;
}

const notFound = (word: string, user?: string) =>
  new CommandError(
    'token_not_found',
    /^(?:cq_|eyJ).{40}/.test(word)
      ? 'This is the token itself. Give its name or id, which chasqui token ls shows.'
      : `${user ? `${user} has` : 'You have'} no token with the id, name or accessKeyId ${word}.`,
  );

/** Lists the tokens of `user`, or else your own. */
async function listTokens(user: string | undefined, { client, call }: CommandContext) {
  const { tokens } = await client();
  return user === undefined ? tokens.list(call) : tokens.listOf(user, call);
}

const noOwnTokens = 'You have no tokens; chasqui token create makes one.';

export const ls = defineCommand({
  name: 'token ls',
  summary: 'List your tokens for programs',
  arguments: { token: optional('List only the tokens with this id, name or accessKeyId') },
  options: { user: text('name', 'List the tokens of this user; for admins', { names: 'user' }) },
  examples: ['chasqui token ls', 'chasqui token ls --user ana'],
  client: true,
  view: ({ user }) =>
    table<ServiceToken>(user ? `${user} has no tokens.` : noOwnTokens, [
      { title: 'ID', isUncut: true, cell: ({ id, accessKeyId }) => accessKeyId ?? id },
      { title: 'NAME', cell: ({ name }) => name },
      { title: 'QUEUES AND TOPICS', cell: ({ pattern }) => pattern },
      { title: 'PERMISSIONS', cell: ({ rights }) => permissionsText(rights, ' ') },
      { title: 'EXPIRES', cell: ({ expiresAt }) => expiresAt },
    ]),
  async *run({ args: { token }, options: { user }, context }) {
    const all = await listTokens(user, context);
    const found = token === undefined ? all : tokensNamed(all, token);
    if (token !== undefined && found.length === 0) {
      throw notFound(token, user);
    }
    yield* found;
  },
});

const createdText = ({ token, accessKeyId, secretAccessKey }: NewServiceToken) =>
  accessKeyId ? `accessKeyId      ${accessKeyId}\nsecretAccessKey  ${secretAccessKey}` : token;

export const create = defineCommand({
  name: 'token create',
  summary: 'Make a token for a program',
  details: [
    'The token acts as you, limited to the permissions given here. It is valid until it expires or is removed. It is also revoked when an admin disables you or resets your password.',
    'Pass it to the program in CHASQUI_TOKEN. It is shown only once.',
  ].join('\n'),
  arguments: { name: one('Name of the token') },
  options: {
    ...tokenOptions,
    short: flag('Make a token of 47 characters, for MQTT devices with little memory'),
    sqs: flag('Make an access key for SQS clients', { label: 'for SQS' }),
    raw: flag('Write only the token, also in a pipe; with --sqs, the two AWS_ variables', {
      shellOnly: true,
    }),
  },
  examples: [
    "chasqui token create shop --for 'orders.*' --publish",
    'export CHASQUI_TOKEN=$(chasqui token create worker --consume --expires 7d --raw)',
    'chasqui token create prometheus --see --expires 365d --raw > prometheus.token',
    'export $(chasqui token create celery --sqs --publish --consume --admin --raw)',
  ],
  client: true,
  needs: () => ({ action: 'manageTokens' }),
  sentence: ([token]: readonly NewServiceToken[]) =>
    `Token ${token!.name} created. It is shown only once.`,
  view: ({ raw }): OutputView<NewServiceToken> =>
    raw ? plain((created) => `${secretText(created)}\n`) : textView(createdText),
  async run({ args: { name }, options, context: { client, call } }) {
    const form = { short: options.short || undefined, sqs: options.sqs || undefined };
    const request = omitUndefined({ pattern: options.for, lifetimeMs: options.expires, ...form });
    const rights = options.see ? flaggedPermissions(options) : toPermissions(options);
    return (await client()).tokens.create({ name, rights, ...request }, call);
  },
});

export const rm = defineCommand({
  name: 'token rm',
  summary: 'Revoke a token at once',
  arguments: { id: one('Id, name or accessKeyId of the token') },
  options: {},
  examples: ['chasqui token rm mS2dQ0s6R1yqgIhJtQm9aQ'],
  client: true,
  needs: () => ({ action: 'manageTokens' }),
  async question({ args: { id }, context: { client, call } }) {
    const listed = await (await client()).tokens.list(call);
    const token = listed.find((one) => one.id === idNamed(listed, id));
    return `Revoke token ${token?.name ?? id}? Programs that use it lose access at once.`;
  },
  view: () => textView(({ id }: { readonly id: string }) => `Token ${id} is revoked.`),
  async run({ args, context: { client, call } }) {
    const { tokens } = await client();
    const id = idNamed(await tokens.list(call), args.id);
    await tokens.remove(id, call);
    return { id };
  },
});
