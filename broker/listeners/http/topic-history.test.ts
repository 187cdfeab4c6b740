import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Call } from '../../test/rig/http/call-app.ts';
import type { BrokerEdge } from '../../test/rig/http/with-broker-edge.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import {
  ack,
  counts,
  eager,
  payloads,
  publish,
  receive,
  subscribe,
  withTopic,
} from './test/topic-calls.ts';

/** Publishes enough messages to push all earlier entries out of the history. */
const fillHistory = (call: Call) =>
  publish(call, ...Array.from({ length: 40 }, () => ({ payload: 'x'.repeat(100) })));
/** Advances the clock until `check` returns true. */
const pass = ({ clock }: BrokerEdge, what: string, check: () => Promise<boolean>) =>
  waitUntil(what, () => {
    clock.tick(1_100);
    return check();
  });

test('the outcome of a message in a subscription is reported only while the history has it', () =>
  withTopic(
    async (alice, edge) => {
      await subscribe(alice, 's', 'orders/a');
      const { body } = await publish(alice, { path: 'a', payload: 1 });
      await alice('POST', '/v1/subscriptions/s/purge');
      const { id, partition, offset } = body.results[0];
      const groups = async () => (await alice('GET', `/v1/messages/${id}`)).body.groups;
      assert.equal(await groups(), [
        { kind: 'subscription', name: 's', state: 'dropped', reason: 'purged', attempts: 0 },
      ]);
      await fillHistory(alice);
      const { state } = edge.runtime.runner(partition)!.log;
      await pass(edge, 'the history ends behind it', async () => state.trimmed > offset);
      assert.equal(await groups(), []);
    },
    { maintenance: eager },
  ));

test('rows shared by topics and subscriptions are deleted when none needs them', () =>
  withTopic(
    async (alice, edge) => {
      await subscribe(alice, 'wild', '#');
      const { body } = await publish(alice, { payload: 'kept' });
      const { partition } = body.results[0];
      await fillHistory(alice);
      const { log } = edge.runtime.runner(partition)!;
      const rows = () => edge.storage.readRetained(partition, 0, { rows: 1_000, bytes: 1_000_000 });
      await pass(edge, 'the floor rises', async () => log.floor > 0);
      assert.ok((await rows()).length > 0);
      await alice('DELETE', '/v1/topics/orders');
      await alice('DELETE', '/v1/subscriptions/wild');
      await pass(edge, 'the rows are gone', async () => {
        await alice('POST', '/v1/topics', { json: { name: 'orders' } });
        await alice('DELETE', '/v1/topics/orders');
        return (await rows()).every(({ stream }) => stream === 0);
      });
    },
    { maintenance: eager },
  ));

const seek = (call: Call, to: unknown) =>
  call('POST', '/v1/subscriptions/all/seek', { json: { to } });

test('a subscription seeks back to retained messages and forward over waiting ones', () =>
  withTopic(async (alice, edge) => {
    await publish(alice, { path: 'x', payload: 'before' });
    await subscribe(alice, 'all', 'orders/#');
    const { body } = await publish(alice, ...[1, 2, 3].map((payload) => ({ path: 'x', payload })));
    await ack(alice, 'all', await receive(alice, 'all', { max: 2 }));
    assert.equal((await seek(alice, 'earliest')).body, { dropped: 0, again: 3, seeking: false });
    assert.equal(payloads(await receive(alice, 'all', { max: 2 })), ['before', 1]);
    const held = await receive(alice, 'all');
    assert.equal(payloads(held), [2, 3]);
    const last = body.results[2];
    assert.equal((await seek(alice, { offsets: { [last.partition]: last.offset } })).body, {
      dropped: 3,
      again: 0,
      seeking: false,
    });
    assert.equal((await ack(alice, 'all', held))[0].error.code, 'stale_lease');
    const { groups } = (await alice('GET', `/v1/messages/${body.results[0].id}`)).body;
    assert.equal([groups[0].state, groups[0].reason], ['dropped', 'seek']);
    assert.equal(payloads(await receive(alice, 'all')), [3]);
    assert.equal((await seek(alice, 'latest')).body, { dropped: 1, again: 0, seeking: false });
    const { accepted, acked, dropped, ready } = await counts(alice, 'all');
    assert.equal([accepted, acked, dropped, ready], [6, 2, 4, 0]);
    const view = (await alice('GET', '/v1/subscriptions/all')).body;
    assert.equal([view.seeking, view.start], [false, 'latest']);
    assert.is((await seek(await edge.as('bob'), 'latest')).body.code, 'forbidden');
    assert.is((await seek(alice, { time: '2999-01-01T00:00:00Z' })).body.code, 'invalid_start');
  }));

test('a subscription is moved to a time', () =>
  withTopic(async (alice, { clock }) => {
    await subscribe(alice, 'all', 'orders/#');
    await publish(alice, { path: 'x', payload: 'early' });
    clock.tick(60_000);
    const { body } = await publish(
      alice,
      { path: 'x', payload: 'late' },
      { path: 'x', payload: 'later' },
    );
    await ack(alice, 'all', await receive(alice, 'all'));
    const { publishedAt } = (await alice('GET', `/v1/messages/${body.results[0].id}`)).body;
    assert.equal((await seek(alice, { time: publishedAt })).body, {
      dropped: 0,
      again: 2,
      seeking: false,
    });
    assert.equal(payloads(await receive(alice, 'all')), ['late', 'later']);
  }));

test.run();
