import type { TopicMessages } from '../../../proto/http/topics.ts';
import { limits } from '../../../proto/limits.ts';
import {
  changeableTopicOptions,
  newTopicOptions,
  topicMessageOptions,
  topicOptions,
} from '../../../proto/options.ts';
import type { PurgeResult, Topic, TopicMessageJson } from '../../client/client.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { type PageRequest, paginate } from '../../operations/paginate.ts';
import { duplicatesText } from '../../text/duplicates-text.ts';
import { optionDetails } from '../../text/format-option-values.ts';
import { ageText, bytesText, countText, rateText } from '../../text/number-text.ts';
import { safeText } from '../../text/safe-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { searchOption } from '../common-options.ts';
import { confirmFlag } from '../confirm.ts';
import { tailCommand } from '../feed/tail-command.ts';
import { optionColumns } from '../flags-from-option-tables.ts';
import { warnRetainedPayloads } from '../groups/remaining-payload-warning.ts';
import { decodingOptions, payloadColumn } from '../messages/decoding-options.ts';
import {
  normalizeAddress,
  parseAddress,
  payloadArgument,
  sendOptions,
  topicName,
} from '../messages/send-options.ts';
import { receiptText, receiptView, sendPayloads } from '../messages/send-payloads.ts';
import { type Argument, flag, integer, type Option, one, text as textOption } from '../option.ts';
import { parseTimestamp, parseUnixTime } from '../parse/timestamp.ts';
import { details, table, text } from '../print/output-view.ts';
import { placementRows } from '../print/placement-rows.ts';
import { messageCountOption, searchWithProgress } from '../print/search-with-progress.ts';
import { type CreatableKind, needsPermission, type ResourceKind } from '../resource-commands.ts';
import { planDeletion } from './deletion-plan.ts';

const topicArgument: Argument<string> = one('Name of the topic', 'topic');

const topicTable = table<Topic>('There are no topics.', [
  { title: 'NAME', cell: ({ name }) => name },
  { title: 'OWNER', cell: ({ owner }) => owner || '(automatic)' },
  { title: 'PARTITIONS', align: 'right', cell: ({ partitions }) => String(partitions.length) },
  { title: 'ACCEPTED', align: 'right', cell: ({ accepted }) => String(accepted) },
  { title: 'KEPT', align: 'right', cell: ({ kept }) => String(kept) },
  { title: 'BYTES', align: 'right', cell: ({ bytes }) => bytesText(bytes) },
  { title: 'IN/S', align: 'right', cell: ({ inPerSecond }) => rateText(inPerSecond) },
  ...optionColumns(topicOptions),
]);

/** The output of `topic info`. */
function topicDetails(topic: Topic): string {
  return details([
    ['name', topic.name],
    ['owner', topic.owner || 'nobody: an MQTT client created it automatically'],
    ['created', topic.createdAt],
    ['partitions', topic.partitions.join(' ')],
    ...placementRows(topic),
    ...optionDetails(topicOptions, topic.options),
    ['accepted', topic.accepted],
    ['kept', topic.kept],
    ['size', bytesText(topic.bytes)],
    ['retained', topic.retained && countText(topic.retained, 'message')],
    ['in', `${rateText(topic.inPerSecond)}/s`],
    ['duplicates', topic.duplicates && duplicatesText(topic.duplicates)],
    [
      'pending',
      topic.pending ? 'yes, its definition has not reached its partitions yet' : undefined,
    ],
  ]);
}

export const topicKind: ResourceKind<Topic> & CreatableKind = {
  noun: 'topic',
  word: 'topic',
  Word: 'Topic',
  argument: topicArgument,
  example: 'orders',
  create: {
    table: newTopicOptions,
    examples: [
      'chasqui topic create orders',
      'chasqui topic create readings --partitions 8 --retention 1d',
    ],
  },
  ls: {},
  update: {
    table: changeableTopicOptions,
    examples: ['chasqui topic update orders --retention 30d'],
  },
  rm: {
    details:
      "Refused while a subscription names this topic in its filter, unless you add --with-subscriptions. Only the logged-in owner or an admin may delete other users' subscriptions that way. A subscription whose owner may no longer read the topic is always deleted with it. Subscriptions whose filter begins with a wildcard stay.",
    options: {
      withSubscriptions: flag('Also delete its subscriptions, with their messages', {
        shellOnly: true,
      }),
    },
  },
  planRemoval: planDeletion,
  calls: (client) => client.topics,
  table: () => topicTable,
  details: topicDetails,
  content: ({ bytes }) => `${bytesText(bytes)} of messages`,
};

