import { changeableTopicOptions, topicOptions } from '../../../proto/options.ts';
import type { Topic } from '../../client/client.ts';
import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { flagsOf, optionSummary, readFlags } from '../option-flags.ts';
import { text } from '../print/view.ts';
import { topicArgument } from './topic-argument.ts';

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
