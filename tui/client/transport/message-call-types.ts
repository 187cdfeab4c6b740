import { packedBatchType } from '../../../proto/calls/packed-batch-media-types.ts';
import type { Problem } from '../../../proto/http/common-schemas.ts';
import { messagePaths, queuePaths, subscriptionPaths } from '../../../proto/http/paths.ts';
import type { ConnectionPool, RequestBody } from '../connections/connection-pool-types.ts';
import { leaseRetryMs } from './backoff.ts';
import type { ExchangeError, HttpRequest, HttpResponse } from './http-exchange.ts';
import type { CallResponse, InternalCallOptions, RestCall } from './rest-call-types.ts';

/** The queue or subscription of a receive or settle. */
type GroupRef = { readonly queue: string } | { readonly subscription: string };

/** A send, receive or settle. Each try takes a socket of its node if it can, and otherwise REST. */
export interface MessageCall
  extends InternalCallOptions,
    Pick<
      RestCall,
      'repeatable' | 'isPeriodic' | 'waitMs' | 'place' | 'onSent' | 'onRetry' | 'isOfWorker'
    > {
  /**
   * `send` has a packed batch as its body. The response to `receive` has raw payloads if it comes
   * on the socket.
   */
  readonly kind: 'send' | 'sendJson' | 'receive' | 'receiveJson' | 'settle';
  readonly body: RequestBody;
  readonly group?: GroupRef;
  readonly idempotencyKey?: string | undefined;
  /** Whether a settle may wait for the node's next commit. Only the socket can say so. */
  readonly mayWait?: boolean | undefined;
}

export type MessageResponse = Pick<CallResponse, 'body' | 'repeated' | 'requestId'> & {
  readonly node?: string | undefined;
};

/** A try of a call on a socket. It ends with one call of `onResult` or `onFailure`. */
export interface SocketTry extends Pick<HttpRequest, 'onSilence'> {
  readonly call: MessageCall;
  readonly token: string;
  /** When the try began, in `performance.now()` ms. */
  readonly begun: number;
  readonly timeoutMs: number;
  onResult(body: unknown, requestId: string | undefined): void;
  /** Gets the node's refusal, or the reason why no response came. */
  onFailure(outcome: HttpResponse | ExchangeError): void;
}

/** The connections to one node. In Node.js, they may include sockets. */
export interface NodePool extends ConnectionPool {
  /** Records whether a REST response announces a socket. */
  recordResponse?(response: HttpResponse): void;
  /** Writes a call to the node's socket. Returns false if no socket can carry it. */
  callOnSocket?(attempt: SocketTry): boolean;
  /**
   * Opens a socket, if one is missing and may work. Returns a promise if a call should wait. It
   * resolves with whether the call should then try the sockets again.
   */
  openSocket?(token: string): Promise<boolean> | undefined;
}

export const isReceive = ({ kind }: MessageCall): boolean =>
  kind === 'receive' || kind === 'receiveJson';

/** Returns the REST form of a call. `waitMs` shortens the wait of a receive. */
export function restCallOf(
  { kind, group, idempotencyKey, mayWait: _mayWait, ...call }: MessageCall,
  waitMs = call.waitMs,
): RestCall {
  if (group === undefined) {
    const headers: Record<string, string> =
      kind === 'send' ? { 'content-type': packedBatchType } : {};
    if (idempotencyKey !== undefined) {
      headers['idempotency-key'] = idempotencyKey;
    }
    return { ...call, method: 'POST', path: messagePaths.all, headers, isResponse: hasResults };
  }

  const paths = 'queue' in group ? queuePaths : subscriptionPaths;
  const name = 'queue' in group ? group.queue : group.subscription;
  if (kind === 'settle') {
    return {
      ...call,
      method: 'POST',
      path: paths.settle(name),
      resultField: 'results',
      outageDelayMsMax: leaseRetryMs,
    };
  }

  const body =
    waitMs === call.waitMs
      ? call.body
      : JSON.stringify({ ...JSON.parse(call.body as string), waitMs });
  return {
    ...call,
    method: 'POST',
    path: paths.receive(name),
    body,
    leases: true,
    resultField: 'messages',
  };
}

/**
 * Whether a body has per-message results. An error response has them too if every message was
 * refused.
 */
export function hasResults(body: unknown): boolean {
  return typeof body === 'object' && body !== null && Array.isArray((body as Problem).results);
}
