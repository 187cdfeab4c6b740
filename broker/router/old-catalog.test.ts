import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IEntry } from '../../proto/log/protobuf-types.ts';
import type { CatalogState } from '../core/catalog/catalog-state.ts';
import { NamedRecords } from '../core/catalog/record-collections.ts';
import { type RuntimeRig, withRuntime } from '../runtime/test/with-runtime.ts';
import { refusalOf } from '../test/rig/refusal-of.ts';
import type { MessageToSend, Receipt } from './messages/message-types.ts';
import { NodeRouter } from './node-router.ts';
import { override } from './test/override.ts';

const ann = { user: 'ann', admin: false };
const bob = { user: 'bob', admin: false };
const forever = new AbortController().signal;
const start = { from: { offset: 0 }, order: 'oldest', filter: undefined, limit: 10 } as const;

/** A frozen copy of the catalog. */
function copyOf(catalog: CatalogState): CatalogState {
  const copied = <R extends { readonly name: string }>(records: NamedRecords<R>) => {
    const copy = new NamedRecords<R>();
    for (const record of records.values()) {
      copy.set(record);
    }
    return copy;
  };
  const queues = copied(catalog.queues);
  const subscriptions = copied(catalog.subscriptions);
  const topics = copied(catalog.topics);
  const groupById = (id: number) =>
    [...queues.values(), ...subscriptions.values()].find((group) => group.id === id);
  const topicById = (id: number) => [...topics.values()].find((topic) => topic.id === id);
  const { quotaIndex, settings, deletedTopics } = catalog;
  return {
    queues,
    subscriptions,
    topics,
    groupById,
    topicById,
    quotaIndex,
    settings,
    deletedTopics,
  } as unknown as CatalogState;
}

/** A second router on the same partitions. Its catalog stays frozen until it catches up. */
function secondNode({ runtime }: RuntimeRig) {
  const log = { state: copyOf(runtime.catalog.log.state) };
  const catchUp = async () => {
    log.state = runtime.catalog.log.state;
  };
  const append = (entry: IEntry) => runtime.catalogClient.append(entry).finally(catchUp);
  return new NodeRouter(
    override(runtime, { catalog: { log }, catalogClient: { catchUp, append } }),
    'memory',
  );
}

async function send(
  { router }: RuntimeRig,
  to: Pick<MessageToSend, 'queue' | 'topic'>,
  ...texts: string[]
) {
  const more = { contentType: 'text/plain', headers: [], dueAt: 0, sequence: undefined };
  const messages = texts.map((text) => ({ ...to, payload: Buffer.from(text), key: text, ...more }));
  const results = await router.send(ann, messages, {});
  assert.not(results.some((result) => 'error' in result));
  return results as Receipt[];
}

const news = { queue: '', topic: { name: 'news', path: '' } };
const textsOf = ({ items }: { readonly items: readonly { readonly payload: Uint8Array }[] }) =>
  items.map(({ payload }) => Buffer.from(payload).toString()).sort();

/**
 * Deletes the topic `news` and creates it again with three partitions. The second node knows only
 * the old one.
 */
function withRenewedTopic(
  use: (rig: RuntimeRig, second: NodeRouter) => Promise<void>,
): Promise<void> {
  return withRuntime(async (rig) => {
    const { topics } = rig.router;
    await topics.create(ann, 'news', {});
    await send(rig, news, 'old');
    const second = secondNode(rig);
    await topics.delete(ann, 'news');
    await topics.create(bob, 'news', { partitions: 3 });
    await send(rig, news, 'a', 'b', 'c', 'd', 'e');
    await use(rig, second);
  });
}

