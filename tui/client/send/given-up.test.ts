import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { rejection } from '../test/rejection.ts';
import { ScriptedLog } from '../test/scripted-log.ts';
import { withClient } from '../test/with-client.ts';

test('a message that the program gave up on while no node was up is never sent', async () => {
  const log = new ScriptedLog();
  await withClient(
    (asked) => log.accept(asked),
    async ({ client, node }) => {
      const queue = client.queue('orders');
      // The first time the client does not know the number of partitions yet, the second time it does.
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
        if (isKnown) await client.queue('orders').send({ payload: 1 });
        await node.stop();
        const sent = [1, 2].map((payload) => rejection(client.queue('orders').send({ payload }, { timeoutMs: 50 })));
        await Promise.all(sent);
        await client.close();
      },
      { timeoutMs: 3_600_000 },
    );
  }
});

test.run();
