import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { TestClock, withRuntime } from '../../runtime/test/with-runtime.ts';
import type { Call } from '../../test/rig/http/call-app.ts';
import { type BrokerEdge, withBrokerEdge } from '../../test/rig/http/with-broker-edge.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';

const path = '/v1/schedules/poll';
const poll = { name: 'poll', queue: 'jobs', everyMs: 10_000, message: { payload: 1 } };

/** Runs a test with the queue `jobs` of alice. */
const withQueue = (body: (alice: Call, edge: BrokerEdge) => Promise<void>) =>
  withBrokerEdge(async (edge) => {
    const alice = await edge.as('alice');
    await alice('POST', '/v1/queues', { json: { name: 'jobs' } });
    await body(alice, edge);
  });

/** Moves the clock to the schedule's next time, and returns the schedule after that run. */
async function nextRun({ clock }: BrokerEdge, call: Call) {
  const { body } = await call('GET', path);
  // A schedule without its queue shows no next time.
  const { nextAt = new Date(Date.parse(body.lastRun?.dueAt) + body.everyMs).toISOString() } = body;
  clock.tick(Date.parse(nextAt) - clock.now());
  return waitUntil('the schedule has run', async () => {
    const { body } = await call('GET', path);
    return body.lastRun?.dueAt === nextAt && body;
  });
}

test('a schedule sends its exact message at each due time, in the name of its owner', () =>
  withQueue(async (alice, edge) => {
    const message =
      '{"payload":{"n": 12345678901234567890},"key":"k","headers":{"a":"b"},"priority":3,"ttlMs":60000}';
    const raw = `{"name":"poll","queue":"jobs","cron":"*/5 * * * *","timezone":"Asia/Kathmandu","message":${message}}`;
    const { status, body: created } = await alice('POST', '/v1/schedules', { raw });
    assert.equal(
      [status, created.nextAt, created.missed],
      [201, '1970-01-01T00:20:00.000Z', 'once'],
    );
    assert.equal(created.message, { ...JSON.parse(message), contentType: 'application/json' });
    const { lastRun, nextAt, sent } = await nextRun(edge, alice);
    assert.equal([nextAt, sent], ['1970-01-01T00:25:00.000Z', 1]);
    const stored = await edge.router.messageStatus(
      { user: 'alice', admin: false },
      lastRun.messageId,
    );
    assert.equal(
      [
        Buffer.from(stored.payload).toString(),
        stored.publishedBy,
        stored.key,
        stored.options?.priority,
        stored.expiresAt,
      ],
      ['{"n": 12345678901234567890}', 'alice', 'k', 3, edge.clock.now() + 60_000],
    );
    assert.equal(
      stored.headers.map(({ name, value }) => `${name} ${value}`),
      ['a b', 'chasqui-schedule poll', `chasqui-due-at ${created.nextAt}`],
    );
  }));

test('a paused schedule sends only when it is run by hand, and resumes from the present', () =>
  withQueue(async (alice, edge) => {
    await alice('POST', '/v1/schedules', { json: poll });
    assert.is((await alice('PATCH', path, { json: { paused: true } })).body.nextAt, undefined);
    edge.clock.tick(35_000);
    const { body: receipt } = await alice('POST', `${path}/run`);
    const { body: resumed } = await alice('PATCH', path, { json: { paused: false } });
    assert.equal(resumed.lastRun, {
      at: new Date(edge.clock.now()).toISOString(),
      messageId: receipt.id,
    });
    assert.is(Date.parse(resumed.nextAt), edge.clock.now() + 10_000);
    await nextRun(edge, alice);
    assert.is((await alice('DELETE', path)).status, 204);
    edge.clock.tick(35_000);
    assert.ok(edge.runtime.queueRunners.every(({ log }) => log.state.schedules.byId.size === 0));
    assert.is((await alice('GET', '/v1/queues/jobs')).body.counts.accepted, 2);
  }));

