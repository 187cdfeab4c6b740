import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import mqtt from 'mqtt';
import { Webhook } from 'standardwebhooks';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, type QueueClient } from '../../../tui/client/client.ts';
import { maintenanceDefaults } from '../../runtime/store/maintenance.ts';
import { ana as mqttLogin } from '../mqtt/mqtt-node.ts';
import { PacketClient } from '../mqtt/packet-client.ts';
import { userToken } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { take, withOldStore } from './old-data.ts';
import { expectWholeShop } from './old-shop.ts';

/** Results last as long as the history, so it must not expire, however old a store gets. */
const endlessHistory = {
  ...maintenanceDefaults,
  history: { bytes: 2 ** 26, ms: Number.POSITIVE_INFINITY },
};

const listen = ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'];

test('a data directory of format 1 (commit 1e71801) opens with everything that was in it', () =>
  withOldStore('store-format-1', { date: '2027-01-01' }, async ({ nodes }) => {
    await using stranger = await connect({ nodes });
    const logIn = async (username: string) =>
      connect({
        nodes,
        token: (await stranger.sessions.logIn({ username, password: 'long password' })).accessToken,
      });
    await using ana = await logIn('ana');
    await using bob = await logIn('bob');

    const orders = ana.queue('orders');
    const counted = {
      accepted: 7,
      ready: 4,
      leased: 0,
      scheduled: 1,
      acked: 1,
      dead: 1,
      expired: 0,
      dropped: 0,
    };
    assert.equal((await orders.info()).counts, counted);
    const [dead] = (await orders.browse({ state: 'dead' })).messages;
    assert.equal([dead!.payload, dead!.error], [{ n: 2 }, 'spoilt']);

    const [third, fourth, text, bytes] = await take(orders, 4);
    assert.equal(
      [third!.json(), third!.attempt, third!.key, third!.headers],
      [{ n: 3 }, 2, 'k', { kind: 'order' }],
    );
    assert.equal([fourth!.json(), fourth!.attempt], [{ n: 4 }, 1]);
    assert.is(text!.text(), 'Grüße');
    assert.equal([...bytes!.bytes()], [0, 255, 1]);

    const [bill] = await take(bob.queue('bills'), 1);
    assert.equal(bill!.json(), { amount: 5 }, 'bob was given permission for a private queue');
    assert.ok((await ana.queue('mail').info()).paused);
    const [sale] = await take(ana.subscription('eu'), 1);
    assert.equal(sale!.json(), { n: 10 });
  }));

test('a data directory of format 2 opens with its descriptions and changed owners, from a checkpoint and from the log', () =>
  withOldStore('store-format-2', { date: '2026-12-26' }, async ({ admin }) => {
    for (const name of ['checkpointed', 'logged']) {
      for (const resource of [admin.queue(name), admin.topic(name), admin.subscription(name)]) {
        const { owner, options } = await resource.info();
        assert.equal([owner, options.description], ['bob', `Größe: ${name}`]);
      }
      for (const group of [admin.queue(name), admin.subscription(name)]) {
        assert.equal((await take(group, 1))[0]!.json(), { name });
      }
    }
  }));

test('a data directory of feature level 3 opens with its key order, priorities, retained messages and MQTT sessions', () =>
  withOldStore(
    'store-format-2-level-3',
    { date: '2026-12-26', listen },
    async ({ admin, addresses }) => {
      const broker = addresses[1]!;
      for (const name of ['checkpointed', 'logged']) {
        const deliveries = await admin.messages.receive(name, { max: 3 });
        assert.is(deliveries.map(({ payload }) => payload).join(), 'urgent,first');

        const got: string[] = [];
        const device = mqtt.connect(broker, {
          clientId: name,
          clean: false,
          username: 'ana',
          password: 'long password',
        });
        device.on('message', (topic, payload) => got.push(`${topic} ${payload}`));
        await waitUntil('the session delivers', () => got.length === 1);
        await device.subscribeAsync(`${name}/state`);
        await waitUntil('the retained message arrives', () => got.length === 2);
        await device.endAsync();
        assert.equal(got, [`${name}/set on`, `${name}/state off`]);
      }
    },
  ));

