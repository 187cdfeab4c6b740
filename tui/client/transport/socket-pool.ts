import { createHash, randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { callSocket, socketPaths } from '../../../proto/call-socket.ts';
import { CallSocket } from './call-socket.ts';
import { exchange } from './http-exchange.ts';
import type { Pool, PoolRequest, ResponseHandler } from './pool.ts';
import { hasFakeTimers, type RestPool } from './rest-pool.ts';

/** The number of small REST calls after which a socket is opened. A script that makes fewer never pays for one. */
const callsBeforeSocket = 3;
const smallBodyMax = 4_096;
const upgradeTimeoutMs = 3_000;
const greetingTimeoutMs = 10_000;
/** How long the client stays with REST after a refused upgrade or a failed socket. */
const refusedMs = 60_000;

/** Carries the calls send, receive and settle on a WebSocket once the node has offered one. All others use `rest`. */
export class SocketPool implements Pool {
  readonly #rest: RestPool;
  /** The open sockets. Only the last one takes new calls. */
  readonly #sockets = new Set<CallSocket>();
  #current: CallSocket | undefined;
  #offers = 0;
  /** The earliest time of the next upgrade, in `performance.now()` ms. */
  #upgradeAt = 0;
  #isEnded = false;

  constructor(rest: RestPool) {
    this.#rest = rest;
  }

  dispatch(request: PoolRequest, handler: ResponseHandler): boolean {
    const { method, path, headers } = request;
    const found =
      method === 'POST' && headers.authorization !== undefined && request.body !== null ? socketPaths.exec(path) : null;
    if (found === null || hasFakeTimers()) return this.#rest.dispatch(request, handler);
    if (this.#current?.isUsable)
      return this.#current.call(found[2]!, request, handler) || this.#rest.dispatch(request, handler);
    if (request.body!.length > smallBodyMax || performance.now() < this.#upgradeAt)
      return this.#rest.dispatch(request, handler);
    const { onResponseStart } = handler;
    handler.onResponseStart = (controller, status, answered) => {
      if (answered[callSocket.offerHeader] === callSocket.protocol && status < 300) this.#offered(found[1]!, headers);
      onResponseStart.call(handler, controller, status, answered);
    };
    return this.#rest.dispatch(request, handler);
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
    for (const socket of this.#sockets) socket.destroy();
    return this.#rest.destroy();
  }

  #offered(basePath: string, headers: PoolRequest['headers']): void {
    if (this.#current?.isUsable || ++this.#offers < callsBeforeSocket || performance.now() < this.#upgradeAt) return;
    this.#upgradeAt = performance.now() + refusedMs;
    this.#open(basePath, headers).catch(() => {});
  }

  async #open(basePath: string, { authorization, 'user-agent': agent }: PoolRequest['headers']): Promise<void> {
    const key = randomBytes(16).toString('base64');
    const { headers, socket } = await this.#rest.upgrade({
      path: basePath + callSocket.path,
      protocol: 'websocket',
      signal: AbortSignal.timeout(upgradeTimeoutMs),
      headers: {
        ...{ authorization, 'user-agent': agent },
        ...{ 'sec-websocket-key': key, 'sec-websocket-version': '13', 'sec-websocket-protocol': callSocket.protocol },
      },
    });
    const accept = createHash('sha1').update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest('base64');
    const opened = new CallSocket(socket as Socket);
    if (this.#isEnded || headers['sec-websocket-accept'] !== accept) return opened.destroy();
    this.#sockets.add(opened);
    void opened.closed.then((hasFailed) => {
      this.#sockets.delete(opened);
      if (hasFailed) this.#upgradeAt = performance.now() + refusedMs;
    });
    await greet(opened);
    this.#current = opened;
    this.#offers = 0;
    this.#upgradeAt = 0;
    if (!(await this.#rest.watch.findsDead(opened))) return;
    opened.giveUp();
    this.#rest.renew();
  }
}

/**
 * Proves that a socket carries a message of the size of a part in both directions, before any call depends on it. The
 * node echoes the greeting, and sends large answers in parts from then on. A node before 0.3.0 answers with an error.
 */
function greet(socket: CallSocket): Promise<unknown> {
  const pool: Pick<Pool, 'dispatch'> = { dispatch: (request, handler) => socket.call(request.path, request, handler) };
  const greeting = { method: 'POST', path: callSocket.path, headers: {}, body: ' '.repeat(callSocket.partBytes) };
  // The signal's timer, unlike that of a timeout, does not keep the process alive.
  const signal = AbortSignal.timeout(greetingTimeoutMs);
  return exchange(pool, { ...greeting, signal }).catch((error) => {
    socket.destroy();
    throw error;
  });
}
