import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { type ConnectOptions, connect } from '../connect.ts';
import { gate } from '../test/gate.ts';
import { rejection } from '../test/rejection.ts';
import {
  problem,
  type Script,
  type ScriptedNode,
  withScriptedNode,
} from '../test/scripted-node.ts';
import { withClient } from '../test/with-client.ts';
import { withClock } from '../test/with-clock.ts';
import type { Retry } from './transport.ts';

const user = {
  username: 'ada',
  admin: false,
  disabled: false,
  createdAt: '2026-01-01T00:00:00.000Z',
};

/** An address at which nothing listens. */
async function withDeadAddress(action: (url: string) => Promise<void>): Promise<void> {
  let dead = '';
  await withScriptedNode(
    () => ({}),
    async (node) => {
      dead = node.url;
    },
  );
  await action(dead);
}

async function withTwoNodes(
  scripts: readonly [Script, Script],
  action: (first: ScriptedNode, second: ScriptedNode) => Promise<void>,
): Promise<void> {
  await withScriptedNode(scripts[0], (first) =>
    withScriptedNode(scripts[1], (second) => action(first, second)),
  );
}

const fast: ConnectOptions = { token: 't', backoff: { baseMs: 1, maxMs: 5 } };
const hourMs = 3_600_000;
/** The backoff exceeds the timeout, so there is no retry. */
const oneTry: ConnectOptions = {
  timeoutMs: hourMs,
  backoff: { baseMs: 5 * hourMs, maxMs: 5 * hourMs },
};

test('calls go to the nodes round robin', async () => {
  const serve: Script = () => ({ body: user });
  await withTwoNodes([serve, serve], async (first, second) => {
    // On a very busy machine a node can look silent, and is then left out. Such a round does not
    // count.
    await waitUntil('twenty calls need no retry', async () => {
      let retries = 0;
      for (const node of [first, second]) {
        node.asked.length = 0;
      }
      await using client = await connect({
        ...fast,
        nodes: [first.url, `${second.url}/`],
        onRetry: () => retries++,
      });
      for (let n = 0; n < 20; n++) {
        assert.equal(await client.users.me(), user);
      }
      assert.equal(client.nodes, [first.url, second.url]);
      return retries === 0;
    });
    // The discovery request counts in the round robin too.
    assert.ok(
      Math.abs(first.asked.length - second.asked.length) <= 2,
      `${first.asked.length} of 20`,
    );
  });
});

test('a node that is not there is left out, for writes too', async () => {
  await withDeadAddress(async (dead) => {
    await withScriptedNode(
      () => ({ status: 201, body: {} }),
      async (node) => {
        const reported: Retry[] = [];
        await using client = await connect({
          ...fast,
          nodes: [dead, node.url],
          onRetry: (retry) => reported.push(retry),
        });
        for (let n = 0; n < 6; n++) {
          await client.queues.create({ name: `q${n}` });
        }
        assert.is(node.asked.length, 6);
        // The node is avoided after its first failure.
        assert.is(reported.length, 1);
        assert.equal(
          [reported[0]!.node, reported[0]!.delayMs, reported[0]!.error.code],
          [dead, 0, 'unreachable'],
        );
      },
    );
  });
});

test('when no node can be reached the error says which and why', async () => {
  await withDeadAddress(async (dead) => {
    await using client = await connect({ ...fast, ...oneTry, nodes: dead });
    const calls = [
      () => client.users.me(),
      () => client.queues.create({ name: 'q' }),
      () => client.queue('q').send({ payload: 1 }),
    ];
    for (const call of calls) {
      const error = await rejection(call());
      assert.equal([error.code, error.status, error.retryable], ['unreachable', 503, true]);
      assert.is(error.message, `${dead}: connection refused`);
    }
  });
});

test('reads are asked again after a cut connection', async () => {
  let cuts = 2;
  await withClient(
    () => (cuts-- > 0 ? { drop: true } : { body: user }),
    async ({ client, node }) => {
      assert.equal(await client.users.me(), user);
      assert.is(node.asked.length, 3);
    },
  );
});

