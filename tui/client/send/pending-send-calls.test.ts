import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { Chasqui } from '../chasqui.ts';
import type { PayloadSchema } from '../receive/payload-schema.ts';
import { gate } from '../test/gate.ts';
import { rejection } from '../test/rejection.ts';
import { ScriptedLog } from '../test/scripted-log.ts';
import { ScriptedQueue } from '../test/scripted-queue.ts';
import { type ClientRig, withClient } from '../test/with-client.ts';
import { type AdvanceClock, withClock } from '../test/with-clock.ts';
import { nextTick } from '../transport/timers.ts';
import type { CallOptions } from '../transport/transport.ts';

const timeoutMs = 2_000;
const longTimeout = { timeoutMs: 600_000 };
const never = new Promise<never>(() => {});

/** A list that fills the send buffer about ten times. */
const longList = () => Array.from({ length: 100 }, (_, payload) => ({ payload }));
const smallBuffer = { unsentBytesMax: 3_000 };

const schemaOf = (validate: (value: unknown) => unknown) =>
  ({ '~standard': { version: 1, validate } }) as PayloadSchema;

const schemas = {
  no: undefined,
  'a synchronous': schemaOf((value) => ({ value })),
  'an asynchronous': schemaOf((value) => nextTick().then(() => ({ value }))),
  'a partly asynchronous': schemaOf((value) =>
    (value as number) % 7 === 3 ? nextTick().then(() => ({ value })) : { value },
  ),
};

for (const [kind, schema] of Object.entries(schemas)) {
  const senders = {
    send: (client: Chasqui, list: { payload: number }[]) =>
      client.queue('q', { schema }).send(list),
    publish: (client: Chasqui, list: { payload: number }[]) =>
      client.topic('t', { schema }).publish('a', list),
  };
  for (const [verb, send] of Object.entries(senders)) {
    test(`with ${kind} schema, a list to ${verb} waits for space, and close waits for the list`, () => {
      const log = new ScriptedLog();
      log.makeTopic('t', 1);
      return withClient(
        (asked) => log.topicDefinition(asked) ?? log.accept(asked),
        async ({ client }) => {
          const list = longList();
          const sent = send(client, list);
          list.length = 0;

          await client.close();

          assert.equal(
            log.accepted.map(({ payload }) => ({ payload })),
            longList(),
          );
          assert.is((await sent).length, 100);
          const refused = await rejection(send(client, longList()));
          assert.match(refused.message, /^100 of 100 .*This client is closed/);
        },
        smallBuffer,
      );
    });
  }
}

test('single sends and lists of one handle keep their order, however long each check takes', () => {
  const log = new ScriptedLog();
  return withClient(
    (asked) => log.accept(asked),
    async ({ client }) => {
      const queue = client.queue('q', { schema: schemas['a partly asynchronous'] });
      const messages = longList();

      const calls: Promise<unknown>[] = [];
      while (messages.length > 0) {
        calls.push(queue.send(messages.shift()!), queue.send(messages.splice(0, 3)));
        await (calls.length % 3 === 0 ? nextTick() : undefined);
      }

      await Promise.all(calls);
      assert.equal(
        log.accepted.map(({ payload }) => ({ payload })),
        longList(),
      );
    },
  );
});

test('close waits for a single send whose schema check or Blob is not ready', () => {
  const log = new ScriptedLog();
  return withClient(
    (asked) => log.accept(asked),
    async ({ client }) => {
      const sent = Promise.all([
        client.queue('q', { schema: schemas['an asynchronous'] }).send({ payload: 1 }),
        client.queue('q').send({ payload: new Blob(['2']) }),
      ]);

      await client.close();

      assert.is(log.accepted.length, 2);
      await sent;
    },
  );
});

test('a hand-written schema that returns no object lets a send pass', () => {
  const log = new ScriptedLog();
  return withClient(
    (asked) => log.accept(asked),
    async ({ client }) => {
      await client.queue('q', { schema: schemaOf(() => true) }).send({ payload: 1 });

      assert.is(log.accepted.length, 1);
    },
  );
});

