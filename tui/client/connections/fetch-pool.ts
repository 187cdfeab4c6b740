import { pollHeader } from '../../../proto/http/paths.ts';
import { joinPieces } from '../../../proto/shared/bytes.ts';
import {
  type ConnectionPool,
  isInPieces,
  type PoolRequest,
  type ResponseHandler,
} from './connection-pool-types.ts';

export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

/**
 * Sends a node's requests with `fetch`, behind the interface of undici's pool. `fetch` does not
 * report whether a failed request was sent, so every request counts as sent.
 */
export class FetchPool implements ConnectionPool {
  readonly #origin: string;
  readonly #fetch: Fetch;
  readonly #running = new Map<AbortController, Promise<void>>();

  constructor(origin: string, fetch: Fetch) {
    this.#origin = origin;
    this.#fetch = fetch;
  }

  dispatch(request: PoolRequest, handler: ResponseHandler): boolean {
    const aborter = new AbortController();
    const done = this.#send(request, handler, aborter).finally(() => this.#running.delete(aborter));
    this.#running.set(aborter, done);
    return true;
  }

  async close(): Promise<void> {
    await Promise.all(this.#running.values());
  }

  destroy(): Promise<void> {
    for (const aborter of this.#running.keys()) {
      aborter.abort(new Error('the client was closed'));
    }
    return this.close();
  }

  async #send(request: PoolRequest, handler: ResponseHandler, aborter: AbortController) {
    // Called without `this`, because a browser refuses `fetch` as a method of another object.
    const fetch = this.#fetch;
    try {
      const init = initOf(request, aborter.signal);
      handler.onRequestStart(aborter);
      const response = await fetch(this.#origin + request.path, init);
      handler.onResponseStart(aborter, response.status, Object.fromEntries(response.headers));
      handler.onResponseData(aborter, new Uint8Array(await response.arrayBuffer()));
      handler.onResponseEnd(aborter);
    } catch (error) {
      handler.onResponseError(aborter, explained(error as Error));
    }
  }
}

function initOf({ method, headers, body }: PoolRequest, signal: AbortSignal): RequestInit {
  // A page cannot choose its user agent.
  const { 'user-agent': _, [pollHeader]: poll, ...others } = { ...headers };
  // A node's CORS rules allow no other header for the id of a poll.
  if (poll !== undefined) {
    others['x-request-id'] ??= poll;
  }
  // Without `no-store`, a browser delays a GET while another tab waits for the same URL.
  const options = { cache: 'no-store', redirect: 'manual' } as const;
  const whole = isInPieces(body) ? joinPieces(body.pieces, body.length) : body;
  return {
    ...options,
    method,
    headers: checkedHeaders(others),
    body: whole as Exclude<RequestInit['body'], undefined>,
    signal,
  };
}

/** Refuses an invalid header with undici's error code, so that the call is not retried. */
function checkedHeaders(headers: Record<string, string>): Headers {
  try {
    return new Headers(headers);
  } catch {
    throw Object.assign(new Error('invalid header'), { code: 'UND_ERR_INVALID_ARG' });
  }
}

/**
 * Adds the likely reasons to a browser's network error, which never has one. Other runtimes give it
 * as `cause`.
 */
function explained(error: Error): Error {
  if (!(error instanceof TypeError)) {
    return error;
  }
  if (error.cause instanceof Error) {
    return error.cause;
  }
  const { location } = globalThis as { readonly location?: { readonly origin: string } };
  if (location === undefined) {
    return error;
  }
  return new Error(`the node is down, or was started without --allow-origin ${location.origin}`, {
    cause: error,
  });
}
