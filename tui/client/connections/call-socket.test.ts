import { createRequire } from 'node:module';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { decodeCallFrame, encodeCallFrame, frameKinds } from '../../../proto/calls/call-frames.ts';
import {
  buildWebSocketFrame,
  callSocket,
  opcodes,
} from '../../../proto/calls/websocket-framing.ts';
import { withClock } from '../test/with-clock.ts';
import type { MessageCall, NodePool, SocketTry } from '../transport/message-call-types.ts';
import { exchangeOnSocket } from '../transport/socket-exchange.ts';
import { nextTick } from '../transport/timers.ts';
import { CallSocket } from './call-socket.ts';

const { Receiver } = createRequire(import.meta.url)('ws');
const kindNames = new Map(Object.entries(frameKinds).map(([name, kind]) => [kind as number, name]));
const receive = { kind: 'receive', group: { queue: 'q' } } as const;

/**
 * A socket whose other end is the test. The library `ws` reads the frames there. The first call has
 * the id 2.
 */
function open({ echoes = true } = {}) {
  const written: string[] = [];
  const seen = { writes: 0, holdsProcess: false };
  const receiver = new Receiver({ isServer: true });
  receiver.on('message', (message: Buffer) => {
    const { kind, id, head, body } = decodeCallFrame(message);
    written.push([kindNames.get(kind), id, ...Object.values(head), body].join(' ').trim());
  });
  receiver.on('pong', (message: Buffer) => written.push(`pong ${message}`.trim()));
  receiver.on('conclude', (status: number) => written.push(`close ${status}`));
  const write = (chunk: Buffer, _encoding: string, done: () => void) => {
    seen.writes += 1;
    receiver._write(chunk, 'buffer', done);
  };
  const stream = new Duplex({ read() {}, write });
  const hold = (holds: boolean) => () => (seen.holdsProcess = holds);
  const socket = new CallSocket(
    Object.assign(stream, {
      ref: hold(true),
      unref: hold(false),
      setTimeout: () => stream,
    }) as never as Socket,
    'a',
  );
  /** Passes bytes through a buffer that is overwritten afterwards, as the real one is. */
  const arrive = (bytes: Buffer) => {
    const reused = Buffer.from(bytes);
    socket.read(reused);
    reused.fill(0);
  };
  const respond = (id: number, body: string, status = 200) =>
    arrive(encodeCallFrame('node', frameKinds.answer, id, '', body, status));
  const call = (own: Partial<MessageCall> = {}, more: Partial<SocketTry> = {}) => {
    const outcomes: ReturnType<typeof JSON.parse>[] = [];
    const isTaken = socket.call({
      call: { kind: 'send', body: '', repeatable: true, ...own },
      token: 'a',
      begun: performance.now(),
      timeoutMs: 10_000,
      onResult: (body) => outcomes.push(body),
      onFailure: (outcome) => outcomes.push(outcome instanceof Error ? outcome.message : outcome),
      ...more,
    });
    return { isTaken, outcomes };
  };
  if (echoes) {
    respond(1, '');
  }
  written.length = 0;
  return { socket, seen, written, call, arrive, respond };
}

test('calls arrive as frames, and the token is repeated only when it changes', () => {
  const { socket, written, call } = open();
  call({ body: 'é' });
  call({ ...receive, body: '{}', requestId: 'r' });
  call({ kind: 'sendJson', body: '{}', idempotencyKey: 'k' }, { token: 'b' });
  call({}, { token: 'b' });
  assert.equal(written, ['send 2 é', 'receive 3 q r {}', 'token 0 b', 'sendJson 4 k {}', 'send 5']);
  socket.destroy();
});

test('a call before the echo, a large call and one too many are left to REST', () => {
  const { socket, call, respond } = open({ echoes: false });
  assert.not(call().isTaken);
  respond(1, '');
  assert.not(call({ body: 'é'.repeat(33_000) }).isTaken);
  assert.not(call({ requestId: '€'.repeat(30_000) }).isTaken);
  assert.is(Array.from({ length: 200 }, () => call()).filter(({ isTaken }) => isTaken).length, 128);
  socket.destroy();
});

test('a settle shares its write with the receive that follows it, and leaves alone otherwise', async () => {
  const { socket, call, seen, written } = open();
  seen.writes = 0;
  call({ kind: 'settle' });
  await Promise.resolve().then().then();
  call(receive);
  assert.equal([seen.writes, written], [1, ['settle 2', 'receive 3 q']]);
  call({ kind: 'settle' });
  await nextTick();
  assert.is(written.at(-1), 'settle 4');
  socket.destroy();
});

test('payloads and refusals outlive the read buffer, and calls use REST while a large response arrives', () => {
  const { socket, call, arrive, respond } = open();
  const small = call(receive);
  const refused = call();
  const large = call(receive);
  respond(2, '{"messages":[{"payload":2}]}\nhi');
  respond(3, '{"code":"forbidden"}', 403);
  const parts = ['{"messages":[{"payload":12}]}\n', ...'123456789'];
  for (const part of parts) {
    arrive(encodeCallFrame('node', frameKinds.part, 4, '', part));
  }
  assert.not(call().isTaken);
  respond(4, 'end');
  assert.is(String(small.outcomes[0].messages[0].payload), 'hi');
  assert.equal(
    [refused.outcomes[0].status, String(refused.outcomes[0].body)],
    [403, '{"code":"forbidden"}'],
  );
  assert.is(String(large.outcomes[0].messages[0].payload), '123456789end');
  assert.ok(call().isTaken);
  socket.destroy();
});

