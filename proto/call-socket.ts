// A WebSocket on the REST port that carries the calls send, receive and settle. Each binary message is a head, which is
// one line of JSON, followed by the body that the REST call has. docs/programs.md describes it.

export const callSocket = {
  path: '/v1/socket',
  protocol: 'chasqui.calls.1',
  /** The response header with which a node offers the socket. Its value is the protocol. */
  offerHeader: 'chasqui-socket',
  /** The size limit of a client's message. A larger call gains nothing from the socket, and uses REST. */
  messageBytesMax: 65_535,
  /** The size of the parts of a large answer. Gateways limit messages, some to 32 KiB. */
  partBytes: 16_384,
  /** The status of a part that is not the last of its answer. */
  partStatus: 100,
  /** The most calls of a socket whose answer is not written yet. */
  openCallsMax: 256,
} as const;

/** Matches the paths that the socket carries: a proxy's base path, the node's path, and that path's variable parts. */
export const socketPaths = /^(.*?)(\/v1\/(?:messages|(queues|subscriptions)\/([^/?]+)\/(receive|settle)))$/;

/**
 * The head of a POST call. Without headers, those of the previous call apply. A head with only an id cancels that call:
 * the node answers it at once, and the client must not handle the messages of that answer.
 */
export type CallHead = readonly [id: number, path?: string, headers?: Readonly<Record<string, string>>];

/** The head of an answer. Id 0 asks the client to make no further calls on this socket. */
export type AnswerHead = readonly [id: number, status: number, headers?: Readonly<Record<string, string>>];

export const opcodes = { continuation: 0, binary: 2, close: 8, ping: 9, pong: 10 };

/**
 * Builds a WebSocket frame in one buffer. A client's frame has a mask of zeros, which leaves the bytes as they are: masks
 * protect proxies from the scripts of web pages.
 */
export function frameOf(sender: 'client' | 'node', opcode: number, head: string, body: string | Uint8Array): Buffer {
  const length = Buffer.byteLength(head) + Buffer.byteLength(body);
  const [code, lengthEnd] = length < 126 ? [length, 2] : length < 65_536 ? [126, 4] : [127, 10];
  const start = sender === 'client' ? lengthEnd + 4 : lengthEnd;
  const frame = Buffer.allocUnsafe(start + length);
  frame[0] = 128 | opcode;
  frame[1] = sender === 'client' ? 128 | code : code;
  if (code === 126) frame.writeUInt16BE(length, 2);
  if (code === 127) frame.writeBigUInt64BE(BigInt(length), 2);
  if (sender === 'client') frame.writeUInt32BE(0, lengthEnd);
  const bodyStart = start + frame.write(head, start);
  if (typeof body === 'string') frame.write(body, bodyStart);
  else frame.set(body, bodyStart);
  return frame;
}
