import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';

/** The port range is below the ephemeral ports (from 32768 on Linux, from 49152 elsewhere). */
const lowest = 10_000;
const beyond = 32_768;

/**
 * Finds free loopback ports for servers that restart on the same port or cannot choose one. An
 * ephemeral port would not do: the system could give it to another test's server while this one is
 * stopped.
 */
export async function freePorts(count: number): Promise<number[]> {
  const held = new Map<number, Server>();
  while (held.size < count) {
    const port = randomInt(lowest, beyond);
    const server = held.has(port) ? undefined : await listen(port);
    if (server !== undefined) {
      held.set(port, server);
    }
  }
  await Promise.all([...held.values()].map((server) => once(server.close(), 'close')));
  return [...held.keys()];
}

async function listen(port: number): Promise<Server | undefined> {
  const server = createServer().listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
    return server;
  } catch {
    return undefined; // The port is in use.
  }
}
