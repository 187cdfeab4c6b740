/**
 * A freezer that publishes its temperature to `shop/freezer` over MQTT, once a second until Ctrl-C.
 * It reconnects after an outage, and takes no readings meanwhile. It writes its two packets by
 * hand, so that it runs with nothing to install. A real device uses an MQTT library.
 * With `npm start` running:
 *
 *     ./chasqui topic create shop
 *     export DEVICE_TOKEN=$(./chasqui token create freezer --for shop --publish --raw)
 *     node dist/examples/device/device.js [URL]                      default: mqtt://127.0.0.1:1883
 */
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

interface Packet {
  readonly type: number;
  readonly body: Buffer;
}

const [url = 'mqtt://127.0.0.1:1883'] = process.argv.slice(2);
const address = 'shop/freezer';
const token =
  process.env.DEVICE_TOKEN || fail('Set DEVICE_TOKEN to a token that may publish to shop.');
const node = URL.parse(url);
if (node?.protocol !== 'mqtt:') {
  fail(`${url} is not an address like mqtt://127.0.0.1:1883.`);
}

/**
 * The reason codes of MQTT 5 for a wrong password and for a missing permission. No retry fixes
 * them.
 */
const notAllowed = [0x86, 0x87];

for (;;) {
  const socket = connect(Number(node.port || 1883), node.hostname);
  socket.on('error', ({ message }) => console.error(`${message}. Does a node listen on ${url}?`));
  // A connection can die without a sign.
  socket.setTimeout(10_000, () => socket.destroy());
  try {
    await logIn(socket);
    await publishReadings(socket);
  } catch (error) {
    console.error(`${(error as Error).message} Connecting again in a second.`);
  }
  socket.destroy();
  await sleep(1_000);
}

async function logIn(socket: Socket): Promise<void> {
  // CONNECT of MQTT 5: a clean start, a keep-alive of 30 s, no properties. Then the client id, any
  // user name, and the password.
  const names = ['freezer', 'device', token].flatMap(text);
  const connack = await ask(socket, 0x10, [...text('MQTT'), 5, 0xc2, 0, 30, 0, ...names]);

  const reason = connack.body[1]!;
  if (connack.type !== 0x20 || notAllowed.includes(reason)) {
    fail(`The node refused the login. Check DEVICE_TOKEN, and that ${url} is its MQTT address.`);
  }
  if (reason !== 0) {
    throw new Error(`The node refused the connection with 0x${reason.toString(16)}.`);
  }
}

async function publishReadings(socket: Socket): Promise<void> {
  for (;;) {
    const reading = JSON.stringify({ celsius: -17 - Math.floor(3 * Math.random()) });
    // PUBLISH with QoS 1: the address, packet id 1, no properties, and the payload.
    const puback = await ask(socket, 0x32, [...text(address), 0, 1, 0, ...Buffer.from(reading)]);
    if (puback.type !== 0x40) {
      throw new Error('The node has ended the connection.');
    }

    // A reason from 0x80 on is a refusal, such as 0x97 for a full quota.
    const reason = puback.body[2] ?? 0;
    if (notAllowed.includes(reason)) {
      fail(`The node refused it. May the token publish to ${address}?`);
    }
    if (reason >= 0x80) {
      console.error(`The node refused a reading with 0x${reason.toString(16)}.`);
    } else {
      console.log(address, reading);
    }
    await sleep(1_000);
  }
}

/**
 * Sends a packet, and returns the node's response. A packet is its type, its length in groups of 7
 * bits, and its body.
 */
function ask(socket: Socket, type: number, body: readonly number[]): Promise<Packet> {
  const length = (n: number): number[] => (n < 128 ? [n] : [128 + (n % 128), ...length(n >> 7)]);
  return new Promise((resolve, reject) => {
    const lose = () => reject(new Error('The connection has ended.'));
    socket.once('close', lose);
    socket.once('data', (answer: Buffer) => {
      socket.off('close', lose);
      const lastOfLength = answer.findIndex((byte, index) => index > 0 && byte < 128);
      resolve({ type: answer[0]!, body: answer.subarray(lastOfLength + 1) });
    });
    socket.write(Buffer.from([type, ...length(body.length), ...body]), (error) => error && lose());
  });
}

/** Encodes a string of MQTT: two bytes of length, then UTF-8. */
function text(value: string): number[] {
  const bytes = Buffer.from(value);
  return [bytes.length >> 8, bytes.length % 256, ...bytes];
}

function fail(message: string): never {
  console.error(message);
  process.exit(1);
}
