import type { CallOptions, Chasqui } from '../../client/client.ts';
import { hasCode } from '../command-error.ts';

/** The calls that look up, create and remove one queue, topic, subscription or schedule of the demo. */
interface DemoResource {
  readonly info: (client: Chasqui, call: CallOptions) => Promise<unknown>;
  readonly make: (client: Chasqui, call: CallOptions) => Promise<unknown>;
  readonly remove: (client: Chasqui, call: CallOptions) => Promise<void>;
}

const queue = (name: string, options: Omit<Parameters<Chasqui['queues']['create']>[0], 'name'>): DemoResource => ({
  info: ({ queues }, call) => queues.info(name, call),
  make: ({ queues }, call) => queues.create({ name, ...options }, call),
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

/** A demo schedule. Its messages expire, because --keep leaves it running without a consumer. */
const schedule = (name: string, queue: string, everyMs: number): DemoResource => ({
  info: ({ schedules }, call) => schedules.get(name, call),
  make: ({ schedules }, call) =>
    schedules.create(name, { queue, everyMs, message: { payload: { report: 'sales' }, ttlMs: 300_000 } }, call),
  remove: ({ schedules }, call) => schedules.remove(name, call),
});

const resources: readonly DemoResource[] = [
  queue('demo.orders', { maxAttempts: 3, description: 'Some cards are declined' }),
  queue('demo.mail', { maxAttempts: 5, description: 'Also gets a scheduled report' }),
  queue('demo.thumbnails', { maxAttempts: 5, description: 'Busy and healthy' }),
  queue('demo.payments', { retryDelayMs: 40_000, description: 'Fails now and then; R retries' }),
  queue('demo.accounts', { ordered: 'key', retryDelayMs: 25_000, description: 'In order for each account' }),
  schedule('demo.report', 'demo.mail', 10_000),
  topic('demo.shop', 2),
  topic('demo.sensors', 1),
  subscription('demo.invoicing', 'demo.shop/*/paid'),
  subscription('demo.dashboard', 'demo.shop/eu/#'),
  subscription('demo.alarms', 'demo.sensors/+/alarm'),
];

/** Creates the missing demo resources and returns them. Leaves out those that the broker is too old for. */
export async function createDemoResources(client: Chasqui, call: CallOptions): Promise<readonly DemoResource[]> {
  const made: DemoResource[] = [];
  for (const resource of resources) {
    try {
      await resource.info(client, call).catch(async (error: unknown) => {
        if (!isMissing(error)) throw error;
        await resource.make(client, call);
        made.push(resource);
      });
    } catch (error) {
      if (!hasCode(error, 'upgrade_needed') && !hasCode(error, 'route_not_found')) throw error;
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
  return (['queue', 'topic', 'subscription', 'schedule'] as const).some((kind) => hasCode(error, `${kind}_not_found`));
}
