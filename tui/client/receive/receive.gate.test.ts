import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { gate } from '../test/gate.ts';
import { rejection } from '../test/rejection.ts';
import { problem, type ScriptedRequest } from '../test/scripted-node.ts';
import { ScriptedQueue } from '../test/scripted-queue.ts';
import { withClient } from '../test/with-client.ts';
import { processName } from './process-name.ts';
import type { ReceivedMessage } from './received-message.ts';

const settlePath = '/v1/queues/jobs/settle';

/** Settles message after message until several were fetched at once; returns the first of these. */
async function untilAhead(
  queue: ScriptedQueue,
  loop: AsyncIterableIterator<ReceivedMessage, void>,
) {
  for (;;) {
    const { value: message } = await loop.next();
    if (message === undefined || queue.received.at(-1)!.max !== 1) {
      return message!;
    }
    await message.ack();
  }
}

const numbers = (count: number) => Array.from({ length: count }, (_, n) => n + 1);

test('the loop yields messages one by one and ends with its signal', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1, 2, 3);
  await withClient(queue.script, async ({ client }) => {
    const aborter = new AbortController();
    const seen: unknown[] = [];
    for await (const message of client
      .queue('jobs')
      .receive({ signal: aborter.signal, max: 2, consumer: 'me' })) {
      seen.push(message.json());
      await message.ack();
      if (seen.length === 3) {
        aborter.abort();
      }
    }
    assert.equal(seen, [1, 2, 3]);
    assert.equal(queue.leases('ack'), ['lease-1', 'lease-2', 'lease-3']);
    assert.equal(queue.received[0], {
      max: 1,
      waitMs: 1_000,
      leaseMs: 30_000,
      consumer: 'me',
      process: processName(),
    });
  });
});

test('a message exposes its payload and metadata', async () => {
  const delivery = {
    id: '3-9',
    lease: 'l',
    attempt: 2,
    leaseUntil: '2030-01-01T00:00:30.000Z',
    publishedAt: '2030-01-01T00:00:00.000Z',
    publishedBy: 'ada',
    contentType: 'text/plain',
    key: 'k',
    headers: { a: 'b' },
    payloadBase64: Buffer.from('{"ä":1}').toString('base64'),
  };
  await withClient(
    () => ({ body: { messages: [delivery] } }),
    async ({ client, node }) => {
      const [message] = await client.queue('jobs').receiveBatch({ max: 5, waitMs: 10 });
      const { id, attempt, key, headers, contentType, publishedBy, lease } = message!;
      assert.equal(
        { id, attempt, key, headers, contentType, publishedBy, lease },
        {
          id: '3-9',
          attempt: 2,
          key: 'k',
          headers: { a: 'b' },
          contentType: 'text/plain',
          publishedBy: 'ada',
          lease: 'l',
        },
      );
      assert.is(message!.publishedAt.toISOString(), delivery.publishedAt);
      assert.is(message!.leaseUntil.toISOString(), delivery.leaseUntil);
      assert.is(message!.text(), '{"ä":1}');
      assert.equal(message!.json(), { ä: 1 });
      assert.equal(Buffer.from(message!.bytes()), Buffer.from('{"ä":1}'));
      assert.equal(node.asked[0]!.body, { max: 5, waitMs: 10, process: processName() });
    },
  );
});

test('leaving the loop releases unsettled and prefetched messages', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(...numbers(1_000));
  await withClient(queue.script, async ({ client }) => {
    const loop = client.queue('jobs').receive();
    const handedOut = await untilAhead(queue, loop);
    assert.ok(queue.leased > 1);
    await loop.return();
    assert.ok(queue.leases('release').includes(handedOut.lease));
    assert.is(queue.leased, 0);
  });
});

