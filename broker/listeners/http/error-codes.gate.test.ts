import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type ErrorCode, errorCatalogue } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { AppResponse, Call } from '../../test/rig/http/call-app.ts';
import { type BrokerEdge, password, withBrokerEdge } from '../../test/rig/http/with-broker-edge.ts';
import { withHttpEdge } from '../../test/rig/http/with-http-edge.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';

interface World {
  readonly edge: BrokerEdge;
  /** Owns the queue `orders`. */
  readonly alice: Call;
}
type Provoke = (world: World) => Promise<AppResponse>;

const producerId = 'producer-of-alice';
const messagesOf = '/v1/queues/orders/messages';
const get =
  (path: string): Provoke =>
  ({ alice }) =>
    alice('GET', path);
const post =
  (path: string, json: unknown): Provoke =>
  ({ alice }) =>
    alice('POST', path, { json });
const send = (call: Call, json: object, headers = {}) =>
  call('POST', messagesOf, { json, headers });
const numbered = (call: Call, ...sequences: number[]) =>
  send(call, {
    messages: sequences.map((sequence) => ({ payload: sequence, sequence })),
    producerId,
  });

const nightly = { name: 'nightly', queue: 'orders', cron: '0 3 * * *', message: { payload: 1 } };

/** A request that provokes each error code of a healthy node. */
const provocations: Partial<Record<ErrorCode, Provoke>> = {
  invalid_json: ({ alice }) => alice('POST', '/v1/queues', { raw: '{' }),
  invalid_request: post('/v1/queues', { name: 'a', colour: 'red' }),
  invalid_name: post('/v1/queues', { name: '../etc' }),
  invalid_address: async ({ alice }) => {
    await alice('POST', '/v1/topics', { json: { name: 'news' } });
    return alice('POST', '/v1/topics/news/messages', {
      json: { messages: [{ path: 'a/#', payload: 1 }] },
    });
  },
  invalid_filter: ({ alice }) =>
    alice('PUT', '/v1/subscriptions/s', { json: { filter: 'news/#x' } }),
  invalid_search: get(`${messagesOf}?search=colour:red`),
  invalid_start: ({ alice }) =>
    alice('PUT', '/v1/subscriptions/s', { json: { filter: '#', start: { offsets: { 999: 0 } } } }),
  invalid_options: ({ alice }) =>
    alice('PUT', '/v1/subscriptions/s', {
      json: { filter: '#', maxLength: 1, overflow: 'reject' },
    }),
  forbidden_address: ({ alice }) =>
    alice('POST', '/v1/queues', {
      json: {
        name: 'empty',
        webhook: 'http://127.0.0.1:0/',
        webhookSecret: `whsec_${'a'.repeat(32)}`,
      },
    }),
  queue_full: async ({ alice }) => {
    await alice('PATCH', '/v1/queues/orders', { json: { maxLength: 1 } });
    const { body } = await send(alice, { messages: [{ payload: 1 }, { payload: 2 }] });
    return asResponse(body.results[1]);
  },
  quota_exceeded: async ({ edge, alice }) => {
    await (await edge.as('admin'))('PATCH', '/v1/users/alice', { json: { maxQueues: 1 } });
    return alice('POST', '/v1/queues', { json: { name: 'second' } });
  },
  invalid_cursor: get('/v1/queues?cursor=nonsense'),
  invalid_message_id: get('/v1/messages/7'),
  weak_password: post('/v1/users', { username: 'bob', password: 'short' }),
  unauthenticated: ({ edge }) => edge.call('GET', '/v1/me'),
  token_expired: async ({ edge, alice }) => {
    edge.clock.tick(limits.accessTokenMs + 60_000);
    return alice('GET', '/v1/me');
  },
  invalid_token: ({ edge }) => edge.call('GET', '/v1/me', { token: 'a.b.c' }),
  invalid_credentials: post('/v1/sessions', { username: 'alice', password: 'not this one' }),
  invalid_refresh_token: post('/v1/sessions/refresh', { refreshToken: 'nonsense' }),
  forbidden: async ({ edge }) => (await edge.as('bob'))('DELETE', '/v1/queues/orders'),
  route_not_found: get('/v1/nowhere'),
  queue_not_found: get('/v1/queues/nowhere'),
  topic_not_found: get('/v1/topics/nowhere'),
  subscription_not_found: get('/v1/subscriptions/nowhere'),
  topic_exists: async ({ alice }) => {
    await alice('POST', '/v1/topics', { json: { name: 'news' } });
    return alice('POST', '/v1/topics', { json: { name: 'news' } });
  },
  invalid_cron: post('/v1/schedules', { ...nightly, cron: 'at three' }),
  invalid_timezone: post('/v1/schedules', { ...nightly, timezone: 'Lima' }),
  schedule_not_found: get('/v1/schedules/nowhere'),
  schedule_exists: async ({ alice }) => {
    await alice('POST', '/v1/schedules', { json: nightly });
    return alice('POST', '/v1/schedules', { json: nightly });
  },
  user_not_found: async ({ edge }) =>
    (await edge.as('admin'))('PATCH', '/v1/users/nobody', { json: {} }),
  user_in_use: async ({ edge }) => (await edge.as('admin'))('DELETE', '/v1/users/alice'),
  client_not_found: ({ alice }) => alice('GET', '/v1/clients/alice/none'),
  token_not_found: ({ alice }) => alice('DELETE', '/v1/tokens/none'),
  subscription_exists: async ({ alice }) => {
    await alice('PUT', '/v1/subscriptions/s', { json: { filter: '#' } });
    return alice('PUT', '/v1/subscriptions/s', { json: { filter: '*' } });
  },
  topic_in_use: async ({ alice }) => {
    await alice('POST', '/v1/topics', { json: { name: 'news' } });
    await alice('PUT', '/v1/subscriptions/s', { json: { filter: 'news/#' } });
    return alice('DELETE', '/v1/topics/news');
  },
  message_not_found: get('/v1/messages/1-1000000'),
  method_not_allowed: ({ alice }) => alice('PUT', '/v1/queues/orders'),
  queue_exists: post('/v1/queues', { name: 'orders' }),
  queue_not_empty: async ({ alice }) => {
    await send(alice, { messages: [{ payload: 1 }] });
    return alice('DELETE', '/v1/queues/orders?ifEmpty=true');
  },
  user_exists: post('/v1/users', { username: 'alice', password }),
  not_leased: async ({ alice }) => {
    const { body } = await send(alice, { messages: [{ payload: 1 }] });
    return alice('POST', `/v1/queues/orders/messages/${body.results[0].id}/take-back`, {
      json: {},
    });
  },
  not_dead: async ({ alice }) => {
    const { body } = await send(alice, { messages: [{ payload: 1 }] });
    return alice('POST', '/v1/queues/orders/redrive', { json: { ids: [body.results[0].id] } });
  },
  result_too_large: post('/v1/queues/orders/settle', {
    ackWithResult: [{ lease: 'x', result: 'x'.repeat(70_000) }],
  }),
  expires_before_due: ({ alice }) =>
    send(alice, { messages: [{ payload: 1, ttlMs: 5, delayMs: 6 }] }),
  idempotency_key_reused: async ({ alice }) => {
    await send(alice, { messages: [{ payload: 1 }] }, { 'idempotency-key': 'k' });
    return send(alice, { messages: [{ payload: 2 }] }, { 'idempotency-key': 'k' });
  },
  sequence_early: async ({ alice, edge }) => {
    const { partition } = (await alice('GET', '/v1/queues/orders')).body;
    let response: AppResponse | undefined;
    void send(alice, {
      messages: [{ payload: 1, sequence: 1 }],
      producerId,
      decidedBelow: { [partition]: 0 },
    }).then((one) => {
      response = one;
    });
    return waitUntil(
      'the request is refused',
      () => response ?? void edge.clock.tick(limits.earlyRequestMs),
    );
  },
  sequence_gap: async ({ alice }) => {
    const { body } = await numbered(alice, 0, 2);
    return asResponse(body.results[1]);
  },
  sequence_stale: async ({ alice }) => {
    await numbered(alice, 0);
    await numbered(alice, 5);
    return numbered(alice, 3);
  },
  unknown_producer: ({ alice }) => numbered(alice, 7),
  stale_lease: async ({ alice }) => {
    const { body } = await alice('POST', '/v1/queues/orders/settle', {
      json: { ack: ['nonsense'] },
    });
    return asResponse(body.results[0]);
  },
  payload_too_large: ({ alice }) =>
    send(alice, { messages: [{ payload: 'x'.repeat(limits.payloadBytesMax) }] }),
  batch_too_large: ({ alice }) =>
    send(alice, { messages: Array.from({ length: 501 }, () => ({ payload: 1 })) }),
  body_too_large: ({ alice }) => alice('POST', '/v1/sessions', { raw: 'x'.repeat(20_000) }),
  headers_too_large: ({ alice }) => {
    const headers = Array.from({ length: limits.requestHeadersMax }, (_, n) => [`x-${n}`, '']);
    return alice('GET', '/v1/me', { headers: Object.fromEntries(headers) });
  },
  unsupported_media_type: ({ alice }) =>
    alice('POST', '/v1/queues', { raw: 'a=b', headers: { 'content-type': 'text/plain' } }),
  too_many_requests: async ({ edge }) => {
    const json = { username: 'mallory', password: 'guess' };
    return waitUntil('guessing is slowed down', async () => {
      const response = await edge.call('POST', '/v1/sessions', { json });
      return response.status === 429 && response;
    });
  },
};

