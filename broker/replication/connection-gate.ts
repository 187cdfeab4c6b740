import { createServer, type Server, type Socket } from 'node:net';
import type { After } from '../runtime/time/within-time.ts';
import type { PeerAddress } from './peer-address.ts';
import type { PeerSettings } from './peer-settings.ts';

interface GateTools {
  readonly settings: Pick<PeerSettings, 'connectionsMax' | 'introductionMs'>;
  readonly after: After;
}

/**
 * Where other nodes connect: takes so many at most, and cuts off who has not called in time. gRPC limits neither, and whoever
 * only connects, without a certificate, would cost the node its files and keep it from answering its peers.
 */
export class ConnectionGate {
  readonly #server: Server;
  /** Who has not called yet. */
  readonly #unused = new Map<string, { readonly socket: Socket; readonly stopTimer: () => void }>();

  constructor({ settings, after }: GateTools, take: (socket: Socket) => void) {
    this.#server = createServer({ noDelay: true }, (socket) => {
      const peer = nameOf(socket);
      const stopTimer = after(settings.introductionMs, () => socket.destroy());
      this.#unused.set(peer, { socket, stopTimer });
      socket.once('close', () => this.markUsed(peer));
      take(socket);
    });
    this.#server.maxConnections = settings.connectionsMax;
  }

  /** Resolves with the port that was taken. */
  listen({ host, port }: PeerAddress): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen({ host, port }, () => {
        this.#server.off('error', reject);
        // Without a file left for it one more is not taken: its other side tries again.
        this.#server.on('error', () => {});
        resolve((this.#server.address() as { port: number }).port);
      });
    });
  }

  /** A call has come from there: with TLS from somebody with a certificate. `peer` as gRPC names it. */
  markUsed(peer: string): void {
    this.#unused.get(peer)?.stopTimer();
    this.#unused.delete(peer);
  }

  get hasUnused(): boolean {
    return this.#unused.size > 0;
  }

  /** Takes nobody any more; who has called stays. */
  close(): void {
    this.#server.close();
    for (const { socket } of this.#unused.values()) socket.destroy();
  }
}

const nameOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress}:${remotePort}`;
