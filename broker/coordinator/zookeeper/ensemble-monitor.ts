import { connect } from 'node:net';
import type { CoordinatorServer } from '../coordinator.ts';
import type { ServerAddress } from './parse-zookeeper-url.ts';

/** The interval between two checks of the servers. */
const checkEveryMs = 5_000;
const responseTimeoutMs = 3_000;

/**
 * Checks every server of a ZooKeeper ensemble. A session uses only one of them, so it does not
 * notice when the ensemble has lost another one.
 */
export class EnsembleMonitor {
  /** The result of the last check. */
  servers: readonly CoordinatorServer[] | undefined;
  readonly #addresses: readonly ServerAddress[];
  readonly #closing = new AbortController();
  #timer: NodeJS.Timeout | undefined;

  constructor(addresses: readonly ServerAddress[]) {
    this.#addresses = addresses;
  }

  /** Checks all servers now, and then again and again until `close`. */
  async start(): Promise<void> {
    const { signal } = this.#closing;
    const checks = this.#addresses.map(async (server) => {
      const address = `${server.host.includes(':') ? `[${server.host}]` : server.host}:${server.port}`;
      return { address, isUp: await isServing(server, signal) };
    });
    this.servers = await Promise.all(checks);
    if (!signal.aborted) {
      this.#timer = setTimeout(() => void this.start(), checkEveryMs).unref();
    }
  }

  close(): void {
    this.#closing.abort();
    clearTimeout(this.#timer);
  }
}

/** Asks a server with `srvr`, the only command of four letters that ZooKeeper allows by default. */
function isServing(server: ServerAddress, closing: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({
      ...server,
      signal: AbortSignal.any([closing]),
      timeout: responseTimeoutMs,
    });
    socket.write('srvr');
    socket.once('data', (response) => {
      // A server without a majority says so. One that forbids the command has at least responded.
      resolve(!response.includes('not currently serving'));
      socket.end();
    });
    socket.on('timeout', () => socket.destroy());
    socket.on('error', () => resolve(false));
    socket.on('close', () => resolve(false));
  });
}