test('a call with nothing to send does not wait for the schema check of an earlier call', () => {
  const log = new ScriptedLog();
  return withClient(
    (asked) => log.accept(asked),
    async ({ client }) => {
      const check = gate();
      const schema = schemaOf((value) => check.opened.then(() => ({ value })));
      const queue = client.queue('q', { schema });
      const earlier = queue.send({ payload: 1 });

      let endedCount = 0;
      void queue.send([]).then(() => endedCount++);
      void queue.send({ payload: new Map() }).catch(() => endedCount++);
      await nextTick();
      const endedDuringCheck = endedCount;

      check.open();
      await earlier;
      assert.is(endedDuringCheck, 2);
    },
  );
});

interface SlowRig extends ClientRig {
  readonly log: ScriptedLog;
  readonly jobs: ScriptedQueue;
  readonly pass: AdvanceClock;
  /** Lets the node respond to the sends so far. */
  respond(): void;
  /** Closes the client, and fails unless that takes exactly its timeout. */
  closeInOneTimeout(): Promise<void>;
}

/** A client in virtual time. Its node responds to sends only when the test says so. */
function withSlowNode(body: (rig: SlowRig) => Promise<void>): Promise<void> {
  const log = new ScriptedLog();
  const jobs = new ScriptedQueue('jobs');
  let response = gate();
  const respond = () => {
    response.open();
    response = gate();
  };

  return withClock((pass) =>
    withClient(
      (asked) =>
        asked.path.includes('jobs')
          ? jobs.script(asked)
          : response.opened.then(() => log.accept(asked)),
      (rig) => {
        const closeInOneTimeout = async () => {
          let isClosed = false;
          const closed = rig.client.close().then(() => (isClosed = true));
          await nextTick();
          await pass(timeoutMs - 100);
          assert.not(isClosed);
          await pass(100);
          await closed;
        };
        return body({ ...rig, log, jobs, pass, respond, closeInOneTimeout });
      },
      { timeoutMs, onOutage() {}, ...smallBuffer },
    ),
  );
}

const awaitedSends: Record<string, (client: Chasqui) => Promise<unknown>> = {
  'a request': (client) => client.queue('q').request({ payload: 1 }, longTimeout),
  'a send with wait': (client) =>
    client.queue('q').send({ payload: 1 }, { ...longTimeout, wait: true }),
  'a long list with wait': (client) =>
    client.queue('q').send(longList(), { ...longTimeout, wait: true }),
};

for (const [kind, send] of Object.entries(awaitedSends)) {
  test(`close gives ${kind} only the client's timeout, and its outcome is then unknown`, () =>
    withSlowNode(async ({ client, sends, pass, closeInOneTimeout }) => {
      const error = rejection(send(client));
      await waitUntil('it is on its way', () => sends().length > 0);
      await pass(2 * timeoutMs);

      await closeInOneTimeout();

      assert.is((await error).code, 'outcome_unknown');
    }));

  test(`${kind} that has reached no node fails at the close with timed_out`, () =>
    withSlowNode(async ({ client, node, closeInOneTimeout }) => {
      await node.stop();
      const error = rejection(send(client));

      await closeInOneTimeout();

      assert.is((await error).code, 'timed_out');
    }));

  test(`close does not wait out ${kind} that a handler awaits`, () =>
    withSlowNode(async ({ client, jobs, sends, closeInOneTimeout }) => {
      let code: string | undefined;
      jobs.push(1);
      void client.queue('jobs').work(() => send(client).catch((error) => (code = error.code)));
      await waitUntil('it is on its way', () => sends().length > 0);

      await closeInOneTimeout();

      assert.equal([code, jobs.leases('ack')], ['outcome_unknown', ['lease-1']]);
    }));
}

test("a request that a handler makes long after the close has the client's whole timeout", () =>
  withSlowNode(async ({ client, jobs, sends, pass }) => {
    const firstStep = gate();
    let code: string | undefined;
    jobs.push(1);
    const worker = client.queue('jobs').work(async () => {
      await firstStep.opened;
      await client
        .queue('q')
        .request({ payload: 1 }, longTimeout)
        .catch((error) => (code = error.code));
    });
    await waitUntil('the job runs', () => worker.running === 1);
    const closed = client.close();
    await pass(2 * timeoutMs);

    firstStep.open();
    await waitUntil('it is on its way', () => sends().length > 0);
    await pass(timeoutMs - 100);
    assert.is(code, undefined);

    await pass(100);
    await closed;
    assert.is(code, 'outcome_unknown');
  }));

