// A WebSocket on the REST port that carries the calls send, receive and settle.
// docs/internals/format.md describes it. This file has its names, its limits and the framing of RFC
// 6455. call-frames.ts lays out the messages.
import { limits } from '../limits.ts';

export const callSocket = {
  path: '/v1/socket',
  /** The protocol of call-frames.ts. */
  framesProtocol: 'chasqui.calls.2',
  /** The response header that lists all protocols of a node, between commas. */
  protocolsHeader: 'chasqui-socket-protocols',
  messageBytesMax: limits.socketMessageBytesMax,
  /** The size of the parts of a large response. Gateways limit messages, some to 32 KiB. */
  partBytes: 16_384,
  /** The most calls of a socket whose response is not written yet. */
  openCallsMax: 256,
  /**
   * How often a client writes a pong to keep an idle socket open. A node closes a socket on which
   * it reads nothing.
   */
  keepAliveMs: 20_000,
} as const;

export const opcodes = { continuation: 0, text: 1, binary: 2, close: 8, ping: 9, pong: 10 };

interface Hash {
  update(text: string): { digest(encoding: 'base64'): string };
}

/**
 * The `Sec-WebSocket-Accept` header for a handshake's key. `createHash` is Node's, which a browser
 * cannot import.
 */
export function acceptKeyOf(key: string, createHash: (algorithm: string) => Hash): string {
  return createHash('sha1').update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest('base64');
}

/** The end of a socket that writes a frame. A client masks its frames, and a node does not. */
export type FrameSender = 'client' | 'node';

const finalBit = 128;
const maskBit = 128;
/** The length codes that announce a length of 16 or 64 bits. A lower code is the length itself. */
const lengthCode16 = 126;
const lengthCode64 = 127;
const controlBytesMax = 125;
/** The most fragments of a message. Each takes memory, even if it is empty. */
const fragmentsMax = 1024;
const fragmentOverheadBytes = 100;
/** Random masks. They are drawn in bulk, because each draw costs microseconds. */
const masks = new Int32Array(1024);
let masksLeft = 0;

/** The seven bits of a frame's header that hold or announce the length of its payload. */
function lengthCodeOf(length: number): number {
  if (length < lengthCode16) {
    return length;
  }
  return length < 65_536 ? lengthCode16 : lengthCode64;
}

/** The number of bytes that hold the length after this length code. */
function lengthBytesOf(lengthCode: number): number {
  if (lengthCode < lengthCode16) {
    return 0;
  }
  return lengthCode === lengthCode16 ? 2 : 8;
}

/**
 * Allocates a WebSocket frame and writes its header. The caller fills the last `length` bytes, and
 * calls `maskFrame`. The frame goes on for `laterBytes`, which the caller writes after this buffer.
 */
export function allocateFrame(
  sender: FrameSender,
  opcode: number,
  length: number,
  laterBytes = 0,
): Buffer {
  const payloadBytes = length + laterBytes;
  const lengthCode = lengthCodeOf(payloadBytes);
  const lengthBytes = lengthBytesOf(lengthCode);
  const isMasked = sender === 'client';
  const frame = Buffer.allocUnsafe(2 + lengthBytes + (isMasked ? 4 : 0) + length);

  frame[0] = finalBit | opcode;
  frame[1] = (isMasked ? maskBit : 0) | lengthCode;
  if (lengthBytes === 2) {
    frame.writeUInt16BE(payloadBytes, 2);
  }
  if (lengthBytes === 8) {
    frame.writeBigUInt64BE(BigInt(payloadBytes), 2);
  }
  return frame;
}

/** Masks a client's frame, whose payload begins at `start`. */
export function maskFrame(frame: Buffer, start: number): Buffer {
  if (frame[1]! < maskBit) {
    return frame;
  }

  if (masksLeft === 0) {
    masksLeft = crypto.getRandomValues(masks).length;
  }
  masksLeft -= 1;

  frame.writeInt32LE(masks[masksLeft]!, start - 4);
  applyMask(frame, start, frame.length);
  return frame;
}

/** Masks or unmasks a payload in place. The mask is in the four bytes before it. */
function applyMask(bytes: Buffer, start: number, end: number): void {
  const words = new DataView(bytes.buffer, bytes.byteOffset, end);
  const mask = words.getInt32(start - 4, true);

  let at = start;
  for (; at + 4 <= end; at += 4) {
    words.setInt32(at, words.getInt32(at, true) ^ mask, true);
  }
  for (let rest = mask; at < end; at++, rest >>= 8) {
    bytes[at]! ^= rest;
  }
}

/** Builds a WebSocket frame in one buffer. Its payload is `head`, then `body`. */
export function buildWebSocketFrame(
  sender: FrameSender,
  opcode: number,
  head: string,
  body: string | Uint8Array,
): Buffer {
  const length = Buffer.byteLength(head) + Buffer.byteLength(body);
  const frame = allocateFrame(sender, opcode, length);

  const start = frame.length - length;
  const bodyStart = start + frame.write(head, start);
  if (typeof body === 'string') {
    frame.write(body, bodyStart);
  } else {
    frame.set(body, bodyStart);
  }
  return maskFrame(frame, start);
}