test('an aborted send ends at once, and an aborted receive is cancelled and still gets its response', () => {
  const { socket, call, written, respond } = open();
  const stop = new AbortController();
  const sent = call({ signal: stop.signal });
  const polled = call({ ...receive, signal: stop.signal });
  stop.abort();
  assert.equal([sent.outcomes, polled.outcomes, written.at(-1)], [['aborted'], [], 'cancel 3']);
  respond(2, '{}');
  respond(3, '{"messages":[]}\n');
  assert.equal(
    [sent.outcomes, polled.outcomes, socket.isUsable],
    [['aborted'], [{ messages: [] }], true],
  );
  socket.destroy();
});

test('a call times out at its own time, however short, and the socket stays', () =>
  withClock(async (pass) => {
    const { socket, call, written } = open();
    const short = call({}, { timeoutMs: 20 });
    const long = call(receive, { timeoutMs: 600 });
    await pass(20);
    assert.equal([short.outcomes, socket.isUsable], [['timed out'], true]);
    await pass(575);
    assert.equal(long.outcomes, []);
    await pass(5);
    assert.equal([long.outcomes, written.at(-1)], [['timed out'], 'cancel 3']);
    assert.ok(call().isTaken);
    socket.destroy();
    await socket.closed;
  }));

test('a socket with heartbeats outlasts a timeout, and a silent one takes no call until it receives data from the node', () =>
  withClock(async (pass) => {
    const { socket, call, arrive } = open();
    const heartbeat = () => arrive(buildWebSocketFrame('node', opcodes.pong, '', ''));
    const slow = call({}, { timeoutMs: 4_000 });
    await pass(2_000);
    heartbeat();
    await pass(2_000);
    assert.equal(slow.outcomes, ['timed out']);

    assert.ok(call({}, { timeoutMs: 2_000 }).isTaken);
    await pass(2_000);
    assert.equal([call().isTaken, socket.isOpen], [false, true]);
    heartbeat();
    assert.ok(call().isTaken);
    socket.destroy();
    await socket.closed;
  }));

test('a socket that stays silent after a timeout is closed in the end', () =>
  withClock(async (pass) => {
    const { socket, call } = open();
    call();
    await pass(80_000);
    assert.not(socket.isOpen);
  }));

test('only a call that lasts is watched for a silent node', () =>
  withClock(async (pass) => {
    const { call, respond } = open();
    const watches: (() => void)[] = [];
    const onSilence = (callback: () => void) => {
      watches.push(callback);
      return () => {};
    };
    call({}, { onSilence });
    const lasting = call({}, { onSilence });
    respond(2, '{}');
    await pass(250);
    assert.is(watches.length, 1);
    watches[0]!();
    assert.equal(lasting.outcomes, ['does not answer']);
  }));

test('an idle socket stays open and does not keep the process alive', () =>
  withClock(async (pass) => {
    const { socket, call, respond, seen, written, arrive } = open();
    call();
    assert.ok(seen.holdsProcess);
    respond(2, '{}');
    assert.not(seen.holdsProcess);
    arrive(buildWebSocketFrame('node', opcodes.ping, 'hi', ''));
    await pass(callSocket.keepAliveMs * 2);
    assert.equal(written.slice(1), ['pong hi', 'pong', 'pong']);
    assert.ok(call().isTaken);
    socket.destroy();
    await socket.closed;
  }));

test('a socket takes no call after its process was suspended', () => {
  const { socket, call } = open();
  assert.not(call({}, { begun: performance.now() + 60_000 }).isTaken);
  assert.not(socket.isOpen);
});

test('a socket that the node retires completes its open calls, takes no more, and closes', async () => {
  const { socket, call, arrive, respond } = open();
  const first = call();
  arrive(encodeCallFrame('node', frameKinds.retire, 0));
  assert.not(call().isTaken);
  respond(2, '{}', 201);
  assert.equal([await socket.closed, first.outcomes], [false, [{}]]);
});

test('open calls fail when the socket closes or carries nonsense', async () => {
  const nonsense = [
    buildWebSocketFrame('node', opcodes.binary, '<html>', ''),
    encodeCallFrame('node', frameKinds.answer, 2, '', '{', 200),
  ];
  for (const bytes of [buildWebSocketFrame('node', opcodes.close, '', ''), ...nonsense]) {
    const { socket, call, arrive } = open();
    const lost = call();
    arrive(bytes);
    assert.ok(await socket.closed);
    assert.match(lost.outcomes.join(), /connection lost|shorter|JSON/);
  }
});

test('a call that is too large for a socket opens none', async () => {
  const upgradesFor = async (body: string) => {
    let upgrades = 0;
    const pool = { openSocket: () => void upgrades++ } as unknown as NodePool;
    const call = { kind: 'send', body, repeatable: true } as const;
    await exchangeOnSocket(pool, { call, token: 'a', begun: 0, timeoutMs: 1 });
    return upgrades;
  };
  assert.equal([await upgradesFor('x'), await upgradesFor('x'.repeat(70_000))], [1, 0]);
});

test.run();
