import { connect } from 'node:net';

/**
 * Sends raw bytes to a node. Returns its response once it closes the connection or stops sending.
 */
export function rawExchange(
  address: string,
  bytes: string | Buffer,
  silenceMs = 300,
): Promise<string> {
  const { hostname, port } = new URL(address);
  return new Promise((resolve) => {
    let text = '';
    const socket = connect({ host: hostname, port: Number(port) });
    socket.setEncoding('latin1').setTimeout(silenceMs);
    socket.on('data', (chunk: string) => {
      text += chunk;
    });
    socket.on('error', () => {});
    socket.on('timeout', () => socket.destroy());
    socket.on('close', () => resolve(text));
    socket.write(bytes);
  });
}