/** Presents the error of one batch item as the response of a whole call. */
function asResponse({ error }: { error: { code: ErrorCode } }): AppResponse {
  return { status: errorCatalogue[error.code].status, body: error, headers: {}, text: '' };
}

const withWorld = (
  body: (world: World) => Promise<void>,
  options: Parameters<typeof withBrokerEdge>[1] = {},
) =>
  withBrokerEdge(async (edge) => {
    const alice = await edge.as('alice');
    assert.is((await alice('POST', '/v1/queues', { json: { name: 'orders' } })).status, 201);
    await body({ edge, alice });
  }, options);

function assertCode(response: AppResponse, code: ErrorCode): void {
  assert.is(response.body.code, code);
  assert.is(response.status, errorCatalogue[code].status, code);
}

const provoked = new Set<ErrorCode>();
const testCode = (code: ErrorCode, name: string, body: () => Promise<void>): void => {
  provoked.add(code);
  test(`${code}: ${name}`, body);
};

for (const [code, provoke] of Object.entries(provocations) as [ErrorCode, Provoke][]) {
  testCode(code, 'as a healthy node returns it', () =>
    withWorld(async (world) => assertCode(await provoke(world), code)),
  );
}

testCode('registration_closed', 'on a node where only admins make accounts', () =>
  withBrokerEdge(
    async ({ call }) => {
      const json = { username: 'bob', password };
      assertCode(await call('POST', '/v1/users', { json }), 'registration_closed');
    },
    { registration: 'closed' },
  ),
);

