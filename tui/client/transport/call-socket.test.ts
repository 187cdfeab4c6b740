import { createRequire } from 'node:module';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CallSocket } from './call-socket.ts';

const { Receiver, Sender } = createRequire(import.meta.url)('ws');

/** A socket whose other end is the test. The library `ws` writes and reads the frames there. */
function open() {
  const written: string[] = [];
  const receiver = new Receiver({ isServer: true });
  receiver.on('message', (message: Buffer) => written.push(String(message)));
  receiver.on('pong', (message: Buffer) => written.push(`pong ${message}`));
  const stream = new Duplex({ read() {}, write: (chunk, _encoding, done) => receiver._write(chunk, 'buffer', done) });
  const same = () => stream;
  Object.assign(stream, { setNoDelay: same, unref: same, destroySoon: () => stream.destroy() });
  const socket = new CallSocket(stream as Socket);
  const call = (body: string, headers = { authorization: 'a' }) => {
    const seen = { isTaken: false, answer: '', abort: (_reason: Error) => {} };
    seen.isTaken = socket.call(
      '/v1/messages',
      { method: 'POST', path: '', headers, body },
      {
        onRequestStart: ({ abort }) => (seen.abort = abort),
        onResponseStart: (_request, status) => (seen.answer += `${status} `),
        onResponseData: (_request, chunk) => (seen.answer += chunk),
        onResponseEnd() {},
        onResponseError: (_request, { message }) => (seen.answer = message),
      },
    );
    return seen;
  };
  return { socket, stream, written, call, arrive: (bytes: Buffer) => stream.emit('data', bytes) };
}

const frame = (text: string, opcode = 2, fin = true) =>
  Buffer.concat(Sender.frame(Buffer.from(text), { fin, opcode, mask: false, readOnly: true, rsv1: false }));

test('calls of every size arrive as frames, and repeat their headers only when they change', () => {
  const { written, call } = open();
  const bodies = ['', 'é'.repeat(52), 'x'.repeat(105), 'x'.repeat(106), 'x'.repeat(65_500)];
  for (const body of bodies) call(body);
  call('new', { authorization: 'b' });
  const headers = ['{"authorization":"a"}', '', '', '', '', '{"authorization":"b"}'];
  const heads = headers.map((text, at) => `[${at + 1},"/v1/messages"${text && `,${text}`}]\n`);
  assert.equal(
    written,
    [...bodies, 'new'].map((body, at) => heads[at] + body),
  );
});

test('a call that is too large, or one too many, is left to REST', () => {
  const { call } = open();
  assert.not(call('é'.repeat(33_000)).isTaken);
  assert.is(Array.from({ length: 200 }, () => call('')).filter(({ isTaken }) => isTaken).length, 128);
});

test('answers are read however the network and proxies cut them', () => {
  const bodies = ['{}', 'x'.repeat(300), 'y'.repeat(70_000), 'in three parts'];
  const whole = bodies.slice(0, 3).map((body, at) => frame(`[${at + 1},200]\n${body}`));
  const parts = [
    frame('[4,2', 2, false),
    frame('hi', 9),
    frame('00]\nin three', 0, false),
    frame('', 10),
    frame(' parts', 0),
  ];
  const bytes = Buffer.concat([...whole.reverse(), ...parts]);
  for (const size of [1, 3, 7, 1_000, bytes.length]) {
    const { call, arrive, written } = open();
    const calls = bodies.map(() => call(''));
    for (let at = 0; at < bytes.length; at += size) arrive(bytes.subarray(at, at + size));
    assert.equal(
      calls.map(({ answer }) => answer),
      bodies.map((body) => `200 ${body}`),
    );
    assert.is(written.at(-1), 'pong hi');
  }
});

test('an answer in parts is joined, and calls use REST while a large one arrives', () => {
  const { socket, arrive } = open();
  const chunks: Uint8Array[] = [];
  const statuses: number[] = [];
  const call = () =>
    socket.call(
      '/v1/messages',
      { method: 'POST', path: '', headers: {}, body: '' },
      {
        onRequestStart() {},
        onResponseStart: (_request, status) => statuses.push(status),
        onResponseData: (_request, chunk) => chunks.push(chunk),
        onResponseEnd() {},
        onResponseError() {},
      },
    );
  call();
  for (let part = 0; part < 10; part++) arrive(frame(`[1,100]\n${'x'.repeat(16_384)}`));
  assert.not(call());
  arrive(frame('[1,200]\nend'));
  assert.equal([String(Buffer.concat(chunks)), statuses.at(-1)], [`${'x'.repeat(163_840)}end`, 200]);
  assert.ok(call());
});

test('an aborted call is cancelled at the node, and one that timed out also retires the socket', () => {
  const { socket, call, written } = open();
  call('').abort(Object.assign(new Error(), { reason: 'aborted' }));
  assert.is(written.at(-1), '[1]\n');
  assert.ok(socket.isUsable);
  call('').abort(Object.assign(new Error(), { reason: 'timed out' }));
  assert.not(socket.isUsable);
});

test('a socket that the node retires answers its open calls, takes no more, and closes', async () => {
  const { socket, call, arrive } = open();
  const first = call('');
  arrive(frame('[0,0]\n'));
  assert.not(call('').isTaken);
  arrive(frame('[1,201]\n{}'));
  await socket.closed;
  assert.is(first.answer, '201 {}');
});

test('open calls fail when the socket closes or carries nonsense', async () => {
  for (const bytes of [frame('', 8), frame('<html>')]) {
    const { socket, call, arrive } = open();
    const lost = call('');
    arrive(bytes);
    await socket.closed;
    assert.match(lost.answer, /connection lost|JSON/);
  }
});

test.run();
