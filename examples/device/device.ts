/**
 * A freezer that publishes its temperature to `shop/freezer` over MQTT, once a second until Ctrl-C. It writes its two
 * packets by hand, so that it runs on Node 20 with nothing to install. A real device uses an MQTT library.
 *
 *     node dist/examples/device/device.js [URL]                      default: mqtt://127.0.0.1:1883
 *
 * Environment: DEVICE_TOKEN, from `chasqui token create freezer --for shop --publish --raw`.
 */
import { connect } from 'node:net';

const [url = 'mqtt://127.0.0.1:1883'] = process.argv.slice(2);
const address = 'shop/freezer';
const token = process.env.DEVICE_TOKEN || fail('Set DEVICE_TOKEN to a token that may publish to shop.');
const node = URL.parse(url);
if (node?.protocol !== 'mqtt:') fail(`${url} is not an address like mqtt://127.0.0.1:1883.`);

const socket = connect(Number(node.port || 1883), node.hostname);
socket.on('error', ({ message }) => fail(`${message}. Does a node listen on ${url}?`));
socket.on('close', () =>
  fail(`The connection ended. The node has stopped, or the token may not publish to ${address}.`),
);
process.once('SIGINT', () => process.exit());

// CONNECT of MQTT 3.1.1, with a clean session and no keep-alive. Then the client id, any user name, and the password.
send(0x10, [...text('MQTT'), 4, 0xc2, 0, 0, ...text('freezer'), ...text('device'), ...text(token)]);
socket.once('data', (connack: Buffer) => {
  if (connack[3] !== 0) fail(`The node refused the login. Check DEVICE_TOKEN, and that ${url} is its MQTT address.`);
  setInterval(() => {
    const reading = JSON.stringify({ celsius: -17 - Math.floor(3 * Math.random()) });
    send(0x30, [...text(address), ...Buffer.from(reading)]); // PUBLISH with QoS 0
    console.log(address, reading);
  }, 1_000);
});

/** Sends a packet: its type, its length in groups of seven bits, and its body. */
function send(type: number, body: readonly number[]): void {
  const length = (n: number): number[] => (n < 128 ? [n] : [128 + (n % 128), ...length(n >> 7)]);
  socket.write(Buffer.from([type, ...length(body.length), ...body]));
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
