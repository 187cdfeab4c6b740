import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withBrokerEdge } from '../../test/rig/http/with-broker-edge.ts';

const search = 'json.customer:geheim';
const messages = [{ payload: { customer: 'geheim' } }, { payload: { customer: 'other' } }];

test('postponing and deleting leave events and audit lines, and only readers see the search', () =>
  withBrokerEdge(async ({ as, audited }) => {
    const alice = await as('alice');
    const admin = await as('admin');
    await alice('POST', '/v1/queues', { json: { name: 'orders' } });
    await alice('POST', '/v1/queues/orders/messages', { json: { messages } });
    const { ids, newestAt } = (await alice('GET', `/v1/queues/orders/matches?search=${search}`))
      .body;
    const deletion = { json: { search, state: 'ready', ids, newestAt } };
    assert.equal((await alice('POST', '/v1/queues/orders/delete-matches', deletion)).body, {
      deleted: 1,
    });
    assert.is(
      (await alice('POST', '/v1/queues/orders/postpone', { json: { search } })).body.rule.search,
      search,
    );

    const { token } = (
      await alice('POST', '/v1/tokens', { json: { name: 'ci', pattern: '*', rights: ['admin'] } })
    ).body;
    const seen = [];
    for (const path of ['', '/why', '/postponement']) {
      seen.push(await alice('GET', `/v1/queues/orders${path}`, { token }));
    }
    assert.equal([seen[0]!.body.postponeRule.by, seen[2]!.status], ['alice', 403]);
    assert.match(JSON.stringify(seen[1]!.body), 'alice set this rule');
    assert.match(JSON.stringify((await alice('GET', '/v1/queues/orders/why')).body), search);

    await alice('POST', '/v1/queues/orders/retry-postponed');
    const { events } = (await admin('GET', '/v1/cluster/events')).body;
    const codes = events.map(({ code }: { code: string }) => code);
    assert.equal(codes.slice(-3), ['matches_deleted', 'postponed', 'postponed_retried']);
    assert.match(
      JSON.stringify(audited),
      /deleteQueueMatches.*postponeQueueMatches.*retryPostponedOfQueue/,
    );
    assert.not.match(JSON.stringify([events, audited, seen.map(({ body }) => body)]), 'geheim');
  }));

test('a deletion takes no message of another queue, none that is newer than its count, and no empty search', () =>
  withBrokerEdge(async ({ as }) => {
    const alice = await as('alice');
    await alice('POST', '/v1/topics', { json: { name: 'news', partitions: 1 } });
    await alice('PUT', '/v1/subscriptions/mine', { json: { filter: 'news/mine' } });
    const ids = [];
    for (const path of ['mine', 'other', 'mine']) {
      const { body } = await alice('POST', '/v1/messages', {
        json: { messages: [{ ...messages[0], topic: 'news', path }] },
      });
      ids.push(body.results[0].id);
    }
    const remove = async (json: object) =>
      (await alice('POST', '/v1/subscriptions/mine/delete-matches', { json })).body;
    const request = { search, state: 'ready', ids, newestAt: '2999-01-01T00:00:00Z' };
    assert.is((await remove({ ...request, search: ' ' })).code, 'invalid_search');
    assert.equal(await remove({ ...request, newestAt: '1970-01-01T00:00:00Z' }), { deleted: 0 });
    assert.equal(await remove(request), { deleted: 2 });
  }));

test('no search of a rule may ask for an error or a consumer', () =>
  withBrokerEdge(async ({ as }) => {
    const alice = await as('alice');
    await alice('POST', '/v1/queues', { json: { name: 'orders' } });
    const postpone = async (json: object) =>
      (await alice('POST', '/v1/queues/orders/postpone', { json })).body;

    for (const term of ['error:429', '!ERROR:429', 'consumer:web-1']) {
      for (const json of [{ search: `a ${term}` }, { search, or: ['a', term] }]) {
        const { code, detail } = await postpone(json);
        assert.is(code, 'invalid_search');
        assert.match(detail, `Cannot postpone by ${term}`);
      }
    }
    assert.ok((await postpone({ search: 'json.error:429 "error:429" attempts:>0' })).rule);
  }));

test('the rate and the limit of a subscription are divided among the partitions that have matches', () =>
  withBrokerEdge(async ({ as }) => {
    const alice = await as('alice');
    await alice('POST', '/v1/topics', { json: { name: 'news', partitions: 3 } });
    await alice('PUT', '/v1/subscriptions/all', { json: { filter: 'news/#' } });
    const publish = async (payload: object, paths: readonly string[]) => {
      const json = { messages: paths.map((path) => ({ topic: 'news', path, payload })) };
      const { results } = (await alice('POST', '/v1/messages', { json })).body;
      return new Set(results.map(({ id }: { id: string }) => id.split('-')[0])).size;
    };
    const limitOf = async (maxLeased: number) => {
      const json = { search, maxLeased };
      return (await alice('POST', '/v1/subscriptions/all/postpone', { json })).body.rule.maxLeased;
    };
    const manyPaths = Array.from({ length: 40 }, (_, n) => `p${n}`);

    assert.is(await publish({ customer: 'other' }, manyPaths), 3);
    assert.is(await limitOf(1), 3, 'without a match, all partitions share the limit');

    await publish({ customer: 'geheim' }, ['p1', 'p1', 'p1', 'p1']);
    assert.is(await limitOf(2), 2);
    const received = async (): Promise<number> => {
      const json = { max: 100 };
      const { messages } = (await alice('POST', '/v1/subscriptions/all/receive', { json })).body;
      return messages.length === 0 ? 0 : messages.length + (await received());
    };
    assert.is(await received(), 40 + 2);

    await publish({ customer: 'geheim' }, manyPaths);
    assert.equal([await limitOf(2), await limitOf(7)], [3, 6]);
  }));

test.run();
