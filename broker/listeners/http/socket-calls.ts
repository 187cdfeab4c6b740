import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { clearInterval, setInterval } from 'node:timers';
import type { FastifyError, FastifyReply, FastifyRequest } from 'fastify';
import type { WebSocket } from 'ws';
import {
  type AnswerHead,
  type CallHead,
  callSocket,
  frameOf,
  opcodes,
  socketPaths,
} from '../../../proto/call-socket.ts';
import { limits } from '../../../proto/limits.ts';
import { packedBatchType } from '../../../proto/packed-batch.ts';
import type { Identity } from '../../auth/auth.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { reportFailure, toProblem } from './error-responses.ts';
import { HeldAcks } from './held-acks.ts';
import { readPackedBatch } from './packed-body.ts';
import { readAny, readBody, readMessages } from './request-body.ts';
import { bearerToken, type HttpEdge, identify, type Route, requestIdOf } from './request-handling.ts';

type Part = 'params' | 'headers' | 'body';
type Validate = ReturnType<FastifyRequest['compileValidationSchema']>;

/** A REST route that the socket carries, with the validators of its request's parts. */
export interface SocketRoute extends Route {
  readonly validators: Partial<Record<Part, Validate>>;
}

/** How long a socket with open calls may be silent. A heartbeat then keeps proxies from closing it. */
const heartbeatMs = 3_000;
/** The number of answers with leased messages that a client can still cancel. */
const cancellableMax = 16;
/** The status of the close frame at a clean stop. */
const goingAway = 1001;
export const parts: readonly Part[] = ['params', 'headers', 'body'];

/**
 * One call on a socket. It stands in for Fastify's request and reply, with the members that the handlers of send,
 * receive and settle use. It emits `close` when its client cancels it or disconnects.
 */
class SocketCall extends EventEmitter {
  readonly method = 'POST';
  readonly raw = this;
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly token: string | undefined;
  route: SocketRoute | undefined;
  identity: Identity | null = null;
  params: unknown;
  body: unknown;
  statusCode = 200;

  constructor(headers: SocketCall['headers'], token: string | undefined) {
    super();
    this.token = token;
    this.headers = headers;
  }

  get id(): string {
    return requestIdOf(this);
  }

  /** Whether the answer has leased messages. Their handler waits for `close`, to release them. */
  get hasLeased(): boolean {
    return this.listenerCount('close') > 0;
  }

  get routeOptions() {
    return { url: this.route?.options.url };
  }

  getValidationFunction(part: Part): Validate | undefined {
    return this.route?.validators[part];
  }

  code(status: number): void {
    this.statusCode = status;
  }

  type(): void {}
}

/** Answers the calls of one WebSocket with the handlers of the REST routes. Each call has its own token. */
export class SocketCalls {
  readonly #webSocket: WebSocket;
  readonly #edge: HttpEdge;
  readonly #routes: ReadonlyMap<string, SocketRoute>;
  readonly #open = new Map<number, SocketCall>();
  /** The latest answered calls that leased messages. A cancellation may have crossed the answer. */
  readonly #cancellable = new Map<number, SocketCall>();
  readonly #acks = new HeldAcks();
  readonly #socket: Socket;
  readonly #usage: { open: number; endedAt: number };
  #callsLeft: number = limits.requestsPerConnectionMax;
  #headers: NonNullable<CallHead[2]> = {};
  /** The token in `#headers`. V8 hashes a string only once, so keeping it speeds up each check. */
  #token: string | undefined;
  #isClosing = false;
  /** Whether the client has sent its greeting, and so reads answers in parts. */
  #isGreeted = false;