testCode('message_gone', 'of a message that is pruned', () =>
  withWorld(
    async ({ edge, alice }) => {
      const { body } = await send(alice, { messages: [{ payload: 'old' }, { payload: 'new' }] });
      const { id } = body.results[0];
      const received = await alice('POST', '/v1/queues/orders/receive', { json: { max: 2 } });
      const ack = received.body.messages.map(({ lease }: { lease: string }) => lease);
      await alice('POST', '/v1/queues/orders/settle', { json: { ack } });
      const gone = await waitUntil('the message is pruned', async () => {
        edge.clock.tick(50);
        await send(alice, { messages: [{ payload: 'more' }] });
        const response = await alice('GET', `/v1/messages/${id}`);
        return response.status !== 200 && response;
      });
      assertCode(gone, 'message_gone');
    },
    {
      maintenance: {
        checkpointEntries: 1,
        checkpointMs: 0,
        history: { bytes: 500, ms: 3_600_000 },
      },
    },
  ),
);

/** A store that refuses to write from some moment on. */
class BrokenStorage extends MemoryStorageAdapter {
  fault: StorageError | undefined;

  override append(...args: Parameters<MemoryStorageAdapter['append']>): Promise<void> {
    return this.fault === undefined ? super.append(...args) : Promise.reject(this.fault);
  }
}

async function withBrokenStorage(
  fault: StorageError,
  body: (world: World) => Promise<void>,
): Promise<void> {
  const storage = new BrokenStorage();
  await withWorld(
    (world) => {
      storage.fault = fault;
      return body(world);
    },
    { storage },
  );
}

testCode('storage_full', 'of a node whose disk is full, which goes on serving', () =>
  withBrokenStorage(new StorageError('full', 'no space'), async ({ alice }) => {
    const response = await send(alice, { messages: [{ payload: 1 }] });
    assertCode(response, 'storage_full');
    assert.ok(response.headers['retry-after']);
    assert.is((await alice('GET', '/v1/queues/orders')).status, 200);
  }),
);

