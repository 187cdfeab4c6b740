import { once } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { Delivery, SettleRequest } from '../../../proto/http/messages.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { gate } from '../test/gate.ts';
import { withClock } from '../test/with-clock.ts';
import { withNodeAndClient } from '../test/with-node.ts';
import { LeaseHeartbeat } from './lease-heartbeat.ts';
import { ReceivedMessage } from './received-message.ts';

const leaseMs = 600_000;
const extended = { outcome: 'extended' } as const;
const stale = { lease: '', error: { code: 'stale_lease' } };

/** A heartbeat whose calls are recorded. `respond` gives the result for all leases of a request. */
function recorded(respond: (request: SettleRequest) => unknown = () => extended) {
  const requests: NonNullable<SettleRequest['extend']>[] = [];
  const otherCalls: string[] = [];
  const heartbeat = new LeaseHeartbeat('jobs', {
    async sendHeartbeat(_group, request) {
      requests.push(request.extend!);
      const result = (await respond(request)) as typeof extended;
      return { results: request.extend!.map(() => result) };
    },
  });

  const settle = async ({ kind }: { kind: string }) => {
    otherCalls.push(kind);
    return extended;
  };
  const receive = (lease: string) => {
    const leaseUntil = new Date(Date.now() + 5_000).toISOString();
    return new ReceivedMessage(
      'jobs',
      { id: lease, lease, leaseUntil } as Delivery,
      settle,
      heartbeat,
    );
  };
  const run = (lease: string) => {
    const message = receive(lease);
    heartbeat.hold(message, leaseMs, () => {});
    return message;
  };
  return { heartbeat, requests, otherCalls, receive, run };
}

test('one request extends all leases, and carries the newest progress', () =>
  withClock(async (pass) => {
    const { requests, run } = recorded();
    const first = run('a');
    run('b');
    await pass(800);
    first.progress(1);
    first.progress(2);
    await pass(1_000);
    assert.equal(requests, [
      [
        { lease: 'a', leaseMs, progress: 2 },
        { lease: 'b', leaseMs },
      ],
    ]);
  }));

test('overlapping quick jobs cause no request, even with a progress', () =>
  withClock(async (pass) => {
    const { heartbeat, requests, run } = recorded();
    let previous = run('first');
    for (let count = 0; count < 30; count++) {
      const next = run(`${count}`);
      next.progress(1);
      heartbeat.drop(previous);
      previous = next;
      await pass(100);
    }
    assert.equal(requests, []);
  }));

test("a heartbeat does not shorten the handler's own extension", () =>
  withClock(async (pass) => {
    const { requests, run } = recorded();
    await run('a').extend(3_600_000);
    await pass(1_000);
    assert.equal(requests, [[{ lease: 'a', leaseMs: 3_599_000 }]]);
  }));

test('a progress that the node has no memory for is sent twice, and the lease is still extended', () =>
  withClock(async (pass) => {
    const { requests, run } = recorded(({ extend }) =>
      extend![0]!.progress ? Promise.reject(new ChasquiError('too_many_requests')) : extended,
    );
    const message = run('a');
    for (const progress of [1, 2, 3]) {
      message.progress(progress);
      await pass(300);
    }
    assert.equal(
      requests.flat().map(({ progress }) => progress),
      [1, undefined, 2, undefined, undefined],
    );
  }));

for (const [cancelled, kind] of [
  [true, 'cancelled'],
  [false, 'lease_lost'],
  [undefined, 'lease_lost'],
] as const) {
  test(`a refusal with cancelled: ${cancelled} gives ${kind}`, () =>
    withClock(async (pass) => {
      const { run } = recorded(() => ({ ...stale, cancelled }));
      const { signal } = run('a');
      await pass(3_000);
      assert.is(signal.reason.kind, kind);
    }));
}

test('a cancelled message that has not started is released at once', () =>
  withClock(async (pass) => {
    const { heartbeat, otherCalls, receive } = recorded(() => ({ ...stale, cancelled: true }));
    heartbeat.hold(receive('a'), leaseMs);
    await pass(1_000);
    assert.equal(otherCalls, ['release']);
  }));

test('a lease that a delayed heartbeat has revived is released again', () =>
  withClock(async (pass) => {
    const response = gate();
    const { otherCalls, run } = recorded(() => response.opened.then(() => extended));
    const message = run('a');
    await pass(1_000);
    await message.release();
    response.open();
    await pass(5);
    assert.equal(otherCalls, ['release', 'release']);
  }));

