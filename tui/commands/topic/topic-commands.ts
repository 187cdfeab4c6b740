import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import { changeableTopicOptions, newTopicOptions, topicOptions } from '../../../proto/options.ts';
import type { PurgeResult, Topic, TopicMessageJson } from '../../client/client.ts';
import { defineCommand } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { hasCode } from '../connection/has-code.ts';
import { pageByPage } from '../connection/page-by-page.ts';
import { tailCommand } from '../feed/tail-command.ts';
import { sendOptions } from '../message/send-options.ts';
import { receiptView, sendPayloads } from '../message/send-payloads.ts';
import { namesOptions } from '../names-options.ts';
import { type Argument, flag, integer, type Option, one, optional, text as textOption } from '../option.ts';
import { flagsOf, optionColumns, optionDetails, optionSummary, readFlags } from '../option-flags.ts';
import { defined } from '../parse/defined.ts';
import { instantOf, unixTime } from '../parse/instant.ts';
import { SearchProgress } from '../print/search-progress.ts';
import { bytesText, countText, rateText } from '../print/units.ts';
import { details, table, text } from '../print/view.ts';
import { payloadText } from '../queue/message-view.ts';
import { searchOption } from '../search-option.ts';
import { confirm, confirmFlag } from '../shell/confirm.ts';

const topicArgument: Argument<string> = one('Name of the topic', 'topic');

const topicTable = table<Topic>('There are no topics.', [
  { title: 'NAME', cell: ({ name }) => name },
  { title: 'OWNER', cell: ({ owner }) => owner },
  { title: 'PARTITIONS', align: 'right', cell: ({ partitions }) => String(partitions.length) },
  { title: 'ACCEPTED', align: 'right', cell: ({ accepted }) => String(accepted) },
  { title: 'KEPT', align: 'right', cell: ({ bytes }) => bytesText(bytes) },
  { title: 'IN/S', align: 'right', cell: ({ inPerSecond }) => rateText(inPerSecond) },
  ...optionColumns(topicOptions),
]);

/** The output of `topic info`. */
function topicDetails(topic: Topic): string {
  return details([
    ['name', topic.name],
    ['owner', topic.owner],
    ['created', topic.createdAt],
    ['partitions', topic.partitions.join(' ')],
    ...optionDetails(topicOptions, topic.options),
    ['accepted', topic.accepted],
    ['kept', bytesText(topic.bytes)],
    ['in', `${rateText(topic.inPerSecond)}/s`],
    ['pending', topic.pending ? 'yes, its definition has not reached its partitions yet' : undefined],
  ]);
}

const topicName = new RegExp(limits.namePattern);

/**
 * Splits a publish address: `orders/eu/created` is the topic `orders` and the path `eu/created`.
 * @throws CommandError `invalid_address`
 */
function parseAddress(typed: string): { readonly topic: string; readonly path?: string } {
  const slash = typed.indexOf('/');
  const topic = slash < 0 ? typed : typed.slice(0, slash);
  if (!topicName.test(topic) || slash === typed.length - 1) {
    const detail = `${JSON.stringify(typed)} is not a valid address.`;
    throw new CommandError('invalid_address', `${errorCatalogue.invalid_address.sentence} ${detail}`);
  }
  return slash < 0 ? { topic } : { topic, path: typed.slice(slash + 1) };
}

export const create = defineCommand({
  name: 'topic create',
  summary: 'Create a topic',
  arguments: { topic: one('Name of the topic') },
  options: {
    ...flagsOf(newTopicOptions),
    ifNotExists: flag('Succeed when it exists already, whatever its options'),
  },
  examples: ['chasqui topic create orders', 'chasqui topic create readings --partitions 8 --retention 1d'],
  client: true,
  view: () =>
    text(
      (topic: Topic & { readonly created: boolean }) =>
        `Topic ${topic.name} ${topic.created ? 'created' : 'exists already'}.`,
    ),
  async run({ args, options, context }) {
    const { topics } = await context.client();
    try {
      const wanted = { name: args.topic, ...readFlags(newTopicOptions, options) };
      return { ...(await topics.create(wanted, context.call)), created: true };
    } catch (error) {
      if (!options.ifNotExists || !hasCode(error, 'topic_exists')) throw error;
      return { ...(await topics.info(args.topic, context.call)), created: false };
    }
  },
});

