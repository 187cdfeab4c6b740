import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BrokerError } from '../../core/broker-error.ts';
import type { Delivery, SettleRequest, SettleResult } from '../messages/message-types.ts';
import { refusal } from '../messages/send-messages.ts';
import { noLeader } from '../test/change-leader-once.ts';
import { type ConsumerDependencies, GroupConsumer, leasesOf } from './in-broker-consumer.ts';

const done: SettleResult = { outcome: 'acked' };
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };

/**
 * A consumer whose leader settles each lease with `respond`. Its delays move a manual clock, and
 * end at once.
 */
function consumerWith(
  respond: (lease: string, tries: number) => SettleResult,
  tools: Partial<ConsumerDependencies> = {},
) {
  const seen = { requests: [] as SettleRequest[], logged: [] as string[], now: 0 };
  const consumer = new GroupConsumer({ user: 'ana', admin: false }, 'q', {
    calls: {
      receive: async () => [{ lease: 'a' } as Delivery],
      settle: async (_actor, _group, request) => {
        const tries = seen.requests.push(request);
        return leasesOf(request).map((lease) => respond(lease, tries));
      },
    },
    log: { warn: () => seen.logged.push('warn'), error: () => seen.logged.push('error') },
    steady: () => seen.now,
    after: (delayMs, callback) => {
      seen.now += delayMs;
      const timer = setImmediate(callback);
      return () => clearImmediate(timer);
    },
    stopping: new AbortController().signal,
    ...tools,
  });
  return { consumer, seen };
}

const raise = (error: Error): never => {
  throw error;
};

test('only the leases that failed temporarily are settled again', async () => {
  const { consumer, seen } = consumerWith((lease, tries) => {
    if (lease === 'stale') {
      return refusal('stale_lease');
    }
    return lease.startsWith('moved') && tries === 1 ? noLeader() : done;
  });
  const nack = [{ lease: 'moved-2', delayMs: 5, error: 'why' }];
  const extend = [{ lease: 'b', leaseMs: 1_000 }];
  await consumer.settle({
    ack: ['a', 'moved-1', 'stale'],
    nack,
    extend,
    release: ['c', 'moved-3'],
  });
  assert.equal(seen.requests.slice(1), [
    { ...nothing, ack: ['moved-1'], nack, release: ['moved-3'] },
  ]);
  assert.equal(seen.logged, []);
});

test('a request whose outcome is unknown is repeated as a whole', async () => {
  const { consumer, seen } = consumerWith((_, tries) =>
    tries < 3 ? raise(new BrokerError('outcome_unknown')) : done,
  );
  await consumer.settle({ ack: ['a'], release: ['b'] });
  assert.equal(seen.requests, Array(3).fill({ ...nothing, ack: ['a'], release: ['b'] }));
});

test('retries end after their time, with one warning', async () => {
  const { consumer, seen } = consumerWith(noLeader, { retryForMs: 1_000 });
  await consumer.settle({ ack: ['a'] });
  assert.equal(
    [seen.now, seen.requests.length, seen.logged],
    [50 + 100 + 200 + 400 + 500, 6, ['warn']],
  );
});

test('a shutdown ends the backoff, and one last try follows', async () => {
  const stop = new AbortController();
  const after = () => {
    queueMicrotask(() => stop.abort());
    return () => {};
  };
  const { consumer, seen } = consumerWith(noLeader, { after, stopping: stop.signal });
  await consumer.settle({ ack: ['a'] });
  assert.is(seen.requests.length, 2);
});

test('a final error is not retried, and is logged only if leases remain', async () => {
  const cases = [
    [new BrokerError('queue_not_found'), []],
    [new BrokerError('invalid_request'), ['warn']],
    [new TypeError('a fault'), ['error']],
  ] as const;
  for (const [error, logged] of cases) {
    const { consumer, seen } = consumerWith(() => raise(error));
    await consumer.settle({ ack: ['a'] });
    assert.equal([seen.requests.length, seen.logged], [1, logged]);
  }
});

test('messages that arrive after an abort are released', async () => {
  const { consumer, seen } = consumerWith(() => done);
  const request = { max: 1, waitMs: 0, leaseMs: undefined, consumer: 'ana' };
  assert.equal(await consumer.receive(request, AbortSignal.abort()), []);
  assert.equal(seen.requests, [{ ...nothing, release: ['a'] }]);
});

test.run();
