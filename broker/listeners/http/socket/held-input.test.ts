import type { IncomingMessage } from 'node:http';
import { Duplex } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { WebSocketServer } from 'ws';
import { clientFrameOf, opcodes } from '../../../test/rig/network/open-socket.ts';
import { watchHeldInput } from './held-input.ts';

/** Returns a function that passes a chunk to a node's WebSocket, and returns the held bytes. */
function openReader(): (...pieces: Buffer[]) => number {
  const socket = new Duplex({ read() {}, write: (_chunk, _encoding, done) => done() });
  const headers = {
    upgrade: 'websocket',
    'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==',
    'sec-websocket-version': '13',
  };
  const request = { method: 'GET', headers } as IncomingMessage;
  let held = 0;
  new WebSocketServer({ noServer: true }).handleUpgrade(
    request,
    socket,
    Buffer.alloc(0),
    (opened) =>
      watchHeldInput(opened, socket, (bytes) => {
        held = bytes;
      }),
  );
  return (...pieces) => {
    socket.emit('data', Buffer.concat(pieces));
    return held;
  };
}

const messageOf = (bytes: number) => clientFrameOf(opcodes.binary, Buffer.alloc(bytes));

test('whole messages, pings and pongs leave nothing held', () => {
  const read = openReader();
  assert.is(read(...[0, 125, 126, 65_535].map(messageOf)), 0);
  assert.is(read(clientFrameOf(opcodes.ping, 'hi'), clientFrameOf(opcodes.pong)), 0);
});

test('an unfinished message counts until its end, also behind a whole message', () => {
  const read = openReader();
  const large = messageOf(60_000);
  assert.ok(read(messageOf(10), large.subarray(0, 30_000)) >= 30_000);
  assert.ok(read(large.subarray(30_000, -1)) >= 60_000);
  assert.is(read(large.subarray(-1)), 0);
});

test('a single unfinished byte counts with the whole chunk that it keeps in memory', () => {
  assert.ok(openReader()(messageOf(60_000), messageOf(10).subarray(0, 1)) >= 60_000);
});

test('a message that arrives byte by byte counts far more than its bytes', () => {
  const read = openReader();
  const held = [...messageOf(1_000).subarray(0, -1)].map((byte) => read(Buffer.of(byte)));
  assert.ok(held.at(-1)! > 100_000);
});

test('fragments count until the last one, and their headers do not add up', () => {
  const read = openReader();
  for (let round = 0; round < 1_000; round++) {
    assert.ok(read(clientFrameOf(opcodes.binary, Buffer.alloc(10_000), false)) >= 10_000);
    assert.ok(read(clientFrameOf(opcodes.continuation, 'end')) < 1_000);
  }
});

test.run();