export const ls = defineCommand({
  name: 'topic ls',
  summary: 'List topics with their size and rates',
  arguments: {},
  options: {
    ...namesOptions,
    owner: textOption('user', 'Only topics of this user; me for your own'),
    count: integer('Show at most this many'),
  },
  examples: ['chasqui topic ls', "chasqui topic ls --json | jq -r '.name'"],
  client: true,
  view: () => topicTable,
  async *run({ options: { count = Number.POSITIVE_INFINITY, ...query }, context: { client, call } }) {
    const { topics } = await client();
    yield* pageByPage(count, limits.pageLimitMax, async (page) => {
      const { topics: rows, cursor } = await topics.list({ ...defined(query), ...page }, call);
      return { rows, cursor };
    });
  },
});

export const info = defineCommand({
  name: 'topic info',
  summary: 'Show a topic: options, partitions, size',
  arguments: { topic: topicArgument },
  options: {},
  examples: ['chasqui topic info orders', "chasqui topic info orders --json | jq '.accepted'"],
  client: true,
  view: () => text(topicDetails),
  run: async ({ args, context }) => (await context.client()).topics.info(args.topic, context.call),
});

export const update = defineCommand({
  name: 'topic update',
  summary: 'Change options of a topic',
  arguments: { topic: topicArgument },
  options: flagsOf(changeableTopicOptions),
  examples: ['chasqui topic update orders --retention 30d'],
  client: true,
  view: () => text(({ name, options }: Topic) => `Topic ${name}: ${optionSummary(topicOptions, options)}.`),
  async run({ args, options, context }) {
    const patch = readFlags(changeableTopicOptions, options);
    if (Object.keys(patch).length === 0) throw usageError('Name an option to change, such as --retention.');
    return (await context.client()).topics.update(args.topic, patch, context.call);
  },
});

export const rm = defineCommand({
  name: 'topic rm',
  summary: 'Delete a topic and its messages',
  details: 'Refused while a subscription names this topic in its filter. Delete the subscription first.',
  arguments: { topic: topicArgument },
  options: { yes: confirmFlag, ifExists: flag('Succeed if the topic does not exist') },
  examples: ['chasqui topic rm orders', 'chasqui topic rm orders --yes --if-exists'],
  client: true,
  view: () =>
    text(({ name, deleted }: { readonly name: string; readonly deleted: boolean }) =>
      deleted ? `Topic ${name} deleted.` : `There is no topic ${name}.`,
    ),
  async run({ args: { topic: name }, options: { yes, ifExists }, context }) {
    const { topics } = await context.client();
    try {
      await confirm(context, yes, async () => {
        const { bytes } = await topics.info(name, context.call);
        return `Delete topic ${name} with ${bytesText(bytes)} of messages?`;
      });
      await topics.remove(name, context.call);
      return { name, deleted: true };
    } catch (error) {
      if (ifExists && hasCode(error, 'topic_not_found')) return { name, deleted: false };
      throw error;
    }
  },
});

export const purge = defineCommand({
  name: 'topic purge',
  summary: 'Drop the messages that a topic keeps',
  details:
    'They cannot be read any more. Subscriptions keep their messages. The purge waits while a subscription loads earlier messages.',
  arguments: { topic: topicArgument },
  options: { yes: confirmFlag },
  examples: ['chasqui topic purge orders', 'chasqui topic purge orders --yes'],
  client: true,
  view: () =>
    text(
      ({ name, dropped }: PurgeResult & { readonly name: string }) =>
        `${countText(dropped, 'message')} of topic ${name} dropped.`,
    ),
  async run({ args: { topic: name }, options: { yes }, context }) {
    const { topics } = await context.client();
    await confirm(context, yes, async () => {
      const { kept } = await topics.info(name, context.call);
      return `Drop ${countText(kept, 'message')} of topic ${name}?`;
    });
    return { name, ...(await topics.purge(name, context.call)) };
  },
});