  /** `upgrade` is the request that opened the socket. `idleMs` is how long the socket may be unused or stalled. */
  constructor(
    webSocket: WebSocket,
    upgrade: FastifyRequest,
    { edge, routes, idleMs }: { edge: HttpEdge; routes: ReadonlyMap<string, SocketRoute>; idleMs: number },
  ) {
    this.#webSocket = webSocket;
    this.#socket = upgrade.socket;
    this.#edge = edge;
    this.#routes = routes;
    this.#usage = edge.programs.keep(upgrade, webSocket);
    webSocket.on('message', (message: Buffer) => this.#take(message));
    // Pongs for a client that does not read would pile up.
    webSocket.on('ping', (data) => this.#socket.writableNeedDrain || webSocket.pong(data));
    webSocket.on('error', () => {}); // `close` follows.
    webSocket.on('close', () => {
      for (const call of this.#open.values()) call.emit('close');
    });
    this.#watchSilence(upgrade.socket, idleMs);
  }

  /** Asks the client to make its next calls elsewhere. */
  retire(): void {
    this.#send([0, 0], '');
  }

  /** Closes the socket as soon as its open calls are answered. */
  close(): void {
    this.#isClosing = true;
    if (this.#open.size > 0) return;
    this.#webSocket.close(goingAway);
    this.#socket.destroySoon();
  }

  terminate(): void {
    this.#webSocket.terminate();
  }

  /** Writes a message as one buffer, which is faster than the library's two. `done` gets the error of a closed socket. */
  #send(head: AnswerHead, body: string | Buffer, done?: (error?: Error | null) => void): void {
    if (this.#webSocket.readyState !== this.#webSocket.OPEN) done?.(new Error('The socket is closed.'));
    else this.#socket.write(frameOf('node', opcodes.binary, `${JSON.stringify(head)}\n`, body), done);
  }

  /** Writes an answer, in parts if it is large and the client reads them. */
  #sendAnswer(head: AnswerHead, body: string | Buffer, done: (error?: Error | null) => void): void {
    const { partBytes, partStatus } = callSocket;
    if (!this.#isGreeted || Buffer.byteLength(body) <= partBytes) {
      this.#send(head, body, done);
      return;
    }
    let rest = typeof body === 'string' ? Buffer.from(body) : body;
    this.#socket.cork();
    for (; rest.length > partBytes; rest = rest.subarray(partBytes))
      this.#send([head[0], partStatus], rest.subarray(0, partBytes));
    this.#send(head, rest, done);
    this.#socket.uncork();
  }

  /** Sends heartbeats, and closes a silent socket. The socket's own timeout would cost time in each read and write. */
  #watchSilence(socket: Socket, idleMs: number): void {
    let [position, movedAt] = [socket.bytesRead, performance.now()];
    const look = () => {
      if (socket.bytesRead !== position) [position, movedAt] = [socket.bytesRead, performance.now()];
      if (performance.now() - movedAt >= idleMs) this.terminate();
      else if (this.#open.size > 0 && socket.writableLength === 0) this.#webSocket.pong();
    };
    const timer = setInterval(look, Math.min(heartbeatMs, idleMs / 2)).unref();
    this.#webSocket.once('close', () => clearInterval(timer));
  }

  #take(message: Buffer): void {
    const headEnd = message.indexOf(10);
    const head = readHead(message, headEnd);
    const [id = 0, path, headers = this.#headers] = head ?? [];
    if (headers !== this.#headers) [this.#headers, this.#token] = [headers, bearerToken(headers.authorization ?? '')];
    if (head !== undefined && path === undefined) (this.#open.get(id) ?? this.#cancellable.get(id))?.emit('close');
    else if (head === undefined || this.#open.has(id) || this.#open.size >= callSocket.openCallsMax) this.terminate();
    else if (path === callSocket.path && !this.#isGreeted) this.#greet(id, message.subarray(headEnd + 1));
    else this.#begin(id, new SocketCall(headers, this.#token), path!, message.subarray(headEnd + 1));
  }

  /** Echoes the greeting, with which a client tests its proxies. */
  #greet(id: number, body: Buffer): void {
    this.#isGreeted = true;
    this.#send([id, 200], body);
  }

  #begin(id: number, call: SocketCall, path: string, body: Buffer): void {
    if (--this.#callsLeft === 0) this.retire();
    this.#open.set(id, call);
    this.#usage.open += 1;
    const start = () => void this.#answer(id, call, path, body);
    const isSettle = path.endsWith('/settle');
    if (isSettle && hasFewAcks(body)) this.#acks.add(start);
    else {
      if (isSettle) this.#acks.flush();
      start();
    }
  }

  async #answer(id: number, call: SocketCall, path: string, body: Buffer): Promise<void> {
    const { log, metrics } = this.#edge;
    const begun = performance.now();
    let answer: unknown;
    try {
      answer = await this.#handle(call, path, body);
    } catch (error) {
      const request = Object.create(call, { id: { value: call.id } });
      const problem = toProblem(reportFailure(error as FastifyError, request, log, metrics), request.id);
      call.code(problem.status);
      answer = problem;
    }
    call.body = undefined; // The call may outlive its answer.
    if (call.hasLeased) this.#acks.delivered();
    // Answers that are ready together leave in one write.
    if (this.#open.size > 1 && !this.#socket.writableCorked) {
      this.#socket.cork();
      process.nextTick(() => this.#socket.uncork());
    }
    const text = Buffer.isBuffer(answer) ? answer : JSON.stringify(answer);
    // Other refusals have the request's id in their body.
    const head: AnswerHead = call.statusCode === 207 ? [id, 207, { 'x-request-id': call.id }] : [id, call.statusCode];
    this.#sendAnswer(head, text, (error) => {
      this.#usage.open -= 1;
      this.#usage.endedAt = performance.now();
      metrics.answered('POST', call.route?.options.url ?? '', call.statusCode, (this.#usage.endedAt - begun) / 1000);
      if (error) call.emit('close');
      this.#end(id, call);
    });
  }

  #end(id: number, call: SocketCall): void {
    this.#open.delete(id);
    if (call.hasLeased) this.#cancellable.set(id, call);
    if (this.#cancellable.size > cancellableMax) this.#cancellable.delete(this.#cancellable.keys().next().value!);
    if (this.#isClosing) this.close();
  }

  /** Takes the steps of a REST request, in their order: route, token, parsing, validation, handler. */
  async #handle(call: SocketCall, path: string, body: Buffer): Promise<unknown> {
    const [, base, , kind, name, verb] = socketPaths.exec(path) ?? [];
    if (base !== '') throw new BrokerError('route_not_found');
    const route = this.#routes.get(kind === undefined ? path : `/v1/${kind}/:name/${verb}`)!;
    call.route = route;
    if (this.#edge.waiting.ended) throw new BrokerError('shutting_down', { retryAfterMs: 1000 });
    const identity = identify(this.#edge.auth, call.token);
    call.identity = identity instanceof Promise ? await identity : identity;
    call.params = name?.includes('%') ? { name: decodeName(name) } : { name };
    const request = call as unknown as FastifyRequest;
    const read = parse(request, body, kind === undefined);
    call.body = read instanceof Promise ? await read : read;
    for (const part of parts) {
      const validate = route.validators[part];
      if (validate?.(call[part]) === false) throw { validation: validate.errors, validationContext: part };
    }
    call.code(route.status);
    return await route.handle(this.#edge, request, call as unknown as FastifyReply);
  }
}

/** Whether a settle request is small, and has the form in which the SDK writes plain acks: one list, and no other field. */
const hasFewAcks = (body: Buffer): boolean =>
  body.length <= 2048 && body.toString('latin1', 0, 8) === '{"ack":[' && !body.includes(':', 8);

function parse(request: FastifyRequest, body: Buffer, isSend: boolean): unknown {
  if (isSend && request.headers['content-type'] === packedBatchType) return readPackedBatch(request, body);
  return body.length === 0 ? {} : readBody(request, body, isSend ? readMessages : readAny);
}

/** Decodes a name of a path. Unlike `decodeURIComponent`, it does not throw: the validator refuses the result. */
function decodeName(name: string): string {
  return new URLSearchParams(`name=${name}`).get('name')!;
}

/** Parses the head of a client's message. Undefined if it is malformed. */
function readHead(message: Buffer, end: number): CallHead | undefined {
  try {
    const head = JSON.parse(message.toString('utf8', 0, end));
    const [id, path, headers = {}] = head;
    if (!Number.isSafeInteger(id) || id < 1) return undefined;
    return [path === undefined ? '' : path, ...Object.values(headers)].every((one) => typeof one === 'string')
      ? head
      : undefined;
  } catch {
    return undefined;
  }
}