/**
 * Points a paused webhook at a local server. Returns the first push, after checking its signature.
 */
async function firstPush(queue: QueueClient): Promise<{ id: string; payload: unknown }> {
  const secret = `whsec_${btoa('s'.repeat(24))}`;
  await using target = createServer().listen(0, '127.0.0.1');
  await once(target, 'listening');
  const pushed = once(target, 'request');
  await queue.update({
    webhook: `http://127.0.0.1:${(target.address() as AddressInfo).port}`,
    webhookHeaders: {},
  });
  await queue.resume();
  const [request, response] = await pushed;
  const body = await buffer(request);
  response.writeHead(204, { connection: 'close' }).end();
  return {
    id: request.headers['webhook-id'],
    payload: new Webhook(secret).verify(body, request.headers),
  };
}

test('a data directory of feature level 4 opens with its results, schedules, webhooks and watch grants', () =>
  withOldStore(
    'store-format-2-level-4',
    { date: '2026-12-26', maintenance: endlessHistory, webhookAllow: ['127.0.0.1'] },
    async ({ admin }) => {
      const { grants } = await admin.grants.list();
      assert.equal(
        grants.map(({ username, pattern, rights }) => `${username} ${pattern} ${rights}`),
        ['ana checkpointed watch', 'ana logged watch'],
      );
      for (const [name, ackedId] of Object.entries({ checkpointed: '4-2', logged: '4-12' })) {
        assert.equal((await admin.messages.ended(ackedId)).result, { answer: name });
        const sent = await admin.messages.receive(name, { max: 10 });
        assert.is(sent.map(({ payload }) => payload).join(), '1,2,3,4,5,6');

        const { everyMs, paused, sent: runs, lastRun } = await admin.schedules.get(name);
        assert.equal([everyMs, paused, runs], [2_000, true, 1]);
        const manual = await admin.schedules.run(name);
        const [old, again] = await take(admin.queue(`${name}-runs`), 2);
        assert.equal(
          [old!.id, old!.headers['chasqui-due-at']],
          [lastRun!.messageId, lastRun!.dueAt],
        );
        assert.equal([again!.id, again!.key, again!.json()], [manual.id, 'k', 'tick']);

        const hook = admin.queue(`${name}-hook`);
        const { options } = await hook.info();
        assert.equal(
          [options.webhook, options.webhookConcurrency],
          ['https://shop.invalid/hooks', 2],
        );
        assert.is((await firstPush(hook)).payload, name);
      }
    },
  ));

test('a data directory of commit c4bb6b09 opens after kill -9 with its messages, results, schedules and MQTT sessions', () =>
  withOldStore(
    'store-c4bb6b09',
    { date: '2026-12-27', maintenance: endlessHistory, listen },
    async ({ admin, addresses }) => {
      const broker = addresses[1]!;
      for (const [name, ackedId] of Object.entries({ checkpointed: '4-2', logged: '4-18' })) {
        const queue = admin.queue(name);
        assert.equal((await admin.messages.ended(ackedId)).result, { answer: name });
        const [dead] = (await queue.browse({ state: 'dead' })).messages;
        assert.equal([dead!.payload, dead!.error], ['spoilt', 'no good']);
        const [urgent, first, second] = await take(queue, 3);
        assert.equal([urgent!.json(), first!.json(), second!.json()], ['urgent', 'a1', 'a2']);
        assert.equal([urgent!.priority, first!.key, first!.headers], [9, 'a', { kind: 'order' }]);

        const { cron, timezone, paused } = await admin.schedules.get(name);
        assert.equal([cron, timezone, paused], ['0 3 * * *', 'America/Lima', true]);
        const published = await take(admin.subscription(name), 2);
        assert.is(published.map((message) => message.text()).join(), 'off,on');

        const device = await new PacketClient(broker, 4).connect({
          ...mqttLogin,
          clientId: name,
          clean: false,
        });
        assert.equal([device.connack.sessionPresent, await device.payloads(1)], [true, ['on']]);
        await device.subscribe(`${name}/state`);
        assert.equal(await device.payloads(1), ['off']);
        await device.disconnect();
      }
    },
  ));