test('a program that is slow holds one message, however many it may fetch', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(...numbers(10));
  await withClient(queue.script, async ({ client }) => {
    const one = client.queue('jobs').receive({ max: 10 });
    const other = client.queue('jobs').receive({ max: 10 });
    const first = (await one.next()).value as ReceivedMessage;
    const second = (await other.next()).value as ReceivedMessage;
    assert.equal([first.json(), second.json(), queue.waiting], [1, 2, 8]);
  });
});

test('nothing waits beside a message that has failed before, and what was fetched with it is given back', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(...numbers(1_000));
  for (const n of numbers(1_000)) {
    if (n > 500) {
      queue.attempts.set(n, 2);
    }
  }
  await withClient(queue.script, async ({ client }) => {
    const loop = client.queue('jobs').receive({ max: 100 });
    let isAlone = false;
    for await (const message of loop) {
      if (message.attempt > 1) {
        isAlone = queue.leased === 1;
      }
      if (message.attempt > 1) {
        break;
      }
      await message.ack();
    }
    assert.ok(isAlone);
    assert.ok(queue.received.some(({ max }) => (max as number) > 1));
  });
});

test('a message that has failed before is settled before the next one comes, unless the program wants several first', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1, 2, 3);
  for (const n of [1, 2, 3]) {
    queue.attempts.set(n, 2);
  }
  await withClient(queue.script, async ({ client }) => {
    const loop = client.queue('jobs').receive();
    const first = (await loop.next()).value as ReceivedMessage;
    const acked = first.ack();
    await loop.next();
    assert.equal(queue.leases('ack'), ['lease-1']);
    await acked;
    const third = (await loop.next()).value as ReceivedMessage;
    assert.is(third.json(), 3);
  });
});

test('messages that arrive during an abort are released', async () => {
  const queue = new ScriptedQueue('jobs');
  const headersSent = gate();
  const body = gate();
  await withClient(
    async (asked) => {
      if (!asked.path.endsWith('/receive')) {
        return queue.script(asked);
      }
      headersSent.open();
      return { ...(await queue.receive(asked)), bodyAfter: body.opened };
    },
    async ({ client }) => {
      queue.push(1);
      const aborter = new AbortController();
      const next = client.queue('jobs').receive({ signal: aborter.signal }).next();
      await headersSent.opened;
      // A round trip on another connection: the headers have arrived before its response.
      await client.cluster();
      aborter.abort();
      body.open();
      assert.is((await next).done, true);
      assert.equal(queue.leases('release'), ['lease-1']);
    },
  );
});

test('concurrent settlements share a request, and each has its own result', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1, 2, 3, 4, 5, 6);
  queue.stale.add('lease-4');
  await withClient(queue.script, async ({ client, node }) => {
    const messages = await client.queue('jobs').receiveBatch({ max: 6 });
    const [first, second, third, fourth, fifth, sixth] = messages as [
      ReceivedMessage,
      ...ReceivedMessage[],
    ] &
      ReceivedMessage[];
    const outcomes = await Promise.allSettled([
      first!.ack(),
      second!.nack({ delayMs: 5, error: 'not now' }),
      third!.reject('never'),
      fourth!.ack(),
      fifth!.release(),
      sixth!.extend(60_000),
    ]);
    assert.equal(
      outcomes.map((one) => (one.status === 'rejected' ? one.reason.code : 'ok')),
      ['ok', 'ok', 'ok', 'stale_lease', 'ok', 'ok'],
    );
    assert.ok(sixth!.leaseUntil.getTime() > Date.now() + 50_000);
    assert.is(node.askedOf(settlePath).length, 1);
    assert.equal(node.askedOf(settlePath)[0]!.body, {
      ack: ['lease-1', 'lease-4'],
      nack: [{ lease: 'lease-2', delayMs: 5, error: 'not now' }],
      reject: [{ lease: 'lease-3', reason: 'never' }],
      release: ['lease-5'],
      extend: [{ lease: 'lease-6', leaseMs: 60_000 }],
    });
  });
});

