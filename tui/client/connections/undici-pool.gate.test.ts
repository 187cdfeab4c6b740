import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { type AddressInfo, createConnection, createServer as createTcpServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer as createTlsServer } from 'node:tls';
import { inspect, promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../../broker/admin/dev-certificates.ts';
import { freePorts } from '../../../broker/test/rig/network/free-ports.ts';
import { untilOnSocket } from '../../../broker/test/rig/network/until-on-socket.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { connect } from '../client.ts';
import { withGateway } from '../test/with-gateway.ts';
import { withNode } from '../test/with-node.ts';
import { proxyFor } from './env-proxy.ts';

/**
 * Runs a program that has `connect`, and returns its output. `before` runs before the SDK is
 * loaded.
 */
async function outputOf(before: string, program: string, env: NodeJS.ProcessEnv): Promise<string> {
  const text = `${before}; const { connect } = await import('${import.meta.resolve('../client.js')}'); ${program}`;
  return (
    await promisify(execFile)(process.execPath, ['--eval', text], {
      env: { ...process.env, ...env },
    })
  ).stdout;
}

test('a client sends, acks and closes while timers are faked as Jest does it', () =>
  withNode(async ({ url, tokenOf }) => {
    const fakeTimers = `for (const name of ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask'])
      globalThis[name] = Object.assign(() => {}, { clock: {} })`;
    const program = `const client = await connect();
      await client.queues.create({ name: 'q' });
      for (const payload of [1, 2]) await client.queue('q').send({ payload });
      for (const message of await client.queue('q').receiveBatch({ max: 2 })) await message.ack();
      const { counts } = await client.queue('q').info();
      await client.close();
      process.stdout.write(counts.acked + ' acked');`;
    assert.is(
      await outputOf(fakeTimers, program, {
        CHASQUI_URL: url,
        CHASQUI_TOKEN: await tokenOf('ann'),
      }),
      '2 acked',
    );
  }));

test('a client with its own CA also trusts NODE_EXTRA_CA_CERTS', () =>
  withTemporaryDirectory(async (directory) => {
    const make = (name: string) =>
      makeDevCertificates({
        directory: join(directory, name),
        nodes: ['n'],
        hosts: ['127.0.0.1'],
        now: Date.now(),
      });
    const extra = make('extra');
    const own = make('own');
    const { cert, key } = extra.nodes.get('n')!;
    const server = createServer(
      { cert: readFileSync(cert), key: readFileSync(key) },
      (_, response) => response.end('{"status":"ok"}'),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    try {
      const CHASQUI_URL = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
      const env = { CHASQUI_URL, CHASQUI_CA: own.ca, NODE_EXTRA_CA_CERTS: extra.ca };
      const program = 'console.log((await (await connect()).ready()).status)';
      assert.is(await outputOf('', program, env), 'ok\n');
    } finally {
      server.close();
    }
  }));

test('behind a proxy that prefers HTTP/2, a client speaks HTTP/1.1 and sends on its socket', () =>
  withNode(({ url, tokenOf }) =>
    withTemporaryDirectory(async (directory) => {
      const { ca, nodes } = makeDevCertificates({
        directory,
        nodes: ['proxy'],
        hosts: ['127.0.0.1'],
        now: Date.now(),
      });
      const { cert, key } = nodes.get('proxy')!;
      const protocols = new Set<unknown>();
      const proxy = createTlsServer(
        { cert: readFileSync(cert), key: readFileSync(key), ALPNProtocols: ['h2', 'http/1.1'] },
        (socket) => {
          protocols.add(socket.alpnProtocol);
          const node = createConnection(Number(new URL(url).port), '127.0.0.1');
          pipeline(socket, node, socket, () => {});
        },
      );
      await once(proxy.listen(0, '127.0.0.1'), 'listening');
      const client = await connect({
        nodes: `https://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
        token: await tokenOf('ann'),
        ca: readFileSync(ca, 'utf8'),
      });
      try {
        await client.queues.create({ name: 'q' });
        let confirmed = 0;
        const onSocket = untilOnSocket(() => confirmed, 3);
        const hasEnded = onSocket.then(() => true);
        const send = () => client.queue('q').send({ payload: 1 });
        while ((await Promise.race([hasEnded, send()])) !== true) {
          confirmed += 1;
        }
        assert.equal([...protocols], ['http/1.1']);
      } finally {
        await client.close();
        proxy.close();
      }
    }),
  ));

test('all connections of a client with its own CA share one secure context', async () => {
  const before = `const tls = process.getBuiltinModule('tls'), contexts = [], { connect: open } = tls;
    tls.connect = (options) => (contexts.push(options.secureContext), open(options))`;
  const program = `const client = await connect({ ca: 'none' });
    await Promise.allSettled([1, 2, 3].map(() => client.ready({ timeoutMs: 200 })));
    console.log(contexts.length > 2, new Set(contexts).size, typeof contexts[0]);`;
  const CHASQUI_URL = `https://127.0.0.1:${(await freePorts(1))[0]}`;
  assert.is(await outputOf(before, program, { CHASQUI_URL, NO_COLOR: '1' }), 'true 1 object\n');
});

test('many workers and calls with one signal cause no warning of too many listeners in an outage', async () => {
  const program = `process.on('warning', ({ name }) => console.log(name));
    const client = await connect({ onOutage() {} });
    const signal = AbortSignal.timeout(300);
    const twelve = (start) => Array.from({ length: 12 }, start);
    const workers = twelve(() => client.queue('q').work(() => {}));
    await Promise.allSettled(twelve(() => client.users.me({ signal })));
    await client.close();
    console.log((await Promise.all(workers)).length + ' stopped');`;
  const CHASQUI_URL = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const limit = `process.getBuiltinModule('events').setMaxListeners(10)`;
  assert.is(await outputOf(limit, program, { CHASQUI_URL }), '12 stopped\n');
});

test('a node on another machine is reached through HTTP_PROXY, a local one directly, and errors name the proxy', () =>
  withNode(({ url }) =>
    withGateway(url, async (gateway) => {
      gateway.ownResponse = { status: 200, text: '{"status":"proxied"}' };
      const closed = `127.0.0.1:${(await freePorts(1))[0]}`;
      const program = `const ask = async (nodes, options) => (await connect({ nodes })).ready(options);
        for (const nodes of ['${url}', 'http://node.invalid']) console.log((await ask(nodes)).status);
        process.env.http_proxy = 'http://ana:secret@${closed}';
        await ask('http://node.invalid', { timeoutMs: 1500 }).catch(({ message }) => console.log(message));`;
      const env = { http_proxy: gateway.url, no_proxy: '', NODE_USE_ENV_PROXY: '1' };
      const [local, remote, error] = (await outputOf('', program, env)).split('\n');
      assert.equal([local, remote], ['ok', 'proxied']);
      assert.match(error!, `http://node.invalid through the proxy ${closed}: connection refused`);
    }),
  ));

test('the proxy of a node follows HTTP_PROXY, HTTPS_PROXY and NO_PROXY, if Node is configured to use them', () => {
  const plain = 'http://plain.example.org';
  const secure = 'http://secure.example.org';
  const env = { NODE_USE_ENV_PROXY: '1', HTTP_PROXY: plain, HTTPS_PROXY: secure };
  const origin = 'https://mq.example.org';
  assert.equal([proxyFor(origin, env), proxyFor('http://mq.example.org', env)], [secure, plain]);
  assert.is(proxyFor(origin, { ...env, NODE_USE_ENV_PROXY: '' }), undefined);
  for (const NO_PROXY of [
    '*',
    'a, MQ.example.org',
    '.example.org',
    '*.example.org',
    'example.org:443',
  ]) {
    assert.is(proxyFor(origin, { ...env, NO_PROXY }), undefined, NO_PROXY);
  }
  for (const NO_PROXY of ['ample.org', 'example.org:80', ',']) {
    assert.is(proxyFor(origin, { ...env, NO_PROXY }), secure, NO_PROXY);
  }
});

test('the error about a malformed proxy does not repeat its password', () => {
  const env = { NODE_USE_ENV_PROXY: '1', HTTP_PROXY: 'http://ana:hunter#2@proxy' };
  assert.throws(
    () => proxyFor('http://mq.example.org', env),
    (error: Error) => /not a valid URL/.test(error.message) && !inspect(error).includes('hunter'),
  );
});

test('a closed client ends a connection that is still being opened', async () => {
  const silent = createTcpServer((socket) => socket.resume());
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  const program = `const client = await connect();
    const call = client.ready().catch(() => {});
    while (sockets.length === 0) await new Promise(setImmediate);
    await client.close();
    process.stdout.write(String(sockets[0].destroyed));`;
  const spy = `const sockets = [], tls = process.getBuiltinModule('tls'), open = tls.connect;
    tls.connect = (options) => sockets[sockets.push(open(options)) - 1]`;
  const url = `https://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const output = await outputOf(spy, program, { CHASQUI_URL: url }).finally(() => silent.close());
  assert.is(output, 'true');
});

test.run();
