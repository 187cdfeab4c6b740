import { callSocket } from '../../../proto/calls/call-socket.ts';
import type { CallSocket } from './call-socket.ts';
import type { HttpAnswer } from './http-exchange.ts';
import type { NodePool, SocketTry } from './message-call.ts';
import type { PoolRequest, ResponseHandler } from './pool.ts';
import { hasFakeTimers, type RestPool } from './rest-pool.ts';

/** How long the client stays with REST after a refused upgrade or a failed socket. */
const refusedMs = 60_000;

/**
 * The REST connections to one node, and a WebSocket for send, receive and settle once the node has
 * announced one.
 */
export class SocketPool implements NodePool {
  readonly #rest: RestPool;
  readonly #upgrade: (token: string) => Promise<CallSocket>;
  /** The open sockets. Only the last one takes new calls. */
  readonly #sockets = new Set<CallSocket>();
  #current: CallSocket | undefined;
  /**
   * Whether the node has announced the protocol since the last socket ended. An ended socket may
   * mean a stopped node.
   */
  #isAnnounced = false;
  /** The earliest time of the next upgrade, in `performance.now()` ms. */
  #upgradeAt = 0;
  #isEnded = false;

  constructor(rest: RestPool, upgrade: (token: string) => Promise<CallSocket>) {
    this.#rest = rest;
    this.#upgrade = upgrade;
  }

  dispatch(request: PoolRequest, handler: ResponseHandler): boolean {
    return this.#rest.dispatch(request, handler);
  }

  noteAnswer({ header }: HttpAnswer): void {
    const protocols = header(callSocket.protocolsHeader)?.split(',');
    if (protocols?.some((one) => one.trim() === callSocket.framesProtocol)) {
      this.#isAnnounced = true;
    }
  }

  /** The second call opens the socket. A script that makes only one never pays for it. */
  callOnSocket(attempt: SocketTry): boolean {
    if (hasFakeTimers()) {
      return false;
    }
    if (this.#current?.isUsable) {
      return this.#current.call(attempt);
    }

    if (this.#current !== undefined) {
      this.#isAnnounced = false;
    }
    this.#current = undefined;
    if (this.#isAnnounced && attempt.mayConnect && attempt.begun >= this.#upgradeAt) {
      this.#open(attempt.token).catch(() => {});
    }
    return false;
  }

  renew(): void {
    void this.#current?.retire();
    this.#rest.renew();
  }

  async close(): Promise<void> {
    this.#isEnded = true;
    await Promise.all([this.#rest.close(), ...[...this.#sockets].map((socket) => socket.retire())]);
  }

  destroy(): Promise<void> {
    this.#isEnded = true;
    for (const socket of this.#sockets) {
      socket.destroy();
    }
    return this.#rest.destroy();
  }

  async #open(token: string): Promise<void> {
    this.#upgradeAt = performance.now() + refusedMs;
    const opened = await this.#upgrade(token);
    if (this.#isEnded) {
      return opened.destroy();
    }

    this.#sockets.add(opened);
    this.#current = opened;
    this.#upgradeAt = 0;
    // The REST connections of the first calls would stay open for a minute, unused.
    this.#rest.renew();

    void opened.closed.then((hasFailed) => {
      this.#sockets.delete(opened);
      if (hasFailed) {
        this.#upgradeAt = performance.now() + refusedMs;
      }
    });

    const isDead = await this.#rest.watch.findsDead(opened);
    if (isDead) {
      opened.giveUp();
      this.#rest.renew();
    }
  }
}
