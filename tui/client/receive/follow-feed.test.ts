import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { FeedPage } from '../../../proto/http/feeds.ts';
import { rejection } from '../test/rejection.ts';
import { problem, type ScriptedRequest, type ScriptedResponse } from '../test/scripted-node.ts';
import { withClient } from '../test/with-client.ts';
import { withNodeAndClient } from '../test/with-node.ts';

const message = (n: number) => ({
  id: `1-${n}`,
  publishedAt: '2030-01-01T00:00:00.000Z',
  publishedBy: 'ada',
  contentType: 'application/json',
  payload: n,
  queue: 'jobs',
});

/** Scripts successive feed pages. Other responses are passed on unchanged. */
function pages(...responses: (Partial<FeedPage> | ScriptedResponse)[]) {
  const asked: URLSearchParams[] = [];
  let at = 0;
  const script = ({ path }: ScriptedRequest): ScriptedResponse => {
    asked.push(new URLSearchParams(path.split('?')[1]));
    const response = responses[at++] ?? problem('queue_not_found');
    if ('status' in response || 'drop' in response) {
      return response;
    }
    return { body: { messages: [], cursor: `c${at}`, dropped: 0, ...response } };
  };
  return { script, asked };
}

test('a feed yields messages one by one and continues from its cursor', async () => {
  const { script, asked } = pages(
    {},
    { messages: [message(1), message(2)] },
    {},
    { messages: [message(3)] },
  );
  await withClient(script, async ({ client }) => {
    const seen: unknown[] = [];
    for await (const one of client.queue('jobs').feed({ waitMs: 10 })) {
      seen.push([one.id, one.json(), one.queue, one.address, one.dueAt]);
      if (seen.length === 3) {
        break;
      }
    }
    assert.equal(
      seen,
      [1, 2, 3].map((n) => [`1-${n}`, n, 'jobs', undefined, undefined]),
    );
    assert.equal(
      asked.map((query) => Object.fromEntries(query)),
      [
        { queue: 'jobs', waitMs: '0' },
        ...['c1', 'c2', 'c3'].map((cursor) => ({ queue: 'jobs', waitMs: '10', cursor })),
      ],
    );
  });
});

test('a feed may wait between its calls, and what comes meanwhile is in the next response', async () => {
  const { script } = pages(
    {},
    { messages: [message(1)] },
    { messages: [message(2), message(3)] },
    {},
  );
  await withClient(script, async ({ client }) => {
    const seen: [unknown, number][] = [];
    const start = performance.now();
    let hasTickEnded = false;
    for await (const one of client.queue('jobs').feed({ pauseMs: 40 })) {
      seen.push([one.json(), performance.now() - start]);
      if (seen.length === 2) {
        setImmediate(() => {
          hasTickEnded = true;
        });
      }
      if (seen.length === 3) {
        assert.not(hasTickEnded, 'one response has no delay in it');
        break;
      }
    }
    assert.equal(
      seen.map(([n]) => n),
      [1, 2, 3],
    );
    assert.ok(
      seen[0]![1] >= 39 && seen[1]![1] >= 79,
      'two calls after the first, each after a delay',
    );
    const aborter = new AbortController();
    const stopped = client
      .queue('jobs')
      .feed({ pauseMs: 60_000, signal: aborter.signal, onOpen: () => aborter.abort() });
    for await (const _ of stopped) {
      assert.unreachable();
    }
  });
});

test('topics, subscriptions and filters are followed like queues', async () => {
  const { script, asked } = pages();
  await withClient(script, async ({ client }) => {
    const feeds = [
      client.queue('q').feed(),
      client.topic('t').feed(),
      client.subscription('s').feed(),
      client.feed('#'),
    ];
    for (const feed of feeds) {
      assert.is((await rejection(feed.next())).code, 'queue_not_found');
    }
    assert.equal(
      asked.map((query) => Object.fromEntries(query)),
      [{ queue: 'q' }, { topic: 't' }, { subscription: 's' }, { filter: '#' }].map((of) => ({
        ...of,
        waitMs: '0',
      })),
    );
  });
});

test('a feed survives a lost response, a temporary refusal and a node that forgot it', async () => {
  const { script, asked } = pages(
    {},
    { drop: true },
    problem('too_many_requests'),
    { messages: [message(1)], dropped: 4 },
    { messages: [message(2)], gap: true },
  );
  await withClient(script, async ({ client }) => {
    const reported: unknown[] = [];
    const feed = client.feed('jobs/#', {
      onOpen: () => reported.push('open'),
      onDropped: (count) => reported.push(`dropped ${count}`),
    });
    const error = await rejection(
      (async () => {
        for await (const one of feed) {
          reported.push(one.json());
        }
      })(),
    );
    assert.is(error.code, 'queue_not_found');
    assert.equal(reported, ['open', 'dropped 4', 1, 'dropped undefined', 2]);
    assert.equal(
      asked.slice(1, 4).map((query) => [query.get('filter'), query.get('cursor')]),
      Array(3).fill(['jobs/#', 'c1']),
    );
  });
});

test('a feed ends with its signal, in the middle of a page too, and with its client', async () => {
  const { script } = pages({}, { messages: [message(1), message(2)] });
  await withClient(script, async ({ client }) => {
    const aborter = new AbortController();
    const seen: unknown[] = [];
    for await (const one of client.queue('jobs').feed({ signal: aborter.signal })) {
      seen.push(one.json());
      aborter.abort();
    }
    assert.equal(seen, [1]);
  });
  await withClient(
    ({ path }) => ({
      body: { messages: [], cursor: 'c', dropped: 0 },
      ...(path.includes('cursor') ? { bodyAfter: new Promise(() => {}) } : {}),
    }),
    async ({ client }) => {
      let closed: Promise<void> | undefined;
      const onOpen = () => void setImmediate(() => (closed = client.close()));
      for await (const _ of client.queue('jobs').feed({ onOpen })) {
        assert.unreachable();
      }
      await closed;
    },
  );
});

test('a feed on a real node continues after a restart and reports the gap', () =>
  withNodeAndClient(
    async (client, node) => {
      await client.queues.create({ name: 'jobs' });
      const jobs = client.queue('jobs');
      const reported: unknown[] = [];
      const send = (n: number) =>
        void jobs.send({ payload: n }).catch((error) => reported.push(error));
      const feed = jobs.feed({
        onOpen: () => send(1),
        onDropped: (count) => {
          reported.push(`dropped ${count}`);
          send(2);
        },
      });
      for await (const one of feed) {
        reported.push(one.json());
        if (one.json() === 2) {
          break;
        }
        await node.restart();
      }
      assert.equal(reported, [1, 'dropped undefined', 2]);
    },
    (directory) => `sqlite:${directory}/chasqui.db`,
  ));

test.run();
