import { once } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { ChasquiError } from '../chasqui-error.ts';
import type { ReceivedMessage } from '../receive/received-message.ts';
import { GroupMessages } from '../resources/receive-settle-browse-calls.ts';
import { gate } from '../test/gate.ts';
import { problem, type Script, type ScriptedRequest } from '../test/scripted-node.ts';
import { ScriptedQueue } from '../test/scripted-queue.ts';
import { sendUntilOnSocket } from '../test/send-until-on-socket.ts';
import { withClient } from '../test/with-client.ts';
import { withClock } from '../test/with-clock.ts';
import { withNodeAndClient } from '../test/with-node.ts';
import { withWorker } from '../test/with-worker.ts';

const never = new Promise<never>(() => {});
const isSettle = ({ path }: ScriptedRequest) => path.endsWith('/settle');
const codesOf = (errors: readonly unknown[]) => errors.map((error) => (error as ChasquiError).code);

/**
 * Moves the clock of `withClock` without running its timers, as a handler does that blocks the
 * event loop.
 */
function block(ms: number): void {
  const { now } = performance;
  performance.now = () => now() + ms;
}

/** A script in which each delivery has its own lease: `lease-x-1`, `lease-x-2`, … */
function withNumberedLeases(queue: ScriptedQueue): Script {
  let deliveries = 0;
  return async (asked) => {
    const response = await queue.script(asked);
    const { messages = [] } = response.body as { messages?: { lease: string }[] };
    for (const message of messages) {
      message.lease += `-${++deliveries}`;
    }
    return response;
  };
}

test('the signal fires at the end of the lease, although the extension still waits for its response', () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  const response = gate();
  const script: Script = (asked) =>
    isSettle(asked) ? response.opened.then(() => queue.script(asked)) : queue.script(asked);
  return withClock((pass) =>
    withClient(script, async ({ client }) => {
      const signals: AbortSignal[] = [];
      const options = { leaseMs: 1_500, onError() {} };
      void client
        .queue('jobs')
        .work((_, { signal }) => signals.push(signal) && once(signal, 'abort'), options);
      await waitUntil('it runs', () => signals[0]);
      await pass(1_495);
      assert.not(signals[0]!.aborted);
      await pass(5);
      response.open();
      assert.is(signals[0]!.reason?.kind, 'lease_lost');
    }),
  );
});

test('a lease is extended a third of its time after its own delivery', () =>
  withWorker(async ({ queue, jobs, options, pass }) => {
    const end = gate();
    const worker = jobs.work(() => end.opened, { ...options, leaseMs: 1_200, concurrency: 2 });
    for (const payload of [1, 2]) {
      queue.push(payload);
      await waitUntil('it runs', () => worker.running === payload);
      await pass(200);
    }
    await waitUntil('the first is extended', () => queue.leases('extend').length === 1);
    await pass(200);
    await waitUntil('the second is extended', () => queue.leases('extend').includes('lease-2'));
    end.open();
  }));

test('an ack is retried for the length of its lease, beyond the timeout of the client', () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  let isDown = true;
  return withClock((pass) =>
    withClient(
      (asked) => (isSettle(asked) && isDown ? problem('shutting_down') : queue.script(asked)),
      async ({ client, node }) => {
        const reported: unknown[] = [];
        const onError = (error: unknown) => reported.push(error);
        void client
          .queue('jobs')
          .work(() => {}, { leaseMs: 600_000, onError, onDone: () => reported.push('done') });
        await waitUntil('the ack is refused', () => node.asked.some(isSettle));
        await pass(3_000);
        isDown = false;
        await waitUntil(
          'the worker has decided',
          async () => reported.length > 0 || (await pass(50)),
        );
        assert.equal(reported, ['done']);
      },
      { timeoutMs: 1_000, backoff: { baseMs: 100, maxMs: 100 } },
    ),
  );
});

test('with the broker unavailable, close() ends two seconds after the grace time', () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  return withClock((pass) =>
    withClient(
      (asked) => (isSettle(asked) ? never : queue.script(asked)),
      async ({ client, node }) => {
        const errors: unknown[] = [];
        const options = {
          leaseMs: 600_000,
          stopGraceMs: 500,
          onError: (error: unknown) => errors.push(error),
        };
        void client.queue('jobs').work(() => {}, options);
        await waitUntil('the ack has left', () => node.asked.some(isSettle));
        const closed = client.close();
        await pass(2_500);
        await closed;
        assert.equal(codesOf(errors), ['outcome_unknown']);
      },
    ),
  );
});

