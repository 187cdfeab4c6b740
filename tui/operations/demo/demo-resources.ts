import type { CallOptions, Chasqui } from '../../client/client.ts';
import { ChasquiError } from '../../client/internal.ts';
import { hasErrorCode } from '../has-error-code.ts';

/** One queue, topic, subscription or schedule of the demo, with the call that creates it. */
type DemoResource = readonly [
  kind: 'queues' | 'topics' | 'subscriptions' | 'schedules',
  name: string,
  make: (client: Chasqui) => Promise<{ readonly createdAt: string }>,
];

function queue(
  name: string,
  options: Omit<Parameters<Chasqui['queues']['create']>[0], 'name'>,
): DemoResource {
  return ['queues', name, ({ queues }) => queues.create({ name, ...options })];
}

function topic(name: string, partitions: number): DemoResource {
  return [
    'topics',
    name,
    ({ topics }) => topics.create({ name, partitions, retentionMs: 3_600_000 }),
  ];
}

/** A demo subscription. Its messages expire, because --keep leaves it without a consumer. */
function subscription(name: string, filter: string): DemoResource {
  return [
    'subscriptions',
    name,
    (client) => client.subscriptions.put(name, { filter, ttlMs: 300_000 }),
  ];
}

/** A demo schedule. Its messages expire, because --keep leaves it running without a consumer. */
function schedule(name: string, queue: string, everyMs: number): DemoResource {
  const message = { payload: { report: 'sales' }, ttlMs: 300_000 };
  return [
    'schedules',
    name,
    ({ schedules }) => schedules.create(name, { queue, everyMs, message }),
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

/** A resource that this demo has created. Its date tells it from a later one of the same name. */
interface CreatedResource {
  readonly resource: DemoResource;
  readonly createdAt: string;
}

const nouns = { queues: 'queue', topics: 'topic', subscriptions: 'sub', schedules: 'schedule' };

function findResource(client: Chasqui, [kind, name]: DemoResource, call: CallOptions) {
  const asked =
    kind === 'schedules' ? client.schedules.get(name, call) : client[kind].info(name, call);
  return asked.catch((error: unknown) =>
    isMissingResource(error) ? undefined : Promise.reject(error),
  );
}

/** Throws if one of the demo's names is taken. The demo would consume that queue's messages. */
async function requireFreeNames(client: Chasqui, call: CallOptions): Promise<void> {
  const removals: string[] = [];
  for (const resource of resources.toReversed()) {
    const [kind, name] = resource;
    const found = await findResource(client, resource, call);
    if (found && 'foreign' in found && found.foreign) {
      const detail = `The demo needs ${name}, which belongs to ${found.owner}. Ask ${found.owner} to stop the demo, or to delete what it has left.`;
      throw new ChasquiError('forbidden', { detail });
    }
    if (found) {
      removals.push(`chasqui ${nouns[kind]} rm ${name}`);
    }
  }
  if (removals.length > 0) {
    const detail = `The demo uses only what it creates, and some of its names are taken. Stop any other demo, or delete what you no longer need: ${removals.join('; ')}`;
    throw new ChasquiError('invalid_request', { detail });
  }
}

/** Creates all resources of the demo, or none. */
export async function createDemoResources(
  client: Chasqui,
  call: CallOptions,
): Promise<readonly CreatedResource[]> {
  await requireFreeNames(client, call);

  const created: CreatedResource[] = [];
  try {
    for (const resource of resources) {
      call.signal?.throwIfAborted();
      // A call that has started must finish, so that its resource is known.
      const { createdAt } = await resource[2](client);
      created.push({ resource, createdAt });
    }
  } catch (error) {
    await removeDemoResources(client, created, {}).catch(() => {});
    throw error;
  }
  return created;
}

/** Removes the resources that still exist, in reverse order: subscriptions before their topics. */
export async function removeDemoResources(
  client: Chasqui,
  created: readonly CreatedResource[],
  call: CallOptions,
): Promise<void> {
  for (const { resource, createdAt } of created.toReversed()) {
    const [kind, name] = resource;
    if ((await findResource(client, resource, call))?.createdAt === createdAt) {
      await client[kind]
        .remove(name, call)
        .catch((error: unknown) => isMissingResource(error) || Promise.reject(error));
    }
  }
}

export function isMissingResource(error: unknown): boolean {
  return (['queue', 'topic', 'subscription', 'schedule'] as const).some((kind) =>
    hasErrorCode(error, `${kind}_not_found`),
  );
}
