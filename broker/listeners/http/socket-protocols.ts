import { decodeFrame, encodeFrame, type Frame, type FrameHead, frameKinds } from '../../../proto/call-frames.ts';
import { callSocket, FrameError, frameOf, opcodes, socketPaths } from '../../../proto/call-socket.ts';
import { packedBatchType } from '../../../proto/packed-batch.ts';
import { bearerToken } from './request-handling.ts';

/** The form of the messages of one socket. */
export interface SocketProtocol {
  /** Whether the client reads large answers in parts. */
  readonly readsParts: boolean;
  /** Reads a client's message, and passes on the frames that it stands for. Throws `FrameError`. */
  read(message: Buffer, take: (frame: Frame) => void): void;
  /** Builds the WebSocket frame of a node's message. */
  encode(kind: number, id: number, status: number, body: string | Buffer, requestId?: string): Buffer;
}

const framesProtocol: SocketProtocol = {
  readsParts: true,
  read: (message, take) => take(decodeFrame(message)),
  encode: (kind, id, status, body, requestId) =>
    encodeFrame('node', kind, id, requestId && JSON.stringify({ requestId }), body, status),
};

/**
 * The first line of a call in the protocol of release 0.2.0. Without headers, those of the previous call apply. An id
 * alone cancels that call. The first line of an answer is `[id, status, headers]`.
 */
type CallHead = readonly [id: number, path?: string, headers?: Readonly<Record<string, string>>];
/** The status of a part that is not the last of its answer. */
const partStatus = 100;

/** Translates the protocol of release 0.2.0, whose messages name a REST path and headers, from and to frames. */
class PathsProtocol implements SocketProtocol {
  /** Set by the client's greeting. */
  readsParts = false;
  #headers: NonNullable<CallHead[2]> = {};

  read(message: Buffer, take: (frame: Frame) => void): void {
    const headEnd = message.indexOf(10);
    const [id, path, headers] = readHead(message.toString('utf8', 0, headEnd));
    if (headers !== undefined) {
      this.#headers = headers;
      const token = Buffer.from(bearerToken(headers.authorization ?? '') ?? '');
      take({ kind: frameKinds.token, id: 0, status: 0, head: {}, body: token });
    }
    const [, base, , groups, name = '', verb] = socketPaths.exec(path ?? '') ?? [];
    const kind = base === '' ? this.#kindOfCall(verb) : this.#kindOfOther(path);
    take({ kind, id, status: 0, head: this.#headOf(groups, name), body: message.subarray(headEnd + 1) });
  }

  encode(kind: number, id: number, status: number, body: string | Buffer, requestId?: string): Buffer {
    const code = kind === frameKinds.part ? partStatus : status;
    const headers = requestId === undefined ? '' : `,${JSON.stringify({ 'x-request-id': requestId })}`;
    return frameOf('node', opcodes.binary, `[${id},${code}${headers}]\n`, body);
  }

  #kindOfCall(verb: string | undefined): number {
    if (verb !== undefined) return verb === 'settle' ? frameKinds.settle : frameKinds.receiveJson;
    return this.#headers['content-type'] === packedBatchType ? frameKinds.send : frameKinds.sendJson;
  }

  /** The kind of a message without the path of a call. It is 0 for an unknown path. */
  #kindOfOther(path: string | undefined): number {
    if (path === undefined) return frameKinds.cancel;
    if (path !== callSocket.path) return 0;
    this.readsParts = true;
    return frameKinds.echo;
  }

  #headOf(groups: string | undefined, encodedName: string): FrameHead {
    const { 'x-request-id': requestId, 'idempotency-key': idempotencyKey } = this.#headers;
    const { traceparent, tracestate, baggage } = this.#headers;
    // Unlike `decodeURIComponent`, this does not throw: the schema refuses the result.
    const name = encodedName.includes('%') ? new URLSearchParams(`name=${encodedName}`).get('name')! : encodedName;
    const queue = groups === 'queues' ? name : undefined;
    const subscription = groups === 'subscriptions' ? name : undefined;
    return { queue, subscription, requestId, idempotencyKey, traceparent, tracestate, baggage };
  }
}

function readHead(line: string): CallHead {
  try {
    const head = JSON.parse(line);
    const [id, path = '', headers = {}] = head;
    if (Number.isSafeInteger(id) && [path, ...Object.values(headers)].every((one) => typeof one === 'string'))
      return head;
  } catch {}
  throw new FrameError('a head is not [id, path, headers]');
}

/** The protocols by name, newest first. Each function returns the state for one socket. */
export const socketProtocols = new Map<string, () => SocketProtocol>([
  [callSocket.framesProtocol, () => framesProtocol],
  [callSocket.protocol, () => new PathsProtocol()],
]);
