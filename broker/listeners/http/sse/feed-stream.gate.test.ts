import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import type { Call } from '../../../test/rig/http/call-app.ts';
import { type Follower, followEvents } from '../../../test/rig/http/follow-events.ts';
import { type BrokerEdge, withBrokerEdge } from '../../../test/rig/http/with-broker-edge.ts';
import { waitUntil } from '../../../test/rig/wait-until.ts';

interface Rig extends BrokerEdge {
  /** The owner of the private queue `q`. */
  readonly ann: Call;
  /** A user with the permission `watch` to `q`. */
  readonly bob: Call;
  send(...payloads: unknown[]): Promise<unknown>;
  ticketOf(caller: Call): Promise<string>;
  /** Opens the stream of `q` with a new ticket of the caller, and waits for its first event. */
  view(
    caller: Call,
    options?: { readonly lastEventId?: string; readonly query?: string },
  ): Promise<Follower>;
}

const withFeed = (body: (rig: Rig) => Promise<void>) =>
  withBrokerEdge(async (edge) => {
    const ann = await edge.as('ann');
    const bob = await edge.as('bob');
    await ann('POST', '/v1/queues', { json: { name: 'q', private: true } });
    await ann('PUT', '/v1/grants/bob/q', { json: { rights: ['watch'] } });
    const url = await edge.app.listen({ host: '127.0.0.1', port: 0 });
    const send: Rig['send'] = (...payloads) =>
      ann('POST', '/v1/queues/q/messages', {
        json: { messages: payloads.map((payload) => ({ payload })) },
      });
    const ticketOf = async (call: Call) =>
      (await call('POST', '/v1/feed/tickets', { json: { queue: 'q' } })).body.ticket;
    const view: Rig['view'] = async (caller, { query = '', ...options } = {}) => {
      const viewer = await followEvents(
        `${url}/v1/feed?queue=q&ticket=${await ticketOf(caller)}${query}`,
        options,
      );
      await viewer.until(1);
      return viewer;
    };
    await body({ ...edge, ann, bob, send, ticketOf, view });
  });

/** The events as the tests compare them: the payload of a message, or the name of another event. */
const shown = ({ events }: Follower): unknown[] =>
  events.map(({ event, data }) => (event === 'message' ? data.payload : event));

async function endOf(viewer: Follower): Promise<string> {
  await waitUntil('the stream has ended', () => viewer.hasEnded);
  return viewer.events.at(-1)!.data.code;
}

const asStream = { headers: { accept: 'text/event-stream' } };

test('every viewer gets every message, and consumers lose none', () =>
  withFeed(async ({ ann, bob, send, view }) => {
    const viewers = [await view(bob), await view(bob), await view(ann)];
    await send(1, 2);
    await ann('POST', '/v1/queues/q/messages', { raw: '{"messages":[{"payload":[3,\r\n\n4]}]}' });
    for (const viewer of viewers) {
      await viewer.until(4);
      assert.equal(shown(viewer), ['position', 1, 2, [3, 4]]);
    }
    assert.is((await ann('GET', '/v1/queues/q')).body.counts.ready, 3);
  }));

test('a stream resumes after any event, with no message lost or repeated', () =>
  withFeed(async ({ bob, send, view }) => {
    const first = await view(bob);
    await send(1, 2, 3);
    const ids = (await first.until(4)).map(({ id }) => id!);
    first.vanish();
    await send(4);
    for (const [seen, id] of ids.entries()) {
      // The header wins over the cursor, because EventSource reconnects with its first URL.
      for (const options of [
        { lastEventId: id, query: `&cursor=${ids[0]}` },
        { query: `&cursor=${id}` },
      ]) {
        const again = await view(bob, options);
        await again.until(5 - seen);
        assert.equal(shown(again), ['position', ...[1, 2, 3, 4].slice(seen)]);
      }
    }
  }));

test('an id whose page has changed repeats the page instead of skipping messages', () =>
  withFeed(async ({ bob, send, view }) => {
    const first = await view(bob);
    await send(1, 2, 3);
    const again = await view(bob, { lastEventId: `${(await first.until(4))[2]!.id}x` });
    await again.until(4);
    assert.equal(shown(again), ['position', 1, 2, 3]);
  }));

test('a viewer that fell behind learns how many messages it missed', () =>
  withFeed(async ({ bob, send, view }) => {
    const first = await view(bob);
    first.vanish();
    for (let n = 0; n < 6; n++) {
      await send(`${n}`.repeat(limits.feedBytesMax / 4 - 2));
    }
    const again = await view(bob, { lastEventId: first.events[0]!.id! });
    const [, gap, next] = await again.until(5);
    assert.equal([gap!.event, gap!.data, next!.data.payload[0]], ['gap', { dropped: 3 }, '3']);
  }));

test('a viewer is notified of a gap when its feed was forgotten, or its queue was deleted and created again', () =>
  withFeed(async ({ ann, send, view, runtime }) => {
    const first = await view(ann);
    await ann('DELETE', '/v1/queues/q');
    assert.is(await endOf(first), 'queue_not_found');
    await ann('POST', '/v1/queues', { json: { name: 'q' } });
    for (const isForgotten of [false, true]) {
      if (isForgotten) {
        runtime.feeds.closeAll();
      }
      const again = await view(ann, { lastEventId: first.events[0]!.id! });
      await send(1);
      await again.until(3);
      assert.equal(shown(again), ['position', 'gap', 1]);
      assert.equal(again.events[1]!.data, {});
    }
  }));

