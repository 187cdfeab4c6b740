import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { MqttClient } from '../../client/client.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { type PageRequest, paginate } from '../../operations/paginate.ts';
import {
  clientFacts,
  clientStateText,
  downNodesText,
  filtersText,
} from '../../text/mqtt-client-text.ts';
import { countText, durationText } from '../../text/number-text.ts';
import { safeText } from '../../text/safe-text.ts';
import { type CommandContext, defineCommand, type Invocation } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { nameSearchOption } from '../common-options.ts';
import { confirmFlag } from '../confirm.ts';
import { any, choice, integer, one, text as textOption } from '../option.ts';
import { parseDuration } from '../parse/duration.ts';
import { withHiddenCount } from '../print/forbidden-row-count.ts';
import { details, table, text } from '../print/output-view.ts';

const clientArguments = { client: one('The client id') };
const userOption = {
  user: textOption('name', 'The user of the client; needed if several users have this client id'),
};
const needs = () => ({ action: 'manageOwnClients' }) as const;

type ClientName = Pick<MqttClient, 'user' | 'client'>;

/**
 * Looks up the MQTT client whose id a command was given. Throws if there is none, or several users
 * have that id.
 */
async function findClient({
  args: { client },
  options,
  context,
}: Invocation<typeof clientArguments, typeof userOption>): Promise<MqttClient> {
  const query = { client, limit: 10, ...omitUndefined({ owner: options.user }) };
  const { clients, downNodes } = await (await context.client()).clients.list(query, context.call);
  if (clients.length === 1) {
    return clients[0]!;
  }
  if (clients.length > 1) {
    throw usageError(
      `Several users have this client id: ${clients.map(({ user }) => user).join(', ')}. Choose one with --user.`,
    );
  }
  const hint = downNodes.length > 0 ? ` ${downNodesText(downNodes)}` : '';
  throw new CommandError(
    'client_not_found',
    `${errorCatalogue.client_not_found.sentence} The id was ${client}.${hint}`,
  );
}

export const ls = defineCommand({
  name: 'client ls',
  summary: 'List the MQTT clients of all nodes',
  details:
    'An offline client is listed as away while it has a session. An admin sees the clients of all users.',
  arguments: {},
  options: {
    user: textOption('name', 'Only the clients of this user'),
    state: choice('state', ['connected', 'away'], 'Only clients in this state'),
    search: nameSearchOption(
      'Only clients whose user or id contains all these words; ! negates one',
    ),
    count: integer('Show at most this many; default all'),
  },
  examples: ['chasqui client ls', 'chasqui client ls --state away --search sensor'],
  client: true,
  stopsWithReader: true,
  view: () =>
    table<MqttClient>('There are no MQTT clients.', [
      { title: 'CLIENT', cell: ({ client }) => client },
      { title: 'USER', cell: ({ user }) => user },
      { title: 'STATE', cell: clientStateText },
      { title: 'NODE', cell: ({ node }) => node },
      { title: 'FROM', cell: ({ from }) => from },
      { title: 'IN FLIGHT', align: 'right', cell: ({ inFlight }) => String(inFlight) },
      { title: 'WAITING', align: 'right', cell: ({ waiting }) => String(waiting) },
      { title: 'DROPPED', align: 'right', cell: ({ dropped }) => String(dropped) },
      { title: 'FILTERS', cell: filtersText },
    ]),
  async *run({ options: { user, state, search, count = Number.POSITIVE_INFINITY }, context }) {
    const query = omitUndefined({ owner: user, search, connected: state && state === 'connected' });
    const { clients } = await context.client();
    const ask = withHiddenCount(context, 'MQTT client', async (page) => {
      const response = await clients.list({ ...query, ...page }, context.call);
      if (response.downNodes.length > 0 && page.cursor === undefined) {
        context.note(downNodesText(response.downNodes));
      }
      return response;
    });
    yield* paginate(count, 'clients', ask);
  },
});

function clientDetails(view: MqttClient): string {
  const facts = Object.entries({
    client: [safeText(view.client)],
    user: [view.user],
    ...clientFacts(view, String),
  });
  return details(
    facts.flatMap(([label, lines]) =>
      lines.map((line, index) => [index === 0 ? label : '', line] as const),
    ),
  );
}

