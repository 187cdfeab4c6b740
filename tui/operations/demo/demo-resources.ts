import type { CallOptions, Chasqui } from '../../client/client.ts';
import { ChasquiError } from '../../client/internal.ts';
import { hasErrorCode } from '../has-error-code.ts';

/** One queue, topic, subscription or schedule of the demo, with the call that creates it. */
type DemoResource = readonly [
  kind: 'queues' | 'topics' | 'subscriptions' | 'schedules',
  name: string,
  make: (client: Chasqui, call: CallOptions) => Promise<unknown>,
];

function queue(
  name: string,
  options: Omit<Parameters<Chasqui['queues']['create']>[0], 'name'>,
): DemoResource {
  return ['queues', name, ({ queues }, call) => queues.create({ name, ...options }, call)];
}

function topic(name: string, partitions: number): DemoResource {
  return [
    'topics',
    name,
    ({ topics }, call) => topics.create({ name, partitions, retentionMs: 3_600_000 }, call),
  ];
}

/** A demo subscription. Its messages expire, because --keep leaves it without a consumer. */
function subscription(name: string, filter: string): DemoResource {
  return [
    'subscriptions',
    name,
    (client, call) => client.subscriptions.put(name, { filter, ttlMs: 300_000 }, call),
  ];
}

/** A demo schedule. Its messages expire, because --keep leaves it running without a consumer. */
function schedule(name: string, queue: string, everyMs: number): DemoResource {
  const message = { payload: { report: 'sales' }, ttlMs: 300_000 };
  return [
    'schedules',
    name,
    ({ schedules }, call) => schedules.create(name, { queue, everyMs, message }, call),
  ];
}

const resources: readonly DemoResource[] = [
  queue('demo.orders', { maxAttempts: 3, description: 'Orders in three currencies' }),
  queue('demo.mail', { maxAttempts: 5, description: 'Three workers send mails' }),
  queue('demo.thumbnails', { maxAttempts: 5, description: 'Pictures of all customers' }),
  queue('demo.payments', { retryDelayMs: 40_000, description: 'Payments of the orders' }),
  queue('demo.accounts', {
    ordered: 'key',
    retryDelayMs: 25_000,
    description: 'In order for each account',
  }),
  schedule('demo.report', 'demo.mail', 10_000),
  topic('demo.shop', 2),
  topic('demo.sensors', 1),
  subscription('demo.invoicing', 'demo.shop/*/paid'),
  subscription('demo.dashboard', 'demo.shop/eu/#'),
  subscription('demo.alarms', 'demo.sensors/+/alarm'),
];

/**
 * Creates the missing demo resources and returns them. Throws before it creates any if another user
 * has one that the caller may not consume.
 */
export async function createDemoResources(
  client: Chasqui,
  call: CallOptions,
): Promise<readonly DemoResource[]> {
  const missing: DemoResource[] = [];
  for (const resource of resources) {
    const [kind, name] = resource;
    const asked =
      kind === 'schedules' ? client.schedules.get(name, call) : client[kind].info(name, call);
    const found = await asked.catch((error: unknown) =>
      isMissingResource(error) ? undefined : Promise.reject(error),
    );
    if (found === undefined) {
      missing.push(resource);
    } else if ('foreign' in found && found.foreign) {
      const detail = `The demo needs ${name}, which belongs to ${found.owner}. Ask ${found.owner} to stop the demo, or to delete what it has left.`;
      throw new ChasquiError('forbidden', { detail });
    }
  }

  for (const [, , make] of missing) {
    await make(client, call);
  }
  return missing;
}

/**
 * Removes resources in reverse order, so subscriptions go before their topics. Ignores missing
 * resources.
 */
export async function removeDemoResources(
  client: Chasqui,
  made: readonly DemoResource[],
  call: CallOptions,
): Promise<void> {
  for (const [kind, name] of made.toReversed()) {
    await client[kind]
      .remove(name, call)
      .catch((error: unknown) => isMissingResource(error) || Promise.reject(error));
  }
}

export function isMissingResource(error: unknown): boolean {
  return (['queue', 'topic', 'subscription', 'schedule'] as const).some((kind) =>
    hasErrorCode(error, `${kind}_not_found`),
  );
}
