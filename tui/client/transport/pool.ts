/** The connections to one node. The interface is the part of undici's pool that the client uses. */
export interface Pool {
  dispatch(request: PoolRequest, handler: ResponseHandler): boolean;
  /** Closes the connections after the running requests have finished. */
  close(): Promise<void>;
  /** Closes the connections at once. Running requests fail. */
  destroy(): Promise<void>;
}

export type OpenPool = (origin: string) => Pool;

export interface PoolRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array | null;
}

interface Abortable {
  abort(reason: Error): void;
}

/** A request that has left. */
export interface OpenRequest extends Abortable {
  /** Asks the node to answer this receive call at once. Only a socket can do that without another request. */
  endPoll?(): void;
}

export interface ResponseHandler {
  onRequestStart(request: OpenRequest): void;
  onResponseStart(request: Abortable, status: number, headers: Record<string, unknown>): void;
  onResponseData(request: Abortable, chunk: Uint8Array): void;
  onResponseEnd(request: Abortable): void;
  onResponseError(request: Abortable, error: Error): void;
}