export const info = defineCommand({
  name: 'client info',
  summary: 'Show an MQTT client, and any reason why it gets no messages',
  arguments: clientArguments,
  options: userOption,
  examples: ['chasqui client info lamp', 'chasqui client info lamp --user ana'],
  client: true,
  view: () => text(clientDetails),
  async run(invocation) {
    const { user, client } = await findClient(invocation);
    return (await invocation.context.client()).clients.info(user, client, invocation.context.call);
  },
});

export const disconnect = defineCommand({
  name: 'client disconnect',
  summary: 'Close the connection of an MQTT client',
  details:
    'Its will is published, and a persistent session stays. Most clients connect again: to keep one out, revoke its token or change the password.',
  arguments: clientArguments,
  options: userOption,
  examples: ['chasqui client disconnect lamp'],
  client: true,
  needs,
  question: ({ args: { client } }) => `Disconnect client ${client}? It may connect again.`,
  view: () =>
    text(
      ({ client, disconnected }: ClientName & { disconnected: boolean }) =>
        `Client ${safeText(client)} ${disconnected ? 'is disconnected' : 'was not connected'}.`,
    ),
  async run(invocation) {
    const { user, client } = await findClient(invocation);
    const { clients } = await invocation.context.client();
    return { user, client, ...(await clients.disconnect(user, client, invocation.context.call)) };
  },
});

const rmArguments = { ...clientArguments, more: { ...any('More client ids'), shellOnly: true } };
const deletedView = () => text(({ client }: ClientName) => `Client ${safeText(client)} deleted.`);

/** Looks up all clients that `client rm` was given, so that a mistyped id deletes nothing. */
async function findClients(
  invocation: Invocation<typeof rmArguments, typeof userOption>,
): Promise<MqttClient[]> {
  const { client: first, more } = invocation.args;
  const found: MqttClient[] = [];
  for (const client of new Set([first, ...more])) {
    found.push(await findClient({ ...invocation, args: { client } }));
  }
  return found;
}

async function remove({ user, client }: ClientName, context: CommandContext) {
  await (await context.client()).clients.remove(user, client, context.call);
  return { user, client, deleted: true };
}

export const rm = defineCommand({
  name: 'client rm',
  summary: 'Disconnect MQTT clients, and delete their sessions',
  details: 'Their filters and waiting messages are deleted, and their wills are published.',
  arguments: rmArguments,
  options: { ...userOption, yes: confirmFlag },
  examples: ['chasqui client rm lamp', 'chasqui client rm lamp door --user ana --yes'],
  client: true,
  needs,
  async question(invocation) {
    const found = await findClients(invocation);
    const messages = sumOf(found, ({ waiting, inFlight }) => waiting + inFlight);
    const what =
      found.length === 1
        ? `session of client ${found[0]!.client}`
        : `sessions of ${found.length} clients`;
    return `Delete the ${what} with ${countText(messages, 'message')}?`;
  },
  view: deletedView,
  async *run(invocation) {
    const found = await findClients(invocation);
    await invocation.context.confirm();
    for (const client of found) {
      yield await remove(client, invocation.context);
    }
  },
});

export const prune = defineCommand({
  name: 'client prune',
  summary: 'Delete the sessions of MQTT clients that have been offline for a time',
  details:
    'Their filters and waiting messages are deleted. An admin deletes the sessions of all users.',
  arguments: {
    away: {
      ...one('Minimum time offline, such as 30d'),
      check: parseDuration,
    },
  },
  options: { user: textOption('name', 'Only the clients of this user'), yes: confirmFlag },
  examples: ['chasqui client prune 30d', 'chasqui client prune 12h --user sensors --yes'],
  client: true,
  needs,
  question: ({ args: { away } }) =>
    `Delete the sessions of all clients that left over ${durationText(Number(away))} ago?`,
  view: deletedView,
  async *run({ args: { away }, options: { user }, context }) {
    await context.confirm();
    const { clients } = await context.client();
    const isOld = ({ disconnectedAt = '' }: MqttClient) =>
      Date.parse(disconnectedAt) <= Date.now() - Number(away);
    // Each small page is deleted as soon as it is read, so that a client has little time to return
    // in between.
    const deletePage = async (page: PageRequest) => {
      const listed = await clients.list(
        { ...omitUndefined({ owner: user }), connected: false, ...page },
        context.call,
      );
      return {
        rows: await Promise.all(listed.clients.filter(isOld).map((old) => remove(old, context))),
        cursor: listed.cursor,
      };
    };
    yield* paginate(Number.POSITIVE_INFINITY, 'rows', deletePage, 50);
  },
});
