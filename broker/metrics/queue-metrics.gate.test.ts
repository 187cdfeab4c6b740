import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { metricsPage } from '../test/rig/http/metrics-page.ts';
import { registerUser } from '../test/rig/test-users.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { withNode } from '../test/rig/with-node.ts';
import { queueMetricsText } from './node-metrics.ts';

type ResponseBody = Readonly<Record<string, never>>;

interface Caller {
  readonly address: string;
  readonly token: string;
}

async function call(
  { address, token }: Caller,
  path: string,
  body: object,
  method = 'POST',
): Promise<ResponseBody> {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const response = await fetch(`${address}/v1${path}`, {
    method,
    headers,
    body: JSON.stringify(body),
  });
  assert.ok(response.ok, `${path}: ${response.status}`);
  return response.status === 204 ? {} : ((await response.json()) as ResponseBody);
}

const send = (caller: Caller, queue: string, count: number): Promise<ResponseBody> =>
  call(caller, `/queues/${queue}/messages`, {
    messages: Array.from({ length: count }, (_, payload) => ({ payload })),
  });

/** The metrics of queues and subscriptions. */
async function scrape(
  caller: { readonly address: string; readonly token?: string },
  { query = '' } = {},
): Promise<Map<string, number>> {
  const page = await metricsPage(caller, query);
  const lines = page.split('\n').filter((line) => line.startsWith('chasqui_queue_'));
  return new Map(
    lines.map((line) => [
      line.slice('chasqui_queue_'.length, line.lastIndexOf(' ')),
      Number(line.split(' ').at(-1)),
    ]),
  );
}

