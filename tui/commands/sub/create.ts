import { groupOptions } from '../../../proto/options.ts';
import type { Subscription } from '../../client/client.ts';
import { defineCommand } from '../command.ts';
import { hasCode } from '../connection/has-code.ts';
import { flag, one } from '../option.ts';
import { flagsOf, readFlags } from '../option-flags.ts';
import { defined } from '../parse/defined.ts';
import { text } from '../print/view.ts';
import { startOption } from './start.ts';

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
