import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { BrowseState } from '../../runtime/queries/partition-query-types.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';

const ann = { user: 'ann', admin: false };
const more = { contentType: 'text/plain', headers: [], key: '', dueAt: 0, sequence: undefined };

async function sendMany(
  { router }: RuntimeRig,
  count: number,
  text: (index: number) => string,
): Promise<void> {
  await router.createQueue(ann, 'orders', { maxAttempts: 1 });
  const batchSize = text(0).length > 10_000 ? 8 : 500;
  for (let sent = 0; sent < count; sent += batchSize) {
    const batch = Array.from({ length: Math.min(batchSize, count - sent) }, (_, index) =>
      text(sent + index),
    );
    const results = await router.send(
      ann,
      batch.map((each) => ({ ...more, queue: 'orders', payload: Buffer.from(each) })),
      {},
    );
    assert.ok(results.every((result) => 'offset' in result));
  }
}

interface Found {
  readonly texts: readonly string[];
  /** The number of messages that each call scanned. */
  readonly looked: readonly number[];
}

async function searchAll(
  { router }: RuntimeRig,
  search: string,
  state: BrowseState = 'ready',
  limit = 100,
): Promise<Found> {
  const texts: string[] = [];
  const looked: number[] = [];
  let cursor: string | undefined;
  do {
    const query = { state, search, limit, ...(cursor === undefined ? {} : { cursor }) };
    const page = await router.queues.browse(ann, 'orders', query);
    texts.push(...page.items.map(({ payload }) => Buffer.from(payload).toString()));
    looked.push(page.looked!);
    cursor = page.cursor;
  } while (cursor !== undefined);
  return { texts, looked };
}

test('a search scans a bounded number of messages per call and continues from its cursor', () =>
  withRuntime(async (rig) => {
    await sendMany(rig, 25_000, (index) =>
      index % 12_499 === 0 ? `needle ${index}` : `straw ${index}`,
    );
    const { texts, looked } = await searchAll(rig, 'needle');
    assert.equal(texts, ['needle 0', 'needle 12499', 'needle 24998']);
    assert.equal(looked, [10_000, 10_000, 5_000]);
    assert.equal((await searchAll(rig, 'gold')).texts, []);
  }));

test('a page that is full ends behind its last message, so the next one misses and repeats nothing', () =>
  withRuntime(async (rig) => {
    await sendMany(rig, 1_200, (index) => `${index % 3 === 0 ? 'fizz' : 'plain'} ${index}`);
    const wanted = Array.from({ length: 400 }, (_, index) => `fizz ${3 * index}`);
    for (const limit of [1, 7, 100]) {
      const { texts, looked } = await searchAll(rig, 'fizz', 'ready', limit);
      assert.equal(texts, wanted, `pages of ${limit}`);
      assert.is(
        looked.reduce((sum, count) => sum + count, 0),
        1_200,
        `pages of ${limit}`,
      );
    }
  }));

test('a search page is also bounded by the bytes that it scans', () =>
  withRuntime(async (rig) => {
    await sendMany(rig, 24, (index) => `${'x'.repeat(1_000_000)} ${index}`);
    const { texts, looked } = await searchAll(rig, '"x 17"');
    assert.is(texts.length, 1);
    assert.ok(looked.length >= 3, `${looked}`);
  }));

test('dead letters are found by their reason, whether rejected together or singly', () =>
  withRuntime(async (rig) => {
    await sendMany(rig, 6, (index) => `order ${index}`);
    const { router } = rig;
    const request = { max: 6, waitMs: 0, leaseMs: undefined, consumer: 'c' };
    const leases = (
      await router.queues.receive(ann, 'orders', request, new AbortController().signal)
    ).map(({ lease }) => lease);
    const none = { ack: [], nack: [], reject: [], extend: [], release: [] };
    const rejected = leases
      .slice(0, 4)
      .map((lease, index) => ({ lease, reason: index % 2 ? 'no stock' : 'card declined' }));
    await router.queues.settle(ann, 'orders', { ...none, reject: rejected });
    await router.queues.settle(ann, 'orders', {
      ...none,
      nack: [{ lease: leases[4]!, delayMs: 0, error: 'no stock either' }],
    });
    assert.equal((await searchAll(rig, '"no stock"', 'dead')).texts, [
      'order 1',
      'order 3',
      'order 4',
    ]);
    assert.equal((await searchAll(rig, '!stock', 'dead')).texts, ['order 0', 'order 2']);
    assert.equal((await searchAll(rig, 'order', 'leased')).texts, ['order 5']);
  }));

test('a topic is searched as a queue is, from the first message that it keeps', () =>
  withRuntime(async ({ router }) => {
    await router.topics.create(ann, 'news', { partitions: 2 });
    const messages = Array.from({ length: 300 }, (_, index) => ({
      ...more,
      queue: '',
      payload: Buffer.from(`n ${index}`),
      key: `k-${index % 10}`,
      topic: { name: 'news', path: index % 2 ? 'eu' : 'us' },
    }));
    await router.send(ann, messages, {});
    const query = { from: { offset: 0 }, order: 'oldest', filter: undefined, limit: 100 } as const;
    const { items, looked, cursor } = await router.topics.read(ann, 'news', {
      ...query,
      search: 'key:k-3 address:news/eu',
    });
    assert.equal([items.length, looked, cursor], [30, 300, undefined]);
    assert.is(
      await refusalOf(router.topics.read(ann, 'news', { ...query, search: 'x:y' })),
      'invalid_search',
    );
  }));

test('an invalid search is refused even on an empty queue', () =>
  withRuntime(async ({ router }) => {
    await router.createQueue(ann, 'orders', {});
    const browsing = router.queues.browse(ann, 'orders', {
      state: 'leased',
      search: 'colour:red',
      limit: 1,
    });
    assert.is(await refusalOf(browsing), 'invalid_search');
  }));

test.run();