test('a node with an old catalog reads the current topic', async () => {
  const all = ['a', 'b', 'c', 'd', 'e'];
  await withRenewedTopic(async (_, second) =>
    assert.equal(textsOf(await second.topics.read(ann, 'news', start)), all),
  );
  await withRenewedTopic(async (_, second) => {
    assert.equal(
      textsOf(await second.topics.read(ann, 'news', { ...start, order: 'newest' })),
      all,
    );
  });
  await withRenewedTopic(async ({ router }, second) => {
    const { items, cursor } = await router.topics.read(ann, 'news', { ...start, limit: 4 });
    const rest = await second.topics.read(ann, 'news', { ...start, cursor: cursor! });
    assert.equal(
      [...textsOf({ items }), ...textsOf(rest)].sort(),
      all,
      'a page that another node began',
    );
  });
});

test('a node with an old catalog purges the current topic, and checks the current owner', async () => {
  await withRenewedTopic(async ({ router }, second) => {
    assert.equal(await second.topics.purge(bob, 'news'), { dropped: 5 });
    assert.equal(textsOf(await router.topics.read(ann, 'news', start)), []);
  });
  await withRenewedTopic(async (_, second) =>
    assert.is(await refusalOf(second.topics.purge(ann, 'news')), 'forbidden'),
  );
});

test('a topic that was removed is not found by a node with an old catalog', () => {
  const calls: ((second: NodeRouter) => Promise<unknown>)[] = [
    ({ topics }) => topics.read(ann, 'news', start),
    ({ topics }) => topics.read(ann, 'news', { ...start, order: 'newest' }),
    ({ topics }) => topics.read(ann, 'news', { ...start, from: { offset: 7 } }),
    ({ topics }) => topics.purge(ann, 'news'),
    ({ topics }) => topics.get(ann, 'news'),
  ];
  return withRuntime(async (rig) => {
    for (const call of calls) {
      await rig.router.topics.create(ann, 'news', { partitions: 2 });
      const second = secondNode(rig);
      await rig.router.topics.delete(ann, 'news');
      assert.is(await refusalOf(call(second)), 'topic_not_found', String(call));
    }
  });
});

test('a topic that is being created is not reported missing, and its ready partitions can be read and purged', () =>
  withRuntime(async (rig) => {
    const { topics } = rig.router;
    const { definitions, queueRunners } = rig.runtime;
    const options = { retentionMs: 60_000, retentionBytes: 1e6, ttlMs: 0 };
    const topicDefined = { name: 'news', owner: 'ann', createdAt: 1, partitions: 3, options };
    const offset = await rig.runtime.catalogClient.append({ topicDefined });
    assert.is(await refusalOf(topics.read(ann, 'news', start)), 'partition_unavailable');
    assert.is(
      await refusalOf(topics.read(ann, 'news', { ...start, order: 'newest' })),
      'partition_unavailable',
    );
    assert.is(await refusalOf(topics.purge(ann, 'news')), 'partition_unavailable');
    assert.is((await topics.get(ann, 'news')).pending, true);
    await definitions.applyCatalog([...queueRunners][1]!, offset);
    assert.equal(await topics.read(ann, 'news', start), {
      items: [],
      looked: undefined,
      cursor: undefined,
    });
    assert.equal(await topics.purge(ann, 'news'), { dropped: 0 });
  }));

/**
 * Deletes the queue `orders` and the subscription `all` and creates them again. The second node
 * knows only the old ones.
 */
function withRenewedGroups(
  use: (
    rig: RuntimeRig,
    second: NodeRouter,
    ids: Record<'orders' | 'all', string>,
  ) => Promise<void>,
): Promise<void> {
  return withRuntime(async (rig) => {
    const { router } = rig;
    const make = async (partitions: number) => {
      await router.createQueue(ann, 'orders', { maxAttempts: 9 });
      await router.topics.create(ann, 'news', { partitions });
      await router.subscriptions.put(ann, 'all', { filter: 'news/#' }, { maxAttempts: 9 });
    };
    await make(1);
    const second = secondNode(rig);
    await router.subscriptions.delete(ann, 'all');
    await router.topics.delete(ann, 'news');
    await router.deleteQueue(ann, 'orders', { ifEmpty: false });
    await make(3);
    const [one] = await send(rig, { queue: 'orders' }, 'a');
    const [other] = (await send(rig, news, 'a', 'b', 'c')).filter(
      ({ partition }) => partition !== one!.partition,
    );
    await use(rig, second, { orders: one!.id, all: other!.id });
  });
}

