import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { type Chasqui, connect } from '../../../../tui/client/client.ts';
import { rejection } from '../../../../tui/client/test/rejection.ts';
import type { MemoryBudget } from '../../../core/memory/memory-budget.ts';
import type { Call } from '../../../test/rig/http/call-app.ts';
import { type Follower, followEvents } from '../../../test/rig/http/follow-events.ts';
import { type BrokerEdge, withBrokerEdge } from '../../../test/rig/http/with-broker-edge.ts';
import { refusalOf } from '../../../test/rig/refusal-of.ts';
import { waitUntil } from '../../../test/rig/wait-until.ts';

interface Shop extends BrokerEdge {
  /** The owner of the private topic `shop`. */
  readonly ann: Call;
  /** The client of the application's server, with a token of the user `app`. */
  readonly server: Chasqui;
  /** A client without a token. */
  readonly page: Chasqui;
  ticketOf(visitor: number): Promise<string>;
  view(visitor: number, lastEventId?: string): Promise<Follower>;
  publish(visitor: number, payload: unknown): Promise<unknown>;
  revokeToken(): Promise<unknown>;
}

const withShop = (body: (shop: Shop) => Promise<void>) =>
  withBrokerEdge(async (edge) => {
    const ann = await edge.as('ann');
    const app = await edge.as('app');
    const rights = ['watch', 'publish'];
    await ann('POST', '/v1/topics', { json: { name: 'shop', private: true } });
    await ann('PUT', '/v1/grants/app/shop', { json: { rights } });
    const json = { name: 'server', pattern: 'shop', rights };
    const { id, token } = (await app('POST', '/v1/tokens', { json })).body;

    const nodes = await edge.app.listen({ host: '127.0.0.1', port: 0 });
    await using server = await connect({ nodes, token, transport: 'rest' });
    await using page = await connect({ nodes });
    const ticketOf = async (n: number) => (await server.feedTicket({ filter: `shop/${n}` })).ticket;
    await body({
      ...edge,
      ann,
      server,
      page,
      ticketOf,
      view: async (n, cursor = '') =>
        followEvents(
          `${nodes}/v1/feed?filter=shop/${n}&ticket=${await ticketOf(n)}&cursor=${cursor}`,
          {},
        ),
      publish: (n, payload) => server.topic('shop').publish(`${n}`, { payload }),
      revokeToken: () => app('DELETE', `/v1/tokens/${id}`),
    });
  });

/** Fills a budget in the name of other users, until `app` has capacity for only these bytes. */
const leaveCapacity = (budget: MemoryBudget, bytes: number) =>
  budget.add('others', Math.floor((budget.roomOf('app') - bytes) / 0.75));

const twentyCallsBytes = 20 * 16_000;

test("a visitor's ticket opens no other address, even with that address's cursor", () =>
  withShop(async ({ call, ticketOf, publish }) => {
    const poll = async (query: string) => (await call('GET', `/v1/feed?${query}`)).body;
    const ticket = await ticketOf(1);
    const { cursor } = await poll(`filter=shop/2&ticket=${await ticketOf(2)}`);
    await publish(2, 'secret');

    const codeOf = async (feed: string) =>
      (await poll(`${feed}&ticket=${ticket}&cursor=${cursor}`)).code;
    assert.is(await codeOf('filter=shop/1'), 'invalid_cursor');
    for (const feed of [
      'filter=shop/2',
      'filter=shop/*',
      'topic=shop',
      'filter=shop/1&filter=shop/2',
    ]) {
      assert.is(await codeOf(feed), 'invalid_token', feed);
    }
  }));

test('a ticket creates no ticket or token, and neither does its token create a token', () =>
  withShop(async ({ call, server, ticketOf }) => {
    const ticket = await ticketOf(1);
    for (const path of ['/v1/feed/tickets', '/v1/tokens']) {
      assert.is((await call('POST', `${path}?filter=shop/1&ticket=${ticket}`)).status, 401);
      assert.is((await call('POST', path, { token: ticket })).status, 401);
    }
    const creating = server.tokens.create({ name: 'x', pattern: 'shop', rights: ['watch'] });
    assert.is((await rejection(creating)).code, 'forbidden');
  }));

test("a poll with a ticket ends with its parent's permission, and with its parent", () =>
  withShop(async ({ ann, page, ticketOf, revokeToken }) => {
    const ticket = await ticketOf(1);
    const refusal = () => rejection(page.feed('shop/1', { ticket: () => ticket }).next());
    await ann('DELETE', '/v1/grants/app/shop');
    assert.is((await refusal()).code, 'forbidden');
    await revokeToken();
    assert.is((await refusal()).code, 'invalid_token');
  }));

test("the SDK's feed renews an expired ticket, and misses no message", () =>
  withShop(async ({ page, ticketOf, publish, clock }) => {
    let tickets = 0;
    const feed = page.feed('shop/1', {
      ticket: () => {
        tickets += 1;
        return ticketOf(1);
      },
      onOpen: () => void publish(1, 'first'),
    });
    assert.is((await feed.next()).value?.json(), 'first');

    clock.setBy = limits.feedTicketMs;
    await publish(1, 'second');
    assert.equal([(await feed.next()).value?.json(), tickets], ['second', 2]);
  }));

test('the SDK throws the refusal of a new feed, and the node names the full budget', () =>
  withShop(async ({ server, ticketOf, runtime, clock }) => {
    await ticketOf(1);
    leaveCapacity(runtime.memory.openFeeds, 0);
    const { code, message } = await rejection(server.feed('shop/2').next());
    assert.is(code, 'limit_reached');
    assert.match(message, /"openFeeds".*Close some feeds.*larger heap/);

    clock.tick(2_000);
    assert.equal(runtime.memory.usedUp, ['openFeeds']);
  }));

test("one visitor's streams leave capacity for the other visitors, and a closed one frees its slot", () =>
  withShop(async ({ view, runtime }) => {
    leaveCapacity(runtime.memory.connections, twentyCallsBytes);
    const streams: Follower[] = [];
    while (streams.length < 10) {
      streams.push(await view(1));
    }
    assert.is(await refusalOf(view(1)), 'limit_reached');
    await view(2);

    streams[0]!.vanish();
    await waitUntil('the slot is free', () => view(1).catch(() => false));
  }));

test('new viewers do not take the slot of a viewer that reconnects', () =>
  withShop(async ({ view, publish, runtime }) => {
    const { connections } = runtime.memory;
    leaveCapacity(connections, twentyCallsBytes);
    const first = await view(0);
    const [position] = await first.until(1);
    first.vanish();
    await waitUntil('the stream has closed', () => connections.of('app') === 0);

    for (let n = 1; n < 20; n++) {
      await view(n);
    }
    assert.is(await refusalOf(view(20)), 'limit_reached');

    await publish(0, 7);
    const again = await view(0, position!.id);
    assert.is((await again.until(2))[1]!.data.payload, 7);
  }));

test.run();
