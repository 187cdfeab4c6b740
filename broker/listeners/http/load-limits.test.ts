import { once } from 'node:events';
import { type AddressInfo, connect } from 'node:net';
import Fastify from 'fastify';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { MemoryBudget } from '../../core/memory/memory-budget.ts';
import type { Router } from '../../router/router-interface.ts';
import {
  accessToken,
  alice,
  scriptedRouter,
  withHttpEdge,
} from '../../test/rig/http/with-http-edge.ts';
import { limitUploads } from './bodies/request-body.ts';
import { clientGone, LongPolls } from './long-polls.ts';

/** Runs `body` with an app that allows one megabyte of concurrent uploads. */
async function withUploadBudget(body: (url: string) => Promise<void>): Promise<void> {
  const app = Fastify();
  limitUploads(app, new MemoryBudget('uploads', 1_333_333), () => '');
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, _bytes, done) => done(null));
  app.post('/', async () => 'taken');
  try {
    await body(await app.listen({ port: 0, host: '127.0.0.1' }));
  } finally {
    await app.close();
  }
}

test('a large body is refused while other uploads fill the limit, and accepted after they end', () =>
  withUploadBudget(async (url) => {
    const { port } = new URL(url);
    const slow = connect(Number(port), '127.0.0.1');
    const head = `POST / HTTP/1.1\r\nhost: x\r\ncontent-type: a/b\r\ncontent-length: 900000\r\n\r\n`;
    const post = async (bytes: number) =>
      (
        await fetch(url, {
          method: 'POST',
          body: 'x'.repeat(bytes),
          headers: { 'content-type': 'a/b' },
        })
      ).status;
    const until = async (bytes: number, wanted: number) => {
      while ((await post(bytes)) !== wanted) {}
    };
    slow.write(head);
    await until(200_000, 500); // Fastify alone does not know the code.
    assert.is(await post(10_000), 200, 'small ones are always taken');
    slow.write('x'.repeat(900_000));
    await once(slow, 'data');
    assert.is(await post(200_000), 200);
    slow.write(head);
    await until(200_000, 500);
    slow.destroy();
    await until(200_000, 200);
  }));

const waitingCallsAt = (now: number, earliest = now) =>
  new LongPolls({
    budget: new MemoryBudget('connections', 1e9),
    contact: scriptedRouter().contact,
    auth: { onSessionEnd: () => () => {} } as never,
    now: () => now,
    earliest: () => earliest,
  });

test('a wait ends with its token, and with a retryable error if the clocks disagree on that', async () => {
  for (const [earliest, code] of [
    [60_000, 'token_expired'],
    [40_000, 'catalog_unavailable'],
  ] as const) {
    using call = waitingCallsAt(60_000, earliest).open({ ...alice, expiresAt: 60_000 }, 1_000);
    await once(call.signal, 'abort');
    assert.is(call.signal.reason, code);
  }
});

test('a wait ends at once if its client has left before it began', () => {
  const reply = { raw: { destroyed: true, once: () => {}, off: () => {} } } as never;
  using call = waitingCallsAt(0).begin(reply, alice, 1_000);
  assert.is(call.signal.reason, clientGone);
});

test('the number of waiting calls is limited per user', () => {
  const waiting = waitingCallsAt(0);
  const reply = { raw: { once: () => {}, off: () => {} } } as never;
  const begin = (user: string) => waiting.begin(reply, { ...alice, user }, 1_000);
  const calls = Array.from({ length: limits.waitingPerUserMax }, () => begin('alice'));
  assert.throws(() => begin('alice'), /too_many_requests|Too many|many calls/);
  begin('bob');
  calls[0]![Symbol.dispose]();
  begin('alice');
});

test('a client that does not read its response is disconnected', () => {
  const payload = Buffer.alloc(1024 * 1024, 'x');
  const message = {
    id: '1-1',
    publishedAt: 0,
    publishedBy: 'bob',
    contentType: 'text/plain',
    headers: [],
    key: '',
  };
  const items = Array.from({ length: 32 }, (_, offset) => ({
    ...message,
    offset,
    address: 'a',
    payload,
  }));
  const router: Partial<Router> = {
    topics: { read: async () => ({ items, cursor: undefined }) } as never,
  };
  return withHttpEdge({ router, idleMs: 200 }, async ({ app }) => {
    await app.listen({ port: 0, host: '127.0.0.1' });
    const socket = connect((app.server.address() as AddressInfo).port, '127.0.0.1');
    socket.on('error', () => {}).pause();
    socket.write(
      `GET /v1/topics/a/messages HTTP/1.1\r\nhost: x\r\nauthorization: Bearer ${accessToken}\r\n\r\n`,
    );
    const [server] = await once(app.server, 'connection');
    await once(server, 'close');
    socket.resume();
    await once(socket, 'close');
    assert.ok(socket.bytesRead < items.length * payload.length, 'the rest is not kept for it');
  });
});

test.run();
