import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import type { Call } from '../../test/rig/http/call-app.ts';
import {
  type BrokerEdge,
  type BrokerEdgeOptions,
  password,
  withBrokerEdge,
} from '../../test/rig/http/with-broker-edge.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';

/** A message of 400 bytes, which counts as 500. */
const message = { payloadBase64: Buffer.alloc(400).toString('base64') };

/** A node with the users ana and ben. */
class Teams {
  readonly edge: BrokerEdge;
  readonly admin: Call;
  readonly ana: Call;
  readonly ben: Call;

  constructor(edge: BrokerEdge, admin: Call, ana: Call, ben: Call) {
    this.edge = edge;
    this.admin = admin;
    this.ana = ana;
    this.ben = ben;
  }

  async limit(json: object, user = 'ana'): Promise<void> {
    assert.is((await this.admin('PATCH', `/v1/users/${user}`, { json })).status, 200);
  }

  /** Reads the use of a user's quotas. This also counts the bytes. */
  async used(user = 'ana') {
    return (await this.admin('GET', `/v1/users/${user}`)).body.used;
  }

  /** Sends a message as ben, and returns the error code or `stored`. */
  async send(target: string, more: object = {}): Promise<string> {
    const { body } = await this.ben('POST', `/v1/${target}/messages`, {
      json: { messages: [{ ...message, ...more }] },
    });
    return body.code ?? body.results[0].error?.code ?? 'stored';
  }

  /** Lets time pass until the condition holds. */
  until(what: string, condition: () => Promise<boolean>): Promise<boolean> {
    return waitUntil(what, () => {
      this.edge.clock.tick(500);
      return condition();
    });
  }
}

const withTeams = (body: (teams: Teams) => Promise<void>, options?: BrokerEdgeOptions) =>
  withBrokerEdge(async (edge) => {
    const teams = new Teams(
      edge,
      await edge.as('admin'),
      await edge.as('ana'),
      await edge.as('ben'),
    );
    await teams.ana('POST', '/v1/queues', { json: { name: 'jobs' } });
    await body(teams);
  }, options);

test('a full quota refuses sends to its owner only, and an ack frees capacity', () =>
  withTeams(async (teams) => {
    const { ana, ben } = teams;
    await ben('POST', '/v1/queues', { json: { name: 'other' } });
    await teams.limit({ maxBytes: 500 });
    assert.is(await teams.send('queues/jobs'), 'stored');
    await teams.until(
      'the node has counted',
      async () => (await teams.send('queues/jobs')) === 'quota_exceeded',
    );
    const messages = ['jobs', 'other'].map((queue) => ({ queue, ...message }));
    const [refused, stored] = (await ana('POST', '/v1/messages', { json: { messages } })).body
      .results;
    assert.match(
      refused.error.detail,
      /maxBytes of ana allows 500.*Ack, purge.*chasqui user quota ana/,
    );
    assert.ok(stored.id);
    const { body } = await ana('POST', '/v1/queues/jobs/receive', {
      json: { max: 100, waitMs: 0 },
    });
    await ana('POST', '/v1/queues/jobs/settle', {
      json: { ack: body.messages.map(({ lease }: never) => lease) },
    });
    await teams.until(
      'there is capacity',
      async () => (await teams.send('queues/jobs')) === 'stored',
    );
  }));

test('results fill a quota only while their queue has keepResultsMs', () =>
  withTeams(async (teams) => {
    const { ana } = teams;
    const keepResults = (keepResultsMs: number) =>
      ana('PATCH', '/v1/queues/jobs', { json: { keepResultsMs } });
    await teams.limit({ maxBytes: 5_000 });
    await teams.send('queues/jobs');
    const [{ lease }] = (await ana('POST', '/v1/queues/jobs/receive', { json: {} })).body.messages;
    const ackWithResult = [{ lease, result: 'x'.repeat(6_000) }];
    await ana('POST', '/v1/queues/jobs/settle', { json: { ackWithResult } });
    assert.is((await teams.used()).maxBytes, 0);

    await keepResults(86_400_000);
    await teams.until('the results count', async () => (await teams.used()).maxBytes > 6_000);
    const messages = [{ queue: 'jobs', ...message }];
    const [{ error }] = (await ana('POST', '/v1/messages', { json: { messages } })).body.results;
    assert.match(error.detail, /the results of the queue jobs.*Lower its --keep-results/);

    await keepResults(-1);
    await teams.until('they no longer count', async () => (await teams.used()).maxBytes === 0);
  }));

