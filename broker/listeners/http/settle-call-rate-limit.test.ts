import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { createAuth } from '../../auth/create-auth.ts';
import { MemoryCatalog } from '../../auth/test/memory-catalog.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { GroupCalls } from '../../router/groups/group-types.ts';
import { leasesOf } from '../../router/groups/in-broker-consumer.ts';
import type { SettleResult } from '../../router/messages/message-types.ts';
import { SharedServer } from '../../test/rig/databases/shared-server.ts';
import { withHttpEdge } from '../../test/rig/http/with-http-edge.ts';
import { openSocket } from '../../test/rig/network/open-socket.ts';

const rateLimit = 3;

/** Returns for each lease the result that its text names. */
const settle: GroupCalls['settle'] = async (_actor, _queue, request) =>
  leasesOf(request).map((lease): SettleResult => {
    if (lease === 'forbidden' || lease === 'partition_unavailable') {
      throw new BrokerError(lease);
    }
    const error = { code: 'stale_lease', detail: undefined, retryAfterMs: undefined } as const;
    const stale = { error, cancelled: lease === 'cancelled' };
    return lease === 'valid' ? { outcome: 'extended', leaseUntil: 1 } : stale;
  });

const heartbeat = (...leases: string[]) => ({ extend: leases.map((lease) => ({ lease })) });
const ack = { ack: ['valid'] };

/** Makes the same call `count` times, and returns the statuses. */
type Statuses = (count: number, body: object | string) => Promise<number[]>;

/** The clock stands still during a test, so that no call is regained. */
const clock = { time: Date.now(), now: () => clock.time, steady: () => clock.time };

type Transport = 'REST' | 'the socket';
type Transports = Record<Transport, (payload: string) => Promise<number>>;

async function withTransports(body: (transports: Transports) => Promise<void>): Promise<void> {
  const catalog = new MemoryCatalog();
  const auth = createAuth({ catalog, clock, registration: 'open', rateLimit });
  await auth.ensureSigningKey();
  await auth.register('ada', 'correct horse');
  const { accessToken: token } = await auth.logIn('ada', 'correct horse');

  const script = { router: { settle }, auth: { verify: auth.verify.bind(auth) } };
  await withHttpEdge(script, async ({ app }) => {
    const address = await app.listen({ port: 0, host: '127.0.0.1' });
    const { socket, call } = await openSocket({ address, token });
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const request = { method: 'POST', url: '/v1/queues/q/settle', headers } as const;

    await body({
      REST: async (payload) => (await app.inject({ ...request, payload })).statusCode,
      'the socket': async (payload) => (await call('settle', { queue: 'q' }, payload)).status,
    }).finally(() => socket.terminate());
  });
}

const server = new SharedServer(withTransports);
test.after(() => server.end());

/** Runs `body` with a limit that is unused. */
async function withLimit(transport: Transport, body: (statuses: Statuses) => Promise<void>) {
  const statusOf = (await server.get())[transport];
  clock.time += 5_000;

  await body(async (count, request) => {
    const payload = typeof request === 'string' ? request : JSON.stringify(request);
    const statuses: number[] = [];
    while (statuses.length < count) {
      statuses.push(await statusOf(payload));
    }
    return statuses;
  });
}

const times = (count: number, status: number): number[] => Array(count).fill(status);

const counted: Record<string, [body: object | string, status: number]> = {
  'an ack': [ack, 200],
  'a heartbeat with an ack': [{ ...heartbeat('valid'), ...ack }, 200],
  'a heartbeat with a result': [
    { ...heartbeat('valid'), ackWithResult: [{ lease: 'valid', result: 1 }] },
    200,
  ],
  'a heartbeat of an invalid lease': [heartbeat('stale'), 200],
  'a heartbeat of a valid and an invalid lease': [heartbeat('valid', 'stale'), 200],
  'a heartbeat of a cancelled lease': [heartbeat('cancelled'), 200],
  'a forbidden heartbeat': [heartbeat('forbidden'), 403],
  'a heartbeat with a wrong field': [{ extend: 1 }, 400],
  'a body that is no JSON': ['{"extend"', 400],
};

for (const transport of ['REST', 'the socket'] as const) {
  const testLimit = (title: string, body: (statuses: Statuses) => Promise<void>) =>
    test(`over ${transport}, ${title}`, () => withLimit(transport, body));

  testLimit('valid heartbeats leave the limit to other calls, and outlast it', async (statuses) => {
    assert.equal(await statuses(10, heartbeat('valid', 'valid')), times(10, 200));
    assert.equal(await statuses(4, ack), [200, 200, 200, 429]);
    assert.equal(await statuses(10, { ...heartbeat('valid'), late: true }), times(10, 200));
  });

  for (const [name, [body, status]] of Object.entries(counted)) {
    testLimit(`${name} counts towards the limit`, async (statuses) => {
      assert.equal(await statuses(4, body), [...times(rateLimit, status), 429]);
      assert.equal(await statuses(1, ack), [429]);
    });
  }

  testLimit('a worker learns of an ended lease although the limit is used up', async (statuses) => {
    await statuses(rateLimit, ack);
    assert.equal(await statuses(1, heartbeat('cancelled')), [200]);
    assert.equal(await statuses(1, heartbeat('valid', 'stale')), [200]);
    assert.equal(await statuses(1, heartbeat('stale')), [429]);
  });

  testLimit('heartbeats that meet a failover do not count', async (statuses) => {
    assert.equal(await statuses(10, heartbeat('partition_unavailable')), times(10, 503));
    assert.equal(await statuses(1, ack), [200]);
  });

  testLimit(
    'valid heartbeats have a bound, which accepted calls do not lower',
    async (statuses) => {
      await statuses(rateLimit, ack);
      const free = limits.freeHeartbeatsPerSecond;
      assert.equal(await statuses(free + 1, heartbeat('valid')), [...times(free, 200), 429]);
    },
  );
}

test('a large body counts before it is read', () =>
  withLimit('REST', async (statuses) => {
    const padded = JSON.stringify(heartbeat('valid')).padEnd(limits.socketMessageBytesMax + 1);
    assert.equal(await statuses(4, padded), [200, 200, 200, 429]);
  }));

test.run();
