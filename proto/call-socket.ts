// A WebSocket on the REST port that carries the calls send, receive and settle. Each binary message is a head, which is
// one line of JSON, followed by the body that the REST call has. docs/programs.md describes it.

export const callSocket = {
  path: '/v1/socket',
  protocol: 'chasqui.calls.1',
  /** The response header with which a node offers the socket. Its value is the protocol. */
  offerHeader: 'chasqui-socket',
  /** The size limit of a client's message. A larger call gains nothing from the socket, and uses REST. */
  messageBytesMax: 65_535,
  /** The most calls of a socket whose answer is not written yet. */
  openCallsMax: 256,
} as const;

/** Matches the paths that the socket carries: a proxy's base path, the node's path, and that path's variable parts. */
export const socketPaths = /^(.*?)(\/v1\/(?:messages|(queues|subscriptions)\/([^/?]+)\/(receive|settle)))$/;

/**
 * The head of a POST call. Without headers, those of the previous call apply. A head with only an id cancels that call:
 * the client will ignore its answer.
 */
export type CallHead = readonly [id: number, path?: string, headers?: Readonly<Record<string, string>>];

/** The head of an answer. Id 0 asks the client to make no further calls on this socket. */
export type AnswerHead = readonly [id: number, status: number];
