import type { CallOptions, Chasqui } from '../../client/client.ts';
import { hasCode } from '../command-error.ts';

/** The calls that look up, create and remove one queue, topic or subscription of the demo. */
interface DemoResource {
  readonly info: (client: Chasqui, call: CallOptions) => Promise<unknown>;
  readonly make: (client: Chasqui, call: CallOptions) => Promise<unknown>;
  readonly remove: (client: Chasqui, call: CallOptions) => Promise<void>;
}

const queue = (name: string, maxAttempts: number): DemoResource => ({
  info: ({ queues }, call) => queues.info(name, call),
  make: ({ queues }, call) => queues.create({ name, maxAttempts }, call),
  remove: ({ queues }, call) => queues.remove(name, call),
});

const topic = (name: string, partitions: number): DemoResource => ({
  info: ({ topics }, call) => topics.info(name, call),
  make: ({ topics }, call) => topics.create({ name, partitions, retentionMs: 3_600_000 }, call),
  remove: ({ topics }, call) => topics.remove(name, call),
});

/** A demo subscription. Its messages expire, because the demo may run for long and some have no consumer. */
const subscription = (name: string, filter: string): DemoResource => ({
  info: ({ subscriptions }, call) => subscriptions.info(name, call),
  make: ({ subscriptions }, call) => subscriptions.put(name, { filter, ttlMs: 300_000 }, call),
  remove: ({ subscriptions }, call) => subscriptions.remove(name, call),
});

const resources: readonly DemoResource[] = [
  queue('demo.orders', 3),
  queue('demo.mail', 5),
  queue('demo.thumbnails', 5),
  topic('demo.shop', 2),
  topic('demo.sensors', 1),
  subscription('demo.invoicing', 'demo.shop/*/paid'),
  subscription('demo.dashboard', 'demo.shop/eu/#'),
  subscription('demo.alarms', 'demo.sensors/+/alarm'),
];

/** Creates the missing demo resources and returns them. */
export async function createDemoResources(client: Chasqui, call: CallOptions): Promise<readonly DemoResource[]> {
  const made: DemoResource[] = [];
  for (const resource of resources) {
    try {
      await resource.info(client, call);
    } catch (error) {
      if (!isMissing(error)) throw error;
      await resource.make(client, call);
      made.push(resource);
    }
  }
  return made;
}

/** Removes resources in reverse order, so subscriptions go before their topics. Ignores those that are already gone. */
export async function removeDemoResources(
  client: Chasqui,
  made: readonly DemoResource[],
  call: CallOptions,
): Promise<void> {
  for (const resource of made.toReversed()) {
    try {
      await resource.remove(client, call);
    } catch (error) {
      if (!isMissing(error)) throw error;
    }
  }
}

export function isMissing(error: unknown): boolean {
  return (['queue_not_found', 'topic_not_found', 'subscription_not_found'] as const).some((code) =>
    hasCode(error, code),
  );
}