test('a data directory of feature level 5 opens after kill -9 with its grants, quotas, labels and moved dead letters', () =>
  withOldStore('store-format-2-level-5', { date: '2026-12-27' }, async ({ admin }) => {
    assert.ok((await admin.clusterSettings()).closed);
    for (const name of ['checkpointed', 'logged']) {
      const { deadTo, rate, labels } = (await admin.queue(name).info()).options;
      assert.equal([deadTo, rate, labels], [`${name}-dead`, '1000/d', { team: name }]);
      assert.is((await take(admin.queue(name), 1))[0]!.json(), 'waiting');
      assert.is((await take(admin.queue(`${name}-dead`), 1))[0]!.json(), 'spoilt');
      assert.is((await admin.users.info(name)).maxQueues, 3);
      const mayPublish = async (path: string) =>
        (
          await admin.grants.explain({
            username: name,
            action: 'publish',
            name: `${name}-fleet/${path}`,
          })
        ).decisions[0]!.allowed;
      assert.equal(
        [await mayPublish(`${name}/state`), await mayPublish('other/state')],
        [true, false],
      );
    }
  }));

/**
 * The lease token that commit e2a567f4 gave a consumer, and the `webhook-id` that it sent to a
 * failing target.
 */
const rememberedByOthers = {
  checkpointed: { lease: '4.12.4.0.8.1.1.3.19c971c98622ca96', webhookId: 'msg_ebfbee73_15_3-4' },
  logged: { lease: '4.27.16.0.8.1.2.3.3d0da4fad0636f26', webhookId: 'msg_ebfbee73_30_1-5' },
};

test('a data directory of commit e2a567f4 opens after kill -9, and its leases, dedup ids and webhook ids still count', () =>
  withOldStore(
    'store-e2a567f4',
    { date: '2026-12-27', webhookAllow: ['127.0.0.1'] },
    async ({ admin }) => {
      assert.ok((await admin.clusterSettings()).closed);
      assert.ok(
        (await admin.queue('ids').send({ payload: 0, dedupId: '7' })).duplicate,
        'packed dedup ids',
      );
      for (const [name, { lease, webhookId }] of Object.entries(rememberedByOthers)) {
        const queue = admin.queue(name);
        const { deadTo, rate, labels } = (await queue.info()).options;
        assert.equal([deadTo, rate, labels], [`${name}-dead`, '1000/d', { team: name }]);
        assert.equal((await admin.messages.settle(name, { ack: [lease], late: true })).results, [
          { outcome: 'acked' },
        ]);
        assert.ok((await queue.send({ payload: 'again', dedupId: 'waiting' })).duplicate);
        assert.is((await take(queue, 1))[0]!.json(), 'waiting');
        assert.is((await queue.retry()).retried, 1);
        assert.is((await take(queue, 1))[0]!.json(), 'failing');
        assert.is((await take(admin.queue(`${name}-dead`), 1))[0]!.json(), 'spoilt');

        assert.is((await admin.schedules.get(name)).overlap, 'skip');
        assert.is((await admin.users.info(name)).maxQueues, 3);
        assert.is(
          (await admin.grants.list({ username: name })).grants[0]!.pattern,
          `${name}-fleet/%u/#`,
        );
        const hook = admin.queue(`${name}-hook`);
        assert.equal((await hook.info()).webhookHeaderNames, ['x-api-key']);
        assert.equal(await firstPush(hook), { id: webhookId, payload: name });
      }
    },
  ));

/**
 * The values that commit 8cfcedac gave its clients: a lease token, the UUID of a waiting job, and
 * the id of an SQS key.
 */
const issuedByLevel6 = {
  checkpointed: {
    lease: '4.11.5.2.8.1.1.6063242089653710.db28162029a7c8cb',
    uuid: '1cf80bed-7b66-8004-9000-000000000007',
    accessKeyId: 'CQ4EDBE366610A29ED26949D492178E529',
  },
  logged: {
    lease: '4.28.16.2.8.1.2.4849168786983064.28c9d6d827fe9e3f',
    uuid: '5d4d9d46-a33e-8004-9000-000000000012',
    accessKeyId: 'CQ7886CFCFA20BC8B1CE45EFBC5D731973',
  },
};