export const publish = defineCommand({
  name: 'topic publish',
  summary: 'Publish a message to a topic, or many',
  details:
    'The address is the topic and, after slashes, the path that filters match. The payload is sent unchanged: as JSON if it is valid JSON, otherwise as text or bytes. 42 is JSON, and so is the hash 6063e25: for ids and hashes use --raw. A retry after a lost answer creates no duplicate.',
  arguments: {
    address: one('Topic and path, like orders/eu/created', 'topic'),
    payload: optional('The payload; - reads it from stdin'),
  },
  options: sendOptions,
  examples: [
    `chasqui topic publish orders/eu/created --key order-42 '{"n":1}'`,
    'chasqui topic publish readings/hall --lines - < readings.ndjson',
  ],
  client: true,
  view: () => receiptView('Published'),
  run: ({ args: { address, payload }, options, context }) =>
    sendPayloads(context, parseAddress(address), payload, options),
});

const countDefault = 100;

const from: Option<string | undefined> = {
  describe: 'Begin at an offset, a time, or 2h for two hours ago; default the first message that is kept',
  placeholder: 'where',
  absent: undefined,
  parse: (typed) => {
    const [, named, offset] = /^(offset:)?(\d{1,15})$/.exec(typed) ?? [];
    if (offset !== undefined) {
      const time = named === undefined ? unixTime(offset) : undefined;
      if (time === undefined) return offset;
      throw usageError(
        `${typed} looks like a Unix time. For messages since then, write --from ${time}; for that offset, --from offset:${typed}.`,
      );
    }
    const time = instantOf(typed, Date.now());
    if (time !== undefined) return time;
    throw usageError(`"${typed}" is not an offset, a time like 2030-01-31T12:00:00Z or a duration like 2h.`);
  },
};

export const read = defineCommand({
  name: 'topic read',
  summary: 'Read the messages that a topic keeps, without consuming them',
  details: 'In order within each partition.',
  arguments: { topic: topicArgument },
  options: {
    from,
    filter: textOption('filter', 'Only addresses that match it; quote it'),
    search: searchOption,
    newest: flag(`The latest messages, newest first; at most ${limits.browsePayloadsMax}`),
    count: integer(`Show at most this many; default ${countDefault}`),
  },
  examples: [
    'chasqui topic read orders',
    "chasqui topic read orders --filter 'orders/*/created' --from 2h",
    "chasqui topic read orders --search 'key:order-42 !test'",
    "chasqui topic read orders --newest --count 10 --json | jq -c '.payload'",
  ],
  client: true,
  view: () =>
    table<TopicMessageJson>('There is no such message.', [
      { title: 'MESSAGE', cell: ({ id }) => id },
      { title: 'PUBLISHED', cell: ({ publishedAt }) => publishedAt },
      { title: 'ADDRESS', cell: ({ address = '' }) => address },
      { title: 'KEY', cell: ({ key = '' }) => key },
      { title: 'PAYLOAD', cell: payloadText },
    ]),
  async *run({ args: { topic }, options, context }) {
    const { count = countDefault, newest, ...place } = options;
    if (newest && (place.from ?? place.search) !== undefined)
      throw usageError('--newest cannot be combined with --from or --search.');
    const query = { ...defined(place), ...(newest ? ({ order: 'newest' } as const) : {}) };
    const { topics } = await context.client();
    using progress = new SearchProgress(context, async () => (await topics.info(topic, context.call)).kept);
    const isMore = yield* pageByPage(count, limits.browsePayloadsMax, async (page) => {
      const answer = await topics.read(topic, { ...query, ...page }, context.call);
      await progress.answered(answer);
      return { rows: answer.messages, cursor: answer.cursor };
    });
    if (isMore) context.note('There are more; see further with --count or --from.');
  },
});

const isName = /^[\w.-]+$/;

export const tail = tailCommand({
  noun: 'topic',
  argument: one('Name of the topic, or a filter of addresses in quotes', 'topic'),
  examples: ['orders', "'orders/*/created'", "'#' --json | jq -r '.address'"],
  open: (client, what, options) => (isName.test(what) ? client.topic(what).feed(options) : client.feed(what, options)),
});
