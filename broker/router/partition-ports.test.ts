import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PartitionQuery } from '../runtime/queries/partition-query-types.ts';
import { withRuntime } from '../runtime/test/with-runtime.ts';
import { copyOf } from '../test/rig/copy-of.ts';
import { PartitionPort } from './partition-ports.ts';

const ann = { user: 'ann', admin: false };

test('every partition query returns plain data that can be sent to another node', () =>
  withRuntime(async ({ router, runtime }) => {
    const { id: topic, partitions } = await router.topics.create(ann, 'news', { partitions: 1 });
    const { view } = await router.subscriptions.put(ann, 'all', { filter: 'news/#' }, {});
    const more = {
      contentType: 'text/plain',
      headers: [{ name: 'a', value: 'b' }],
      key: 'k',
      dueAt: 0,
    };
    const message = {
      queue: '',
      payload: Buffer.from('x'),
      ...more,
      topic: { name: 'news', path: 'of/today' },
    };
    const [receipt] = await router.send(ann, [{ ...message, sequence: undefined }], {});
    const offset = 'offset' in receipt! ? receipt.offset : Number.NaN;
    const group = view.id;
    const port = new PartitionPort(partitions[0]!, runtime);
    const forever = new AbortController().signal;
    const receive = { max: 1, waitMs: 0, leaseMs: undefined, consumer: 'c' };
    assert.is((await router.subscriptions.receive(ann, 'all', receive, forever)).length, 1);
    const ranking = {
      by: 'rate',
      order: 'asc',
      shownTo: ann,
      owner: undefined,
      prefix: '',
      match: undefined,
    } as const;
    const wish = { topic, since: 0, filter: 'news/of/+' };
    const until = { rows: 5, looks: 5, bytes: 5_000 };
    const queries: readonly PartitionQuery[] = [
      { type: 'groups', ids: [group, 999] },
      { type: 'topics', ids: [topic] },
      { type: 'ranking', ...ranking, from: { value: 1, name: 'b' }, before: 5, after: 5 },
      { type: 'measure', group, by: 'ready' },
      { type: 'totals' },
      { type: 'consumers', group },
      { type: 'oldest', ids: [group] },
      { type: 'browse', group, state: 'leased', from: 0, until, search: 'x' },
      { type: 'status', offset, history: true },
      { type: 'locate', group, offset },
      { type: 'topicPage', ...wish, from: 0, until },
      { type: 'newest', ...wish, limit: 5 },
    ];
    // Both results are copied, because a copy turns the `Buffer` of a cached entry into plain
    // bytes.
    const resultOf = async (query: PartitionQuery) => copyOf(await port.query(query));
    for (const query of queries) {
      assert.equal(await resultOf(query), await resultOf(query), query.type);
    }
  }));

test.run();