test('the retry of a stored message gets its receipt at a full quota', () =>
  withTeams(async (teams) => {
    const retried = [
      { json: { messages: [message] }, headers: { 'idempotency-key': 'once' } },
      { json: { messages: [{ ...message, dedupId: 'once' }] } },
      { json: { producerId: 'the-first-producer', messages: [{ ...message, sequence: 0 }] } },
    ];
    const send = async (request: object) =>
      (await teams.ben('POST', '/v1/queues/jobs/messages', request)).body.results;
    const first = await Promise.all(retried.map(send));
    await teams.limit({ maxBytes: 1 });
    assert.is(await teams.send('queues/jobs'), 'quota_exceeded');
    for (const [index, request] of retried.entries()) {
      const repeated = index !== 1 && { repeated: true };
      assert.equal(await send(request), [{ ...first[index][0], duplicate: true, ...repeated }]);
    }
    await teams.limit({ maxBytes: 0 });
    assert.is(await teams.send('queues/jobs'), 'stored');
  }));

test('dead letters, subscriptions, and the kept and retained messages of a topic count', () =>
  withTeams(async (teams) => {
    const { ana, ben } = teams;
    await teams.send('queues/jobs');
    const [{ lease }] = (await ana('POST', '/v1/queues/jobs/receive', { json: { waitMs: 0 } })).body
      .messages;
    await ana('POST', '/v1/queues/jobs/settle', { json: { reject: [{ lease }] } });
    assert.is((await ana('GET', '/v1/queues/jobs')).body.counts.dead, 1);
    await ana('POST', '/v1/topics', { json: { name: 'news', retentionMs: 60_000 } });
    await ben('PUT', '/v1/subscriptions/all', { json: { filter: 'news/#' } });
    await teams.send('topics/news', { path: 'a', retain: true });
    await teams.send('topics/news', { path: 'b' });
    assert.equal(
      [(await teams.used()).maxBytes, (await teams.used('ben')).maxBytes],
      [1_500, 1_000],
    );
    teams.edge.clock.tick(60_000);
    await teams.until(
      'the retention ends',
      async () => (await ana('GET', '/v1/topics/news')).body.kept === 0,
    );
    assert.is((await teams.used()).maxBytes, 1_000);
    await teams.limit({ maxBytes: 1_000 });
    assert.is(await teams.send('topics/news'), 'quota_exceeded');
    assert.is((await ben('GET', '/v1/route?address=news/a')).body.refusal.code, 'quota_exceeded');
    assert.is(
      await teams.send('topics/news', { path: 'b', retain: true, payloadBase64: '' }),
      'quota_exceeded',
    );
    assert.is(
      await teams.send('topics/news', { path: 'a', retain: true, payloadBase64: '' }),
      'stored',
    );
    assert.is((await teams.used()).maxBytes, 600);
  }));