/** The other end broke the protocol. `status` belongs in the close frame. */
export class FrameError extends Error {
  readonly status: number;

  constructor(message: string, status = 1002) {
    super(message);
    this.status = status;
  }
}

/** Cuts the bytes of a socket into WebSocket messages and control frames. */
export class WebSocketReader {
  readonly #maskBytes: number;
  readonly #bytesMax: number;
  readonly #onMessage: (opcode: number, payload: Buffer) => void;
  /** The buffer for an incomplete frame, or for its header while the length is unknown. */
  #partial: Buffer | undefined;
  #filled = 0;
  /** The message whose fragments are arriving. */
  #fragmented: { readonly opcode: number; readonly pieces: Buffer[]; bytes: number } | undefined;

  /** `sender` is the other end. A payload may share the memory of the chunk that completed it. */
  constructor(
    sender: FrameSender,
    bytesMax: number,
    onMessage: (opcode: number, payload: Buffer) => void,
  ) {
    this.#maskBytes = sender === 'client' ? 4 : 0;
    this.#bytesMax = bytesMax;
    this.#onMessage = onMessage;
  }

  /** The memory of the message that is still arriving, roughly. */
  get heldBytes(): number {
    const { bytes = 0, pieces = [] } = this.#fragmented ?? {};
    return (this.#partial?.length ?? 0) + bytes + pieces.length * fragmentOverheadBytes;
  }

  /**
   * Reads the next bytes, and unmasks them in place. It keeps no reference to `chunk`, so the
   * caller may reuse it.
   * @throws FrameError
   */
  read(chunk: Buffer): void {
    let at = 0;
    while (this.#partial !== undefined && at < chunk.length) {
      const partial = this.#partial;
      const copied = chunk.copy(partial, this.#filled, at);
      at += copied;
      this.#filled += copied;
      if (this.#filled < partial.length) {
        return;
      }

      this.#partial = undefined;
      this.#readFrame(partial, 0);
    }

    while (at < chunk.length) {
      at = this.#readFrame(chunk, at);
    }
  }

  /** Reads the frame that begins at `at`, or keeps its first bytes. Returns its end. */
  #readFrame(bytes: Buffer, at: number): number {
    const lengthCode = (bytes[at + 1] ?? 0) & 127;
    const lengthEnd = at + 2 + lengthBytesOf(lengthCode);
    if (lengthEnd > bytes.length) {
      return this.#keep(bytes, at, lengthEnd);
    }

    let length = lengthCode < lengthCode16 ? lengthCode : 0;
    for (let position = at + 2; position < lengthEnd; position++) {
      length = length * 256 + bytes[position]!;
    }
    const first = bytes[at]!;
    const isMasked = bytes[at + 1]! >= maskBit;
    this.#check(first, isMasked, length);

    const start = lengthEnd + this.#maskBytes;
    const end = start + length;
    if (end > bytes.length) {
      return this.#keep(bytes, at, end);
    }

    if (this.#maskBytes > 0) {
      applyMask(bytes, start, end);
    }
    const payload = bytes.subarray(start, end);
    const opcode = first & 15;
    const isWholeMessage = first >= finalBit && opcode !== opcodes.continuation;
    if (isWholeMessage) {
      this.#onMessage(opcode, payload);
    } else {
      this.#addFragment(first, payload);
    }
    return end;
  }

  #keep(bytes: Buffer, start: number, end: number): number {
    this.#partial = Buffer.allocUnsafe(end - start);
    this.#filled = bytes.copy(this.#partial, 0, start);
    return end;
  }

  #check(first: number, isMasked: boolean, length: number): void {
    const opcode = first & 127; // The reserved bits count too: no extension is agreed.
    const isControl = opcode >= opcodes.close && opcode <= opcodes.pong;
    const isInOrder = (opcode === opcodes.continuation) === (this.#fragmented !== undefined);
    const isValid = isControl
      ? first >= finalBit && length <= controlBytesMax
      : opcode <= opcodes.binary && isInOrder;
    const mustBeMasked = this.#maskBytes > 0;
    if (!isValid || isMasked !== mustBeMasked) {
      throw new FrameError('malformed WebSocket frame');
    }

    const messageBytes = length + (this.#fragmented?.bytes ?? 0);
    if (!isControl && messageBytes > this.#bytesMax) {
      throw new FrameError(`a message is larger than ${this.#bytesMax} bytes`, 1009);
    }
  }

  #addFragment(first: number, payload: Buffer): void {
    this.#fragmented ??= { opcode: first & 15, pieces: [], bytes: 0 };
    const { opcode, pieces } = this.#fragmented;
    this.#fragmented.bytes += payload.length;
    pieces.push(Buffer.from(payload));
    if (pieces.length > fragmentsMax) {
      throw new FrameError('too many fragments', 1009);
    }

    if (first < finalBit) {
      return;
    }
    this.#fragmented = undefined;
    this.#onMessage(opcode, Buffer.concat(pieces));
  }
}
