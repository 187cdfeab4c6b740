import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Delivery, SettleRequest } from '../../../proto/http/messages.ts';
import { queuePaths, userPaths } from '../../../proto/http/paths.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { problem, type ScriptedResponse } from '../test/scripted-node.ts';
import { withClient } from '../test/with-client.ts';
import { type AdvanceClock, takeTime, withClock } from '../test/with-clock.ts';
import { LeaseHeartbeat } from './lease-heartbeat.ts';
import { ReceivedMessage } from './received-message.ts';

const leaseMs = 60_000;
const slowBackoff = { baseMs: 5_000, maxMs: 5_000 };
const extended = { outcome: 'extended' } as const;

const deliveryOf = (lease: string) =>
  ({ id: lease, lease, leaseUntil: new Date(Date.now() + leaseMs).toISOString() }) as Delivery;

/** Runs one job. `respond` gives the result of each heartbeat, and `times` says when it was sent. */
function runJob(respond: (timeoutMs: number) => Promise<unknown>, kind = 'held') {
  const begun = performance.now();
  const times: number[] = [];
  const heartbeat = new LeaseHeartbeat('jobs', {
    async sendHeartbeat(_group, _request, { timeoutMs }) {
      times.push(performance.now() - begun);
      return { results: [(await respond(timeoutMs!)) as typeof extended] };
    },
  });

  const message = new ReceivedMessage('jobs', deliveryOf('a'), async () => extended, heartbeat);
  if (kind === 'held') {
    heartbeat.hold(message, leaseMs, () => {});
  }
  return { times, message, signal: message.signal };
}

const gapsOf = (times: number[]) => times.slice(1).map((time, at) => time - times[at]!);
const hang = (ms: number) => takeTime(ms).then(() => Promise.reject(new ChasquiError('timed_out')));

const outages = {
  fail: () => Promise.reject(new ChasquiError('unreachable')),
  'fail slowly': () => hang(400),
  'are refused for their lease': async () => ({ error: { code: 'partition_unavailable' } }),
  hang,
};

for (const [outage, respond] of Object.entries(outages)) {
  for (const kind of ['held', 'watched']) {
    test(`while the heartbeats of a ${kind} lease ${outage}, another follows every 500 ms`, () =>
      withClock(async (pass) => {
        const { times } = runJob(respond, kind);
        await pass(12_000);
        assert.equal(gapsOf(times), Array(22).fill(500));
      }));
  }
}

test('at most 20 heartbeats hang at once', () =>
  withClock(async (pass) => {
    let ended = 0;
    const { times } = runJob((timeoutMs) => hang(timeoutMs).finally(() => ended++));
    await pass(15_100);
    assert.is(times.length - ended, 20);
  }));

test('a progress does not speed up hanging heartbeats', () =>
  withClock(async (pass) => {
    const { times, message } = runJob(() => new Promise(() => {}));
    for (let step = 0; step < 20; step++) {
      message.progress(step);
      await pass(100);
    }
    assert.equal(times, [250, 750, 1_250, 1_750]);
  }));

for (const latencyMs of [600, 5_200]) {
  test(`a node that responds after ${latencyMs} ms extends the lease, at less than twice the rate`, () =>
    withClock(async (pass) => {
      const { times, signal } = runJob(() => takeTime(latencyMs).then(() => extended));
      await pass(leaseMs + 10_000);
      assert.not(signal.aborted);
      assert.ok(times.length < 100, `${times.length} heartbeats in 70 s`);
    }));
}

for (const code of ['forbidden', 'too_many_requests'] as const) {
  test(`heartbeats that get ${code} keep their usual interval`, () =>
    withClock(async (pass) => {
      const { times } = runJob(() => Promise.reject(new ChasquiError(code)));
      await pass(3_000);
      assert.equal(times, [1_000, 2_000, 3_000]);
    }));
}

/** Receives a message from a node that responds to every settlement with `response`. */
function withOutage(
  response: ScriptedResponse,
  body: (message: ReceivedMessage, pass: AdvanceClock, requests: SettleRequest[]) => Promise<void>,
): Promise<void> {
  const requests: SettleRequest[] = [];
  return withClock((pass) =>
    withClient(
      (asked) => {
        if (asked.path !== queuePaths.settle('jobs')) {
          return { body: { messages: [deliveryOf('a')] } };
        }
        requests.push(asked.body);
        return response;
      },
      async ({ client }) => {
        const [message] = await client.queue('jobs').receiveBatch();
        await body(message!, pass, requests);
      },
      { backoff: slowBackoff, timeoutMs: 5_000, onOutage() {} },
    ),
  );
}

const responses: Record<string, ScriptedResponse> = {
  'loses its connections': { drop: true },
  'asks for a retry in 3 s': { ...problem('shutting_down'), headers: { 'retry-after': '3' } },
  'has no leader': { body: { results: [{ error: { code: 'partition_unavailable' } }] } },
};

for (const [outage, response] of Object.entries(responses)) {
  test(`a node that ${outage} gets two heartbeats per second, whatever the backoff`, () =>
    withOutage(response, async (message, pass, requests) => {
      assert.not(message.signal.aborted);
      await pass(4_400);
      assert.is(requests.length, 7);
    }));

  test(`a node that ${outage} gets an ack again after 500 ms, whatever the backoff`, () =>
    withOutage(response, async (message, pass, requests) => {
      const acked = message.ack().catch(() => {});
      await pass(2_000);
      const { length } = requests;
      await pass(4_000);
      await acked;
      assert.is(length, 4);
    }));
}

test('a token that heartbeats may need is renewed every 500 ms, whatever the backoff', () =>
  withClock((pass) =>
    withClient(
      () => ({ drop: true }),
      async ({ client, node }) => {
        client.users.me().catch(() => {});
        await pass(2_000);
        assert.is(node.askedOf(userPaths.refresh).length, 4);
      },
      { token: undefined, refreshToken: 'r', backoff: slowBackoff, onOutage() {} },
    ),
  ));

test.run();
