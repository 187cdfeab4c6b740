// Every valid URL here leads to a server of the test.
import { Webhook } from 'standardwebhooks';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../proto/options.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import type { TestNode } from '../test/rig/with-node.ts';
import { otherSecret, secret } from './test/with-target.ts';
import {
  causeAppears,
  clientOf,
  codeOf,
  countsReach,
  fillQueue,
  hookTo,
  hour,
  withWebhookNode,
} from './test/with-webhook-node.ts';

async function asAdmin(
  { address, adminToken }: TestNode,
  method: string,
  path: string,
  body: object,
) {
  const headers = { authorization: `Bearer ${adminToken}`, 'content-type': 'application/json' };
  const response = await fetch(`${address}${path}`, {
    method,
    headers,
    body: JSON.stringify(body),
  });
  assert.ok(response.ok, await response.text());
}

test('a message is pushed byte for byte, with a signature for each secret, and 2xx acks it', () =>
  withWebhookNode(async ({ client, target }) => {
    await client.queues.create({
      name: 'q',
      webhook: `${target.url}?a=1`,
      webhookSecret: `${secret} ${otherSecret}`,
    });
    const payload = Buffer.from([0, 255, 128]);
    const { id } = await client
      .queue('q')
      .send({ payload, key: 'año 1', headers: { 'a b': 'ü&' } });
    const { path, headers, body } = (await target.received(1))[0]!;
    for (const one of [secret, otherSecret]) {
      new Webhook(one).verify(body, headers, { jsonParse: false });
    }
    assert.throws(() => new Webhook(secret).verify('other', headers, { jsonParse: false }));
    assert.equal(
      [path, body, headers['content-type']],
      ['/hook?a=1', payload, 'application/octet-stream'],
    );
    assert.equal(
      ['queue', 'message-id', 'attempt', 'key', 'headers'].map(
        (name) => headers[`chasqui-${name}`],
      ),
      ['q', id, '1', 'a%C3%B1o%201', 'a+b=%C3%BC%26'],
    );
    await countsReach(client, 'acked', 1);
  }));

test('a failing message is retried with the retry delays of its queue and the same id, and then is a dead letter', () =>
  withWebhookNode(async (scene) => {
    const { client, target } = scene;
    target.respond = ({ body }) => (String(body) === '0' ? 500 : 200);
    await fillQueue(scene, 3, { maxAttempts: 3, retryDelayMs: 100 });
    await countsReach(client, 'dead', 1);
    const tries = target.requests.filter(({ body }) => String(body) === '0');
    assert.equal(
      tries.map(({ headers }) => [headers['chasqui-attempt'], headers['webhook-id']]),
      ['1', '2', '3'].map((attempt) => [attempt, tries[0]!.headers['webhook-id']]),
    );
    assert.ok(tries[2]!.at - tries[0]!.at >= 190);
    assert.is((await causeAppears(client, 'dead_letters')).facts.error, 'HTTP 500');
  }));

test('an outage makes no dead letter, the verdict and the metrics show it, and Retry-After is obeyed', () =>
  withWebhookNode(async (scene) => {
    const { node, client, target } = scene;
    target.respond = ({ response }) => void response.writeHead(503, { 'retry-after': '2' }).end();
    await fillQueue(scene, 30, { maxAttempts: 1, webhookConcurrency: 1 });
    const { sentence } = await causeAppears(client, 'webhook_down');
    assert.match(
      sentence,
      new RegExp(`^Webhook down: HTTP 503\\. \\d+ waiting for 127.0.0.1:${target.port}`),
    );
    const metrics = async () => (await fetch(`${node.address}/metrics`)).text();
    assert.match(await metrics(), 'chasqui_webhooks{state="down"} 1\n');
    target.respond = () => 200;
    assert.is((await countsReach(client, 'acked', 30)).dead, 0);
    assert.ok(target.requests[1]!.at - target.requests[0]!.at >= 1_990);
    assert.equal(target.bodies.slice(-30), [...Array(30).keys()].map(String));
    assert.is((await client.queues.why('q'))[0]!.cause, 'keeping_up');
    assert.match(await metrics(), 'chasqui_webhook_requests_total{outcome="succeeded"} 30\n');
  }));