const namesIn = (found: ReadonlyMap<string, number>): string[] =>
  [...new Set([...found.keys()].map((line) => /name="([^"]*)"/.exec(line)![1]!))].sort();

test('each queue and subscription has its depth by state, its consumers and what went in and out', () =>
  withNode({}, async (node) => {
    await call(node, '/queues', { name: 'bills' });
    await call(node, '/topics', { name: 'news' });
    await call(node, '/subscriptions/readers', { filter: 'news/#' }, 'PUT');
    await send(node, 'bills', 5);
    await call(node, '/topics/news/messages', { messages: [{ payload: 1 }, { payload: 2 }] });
    const { messages } = await call(node, '/queues/bills/receive', {
      max: 3,
      waitMs: 0,
      leaseMs: 3_600_000,
    });
    const [acked, dead] = (messages as unknown as { lease: string }[]).map(({ lease }) => lease);
    await call(node, '/queues/bills/settle', { ack: [acked], reject: [{ lease: dead }] });

    const found = await scrape(node);
    const expected = {
      'messages{kind="queue",name="bills",state="ready"}': 2,
      'messages{kind="queue",name="bills",state="leased"}': 1,
      'messages{kind="queue",name="bills",state="scheduled"}': 0,
      'messages{kind="queue",name="bills",state="dead"}': 1,
      'consumers{kind="queue",name="bills"}': 1,
      'messages_accepted_total{kind="queue",name="bills"}': 5,
      'messages_acked_total{kind="queue",name="bills"}': 1,
      'messages{kind="subscription",name="readers",state="ready"}': 2,
      'consumers{kind="subscription",name="readers"}': 0,
      'messages_accepted_total{kind="subscription",name="readers"}': 2,
    };
    assert.equal(
      Object.fromEntries(Object.keys(expected).map((line) => [line, found.get(line)])),
      expected,
    );
    const age = found.get('oldest_message_age_seconds{kind="queue",name="bills"}')!;
    assert.ok(age >= 0 && age < 600, `${age} s`);
  }));

test('a queue that ignores its sends as duplicates is busy, and has their number', () =>
  withNode({ queueMetrics: 1 }, async (node) => {
    const messages = Array.from({ length: 78 }, () => ({ payload: 1, dedupId: 'job' }));
    for (const name of ['bills', 'other']) {
      await call(node, '/queues', { name, leaseMs: 3_600_000 });
    }
    await call(node, '/topics', { name: 'news' });
    await call(node, '/topics/news/messages', { messages: messages.slice(0, 4) });
    await call(node, '/queues/bills/messages', { messages });
    await call(node, '/queues/bills/receive', { max: 1, waitMs: 0 });
    await send(node, 'other', 5);

    const page = await metricsPage(node);
    assert.match(page, 'chasqui_queue_duplicates_ignored_total{kind="queue",name="bills"} 77');
    assert.match(page, 'chasqui_duplicates_ignored_total 80');
  }));

test('a queue is named only for a token that may see it, and added up for others', () =>
  withNode({}, async (node) => {
    const { address } = node;
    for (const name of ['open-one', 'open-two', 'wages']) {
      await call(node, '/queues', { name, private: name === 'wages' });
      await send(node, name, 2);
    }
    const narrow = await call(node, '/tokens', { name: 'n', pattern: 'open-one', rights: [] });
    const seenBy = async (token?: string) => {
      const found = await scrape({ address, ...(token && { token }) });
      return [
        ...namesIn(found),
        found.get('messages{kind="private",name="private",state="ready"}'),
      ];
    };

    assert.equal(await seenBy(), ['private', 6]);
    assert.equal(await seenBy(narrow.token), ['open-one', 'private', 4]);
    const bob = await registerUser(address, 'bob');
    assert.equal(await seenBy(bob), ['open-one', 'open-two', 'private', 2]);
    assert.equal(await seenBy(node.token), ['open-one', 'open-two', 'private', 'wages', 0]);

    const byName = await fetch(`${address}/metrics?match=open`);
    assert.is(byName.status, 401);
    assert.match(await byName.text(), 'The parameter match needs a token');
  }));

test('a survey puts the trouble of queues into the metrics', () =>
  withNode({}, async (node) => {
    await call(node, '/queues', { name: 'bills', lateAfterMs: 1 });
    await call(node, '/queues', { name: 'idle' });
    await send(node, 'bills', 1);
    const idle = 'late{kind="queue",name="idle"}';
    const trouble = 'trouble{kind="queue",name="bills",cause="no_consumers"}';
    await waitUntil('the survey has run', async () => {
      const found = await scrape(node);
      return found.get(trouble) === 1 && found.get(idle) === 0;
    });

    const page = await metricsPage(node);
    assert.match(page, 'chasqui_queue_late{kind="queue",name="bills"} 1');
    assert.match(page, 'chasqui_examiner_failures_total 0');
    assert.not.match(await metricsPage({ address: node.address }), /bills|"idle"/);
  }));

test('an invalid token is refused, and a password for a proxy is ignored', () =>
  withNode({}, async ({ address }) => {
    const response = await fetch(`${address}/metrics`, {
      headers: { authorization: 'Bearer nonsense' },
    });
    assert.is(response.status, 401);
    const basic = await fetch(`${address}/metrics`, { headers: { authorization: 'Basic bTpt' } });
    assert.match(await basic.text(), 'chasqui_scrape_has_token 0');
  }));

test('beyond the busiest queues, only unconsumed and wanted ones have metrics', () =>
  withNode({ queueMetrics: 1 }, async (node) => {
    for (const name of ['busy', 'idle', 'unconsumed', 'wanted']) {
      await call(node, '/queues', { name });
    }
    await send(node, 'unconsumed', 1);
    await send(node, 'busy', 50);
    const { messages } = await call(node, '/queues/busy/receive', { max: 50, waitMs: 0 });
    const ack = (messages as unknown as { lease: string }[]).map(({ lease }) => lease);
    await call(node, '/queues/busy/settle', { ack });
    assert.equal(namesIn(await scrape(node)), ['busy', 'private', 'unconsumed']);
    const found = await scrape(node, { query: '?match=^want' });
    assert.equal(namesIn(found), ['busy', 'private', 'unconsumed', 'wanted']);
    assert.is((await fetch(`${node.address}/metrics?match=(a%2B)%2B`)).status, 400);
  }));

test('with a limit of 0 no queue has metrics', () =>
  withNode({ queueMetrics: 0 }, async (node) => {
    await call(node, '/queues', { name: 'bills' });
    await send(node, 'bills', 1);
    assert.is((await scrape(node, { query: '?match=bills' })).size, 0);
  }));

test('quotes, backslashes and line ends in a name are escaped', async () => {
  const messages = { ready: 0, leased: 0, scheduled: 0, dead: 0 };
  const text = await queueMetricsText([
    { kind: 'queue', name: 'a"b\\c\nd', messages, consumers: 1 },
  ]);
  assert.ok(
    text.split('\n').includes('chasqui_queue_consumers{kind="queue",name="a\\"b\\\\c\\nd"} 1'),
    text,
  );
});

test('retrying and postponed messages have their own metrics, which leave out delayed ones', () =>
  withNode({}, async (node) => {
    await call(node, '/queues', { name: 'bills' });
    await call(node, '/queues/bills/messages', {
      messages: [{ payload: 1 }, { payload: 2, delayMs: 3_600_000 }],
    });
    const { messages } = await call(node, '/queues/bills/receive', {});
    const nack = (messages as unknown as { lease: string }[]).map(({ lease }) => ({
      lease,
      delayMs: 3_600_000,
    }));
    await call(node, '/queues/bills/settle', { nack });
    await call(node, '/queues/bills/postpone', { search: 'flood' });
    await call(node, '/queues/bills/messages', { messages: [{ payload: 'flood' }] });
    const postponed = 'messages_postponed{kind="queue",name="bills"}';
    await waitUntil('the flood waits', async () => (await scrape(node)).get(postponed) === 1);
    const found = await scrape(node);
    assert.is(found.get('messages_retrying{kind="queue",name="bills"}'), 1);
    assert.is(found.get('messages{kind="queue",name="bills",state="scheduled"}'), 3);
  }));

test.run();