export const purge = defineCommand({
  name: 'topic purge',
  summary: 'Delete the messages that a topic keeps',
  details:
    'Retained messages are deleted too. Subscriptions keep their messages. The purge waits while a subscription loads earlier messages.',
  arguments: { topic: topicArgument },
  options: { yes: confirmFlag },
  examples: ['chasqui topic purge orders', 'chasqui topic purge orders --yes'],
  client: true,
  needs: needsPermission(topicKind, 'purge'),
  async question({ args: { topic }, context: { client, call } }) {
    const { kept, retained } = await (await client()).topics.info(topic, call);
    return `Delete ${countText(kept, 'message')} of topic ${topic}${retained ? `, and all ${retained} retained` : ''}?`;
  },
  view: () =>
    text(
      ({ name, dropped }: PurgeResult & { readonly name: string }) =>
        `${countText(dropped, 'message')} of topic ${name} deleted.`,
    ),
  async run({ args: { topic: name }, context }) {
    const { topics } = await context.client();
    await context.confirm();
    const purged = await topics.purge(name, context.call);
    if (purged.dropped > 0) {
      await warnRetainedPayloads('topic', context);
    }
    return { name, ...purged };
  },
});

const { retain } = topicMessageOptions;

export const publish = defineCommand({
  name: 'topic publish',
  summary: 'Publish a message to a topic, or many',
  details:
    'The address is the topic name and an optional path, separated by slashes. Filters are matched against it. The payload is sent unchanged: as JSON if it is valid JSON, otherwise as text or bytes. Broken JSON is refused. 42 is valid JSON, and so is the hash 6063e25, which reads as a number. So use --raw for ids and hashes. Retries after a lost response are idempotent.',
  arguments: {
    address: one('Topic and path, like orders/eu/created', 'topic'),
    payload: payloadArgument,
  },
  options: {
    ...sendOptions,
    retain: flag(`${retain.summary}. ${retain.details}`, { hint: retain.summary }),
  },
  examples: [
    `chasqui topic publish orders/eu/created --key order-42 '{"n":1}'`,
    'chasqui topic publish readings/hall --lines - < readings.ndjson',
    'chasqui topic publish readings --saved readings-20300131-120000.ndjson',
    'chasqui topic publish home/kitchen/temperature --retain 21',
  ],
  client: true,
  needs: ({ address }) => ({
    action: 'send',
    kind: 'topic',
    name: address?.split('/')[0],
  }),
  view: () => receiptView('Published'),
  sentence: ([receipt], { args, options }) =>
    receiptText('Published', receipt!, args.address, options.delay),
  async *run({ args: { address, payload }, options, context }) {
    const target = { ...parseAddress(address), ...(options.retain && { retain: true as const }) };
    yield* sendPayloads(context, target, payload, options);
  },
});

export const clear = defineCommand({
  name: 'topic clear',
  summary: 'Clear the retained message of an address',
  details: 'It publishes an empty retained message, which subscribers get too.',
  arguments: { address: one('Topic and path, like home/kitchen/temperature', 'topic') },
  options: { yes: confirmFlag },
  examples: ['chasqui topic clear home/kitchen/temperature', 'chasqui topic clear home/door --yes'],
  client: true,
  needs: ({ address }) => ({
    action: 'send',
    kind: 'topic',
    name: address?.split('/')[0],
  }),
  question: ({ args: { address } }) =>
    `Clear the retained message of ${address}? Subscribers get an empty message.`,
  view: () =>
    text(({ address }: { address: string }) => `Retained message of ${safeText(address)} cleared.`),
  async run({ args: { address }, context }) {
    const { topic, path = '' } = parseAddress(address);
    const client = await context.client();
    await context.confirm();
    const receipt = await client
      .topic(topic)
      .publish(path, { payload: new Uint8Array(), retain: true });
    return { address, ...receipt };
  },
});

const from: Option<string | undefined> = {
  describe:
    'Begin at an offset, a time, or 2h for two hours ago; default the first message that is kept',
  placeholder: 'where',
  absent: undefined,
  parse: (typed) => {
    const [, named, offset] = /^(offset:)?(\d{1,15})$/.exec(typed) ?? [];
    if (offset !== undefined) {
      const time = named === undefined ? parseUnixTime(offset) : undefined;
      if (time === undefined) {
        return offset;
      }
      throw usageError(
        `${typed} looks like a Unix time. For messages since then, write --from ${time}; for that offset, --from offset:${typed}.`,
      );
    }
    const time = parseTimestamp(typed, Date.now());
    if (time !== undefined) {
      return time;
    }
    throw usageError(
      `"${typed}" is not an offset, a time like 2030-01-31T12:00:00Z or a duration like 2h.`,
    );
  },
};