test('a run that cannot send shows why, is reported once, and the schedule goes on', () =>
  withQueue(async (alice, edge) => {
    const bob = await edge.as('bob');
    const admin = await edge.as('admin');
    await bob('POST', '/v1/schedules', { json: poll });
    const { id } = (await alice('GET', '/v1/queues/jobs')).body;
    const outcomes: unknown[] = [];
    for (const change of [
      () => alice('PATCH', '/v1/queues/jobs', { json: { maxLength: 1 } }),
      () => undefined,
      () => undefined,
      () => alice('PATCH', '/v1/queues/jobs', { json: { private: true } }),
      // The schedule is not paused with its queue, as when the node fails right after the deletion.
      () => edge.runtime.catalogClient.append({ groupRemoved: { id } }),
      async () => {
        await alice('POST', '/v1/queues', { json: { name: 'jobs' } });
        await bob('PATCH', path, { json: { paused: false } });
      },
      () => admin('PATCH', '/v1/users/bob', { json: { disabled: true } }),
      () => admin('POST', '/v1/users/bob/handover', { json: { to: 'alice' } }),
    ]) {
      await change();
      await edge.runtime.definitions.catchUp();
      outcomes.push((await nextRun(edge, admin)).lastRun.skipped ?? 'sent');
    }
    assert.is(
      outcomes.join(' '),
      'sent queue_full queue_full forbidden queue_not_found sent forbidden sent',
    );
    const { sent, skipped } = edge.runtime.stats.scheduleRuns;
    assert.equal(
      [sent, skipped.queue_full, skipped.forbidden, skipped.queue_not_found],
      [3, 2, 2, 1],
    );
    const events = edge.runtime.events
      .since()
      .events.filter(({ code }) => code === 'schedule_skipped');
    assert.equal(
      [events.length, events[0]!.text],
      [4, 'The schedule poll sent nothing to the queue jobs: the queue is full.'],
    );
  }));

test('a schedule pauses with its queue, and is hidden from a new queue of that name until it is resumed', () =>
  withQueue(async (alice, edge) => {
    const bob = await edge.as('bob');
    await alice('POST', '/v1/schedules', { json: poll });
    await alice('DELETE', '/v1/queues/jobs');
    assert.is(
      (await alice('PATCH', path, { json: { paused: false } })).body.code,
      'queue_not_found',
    );
    await bob('POST', '/v1/queues', { json: { name: 'jobs' } });
    const { body: changed } = await alice('PATCH', path, { json: { everyMs: 5_000 } });
    assert.equal([changed.paused, changed.stopped], [true, 'queue_not_found']);
    const resume = { json: { paused: false } };
    const tries = [
      bob('GET', path),
      bob('PATCH', path, resume),
      bob('POST', `${path}/run`),
      bob('DELETE', path),
    ];
    for (const { status } of await Promise.all(tries)) {
      assert.is(status, 403);
    }
    assert.equal((await bob('GET', '/v1/schedules')).body.schedules, []);
    assert.match((await alice('POST', `${path}/run`)).body.detail, 'Resume the schedule');
    edge.clock.tick(35_000);
    await alice('PATCH', path, resume);
    const { sent, skipped } = await nextRun(edge, bob);
    assert.equal([sent, skipped], [1, 0]);
  }));

test("a schedule from an older store belongs to a queue that is older, or that is its owner's", () =>
  withQueue(async (alice, { as, runtime, clock }) => {
    const bob = await as('bob');
    for (const queue of ['jobs', 'own', 'other']) {
      const timing = { everyMs: 1_000, nextAt: clock.now() + 1_000 };
      await runtime.catalogClient.append({
        scheduleDefined: { name: queue, queue, owner: 'bob', ...timing },
      });
    }
    await bob('POST', '/v1/queues', { json: { name: 'own' } });
    await alice('POST', '/v1/queues', { json: { name: 'other' } });
    const stateOf = async (name: string) => (await bob('GET', `/v1/schedules/${name}`)).body;
    await runtime.definitions.catchUp();
    clock.tick(1_000);
    const outcomes = ['jobs', 'own', 'other'].map(async (name) => {
      const lastRun = await waitUntil('it has run', async () => (await stateOf(name)).lastRun);
      return lastRun.skipped ?? 'sent';
    });
    assert.equal(await Promise.all(outcomes), ['sent', 'sent', 'queue_not_found']);
    await bob('DELETE', '/v1/queues/own');
    await bob('POST', '/v1/queues', { json: { name: 'own' } });
    for (const name of ['own', 'other']) {
      assert.is((await stateOf(name)).paused, true);
    }
  }));

test('a schedule stops with the token that made it, until its owner resumes it', () =>
  withQueue(async (alice, edge) => {
    const bob = await edge.as('bob');
    const { id, token } = (
      await bob('POST', '/v1/tokens', { json: { name: 'ci', rights: ['admin', 'publish'] } })
    ).body;
    await bob('POST', '/v1/schedules', { token, json: poll });
    assert.is((await nextRun(edge, bob)).sent, 1);
    await bob('DELETE', `/v1/tokens/${id}`);
    assert.is(
      (await alice('PATCH', path, { json: { paused: false } })).body.stopped,
      'token_ended',
    );
    assert.is((await nextRun(edge, bob)).lastRun.skipped, 'token_ended');
    await bob('PATCH', path, { json: { paused: false } });
    assert.is((await nextRun(edge, bob)).sent, 2);
  }));

