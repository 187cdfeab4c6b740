// Every URL and every DNS response here leads to a server of the test, so a broken guard reaches
// nothing else.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type After, machineClock } from '../runtime/time/clock.ts';
import { lacksLinux, testUnless } from '../test/rig/test-unless.ts';
import { AddressGuard } from '../webhook-security/address-guard.ts';
import { withTarget } from './test/with-target.ts';
import { WebhookClient } from './webhook-client.ts';

const forbidden = {
  error: 'its address is not public, and --webhook-allow does not list it',
  wasConnected: false,
};

/** A client whose DNS responses and whose timeout are in the hands of the test. */
function clientAllowing(...allowed: string[]) {
  const world = { dns: ['127.0.0.1'], lookups: 0, timeOut: () => {} };
  const after: After = (_, callback) => {
    world.timeOut = callback;
    return () => {};
  };
  const client = new WebhookClient(new AddressGuard(allowed), after, 2, async () => {
    world.lookups += 1;
    return world.dns.map((address) => ({ address, family: address.includes(':') ? 6 : 4 }));
  });
  const post = (url: string) =>
    client.post({
      url: new URL(url),
      headers: {},
      body: Buffer.from('1'),
      timeoutMs: 1,
      signal: new AbortController().signal,
    });
  return { world, post, client };
}

test('a forbidden address gets no connection, whether the URL or DNS names it', () =>
  withTarget(async (target) => {
    const { world, post } = clientAllowing();
    for (const host of ['127.0.0.1', '0x7f.1', '2130706433', '[::ffff:127.0.0.1]', 'localhost']) {
      assert.equal(await post(`http://${host}:${target.port}/`), forbidden, host);
    }
    world.dns = ['::ffff:127.0.0.1'];
    assert.equal(await post(`https://localhost:${target.port}/`), forbidden);
    assert.is(target.connections, 0);
  }));

const onLinux = testUnless(lacksLinux('the address 127.0.0.2'));

onLinux(
  'each connection uses the one DNS answer that was checked, also after the answer has changed',
  () =>
    withTarget((allowed) =>
      withTarget(
        async (inner) => {
          const { world, post } = clientAllowing('127.0.0.1');
          const url = `http://localhost:${allowed.port}/`;
          allowed.respond = ({ response }) =>
            void response.writeHead(200, { connection: 'close' }).end();
          world.dns = ['127.0.0.2', '127.0.0.1'];
          assert.equal(await post(url), { status: 200, retryAfter: undefined });
          world.dns = ['127.0.0.2'];
          assert.equal(await post(url), forbidden);
          assert.equal([world.lookups, allowed.connections, inner.connections], [2, 1, 0]);
        },
        '127.0.0.2',
        allowed.port,
      ),
    ),
);

test('a redirect is not followed', () =>
  withTarget((target) =>
    withTarget(async (other) => {
      target.respond = ({ response }) =>
        void response.writeHead(307, { location: other.url }).end();
      assert.equal(await clientAllowing('127.0.0.1').post(target.url), {
        status: 307,
        retryAfter: undefined,
        location: other.url,
      });
      assert.is(other.connections, 0);
    }),
  ));

test('a request without a response ends at its timeout', () =>
  withTarget(async (target) => {
    const { world, post } = clientAllowing('127.0.0.1');
    target.respond = () => void world.timeOut();
    assert.equal(await post(target.url), { error: 'no answer in time', wasConnected: true });
  }));

test('an endless response is cut off, and its status counts', () =>
  withTarget(async (target) => {
    target.respond = ({ response }) => {
      const stop = machineClock.every(1, () => response.write(Buffer.alloc(16_384)));
      response.on('close', stop);
      return undefined;
    };
    assert.equal(await clientAllowing('127.0.0.1').post(target.url), {
      status: 200,
      retryAfter: undefined,
    });
  }));

test('a request is repeated once if the target closes a connection that was kept open', () =>
  withTarget(async (target) => {
    const { post } = clientAllowing('127.0.0.1');
    await post(target.url);
    target.respond = ({ response }) =>
      target.requests.length === 2 ? void response.destroy() : 200;
    assert.equal(await post(target.url), { status: 200, retryAfter: undefined });
    target.respond = ({ response }) => void response.destroy();
    assert.equal(await post(target.url), {
      error: 'connection closed without an answer',
      wasConnected: true,
    });
    assert.is(target.requests.length, 5);
  }));

test('a failed TLS handshake counts as no connection', () =>
  withTarget(async ({ port }) => {
    const response = await clientAllowing('127.0.0.1').post(`https://localhost:${port}/`);
    assert.is('error' in response && response.wasConnected, false);
  }));

test('an idle connection is closed when another target needs its slot', () =>
  withTarget(async (target) => {
    const { post, client } = clientAllowing('127.0.0.1');
    // The client's resolver gives each name the address of the target.
    for (const host of ['a', 'b', 'c', 'd']) {
      await post(`http://${host}.localhost:${target.port}/`);
      assert.ok(client.connections <= 2);
    }
    assert.is(target.connections, 4);
  }));

test('a process without a free file blames neither the address nor the name of a target', () =>
  withTarget(async ({ port }) => {
    const program = `
      import { execFileSync } from 'node:child_process';
      import { AddressGuard } from '${new URL('../webhook-security/address-guard.js', import.meta.url)}';
      import { WebhookClient } from '${new URL('webhook-client.js', import.meta.url)}';
      const client = new WebhookClient(new AddressGuard(['127.0.0.1']), () => () => {}, 2);
      const { stdout } = process;
      // The limit leaves only the three standard streams, even if Node closes a file later.
      execFileSync('prlimit', ['--pid', String(process.pid), '--nofile=3'], { stdio: 'ignore' });
      const post = (host) =>
        client.post({ url: new URL('http://' + host + ':${port}'), headers: {}, body: '' });
      stdout.write(JSON.stringify([await post('127.0.0.1'), await post('localhost')]));`;
    const args = ['--input-type=module', '-e', program];
    const { stdout } = await promisify(execFile)(process.execPath, args);
    assert.equal(JSON.parse(stdout), [{ isOutOfFiles: true }, { isOutOfFiles: true }]);
  }));

onLinux.run();