test('a data directory of commit 8cfcedac opens after kill -9 with its unique jobs, $share groups and deleted users', () =>
  withOldStore(
    'store-8cfcedac',
    { date: '2026-12-28T09:45Z', listen },
    async ({ admin, nodes, addresses }) => {
      const broker = addresses[1]!;
      for (const [name, { lease, uuid, accessKeyId }] of Object.entries(issuedByLevel6)) {
        const login = { username: name, password: 'long password' };
        await using user = await connect({
          nodes,
          token: (await admin.sessions.logIn(login)).accessToken,
        });
        const queue = user.queue(name);
        assert.equal((await user.messages.settle(name, { ack: [lease], late: true })).results, [
          { outcome: 'acked' },
        ]);
        const again = await queue.send({ payload: 'third', dedupId: 'job' });
        assert.equal([again.duplicate, again.id], [true, (await user.messages.status(uuid)).id]);
        assert.is((await take(queue, 1))[0]!.json(), 'second');
        assert.is((await take(user.queue(`${name}-dead`), 1))[0]!.json(), 'spoilt');
        assert.is((await user.tokens.list())[0]!.accessKeyId, accessKeyId);
        assert.is((await user.users.info()).mqtt5WhenFull, 'refuse');

        const session = {
          username: name,
          password: Buffer.from(login.password),
          clientId: name,
          clean: false,
        };
        const member = await new PacketClient(broker).connect(session);
        assert.equal(
          [member.connack.sessionPresent, await member.payloads(1)],
          [true, ['"shared"']],
        );
        await member.disconnect();
        await admin.sessions.logIn({ username: `aa:bb:${name}`, password: 'old password' });
        const refusal = await admin.users
          .register({ ...login, username: `${name}-gone` })
          .catch((error) => error);
        assert.is(refusal.code, 'user_exists');
      }
    },
  ));

test('a data directory of feature level 7 opens after kill -9 with its limits, taken-back jobs, blocks and packed keys', () =>
  withOldStore(
    'store-format-2-level-7',
    { date: '2026-12-29T06:00Z', partitions: 256 },
    async ({ admin, token, nodes }) => {
      const { historyMs, historyBytes } = await admin.clusterSettings();
      assert.equal([historyMs, historyBytes], [86_400_000, 16 * 2 ** 20]);
      for (const [name, scheduled] of Object.entries({ checkpointed: 4_200, logged: 2_000 })) {
        const queue = admin.queue(name);
        const leased = await admin.messages.receive(name, { max: 3 });
        assert.equal(leased.map(({ payload }) => payload).sort(), ['a1', 'b1']);
        assert.is((await queue.browse({ state: 'dead' })).messages[0]!.reason, 'taken_back');
        assert.is((await queue.find('unwanted'))?.state, 'dropped');

        assert.is((await admin.queue(`${name}-keys`).info()).counts.scheduled, scheduled);
        const retry = await fetch(`${nodes}/v1/queues/${name}-keys/messages`, {
          method: 'POST',
          headers: {
            authorization: `Bearer ${token}`,
            'content-type': 'application/json',
            'idempotency-key': '7'.padStart(128, '0'),
          },
          body: JSON.stringify({ messages: [{ payload: 0, deliverAt: '2027-12-01T00:00:00Z' }] }),
        });
        assert.match(await retry.text(), '"duplicate":true');
      }
    },
  ));

