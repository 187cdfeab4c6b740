import type { RequestBody } from '../connections/connection-pool-types.ts';
import type { PartitionRef } from '../nodes/known-leaders.ts';

export interface CallOptions {
  /** Cancels the call. It then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Timeout of the call including its retries, in ms. Default 30 s. */
  readonly timeoutMs?: number | undefined;
  /**
   * An id for the node's log and for errors: 1 to 128 printable ASCII characters. By default each
   * request gets its own.
   */
  readonly requestId?: string | undefined;
}

/** `CallOptions` whose signal may also be one of the SDK's own. */
export interface InternalCallOptions extends Omit<CallOptions, 'signal'> {
  readonly signal?: AbortSignal | undefined;
}

export interface RestCall extends InternalCallOptions {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'PUT' | 'DELETE';
  readonly path: string;
  /** The URL's query parameters. Lists become repeated parameters; `undefined` is left out. */
  readonly query?: Readonly<Record<string, unknown>> | undefined;
  /** The request body: JSON text, unless `headers` name another content type. */
  readonly body?: RequestBody | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /**
   * Whether the call is idempotent and may be retried after a lost response. `once` allows one
   * retry at another node.
   */
  readonly repeatable: boolean | 'once';
  /**
   * The longest retry delay during an outage, in ms. It overrides the backoff and `Retry-After`. An
   * overloaded node still gets both.
   */
  readonly outageDelayMsMax?: number | undefined;
  /**
   * Whether the caller repeats the call by its own timer. The call still fails over to other nodes,
   * but ends instead of waiting for a retry.
   */
  readonly isPeriodic?: boolean | undefined;
  /** Duration of a long-poll, in ms. */
  readonly waitMs?: number | undefined;
  /**
   * Whether a healthy node may need long for the response. A try then lasts until the call's
   * deadline, because another try would begin the work again.
   */
  readonly isSlowRead?: boolean | undefined;
  /** Whether the response may carry leased messages. An abort then waits for it. */
  readonly leases?: boolean | undefined;
  /**
   * The queue or partition that the call concerns. Its leader is tried first, which saves a hop.
   */
  readonly place?: PartitionRef | undefined;
  /** Called at each try when the request begins to leave this machine. */
  readonly onSent?: (() => void) | undefined;
  /** Called with the error of each try that is repeated. */
  readonly onRetry?: ((error: Error) => void) | undefined;
  /**
   * Whether a worker makes this call by itself. An error that the program's `onRetry` throws is
   * then only printed.
   */
  readonly isOfWorker?: boolean | undefined;
  /**
   * Whether this is a read whose caller has another route. A proxy's refusal of the path then gives
   * `route_not_found`.
   */
  readonly hasFallback?: boolean | undefined;
  /** A field that every result of a node has. A response without it comes from another server. */
  readonly resultField?: string | undefined;
  /** Accepts a response as a result although its status is not 2xx. */
  readonly isResponse?: ((body: unknown) => boolean) | undefined;
}

export interface CallResponse {
  readonly status: number;
  /**
   * The parsed JSON. Undefined for an empty body, and for a long-poll that a proxy cut off (status
   * 504).
   */
  readonly body: unknown;
  /** The response body before parsing. Empty if a socket has carried the call. */
  readonly bytes: Uint8Array;
  /**
   * Whether the call was retried after a lost response, so an earlier try may already have taken
   * effect.
   */
  readonly repeated: boolean;
  /** Address of the node that responded. */
  readonly node: string;
  /** The response's `Date` header. */
  readonly sentAt: string | undefined;
  /** The response's `X-Request-Id` header. */
  readonly requestId: string | undefined;
}
