import { limits } from '../../../proto/limits.ts';
import { groupOptions } from '../../../proto/options.ts';
import type { SeekResult, Subscription, SubscriptionStart } from '../../client/client.ts';
import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { hasCode } from '../connection/has-code.ts';
import { pageByPage } from '../connection/page-by-page.ts';
import type { GroupKind } from '../group/group-kind.ts';
import { namesOptions } from '../names-options.ts';
import { flag, integer, one, text as textOption } from '../option.ts';
import { flagsOf, optionColumns, optionDetails, readFlags } from '../option-flags.ts';
import { defined } from '../parse/defined.ts';
import { bytesText, countText, rateText } from '../print/units.ts';
import { details, table, text } from '../print/view.ts';
import { oldest, withOldest } from '../queue/oldest.ts';
import { countFields } from '../queue/queue-view.ts';
import { confirm, confirmFlag } from '../shell/confirm.ts';
import { startOption } from './start.ts';

const subscriptionTable = table<Subscription>('There are no subscriptions.', [
  { title: 'NAME', cell: ({ name }) => name },
  { title: 'OWNER', cell: ({ owner }) => owner },
  { title: 'FILTER', cell: ({ filter }) => filter },
  { title: 'READY', align: 'right', cell: ({ counts }) => String(counts.ready) },
  { title: 'LEASED', align: 'right', cell: ({ counts }) => String(counts.leased) },
  { title: 'DEAD', align: 'right', cell: ({ counts }) => String(counts.dead) },
  { title: 'IN/S', align: 'right', cell: ({ rates }) => rateText(rates.inPerSecond) },
  { title: 'OUT/S', align: 'right', cell: ({ rates }) => rateText(rates.outPerSecond) },
  { title: 'CONSUMERS', align: 'right', cell: ({ consumers }) => String(consumers) },
  ...optionColumns(groupOptions),
]);

/** The output of `sub info`. */
function subscriptionDetails(subscription: Subscription): string {
  const { rates } = subscription;
  return details([
    ['name', subscription.name],
    ['filter', subscription.filter],
    ['start', startText(subscription.start)],
    ['filling', subscription.filling ? 'yes, earlier messages are still being added' : undefined],
    ['seeking', subscription.seeking ? 'yes, a seek is still running' : undefined],
    ['owner', subscription.owner],
    ['created', subscription.createdAt],
    ['partitions', subscription.partitions.join(' ')],
    ...optionDetails(groupOptions, subscription.options),
    ['paused', subscription.paused ? 'yes' : undefined],
    ...countFields(subscription.counts),
    ['size', bytesText(subscription.bytes)],
    ['oldest', subscription.oldestAt],
    ['in', `${rateText(rates.inPerSecond)}/s`],
    ['out', `${rateText(rates.outPerSecond)}/s`],
    ['consumers', subscription.consumers],
    ['pending', subscription.pending ? 'yes, its definition has not reached its partitions yet' : undefined],
  ]);
}

function startText(start: SubscriptionStart): string {
  if (typeof start === 'string') return start;
  if ('time' in start) return start.time;
  return Object.entries(start.offsets)
    .map(([partition, offset]) => `${partition}:${offset}`)
    .join(',');
}

export const subscriptionKind: GroupKind = {
  noun: 'sub',
  word: 'subscription',
  Word: 'Subscription',
  notFound: 'subscription_not_found',
  argument: one('Name of the subscription', 'sub'),
  example: 'eu-orders',
  rmOptions: {},
  groups: (client) => client.subscriptions,
  group: (client, name) => client.subscription(name),
  details: subscriptionDetails,
};

