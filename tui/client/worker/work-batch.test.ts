import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { ReceivedMessage } from '../receive/received-message.ts';
import { gate } from '../test/gate.ts';
import { withWorker } from '../test/with-worker.ts';
import { type BatchHandler, Reject } from './worker.ts';

const payloadsOf = (messages: ReceivedMessage[]) => messages.map((message) => message.json());

test('a full batch starts at once, and the rest waits `waitMs` from its first message', () =>
  withWorker(async ({ queue, jobs, options, pass }) => {
    queue.push(1, 2, 3, 4);
    const batches: unknown[] = [];
    void jobs.workBatch((messages) => batches.push(payloadsOf(messages)), {
      ...options,
      size: 3,
      waitMs: 100,
    });
    await waitUntil('it asks for more', () => queue.received.length === 3);
    await pass(95);
    queue.push(5);
    await waitUntil('it asks for more', () => queue.received.length === 4);
    assert.equal(batches, [[1, 2, 3]]);
    await pass(5);
    await waitUntil('all are acked', () => queue.leases('ack').length === 5);
    assert.equal(batches[1], [4, 5]);
    assert.equal(
      queue.received.map(({ max }) => max),
      [3, 3, 2, 1],
    );
  }));

test('single messages of a batch fail or are settled by the handler, and its end decides for the others', () =>
  withWorker(async ({ queue, jobs, options, errors }) => {
    queue.push(1, 2, 3, 4, 5, 6, 7, 8);
    void jobs.workBatch(
      async (messages, { fail }) => {
        const [first, second, third] = messages.splice(0);
        fail(first!, new Reject('no use'));
        fail(second!, 'later');
        await third!.ack();
        if (first!.json() === 5) {
          fail({} as never, 'a stranger');
        }
      },
      { ...options, size: 4 },
    );
    await waitUntil('all are settled', () => queue.settled.length === 8);
    const numbers = (kind: string) => queue.leases(kind).join('').replaceAll('lease-', '');
    assert.equal(['reject', 'nack', 'ack'].map(numbers), ['15', '268', '347']);
    assert.is(queue.settled.find(({ lease }) => lease === 'lease-6')!.error, 'later');
    assert.match((errors.at(-1) as Error).message, 'is not in this batch');
  }));

test('one lost lease does not disturb its batch', () =>
  withWorker(async ({ queue, jobs, options, pass }) => {
    queue.stale.add('lease-1');
    queue.push(1, 2);
    const done = gate();
    let handlerSignal: AbortSignal | undefined;
    const handler: BatchHandler = (_, { signal }) => {
      handlerSignal = signal;
      return done.opened;
    };
    void jobs.workBatch(handler, { ...options, leaseMs: 1_200 });
    await waitUntil('it runs', () => handlerSignal);
    for (const count of [1, 2, 3]) {
      await pass(400);
      await waitUntil('the other is extended', () => queue.leases('extend').length === count);
      await jobs.info();
    }
    assert.not(handlerSignal!.aborted);
    done.open();
    await waitUntil('the other is acked', () => queue.leases('ack').length === 1);
  }));

test('a stop gives back a batch that is still filling', () =>
  withWorker(async ({ queue, jobs, options, stop }) => {
    queue.push(1);
    const work = jobs.workBatch(() => {}, { ...options, waitMs: 100 });
    await waitUntil('it asks for more', () => queue.received.length === 2);
    stop();
    await work;
    assert.equal(queue.settled, [{ kind: 'release', lease: 'lease-1' }]);
  }));

test('a message that crashes its consumers gets a batch of its own', () =>
  withWorker(async ({ queue, jobs, options }) => {
    queue.push(1, 2, 3);
    queue.alone.add(1);
    const batches: unknown[][] = [];
    void jobs.workBatch((messages) => batches.push(payloadsOf(messages)), {
      ...options,
      size: 2,
      waitMs: 100,
    });
    await waitUntil('all are acked', () => queue.leases('ack').length === 3);
    assert.equal(batches, [[1], [2, 3]]);
  }));

test.run();