test('a data directory of commit 53d98636 opens after kill -9 with its jobs by id, limits by key and times to live', () =>
  withOldStore('store-53d98636', { date: '2026-12-29T13:50Z' }, async ({ admin }) => {
    for (const name of ['checkpointed', 'logged']) {
      const queue = admin.queue(name);
      const jobs = await Promise.all(['hung', 'unwanted', 'later'].map((id) => queue.find(id)));
      assert.equal(
        jobs.map((job) => job?.state),
        ['dead', 'dropped', 'scheduled'],
      );
      assert.ok((await queue.send({ payload: 'again', dedupId: 'later' })).duplicate);
      const leased = await admin.messages.receive(name, { max: 3 });
      assert.equal(leased.map(({ payload }) => payload).sort(), ['a1', 'b1']);
      assert.is((await admin.queue(`${name}-ttl`).info()).counts.ready, 2);
    }
  }));

test('a data directory of commit dbfc4a4f opens after kill -9 with its rule of postponement, repaired jobs and lifetimes', () =>
  withOldStore('store-dbfc4a4f', { date: '2026-12-30T13:00Z' }, async ({ admin }) => {
    for (const name of ['checkpointed', 'logged']) {
      const builds = admin.queue(`${name}-builds`);
      const { postponed, ready, rule } = await builds.postponement();
      assert.equal([postponed, ready, rule?.search], [3, 1, 'json.project:7']);

      const throttled = await admin.queue(`${name}-paced`).postponement();
      assert.equal([throttled.postponed + throttled.ready, throttled.rule?.rate], [3, '1/h']);

      const jobs = admin.queue(`${name}-jobs`);
      const { options, counts } = await jobs.info();
      assert.equal([options.deadTtlMs, options.lateAfterMs], [86_400_000, 5_000]);
      assert.equal([counts.ready, counts.dead], [3, 1]);
      for (const dedupId of ['redriven', 'corrected']) {
        assert.ok((await jobs.send({ payload: 'again', dedupId })).duplicate, dedupId);
      }

      // The messages are older than this, and follow their queue's time to live.
      await jobs.update({ ttlMs: 60_000 });
      await waitUntil('the jobs expire', async () => (await jobs.info()).counts.expired === 3);
    }
  }));

test('a data directory of commit 3654ef45 opens after kill -9 with its rules with conditions, holds and incidents', () =>
  withOldStore('store-3654ef45', { date: '2026-12-31T16:00Z' }, async ({ admin }) => {
    const nextProjects = async (name: string, max: number) => {
      const queue = admin.queue<{ project: number }>(name);
      const batch = await queue.receiveBatch({ max, waitMs: 20_000 });
      return batch.map((message) => message.json().project);
    };

    for (const name of ['checkpointed', 'logged']) {
      const { postponed, rule } = await admin.queue(`${name}-idle`).postponement();
      assert.is(postponed, 3);
      assert.equal([rule?.or, rule?.whenIdle, rule?.maxLeased], [['json.project:9'], true, 2]);
      assert.equal(await nextProjects(`${name}-idle`, 1), [8]);
      assert.equal(await nextProjects(`${name}-idle`, 3), [7, 9]);

      const throttled = await admin.queue(`${name}-paced`).postponement();
      assert.equal([throttled.postponed, throttled.rule?.rate], [3, '1/h']);

      assert.equal(await nextProjects(`${name}-held`, 3), [8]);
      assert.equal(await admin.queue(`${name}-held`).retry({ postponed: true }), { retried: 2 });

      // Only a part of this flood was staged.
      const flood = admin.queue(`${name}-flood`);
      assert.is((await flood.postponement()).postponed, 1_199);
      let delivered = 0;
      await waitUntil('the whole flood is delivered', async () => {
        delivered += (await nextProjects(flood.name, 100)).length;
        return delivered === 1_199;
      });

      const [incident] = await admin.queue(`${name}-failing`).incidents();
      assert.is(incident?.kind, 'failing');
      assert.match(incident!.since, '2026-12-31T15:');
      assert.match(JSON.stringify(incident), 'no licence');
    }
  }));