test('a full quota shows with what fills it, and a private name only to those who may see it', () =>
  withTeams(async (teams) => {
    const { admin, ana, ben } = teams;
    await ana('POST', '/v1/topics', { json: { name: 'cam', private: true } });
    await ana('POST', '/v1/topics', { json: { name: 'news' } });
    await ben('PUT', '/v1/subscriptions/reader', { json: { filter: 'news/#' } });
    await ana('POST', '/v1/topics/cam/messages', { json: { messages: [message, message] } });
    await teams.send('queues/jobs');
    await teams.limit({ maxBytes: 1_500 });
    assert.equal((await ana('GET', '/v1/users/me')).body.filledBy, [
      { stored: 'retention', bytes: 1_000, kind: 'topic', name: 'cam' },
      { stored: 'messages', bytes: 500, kind: 'queue', name: 'jobs' },
    ]);
    const why = async (call: Call, path: string) => (await call('GET', `/v1/${path}/why`)).body[0];
    const { cause, facts, sentence } = await why(ana, 'queues/jobs');
    const largest = 'the retention of the topic cam';
    assert.equal(
      [cause, facts],
      ['quota_full', { user: 'ana', max: 1_500, stored: 'retention', largest }],
    );
    assert.match(sentence, 'Largest part: the retention of the topic cam.');
    assert.match(
      (await why(ben, 'subscriptions/reader')).sentence,
      /of ana .*the retention of a private topic/,
    );
    const { body } = await ben('POST', '/v1/queues/jobs/messages', {
      json: { messages: [message] },
    });
    assert.match(JSON.stringify(body), /the retention of a private topic\. Acks do not free it/);
    const listed = async (call: Call) => (await call('GET', '/v1/stats')).body.node.fullQuotas;
    const own = [{ user: 'ana', sentence }];
    assert.equal(await Promise.all([admin, ana, ben].map(listed)), [own, own, undefined]);
  }));

test('a quota that fills again and again is one event, and its end is another', () =>
  withTeams(async (teams) => {
    const { admin, ana, edge } = teams;
    const events = async () => {
      const all: { code: string; text: string }[] = (await admin('GET', '/v1/cluster/events')).body
        .events;
      return all.filter(({ code }) => code.startsWith('quota_')).map(({ text }) => text);
    };
    await teams.limit({ maxBytes: 500 });
    for (let round = 0; round < 3; round++) {
      await teams.send('queues/jobs');
      assert.is((await teams.used()).maxBytes, 500);
      await ana('POST', '/v1/queues/jobs/purge', { json: {} });
      assert.is((await teams.used()).maxBytes, 0);
    }
    assert.match(
      (await events()).join('|'),
      /^The quota of ana is full[^|]*the backlog of the queue jobs\.$/,
    );
    edge.clock.tick(60_000);
    await teams.until(
      'the end is reported',
      async () => (await events())[1] === 'The quota of ana has room again.',
    );
  }));

test('the bytes of an automatic topic count for its first user', () =>
  withTeams(async (teams) => {
    const { router } = teams.edge;
    const first = { name: 'home/a', payload: Buffer.from('1'), qos: 0, retain: false } as const;
    await router.mqttTopics.publish({ user: 'ana', admin: false }, [first]);
    assert.is(await teams.send('topics/home'), 'stored');
    await teams.limit({ maxBytes: 500 });
    assert.is(await teams.send('topics/home'), 'quota_exceeded');
  }));

test('a schedule skips its runs at a full quota', () =>
  withTeams(async (teams) => {
    await teams.send('queues/jobs');
    await teams.limit({ maxBytes: 1 });
    await teams.ben('POST', '/v1/schedules', {
      json: { name: 'tick', queue: 'jobs', everyMs: 1_000, message },
    });
    const skipped = async () =>
      (await teams.ben('GET', '/v1/schedules/tick')).body.lastRun?.skipped;
    await teams.until('a run is skipped', async () => (await skipped()) === 'quota_exceeded');
    assert.is((await teams.ben('POST', '/v1/schedules/tick/run')).body.code, 'quota_exceeded');
  }));

