import {
  addressOfName,
  firstLevel,
  reservedTopic,
} from '../../../proto/shared/text/topics/mqtt-names.ts';
import type { RouteExplanation } from '../../client/client.ts';
import { explanationLines } from '../../text/routing-text.ts';
import { safeText } from '../../text/safe-text.ts';
import { defineCommand } from '../command.ts';
import { one, text as textOption } from '../option.ts';
import { text, withCommandHints } from '../print/output-view.ts';

export const explain = defineCommand({
  name: 'route explain',
  summary: 'Say who would get a message, and who would not and why',
  details:
    'Nothing is published. The list has the subscriptions and MQTT clients whose filter begins with the topic or a wildcard, if you may see them. The exit code is 0 even if nobody would get the message.',
  arguments: {
    address: one('Topic and path, like shop/eu/created, or an MQTT topic name', 'topic'),
  },
  options: {
    key: textOption('key', 'The key of the message, which chooses the partition', { rare: true }),
  },
  examples: [
    'chasqui route explain shop/eu/created',
    "chasqui route explain shop/eu/created --json | jq -r '.receivers[] | select(.gets).name'",
  ],
  client: true,
  view: () =>
    withCommandHints(
      text((explanation: RouteExplanation) =>
        explanationLines(explanation)
          .map(({ text, indent }) => ' '.repeat(indent) + safeText(text))
          .join('\n'),
      ),
    ),
  sentence: ([explanation]) => explanationLines(explanation!)[0]!.text,
  async run({ args: { address }, options: { key }, context: { client, call } }) {
    const stored = firstLevel(address) === reservedTopic ? address : addressOfName(address);
    return (await client()).topics.explain({ address: stored, ...(key && { key }) }, call);
  },
});
