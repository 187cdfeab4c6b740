// Runs the same messages through a subscription with many filters, and through one whose single
// filter matches them all. Each runs on a node of its own.

import { limits } from '../../../proto/limits.ts';
import type { Chasqui } from '../../../tui/client/client.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { type BenchBroker, memoryOf, startBroker } from '../bench-broker.ts';
import type { Scale } from '../harness/benchmark.ts';
import { measure, sumTimes, type WorkResult } from '../harness/measure.ts';
import { drain, inFlight, keepSending, max, textPayload } from '../harness/traffic.ts';
import type { Feature } from './feature.ts';

const topic = 'shop';
const subscription = 'audit';

/** The filters for the `paid` messages, and those for all messages. */
interface Filters {
  readonly first: string[];
  readonly widened: string[];
}

/** Publishes to the addresses that the filters match. Every second message is `refunded`. */
function publish(client: Chasqui, messages: number, shops: number): Promise<WorkResult> {
  const target = client.topic(topic);
  const pathOf = (index: number) => `${(index >> 1) % shops}/${index % 2 ? 'refunded' : 'paid'}`;
  const send = (index: number) => target.publish(pathOf(index), { payload: textPayload });
  return keepSending(send, { inFlight, messages });
}

/** Runs a seek or a backfill, and waits until a subscription has this many ready messages. */
async function untilReady(client: Chasqui, name: string, messages: number, begin: () => unknown) {
  await begin();
  const isReady = async () => (await client.subscriptions.info(name)).counts.ready === messages;
  await waitUntil(`${name} has ${messages} messages`, isReady, { deadlineMs: 120_000 });
  return { messages };
}

/** The memory of a subscription without messages, in KB. */
async function memoryPerSubscription(broker: BenchBroker, filters: string[], count: number) {
  const before = await memoryOf(broker);
  for (let index = 0; index < count; index++) {
    // Filters that subscriptions share would be stored once.
    const own = filters.map((filter) => filter.replace(topic, `${topic}/idle-${index}`));
    await broker.client.subscriptions.put(`idle-${index}`, { filters: own });
  }
  return ((await memoryOf(broker)) - before) / count;
}

async function measureFilters({ first, widened }: Filters, shops: number, scale: Scale) {
  await using broker = await startBroker(scale);
  const { client, durability } = broker;
  const { subscriptions } = client;
  const matching = Math.ceil(scale.backlog / 40);
  const run = (work: string, body: () => Promise<WorkResult>) =>
    measure(broker, `${first.length} filters, ${work}`, body);
  const rewind = () => subscriptions.seek(subscription, 'earliest');

  await client.topics.create({ name: topic, partitions: 1 });
  await subscriptions.put(subscription, { filters: first });
  await publish(client, Math.min(scale.warmUp, matching), shops);
  await client.topics.purge(topic);
  await subscriptions.seek(subscription, 'latest');

  const memoryBefore = await memoryOf(broker);
  const published = await run('publish', () => publish(client, 2 * matching, shops));
  const backlogMemory = (await memoryOf(broker)) - memoryBefore;
  const delivered = await run('receive', () => drain(subscriptions, subscription, matching));
  const sought = await run('seek', () => untilReady(client, subscription, matching, rewind));

  const fill = () => subscriptions.put('late', { filters: first, start: 'earliest' });
  const filled = await run('backfill', () => untilReady(client, 'late', matching, fill));
  await subscriptions.update('late', { filters: widened });
  const merge = () => subscriptions.seek('late', 'earliest');
  const merged = await run('wider seek', () => untilReady(client, 'late', 2 * matching, merge));
  const idle = Math.ceil(scale.backlog / 5_000);

  const values: Record<string, number> = {
    'publishes per second': published.perSecond,
    'publish, node CPU, µs per message': sumTimes(published.nodeMicros),
    'publish, p99 ms': published.p99Ms!,
    'deliveries per second': delivered.perSecond,
    'delivery, node CPU, µs per message': sumTimes(delivered.nodeMicros),
    [`receive and ack of ${max}, p99 ms`]: delivered.p99Ms!,
    'seek, node CPU, µs per message': sumTimes(sought.nodeMicros),
    'backfill, node CPU, µs per message': sumTimes(filled.nodeMicros),
    'seek after a change, node CPU, µs per message': sumTimes(merged.nodeMicros),
    'memory added by the backlog, MB': backlogMemory / 1024,
    'memory per subscription, KB': await memoryPerSubscription(broker, first, idle),
  };
  return { values, durability };
}

export const severalFilters: Feature = {
  name: 'filters',
  unit: 'filters',
  sizeAt: () => limits.subscriptionFiltersMax,
  async measure(count, scale) {
    const single = { first: [`${topic}/*/paid`], widened: [`${topic}/*/*`] };
    const ofShops = (end: string) =>
      Array.from({ length: count }, (_, n) => `${topic}/${n}/${end}`);
    const several = { first: ofShops('paid'), widened: ofShops('*') };
    const plain = await measureFilters(single, count, scale);
    const { values, durability } = await measureFilters(several, count, scale);
    const comparisons = Object.entries(values).map(([what, value]) => ({
      what,
      without: plain.values[what]!,
      with: value,
    }));
    return { comparisons, durability };
  },
};