test('calls through a node with an old catalog reach the current group', async () => {
  const ready = { state: 'ready', limit: 10 } as const;
  const begin = { offsets: { 1: 0, 2: 0, 3: 0 } };
  const calls: [
    string,
    (second: NodeRouter, ids: Record<'orders' | 'all', string>) => Promise<unknown>,
    unknown,
  ][] = [
    ['browse', async ({ queues }) => textsOf(await queues.browse(ann, 'orders', ready)), ['a']],
    [
      'browse all',
      async ({ subscriptions }) => textsOf(await subscriptions.browse(ann, 'all', ready)),
      ['a', 'b', 'c'],
    ],
    ['purge', ({ queues }) => queues.purge(ann, 'orders', 'all'), { dropped: 1 }],
    ['purge all', ({ subscriptions }) => subscriptions.purge(ann, 'all', 'all'), { dropped: 3 }],
    ['redrive', ({ queues }) => queues.redrive(ann, 'orders', undefined), { redriven: 0 }],
    ['delete', ({ queues }, { orders }) => queues.deleteMessage(ann, 'orders', orders), undefined],
    [
      'delete all',
      ({ subscriptions }, { all }) => subscriptions.deleteMessage(ann, 'all', all),
      undefined,
    ],
    ['consumers', ({ subscriptions }) => subscriptions.consumers(ann, 'all'), []],
    [
      'seek',
      ({ subscriptions }) => subscriptions.seek(ann, 'all', 'latest'),
      { dropped: 3, again: 0, seeking: false },
    ],
    [
      'seek back',
      ({ subscriptions }) => subscriptions.seek(ann, 'all', begin),
      { dropped: 0, again: 0, seeking: false },
    ],
  ];
  for (const [what, call, expected] of calls) {
    await withRenewedGroups(async (_, second, ids) =>
      assert.equal(await call(second, ids), expected, what),
    );
  }
});

test('a node with an old catalog shows the current group of a name', () =>
  withRenewedGroups(async (rig) => {
    const { router } = rig;
    const old = secondNode(rig);
    const before = [
      await router.getQueue(ann, 'orders'),
      await router.subscriptions.get(ann, 'all'),
    ];
    await router.deleteQueue(ann, 'orders', { ifEmpty: false });
    assert.is(await refusalOf(old.getQueue(ann, 'orders')), 'queue_not_found');
    const older = secondNode(rig);
    await router.subscriptions.delete(ann, 'all');
    await router.subscriptions.put(ann, 'all', { filter: 'news/a' }, {});
    const view = await older.subscriptions.get(ann, 'all');
    assert.not.equal(view.id, before[1]!.id);
    assert.equal([view.filter, view.pending], ['news/a', false]);
  }));

test('pausing through a node with an old catalog undoes no other change', () =>
  withRenewedGroups(async (rig) => {
    const { router } = rig;
    const second = secondNode(rig);
    await router.updateQueue(ann, 'orders', { maxAttempts: 5 });
    await second.queues.pause(ann, 'orders', true);
    const { options, paused } = await router.getQueue(ann, 'orders');
    assert.equal([options.maxAttempts, paused], [5, true]);
  }));

test('a feed opened at a node with an old catalog shows the current queue', () =>
  withRenewedGroups(async (rig, second) => {
    const query = { queue: 'orders', waitMs: 0 };
    const { cursor } = await second.feed(ann, { ...query, cursor: undefined }, forever);
    await send(rig, { queue: 'orders' }, 'b');
    const { messages } = await second.feed(ann, { ...query, cursor }, forever);
    assert.equal(textsOf({ items: messages }), ['b']);
  }));

test.run();