test('a user who may pause and run a schedule, but not read its queue, never gets its message', () =>
  withQueue(async (alice, edge) => {
    const bob = await edge.as('bob');
    await alice('PATCH', '/v1/queues/jobs', { json: { private: true } });
    await alice('PUT', '/v1/grants/bob/jobs', { json: { rights: ['admin', 'publish'] } });
    const message = { payload: 'geheim', key: 'geheim', headers: { a: 'geheim' } };
    await alice('POST', '/v1/schedules', { json: { ...poll, message } });
    for (const paused of [true, false]) {
      const { body, text } = await bob('PATCH', path, { json: { paused } });
      assert.equal(
        [body.paused, body.messageHidden, text.includes('geheim')],
        [paused, true, false],
      );
    }
    const { id } = (await bob('POST', `${path}/run`)).body;
    assert.is((await bob('GET', `/v1/messages/${id}`)).body.code, 'message_not_found');
    assert.match((await alice('GET', `/v1/messages/${id}`)).text, 'geheim');
  }));

test('concurrent changes are all kept, and only a new timing moves the next time', () =>
  withQueue(async (alice, edge) => {
    const { nextAt } = (await alice('POST', '/v1/schedules', { json: poll })).body;
    edge.clock.tick(3_000);
    const patches = [
      { missed: 'skip' },
      { message: { payloadBase64: '/w==' } },
      { everyMs: 10_000, queue: 'jobs' },
    ];
    await Promise.all(patches.map((json) => alice('PATCH', path, { json })));
    const { body } = await alice('GET', path);
    assert.equal([body.missed, body.message.payloadBase64, body.nextAt], ['skip', '/w==', nextAt]);
    const { body: daily } = await alice('PATCH', path, { json: { cron: '@daily' } });
    assert.equal(
      [daily.everyMs, daily.timezone, daily.nextAt],
      [undefined, 'UTC', '1970-01-02T00:00:00.000Z'],
    );
  }));

test('a list has the schedules that the caller may see, by page, queue and search', () =>
  withQueue(async (alice, edge) => {
    await alice('POST', '/v1/queues', { json: { name: 'secret', private: true } });
    for (const [name, queue] of Object.entries({ c: 'jobs', b: 'secret', a: 'jobs' })) {
      await alice('POST', '/v1/schedules', { json: { ...poll, name, queue } });
    }
    const names = async (call: Call, query: string) =>
      (await call('GET', `/v1/schedules?${query}`)).body.schedules
        .map(({ name }: { name: string }) => name)
        .join('');
    const { cursor } = (await alice('GET', '/v1/schedules?limit=2')).body;
    const queries = ['', `cursor=${cursor}`, 'queue=secret', 'search=JOBS+!a'];
    assert.equal(await Promise.all(queries.map((query) => names(alice, query))), [
      'abc',
      'c',
      'b',
      'c',
    ]);
    const bob = await edge.as('bob');
    assert.is(await names(bob, ''), '');
    await alice('PATCH', '/v1/queues/jobs', { json: { shared: true } });
    assert.is(await names(bob, ''), 'ac');
  }));

test('each wrong definition is refused with its code, and creates nothing', () =>
  withQueue(async (alice) => {
    const withMessage = (more: object) => ({ message: { payload: 1, ...more } });
    const headers = Object.fromEntries(
      Array.from({ length: limits.headersMax - 1 }, (_, n) => [`h${n}`, '']),
    );
    for (const [change, expected] of [
      [{ everyMs: 999 }, /^invalid_request .*everyMs/],
      [{ everyMs: 1e300 }, /^invalid_request .*everyMs/],
      [{ everyMs: undefined }, /^invalid_options/],
      [{ cron: '@daily' }, /^invalid_options/],
      [{ timezone: 'UTC' }, /^invalid_options/],
      [{ everyMs: undefined, cron: '' }, /^invalid_cron/],
      [
        { everyMs: undefined, cron: '61 * * * *', paused: true },
        /^invalid_cron The minute cannot be 61/,
      ],
      [{ everyMs: undefined, cron: '@daily', timezone: 'Mars/Olympus' }, /^invalid_timezone/],
      [{ queue: 'nowhere' }, /^queue_not_found/],
      [{ message: {} }, /^invalid_request .*message\/payload is needed/],
      [withMessage({ dedupId: 'once' }), /^invalid_request .*dedupId/],
      [withMessage({ headers }), /^invalid_request .*message\/headers must leave room/],
      [withMessage({ delayMs: 2, ttlMs: 1 }), /^expires_before_due/],
      [withMessage({ retryJitter: 5 }), /^invalid_options/],
      [withMessage({ payload: 'x'.repeat(limits.schedulePayloadBytesMax) }), /^payload_too_large/],
    ] as const) {
      const { body } = await alice('POST', '/v1/schedules', { json: { ...poll, ...change } });
      assert.match(
        `${body.code} ${body.issues?.flatMap(Object.values).join(' ') ?? body.detail}`,
        expected,
      );
    }
    assert.equal((await alice('GET', '/v1/schedules')).body, { schedules: [] });
    await alice('POST', '/v1/schedules', { json: poll });
    assert.is(
      (await alice('PATCH', path, { json: { queue: 'other' } })).body.code,
      'invalid_options',
    );
  }));

