import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { TargetHealth } from './target-health.ts';
import type { TargetResponse } from './webhook-client.ts';

const start = Date.UTC(2030, 0, 1);
const judge = (health: TargetHealth, id: string, response: TargetResponse, ms = 0, more = {}) =>
  health.judge({ id, lease: id, attempt: 1, ...more }, response, {
    now: start + ms,
    steadyNow: ms,
  });

test('a target that takes no requests costs no attempt, and is tried after delays that grow to 10 s', () => {
  const refused = { error: 'connection refused', wasConnected: false };
  for (const response of [refused, { status: 503 }, { status: 429 }]) {
    const health = new TargetHealth();
    const times = Array.from({ length: 6 }, () => {
      const at = health.resumeAt;
      for (const id of ['a', 'b']) {
        assert.equal(judge(health, id, response, at), { release: [id] });
      }
      return health.resumeAt;
    });
    assert.equal(times, [1_000, 3_000, 7_000, 15_000, 25_000, 35_000]);
    assert.is(health.outage?.since, start);
    assert.equal(judge(health, 'a', { status: 202 }, 35_000), { ack: ['a'] });
    assert.is(health.outage, undefined);
  }
});

test('Retry-After sets the delay, as seconds or as a date, up to an hour', () => {
  const headers = [
    '120',
    new Date(start + 90_000).toUTCString(),
    '9'.repeat(400),
    'soon',
    '-5',
    '0',
  ];
  const delays = headers.map((retryAfter) => {
    const health = new TargetHealth();
    judge(health, 'a', { status: 429, retryAfter });
    judge(health, 'b', { status: 200 });
    return health.resumeAt;
  });
  assert.equal(delays, [120_000, 90_000, 3_600_000, 1_000, 1_000, 1_000]);
});

test('a failed message waits for its retry delay, or for Retry-After if that is longer', () => {
  const delayOf = (response: TargetResponse, more: object) =>
    judge(new TargetHealth(), 'a', response, 0, more).nack?.[0]?.delayMs;
  assert.is(delayOf({ status: 500 }, { attempt: 3 }), 20_000);
  assert.is(delayOf({ status: 500 }, { attempt: 1_000 }), 600_000);
  assert.is(delayOf({ status: 500, retryAfter: '1' }, { retryPauseMs: 7_000 }), 7_000);
  assert.is(delayOf({ status: 500, retryAfter: '9' }, { retryPauseMs: 7_000 }), 9_000);
});

test('a message that keeps failing uses its attempts, the next ones are spared once, and five mean an outage', () => {
  const timeout = { error: 'no answer in time', wasConnected: true };
  for (const response of [
    { status: 500 },
    { status: 401 },
    { status: 404 },
    { status: 301 },
    timeout,
  ]) {
    const health = new TargetHealth();
    const isFree = (id: string) => judge(health, id, response).nack![0]!.temporary === true;
    assert.equal([...'aaaaaabcdbcd'].filter(isFree), [...'bcd']);
    assert.is(health.outage, undefined);
    assert.equal([...'efa'].filter(isFree), [...'efa']);
    judge(health, 'g', { status: 200 });
    assert.not(isFree('a'));
  }
});

test('messages that the target calls bad never mean an outage', () => {
  const health = new TargetHealth();
  for (const status of [422, 431]) {
    for (const id of 'abcdefgh') {
      assert.not(judge(health, id, { status }).nack![0]!.temporary);
    }
  }
  assert.is(health.outage, undefined);
});

test('a hundred messages that always fail do not keep a good one from being sent', () => {
  const health = new TargetHealth();
  const dueAt = new Array<number>(101).fill(0);
  for (let requests = 0, ms = 0; ; requests++, ms = health.resumeAt) {
    const next = dueAt.findIndex((due) => due <= ms);
    if (next === 100) {
      break;
    }
    assert.ok(requests < 1_000, 'the good message was never tried');
    dueAt[next] = ms + judge(health, String(next), { status: 504 }, ms).nack![0]!.delayMs;
  }
});

const outageStatuses = [410, 429, 502, 503, 504, 521, 530];

