import type { Socket } from 'node:net';
import { decodeCallFrame, encodeCallFrame, frameKinds } from '../../../proto/calls/call-frames.ts';
import { SocketResponseReader } from '../../../proto/calls/socket-response-reader.ts';
import {
  buildWebSocketFrame,
  callSocket,
  opcodes,
  WebSocketReader,
} from '../../../proto/calls/websocket-framing.ts';
import { parseExactJson } from '../../../proto/shared/text/json/exact-json.ts';
import { keepPayloadText } from '../receive/payload-bytes.ts';
import { ExchangeError } from '../transport/http-exchange.ts';
import { abortGraceMs } from '../transport/long-poll-exchange.ts';
import { isReceive, type MessageCall, type SocketTry } from '../transport/message-call-types.ts';
import { callAfter, onAbort } from '../transport/timers.ts';
import { isInPieces } from './connection-pool-types.ts';

/** A call without a response. */
interface OpenCall {
  /**
   * Undefined once the try has ended. The map's discarded tables would keep its messages through
   * two collections.
   */
  attempt: SocketTry | undefined;
  /** Whether the response may carry leased messages. */
  readonly leases: boolean;
  readonly stopListening: (() => void) | undefined;
  /** Stops the call's timers. Only a call that lasts until a sweep has any. */
  stopTimers: (() => void) | undefined;
}

const sweepMs = 250;
/**
 * A socket without calls is closed after this long, so that a forgotten client does not hold it for
 * ever.
 */
const unusedMsMax = 15 * 60_000;
/**
 * While a response has this many parts, new calls use REST, so that they need not wait behind it.
 */
const largeResponseParts = 8;
/** A shorter silence casts no doubt on a socket, whatever timeout a call has. */
const doubtfulMs = 1_000;
/** A socket is closed after this long in doubt. */
const doubtMsMax = 60_000;
const headLengthMax = 1_024;
const frameBytesMax = callSocket.messageBytesMax + 8;
const echoId = 1;
const normalClosure = new Uint8Array([0x03, 0xe8]);

/**
 * The client's end of a WebSocket that carries calls. It keeps the process alive only while a try
 * waits. A call without a response does not close it: the node may just be slow, and new
 * connections would slow it further. If the whole socket is silent, it takes no calls until it
 * receives data from the node.
 */