test('with overlap skip, a run is skipped while the last message is ready, leased or waits for a retry', () =>
  withQueue(async (alice, edge) => {
    await alice('PATCH', '/v1/queues/jobs', { json: { leaseMs: 600_000 } });
    await alice('POST', '/v1/schedules', { json: { ...poll, overlap: 'skip' } });
    let lease = '';
    const receive = async () => {
      lease = (await alice('POST', '/v1/queues/jobs/receive', { json: { waitMs: 0 } })).body
        .messages[0].lease;
    };
    const settle = async (json: object) =>
      assert.is((await alice('POST', '/v1/queues/jobs/settle', { json })).status, 200);
    const steps: [() => unknown, string][] = [
      [() => {}, 'sent'],
      [() => {}, 'overlap'],
      [receive, 'overlap'],
      [() => settle({ nack: [{ lease, delayMs: 15_000 }] }), 'overlap'],
      [() => {}, 'overlap'],
      [() => receive().then(() => settle({ ack: [lease] })), 'sent'],
      [() => receive().then(() => settle({ reject: [{ lease }] })), 'sent'],
      [() => alice('POST', '/v1/queues/jobs/purge', { json: {} }), 'sent'],
      [() => alice('PATCH', path, { json: { overlap: 'allow' } }), 'sent'],
      [() => alice('PATCH', path, { json: { overlap: 'skip' } }), 'overlap'],
    ];
    for (const [index, [step, expected]] of steps.entries()) {
      await step();
      assert.is((await nextRun(edge, alice)).lastRun.skipped ?? 'sent', expected, `step ${index}`);
    }
    assert.is(edge.runtime.stats.scheduleRuns.skipped.overlap, 5);
  }));

const actor = { user: 'alice', admin: false };
const message = { payload: Buffer.from('1'), contentType: 'text/plain', headers: [], key: '' };

test('after a long stop, a restarted node sends the missed times once, or skips them', async () => {
  const options = { storage: new MemoryStorageAdapter(), clock: new TestClock() };
  await withRuntime(async ({ router }) => {
    await router.createQueue(actor, 'jobs', {});
    for (const missed of ['once', 'skip'] as const) {
      await router.schedules.create(actor, missed, {
        queue: 'jobs',
        cron: '@hourly',
        missed,
        message,
      });
    }
  }, options);
  options.clock.tick(5 * 3600_000);
  await withRuntime(async ({ router, clock }) => {
    clock.tick(50);
    const items = await waitUntil('both have run', async () => {
      const { items } = await router.schedules.list(actor, { limit: 9 });
      return items.every(({ lastRun }) => lastRun) && items;
    });
    assert.equal(
      items.map(({ sent, lastRun, nextAt }) => [sent, lastRun?.dueAt, lastRun?.skipped, nextAt]),
      [
        [1, 3600_000, undefined, 6 * 3600_000],
        [0, 3600_000, 'missed', 6 * 3600_000],
      ],
    );
  }, options);
});

test('a node sends no run while its unconfirmed clock may be ahead', () =>
  withQueue(async (alice, edge) => {
    edge.clock.doubtMs = 3600_000;
    await alice('POST', '/v1/schedules', { json: poll });
    edge.clock.tick(10_000);
    // This send is committed after any run that the tick has started.
    await alice('POST', '/v1/queues/jobs/messages', { json: { messages: [{ payload: 1 }] } });
    assert.is((await alice('GET', path)).body.sent, 0);
    edge.clock.doubtMs = 0;
    edge.clock.tick(50);
    await waitUntil('it is sent', async () => (await alice('GET', path)).body.sent === 1);
  }));

test.run();
