import { Duplex } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MqttCounts } from '../../metrics/mqtt-counts.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { MqttConnection } from './connection.ts';
import type { MqttContext } from './mqtt-context.ts';
import { mqttLimits } from './mqtt-limits.ts';
import { pingResponse } from './packets/encode.ts';

/**
 * A connection to a client that never reads, with a clock that the test moves. Without a keep alive
 * it is not accepted.
 */
function open(keepAliveSeconds?: number) {
  let time = 0;
  const socket = new Duplex({ read() {}, write() {} });
  const context = { steady: () => time, counts: new MqttCounts() } as MqttContext;
  const connection: MqttConnection = new MqttConnection(
    socket,
    { transport: 'mqtt', ip: '::1', port: 1 },
    context,
    {
      onPacket: () => connection.reply(pingResponse),
      onClose: () => socket.destroy(),
    },
  );
  connection.version = 4;
  if (keepAliveSeconds !== undefined) {
    connection.accept(keepAliveSeconds, false, {});
  }
  const send = (hex: string) => socket.emit('data', Buffer.from(hex, 'hex'));
  const isClosedAfter = (ms: number) => {
    time += ms;
    connection.checkTimeouts(time);
    return connection.isClosed;
  };
  return { connection, send, isClosedAfter };
}

test('a packet that arrives byte by byte has a deadline, before CONNECT and without keep alive', () => {
  for (const [{ send, isClosedAfter }, limitMs] of [
    [open(), mqttLimits.connectMs],
    [open(0), mqttLimits.packetMs],
  ] as const) {
    send('107f');
    assert.not(isClosedAfter(limitMs));
    send('00');
    assert.ok(isClosedAfter(1));
  }
});

test('keep alive allows one and a half intervals, and does not count while the node does not read', async () => {
  const { connection, isClosedAfter } = open(10);
  const work = Promise.resolve();
  connection.holdUntil(work);
  assert.not(isClosedAfter(60_000));
  await work;
  assert.equal([isClosedAfter(15_000), isClosedAfter(1)], [false, true]);
});

test('a client that pings without reading the replies is closed', () => {
  const { connection, send } = open(0);
  send('c000'.repeat(300_000));
  assert.ok(connection.isClosed);
});

test('packets behind a SUBSCRIBE wait in order, and pings overtake them until a mebibyte waits', async () => {
  const { connection, send } = open(0);
  const seen: string[] = [];
  connection.handler.onPacket = ({ header }) => seen.push(header.toString(16));
  connection.deferUntil(Promise.resolve());
  send('34006200c000');
  send(`30808040${'00'.repeat(2 ** 20)}c000`);
  assert.equal(seen, ['c0']);
  await new Promise(setImmediate);
  assert.equal(seen, ['c0', '34', '62', '30', 'c0']);
});

test('an oversized PUBLISH is handled after its last byte, and only its beginning is kept', () => {
  const { connection, send } = open(0);
  const seen: string[] = [];
  connection.handler.onPacket = (packet) => {
    seen.push(`${packet.header.toString(16)} ${packet.isCut}`);
    assert.ok(packet.rest().buffer.byteLength < 2 ** 19);
  };
  for (const byte of ['32', '80', '80', '80', '04']) {
    send(byte);
  }
  for (let sent = 0; sent < 2 ** 23 - 2 ** 15; sent += 2 ** 15) {
    send('00'.repeat(2 ** 15));
  }
  send('00'.repeat(2 ** 15 - 1));
  assert.equal(seen, []);
  send('00c000');
  assert.equal([seen, connection.isClosed], [['32 true', 'c0 false'], false]);
});

test('a connection whose packets cannot be handled in time still handles its DISCONNECT', async () => {
  for (const wait of ['deferUntil', 'holdUntil'] as const) {
    const { connection, send } = open(0);
    const seen: number[] = [];
    connection.handler.onPacket = ({ header }) => seen.push(header);
    connection[wait](new Promise(() => {}));
    send('3000e000');
    connection.finishInput(0, () => {});
    await waitUntil('it is closed', () => connection.isClosed);
    assert.equal(seen, [0xe0]);
  }
});

test.run();