export const create = defineCommand({
  name: 'sub create',
  summary: 'Subscribe to the messages whose address matches a filter',
  details: [
    'In a filter * or + alone between slashes stands for one level, # for any number of them. Quote the filter, or the shell expands it.',
    'A filter that begins with a wildcard leaves out private topics, for admins too. A subscription to a private topic is private.',
    'Filter and start never change. If the subscription exists with the same filter and start, its options are updated.',
  ].join('\n'),
  arguments: { name: one('Name of the subscription'), filter: one('Addresses to match') },
  options: {
    start: startOption,
    ...flagsOf(groupOptions),
    ifNotExists: flag('Succeed when it exists already, whatever its filter'),
  },
  examples: [
    "chasqui sub create eu-orders 'orders/eu/#'",
    "chasqui sub create audit '#' --start earliest",
    "chasqui sub create created '*/*/created' --start 2h --max-attempts 3",
  ],
  client: true,
  view: () => text(subscribedText),
  async run({ args: { name, filter }, options, context }) {
    const { subscriptions } = await context.client();
    try {
      const request = { filter, ...defined({ start: options.start }), ...readFlags(groupOptions, options) };
      const made = await subscriptions.put(name, request, context.call);
      if (!/[/*+#]/.test(filter))
        context.note(`This leaves out messages with a path; '${filter}/#' matches all of ${filter}.`);
      if (/^[*+#]/.test(filter)) context.note('Private topics are left out: subscribe to each of them by its name.');
      if (options.private === false && made.options.private)
        context.note(`${name} is private, because it reads a private topic.`);
      return made;
    } catch (error) {
      if (!options.ifNotExists || !hasCode(error, 'subscription_exists')) throw error;
      return subscriptions.info(name, context.call);
    }
  },
});

function subscribedText({ name, filter, filling }: Subscription): string {
  const more = filling ? ' Earlier messages are being added.' : '';
  return `Subscription ${name} gets ${filter}.${more}`;
}

export const ls = defineCommand({
  name: 'sub ls',
  summary: 'List subscriptions with their filter, depth and rates',
  arguments: {},
  options: {
    ...namesOptions,
    owner: textOption('user', 'Only subscriptions of this user; me for your own'),
    oldest,
    count: integer('Show at most this many'),
  },
  examples: ['chasqui sub ls', "chasqui sub ls --owner me --json | jq -r '.filter'"],
  client: true,
  view: (options) => withOldest(subscriptionTable, options),
  async *run({ options: { count = Number.POSITIVE_INFINITY, ...query }, context: { client, call } }) {
    const { subscriptions } = await client();
    yield* pageByPage(count, limits.pageLimitMax, async (page) => {
      const { subscriptions: rows, cursor } = await subscriptions.list({ ...defined(query), ...page }, call);
      return { rows, cursor };
    });
  },
});

type Sought = SeekResult & { readonly name: string };

export const seek = defineCommand({
  name: 'sub seek',
  summary: 'Move a subscription, forwards or back',
  details: [
    'Messages before the position are dropped, including leased ones. Settled messages after it are delivered again if their topic still has them. Dead letters stay.',
    'With offsets, only the named partitions move.',
  ].join('\n'),
  arguments: { name: subscriptionKind.argument },
  options: {
    to: {
      ...startOption,
      describe:
        'Where: latest, earliest for all retained messages, a time, 2h for two hours ago, or partition:offset,…',
    },
    yes: confirmFlag,
  },
  examples: [
    'chasqui sub seek audit --to earliest',
    'chasqui sub seek eu-orders --to 2h',
    'chasqui sub seek audit --to latest --yes',
  ],
  client: true,
  view: () => text(soughtText),
  async run({ args: { name }, options: { to, yes }, context }): Promise<Sought> {
    if (to === undefined) throw usageError('Give the position with --to: latest, earliest, a time or offsets.');
    const { subscriptions } = await context.client();
    await confirm(context, yes, async () => {
      const { counts } = await subscriptions.info(name, context.call);
      const waiting = countText(counts.ready + counts.leased + counts.scheduled, 'message');
      return `Move subscription ${name}, with ${waiting} waiting?`;
    });
    return { name, ...(await subscriptions.seek(name, to, context.call)) };
  },
});

function soughtText({ name, dropped, again, seeking }: Sought): string {
  const moved = `Subscription ${name}: ${countText(dropped, 'message')} passed over, ${again} delivered again.`;
  return seeking ? `${moved} The seek continues as consumers settle messages.` : moved;
}