test('a redirect is named with its new address, and the advice is to set that', () =>
  withWebhookNode(async (scene) => {
    const { client, target } = scene;
    target.respond = ({ response }) => void response.writeHead(307, { location: '/v2/in' }).end();
    await fillQueue(scene, 30, {});

    const location = `http://127.0.0.1:${target.port}/v2/in`;
    const { sentence } = await causeAppears(client, 'webhook_down');
    assert.match(sentence, `HTTP 307, a redirect to ${location}.`);

    const [cause] = (await client.why()).causes;
    assert.is(cause!.title, `The webhook target 127.0.0.1:${target.port} redirects`);
    assert.match(cause!.advice, /^Set the new URL/);
  }));

test('a target that responds with 500 to everything gets one request at a time, and the backlog survives', () =>
  withWebhookNode(async (scene) => {
    const { client, target } = scene;
    target.respond = () => 500;
    await fillQueue(scene, 30, { maxAttempts: 1, retryDelayMs: hour });
    await causeAppears(client, 'webhook_down');
    await waitUntil(
      'no request is open',
      async () => (await client.queues.info('q')).counts.leased === 0,
    );
    target.respond = () => undefined;
    await waitUntil('the target is tried again', () => target.open.length > 0);
    const { counts } = await client.queues.info('q');
    assert.equal([counts.dead, counts.leased], [1, 1]);
    target.open[0]!.response.end();
    target.respond = () => 200;
  }));

test('a subscription over several partitions keeps to its concurrency', () =>
  withWebhookNode(async ({ client, target }) => {
    await client.topics.create({ name: 't', partitions: 4 });
    await client
      .subscription('s')
      .put({ filter: 't/#', ...hookTo(target), webhookConcurrency: 3, leaseMs: hour });
    target.respond = () => undefined;
    await Promise.all(
      [...Array(12).keys()].map((n) => client.topic('t').publish(`é/${n}`, { payload: n })),
    );
    for (let done = 0; done < 12; done++) {
      (await target.received(Math.min(done + 3, 12)))[done]!.response.end();
    }
    assert.equal([target.mostOpen, new Set(target.bodies).size], [3, 12]);
    const { headers, body } = target.requests[0]!;
    assert.equal(
      [headers['chasqui-subscription'], headers['chasqui-address']],
      ['s', `t/%C3%A9/${body}`],
    );
  }));

test('the push follows a changed URL, and ends when the webhook is removed', () =>
  withWebhookNode(async (scene) => {
    const { client, target } = scene;
    target.respond = ({ path, response }) =>
      path === '/new' ? 200 : void response.writeHead(429, { 'retry-after': '3600' }).end();
    await fillQueue(scene, 1);
    await causeAppears(client, 'webhook_down');
    await client.queues.update('q', { webhook: new URL('/new', target.url).href });
    await countsReach(client, 'acked', 1);
    assert.not('webhook' in (await client.queues.update('q', { webhook: '' })).options);
    await client.queue('q').send({ payload: 1 });
    await causeAppears(client, 'no_consumers');
    assert.equal(target.bodies, ['0', '0']);
  }));

test('the push stops while the owner is disabled', () =>
  withWebhookNode(async (scene) => {
    const { node, target } = scene;
    await using admin = await clientOf(node.address, node.adminToken);
    await fillQueue(scene, 1);
    await countsReach(admin, 'acked', 1);
    await asAdmin(node, 'PATCH', '/v1/users/ana', { disabled: true });
    await admin.queue('q').send({ payload: 1 });
    assert.equal((await causeAppears(admin, 'webhook_stopped')).facts, { owner: 'ana' });
    await waitUntil(
      'the webhook has left',
      async () => (await admin.queues.info('q')).consumers === 0,
    );
    assert.equal(target.bodies, ['0']);
    await asAdmin(node, 'PATCH', '/v1/users/ana', { disabled: false });
    await countsReach(admin, 'acked', 2);
  }));