for (const results of [false, true]) {
  test(`a job that outlasts its lease is acked late, unless that was its last attempt (results: ${results})`, () =>
    withNodeAndClient(async (client) => {
      await client.queues.create({ name: 'jobs', leaseMs: 1_000 });
      const jobs = client.queue('jobs');
      await jobs.send([{ payload: 'late' }, { payload: 'last', maxAttempts: 1 }]);
      const reported: string[] = [];
      const ended = gate();
      // Without extensions the lease runs out, as it does in a blocked process.
      const { sendHeartbeat } = GroupMessages.prototype;
      using cleanUp = new DisposableStack();
      cleanUp.defer(() => void Object.assign(GroupMessages.prototype, { sendHeartbeat }));
      GroupMessages.prototype.sendHeartbeat = () => never;
      const worker = jobs.work(() => ended.opened, {
        concurrency: 2,
        results,
        onDone: (message) => reported.push(`${message.json()} done`),
        onError: (error, message) => reported.push(`${message.json()} ${codesOf([error])}`),
      });
      await waitUntil('both run', () => worker.running === 2);
      worker.pause();
      await waitUntil('the leases ran out', async () => (await jobs.info()).counts.leased === 0);
      ended.open();
      await waitUntil('both have ended', () => reported.length === 2);
      assert.equal(reported.sort(), ['last stale_lease', 'late done']);
      assert.is((await jobs.info()).counts.acked, 1);
    }));
}

for (const concurrency of [1, 2]) {
  test(`a job that blocks the process beyond its lease runs once (concurrency ${concurrency})`, () =>
    withNodeAndClient(async (client) => {
      await client.queues.create({ name: 'jobs', leaseMs: 1_000 });
      const jobs = client.queue('jobs');
      await jobs.send({ payload: 1 });
      const reported: unknown[] = [];
      const handler = () => {
        reported.push('run');
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_200);
      };
      void jobs.work(handler, {
        concurrency,
        onDone: () => reported.push('done'),
        onError: (error) => reported.push(error),
      });
      await waitUntil('it has ended', () => reported.length > 1);
      assert.equal(reported, ['run', 'done']);
    }));
}

test('the quick jobs of a busy worker share their fetches and their acks', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs' });
    await sendUntilOnSocket(client);
    const jobs = client.queue('jobs');
    await jobs.send(Array.from({ length: 200 }, (_, payload) => ({ payload })));
    const stop = new AbortController();
    // The messages of one fetch are leased together.
    const fetches = new Map<number, number>();
    let done = 0;
    const handler = ({ leaseUntil }: ReceivedMessage) => {
      fetches.set(Number(leaseUntil), (fetches.get(Number(leaseUntil)) ?? 0) + 1);
      if (++done === 200) {
        stop.abort();
      }
    };
    await jobs.work(handler, { concurrency: 20, signal: stop.signal });
    assert.equal(
      [...fetches.values()].filter((size) => size % 20 !== 0),
      [],
    );
  }));

test('a job that is delivered again while its ack is open is acked with the new lease, and does not run again', () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  queue.stale.add('lease-1-1');
  const deliver = withNumberedLeases(queue);
  const adopted = gate();
  const script: Script = async (asked) => {
    if (queue.received.length === 2 && !isSettle(asked)) {
      adopted.open();
    }
    if (asked.body?.ack?.includes('lease-1-1') && !asked.body.late) {
      queue.push(1);
    }
    if (isSettle(asked)) {
      await adopted.opened;
    }
    return deliver(asked);
  };
  return withClient(script, async ({ client }) => {
    let runs = 0;
    void client.queue('jobs').work(() => runs++);
    await waitUntil('it is acked', () => queue.leases('ack').length > 0);
    assert.equal([runs, queue.leases('ack')], [1, ['lease-1-2']]);
  });
});

test('a late ack whose request fails leaves the error stale_lease', () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  queue.stale.add('lease-1');
  return withClient(
    (asked) => (asked.body?.late ? problem('forbidden') : queue.script(asked)),
    async ({ client }) => {
      const reported: unknown[] = [];
      void client.queue('jobs').work(() => {}, {
        onError: (error) => reported.push(error),
        onDone: () => reported.push({}),
      });
      await waitUntil('it is refused', () => reported.length > 0);
      assert.equal(codesOf(reported), ['stale_lease']);
    },
  );
});