test('a write that may have happened is not repeated, and its outcome is unknown', async () => {
  await withClient(
    () => ({ drop: true }),
    async ({ client, node }) => {
      const calls = [
        () => client.queues.create({ name: 'q' }),
        () => client.queues.remove('q'),
        () => client.queues.purge('q'),
        () => client.messages.redrive('q'),
        () => client.messages.remove('q', '1-1'),
        () => client.messages.send([{ queue: 'q', payload: 1 }]),
        () => client.messages.receive('q'),
        () => client.users.register({ username: 'u', password: 'password' }),
      ];
      for (const call of calls) {
        assert.is((await rejection(call())).code, 'outcome_unknown');
      }
      assert.is(node.asked.length, calls.length);
    },
  );
});

test('with an Idempotency-Key a batch is sent again', async () => {
  let cuts = 1;
  const results = [{ id: '1-0', partition: 1, offset: 0, copies: 1, duplicate: true }];
  await withClient(
    () => (cuts-- > 0 ? { drop: true } : { status: 201, body: { results } }),
    async ({ client, sends }) => {
      assert.equal(
        await client.messages.send([{ queue: 'q', payload: 1 }], { idempotencyKey: 'k' }),
        results,
      );
      assert.equal(
        sends().map((asked) => asked.headers['idempotency-key']),
        ['k', 'k'],
      );
    },
  );
});

test('reads and writes wait out a temporary refusal for as long as the node says', async () => {
  let refusals = 2;
  const reported: Retry[] = [];
  await withClient(
    () => {
      if (refusals-- === 2) {
        return { status: 429, body: 'of a proxy', headers: { 'retry-after': '0.04' } };
      }
      return refusals === 0
        ? problem('partition_unavailable', { retryAfterMs: 20 })
        : { status: 201, body: {} };
    },
    async ({ client }) => {
      const startedAt = performance.now();
      await client.queues.create({ name: 'q' });
      assert.ok(performance.now() - startedAt >= 55);
      assert.equal(
        reported.map((retry) => [retry.error.code, retry.delayMs, retry.failures]),
        [
          ['too_many_requests', 40, 1],
          ['partition_unavailable', 20, 2],
        ],
      );
    },
    { onRetry: (retry) => reported.push(retry) },
  );
});

test('a wait beyond the deadline is not begun', async () => {
  await withClient(
    () => problem('too_many_requests', { retryAfterMs: 2 * hourMs }),
    async ({ client, node }) => {
      const error = await rejection(client.users.me());
      assert.equal(
        [error.code, error.retryAfterMs, node.asked.length],
        ['too_many_requests', 2 * hourMs, 1],
      );
    },
    { timeoutMs: hourMs },
  );
});

test("an overloaded node's refusal is final when the time left is shorter than it took", () =>
  withClock((pass) =>
    withClient(
      async () => {
        await pass(3_000);
        return problem('too_many_requests', { retryAfterMs: 0 });
      },
      async ({ client, node }) => {
        const error = await rejection(client.users.me());
        assert.equal([error.code, node.asked.length], ['too_many_requests', 1]);
      },
      { timeoutMs: 5_000, backoff: { baseMs: 0, maxMs: 0 } },
    ),
  ));

test('a new client waits longer for its second try, so that a slow node serves it at all', () =>
  withClock(async (pass) => {
    const slow = gate();
    const script: Script = async () => {
      await slow.opened;
      return { body: user };
    };
    let retries = 0;
    const options = { timeoutMs: 60_000, onRetry: () => void retries++ };

    await withClient(
      script,
      async ({ client, node }) => {
        const asking = client.users.me();
        await waitUntil('the first try arrives', () => node.asked.length === 1);
        await pass(25_000);
        slow.open();
        await asking;
        assert.is(retries, 1);
      },
      options,
    );
  }));

test('a limit is retried only when the node says when', async () => {
  await withClient(
    () => ({
      ...problem('limit_reached', { detail: 'There are 100000 queues.' }),
      headers: { 'retry-after': '1' },
    }),
    async ({ client, node }) => {
      assert.is(
        (await rejection(client.queues.create({ name: 'q' }))).message,
        'There are 100000 queues.',
      );
      assert.is(node.asked.length, 1);
    },
  );
});