test('with a node that refuses checks, the signal of a message aborts at the end of its lease', () =>
  withClock(async (pass) => {
    const { requests, receive } = recorded(() =>
      Promise.reject(new ChasquiError('too_many_requests')),
    );
    const { signal } = receive('a');
    await pass(4_900);
    assert.not(signal.aborted);
    await pass(1_200);
    assert.equal([signal.reason.kind, requests.length], ['lease_lost', 2]);
  }));

test('a tenant with a limit of 2 who cancels and resends ten times never runs 3', () =>
  withClock((pass) =>
    withNodeAndClient(async (client) => {
      await client.queues.create({
        name: 'jobs',
        leaseMs,
        dedupUntil: 'end',
        fairBy: 'key',
        maxLeasedPerKey: 2,
      });
      const jobs = client.queue('jobs');
      const send = (dedupId: string) => jobs.send({ payload: 1, key: 'ana', dedupId });
      const running: number[] = [];
      const reasons: string[] = [];
      const worker = jobs.work(
        async (_, { signal }) => {
          running.push(worker.running);
          await once(signal, 'abort');
          reasons.push(signal.reason.kind);
        },
        { concurrency: 10, onError() {} },
      );
      await send('other');
      await send('job');
      await waitUntil('both run', () => running.length === 2);

      for (let round = 1; round <= 10; round++) {
        await jobs.cancel('job');
        await send('job');
        const { ready, leased } = (await jobs.info()).counts;
        assert.equal([ready, leased], [1, 1]);
        assert.match(JSON.stringify(await jobs.why()), 'with 1 cancelled but not stopped yet');

        await pass(1_000);
        await waitUntil('the new job runs', () => running.length === 2 + round);
      }
      assert.equal([Math.max(...running), reasons], [2, Array(10).fill('cancelled')]);
    }),
  ));

test('in a batch, a deletion aborts the signal of its message, and deleting the queue aborts all', () =>
  withClock((pass) =>
    withNodeAndClient(async (client) => {
      await client.queues.create({ name: 'jobs', leaseMs });
      const jobs = client.queue('jobs');
      const { id } = await jobs.send({ payload: 1 });
      await jobs.send({ payload: 2 });
      const signals: AbortSignal[] = [];
      const worker = jobs.workBatch(
        (messages, { signal }) => {
          signals.push(...messages.map((message) => message.signal), signal);
          return once(signal, 'abort');
        },
        { onError() {} },
      );
      worker.catch(() => {});
      await waitUntil('it runs', () => signals[0]);

      await jobs.removeMessage(id);
      await pass(1_000);
      await waitUntil('it is notified', () => signals[0]!.aborted);
      assert.equal(
        signals.map(({ reason }) => reason?.kind),
        ['cancelled', undefined, undefined],
      );

      await client.queues.remove('jobs');
      await pass(1_000);
      await waitUntil('the batch is notified', () => signals[2]!.reason?.kind === 'cancelled');
    }),
  ));

test('a receive loop learns of a purge, and its release frees the slot', () =>
  withClock((pass) =>
    withNodeAndClient(async (client) => {
      await client.queues.create({ name: 'jobs', leaseMs, maxLeased: 1 });
      const jobs = client.queue('jobs');
      await jobs.send({ payload: 1 });
      await using loop = jobs.receive();
      const message = (await loop.next()).value!;
      const { signal } = message;

      await jobs.purge();
      await jobs.send({ payload: 2 });
      await pass(1_000);
      await waitUntil('it is notified', () => signal.reason?.kind === 'cancelled');
      assert.is((await jobs.consumers()).length, 1);

      await message.release();
      assert.is((await loop.next()).value!.json(), 2);
    }),
  ));

test('an ack from elsewhere aborts a message only if its lease had expired before', () =>
  withClock(async (pass) => {
    const { receive } = recorded(() => ({ ...stale, cancelled: false, acked: true }));
    const expired = receive('expired');
    await pass(5_000);
    const signals = [expired.signal, receive('valid').signal];

    await pass(1_100);
    assert.equal(
      signals.map(({ reason }) => reason?.kind),
      ['lease_lost', undefined],
    );
  }));

test.run();