testCode('outcome_unknown', 'of what was being written when the disk failed', () =>
  withBrokenStorage(new StorageError('failed', 'I/O error'), async ({ alice }) => {
    assertCode(await send(alice, { messages: [{ payload: 1 }] }), 'outcome_unknown');
  }),
);

testCode('storage_failed', 'of a node whose store failed', () =>
  withBrokenStorage(new StorageError('failed', 'I/O error'), async ({ alice, edge }) => {
    await send(alice, { messages: [{ payload: 1 }] });
    assertCode(await alice('GET', '/v1/queues/orders'), 'storage_failed');
    assert.is((await edge.call('GET', '/readyz')).status, 503);
  }),
);

/** A store whose log reads wait until the test releases them. */
class HeldLog extends MemoryStorageAdapter {
  mayRead = Promise.resolve();

  override async read(
    ...args: Parameters<MemoryStorageAdapter['read']>
  ): ReturnType<MemoryStorageAdapter['read']> {
    await this.mayRead;
    return super.read(...args);
  }
}

testCode('seek_in_progress', 'of a subscription that is being moved', async () => {
  const storage = new HeldLog();
  await withWorld(
    async ({ alice }) => {
      await alice('PUT', '/v1/subscriptions/s', { json: { filter: '#' } });
      const seek = () => alice('POST', '/v1/subscriptions/s/seek', { json: { to: 'earliest' } });
      const { promise, resolve } = Promise.withResolvers<void>();
      storage.mayRead = promise;
      const first = seek();
      await waitUntil(
        'it is being moved',
        async () => (await alice('GET', '/v1/subscriptions/s')).body.seeking,
      );
      assertCode(await seek(), 'seek_in_progress');
      resolve();
      assert.is((await first).status, 200);
    },
    { storage },
  );
});

/** These codes need a cluster or are too costly to provoke, so a scripted router returns them. */
for (const code of [
  'limit_reached',
  'partition_unavailable',
  'catalog_unavailable',
  'shutting_down',
  'timed_out',
  'internal',
] as const) {
  testCode(code, 'as the router says it', () => {
    const receive = () => Promise.reject(new BrokerError(code));
    return withHttpEdge({ router: { receive } }, async ({ call }) => {
      assertCode(await call('POST', '/v1/queues/orders/receive'), code);
    });
  });
}

testCode('upgrade_needed', 'as the router says it', () => {
  const createQueue = () => Promise.reject(new BrokerError('upgrade_needed'));
  return withHttpEdge({ router: { createQueue } }, async ({ call }) => {
    assertCode(await call('POST', '/v1/queues', { json: { name: 'orders' } }), 'upgrade_needed');
  });
});

testCode('result_gone', 'as the router says it', () => {
  const messageEnds = async () => ({
    ends: [],
    refused: [{ id: '1-1', error: { code: 'result_gone' as const } }],
  });
  return withHttpEdge({ router: { messageEnds } }, async ({ call }) => {
    assertCode(await call('GET', '/v1/messages/1-1/end'), 'result_gone');
  });
});

testCode('not_enough_replicas', 'as the router says it of a send', () => {
  const send = () => Promise.reject(new BrokerError('not_enough_replicas'));
  return withHttpEdge({ router: { send } }, async ({ call }) => {
    assertCode(
      await call('POST', '/v1/queues/orders/messages', { json: { messages: [{ payload: 1 }] } }),
      'not_enough_replicas',
    );
  });
});

for (const code of ['node_not_found', 'node_alone'] as const) {
  testCode(code, 'as the router says it of a node to drain', () => {
    const setDraining = () => Promise.reject(new BrokerError(code));
    return withHttpEdge({ router: { setDraining } }, async ({ call }) => {
      assertCode(await call('POST', '/v1/cluster/nodes/n9/drain'), code);
    });
  });
}

for (const code of ['partition_not_found', 'not_in_sync'] as const) {
  testCode(code, 'as the router says it of a partition that is to have another leader', () => {
    const moveLeader = () => Promise.reject(new BrokerError(code));
    return withHttpEdge({ router: { moveLeader } }, async ({ call }) => {
      assertCode(
        await call('PUT', '/v1/cluster/partitions/5/leader', { json: { node: 'n9' } }),
        code,
      );
    });
  });
}

test('every error code is tested, except those that need a slow or missing connection, or that a client makes', () => {
  const missing = Object.keys(errorCatalogue).filter((code) => !provoked.has(code as ErrorCode));
  assert.equal(missing, ['request_timeout', 'not_acked', 'unreachable']);
});

test.run();
