import { connect, type Socket } from 'node:net';
import type { Chasqui } from '../../client/client.ts';

/** Encodes a string of MQTT. The demo's strings are ASCII and shorter than 256 characters. */
const field = (text: string): string => `\0${String.fromCharCode(text.length)}${text}`;

/** Encodes a packet of MQTT 3.1.1 with less than 16 KiB. */
function packet(first: number, body: string): Buffer {
  const length = body.length < 128 ? [body.length] : [128 + (body.length % 128), body.length >> 7];
  return Buffer.from(String.fromCharCode(first, ...length) + body, 'latin1');
}

/**
 * Connects the demo's devices by MQTT, with a token for `topic` only. A dashboard subscribes to all
 * their reports.
 */
export async function connectDevices(chasqui: Chasqui, address: string | undefined, topic: string) {
  if (!address) {
    return undefined;
  }
  const { hostname, port } = new URL(address);
  const made = { name: 'demo-devices', pattern: topic, lifetimeMs: 86_400_000, short: true };
  const { id, token } = await chasqui.tokens.create({ ...made, rights: ['publish', 'consume'] });
  const sockets = new Map<string, Socket>();
  const open = (name: string): Socket => {
    const socket = connect(Number(port || 1883), hostname.replace(/^\[|\]$/g, ''));
    sockets.set(name, socket);
    socket.on('error', () => {}).on('close', () => sockets.delete(name));
    // The flags ask for a clean session with a password, and the zeros turn the keep-alive off.
    socket.write(
      packet(0x10, `${field('MQTT')}\x04\xc2\0\0${[name, 'demo', token].map(field).join('')}`),
    );
    return socket.resume();
  };
  return {
    /**
     * Publishes a retained report as the device. Returns false if the device is not connected yet.
     */
    publish(path: string, report: unknown): boolean {
      if (!sockets.has('dashboard')) {
        open('dashboard').write(packet(0x82, `\0\x01${field(`${topic}/#`)}\0`));
      }
      const name = path.replace('/', '-');
      const socket = sockets.get(name) ?? open(name);
      if (socket.bytesRead === 0 || socket.writableNeedDrain) {
        return false;
      }
      socket.write(packet(0x31, field(`${topic}/${path}`) + JSON.stringify(report)));
      return true;
    },
    async [Symbol.asyncDispose]() {
      for (const socket of sockets.values()) {
        socket.destroy();
      }
      await chasqui.tokens.remove(id, { timeoutMs: 2_000 }).catch(() => {});
    },
  };
}