test('a settlement is sent again after a lost response; a lease that has ended since is an unknown outcome', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1, 2);
  let lost = 0;
  await withClient(
    async (asked) => {
      const scripted = await queue.script(asked);
      if (asked.path !== settlePath || lost++ > 0) {
        return scripted;
      }
      queue.stale.add('lease-1');
      return { drop: true };
    },
    async ({ client }) => {
      const [first, second] = await client.queue('jobs').receiveBatch({ max: 2 });
      const unknown = rejection(first!.ack());
      await second!.ack();
      assert.is((await unknown).code, 'outcome_unknown');
    },
  );
});

test('a lease whose partition cannot respond is settled a little later, and holds up no other', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1, 2, 3);
  const troubles = ['partition_unavailable', 'too_many_requests', 'partition_unavailable'];
  await withClient(
    async (asked) => {
      const mayRespond = asked.path !== settlePath || !asked.body.ack.includes('lease-1');
      const code = mayRespond ? undefined : troubles.shift();
      if (code === undefined) {
        return queue.script(asked);
      }
      const others = asked.body.ack.filter((lease: string) => lease !== 'lease-1');
      const response = queue.settle({ ...asked, body: { ack: others } }) as {
        body: { results: unknown[] };
      };
      response.body.results.splice(asked.body.ack.indexOf('lease-1'), 0, {
        lease: 'lease-1',
        error: { code },
      });
      return response;
    },
    async ({ client }) => {
      const messages = await client.queue('jobs').receiveBatch({ max: 3 });
      const ended: number[] = [];
      await Promise.all(
        messages.map((message) => message.ack().then(() => ended.push(message.json()))),
      );
      assert.equal(ended, [2, 3, 1]);
      assert.equal(queue.leases('ack'), ['lease-1', 'lease-2', 'lease-3']);
    },
  );
});

test('a settlement with an unknown outcome is retried, and stays unknown if the lease is stale by then', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1, 2);
  const unsure = new Set(['lease-1', 'lease-2']);
  await withClient(
    async (asked) => {
      const [lease] = asked.body?.ack ?? [];
      if (!unsure.delete(lease)) {
        return queue.script(asked);
      }
      if (lease === 'lease-1') {
        queue.stale.add(lease);
      }
      return { body: { results: [{ lease, error: { code: 'outcome_unknown' } }] } };
    },
    async ({ client }) => {
      const [first, second] = await client.queue('jobs').receiveBatch({ max: 2 });
      const error = await rejection(first!.ack());
      assert.is(error.code, 'outcome_unknown');
      assert.match(error.message, /most likely this call settled it/);
      await second!.ack();
    },
  );
});

test('an ack whose response was lost, and whose lease has ended since, is done when the message says so', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1, 2);
  const states: Readonly<Record<string, string>> = { '1-1': 'acked', '1-2': 'ready' };
  await withClient(
    async (asked) => {
      const state = states[asked.path.replace('/v1/messages/', '')];
      if (state !== undefined) {
        return { body: { groups: [{ kind: 'queue', name: 'jobs', state, attempts: 1 }] } };
      }
      const [lease] = asked.body?.ack ?? [];
      if (lease === undefined || queue.stale.has(lease)) {
        return queue.script(asked);
      }
      queue.stale.add(lease);
      return { body: { results: [{ lease, error: { code: 'outcome_unknown' } }] } };
    },
    async ({ client }) => {
      const [first, second] = await client.queue('jobs').receiveBatch({ max: 2 });
      await first!.ack();
      assert.is((await rejection(second!.ack())).code, 'outcome_unknown');
    },
  );
});

test('close waits for pending settlements until their timeout', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  let troubles = 3;
  await withClient(
    (asked) =>
      asked.path === settlePath && troubles-- > 0
        ? { body: { results: [{ lease: 'lease-1', error: { code: 'partition_unavailable' } }] } }
        : queue.script(asked),
    async ({ client }) => {
      const [message] = await client.queue('jobs').receiveBatch();
      const acked = message!.ack();
      await client.close();
      await acked;
      assert.equal(queue.leases('ack'), ['lease-1']);
    },
  );
});