test('no response before the deadline: a read has timed out, of a write the outcome is unknown', () =>
  withClock(async (pass) => {
    const never = gate();
    await withClient(
      async () => {
        await never.opened;
        return {};
      },
      async ({ client, node }) => {
        const errors = [
          client.users.me({ timeoutMs: 300 }),
          client.queues.purge('q', {}, { timeoutMs: 300 }),
        ].map(rejection);
        await waitUntil('the node has both calls', () => node.asked.length === 2);
        await pass(300);
        assert.equal(
          (await Promise.all(errors)).map(({ code }) => code),
          ['timed_out', 'outcome_unknown'],
        );
        never.open();
      },
    );
  }));

test('a comparison or a search gets its whole timeout in one try', () =>
  withClock(async (pass) => {
    const read = gate();
    await withClient(
      async () => {
        await read.opened;
        return { body: {} };
      },
      async ({ client, node }) => {
        const call = { timeoutMs: 60_000 };
        const query = { search: 'yen' };
        const responses = [
          client.queues.why('q', { ...call, compare: true }),
          client.why({}, call),
          client.queues.messages.browse('q', query, call),
          client.queues.messages.matches.page('q', query, call),
        ];
        await waitUntil('the node has all calls', () => node.asked.length === responses.length);
        await pass(50_000);
        read.open();
        await Promise.all(responses);
        assert.is(node.asked.length, responses.length);
      },
    );
  }));

test('a last try that the deadline cuts off does not hide why the others failed', () =>
  withClock(async (pass) => {
    const never = gate();
    let tries = 0;
    await withClient(
      async () => {
        if (++tries > 1) {
          await never.opened;
        }
        return problem('shutting_down');
      },
      async ({ client }) => {
        const error = rejection(client.users.me());
        await waitUntil('the second try has begun', () => tries === 2);
        await pass(1_000);
        assert.is((await error).code, 'shutting_down');
        assert.is(tries, 2);
        never.open();
      },
      { timeoutMs: 1_000, backoff: { baseMs: 0, maxMs: 0 } },
    );
  }));

test('an abort rejects with its reason, during a call and during a wait', async () => {
  const asked = gate();
  const never = gate();
  await withClient(
    async ({ path }) => {
      if (path === '/v1/me') {
        return problem('shutting_down', { retryAfterMs: 5_000 });
      }
      asked.open();
      await never.opened;
      return {};
    },
    async ({ client }) => {
      const reason = new RangeError('changed my mind');
      const calling = new AbortController();
      const call = client.queues
        .info('q', { signal: calling.signal })
        .catch((error: unknown) => error);
      await asked.opened;
      calling.abort(reason);
      assert.is(await call, reason);
      const waiting = new AbortController();
      const wait = client.users.me({ signal: waiting.signal }).catch((error: unknown) => error);
      setImmediate(() => waiting.abort(reason));
      assert.is(await wait, reason);
      assert.is(
        await client.users
          .me({ signal: AbortSignal.abort(reason) })
          .catch((error: unknown) => error),
        reason,
      );
      never.open();
    },
  );
});

test('the message of a refusal names the invalid field', () =>
  withClient(
    () =>
      problem('invalid_request', { issues: [{ path: '/body/name', message: 'must be string' }] }),
    async ({ client }) => {
      const { message } = await rejection(client.queues.create({ name: 'q' }));
      assert.is(message, 'A field of the request is not valid. name must be string.');
    },
  ));

test('a refusal carries what the node said', async () => {
  const issues = [{ path: '/leaseMs', message: 'must be >= 1000' }];
  await withClient(
    () => problem('invalid_request', { detail: '/leaseMs must be >= 1000', issues }),
    async ({ client }) => {
      const error = await rejection(client.queues.create({ name: 'q', leaseMs: 1 }));
      assert.instance(error, ChasquiError);
      const { code, status, detail, requestId, retryable } = error;
      assert.equal(
        { code, status, detail, requestId, retryable, issues: error.issues },
        {
          code: 'invalid_request',
          status: 400,
          detail: '/leaseMs must be >= 1000',
          requestId: 'request-1',
          retryable: false,
          issues,
        },
      );
    },
  );
});