const obstacles: Record<string, (client: Chasqui, options: CallOptions) => Promise<unknown>> = {
  'a cancel': (client, options) => client.queue('q').cancel('a', options),
  'a full buffer': (client, options) =>
    client.queue('q').send({ payload: 'x'.repeat(3_000) }, options),
};

for (const [obstacle, start] of Object.entries(obstacles)) {
  test(`at the close, a send with wait gives up behind ${obstacle} that has a long timeout`, () =>
    withSlowNode(async ({ client, pass }) => {
      const aborter = new AbortController();
      const aborted = start(client, { ...longTimeout, signal: aborter.signal }).catch(() => {});
      const list = [{ payload: 1, dedupId: 'a' }];
      const error = rejection(client.queue('q').send(list, { ...longTimeout, wait: true }));
      const closed = client.close();

      await pass(timeoutMs);
      assert.is((await error).code, 'timed_out');

      aborter.abort();
      await Promise.all([aborted, closed]);
    }));
}

test('a list behind a cancel keeps its timeout and its signal in a half-full buffer', () =>
  withSlowNode(async ({ client, pass }) => {
    const queue = client.queue('q');
    const others = new AbortController();
    const options = { ...longTimeout, signal: others.signal };
    const othersEnded = Promise.allSettled([
      queue.send({ payload: 'x'.repeat(1_500) }, options),
      queue.cancel('a', options),
    ]);

    const list = [{ payload: 1, dedupId: 'a' }];
    const aborter = new AbortController();
    const errors: string[] = [];
    queue.send(list, { signal: aborter.signal }).catch((error) => errors.push(error.name));
    queue.send(list, { ...options, timeoutMs: 100 }).catch((error) => errors.push(error.code));
    aborter.abort();
    await pass(100);
    const errorsInTime = [...errors];

    others.abort();
    await othersEnded;
    assert.equal(errorsInTime, ['AbortError', 'timed_out']);
  }));

test('close waits for a plain send as long as its own timeout allows', () =>
  withSlowNode(async ({ client, sends, pass, respond }) => {
    const single = client.queue('q').send({ payload: 1 }, longTimeout);
    await waitUntil('it is on its way', () => sends().length > 0);
    const closed = client.close();
    await pass(3 * timeoutMs);

    respond();

    await Promise.all([single, closed]);
  }));

test('close waits for a long list beyond its timeout, as long as messages are confirmed', () =>
  withSlowNode(async ({ client, log, sends, pass, respond }) => {
    const sent = client.queue('q').send(longList());
    const closed = client.close();

    for (let requests = 1; log.accepted.length < 100; requests++) {
      await waitUntil('a request is on its way', () => sends().length === requests);
      await pass(timeoutMs / 2);
      const before = log.accepted.length;
      respond();
      await waitUntil('it is stored', () => log.accepted.length > before);
    }

    await closed;
    assert.is((await sent).length, 100);
  }));

test('in an outage, close gives up a long list after one timeout, with the outcome of each message', () =>
  withSlowNode(async ({ client, sends, pass, closeInOneTimeout }) => {
    const error = rejection(client.queue('q').send(longList()));
    await waitUntil('it is on its way', () => sends().length > 0);
    await pass(timeoutMs / 2);

    await closeInOneTimeout();

    const codes = ((await error).results as { code: string }[]).map(({ code }) => code);
    assert.equal([codes.length, codes[0], codes.at(-1)], [100, 'outcome_unknown', 'timed_out']);
  }));

test('close gives up a send whose schema check hangs, and never sends it', () =>
  withSlowNode(async ({ client, sends, closeInOneTimeout }) => {
    const queue = client.queue('q', { schema: schemaOf(() => never) });
    const errors = Promise.all([queue.send({ payload: 1 }), queue.send(longList())].map(rejection));

    await closeInOneTimeout();

    assert.equal(
      (await errors).map(({ code }) => code),
      ['timed_out', 'timed_out'],
    );
    assert.equal(sends(), []);
  }));

test.run();
