import type { Dispatcher } from 'undici/index.js';
import { limits } from '../../../proto/limits.ts';
import { exchangeHttp, userAgent } from '../transport/http-exchange.ts';
import {
  type ConnectionPool,
  isInPieces,
  type NodeRoute,
  type PoolRequest,
  type ResponseHandler,
} from './connection-pool-types.ts';
import { ConnectionWatchdog } from './connection-watchdog.ts';
import { RequestLimiter } from './request-limiter.ts';

/**
 * Opens a set of connections to one node. With `pipelining: 0`, each request gets a new connection.
 */
export type OpenConnections = (options?: { readonly pipelining: 0 }) => Dispatcher;

/**
 * Whether Jest, Vitest or Sinon has replaced the timers. undici then cannot reuse a connection, or
 * finish closing.
 */
export const hasFakeTimers = (): boolean => 'clock' in (globalThis.setImmediate ?? {});

/** The REST connections to one node. When one of them turns out to be dead, all are replaced. */
export class RestPool implements ConnectionPool {
  proxy: string | undefined;
  /** Called by `destroy`. */
  onDestroy: (() => void) | undefined;
  readonly watch: ConnectionWatchdog;
  readonly #path: NodeRoute;
  readonly #open: OpenConnections;
  readonly #singleUse: Dispatcher;
  readonly #limit = new RequestLimiter(limits.clientRequestsMax);
  #reusing: Dispatcher;
  #renewedAt = 0;
  #probing: Dispatcher;
  /** Replaced connections that still have open calls. */
  readonly #leaving = new Set<Dispatcher>();
  /** Whether `#probing` is to be replaced when the long-polls have ended. */
  #isProbingOld = false;
  #isEnded = false;

  /** `onDead` is called when the connections were given up. */
  constructor(path: NodeRoute, open: OpenConnections, onDead: () => void) {
    this.#path = path;
    this.#open = open;
    this.#singleUse = open({ pipelining: 0 });
    this.#reusing = open();
    this.#probing = open();
    this.watch = new ConnectionWatchdog({
      ...path,
      probeOld: (signal) => this.#probe(this.#probing, signal),
      probeNew: (signal) => this.#probe(this.#singleUse, signal),
      onIdle: () => this.#isProbingOld && this.#renewProbing(),
      giveUp: () => {
        this.#renewProbing();
        onDead();
        for (const old of this.#leaving) {
          old.destroy(new Error('the connection has gone silent')).catch(() => {});
        }
      },
    });
  }

  get openRequests(): number {
    return this.#limit.open + this.watch.openPolls;
  }

  dispatch(request: PoolRequest, handler: ResponseHandler): boolean {
    if (hasFakeTimers()) {
      return this.#dispatchOn(this.#singleUse, request, handler);
    }

    const start = () => this.#dispatchOn(this.#reusing, request, handler);
    if (request.isPoll) {
      handler.onEnd = this.watch.addPoll();
    }
    // Long-polls would hold their slots for as long as nothing happens.
    if (request.isPoll || request.isProbe) {
      return start();
    }
    this.#limit.add(handler, start);
    return true;
  }

  /** Many requests may time out together. The first of them renews the connections for all. */
  renew(silentSince = performance.now()): void {
    if (this.#isEnded || this.#renewedAt > silentSince) {
      return;
    }

    this.#renewedAt = performance.now();
    this.#leave(this.#reusing);
    this.#reusing = this.#open();
    // The probed connection must be as old as the long-polls that it stands for.
    if (this.watch.hasPolls) {
      this.#isProbingOld = true;
    } else {
      this.#renewProbing();
    }
  }

  #renewProbing(): void {
    if (this.#isEnded) {
      return;
    }
    this.#isProbingOld = false;
    this.#leave(this.#probing);
    this.#probing = this.#open();
  }

  close(): Promise<void> {
    return this.#end('close');
  }

  destroy(): Promise<void> {
    const ended = this.#end('destroy');
    this.onDestroy?.();
    return ended;
  }

  async #end(how: 'close' | 'destroy'): Promise<void> {
    this.#isEnded = true;
    const all = [this.#reusing, this.#probing, this.#singleUse, ...this.#leaving];
    const ended = Promise.allSettled(all.map((connections) => connections[how]()));
    if (!hasFakeTimers()) {
      await ended;
    }
  }

  /** Closes connections after their open calls. */
  #leave(connections: Dispatcher): void {
    this.#leaving.add(connections);
    const forget = () => this.#leaving.delete(connections);
    connections.close().then(forget, forget);
  }

  #dispatchOn(
    connections: Dispatcher,
    { method, path, headers, body }: PoolRequest,
    handler: ResponseHandler,
  ) {
    const content = isInPieces(body)
      ? {
          headers: { ...headers, 'content-length': String(body.length) },
          // undici documents an iterable as a body, but its types leave that out.
          body: body.pieces as never,
        }
      : { headers, body };
    return connections.dispatch({ origin: this.#path.origin, method, path, ...content }, handler);
  }

  async #probe(connections: Dispatcher, signal: AbortSignal): Promise<number> {
    const pool: Pick<ConnectionPool, 'dispatch'> = {
      dispatch: (request, handler) => this.#dispatchOn(connections, request, handler),
    };
    const request = {
      method: 'GET',
      path: this.#path.probePath,
      headers: { 'user-agent': userAgent },
      body: null,
    };
    return (await exchangeHttp(pool, { ...request, signal })).status;
  }
}