test('with waitMs a stream ends without an error after that time', () =>
  withFeed(async ({ bob, view, clock }) => {
    const viewer = await view(bob, { query: '&waitMs=2000' });
    clock.tick(2_000);
    await endOf(viewer);
    assert.equal(shown(viewer), ['position']);
  }));

test('a stream ends with its permission: before the next message, or at the next heartbeat', () =>
  withFeed(async ({ ann, bob, send, view, clock }) => {
    const idle = await view(bob);
    clock.tick(limits.streamHeartbeatMs);
    await waitUntil('a heartbeat has come', () => idle.comments === 1);
    await ann('DELETE', '/v1/grants/bob/q');
    clock.tick(limits.streamHeartbeatMs);
    assert.is(await endOf(idle), 'forbidden');
    await ann('PUT', '/v1/grants/bob/q', { json: { rights: ['watch'] } });
    const busy = await view(bob);
    await ann('DELETE', '/v1/grants/bob/q');
    await send('secret');
    assert.is(await endOf(busy), 'forbidden');
    assert.equal(shown(busy), ['position', 'end']);
  }));

test('a ticket and its stream end with the session, and a ticket ends with the permission', () =>
  withFeed(async ({ ann, bob, call, view, ticketOf }) => {
    const viewer = await view(ann);
    const ofAnn = await ticketOf(ann);
    const ofBob = await ticketOf(bob);
    await ann('DELETE', '/v1/grants/bob/q');
    await ann('DELETE', '/v1/sessions');
    assert.is(await endOf(viewer), 'invalid_token');
    assert.is(
      (await call('GET', `/v1/feed?queue=q&ticket=${ofAnn}`, asStream)).body.code,
      'invalid_token',
    );
    assert.is(
      (await call('GET', `/v1/feed?queue=q&ticket=${ofBob}`, asStream)).body.code,
      'forbidden',
    );
    assert.is(
      (await bob('POST', '/v1/feed/tickets', { json: { queue: 'q' } })).body.code,
      'forbidden',
    );
  }));

test('a ticket expires after a minute or with its token, and an open stream outlasts its ticket', () =>
  withFeed(async ({ bob, call, send, view, ticketOf, clock }) => {
    const codeOf = async (ticket: string) =>
      (await call('GET', `/v1/feed?queue=q&waitMs=0&ticket=${ticket}`, asStream)).body.code;
    const viewer = await view(bob);
    const early = await ticketOf(bob);
    clock.setBy = limits.feedTicketMs - 1;
    assert.is(await codeOf(early), undefined);
    clock.setBy += 1;
    assert.is(await codeOf(early), 'token_expired');
    await send(1);
    assert.is((await viewer.until(2))[1]!.data.payload, 1);
    clock.setBy = limits.accessTokenMs - 1_000;
    const late = await ticketOf(bob);
    clock.setBy = limits.accessTokenMs;
    assert.is(await codeOf(late), 'token_expired');
  }));

test('a ticket opens its feed and nothing else, and is never logged', () =>
  withFeed(async ({ ann, call, ticketOf, logged, audited }) => {
    await ann('POST', '/v1/queues', { json: { name: 'other' } });
    await ann('POST', '/v1/topics', { json: { name: 'q' } });
    const ticket = await ticketOf(ann);
    const responses = [
      await call('GET', `/v1/feed?queue=other&waitMs=0&ticket=${ticket}`, asStream),
      await call('GET', `/v1/feed?topic=q&waitMs=0&ticket=${ticket}`, asStream),
      await call('GET', `/v1/feed?queue=q&ticket=${ticket.slice(1)}`, asStream),
      await call('GET', '/v1/feed?queue=q&ticket=', asStream),
      await call('GET', `/v1/feed/latest?queue=q&ticket=${ticket}`),
      await call('GET', `/v1/queues/q/events?ticket=${ticket}`, asStream),
      await call('POST', `/v1/feed/tickets?ticket=${ticket}`, { json: { queue: 'q' } }),
      await call('GET', '/v1/feed?queue=q', { token: ticket }),
    ];
    for (const { status, text } of responses) {
      assert.is(status, 401, text);
    }
    assert.not.match(JSON.stringify([logged, audited, responses]), ticket.slice(1));
  }));

test('a wrong request for a stream or a ticket gets a normal error', () =>
  withFeed(async ({ ann }) => {
    const codeOf = async (query: string) =>
      (await ann('GET', `/v1/feed?${query}`, asStream)).body.code;
    assert.is(await codeOf('queue=missing'), 'queue_not_found');
    assert.is(await codeOf('queue=q&cursor=nonsense'), 'invalid_cursor');
    const { cursor } = (await ann('GET', '/v1/feed?queue=q')).body;
    assert.is(await codeOf(`queue=q&cursor=${cursor}.%0Adata:1`), 'invalid_cursor');
    const ticketFor = async (json: object) =>
      (await ann('POST', '/v1/feed/tickets', { json })).body.code;
    assert.is(await ticketFor({ queue: 'missing' }), 'queue_not_found');
    assert.is(await ticketFor({ queue: 'q', topic: 'q' }), 'invalid_request');
  }));

test.run();
