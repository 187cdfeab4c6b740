import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MqttCounts } from '../../metrics/mqtt-counts.ts';
import type { LiveMessage, LiveReader } from '../../router/mqtt/mqtt-topic-service.ts';
import { NodeMemory } from '../../runtime/node-memory.ts';
import { ClientStats } from './client-stats.ts';
import { LiveSubscriber } from './live-subscriber.ts';
import { Publication } from './message-conversion.ts';
import { mqttLimits } from './mqtt-limits.ts';
import { OutgoingMemory } from './outgoing-memory.ts';
import type { MqttError, Qos } from './packets/packet.ts';

const payload = Buffer.alloc(mqttLimits.queuedBytesMax);
const log = ['home/a', 'home/a', 'home/b'].map(
  (address, offset) =>
    ({ address, offset, partition: 1, dueAt: 0, payload, headers: [] }) as unknown as LiveMessage,
);

/**
 * Lets a subscriber of `home/a` fall behind, add `home/b`, and read on from a log that lacks 7
 * messages of a topic.
 */
async function catchUp(qos: Qos, topicWithGap: string) {
  const events: string[] = [];
  let hasCapacity = false;
  const context = {
    now: () => 0,
    counts: new MqttCounts(),
    router: {
      memory: new NodeMemory(),
      mqttTopics: { mayRead: () => true },
      clients: { meterOf() {} },
    },
  };
  const counts = new ClientStats(context as never, 'ana', () => {});
  const connection = {
    close: ({ reason, message }: MqttError) => events.push(`${reason}: ${message}`),
  };
  const outbox = {
    addSource() {},
    hasCapacityFor: () => hasCapacity,
    reserve: () => 1,
    publish: ({ topic }: Publication) => events.push(topic),
  };
  const reader: Partial<LiveReader> = {
    position: () => log.length,
    readAgain: async (_, from) => ({
      messages: log.slice(from),
      next: log.length,
      missed: { topics: [topicWithGap], atMost: 7 },
    }),
  };
  const subscriber = new LiveSubscriber(
    {
      actor: { user: 'ana' },
      queued: context.router.memory.queued.hold('ana', 0),
      outgoing: new OutgoingMemory(context.router.memory.outgoing, 'ana', counts),
      context,
      counts,
      connection,
      outbox,
    } as never,
    reader as LiveReader,
    () => [],
  );
  const options = {
    qos,
    noLocal: false,
    retainAsPublished: false,
    subscriptionIds: [],
    isDurable: false,
  };
  subscriber.add({ ...options, filter: 'home/a' });
  for (const message of log.slice(0, 2)) {
    subscriber.offer(new Publication(message), options, message);
  }
  subscriber.add({ ...options, filter: 'home/b' });
  hasCapacity = true;
  subscriber.pump();
  await new Promise(setImmediate);
  return { events, dropped: counts.dropped };
}

test("a client that catches up gets nothing from before a filter began, and ignores other topics' gaps", async () => {
  assert.equal(await catchUp(1, 'other'), { events: ['home/a', 'home/a'], dropped: 0 });
});

test('a gap in its own topic is counted with QoS 0, and closes the connection with QoS 1', async () => {
  assert.equal(await catchUp(0, 'home'), { events: ['home/a', 'home/a'], dropped: 7 });
  assert.match((await catchUp(1, 'home')).events[1]!, /^quotaExceeded: .* up to 7 messages/);
});

test.run();
