/**
 * The messages of the protocol `chasqui.calls.2`. Each is one binary WebSocket message. Numbers are
 * big-endian.
 *
 * | bytes | field |
 * | --- | --- |
 * | 1 | kind |
 * | 4 | id: the client numbers its calls from 1, and a response repeats the id |
 * | 2 | status: in a response that of the REST call, otherwise 0 |
 * | 2 | the size of the head |
 * | … | head: a JSON object (`FrameHead`), or nothing |
 * | … | body |
 *
 * Bodies are those of the REST calls, so a call can be repeated there as it is. A refusal's body is
 * a `Problem`.
 */

import {
  allocateFrame,
  FrameError,
  type FrameSender,
  maskFrame,
  opcodes,
} from './websocket-framing.ts';

export const frameKinds = {
  /** `POST /v1/messages` with a packed batch. The response's `results` have runs. */
  send: 1,
  /** `POST /v1/messages` with a JSON body. */
  sendJson: 2,
  /**
   * A receive from the head's queue or subscription. `ResponseReader` reads a response with
   * status 200.
   */
  receive: 3,
  /** A settle at the head's queue or subscription. */
  settle: 4,
  /**
   * Ends the receive with this id, which then gets its response at once. The node releases the
   * messages of that response.
   */
  cancel: 5,
  /**
   * The body is the token of all later calls. Until then, the token of the upgrade applies. It has
   * id 0 and no response.
   */
  token: 6,
  /** The node responds with the same body and status 200. A client tests its proxies with it. */
  echo: 7,
  /** The node's response to a call. If parts came before, its body is the last piece. */
  answer: 8,
  /**
   * A piece of a large response's body. No other message comes between the pieces of a response.
   */
  part: 9,
  /**
   * The node asks the client to make no further calls on this socket. It has id 0. Open calls still
   * get their responses.
   */
  retire: 10,
  /** A receive whose response is the JSON of the REST call. */
  receiveJson: 11,
} as const;

export interface FrameHead {
  /** A receive or settle names exactly one of `queue` and `subscription`. */
  readonly queue?: string | undefined;
  readonly subscription?: string | undefined;
  /** REST's `X-Request-Id`. A response has it with status 207. A refusal has it in its body. */
  readonly requestId?: string | undefined;
  /** `true` on a settle with only acks that nothing waits for. They may share the next commit. */
  readonly mayWait?: string | undefined;
  /** REST's `Idempotency-Key` of a send. */
  readonly idempotencyKey?: string | undefined;
  /** REST's trace headers of a send. */
  readonly traceparent?: string | undefined;
  readonly tracestate?: string | undefined;
  readonly baggage?: string | undefined;
}

export interface DecodedCallFrame {
  readonly kind: number;
  readonly id: number;
  readonly status: number;
  readonly head: FrameHead;
  readonly body: Buffer;
}

const fixedBytes = 9;
const noHead: FrameHead = {};

/**
 * Builds a message as a whole WebSocket frame. `head` is the JSON text of a `FrameHead`, or empty.
 * @throws RangeError if the head has more than 65,535 bytes.
 */
export function encodeCallFrame(
  sender: FrameSender,
  kind: number,
  id: number,
  head = '',
  body: string | Uint8Array = '',
  status = 0,
): Buffer {
  const headBytes = head === '' ? 0 : Buffer.byteLength(head);
  const bodyBytes = typeof body === 'string' ? Buffer.byteLength(body) : body.length;
  const length = fixedBytes + headBytes + bodyBytes;
  const frame = allocateFrame(sender, opcodes.binary, length);

  const start = frame.length - length;
  frame[start] = kind;
  frame.writeUInt32BE(id, start + 1);
  frame.writeUInt16BE(status, start + 5);
  frame.writeUInt16BE(headBytes, start + 7);

  const headStart = start + fixedBytes;
  const bodyStart = headStart + headBytes;
  if (headBytes > 0) {
    frame.write(head, headStart);
  }
  if (typeof body === 'string') {
    frame.write(body, bodyStart);
  } else {
    frame.set(body, bodyStart);
  }
  return maskFrame(frame, start);
}

/** Builds the start of a node's `part` frame. Its body of `bodyBytes` follows without a copy. */
export function encodePartStart(id: number, bodyBytes: number): Buffer {
  const frame = allocateFrame('node', opcodes.binary, fixedBytes, bodyBytes);
  const start = frame.length - fixedBytes;
  frame.fill(0, start);
  frame[start] = frameKinds.part;
  frame.writeUInt32BE(id, start + 1);
  return frame;
}

/**
 * Reads the payload of a WebSocket message. The body shares its memory.
 * @throws FrameError
 */
export function decodeCallFrame(message: Buffer): DecodedCallFrame {
  const headBytes = message.length < fixedBytes ? 0 : message.readUInt16BE(7);
  const headEnd = fixedBytes + headBytes;
  if (headEnd > message.length) {
    throw new FrameError('a message is shorter than its head');
  }

  return {
    kind: message[0]!,
    id: message.readUInt32BE(1),
    status: message.readUInt16BE(5),
    head: headBytes === 0 ? noHead : parseHead(message.toString('utf8', fixedBytes, headEnd)),
    body: message.subarray(headEnd),
  };
}

function parseHead(text: string): FrameHead {
  try {
    const head = JSON.parse(text);
    if (text[0] === '{' && Object.values(head).every((value) => typeof value === 'string')) {
      return head;
    }
  } catch {}
  throw new FrameError('a head is not a JSON object of strings');
}
