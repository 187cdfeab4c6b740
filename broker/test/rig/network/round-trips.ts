import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** The delay of responses. Without it, requests that run side by side would seem to take turns. */
const latencyMs = 20;

/**
 * Runs `body` with a proxy in front of a loopback port. `count` returns the round trips in a row so
 * far: the longest chain of requests in which each was sent after the response to the one before.
 */
export async function withRoundTrips<T>(
  port: number,
  body: (host: string, count: () => number) => Promise<T>,
): Promise<T> {
  let longest = 0;
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port, noDelay: true });
    let chain = longest + 1;
    let delivered: Promise<unknown> = Promise.resolve();

    client.on('data', (request) => {
      chain = longest + 1;
      server.write(request);
    });
    server.on('data', (response) => {
      const length = chain;
      delivered = Promise.all([delivered, sleep(latencyMs)]).then(() => {
        longest = Math.max(longest, length);
        client.write(response);
      });
    });

    client.on('error', () => {}).on('close', () => server.destroy());
    server.on('error', () => {}).on('close', () => delivered.then(() => client.destroy()));
  });

  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  try {
    return await body(`127.0.0.1:${(proxy.address() as AddressInfo).port}`, () => longest);
  } finally {
    proxy.close();
  }
}
