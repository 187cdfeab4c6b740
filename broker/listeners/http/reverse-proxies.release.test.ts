import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { rejection } from '../../../tui/client/test/rejection.ts';
import { haproxy, nginx, withReverseProxy } from '../../test/rig/network/with-reverse-proxy.ts';
import { missingPackage, testUnless } from '../../test/rig/test-unless.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { withNode } from '../../test/rig/with-node.ts';

const test = testUnless(missingPackage('nginx', 'haproxy'));

/**
 * The manual's proxy configuration in this code block language, with the node's address filled in.
 */
function example(language: string, node: string): string {
  const page = readFileSync(new URL('../../../../docs/production.md', import.meta.url), 'utf8');
  const text = new RegExp(`\`\`\`${language}\n([\\s\\S]*?)\`\`\``).exec(page)![1]!;
  return text.replace('127.0.0.1:7470', new URL(node).host);
}

const proxiesOfTheManual = (node: string) => [
  nginx(example('nginx', node)),
  haproxy(example('haproxy', node).replace(/(?<=bind )\S+/, 'ADDRESS')),
];

/** The status of a log-in from this address of the loopback network. */
function logIn(url: string, localAddress: string, password: string): Promise<number> {
  const body = JSON.stringify({ username: 'eve', password });
  const headers = { 'content-type': 'application/json' };
  return new Promise((resolve, reject) => {
    const call = request(
      `${url}/v1/sessions`,
      { method: 'POST', localAddress, headers },
      (response) => {
        response.resume().on('end', () => resolve(response.statusCode!));
      },
    );
    call.on('error', reject).end(body);
  });
}

test("behind the proxies of the manual, one client's wrong passwords lock out no other client", () =>
  withNode({ trustedProxies: ['127.0.0.1'] }, async ({ address, adminToken }) => {
    const password = 'correct horse';
    await using admin = await connect({ nodes: address, token: adminToken });
    await admin.users.register({ username: 'eve', password });
    for (const [index, program] of proxiesOfTheManual(address).entries()) {
      await withReverseProxy(program, async (url) => {
        const guesser = `127.0.1.${index + 1}`;
        await waitUntil(
          'guessing is slowed down',
          async () => (await logIn(url, guesser, 'a guess')) === 429,
          {
            deadlineMs: 60_000,
          },
        );
        assert.is(await logIn(url, '127.0.2.1', password), 201);
      });
    }
  }));

/**
 * Sends and works off messages one by one. Returns the number of REST requests that the client
 * made.
 */
async function requestsForTraffic(url: string, token: string, name: string): Promise<number> {
  await using client = await connect({ nodes: url, token, learnNodes: false });
  await client.queues.create({ name });
  let requests = 0;
  const count = () => requests++;
  subscribe('undici:request:create', count);
  for (let sent = 0; sent < 200; sent++) {
    await client.queue(name).send({ payload: sent });
  }
  const done: unknown[] = [];
  const stop = new AbortController();
  await client
    .queue(name)
    .work((job) => done.push(job.json()) === 200 && stop.abort(), { signal: stop.signal });
  unsubscribe('undici:request:create', count);
  assert.equal(done, [...Array(200).keys()]);
  return requests;
}

test('the socket passes the proxies of the manual and a base path, and REST takes over where a proxy refuses it', () =>
  withNode({}, async ({ address, token }) => {
    const upgrade =
      'proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection $http_connection;';
    for (const [index, program] of proxiesOfTheManual(address).entries()) {
      await withReverseProxy(program, async (url) =>
        assert.ok((await requestsForTraffic(url, token, `q${index}`)) < 200),
      );
    }
    await withReverseProxy(
      nginx(`location /mq/ { proxy_pass ${address}/; ${upgrade} }`),
      async (url) => assert.ok((await requestsForTraffic(`${url}/mq`, token, 'based')) < 200),
    );
    await withReverseProxy(nginx(`location / { proxy_pass ${address}; }`), async (url) =>
      assert.ok((await requestsForTraffic(url, token, 'plain')) > 400),
    );
  }));

/** Proxies that wait one second for a response. */
const hastyProxies = (node: string) => [
  nginx(`location / { proxy_pass ${node}; proxy_read_timeout 1s; }`),
  haproxy(`
    defaults
      mode http
      timeout connect 5s
      timeout client 1s
      timeout server 1s
    listen chasqui
      bind ADDRESS
      server n1 ${new URL(node).host}`),
];

test('a consumer keeps waiting when a proxy ends its long-polls early', () =>
  withNode({}, async ({ address, token }) => {
    for (const [index, program] of hastyProxies(address).entries()) {
      await withReverseProxy(program, async (url) => {
        await using direct = await connect({ nodes: address, token });
        const name = `q${index}`;
        await direct.queues.create({ name });
        await using client = await connect({ nodes: url, token, learnNodes: false });
        assert.equal(await client.queue(name).receiveBatch({ waitMs: 3_000 }), []);
        const next = client.queue(name).receive({ waitMs: 60_000 }).next();
        await direct.queue(name).send({ payload: 'late' });
        assert.is((await next).value?.text(), '"late"');
      });
    }
  }));

test('the error for a request that a proxy finds too large names the proxy', () =>
  withNode({}, ({ address, token }) =>
    withReverseProxy(
      nginx(`client_max_body_size 1k; location / { proxy_pass ${address}; }`),
      async (url) => {
        await using client = await connect({ nodes: url, token, learnNodes: false });
        await client.queues.create({ name: 'q' });
        const error = await rejection(client.queue('q').send({ payload: 'x'.repeat(2_000) }));
        assert.is(error.code, 'body_too_large');
        assert.match(error.message, /^A proxy \(nginx.*\) refused the request as too large/);
      },
    ),
  ));

test.run();
