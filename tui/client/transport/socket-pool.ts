import { createHash, randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import type { Dispatcher } from 'undici/index.js';
import { callSocket, socketPaths } from '../../../proto/call-socket.ts';
import { CallSocket } from './call-socket.ts';
import type { Pool, PoolRequest, ResponseHandler } from './pool.ts';

/** The number of small REST calls after which a socket is opened. A script that makes fewer never pays for one. */
const callsBeforeSocket = 3;
const smallBodyMax = 4_096;
const upgradeTimeoutMs = 3_000;
/** How long the client stays with REST after a refused upgrade, or after a proxy cut a silent socket. */
const refusedMs = 60_000;

type Upgrade = (request: Dispatcher.UpgradeOptions) => Promise<Dispatcher.UpgradeData>;

/** Carries the calls send, receive and settle on a WebSocket once the node has offered one. All others use `rest`. */
export class SocketPool implements Pool {
  readonly #rest: Pool;
  readonly #upgrade: Upgrade;
  /** The open sockets. Only the last one takes new calls. */
  readonly #sockets = new Set<CallSocket>();
  #current: CallSocket | undefined;
  #offers = 0;
  /** The earliest time of the next upgrade, in `performance.now()` ms. */
  #upgradeAt = 0;
  #isEnded = false;

  constructor(rest: Pool, upgrade: Upgrade) {
    this.#rest = rest;
    this.#upgrade = upgrade;
  }

  dispatch(request: PoolRequest, handler: ResponseHandler): boolean {
    const { method, path, headers } = request;
    const found =
      method === 'POST' && headers.authorization !== undefined && request.body !== null ? socketPaths.exec(path) : null;
    if (found === null) return this.#rest.dispatch(request, handler);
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
    const { headers, socket } = await this.#upgrade({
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
    this.#current = opened;
    this.#sockets.add(opened);
    void opened.closed.then((wasCut) => {
      this.#sockets.delete(opened);
      if (wasCut) this.#upgradeAt = performance.now() + refusedMs;
    });
    [this.#offers, this.#upgradeAt] = [0, 0];
  }
}
