// Publishes the same messages without ids, with ids in the default window, and with ids in the
// longest window. Each run has a node of its own.

import { limits } from '../../../proto/limits.ts';
import { type BenchBroker, memoryOf, startBroker } from '../bench-broker.ts';
import type { Scale } from '../harness/benchmark.ts';
import { Latency, measure, sumTimes } from '../harness/measure.ts';
import { textPayload } from '../harness/traffic.ts';
import type { Feature } from './feature.ts';

const batchSize = 500;
const publishers = 4;

/** Publishes `count` messages. The latency is that of a batch. */
async function publish({ client }: BenchBroker, topic: string, count: number, hasIds: boolean) {
  const latency = new Latency();
  let sent = 0;
  const publishBatches = async () => {
    while (sent < count) {
      const batch = Array.from({ length: Math.min(batchSize, count - sent) }, () => ({
        payload: textPayload,
        dedupId: `event-${sent++}`,
      }));
      const messages = hasIds ? batch : batch.map(({ payload }) => ({ payload }));
      const since = performance.now();
      await client.topic(topic).publish('', messages);
      latency.add(since);
    }
  };
  await Promise.all(Array.from({ length: publishers }, publishBatches));
  return { messages: count, latency: latency.percentiles() };
}

/** Measures one topic. Without a window, the messages have no ids. */
async function measureTopic(count: number, scale: Scale, dedupWindowMs?: number) {
  await using broker = await startBroker(scale);
  const hasIds = dedupWindowMs !== undefined;
  await broker.client.topics.create({ name: 'warm-up' });
  await broker.client.topics.create({ name: 'events', ...(hasIds && { dedupWindowMs }) });
  await publish(broker, 'warm-up', Math.min(count, scale.warmUp), hasIds);

  const memoryBefore = await memoryOf(broker);
  const title = `${count} messages, window ${dedupWindowMs ?? 'unused'}`;
  const work = await measure(broker, title, () => publish(broker, 'events', count, hasIds));
  const values: Record<string, number> = {
    'messages per second': work.perSecond,
    'node CPU, µs per message': sumTimes(work.nodeMicros),
    [`publish of ${batchSize}, p99 ms`]: work.p99Ms!,
    'added memory, MB': ((await memoryOf(broker)) - memoryBefore) / 1024,
  };
  return { values, durability: broker.durability };
}

export const topicDedup: Feature = {
  name: 'topic dedup',
  unit: 'ids',
  sizeAt: ({ backlog }) => backlog,
  async measure(count, scale) {
    const bases = {
      'no ids': await measureTopic(count, scale),
      '5m': await measureTopic(count, scale, limits.dedupWindowMsDefault),
    };
    const { values, durability } = await measureTopic(count, scale, limits.dedupWindowMsMax);

    const comparisons = Object.entries(bases).flatMap(([base, measured]) =>
      Object.entries(values).map(([what, value]) => ({
        what: `24h beside ${base}, ${what}`,
        without: measured.values[what]!,
        with: value,
      })),
    );
    return { comparisons, durability };
  },
};