test('reasons are cut to what a node takes, and wrong numbers are refused before they spoil the batch', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  await withClient(queue.script, async ({ client }) => {
    const [message] = await client.queue('jobs').receiveBatch();
    assert.is((await rejection(message!.nack({ delayMs: Number.NaN }))).code, 'invalid_request');
    assert.is((await rejection(message!.extend(10))).issues[0]!.path, '/leaseMs');
    assert.is(
      (await rejection(client.queue('jobs').receive({ max: 0 }).next())).code,
      'invalid_request',
    );
    await message!.reject(`x${'ä'.repeat(1000)}`);
    assert.is(queue.settled[0]!.reason, `x${'ä'.repeat(511)}`);
  });
});

test('the loop goes on through refusals and cut connections once it has begun', async () => {
  const queue = new ScriptedQueue('jobs');
  let failures = 0;
  await withClient(
    (asked: ScriptedRequest) => {
      const failing =
        asked.path.endsWith('/receive') && queue.received.length === 1 && failures < 4;
      if (!failing) {
        return queue.script(asked);
      }
      failures++;
      queue.push(2);
      return failures % 2 === 0 ? { drop: true } : problem('shutting_down');
    },
    async ({ client }) => {
      queue.push(1);
      const seen: unknown[] = [];
      for await (const message of client.queue('jobs').receive({ max: 1 })) {
        seen.push(message.json());
        if (seen.length === 2) {
          break;
        }
      }
      assert.equal([seen, failures], [[1, 2], 4]);
    },
    { timeoutMs: 300 },
  );
});

test('a permanent refusal ends the loop with its error', async () => {
  await withClient(
    () => problem('queue_not_found', { detail: 'There is no queue named jobs.' }),
    async ({ client }) => {
      const error = await rejection(client.queue('jobs').receive().next());
      assert.equal(
        [error.code, error.message, error.requestId],
        ['queue_not_found', 'There is no queue named jobs.', 'request-1'],
      );
    },
  );
});

test('leases of prefetched messages are extended, and a message whose lease is lost is skipped', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.leaseMs = 1_000;
  queue.push(...numbers(1_000));
  await withClient(queue.script, async ({ client }) => {
    const loop = client.queue('jobs').receive({ max: 3 });
    const first = await untilAhead(queue, loop);
    const n = first.json<number>();
    const last = 1_000 - queue.waiting;
    queue.stale.add(`lease-${last}`);
    queue.push('new');
    await waitUntil(
      'the others are extended',
      () => last === n + 1 || queue.leases('extend').includes(`lease-${n + 1}`),
    );
    await waitUntil('the lost one is refused', () => queue.refused.has(`lease-${last}`));
    assert.not(queue.leases('extend').includes(first.lease));
    await first.ack();
    const rest: unknown[] = [];
    for await (const message of loop) {
      rest.push(message.json());
      await message.ack();
      if (rest.length === 3) {
        break;
      }
    }
    assert.not(rest.includes(last));
  });
});

test('leaving during an outage does not wait long for releases', async () => {
  const queue = new ScriptedQueue('jobs');
  const never = gate();
  queue.push(1, 2);
  await withClient(
    async (asked) => {
      if (asked.path === settlePath) {
        await never.opened;
      }
      return queue.script(asked);
    },
    async ({ client }) => {
      for await (const _ of client.queue('jobs').receive()) {
        break;
      }
      await client.close();
      never.open();
    },
    { timeoutMs: 3_600_000 },
  );
});

test('closing the client ends its loops and gives back what they hold', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1, 2);
  await withClient(queue.script, async ({ client }) => {
    const loop = client.queue('jobs').receive();
    await loop.next();
    await client.close();
    assert.equal(queue.leases('release'), ['lease-1']);
    assert.is((await loop.next()).done, true);
  });
});

test.run();
