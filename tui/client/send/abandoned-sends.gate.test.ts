import { getEventListeners } from 'node:events';
import { runInNewContext } from 'node:vm';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { ChasquiError } from '../chasqui-error.ts';
import { rejection } from '../test/rejection.ts';
import { ScriptedLog } from '../test/scripted-log.ts';
import { problem } from '../test/scripted-node.ts';
import { withClient } from '../test/with-client.ts';
import { withClock } from '../test/with-clock.ts';

test('a message that the program gave up on while no node was up is never sent', async () => {
  const log = new ScriptedLog();
  await withClient(
    (asked) => log.accept(asked),
    async ({ client, node }) => {
      const queue = client.queue('orders');
      // The first time the client does not know the number of partitions yet, the second time it
      // does.
      for (const round of ['new', 'known']) {
        await node.stop();
        const givenUp = rejection(queue.send({ payload: 'given up' }, { timeoutMs: 50 }));
        const wanted = queue.send({ payload: round });
        assert.is((await givenUp).code, 'timed_out');
        await node.restart();
        await wanted;
      }
      assert.equal(
        log.accepted.map(({ payload }) => payload),
        ['new', 'known'],
      );
    },
  );
});

test('closing does not wait for a node once the program gave up on every message', async () => {
  const log = new ScriptedLog();
  for (const isKnown of [false, true]) {
    await withClient(
      (asked) => log.accept(asked),
      async ({ client, node }) => {
        if (isKnown) {
          await client.queue('orders').send({ payload: 1 });
        }
        await node.stop();
        const sent = [1, 2].map((payload) =>
          rejection(client.queue('orders').send({ payload }, { timeoutMs: 50 })),
        );
        await Promise.all(sent);
        await client.close();
      },
      { timeoutMs: 3_600_000 },
    );
  }
});

test("an aborted list rejects with the signal's reason, whatever value that is", async () => {
  const log = new ScriptedLog();
  await withClient(
    (asked) => log.accept(asked),
    async ({ client }) => {
      const list = [{ payload: 1 }, { payload: 2 }];
      for (const reason of [
        'SIGTERM',
        null,
        0,
        { id: '1-1' },
        runInNewContext('new Error("of another realm")'),
      ]) {
        const options = { signal: AbortSignal.abort(reason) };
        const sends = [
          client.queue('orders').send(list, options),
          client.topic('sales').publish('eu', list, options),
        ];
        for (const outcome of await Promise.allSettled(sends)) {
          assert.equal(outcome, { status: 'rejected', reason });
        }
      }
      assert.equal(log.accepted, []);
    },
  );
});

test('in the results of a refused list, an aborted message is an error too', async () => {
  const log = new ScriptedLog();
  await withClient(
    (asked) => log.accept(asked),
    async ({ client }) => {
      const list = [{ payload: Number.NaN }, { payload: 2 }];
      const { results } = await rejection(
        client.queue('orders').send(list, { signal: AbortSignal.abort('SIGTERM') }),
      );
      const [invalid, aborted] = results as ChasquiError[];
      assert.equal(
        [invalid!.code, aborted!.code, aborted!.cause],
        ['invalid_request', 'outcome_unknown', 'SIGTERM'],
      );
    },
  );
});

test("a send's own timeout may be longer than the client's, and does not prolong other sends", async () => {
  const log = new ScriptedLog();
  await withClient(
    (asked) => log.accept(asked),
    async ({ client, node }) => {
      const queue = client.queue('orders');
      for (const round of ['new', 'known']) {
        await node.stop();
        const before = rejection(queue.send({ payload: 'before' }));
        const patient = queue.send({ payload: round }, { timeoutMs: 3_600_000 });
        await before;
        await rejection(queue.send({ payload: 'behind' }));
        await node.restart();
        await patient;
      }
      assert.equal(
        log.accepted.map(({ payload }) => payload),
        ['new', 'known'],
      );
    },
    { timeoutMs: 100, onOutage() {} },
  );
});

test('a list listens to its signal once, and no longer than it is being sent', async () => {
  const log = new ScriptedLog();
  await withClient(
    (asked) => log.accept(asked),
    async ({ client }) => {
      const { signal } = new AbortController();
      const sent = client.queue('orders').send(Array(50).fill({ payload: 1 }), { signal });
      assert.is(getEventListeners(signal, 'abort').length, 1);
      await sent;
      assert.is(getEventListeners(signal, 'abort').length, 0);
    },
  );
});

test("a send's own timeout names the refusal that has delayed it", async () => {
  const error = { code: 'storage_full', retryAfterMs: 1_000 };
  for (const refusal of [
    problem('storage_full', error),
    { status: 207, body: { results: [{ error }] } },
  ]) {
    await withClock((pass) =>
      withClient(
        () => refusal,
        async ({ client, sends }) => {
          const failed = client
            .queue('q')
            .send({ payload: 1 }, { timeoutMs: 10_000 })
            .catch((failure) => failure);
          await waitUntil('it is repeated', () => pass(10).then(() => sends().length > 1));
          await pass(10_000);
          const { message, cause } = await failed;
          assert.equal(
            [cause.code, message],
            ['storage_full', `Not confirmed within 10000 ms (${cause.message})`],
          );
        },
      ),
    );
  }
});

test.run();