test('a lease that ended while the process was blocked is resumed, and its handler is not disturbed', () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  queue.stale.add('lease-1');
  const script: Script = (asked) => {
    if (asked.body?.late) {
      queue.stale.clear();
    }
    return queue.script(asked);
  };
  return withClock((pass) =>
    withClient(script, async ({ client }) => {
      const end = gate();
      const signals: AbortSignal[] = [];
      void client
        .queue('jobs')
        .work((_, { signal }) => signals.push(signal) && end.opened, { leaseMs: 1_200 });
      await waitUntil('it runs', () => signals[0]);
      block(2_000);
      await pass(400);
      await waitUntil(
        'it is extended',
        () => signals[0]!.aborted || queue.leases('extend').length === 1,
      );
      end.open();
      assert.not(signals[0]!.aborted);
      await waitUntil('it is acked', () => queue.leases('ack').length === 1);
    }),
  );
});

test('a handler that returns because its lease is lost is not acked, and onError gets the error', () =>
  withWorker(async ({ queue, jobs, options, pass, errors }) => {
    queue.push(1);
    queue.stale.add('lease-1');
    const worker = jobs.work(
      (_, { signal }) => once(signal, 'abort').then(() => queue.stale.clear()),
      options,
    );
    await waitUntil('it runs', () => worker.running === 1);
    await pass(queue.leaseMs / 3);
    await waitUntil('it is reported', () => errors.length + queue.settled.length > 0);
    assert.equal([codesOf(errors), queue.settled], [['stale_lease'], []]);
  }));

test('the time limit of a job does not count the jobs that block the process before it', () =>
  withWorker(async ({ queue, jobs, options }) => {
    queue.push(1, 2, 3, 4, 5, 6, 7, 8);
    const handler = () => Promise.resolve().then(() => block(300));
    void jobs.work(handler, { ...options, concurrency: 8, timeoutMs: 1_000 });
    await waitUntil('all are settled', () => queue.settled.length === 8);
    assert.is(queue.leases('ack').length, 8);
  }));

test('timers run between jobs that block the process, and quick jobs share one request', () => {
  const queue = new ScriptedQueue('jobs');
  return withClock(() =>
    withClient(queue.script, async ({ client, node }) => {
      const seen: unknown[] = [];
      const handler = (message: ReceivedMessage) => {
        seen.push(message.json());
        if (message.json() !== 'slow') {
          return;
        }
        block(300);
        setImmediate(() => seen.push('next round'));
      };
      queue.push(1, 2, 3);
      void client.queue('jobs').work(handler, { concurrency: 8 });
      await waitUntil('they are acked', () => queue.settled.length === 3);
      assert.is(node.asked.filter(isSettle).length, 1);
      queue.push('slow', 4);
      await waitUntil('they are acked', () => queue.settled.length === 5);
      assert.equal(seen.slice(3), ['slow', 'next round', 4]);
    }),
  );
});

test('a worker with a prefetch never asks for no message, however its clock jumps', () =>
  withWorker(async ({ queue, jobs, options }) => {
    queue.push(...Array(200).keys());
    const { now } = performance;
    let reads = 0;
    performance.now = () => now() + 60 * Math.floor(++reads / 23);
    void jobs.work(() => new Promise(setImmediate), {
      ...options,
      prefetch: 10,
      leaseMs: 3_600_000,
    });
    await waitUntil('all are acked', () => queue.leases('ack').length === 200);
    assert.not(queue.received.some(({ max }) => max === 0));
  }));

test('a job that a crashed node delivers again runs once, and is acked with its new lease', () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  return withClient(withNumberedLeases(queue), async ({ client }) => {
    const end = gate();
    const started: ReceivedMessage[] = [];
    void client
      .queue('jobs')
      .work((message) => started.push(message) && end.opened, { concurrency: 2 });
    await waitUntil('it runs', () => started.length === 1);
    queue.push(1);
    await waitUntil('it has come again', () => started.at(-1)!.lease === 'lease-1-2');
    end.open();
    await waitUntil('it is acked', () => queue.leases('ack').length > 0);
    assert.equal([started.length, queue.leases('ack')], [1, ['lease-1-2']]);
  });
});

test.run();
