import { once } from 'node:events';
import { copyFileSync, readFileSync } from 'node:fs';
import { get } from 'node:https';
import { connect as connectPlainly } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../admin/dev-certificates.ts';
import { alice, scriptedRouter } from '../../test/rig/http/with-http-edge.ts';
import { noopMetrics } from '../../test/rig/noop-metrics.ts';
import { withTemporaryDirectory } from '../../test/rig/temporary-directory.ts';
import { ListenError, type ListenerContext, type TlsFiles } from '../listener.ts';
import { httpsListener } from './http-listener.ts';

const silent = { error() {}, warn() {}, info() {}, debug() {} };
const context = (tls: TlsFiles | undefined): ListenerContext => ({
  router: scriptedRouter({ notServing: undefined } as never),
  auth: { verify: () => alice, onSessionEnd: () => () => {} } as never,
  log: silent as never,
  version: '0.0.0-test',
  metrics: noopMetrics,
  insecure: false,
  tls,
});

interface Certified {
  readonly ca: string;
  readonly first: TlsFiles;
  readonly second: TlsFiles;
}

/** Two certificates of one authority, for this machine. */
function withCertificates(body: (certified: Certified) => Promise<void>): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const made = makeDevCertificates({
      directory,
      nodes: ['n1', 'n2'],
      hosts: ['127.0.0.1'],
      now: Date.now(),
    });
    await body({
      ca: readFileSync(made.ca, 'utf8'),
      first: made.nodes.get('n1')!,
      second: made.nodes.get('n2')!,
    });
  });
}

function statusOf(url: string, ca: string | undefined): Promise<number | string> {
  return new Promise((resolve) => {
    const request = get(url, { agent: false, ...(ca === undefined ? {} : { ca }) }, (response) => {
      response.resume();
      resolve(response.statusCode!);
    });
    request.on('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
  });
}

async function nameAt(port: number, ca: string): Promise<{ name: string; socket: TLSSocket }> {
  const socket = connect({ host: '127.0.0.1', port, ca });
  await once(socket, 'secureConnect');
  return { name: String(socket.getPeerCertificate().subject.CN), socket };
}

test('HTTPS serves clients that trust its authority, and refuses old TLS versions', () =>
  withCertificates(async ({ ca, first }) => {
    const listener = await httpsListener.open(new URL('https://127.0.0.1:0'), context(first));
    try {
      assert.match(listener.address, /^https:\/\/127\.0\.0\.1:\d+$/);
      assert.is(await statusOf(`${listener.address}/healthz`, ca), 200);
      assert.not.type(await statusOf(`${listener.address}/healthz`, undefined), 'number');
      const old = connect({
        host: '127.0.0.1',
        port: Number(new URL(listener.address).port),
        ca,
        maxVersion: 'TLSv1.1',
        minVersion: 'TLSv1',
      });
      const [error] = await once(old, 'error');
      assert.instance(error, Error);
    } finally {
      await listener.close(0);
    }
  }));

test('a missing certificate or a wrong key stops the listener with a clear error', () =>
  withCertificates(async ({ first, second }) => {
    const open = async (tls: TlsFiles | undefined): Promise<unknown> => {
      try {
        return await httpsListener.open(new URL('https://127.0.0.1:0'), context(tls));
      } catch (error) {
        return error;
      }
    };
    for (const [tls, sentence] of [
      [undefined, /needs a certificate: add --tls-cert FILE and --tls-key FILE/],
      [{ cert: first.cert, key: second.key }, /is not that of the certificate/],
      [{ ...first, cert: `${first.cert}.missing` }, /--tls-cert \S+\.missing: ENOENT/],
      [{ ...first, key: first.cert }, /--tls-key \S+: /],
    ] as const) {
      const error = await open(tls);
      assert.instance(error, ListenError);
      assert.match((error as ListenError).message, sentence);
    }
  }));

test('new connections get a renewed certificate, and open ones stay', () =>
  withCertificates(async ({ ca, first, second }) => {
    const listener = await httpsListener.open(new URL('https://127.0.0.1:0'), context(first));
    const port = Number(new URL(listener.address).port);
    const before = await nameAt(port, ca);
    assert.is(before.name, 'n1');
    copyFileSync(second.key, first.key);
    assert.throws(() => listener.renewTls!(), /is not that of the certificate/);
    const half = await nameAt(port, ca);
    assert.is(half.name, 'n1');
    copyFileSync(second.cert, first.cert);
    listener.renewTls!();
    const after = await nameAt(port, ca);
    assert.is(after.name, 'n2');
    before.socket.write('GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n');
    const [response] = await once(before.socket, 'data');
    assert.match(String(response), /^HTTP\/1\.1 200/);
    for (const { socket } of [before, half, after]) {
      socket.destroy();
    }
    await listener.close(0);
  }));

test('a client that never starts TLS does not keep a listener from closing', () =>
  withCertificates(async ({ first }) => {
    const listener = await httpsListener.open(new URL('https://127.0.0.1:0'), context(first));
    const silent = connectPlainly({
      host: '127.0.0.1',
      port: Number(new URL(listener.address).port),
    });
    await once(silent, 'connect');
    const closed = once(silent.resume(), 'close');
    await listener.close(60_000);
    await closed;
  }));

test.run();
