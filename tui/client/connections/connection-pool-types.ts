/** The connections to one node. The interface is the part of undici's pool that the client uses. */
export interface ConnectionPool {
  /**
   * The host and port of the proxy through which the connections go, if the environment names one.
   */
  readonly proxy?: string | undefined;
  dispatch(request: PoolRequest, handler: ResponseHandler): boolean;
  /**
   * Makes the next requests on new connections, because one has brought no response since
   * `silentSince`, in `performance.now()` ms. The running requests finish on theirs.
   */
  renew?(silentSince: number): void;
  /** Closes the connections after the running requests have finished. */
  close(): Promise<void>;
  /** Closes the connections at once. Running requests fail. */
  destroy(): Promise<void>;
}

/** The way to a node, as its pool needs to know it. */
export interface NodeRoute {
  readonly origin: string;
  /** The path before `/v1`. */
  readonly prefix: string;
  /** A path that the node responds to at once. */
  readonly probePath: string;
  /** Called when the node responds to a probe while it holds a long-poll. */
  onProbeResponse(): void;
  /** Called when the node responds to neither its open calls nor a probe. */
  onSilent(): void;
  /** Called when a connection has closed, if the pool can tell. */
  onDisconnect?(): void;
}

export type OpenPool = (path: NodeRoute) => ConnectionPool;

/** A large body whose pieces are written one after the other, which saves a copy of it. */
export interface BodyInPieces {
  readonly pieces: readonly (string | Uint8Array)[];
  /** The size of all pieces, in bytes. */
  readonly length: number;
}

export type RequestBody = string | Uint8Array | BodyInPieces;

export const isInPieces = (body: RequestBody | null): body is BodyInPieces =>
  typeof body === 'object' && body !== null && 'pieces' in body;

export interface PoolRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: RequestBody | null;
  /** Whether the node may hold the request for a while. */
  readonly isPoll?: boolean | undefined;
  /** Whether the request tests the node, and so must not wait behind others. */
  readonly isProbe?: boolean | undefined;
}

interface Abortable {
  abort(reason: Error): void;
}

export interface ResponseHandler {
  onRequestStart(request: Abortable): void;
  onResponseStart(request: Abortable, status: number, headers: Record<string, unknown>): void;
  onResponseData(request: Abortable, chunk: Uint8Array): void;
  onResponseEnd(request: Abortable): void;
  onResponseError(request: Abortable, error: Error): void;
  /** Called when the request must wait for a connection. The result is called when it has one. */
  onWait?(): () => void;
  /** A callback that a pool may set. It is called when the request has ended in any way. */
  onEnd?: (() => void) | undefined;
}
