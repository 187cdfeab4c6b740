import { newTopicOptions } from '../../../proto/options.ts';
import type { Topic } from '../../client/client.ts';
import { defineCommand } from '../command.ts';
import { hasCode } from '../connection/has-code.ts';
import { flag, one } from '../option.ts';
import { flagsOf, readFlags } from '../option-flags.ts';
import { text } from '../print/view.ts';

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
