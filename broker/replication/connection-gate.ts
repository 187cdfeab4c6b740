import { createServer, type Server, type Socket } from 'node:net';
import type { After } from '../runtime/time/clock.ts';
import type { PeerAddress } from './peer-address.ts';
import type { PeerSettings } from './peer-settings.ts';

/**
 * Accepts TCP connections for the gRPC server. It limits their number and closes those that make no call in time. gRPC
 * does neither, so a client without a certificate could use up the node's file descriptors.
 */
export class ConnectionGate {
  readonly #server: Server;
  /** Accepted connections that have made no gRPC call yet, by remote address. A timer closes each. */
  readonly #unused = new Map<string, { readonly socket: Socket; readonly stopTimer: () => void }>();

  constructor(settings: PeerSettings, after: After, take: (socket: Socket) => void) {
    this.#server = createServer({ noDelay: true }, (socket) => {
      const peer = nameOf(socket);
      const stopTimer = after(settings.introductionMs, () => socket.destroy());
      this.#unused.set(peer, { socket, stopTimer });
      socket.once('close', () => this.markUsed(peer));
      take(socket);
    });
    this.#server.maxConnections = settings.connectionsMax;
  }

  /** Starts accepting TCP connections from other nodes. Resolves with the bound port. */
  listen({ host, port }: PeerAddress): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen({ host, port }, () => {
        this.#server.off('error', reject);
        // Accepting fails when file descriptors run out. The peer retries.
        this.#server.on('error', () => {});
        resolve((this.#server.address() as { port: number }).port);
      });
    });
  }

  /** Cancels the timer that closes a new connection unless a gRPC call arrives. `peer` is its remote `address:port`. */
  markUsed(peer: string): void {
    // With TLS, a call proves that the client has a certificate.
    this.#unused.get(peer)?.stopTimer();
    this.#unused.delete(peer);
  }

  get hasUnused(): boolean {
    return this.#unused.size > 0;
  }

  /** Stops accepting TCP connections, and closes the ones that have made no gRPC call. */
  close(): void {
    this.#server.close();
    for (const { socket } of this.#unused.values()) socket.destroy();
  }
}

const nameOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress}:${remotePort}`;
