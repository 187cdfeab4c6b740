import type { Socket } from 'node:net';
import { type AnswerHead, type CallHead, callSocket, frameOf, opcodes } from '../../../proto/call-socket.ts';
import { pollHeader } from '../../../proto/http/paths.ts';
import type { PoolRequest, ResponseHandler } from './pool.ts';

/** A socket that was unused for this long is replaced, because a proxy or the node may be closing it. */
const idleMs = 30_000;
const noHeaders = {};
const maskedHeaderBytes = 8;
/** While an answer of this size is arriving, new calls use REST, so that they need not wait behind it. */
const largeAnswerBytes = 128 * 1024;

/** The client's end of a WebSocket that carries calls. The SDK depends on no WebSocket library. */
export class CallSocket {
  /** Resolves with whether the socket failed: it broke with open calls, or left a call unanswered. */
  readonly closed: Promise<boolean>;
  /** The number of chunks received, heartbeats included. */
  heard = 0;
  readonly #socket: Socket;
  /**
   * The open calls. A cancelled or answered one loses its handler: the map's discarded tables would keep its messages
   * alive through two garbage collections.
   */
  readonly #calls = new Map<number, { handler: ResponseHandler | undefined }>();
  #lastId = 0;
  #headers: PoolRequest['headers'] = noHeaders;
  #usedAt = performance.now();
  #isRetired = false;
  #hasFailed = false;
  /** The received bytes of an answer that comes in parts. */
  #partBytes = 0;
  /** The received bytes of an incomplete frame, and the length that they must reach before they are read again. */
  #unread: Buffer[] = [];
  #unreadBytes = 0;
  #neededBytes = 0;
  #fragments: Buffer[] = [];