/**
 * Pushes `count` messages, one at a time, for an hour. Returns the attempts that each has used, and
 * the acked ones.
 */
function pushForAnHour(
  count: number,
  statusOf: (message: number, ms: number) => number,
  isLimited = false,
) {
  const health = new TargetHealth();
  const messages = Array.from({ length: count }, (_, id) => ({ id, dueAt: 0, used: 0 }));
  const acked: number[] = [];
  for (let ms = 0; ms < 3_600_000; ms = Math.max(ms + 250, health.resumeAt)) {
    const ready = messages.filter(({ dueAt, used }) => dueAt <= ms && used < 5);
    const next = ready[health.skipped % ready.length];
    if (next === undefined) {
      continue;
    }
    const pushed = { id: String(next.id), lease: '', attempt: next.used + 1 };
    const response = { status: statusOf(next.id, ms) };
    const { ack, nack } = health.judge(
      pushed,
      response,
      { now: start + ms, steadyNow: ms },
      { isLimited },
    );
    if (ack) {
      acked.push(next.id);
    }
    if (nack && !nack[0]!.temporary) {
      next.used++;
    }
    next.dueAt = ack ? Number.POSITIVE_INFINITY : ms + (nack?.[0]?.delayMs ?? 0);
  }
  return { used: messages.map(({ used }) => used), acked };
}

test('one message that always gets the status of an outage lets the others pass, and uses its own attempts', () => {
  for (const status of outageStatuses) {
    for (const isLimited of [false, true]) {
      const { used, acked } = pushForAnHour(4, (id) => (id === 0 ? status : 200), isLimited);
      assert.equal(
        [used, acked],
        [
          [status === 429 ? 0 : 5, 0, 0, 0],
          [1, 2, 3],
        ],
        `${status}`,
      );
    }
  }
});

test('twenty such messages in a row do not stop the ones behind them', () => {
  for (const status of outageStatuses) {
    assert.is(pushForAnHour(30, (id) => (id < 20 ? status : 200)).acked.length, 10, `${status}`);
  }
});

test('an outage costs no attempt, however few messages wait, and also if the target works for moments', () => {
  for (const status of outageStatuses) {
    for (const count of [1, 2, 4, 50]) {
      const { used, acked } = pushForAnHour(count, (_, ms) => (ms < 600_000 ? status : 200));
      assert.equal([Math.max(...used), acked.length], [0, count], `${status}`);
    }
    let acceptedAt = 0;
    const oneIn30s = (_: number, ms: number) => {
      if (ms < acceptedAt + 30_000) {
        return status;
      }
      acceptedAt = ms;
      return 200;
    };
    assert.is(Math.max(...pushForAnHour(500, oneIn30s).used), 0, `${status}`);
  }
});

test('a request that was already open at a refusal does not show that the target works', () => {
  const health = new TargetHealth();
  judge(health, 'a', { status: 503 }, 10);
  health.judge(
    { id: 'b', lease: 'b', attempt: 1 },
    { status: 200 },
    { now: start, steadyNow: 20 },
    { sentAt: 5 },
  );
  for (const ms of [10_000, 20_000]) {
    assert.equal(judge(health, 'a', { status: 503 }, ms), { release: ['a'] });
  }
});

test('a redriven message is not blamed for the next outage', () => {
  const health = new TargetHealth();
  judge(health, 'a', { status: 503 });
  judge(health, 'b', { status: 200 }, 1_000);
  const isFree = (ms: number) =>
    judge(health, 'a', { status: 503 }, ms).nack![0]!.temporary === true;
  assert.equal([10_000, 20_000].map(isFree), [true, false]);
  assert.equal(judge(health, 'a', { status: 503 }, 30_000), { release: ['a'] });
});

test("the body of a refusal is in the message's error, and not in the outage", () => {
  const health = new TargetHealth();
  assert.is(
    judge(health, 'a', { status: 502, body: 'no order 7' }).nack![0]!.error,
    'HTTP 502: no order 7',
  );
  assert.is(health.outage?.error, 'HTTP 502');
});

test.run();