test('a data directory of commit 87ad01de opens after kill -9 with its kept ids, earlier rules and options', () =>
  withOldStore(
    'store-87ad01de',
    { date: '2027-01-02T20:30Z', maintenance: endlessHistory },
    async ({ admin, nodes }) => {
      await using ana = await connect({ nodes, token: await userToken(nodes) });

      // Ana has sent all jobs. She and bo may only publish to these private queues.
      const sendAgain = async (queue: string, dedupId: string) => {
        const receipt = await ana.queue(queue).send({ payload: 0, dedupId }, { wait: true });
        return [receipt.duplicate, receipt.result];
      };
      for (const name of ['checkpointed', 'logged']) {
        assert.equal(await sendAgain(`${name}-kept`, 'part/1'), [true, 'result of part/1']);
        assert.equal(await sendAgain(`${name}-kept`, 'part/2'), [true, 'result of part/2']);
        assert.equal(await sendAgain(`${name}-kept`, 'silent'), [true, undefined]);
        assert.is((await ana.queue(`${name}-kept`).cancelPrefix('wait')).cancelled, 1);

        const { options } = await admin.queue(`${name}-calls`).info();
        assert.equal([options.maxHoldMs, options.allowFailuresPercent], [300_000, 5]);

        const rules = await admin.queue(`${name}-rules`).postponement();
        assert.equal([rules.postponed, rules.postponedEarlier, rules.rule?.whenIdle], [4, 2, true]);

        // Two jobs of this rule have run in its period.
        const throttled = await admin.queue(`${name}-paced`).postponement();
        assert.equal([throttled.postponed, throttled.rule?.rate], [3, '2/h']);
      }

      // This ack is in the log after the checkpoint that has the queue's other ids.
      assert.equal(await sendAgain('checkpointed-kept', 'part/3'), [true, 'result of part/3']);

      // An id that 0.7.0 has kept belongs to nobody.
      await using bo = await connect({ nodes, token: await userToken(nodes, 'bo') });
      for (const name of ['checkpointed-kept', 'logged-kept']) {
        const receipt = await bo.queue(name).send({ payload: 0, dedupId: 'part/1', replace: true });
        assert.not(receipt.duplicate);
      }

      // The order of the first two publish times is unknown, because they are from level 9.
      await admin.subscriptions.put('since', {
        filter: 'news/#',
        start: { time: '2027-01-02T20:00:00Z' },
      });
      const news = await take(admin.subscription('since'), 4);
      assert.equal(
        news.map((message) => message.json()),
        [1, 2, 'checkpointed', 'logged'],
      );
    },
  ));

test('a data directory of commit 2de6c24a opens after kill -9 with the owners of its ids, its moved jobs and its rates', () =>
  withOldStore(
    'store-2de6c24a',
    { date: '2027-01-04T15:10Z', maintenance: endlessHistory },
    async ({ admin, nodes }) => {
      await using ana = await connect({ nodes, token: await userToken(nodes) });
      await using bo = await connect({ nodes, token: await userToken(nodes, 'bo') });

      // Ana has sent the jobs `acked` and `dead`. She and bo may only publish to their queue.
      for (const name of ['checkpointed', 'logged']) {
        const kept = `${name}-kept`;
        const again = { payload: 0, dedupId: 'acked' };
        assert.is((await ana.queue(kept).send(again, { wait: true })).result, 'done');
        const replaced = bo.queue(kept).send({ ...again, replace: true });
        assert.is(await replaced.catch(({ code }) => code), 'forbidden');

        // The dead letter has moved on, and a copy of it was acked in a third queue.
        const [letter] = (await admin.queue(`${name}-dead`).browse()).messages;
        const copyTo = (to: string) =>
          admin.queues.copyMessages(`${name}-dead`, { to, ids: [letter!.id] });
        await copyTo(`${name}-copies`);
        assert.is((await admin.queue(`${name}-copies`).info()).counts.accepted, 1);

        await copyTo(kept);
        assert.is((await ana.queue(kept).cancel('dead')).cancelled.length, 1);

        const throttled = await admin.queue(`${name}-paced`).postponement();
        assert.equal([throttled.postponed, throttled.rule?.rate], [3, '2/h']);
      }

      // The clean stop has stored that two jobs have used up this rule's rate.
      assert.equal(await admin.queue('checkpointed-paced').receiveBatch({ waitMs: 200 }), []);
    },
  ));