/** Builds a step for each page of a read. It prints the node's hint if no page had a message. */
function hintPrinter(context: CommandContext) {
  let isEmpty = true;
  return (page: TopicMessages): TopicMessages => {
    isEmpty &&= page.messages.length === 0;
    if (isEmpty && page.hint !== undefined) {
      context.note(page.hint);
    }
    return page;
  };
}

export const read = defineCommand({
  name: 'topic read',
  summary: 'Read the messages that a topic keeps, without consuming them',
  details: 'Messages are in arrival order within each partition.',
  arguments: { topic: topicArgument },
  options: {
    from,
    filter: textOption('filter', 'Only addresses that match it; quote it'),
    search: searchOption,
    newest: flag(`The latest messages, newest first; at most ${limits.browsePayloadsMax}`),
    count: messageCountOption,
    ...decodingOptions,
  },
  examples: [
    'chasqui topic read orders',
    "chasqui topic read orders --filter 'orders/*/created' --from 2h",
    "chasqui topic read orders --search 'key:order-42 !test'",
    "chasqui topic read orders --newest --count 10 --json | jq -c '.payload'",
  ],
  client: true,
  stopsWithReader: true,
  view: (options) =>
    table<TopicMessageJson>('There is no such message that you may read.', [
      { title: 'ID', cell: ({ id }) => id },
      { title: 'AGE', align: 'right', cell: ({ publishedAt }) => ageText(publishedAt) },
      { title: 'ADDRESS', cell: ({ address = '' }) => address },
      { title: 'KEY', cell: ({ key = '' }) => key },
      payloadColumn(options),
    ]),
  async *run({ args: { topic }, options, context }) {
    const { count, newest, search } = options;
    const range = { from: options.from, filter: options.filter };
    if (newest && (range.from ?? search) !== undefined) {
      throw usageError('--newest cannot be combined with --from or --search.');
    }
    const query = { ...omitUndefined(range), ...(newest ? ({ order: 'newest' } as const) : {}) };
    const { topics } = await context.client();
    const printHint = hintPrinter(context);
    const isMore = yield* searchWithProgress(context, count, {
      text: search,
      ask: (page) => topics.read(topic, { ...query, ...page }, context.call).then(printHint),
      countAll: async () => (await topics.info(topic, context.call)).kept,
    });
    if (isMore) {
      context.note('There are more; see further with --count or --from.');
    }
    const isLimited =
      count === undefined ? context.shell.terminal.stdout : count <= limits.browsePayloadsMax;
    if (newest && !isLimited) {
      context.note(
        `--newest lists at most ${limits.browsePayloadsMax}. Leave it out for all messages.`,
      );
    }
  },
});

export const latest = defineCommand({
  name: 'topic latest',
  summary: 'Show the retained message of each address',
  details: 'A message is retained if it was published with --retain, or the MQTT retain flag.',
  arguments: { filter: one('Name of the topic, an address, or a filter in quotes', 'topic') },
  options: { count: integer('Show at most this many; default all'), ...decodingOptions },
  examples: [
    'chasqui topic latest home',
    "chasqui topic latest 'home/*/temperature'",
    "chasqui topic latest '#' --json",
  ],
  client: true,
  stopsWithReader: true,
  view: (options) =>
    table<TopicMessageJson>('There is no retained message that you may read.', [
      { title: 'ADDRESS', cell: ({ address = '' }) => address },
      { title: 'AGE', align: 'right', cell: ({ publishedAt }) => ageText(publishedAt) },
      payloadColumn(options),
    ]),
  async *run({ args, options: { count = Number.POSITIVE_INFINITY }, context }) {
    const filter = topicName.test(args.filter) ? `${args.filter}/#` : normalizeAddress(args.filter);
    const { topics } = await context.client();
    const printHint = hintPrinter(context);
    const ask = (page: PageRequest) =>
      topics.latest({ filter, ...page }, context.call).then(printHint);
    yield* paginate(count, 'messages', ask, limits.browsePayloadsMax);
  },
});

export const tail = tailCommand({
  noun: 'topic',
  argument: one('Name of the topic, or a filter of addresses in quotes', 'topic'),
  examples: ['orders', "'orders/*/created'", "'#' --json | jq -r '.address'"],
  open: (client, what, options) =>
    topicName.test(what)
      ? client.topic(what).feed(options)
      : client.feed(normalizeAddress(what), options),
});
