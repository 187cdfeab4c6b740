import type { Dispatcher } from 'undici/index.js';
import { joinBytes } from '../../../proto/shared/bytes.ts';
import type { ConnectionPool, PoolRequest } from '../connections/connection-pool-types.ts';
import { callAfter, onAbort } from './timers.ts';

export interface HttpRequest extends PoolRequest {
  /** How long the response may take, in ms. The timer keeps the process alive. */
  readonly timeoutMs?: number;
  /**
   * The end of the whole call, in `performance.now()` ms. Until then, the wait for a connection
   * does not count towards `timeoutMs`. Otherwise each request of a long line would time out just
   * after it was sent.
   */
  readonly deadline?: number;
  readonly signal: AbortSignal | undefined;
  /** Called when the request begins to leave this machine. */
  readonly onSent?: (() => void) | undefined;
  /**
   * Registers a callback for when the node stops responding during this request. Returns a function
   * that unregisters it.
   */
  readonly onSilence?: ((callback: () => void) => () => void) | undefined;
}

export interface HttpResponse {
  readonly status: number;
  /** Returns a header's value. `name` must be lower case. */
  header(name: string): string | undefined;
  readonly body: Uint8Array;
}

/** A request ended without a complete response. */
export class ExchangeError extends Error {
  /** False if the request never left this machine, so it had no effect. */
  readonly wasSent: boolean;
  readonly reason: 'aborted' | 'timed out' | 'does not answer' | 'failed';

  constructor(reason: ExchangeError['reason'], wasSent: boolean, cause?: Error) {
    super(cause === undefined ? reason : describe(cause), { cause });
    this.name = 'ExchangeError';
    this.reason = reason;
    this.wasSent = wasSent;
  }
}

/**
 * The `User-Agent` header. Its process id tells the node which calls come from the same program.
 */
export const userAgent = `chasqui-client (${globalThis.process?.pid})`;

/**
 * Sends one HTTP request. An abort is ignored once the response has begun, because the response may
 * contain leased messages.
 * @throws (rejects with) ExchangeError
 */
export function exchangeHttp(
  dispatcher: Pick<ConnectionPool, 'dispatch'>,
  request: HttpRequest,
): Promise<HttpResponse> {
  const { method, path, headers, body, isPoll, isProbe } = request;
  return new Promise((resolve, reject) => {
    const running = new Exchange(request, resolve, reject);
    if (!running.ended) {
      dispatcher.dispatch({ method, path, headers, body, isPoll, isProbe }, running);
    }
  });
}

/**
 * Collects the response to one HTTP request. Unlike undici's `request`, it can tell whether a
 * failed one was sent.
 */
class Exchange implements Dispatcher.DispatchHandler {
  readonly #stopListening: (() => void) | undefined;
  readonly #onSent: HttpRequest['onSent'];
  readonly #resolve: (response: HttpResponse) => void;
  readonly #reject: (error: ExchangeError) => void;
  readonly #times: { timeoutMs: number | undefined; deadline: number | undefined };
  #cancelTimeout: (() => void) | undefined;
  readonly #stopWatching: (() => void) | undefined;
  readonly #chunks: Uint8Array[] = [];
  #controller: Dispatcher.DispatchController | undefined;
  #status = 0;
  #headers: Record<string, unknown> = {};
  ended = false;
  onEnd: (() => void) | undefined;

  constructor(
    { signal, timeoutMs, deadline, onSent, onSilence }: HttpRequest,
    resolve: (response: HttpResponse) => void,
    reject: (error: ExchangeError) => void,
  ) {
    this.#stopListening = signal && onAbort(signal, this.#onAbort);
    this.#onSent = onSent;
    this.#resolve = resolve;
    this.#reject = reject;
    this.#times = { timeoutMs, deadline };

    if (timeoutMs !== undefined) {
      this.#timeOutIn(timeoutMs);
    }
    this.#stopWatching = onSilence?.(() => this.#giveUp('does not answer'));
    if (signal?.aborted) {
      this.#giveUp('aborted');
    }
  }

  onWait(): () => void {
    const { timeoutMs, deadline } = this.#times;
    if (timeoutMs === undefined || deadline === undefined) {
      return () => {};
    }

    this.#timeOutIn(deadline - performance.now());
    return () => this.#timeOutIn(Math.min(timeoutMs, deadline - performance.now()));
  }

  #timeOutIn(ms: number): void {
    this.#cancelTimeout?.();
    this.#cancelTimeout = callAfter(ms, () => this.#giveUp('timed out'));
  }

  readonly #onAbort = (): void => {
    if (this.#status === 0) {
      this.#giveUp('aborted');
    }
  };

  onRequestStart(controller: Dispatcher.DispatchController): void {
    if (this.ended) {
      controller.abort(new Error('given up before it was sent'));
      return;
    }
    this.#controller = controller;
    this.#onSent?.();
  }

  onResponseStart(
    _: Dispatcher.DispatchController,
    status: number,
    headers: Record<string, unknown>,
  ): void {
    this.#status = status;
    this.#headers = headers;
  }

  onResponseData(_: Dispatcher.DispatchController, chunk: Uint8Array): void {
    this.#chunks.push(chunk);
  }

  onResponseEnd(): void {
    if (!this.#end()) {
      return;
    }

    const header = (name: string) =>
      typeof this.#headers[name] === 'string' ? this.#headers[name] : undefined;
    this.#resolve({
      status: this.#status,
      header,
      body: this.#chunks.length === 1 ? this.#chunks[0]! : joinBytes(this.#chunks),
    });
  }

  onResponseError(_: Dispatcher.DispatchController, cause: Error): void {
    if (this.#end()) {
      this.#reject(new ExchangeError('failed', this.#controller !== undefined, cause));
    }
  }

  #giveUp(reason: Exclude<ExchangeError['reason'], 'failed'>): void {
    if (!this.#end()) {
      return;
    }
    const error = new ExchangeError(reason, this.#controller !== undefined);
    this.#reject(error);
    this.#controller?.abort(error);
  }

  #end(): boolean {
    if (this.ended) {
      return false;
    }

    this.ended = true;
    this.#cancelTimeout?.();
    this.#stopWatching?.();
    this.onEnd?.();
    this.#stopListening?.();
    return true;
  }
}

const unknownAuthority = 'its certificate is signed by an unknown authority';
/** Readable explanations of connection errors. */
const reasons: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ENOTFOUND: 'no such host',
  ERR_SSL_WRONG_VERSION_NUMBER: 'it does not use TLS, so write http://',
  DEPTH_ZERO_SELF_SIGNED_CERT: unknownAuthority,
  SELF_SIGNED_CERT_IN_CHAIN: unknownAuthority,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: unknownAuthority,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: unknownAuthority,
};

function describe(error: Error): string {
  if (error instanceof AggregateError && error.errors.length > 0) {
    return describe(error.errors[0]);
  }
  const { code, message } = error as NodeJS.ErrnoException;
  const ownText = message === '' ? (code ?? 'connection lost') : message;
  return reasons[code ?? ''] ?? ownText;
}