test('racing creations of queues, topics, subscriptions and schedules stay within the quotas', () =>
  withTeams(async (teams) => {
    const { ana } = teams;
    await teams.limit({ maxQueues: 2, maxSchedules: 1, maxWebhookRequests: 2 });
    const responses = await Promise.all([
      ana('POST', '/v1/queues', { json: { name: 'a' } }),
      ana('POST', '/v1/topics', { json: { name: 'b' } }),
      ana('PUT', '/v1/subscriptions/c', { json: { filter: '#' } }),
      ...['d', 'e'].map((name) =>
        ana('POST', '/v1/schedules', { json: { name, queue: 'jobs', cron: '@daily', message } }),
      ),
    ]);
    assert.is(responses.filter(({ body }) => body.code === 'quota_exceeded').length, 3);
    const hook = { webhook: 'https://a.example/', webhookSecret: `whsec_${'a'.repeat(32)}` };
    const setHook = (webhookConcurrency: number) =>
      ana('PATCH', '/v1/queues/jobs', { json: { ...hook, webhookConcurrency } });
    assert.match((await setHook(3)).body.detail, 'maxWebhookRequests of ana allows 2');
    assert.is((await setHook(2)).status, 200);
    const used = {
      maxBytes: 0,
      maxQueues: 2,
      maxSchedules: 1,
      maxWebhookRequests: 2,
      maxConnections: 0,
    };
    assert.equal(await teams.used(), used);
    await ana('DELETE', '/v1/queues/jobs');
    assert.is((await ana('POST', '/v1/queues', { json: { name: 'f' } })).status, 201);
  }));

test('a hand-over to a user above the quota works, and then counts', () =>
  withTeams(async (teams) => {
    await teams.ben('POST', '/v1/queues', { json: { name: 'other' } });
    await teams.send('queues/jobs');
    await teams.limit({ maxBytes: 500, maxQueues: 1 }, 'ben');
    assert.is(
      (await teams.admin('POST', '/v1/users/ana/handover', { json: { to: 'ben' } })).body.queues,
      1,
    );
    await teams.until(
      'the bytes have moved',
      async () => (await teams.used('ben')).maxBytes === 500,
    );
    assert.equal([(await teams.used('ben')).maxQueues, (await teams.used()).maxQueues], [2, 0]);
    assert.is(await teams.send('queues/other'), 'quota_exceeded');
  }));

test('only an admin sets quotas and sees those of others, and a token does neither', () =>
  withTeams(async (teams) => {
    const { admin, ana, edge } = teams;
    await teams.limit({ maxQueues: 7 });
    await ana('PUT', '/v1/me/password', {
      json: { currentPassword: password, newPassword: 'another password' },
    });
    for (const name of ['me', 'ANA']) {
      assert.is((await ana('GET', `/v1/users/${name}`)).body.maxQueues, 7);
    }
    const { token } = (
      await admin('POST', '/v1/tokens', { json: { name: 't', pattern: '*', rights: ['admin'] } })
    ).body;
    const refused = await Promise.all([
      ana('PATCH', '/v1/users/ana', { json: { maxQueues: 0 } }),
      ana('GET', '/v1/users/ben'),
      ana('GET', '/v1/users/nobody'),
      edge.call('PATCH', '/v1/users/ana', { token, json: { maxQueues: 0 } }),
      edge.call('GET', '/v1/users/me', { token }),
    ]);
    assert.equal(new Set(refused.map(({ status }) => status)), new Set([403]));
    for (const json of [{ maxQueue: 1 }, { maxQueues: -1 }, { maxBytes: '1GiB' }]) {
      assert.is((await admin('PATCH', '/v1/users/ana', { json })).status, 400);
    }
  }));

test('a full quota holds from the first send after a restart', async () => {
  const storage = new MemoryStorageAdapter();
  await withTeams(
    async (teams) => {
      await teams.send('queues/jobs');
      await teams.limit({ maxBytes: 500 });
    },
    { storage },
  );
  await withTeams(async (teams) => assert.is(await teams.send('queues/jobs'), 'quota_exceeded'), {
    storage,
  });
});

test('a node without a quota of bytes does not count', () =>
  withTeams(async (teams) => {
    const { router, clock } = teams.edge;
    await teams.limit({ maxQueues: 5 });
    router.quotas.countBytes = () => assert.unreachable('it counted') as never;
    clock.tick(1_000);
  }));

test.run();
