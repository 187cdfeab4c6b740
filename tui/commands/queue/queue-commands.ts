import { limits } from '../../../proto/limits.ts';
import { groupOptions } from '../../../proto/options.ts';
import type { Queue } from '../../client/client.ts';
import { defineCommand } from '../command.ts';
import { hasCode } from '../connection/has-code.ts';
import { pageByPage } from '../connection/page-by-page.ts';
import type { GroupKind } from '../group/group-kind.ts';
import { sendOptions } from '../message/send-options.ts';
import { receiptView, sendPayloads } from '../message/send-payloads.ts';
import { namesOptions } from '../names-options.ts';
import { type Argument, choice, flag, integer, one, optional, text as textOption } from '../option.ts';
import { flagsOf, readFlags } from '../option-flags.ts';
import { defined } from '../parse/defined.ts';
import { text } from '../print/view.ts';
import { oldest, withOldest } from './oldest.ts';
import { queueDetails, queueTable } from './queue-view.ts';

const queueArgument: Argument<string> = one('Name of the queue', 'queue');

export const queueKind: GroupKind = {
  noun: 'queue',
  word: 'queue',
  Word: 'Queue',
  notFound: 'queue_not_found',
  argument: queueArgument,
  example: 'orders',
  rmOptions: { ifEmpty: flag('Refuse while it holds messages') },
  groups: (client) => client.queues,
  group: (client, name) => client.queue(name),
  details: queueDetails,
};

export const create = defineCommand({
  name: 'queue create',
  summary: 'Create a queue',
  arguments: { queue: one('Name of the queue') },
  options: {
    ...flagsOf(groupOptions),
    ifNotExists: flag('Succeed when it exists already, whatever its options'),
  },
  examples: [
    'chasqui queue create orders',
    'chasqui queue create slow-jobs --lease 10m --max-attempts 3',
    'chasqui queue create quotes --ttl 5m --expired-to dead',
    'chasqui queue create news --max-length 1000 --overflow drop-oldest',
  ],
  client: true,
  view: () =>
    text(
      (queue: Queue & { readonly created: boolean }) =>
        `Queue ${queue.name} ${queue.created ? 'created' : 'exists already'}.`,
    ),
  async run({ args, options, context }) {
    const { queues } = await context.client();
    try {
      const wanted = { name: args.queue, ...readFlags(groupOptions, options) };
      return { ...(await queues.create(wanted, context.call)), created: true };
    } catch (error) {
      if (!options.ifNotExists || !hasCode(error, 'queue_exists')) throw error;
      return { ...(await queues.info(args.queue, context.call)), created: false };
    }
  },
});

const sorts = [
  ...(['name', 'depth', 'bytes', 'ready', 'leased', 'scheduled', 'dead'] as const),
  ...(['consumers', 'rate', 'in', 'out'] as const),
] as const;

export const ls = defineCommand({
  name: 'queue ls',
  summary: 'List queues with their depth and rates',
  arguments: {},
  options: {
    ...namesOptions,
    owner: textOption('user', 'Only queues of this user; me for your own'),
    sort: choice('by', sorts, 'Order by; default name'),
    order: choice('way', ['asc', 'desc'], 'Smallest or largest first'),
    oldest,
    count: integer('Show at most this many'),
  },
  examples: [
    'chasqui queue ls',
    'chasqui queue ls --sort depth --order desc --count 10',
    "chasqui queue ls --json | jq -r '.name'",
  ],
  client: true,
  view: (options) => withOldest(queueTable, options),
  async *run({ options: { count = Number.POSITIVE_INFINITY, ...query }, context: { client, call } }) {
    const { queues } = await client();
    yield* pageByPage(count, limits.pageLimitMax, async (page) => {
      const { queues: rows, cursor } = await queues.list({ ...defined(query), ...page }, call);
      return { rows, cursor };
    });
  },
});

export const send = defineCommand({
  name: 'queue send',
  summary: 'Send a message, or many',
  details:
    'The payload is sent unchanged: as JSON if it is valid JSON, otherwise as text or bytes. 42 is JSON, and so is the hash 6063e25: for ids and hashes use --raw. A retry after a lost answer creates no duplicate.',
  arguments: { queue: queueArgument, payload: optional('The payload; - reads it from stdin') },
  options: sendOptions,
  examples: [
    `chasqui queue send orders '{"n":1}' --key order-42`,
    'chasqui queue send reports -f report.pdf --content-type application/pdf',
    'chasqui queue send orders --lines - < orders.ndjson',
  ],
  client: true,
  view: () => receiptView('Sent'),
  run: ({ args: { queue, payload }, options, context }) => sendPayloads(context, { queue }, payload, options),
});
