import { limits } from '../../../proto/limits.ts';
import { groupOptions } from '../../../proto/options.ts';
import {
  filtersOf,
  filtersText,
  toFilterFields,
} from '../../../proto/shared/text/topics/subscription-filters.ts';
import type { SeekResult, Subscription, SubscriptionStart } from '../../client/client.ts';
import { deletionWarning } from '../../client/internal.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { unsettledCount } from '../../operations/unsettled-count.ts';
import { countText } from '../../text/number-text.ts';
import { quoteWord } from '../../text/shell-quote.ts';
import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { confirmFlag } from '../confirm.ts';
import { flagsOf, readFlags } from '../flags-from-option-tables.ts';
import {
  type GroupKind,
  groupContentText,
  groupDetails,
  groupList,
  groupTable,
  withRuleSearch,
} from '../groups/group-kind.ts';
import { normalizeAddress } from '../messages/send-options.ts';
import { flag, many, one } from '../option.ts';
import { confirmLoss, lossAnswer, lossFlag, lossQuestion } from '../option-change-loss-warning.ts';
import { text } from '../print/output-view.ts';
import { needsPermission } from '../resource-commands.ts';
import { filterFormHints, filterSetting } from './filter-flag.ts';
import { startOption } from './start-position.ts';

/** The option flags of subscriptions. Forms leave out the options that only a queue can choose. */
const flags = flagsOf(groupOptions, (spec) => spec.subscriptionValue !== undefined);

function startText(start: SubscriptionStart): string {
  if (typeof start === 'string') {
    return start;
  }
  if ('time' in start) {
    return start.time;
  }
  return Object.entries(start.offsets)
    .map(([partition, offset]) => `${partition}:${offset}`)
    .join(',');
}

export const subscriptionKind: GroupKind = {
  noun: 'sub',
  word: 'subscription',
  Word: 'Subscription',
  argument: one('Name of the subscription', 'sub'),
  example: 'eu-orders',
  ls: groupList('sub'),
  completed: (view, context) => withRuleSearch(subscriptionKind, view, context),
  update: {
    table: groupOptions,
    options: flags,
    other: filterSetting,
    details: [
      '--filter replaces all filters, so repeat the ones that stay. They must stay in their topic. The change applies to later messages, and the backlog stays.',
      'You must be allowed to consume the old and the new filters, and the owner the new ones.',
    ].join('\n'),
    examples: [
      'chasqui sub update eu-orders --lease 2m',
      "chasqui sub update audit --filter 'shop/*/paid' --filter 'shop/*/refunded'",
    ],
  },
  rm: {},
  calls: (client) => client.subscriptions,
  group: (client, name) => client.subscription(name),
  table: groupTable<Subscription>('There are no subscriptions.', [
    { title: 'FILTER', cell: (view) => filtersText(filtersOf(view), 1) },
  ]),
  details: (view: Subscription) =>
    groupDetails(view, [
      ...filtersOf(view).map((filter) => ['filter', filter] as const),
      ['start', startText(view.start)],
      ['filling', view.filling ? 'yes, earlier messages are still being added' : undefined],
      ['seeking', view.seeking ? 'yes, a seek is still running' : undefined],
      ['partitions', view.partitions.join(' ')],
    ]),
  content: groupContentText,
};

export const create = defineCommand({
  name: 'sub create',
  summary: 'Subscribe to the messages whose address matches a filter',
  details: [
    'Each matching subscription gets the message (fan-out). The wildcards * and + match exactly one level, and # any number. Quote the filter, or the shell expands it.',
    `Give up to ${limits.subscriptionFiltersMax} filters that begin with the same topic's name. A message that matches several is delivered once.`,
    'A filter that begins with a wildcard must be the only one, and cannot be changed. It leaves out private topics, for admins too. A subscription to a private topic is private.',
    'If the subscription exists with the same filters and start, its options are updated. To change the filters, use sub update.',
  ].join('\n'),
  arguments: {
    name: { ...one('Name of the subscription'), shownAs: 'sub' },
    filter: {
      ...many('Addresses to match'),
      ...filterFormHints,
    },
  },
  options: {
    start: { ...startOption, initial: 'latest' },
    ...flags,
    ifNotExists: flag('If it exists, only compare its filters and the given options', {
      shellOnly: true,
    }),
    yes: lossFlag,
  },
  examples: [
    "chasqui sub create eu-orders 'orders/eu/#'",
    "chasqui sub create payments 'shop/*/paid' 'shop/*/refunded'",
    "chasqui sub create audit '#' --start earliest",
    "chasqui sub create created '*/*/created' --start 2h --max-attempts 3",
  ],
  client: true,
  lossAnswer,
  // If the subscription exists, the command changes its options.
  async question({ args: { name }, options, context: { client, call } }) {
    const { subscriptions } = await client();
    const patch = readFlags(groupOptions, options);
    return lossQuestion(await deletionWarning(subscriptions, name, patch, call));
  },
  view: () => text(subscribedText),
  async run({ args: { name, filter: filters }, options, context }) {
    const { subscriptions } = await context.client();
    const { call } = context;
    const { ifNotExists, yes } = options;
    const request = {
      ...toFilterFields(filters.map(normalizeAddress)),
      ...omitUndefined({ start: options.start }),
      ...readFlags(groupOptions, options),
    };
    if (!ifNotExists) {
      await confirmLoss(context, yes, () => deletionWarning(subscriptions, name, request, call));
    }
    const made = await subscriptions.put(name, request, { ...call, ifNotExists });
    const filter = filters[0]!;
    if (filters.length === 1 && !/[/*+#]/.test(filter)) {
      context.note(
        `This leaves out messages with a path; ${quoteWord(`${filter}/#`)} matches all of ${filter}.`,
      );
    }
    if (/^[*+#]/.test(filter)) {
      context.note('Private topics are left out: subscribe to each of them by its name.');
    }
    const wantsOpen = context.screen
      ? context.screen.values.access !== 'private'
      : options.private === false;
    if (wantsOpen && made.options.private) {
      context.note(`${name} is private, because it reads a private topic.`);
    }
    return made;
  },
});

function subscribedText(view: Subscription): string {
  const more = view.filling ? ' Earlier messages are being added.' : '';
  return `Subscription ${view.name} gets ${filtersText(filtersOf(view))}.${more}`;
}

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
      required: true,
      describe:
        'Where: latest, earliest for all kept messages, a time, 2h for two hours ago, or partition:offset,…',
    },
    yes: confirmFlag,
  },
  examples: [
    'chasqui sub seek audit --to earliest',
    'chasqui sub seek eu-orders --to 2h',
    'chasqui sub seek audit --to latest --yes',
  ],
  client: true,
  needs: needsPermission(subscriptionKind, 'seek'),
  async question({ args: { name }, context: { client, call } }) {
    const waiting = unsettledCount(await (await client()).subscriptions.info(name, call));
    return `Move subscription ${name}, with ${countText(waiting, 'message')} waiting?`;
  },
  view: () => text(soughtText),
  async run({ args: { name }, options: { to }, context }): Promise<Sought> {
    if (to === undefined) {
      throw usageError('Give the position with --to: latest, earliest, a time or offsets.');
    }
    const { subscriptions } = await context.client();
    await context.confirm();
    return { name, ...(await subscriptions.seek(name, to, context.call)) };
  },
});

function soughtText({ name, dropped, again, seeking }: Sought): string {
  const moved = `Subscription ${name}: ${countText(dropped, 'message')} passed over, ${again} delivered again.`;
  return seeking ? `${moved} The seek continues as consumers settle messages.` : moved;
}