export class CallSocket {
  /** Resolves with whether the echo has come, so that the socket takes calls. */
  readonly echoed: Promise<boolean>;
  /** Resolves with whether the socket broke with open calls. */
  readonly closed: Promise<boolean>;
  /** The number of chunks received, heartbeats included. */
  receivedCount = 0;
  /** Called when a socket in doubt receives data from the node again. */
  onDoubtEnd: (() => void) | undefined;
  readonly #socket: Socket;
  readonly #reader = new WebSocketReader('node', callSocket.messageBytesMax, (...message) =>
    this.#take(...message),
  );
  /**
   * The calls without a response, by id. A call that was given up keeps its slot, because the node
   * still counts it.
   */
  readonly #calls = new Map<number, OpenCall>();
  /** The number of calls whose try has not ended. */
  #waiting = 0;
  #lastId = echoId;
  #token: string;
  #usedAt = performance.now();
  #keptAliveAt = this.#usedAt;
  #lastSeenAt = this.#usedAt;
  /** When the socket's silence became suspicious. Undefined once the node sends data again. */
  #doubtedAt: number | undefined;
  #hasEcho = false;
  #onEcho!: (hasCome: boolean) => void;
  #isRetired = false;
  #isSweepDue = false;
  /** The response whose parts are arriving. */
  #arriving: SocketResponseReader | undefined;
  /** A settle's frame that waits for the next frame of this tick. */
  #held: Buffer | undefined;

  /** `token` is the token of the upgrade. */
  constructor(socket: Socket, token: string) {
    this.#socket = socket;
    this.#token = token;
    const keepAlive = setInterval(() => this.#keepAlive(), callSocket.keepAliveMs).unref();

    this.echoed = new Promise((resolve) => {
      this.#onEcho = resolve;
    });

    let cause = new Error('connection lost');
    socket.on('error', (error) => {
      cause = error;
    });
    socket.on('end', () => socket.destroy());
    this.closed = new Promise((resolve) => {
      socket.once('close', () => {
        clearInterval(keepAlive);
        this.#onEcho(false);
        resolve(!this.#isRetired && this.isWaiting);
        for (const open of this.#calls.values()) {
          this.#end(open)?.onFailure(new ExchangeError('failed', true, cause));
        }
      });
    });

    // The echo proves that a message of the size of a part passes both ways, before any call
    // depends on that.
    const echoBody = ' '.repeat(callSocket.partBytes);
    socket.write(encodeCallFrame('client', frameKinds.echo, echoId, '', echoBody));
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  /** Whether a call waits for its response. The node then sends heartbeats. */
  get isWaiting(): boolean {
    return this.#calls.size > 0;
  }

  /** Whether the socket takes calls while it has capacity. */
  get isUsable(): boolean {
    return this.#hasEcho && this.#doubtedAt === undefined && !this.#isRetired && this.isOpen;
  }

  /**
   * Whether half of the node's limit of calls is open. The node counts a call until its response is
   * written, and may read the next call before.
   */
  get isFull(): boolean {
    return this.#calls.size >= callSocket.openCallsMax / 2;
  }

  /** Writes a call. Returns false if the socket cannot carry it. */
  call(attempt: SocketTry): boolean {
    const { call, token, begun, timeoutMs } = attempt;
    this.#retireIfStale(begun);

    const parts = this.#arriving?.parts ?? 0;
    if (!this.isUsable || this.isFull || parts >= largeResponseParts) {
      return false;
    }
    const head = headOf(call);
    if (head.length > headLengthMax || isInPieces(call.body) || call.body.length > frameBytesMax) {
      return false;
    }

    this.#lastId += 1;
    const id = this.#lastId;
    const frame = encodeCallFrame('client', frameKinds[call.kind], id, head, call.body);
    if (frame.length > frameBytesMax) {
      return false;
    }

    if (token !== this.#token) {
      this.#write(encodeCallFrame('client', frameKinds.token, 0, '', token));
    }
    this.#token = token;
    this.#usedAt = begun;
    if (call.kind === 'settle') {
      this.#writeSoon(frame);
    } else {
      this.#write(frame);
    }

    const stopListening = call.signal && onAbort(call.signal, () => this.#abort(id, open));
    const open: OpenCall = {
      attempt,
      leases: isReceive(call),
      stopListening,
      stopTimers: undefined,
    };
    this.#calls.set(id, open);
    this.#waiting += 1;
    if (this.#waiting === 1) {
      this.#socket.ref();
    }

    if (timeoutMs < sweepMs) {
      this.#startTimers(id, open);
    }
    if (!this.#isSweepDue) {
      setTimeout(this.#sweep, sweepMs).unref();
    }
    this.#isSweepDue = true;

    call.onSent?.();
    return true;
  }

  /** Reads the next bytes from the node. It keeps no reference to `chunk`. */
  read(chunk: Buffer): void {
    this.receivedCount += 1;
    this.#lastSeenAt = performance.now();
    if (this.#doubtedAt !== undefined) {
      this.#doubtedAt = undefined;
      this.onDoubtEnd?.();
    }

    try {
      this.#reader.read(chunk);
    } catch (error) {
      this.#socket.destroy(error as Error);
    }
  }

  /** Takes no calls until the node sends data again, unless it has done so after `silentSince`. */
  doubt(silentSince: number): void {
    if (this.#lastSeenAt > silentSince || !this.#hasEcho) {
      return;
    }

    this.#doubtedAt ??= performance.now();
    // Without an open call, the node sends nothing that could end the doubt.
    if (!this.isWaiting) {
      void this.retire();
    }
  }

  /** Takes no more calls, and closes once the open ones have their responses. */
  retire(): Promise<unknown> {
    this.#isRetired = true;
    if (this.#waiting === 0) {
      this.destroy();
    }
    return this.closed;
  }

  destroy(): void {
    this.#write(buildWebSocketFrame('client', opcodes.close, '', normalClosure));
    this.#socket.destroy();
  }

  /**
   * Breaks a silent socket. Its calls are cancelled first: if the node still reads, it releases
   * their messages.
   */
  giveUp(): void {
    for (const [id, { leases }] of this.#calls) {
      if (leases) {
        this.#cancel(id);
      }
    }
    this.#socket.destroy(new Error('the connection has gone silent'));
  }

  #write(frame: Buffer | undefined): void {
    const held = this.#held;
    this.#held = undefined;

    const bytes = held && frame ? Buffer.concat([held, frame]) : (held ?? frame);
    if (bytes !== undefined && this.isOpen) {
      this.#socket.write(bytes);
    }
  }

  /**
   * Writes a frame after the pending promises. A worker's next receive follows its ack, and both
   * share a write.
   */
  #writeSoon(frame: Buffer): void {
    if (this.#held !== undefined) {
      this.#write(undefined);
    }
    this.#held = frame;
    void Promise.resolve().then(() => process.nextTick(() => this.#write(undefined)));
  }

  #keepAlive(): void {
    const now = performance.now();
    this.#retireIfStale(now);
    this.#write(buildWebSocketFrame('client', opcodes.pong, '', ''));
    this.#keptAliveAt = now;
  }

  /**
   * Retires a socket that is long unused or in doubt, or that a proxy or the node may have dropped
   * while the process was suspended.
   */
  #retireIfStale(now: number): void {
    const isUnused = now - this.#usedAt > unusedMsMax;
    const missedKeepAlive = now - this.#keptAliveAt > callSocket.keepAliveMs * 1.5;
    const staysSilent = now - (this.#doubtedAt ?? now) > doubtMsMax;
    if (isUnused || staysSilent || missedKeepAlive) {
      void this.retire();
    }
  }

  /** Gives timers to the calls that are still open. Most calls get a response before. */
  readonly #sweep = (): void => {
    this.#isSweepDue = false;
    for (const [id, open] of this.#calls) {
      this.#startTimers(id, open);
    }
  };

  #startTimers(id: number, open: OpenCall): void {
    if (open.attempt === undefined || open.stopTimers !== undefined) {
      return;
    }

    const { begun, timeoutMs, onSilence } = open.attempt;
    const leftMs = begun + timeoutMs - performance.now();
    const cancelTimeout = callAfter(leftMs, () => this.#giveUpCall(id, open, 'timed out'));
    const stopWatching = onSilence?.(() => this.#giveUpCall(id, open, 'does not answer'));
    open.stopTimers = () => {
      cancelTimeout();
      stopWatching?.();
    };
  }

  /**
   * Ends an aborted call. A receive still waits for its response, which may already carry leased
   * messages.
   */
  #abort(id: number, open: OpenCall): void {
    const giveUp = () => this.#giveUpCall(id, open, 'aborted');
    if (!open.leases) {
      giveUp();
      return;
    }

    this.#cancel(id);
    // This timer also runs in a test with a fake clock.
    AbortSignal.timeout(abortGraceMs.usual).addEventListener('abort', giveUp);
  }

  #giveUpCall(id: number, open: OpenCall, reason: ExchangeError['reason']): void {
    const attempt = this.#end(open);
    if (attempt === undefined) {
      return;
    }

    if (open.leases) {
      this.#cancel(id);
    }
    if (reason === 'does not answer') {
      this.doubt(performance.now());
    } else if (reason === 'timed out') {
      this.doubt(Math.min(attempt.begun, performance.now() - doubtfulMs));
    }
    if (this.#isRetired) {
      void this.retire();
    }

    attempt.onFailure(new ExchangeError(reason, true));
  }

  #cancel(id: number): void {
    this.#write(encodeCallFrame('client', frameKinds.cancel, id));
  }

  /** Ends the try of a call. Returns it, unless it had ended before. */
  #end(open: OpenCall): SocketTry | undefined {
    const { attempt } = open;
    if (attempt === undefined) {
      return undefined;
    }

    open.attempt = undefined;
    open.stopTimers?.();
    open.stopListening?.();

    this.#waiting -= 1;
    if (this.#waiting === 0) {
      this.#socket.unref();
    }
    return attempt;
  }

  #take(opcode: number, payload: Buffer): void {
    if (opcode === opcodes.close) {
      this.destroy();
    } else if (opcode === opcodes.ping) {
      this.#write(buildWebSocketFrame('client', opcodes.pong, '', payload));
    } else if (opcode !== opcodes.pong) {
      this.#takeFrame(payload);
    }
  }

  #takeFrame(message: Buffer): void {
    const { kind, id, status, head, body } = decodeCallFrame(message);
    if (kind === frameKinds.retire) {
      this.#isRetired = true;
    } else if (kind === frameKinds.part) {
      this.#addPart(id, body);
    } else if (kind !== frameKinds.answer) {
      throw new Error(`the node sent a message of the unknown kind ${kind}`);
    } else if (id === echoId) {
      this.#arriving = undefined;
      this.#hasEcho = true;
      this.#onEcho(true);
      this.#socket.setTimeout(0);
    } else {
      this.#handleResponse(id, status, head.requestId, body);
    }

    if (this.#isRetired) {
      void this.retire();
    }
  }

  #addPart(id: number, part: Buffer): SocketResponseReader {
    this.#arriving ??= new SocketResponseReader(
      this.#calls.get(id)?.attempt?.call.kind === 'receive',
    );
    this.#arriving.add(part);
    return this.#arriving;
  }

  #handleResponse(
    id: number,
    status: number,
    requestId: string | undefined,
    lastPart: Buffer,
  ): void {
    const response = this.#addPart(id, lastPart);
    this.#arriving = undefined;

    const open = this.#calls.get(id);
    if (open?.attempt !== undefined && status < 300) {
      const result = parseResult(open.attempt.call, response);
      this.#end(open)!.onResult(result, requestId);
    } else if (open !== undefined) {
      this.#end(open)?.onFailure({ status, body: response.body(), header: () => undefined });
    }
    this.#calls.delete(id);
  }
}

function parseResult({ kind }: MessageCall, response: SocketResponseReader): unknown {
  if (kind === 'receive') {
    return { messages: response.deliveries() };
  }

  const body = response.body();
  if (kind !== 'receiveJson') {
    return JSON.parse(body.toString());
  }
  const result = parseExactJson(body);
  keepPayloadText(body, result);
  return result;
}

function headOf({ group, requestId, idempotencyKey, mayWait }: MessageCall): string {
  if (requestId === undefined && idempotencyKey === undefined && !mayWait) {
    return group === undefined ? '' : JSON.stringify(group);
  }
  // The node closes a socket for a value that is no text.
  return JSON.stringify({
    ...group,
    requestId: requestId?.toString(),
    idempotencyKey: idempotencyKey?.toString(),
    mayWait: mayWait ? 'true' : undefined,
  });
}
