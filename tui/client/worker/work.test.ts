import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { ReceivedMessage } from '../receive/received-message.ts';
import { gate } from '../test/gate.ts';
import { rejection } from '../test/rejection.ts';
import { problem, type ScriptedRequest } from '../test/scripted-node.ts';
import { ScriptedQueue } from '../test/scripted-queue.ts';
import { withClient } from '../test/with-client.ts';
import { Reject } from './worker.ts';

test('returning acks, throwing gives back with a growing delay, throwing Reject makes a dead letter', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push('good', 'bad', 'worse', 'hopeless');
  queue.attempts.set('worse', 4);
  await withClient(queue.script, async ({ client }) => {
    const aborter = new AbortController();
    const reported: unknown[] = [];
    const work = client.queue('jobs').work(
      (message) => {
        const payload = message.json();
        if (payload === 'hopeless') {
          throw new Reject('no such order');
        }
        if (payload !== 'good') {
          throw new Error(`${payload} luck`);
        }
      },
      {
        signal: aborter.signal,
        concurrency: 4,
        backoff: { baseMs: 100, maxMs: 100_000 },
        onError: (error, message) => reported.push([(error as Error).message, message.id]),
      },
    );
    await waitUntil('all are settled', () => queue.settled.length === 4);
    aborter.abort();
    await work;
    const of = (lease: string) => queue.settled.find((one) => one.lease === `lease-${lease}`)!;
    assert.equal(of('good'), { kind: 'ack', lease: 'lease-good' });
    assert.equal(of('hopeless'), {
      kind: 'reject',
      lease: 'lease-hopeless',
      reason: 'no such order',
    });
    assert.is(of('bad').kind, 'nack');
    assert.match(of('bad').error!, /^bad luck\n {2}at .*work\.test/);
    assert.ok(of('bad').delayMs! >= 50 && of('bad').delayMs! <= 100);
    assert.ok(of('worse').delayMs! >= 400 && of('worse').delayMs! <= 800);
    assert.equal(reported.length, 3);
  });
});

test('the next job starts before an ack gets a response, 16 acks at most stay open, and a stop waits for them', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(...Array(30).keys());
  const synced = gate();
  const script = async (asked: ScriptedRequest) => {
    if (asked.path.endsWith('/settle')) {
      await synced.opened;
    }
    return queue.script(asked);
  };
  await withClient(script, async ({ client, node }) => {
    const aborter = new AbortController();
    let started = 0;
    let isOver = false;
    const work = client.queue('jobs').work(() => started++, { signal: aborter.signal });
    void work.then(() => (isOver = true));
    await waitUntil(
      'the 17th job has run',
      () => started === 17 && node.askedOf('/v1/queues/jobs/settle').length === 16,
    );
    await client.queues.info('jobs');
    assert.is(queue.received.length, 17);
    aborter.abort();
    await client.queues.info('jobs');
    assert.not(isOver);
    synced.open();
    await work;
    assert.is(queue.leases('ack').length, 17);
  });
});

test('as many handlers run at once as it says, and no more is fetched than can run', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1, 2, 3, 4, 5);
  await withClient(queue.script, async ({ client }) => {
    const aborter = new AbortController();
    const done = gate();
    let running = 0;
    let most = 0;
    const work = client.queue('jobs').work(
      async () => {
        most = Math.max(most, ++running);
        await done.opened;
        running--;
      },
      { concurrency: 3, signal: aborter.signal },
    );
    await waitUntil('three run', () => running === 3);
    assert.equal([queue.waiting, queue.received.length], [2, 1]);
    done.open();
    await waitUntil('all are acked', () => queue.leases('ack').length === 5);
    aborter.abort();
    await work;
    assert.is(most, 3);
  });
});

test('stopping signals the handlers, waits for them, and gives back what was fetched ahead', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1, 2);
  await withClient(queue.script, async ({ client }) => {
    const aborter = new AbortController();
    const done = gate();
    const signalled: unknown[] = [];
    let started = 0;
    let stopped = false;
    const work = client
      .queue('jobs')
      .work(
        async (message, { signal }) => {
          started++;
          await done.opened;
          signalled.push(signal.reason);
          if (message.json() === 2) {
            throw signal.reason;
          }
        },
        { concurrency: 2, signal: aborter.signal, onError() {} },
      )
      .then(() => {
        stopped = true;
      });
    await waitUntil('two run', () => started === 2);
    aborter.abort('enough');
    assert.not(stopped);
    done.open();
    await work;
    assert.equal(signalled, ['enough', 'enough']);
    // A handler that gave up because of the stop has not failed: no attempt is counted.
    assert.equal(queue.leases('release').sort(), ['lease-1', 'lease-2']);
  });
});