/** The lease that commit e83e3f80 gave a consumer for the job `running`. */
const runningLeases = {
  checkpointed: '1.25.61.2.9.1.1.7671003947103952.3e89e2a0fe89de96',
  logged: '4.53.46.2.9.1.2.6237365257866016.84fc5706fea00ca9',
};

/** A service token from commit e83e3f80. It may only publish to `logged-jobs`. */
const serviceToken =
  'eyJhbGciOiJFZERTQSIsInR5cCI6IkpXVCIsImtpZCI6InVnU0tOQXZjUF9ZSSJ9.eyJzdWIiOiJhbmEiLCJzaWQiOiIya0IzeHUzbGJyRzcyQzBDWi0wbWRRIiwiZXhwIjoxODA3MjIyMDQ5LCJhdWQiOiJkYzk5ZDRmMy04ZGYyLTQyMDMtOWE3MC1kMjk4Njg2NGQwYjQiLCJpc3MiOiJjaGFzcXVpIn0.wi0_V-j7BVKnoVR5lgsOBDOhY9R7Ul5CZQrE7LV_YeIZZVhvDM7YZ_HT4GfY3f8fGWF4Ml3W4v0LODnudgJdBw';

// Release 0.9.0 wrote this store. Besides the things below, it has the shop of old-shop.ts.
test('a data directory of commit e83e3f80 opens after kill -9 with its jobs, rules, tokens, MQTT sessions and incidents', () =>
  withOldStore(
    'store-e83e3f80',
    { date: '2027-01-08T22:10Z', listen, webhookAllow: ['127.0.0.1'] },
    async ({ admin, nodes, addresses }) => {
      await expectWholeShop(nodes);
      await using ana = await connect({ nodes, token: await userToken(nodes) });

      for (const [name, lease] of Object.entries(runningLeases)) {
        const jobs = ana.queue(`${name}-jobs`);
        const { deadTo, keepAckedIds, labels } = (await jobs.info()).options;
        assert.equal([deadTo, keepAckedIds, labels], [`${name}-dead`, true, { team: name }]);
        const settled = await ana.messages.settle(jobs.name, { ack: [lease], late: true });
        assert.equal(settled.results, [{ outcome: 'acked' }]);
        const again = await jobs.send({ payload: 0, dedupId: 'acked' }, { wait: true });
        assert.equal([again.duplicate, again.result], [true, 'done']);
        assert.is((await jobs.find('cancelled'))?.state, 'dropped');
        assert.is((await jobs.find('later'))?.state, 'scheduled');
        assert.is((await take(jobs, 2)).map((job) => job.json()).join(), 'urgent,ordinary');

        const [letter] = (await ana.queue(deadTo!).browse()).messages;
        await ana.queues.copyMessages(deadTo!, { to: jobs.name, ids: [letter!.id] });
        assert.is((await jobs.find('moved'))?.state, 'ready');

        const { postponed, rule } = await ana.queue(`${name}-paced`).postponement();
        assert.equal([postponed, rule?.whenIdle, rule?.maxLeased], [3, true, 2]);

        const hook = ana.queue(`${name}-hook`);
        assert.equal((await hook.info()).webhookHeaderNames, ['x-api-key']);
        assert.is((await firstPush(hook)).payload, name);

        const session = { ...mqttLogin, clientId: name, clean: false };
        const device = await new PacketClient(addresses[1]!, 4).connect(session);
        assert.equal([device.connack.sessionPresent, await device.payloads(1)], [true, ['"on"']]);
        await device.subscribe(`${name}-lamp/state`);
        assert.equal(await device.payloads(1), ['"off"']);
        await device.disconnect();
      }

      await using producer = await connect({ nodes, token: serviceToken });
      assert.ok(
        (await producer.queue('logged-jobs').send({ payload: 0, dedupId: 'later' })).duplicate,
      );
      assert.is((await admin.users.info('bo')).maxQueues, 3);

      const [incident] = await ana.queue('failing').incidents();
      assert.equal([incident?.kind, incident?.since], ['failing', '2027-01-08T22:06:34.589Z']);
      assert.match(JSON.stringify(incident), '15 dead letters: no licence.');
    },
  ));

test.run();