test('responses of a later version, and of something that is no node, become the nearest code', async () => {
  const responses: [Awaited<ReturnType<Script>>, string][] = [
    [
      { status: 418, body: { type: 'about:blank', code: 'no_tea', detail: 'Only coffee.' } },
      'invalid_request',
    ],
    [{ status: 507, body: { type: 'about:blank', code: 'no_room' } }, 'internal'],
    [{ status: 404, body: { code: 'NotFound' } }, 'internal'],
    [{ status: 404, body: 'not found' }, 'internal'],
    [{ status: 502, body: '<html>' }, 'unreachable'],
  ];
  for (const [response, code] of responses) {
    await withClient(
      () => response,
      async ({ client }) => {
        const error = await rejection(client.users.me());
        assert.is(error.code, code);
        if (code === 'invalid_request') {
          assert.is(error.message, 'no_tea: Only coffee.');
        }
      },
      oneTry,
    );
  }
});

test('an error says what responded instead of a node', async () => {
  const page = '<html><head><title>Log in\u0007 \u2013 Hotel</title></head></html>';
  const responses: [Awaited<ReturnType<Script>>, string, RegExp][] = [
    [
      { status: 413, headers: { server: 'nginx' } },
      'body_too_large',
      /^A proxy \(nginx\) refused .* too large: /,
    ],
    [{ status: 431 }, 'headers_too_large', /^A proxy refused the headers/],
    [{ status: 504 }, 'unreachable', /^A proxy answered with status 504: /],
    [{ text: page }, 'internal', /, "Log in – Hotel", answered with status 200\. /],
    [
      { status: 302, headers: { location: 'https://sso' } },
      'internal',
      /status 302 and leads to https:\/\/sso\. /,
    ],
  ];
  for (const [response, code, message] of responses) {
    await withClient(
      () => response,
      async ({ client }) => {
        const error = await rejection(client.users.me());
        assert.is(error.code, code);
        assert.match(error.message, message);
      },
      oneTry,
    );
  }
});

test('a response to a send that has no results leaves its outcome open', async () => {
  await withClient(
    () => ({ body: {} }),
    async ({ client }) =>
      assert.is((await rejection(client.queue('q').send({ payload: 1 }))).code, 'outcome_unknown'),
  );
});

test('queries are written as the contract has them', async () => {
  await withClient(
    () => ({ body: {} }),
    async ({ client, node }) => {
      await client.queues.list({ prefix: 'a b', limit: 5, sort: 'depth' });
      await client.queues.remove('q', { ifEmpty: true });
      await client.stats({ scope: 'names', names: ['a', 'b'] });
      await client.messages.browse('q/ä', { state: 'dead' });
      assert.equal(
        node.asked.map((asked) => `${asked.method} ${asked.path}`),
        [
          'GET /v1/queues?prefix=a+b&limit=5&sort=depth',
          'DELETE /v1/queues/q?ifEmpty=true',
          'GET /v1/stats?scope=names&names=a&names=b',
          'GET /v1/queues/q%2F%C3%A4/messages?state=dead',
        ],
      );
    },
  );
});

test('ready says why a node does not serve yet', async () => {
  await withClient(
    () => ({ status: 503, body: { status: 'unavailable', reason: 'replaying the log' } }),
    async ({ client, node }) => {
      assert.equal(await client.ready(), { status: 'unavailable', reason: 'replaying the log' });
      assert.is(node.asked[0]!.headers.authorization, undefined);
    },
  );
});

test('a connection that fails before the request has sent nothing: the next node does it', async () => {
  await withScriptedNode(
    () => ({ status: 201, body: {} }),
    async (node) => {
      // TLS to a plain port: the connection opens, but the request is never sent.
      await using client = await connect({
        ...fast,
        nodes: [node.url.replace('http', 'https'), node.url],
      });
      await client.queues.create({ name: 'a' });
      await client.queues.create({ name: 'b' });
      assert.is(node.asked.length, 2);
    },
  );
});

test('a value that HTTP cannot carry is refused at once', async () => {
  await withClient(
    () => ({ body: user }),
    async ({ client, node }) => {
      const error = await rejection(client.users.me());
      assert.equal([error.code, node.asked.length], ['invalid_request', 0]);
    },
    { token: 'with\na line break' },
  );
});

test('an invalid address is refused and named', async () => {
  for (const nodes of ['localhost:7470', 'ftp://x', 'http://u:p@x', 'http://x?y', []]) {
    assert.is((await rejection(connect({ nodes }))).code, 'invalid_request');
  }
});

test.run();