  constructor(socket: Socket) {
    // The timers of open calls keep the process alive.
    this.#socket = socket.setNoDelay().unref();
    let cause = new Error('connection lost');
    socket.on('error', (error) => (cause = error));
    socket.on('end', () => socket.destroy());
    socket.on('data', (chunk: Buffer) => {
      this.heard += 1;
      try {
        this.#receive(chunk);
      } catch (error) {
        socket.destroy(error as Error);
      }
    });
    this.closed = new Promise((resolve) => {
      socket.once('close', () => {
        for (const { handler } of this.#calls.values()) handler?.onResponseError(unabortable, cause);
        resolve(this.#hasFailed || (!this.#isRetired && this.isWaiting));
      });
    });
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  get isUsable(): boolean {
    return !this.#isRetired && this.isOpen;
  }

  /** Whether a call waits for its answer. The node then sends heartbeats. */
  get isWaiting(): boolean {
    return this.#calls.size > 0;
  }

  /** Makes a call. Returns false if the socket cannot carry it. */
  call(path: string, { headers: all, body }: PoolRequest, handler: ResponseHandler): boolean {
    // A poll has the id of its call here, so the headers stay the same from call to call.
    const { [pollHeader]: _, ...headers } = all;
    const now = performance.now();
    if (now - this.#usedAt > idleMs && this.#calls.size === 0) void this.retire();
    const isFull = this.#calls.size >= callSocket.openCallsMax / 2 || this.#partBytes >= largeAnswerBytes;
    if (!this.isUsable || isFull || body === null || body.length > callSocket.messageBytesMax) return false;
    const id = this.#lastId + 1;
    const head: CallHead = areEqual(headers, this.#headers) ? [id, path] : [id, path, headers];
    const frame = frameOf('client', opcodes.binary, `${JSON.stringify(head)}\n`, body);
    if (frame.length > maskedHeaderBytes + callSocket.messageBytesMax) return false;
    this.#lastId = id;
    this.#usedAt = now;
    this.#headers = headers;
    this.#calls.set(id, { handler });
    handler.onRequestStart({ abort: (reason) => this.#cancel(id, reason), endPoll: () => this.#writeCancel(id) });
    // A worker's next receive follows its ack at once, and both leave in one write.
    if (path.endsWith('/settle')) {
      this.#socket.cork();
      process.nextTick(() => this.#socket.uncork());
    }
    this.#socket.write(frame);
    return true;
  }

  /** Takes no more calls, and closes once the open ones are answered. */
  retire(): Promise<unknown> {
    this.#isRetired = true;
    if (![...this.#calls.values()].some(({ handler }) => handler)) this.#socket.destroySoon();
    return this.closed;
  }

  destroy(): void {
    this.#socket.destroy();
  }

  /** Breaks a silent socket. Its calls are cancelled first: if the node still reads, it releases their messages. */
  giveUp(): void {
    this.#hasFailed = true;
    for (const id of this.#calls.keys()) this.#writeCancel(id);
    this.#socket.destroy(new Error('the connection has gone silent'));
  }

  /** Tells the node that the call's answer will be ignored. The call keeps its place until that answer comes. */
  #cancel(id: number, reason: Error): void {
    if (this.#takeHandler(id) === undefined || this.#socket.destroyed) return;
    this.#writeCancel(id);
    this.#hasFailed ||= (reason as { reason?: string }).reason === 'timed out';
    // A call without an answer may mean that the connection is dead. The retry must take another.
    if (this.#isRetired || (reason as { reason?: string }).reason !== 'aborted') void this.retire();
  }

  #writeCancel(id: number): void {
    this.#socket.write(frameOf('client', opcodes.binary, `[${id}]\n`, ''));
  }

  #takeHandler(id: number): ResponseHandler | undefined {
    const call = this.#calls.get(id);
    const handler = call?.handler;
    if (call !== undefined) call.handler = undefined;
    return handler;
  }

  #receive(chunk: Buffer): void {
    this.#unread.push(chunk);
    this.#unreadBytes += chunk.length;
    if (this.#unreadBytes < this.#neededBytes) return;
    let bytes = this.#unread.length === 1 ? chunk : Buffer.concat(this.#unread);
    for (;;) {
      const [start, end] = payloadOf(bytes);
      this.#neededBytes = end;
      if (bytes.length < end) break;
      this.#takeFrame(bytes[0]!, bytes.subarray(start, end));
      bytes = bytes.subarray(end);
    }
    this.#unread = bytes.length === 0 ? [] : [bytes];
    this.#unreadBytes = bytes.length;
  }

  #takeFrame(first: number, payload: Buffer): void {
    const opcode = first & 15;
    if (opcode === opcodes.close) this.#socket.destroy();
    else if (opcode === opcodes.ping) this.#socket.write(frameOf('client', opcodes.pong, '', payload));
    else if (opcode === opcodes.pong) return;
    else if (first < 128) this.#fragments.push(payload);
    else
      this.#takeAnswer(
        opcode === opcodes.continuation ? Buffer.concat([...this.#fragments.splice(0), payload]) : payload,
      );
  }

  #takeAnswer(message: Buffer): void {
    const headEnd = message.indexOf(10);
    const [id, status, headers = noHeaders] = JSON.parse(message.toString('latin1', 0, headEnd)) as AnswerHead;
    const isPart = status === callSocket.partStatus;
    const handler = isPart ? this.#calls.get(id)?.handler : this.#takeHandler(id);
    handler?.onResponseStart(unabortable, status, headers);
    handler?.onResponseData(unabortable, message.subarray(headEnd + 1));
    this.#partBytes = isPart ? this.#partBytes + message.length : 0;
    if (isPart) return;
    this.#calls.delete(id);
    handler?.onResponseEnd(unabortable);
    if (id === 0 || this.#isRetired) void this.retire();
  }
}

const unabortable = { abort() {} };

function areEqual(one: PoolRequest['headers'], other: PoolRequest['headers']): boolean {
  const names = Object.keys(one);
  return names.length === Object.keys(other).length && names.every((name) => one[name] === other[name]);
}

/** Where the payload of a node's frame starts and ends. If its header is incomplete, both are the header's end. */
function payloadOf(frame: Buffer): readonly [start: number, end: number] {
  const code = (frame[1] ?? 0) & 127;
  if (code < 126) return [2, 2 + code];
  const [start, size] = code === 126 ? [4, 2] : [10, 6];
  return [start, frame.length < start ? start : start + frame.readUIntBE(start - size, size)];
}