test('the push of a private topic stops when the owner loses the permission to read it', () =>
  withWebhookNode(async ({ node, client, target }) => {
    await using admin = await clientOf(node.address, node.adminToken);
    await admin.topics.create({ name: 't', private: true });
    await admin.grants.put('ana', 't', ['consume']);
    await client.subscription('s').put({ filter: 't/#', ...hookTo(target) });
    await admin.topic('t').publish('a', { payload: 0 });
    await target.received(1);
    await admin.grants.remove('ana', 't');
    await admin.topic('t').publish('a', { payload: 1 });
    await waitUntil(
      'the webhook has left',
      async () => (await admin.subscriptions.info('s')).consumers === 0,
    );
    assert.equal(
      [(await admin.subscriptions.why('s'))[0]!.cause, target.bodies],
      ['webhook_stopped', ['0']],
    );
  }));

test('a token that may change options but not consume cannot set a URL', () =>
  withWebhookNode(async ({ node, client, target }) => {
    await client.queues.create({ name: 'q', ...hookTo(target) });
    const { token } = await client.tokens.create({ name: 'ops', pattern: '*', rights: ['admin'] });
    await using ops = await clientOf(node.address, token);
    assert.is(await codeOf(ops.queues.update('q', { webhook: `${target.url}2` })), 'forbidden');
    assert.is(await codeOf(ops.queues.create({ name: 'r', ...hookTo(target) })), 'forbidden');
    assert.is(await codeOf(ops.queues.update('q', { webhookConcurrency: 2 })), 'accepted');
  }));

test('wrong webhook options are refused, each with its code', () =>
  withWebhookNode(async ({ client, target }) => {
    const local = (host: string) => ({
      ...hookTo(target),
      webhook: `http://${host}:${target.port}/`,
    });
    const cases: [Partial<GroupOptions>, string][] = [
      ...['127.0.0.1', '0x7f.1', '[::ffff:7f00:1]', 'localhost'].map((host): [object, string] => [
        local(host),
        'forbidden_address',
      ]),
      [{ webhook: target.url }, 'invalid_options'],
      [{ webhookSecret: secret }, 'invalid_options'],
      [{ webhookConcurrency: 2 }, 'invalid_options'],
      [local('ana:password@127.0.0.1'), 'invalid_request'],
      [{ ...hookTo(target), webhook: target.url.replace('http', 'ftp') }, 'invalid_request'],
      [{ ...hookTo(target), webhook: `${target.url}\u001b` }, 'invalid_request'],
      [{ ...hookTo(target), webhookSecret: 'whsec_c2hvcnQ=' }, 'invalid_request'],
      [{ ...hookTo(target), webhookSecret: secret.replace('whsec', 'other') }, 'invalid_request'],
      [{ ...hookTo(target), webhookConcurrency: 101 }, 'invalid_request'],
    ];
    await client.queues.create({ name: 'old' });
    for (const [options, code] of cases) {
      const calls = [
        client.queues.create({ name: 'q', ...options }),
        client.queues.update('old', options),
        client.subscription('s').put({ filter: '#', ...options }),
      ];
      assert.equal(
        await Promise.all(calls.map(codeOf)),
        [code, code, code],
        JSON.stringify(options),
      );
    }
  }, {}));

test('the webhooks of a cluster share a limit on their concurrency', () =>
  withWebhookNode(async ({ client, target }) => {
    const create = (n: number) =>
      client.queues.create({ name: `q${n}`, ...hookTo(target), webhookConcurrency: 100 });
    await Promise.all([...Array(100).keys()].map(create));
    assert.is(await codeOf(create(100)), 'limit_reached');
  }));

test.run();
