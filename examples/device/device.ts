/**
 * A freezer that publishes its temperature to `shop/freezer` over MQTT, once a second until Ctrl-C.
 * It writes its two packets by hand, so that it runs on Node 20 with nothing to install. A real
 * device uses an MQTT library. With `npm start` running:
 *
 *     ./chasqui topic create shop
 *     export DEVICE_TOKEN=$(./chasqui token create freezer --for shop --publish --raw)
 *     node dist/examples/device/device.js [URL]                      default: mqtt://127.0.0.1:1883
 */
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const [url = 'mqtt://127.0.0.1:1883'] = process.argv.slice(2);
const address = 'shop/freezer';
const token =
  process.env.DEVICE_TOKEN || fail('Set DEVICE_TOKEN to a token that may publish to shop.');
const node = URL.parse(url);
if (node?.protocol !== 'mqtt:') {
  fail(`${url} is not an address like mqtt://127.0.0.1:1883.`);
}

const socket = connect(Number(node.port || 1883), node.hostname);
socket.on('error', ({ message }) => fail(`${message}. Does a node listen on ${url}?`));
socket.on('close', () =>
  fail(`The connection ended. The node has stopped, or the token may not publish to ${address}.`),
);

// CONNECT of MQTT 5: a clean start, no keep-alive, no properties. Then the client id, any user
// name, and the password.
const connack = await ask(0x10, [
  ...text('MQTT'),
  5,
  0xc2,
  0,
  0,
  0,
  ...['freezer', 'device', token].flatMap(text),
]);
if (connack[3] !== 0) {
  fail(`The node refused the login. Check DEVICE_TOKEN, and that ${url} is its MQTT address.`);
}

for (;;) {
  const reading = JSON.stringify({ celsius: -17 - Math.floor(3 * Math.random()) });
  // PUBLISH with QoS 1: the address, packet id 1, no properties, and the payload. A reason from
  // 0x80 on is a refusal.
  const puback = await ask(0x32, [...text(address), 0, 1, 0, ...Buffer.from(reading)]);
  if (puback[0] !== 0x40 || (puback[4] ?? 0) >= 0x80) {
    fail(`The node refused it. May the token publish to ${address}?`);
  }
  console.log(address, reading);
  await sleep(1_000);
}

/**
 * Sends a packet, and returns the node's answer. A packet is its type, its length in groups of 7
 * bits, and its body.
 */
function ask(type: number, body: readonly number[]): Promise<Buffer> {
  const length = (n: number): number[] => (n < 128 ? [n] : [128 + (n % 128), ...length(n >> 7)]);
  socket.write(Buffer.from([type, ...length(body.length), ...body]));
  return new Promise((resolve) => socket.once('data', resolve));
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
