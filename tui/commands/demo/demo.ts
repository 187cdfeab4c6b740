import { callAfter } from '../../client/internal.ts';
import { createDemoResources, removeDemoResources } from '../../operations/demo/demo-resources.ts';
import type { DemoLine } from '../../operations/demo/demo-scenario.ts';
import { runDemoTraffic } from '../../operations/demo/demo-traffic.ts';
import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { duration, flag, text as textOption } from '../option.ts';
import { text } from '../print/output-view.ts';

export const demo = defineCommand({
  name: 'demo',
  summary: 'Generate light demo traffic',
  details: [
    'Makes a few queues, topics, subscriptions and a schedule whose names begin with demo., and sends and receives about 25 messages per second until Ctrl-C. Simulated devices publish to the topic demo.sensors.',
    'The traffic starts healthy. Then three things go wrong, one at a time: a customer floods demo.thumbnails, the orders of demo.orders in one currency fail, and one worker of demo.mail fails. chasqui why names each culprit.',
    'The demo prints each step, and the command that repairs it. After 90 seconds without a repair, it repairs the queue itself and goes on.',
    'The demo does not start if one of these names is taken. When the demo stops, it deletes everything that it created, unless you give --keep.',
  ].join('\n'),
  arguments: {},
  options: {
    for: duration('Stop after this time; otherwise at Ctrl-C'),
    mqtt: textOption(
      'url',
      "The broker's mqtt:// address; the devices then connect to it as MQTT clients",
    ),
    keep: flag('Keep everything that the demo created'),
  },
  examples: ['chasqui demo', 'chasqui demo --for 5m --keep'],
  client: true,
  stopsCleanly: ({ for: ms }) => ms === undefined,
  view: () => text(() => ''),
  async run({ options: { for: ms, keep, mqtt }, context }) {
    if (mqtt !== undefined && URL.parse(mqtt)?.protocol !== 'mqtt:') {
      throw usageError('--mqtt takes an address such as mqtt://127.0.0.1:1883.');
    }
    const client = await context.client();
    const ended = new AbortController();
    const made = await createDemoResources(client, context.call);
    const cancel = ms === undefined ? undefined : callAfter(ms, () => ended.abort());
    try {
      context.note('Sending and receiving; chasqui ui shows it.');
      const onScenarioLine = ({ text: line, cure }: DemoLine): void => {
        context.note(line);
        if (cure) {
          context.note(`Ask chasqui why, then: ${cure.command}`);
        }
      };
      await runDemoTraffic(client, AbortSignal.any([ended.signal, context.signal]), {
        mqttAddress: mqtt,
        onScenarioLine,
      });
    } finally {
      cancel?.();
      if (!keep) {
        await removeDemoResources(client, made, { signal: context.forced });
      }
      context.note(keep ? 'Demo data kept.' : 'Demo data removed.');
    }
    context.signal.throwIfAborted();
    return undefined;
  },
});