test('messages are fetched ahead while the handlers are quick, and given back at the end', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(...Array.from({ length: 100 }, (_, n) => n));
  // While the clock stands still, every handler is quick.
  const now = performance.now();
  const clock = mock.method(performance, 'now', () => now);
  await withClient(queue.script, async ({ client }) => {
    const aborter = new AbortController();
    const isLastOfResponse = (n: number) => {
      const sizes = queue.received.map(({ max }) => Number(max));
      return sizes.some(
        (_, index) => sizes.slice(0, index + 1).reduce((sum, size) => sum + size) === n + 1,
      );
    };
    let last = 0;
    // Only a handler knows that a response has arrived. The node counts its messages as leased
    // before that.
    const handler = (message: ReceivedMessage) => {
      last = message.json<number>();
      if (!isLastOfResponse(last) || last === 99) {
        aborter.abort();
      }
    };
    await client.queue('jobs').work(handler, { prefetch: 20, signal: aborter.signal });
    assert.ok(
      queue.leases('release').includes(`lease-${last + 1}`),
      `the last handled message is ${last}`,
    );
  }).finally(() => clock.mock.restore());
});

test('a message whose consumers were lost again and again is handled alone', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1, 2, 3, 4, 5, 6);
  queue.alone.add(3);
  await withClient(queue.script, async ({ client }) => {
    const aborter = new AbortController();
    const beside: unknown[] = [];
    const running = new Set<unknown>();
    const work = client.queue('jobs').work(
      async (message) => {
        running.add(message.json());
        await client.cluster();
        if (running.has(3)) {
          beside.push(...running);
        }
        running.delete(message.json());
      },
      { concurrency: 2, signal: aborter.signal },
    );
    await waitUntil('all are acked', () => queue.leases('ack').length === 6);
    aborter.abort();
    await work;
    assert.equal(beside, [3]);
  });
});

test('leases are extended while the handler runs', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  await withClient(queue.script, async ({ client }) => {
    const aborter = new AbortController();
    const done = gate();
    const work = client
      .queue('jobs')
      .work(() => done.opened, { leaseMs: 1_000, signal: aborter.signal });
    await waitUntil('it was extended twice', () => queue.leases('extend').length >= 2);
    assert.is(queue.settled[0]!.leaseMs, 1_000);
    done.open();
    await waitUntil('it is acked', () => queue.leases('ack').length === 1);
    aborter.abort();
    await work;
  });
});

test('a lost lease fires the signal of its handler, and nothing is settled', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.stale.add('lease-1');
  queue.push(1);
  await withClient(queue.script, async ({ client, node }) => {
    const aborter = new AbortController();
    const lost = gate();
    const work = client.queue('jobs').work(
      async (_message, { signal }) => {
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        assert.is(signal.reason.code, 'stale_lease');
        lost.open();
      },
      { leaseMs: 1_000, signal: aborter.signal, onError() {} },
    );
    await lost.opened;
    queue.push(2);
    await waitUntil('the next one runs', () => queue.received.length === 2);
    aborter.abort();
    await work;
    const asked = node.askedOf('/v1/queues/jobs/settle').map((one) => Object.keys(one.body));
    assert.equal(
      asked.flat().filter((kind) => !['extend', 'late', 'release'].includes(kind)),
      [],
    );
  });
});

test('a handler may settle by itself', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  await withClient(queue.script, async ({ client }) => {
    const aborter = new AbortController();
    await client.queue('jobs').work(
      async (message) => {
        await message.nack({ delayMs: 7 });
        aborter.abort();
      },
      { signal: aborter.signal },
    );
    assert.equal(queue.settled, [{ kind: 'nack', lease: 'lease-1', delayMs: 7 }]);
  });
});

test('a permanent failure ends the work after its handlers', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  const done = gate();
  await withClient(
    (asked) => {
      if (!asked.path.endsWith('/receive') || queue.received.length === 0) {
        return queue.script(asked);
      }
      done.open();
      return problem('queue_not_found');
    },
    async ({ client }) => {
      const work = client.queue('jobs').work(() => done.opened, { concurrency: 2 });
      assert.is((await rejection(work)).code, 'queue_not_found');
      assert.equal(queue.leases('ack'), ['lease-1']);
    },
  );
});

test('closing the client stops its work', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  await withClient(queue.script, async ({ client }) => {
    const started = gate();
    const work = client.queue('jobs').work(async (message, { signal }) => {
      started.open();
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      await message.ack();
    });
    await started.opened;
    await client.close();
    await work;
    assert.equal(queue.leases('ack'), ['lease-1']);
  });
});

test('work that cannot start fails within its timeout', async () => {
  await withClient(
    () => problem('shutting_down'),
    async ({ client }) => {
      const error = await rejection(client.queue('jobs').work(() => {}));
      assert.is(error.code, 'shutting_down');
      const wrong = await rejection(client.queue('jobs').work(() => {}, { concurrency: 0 }));
      assert.is(wrong.code, 'invalid_request');
    },
    // The first retry delay would end after the timeout.
    { timeoutMs: 3_600_000, backoff: { baseMs: 1e8, maxMs: 1e8 } },
  );
});

test.run();
