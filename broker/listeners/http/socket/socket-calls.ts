import type { FastifyRequest } from 'fastify';
import {
  type DecodedCallFrame,
  decodeCallFrame,
  encodeCallFrame,
  encodePartStart,
  type FrameHead,
  frameKinds,
} from '../../../../proto/calls/call-frames.ts';
import { callSocket, FrameError } from '../../../../proto/calls/websocket-framing.ts';
import { ReceiveRequest, SendMessages, SettleRequest } from '../../../../proto/http/messages.ts';
import { limits } from '../../../../proto/limits.ts';
import { HighChurnMap } from '../../../../proto/shared/high-churn-map.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import type { Identity } from '../../../auth/auth-interface.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import type { CallOrigin } from '../../../router/diagnosis/refused-program-tracker.ts';
import type { Reservation } from '../../../runtime/blocking-memory-budget.ts';
import { readPackedBatch } from '../bodies/packed-batch.ts';
import { parseAnyJson, parseSendBody, readBody, type Validate } from '../bodies/request-body.ts';
import { GroupParams } from '../define-route.ts';
import { checkRequestPart, reportFailure, toProblem } from '../error-responses.ts';
import { recordFailure } from '../report-refusals.ts';
import {
  bearerToken,
  identifyByToken,
  type RouteContext,
  requestIdOf,
} from '../request-middleware.ts';
import { SendHeaders } from '../routes/send.ts';
import { startWhenAdmitted } from '../send-admission.ts';
import {
  type CallResult,
  type ReceiveCall,
  receive,
  send,
  settle,
} from '../send-receive-settle.ts';
import { countFailed } from '../settle-call-rate-limit.ts';
import { UnsentResponses } from '../unsent-responses.ts';
import { SocketMemory } from './socket-memory.ts';
import { ServerWebSocket } from './web-socket.ts';

/** The number of responses with leased messages that a client can still cancel. */
const cancellableMax = 16;
/** The heap that a waiting call takes beside its body, roughly. */
const waitingCallBytes = 1_000;

/** Compiles the schemas of the REST routes for the frames of all sockets. */
export function compileSchemas(upgrade: FastifyRequest) {
  const compile = (schema: object, part: 'params' | 'headers' | 'body') =>
    upgrade.compileValidationSchema(schema, part) as Validate;
  return {
    group: compile(GroupParams, 'params'),
    sendHeaders: compile(SendHeaders, 'headers'),
    send: compile(SendMessages, 'body'),
    receive: compile(ReceiveRequest, 'body'),
    settle: compile(SettleRequest, 'body'),
  };
}
export type CallSchemas = ReturnType<typeof compileSchemas>;

/** A call whose response is not written yet. */
interface OpenCall {
  readonly id: number;
  readonly requestId: string | undefined;
  /** The REST route that the call stands for, for metrics and the log. Empty if there is none. */
  readonly route: string;
  /** The name of the call's queue or subscription. */
  readonly name: string | undefined;
  readonly begunAt: number;
  /** The caller. Null until the call's token is accepted. */
  identity: Identity | null;
  receive: ReceiveCall | undefined;
  reservation: Reservation | undefined;
}

interface SocketOptions {
  readonly edge: RouteContext;
  readonly schemas: CallSchemas;
  /** How long the socket may be unused or stalled. */
  readonly idleMs: number;
}

/** Handles the calls of one WebSocket. The token is checked for each call. */
export class SocketCalls {
  readonly #webSocket: ServerWebSocket;
  readonly #edge: RouteContext;
  readonly #schemas: CallSchemas;
  readonly #open = new HighChurnMap<number, OpenCall>();
  /**
   * The latest completed calls that leased messages. A cancellation may have crossed the response.
   */
  readonly #cancellable = new HighChurnMap<number, OpenCall>();
  readonly #unsent: UnsentResponses;
  /** The user who opened the socket. The response to a call without a caller counts for them. */
  readonly #user: string;
  readonly #origin: CallOrigin;
  readonly #usage: { open: number; endedAt: number };
  #callsLeft: number = limits.requestsPerConnectionMax;
  #token: string | undefined;
  #isClosing = false;

  constructor(upgrade: FastifyRequest, { edge, schemas, idleMs }: SocketOptions) {
    const { socket, headers } = upgrade;
    this.#edge = edge;
    this.#schemas = schemas;
    this.#token = bearerToken(headers.authorization!);
    this.#user = upgrade.identity!.user;
    this.#origin = { protocol: 'socket', ip: upgrade.ip };
    this.#unsent = UnsentResponses.of(edge.router.memory.answers, socket);
    this.#usage = edge.programs.keep(upgrade, socket);

    const onMessage = (message: Buffer) => this.#take(decodeCallFrame(message));
    const memory = new SocketMemory(socket, edge.router.memory, this.#user);
    const onRead = (heldBytes: number) => memory.afterRead(heldBytes);
    this.#webSocket = new ServerWebSocket(socket, {
      idleMs,
      onMessage,
      onRead,
      isAwaited: () => this.#open.size > 0,
    });

    socket.once('close', () => {
      for (const call of this.#open.values()) {
        call.receive?.onLeave?.();
      }
    });
  }

  /** Asks the client to make its next calls elsewhere. */
  retire(): void {
    this.#webSocket.write(encodeCallFrame('node', frameKinds.retire, 0));
  }

  /** Closes the socket as soon as its open calls have their responses. */
  close(): void {
    this.#isClosing = true;
    if (this.#open.size === 0) {
      this.#webSocket.close();
    }
  }

  terminate(): void {
    this.#webSocket.terminate();
  }

  readonly #take = (frame: DecodedCallFrame): void => {
    const { kind, id } = frame;
    if (kind === frameKinds.token) {
      this.#token = frame.body.toString() || undefined;
    } else if (id < 1) {
      throw new FrameError('a call has no id');
    } else if (kind === frameKinds.cancel) {
      (this.#open.get(id) ?? this.#cancellable.get(id))?.receive?.onLeave?.();
    } else if (this.#open.has(id)) {
      throw new FrameError('a call has the id of an open call');
    } else if (this.#open.size >= callSocket.openCallsMax) {
      throw new FrameError('too many calls are open');
    } else if (kind === frameKinds.echo) {
      this.#respond(this.#addCall(frame), { status: 200, body: frame.body });
    } else {
      this.#begin(this.#addCall(frame), frame);
    }
  };

  #addCall({ kind, id, head }: DecodedCallFrame): OpenCall {
    const route = routeOf(kind, head);
    const call: OpenCall = {
      id,
      requestId: head.requestId,
      route,
      name: head.queue ?? head.subscription,
      begunAt: performance.now(),
      identity: null,
      receive: undefined,
      reservation: undefined,
    };

    this.#callsLeft -= 1;
    if (this.#callsLeft === 0) {
      this.retire();
    }

    this.#open.set(id, call);
    this.#usage.open += 1;
    return call;
  }

  /** Takes the first steps of a REST request, in their order: route, shutdown, token. */
  #begin(call: OpenCall, frame: DecodedCallFrame): void {
    try {
      if (call.route === '') {
        throw new BrokerError('route_not_found');
      }
      this.#edge.waiting.mustTakeWork();

      const identity = identifyByToken(
        this.#edge.auth,
        this.#token,
        frame.kind === frameKinds.settle,
      );
      if (identity instanceof Promise) {
        identity
          .then((known) => this.#run(call, frame, known))
          .catch((error) => this.#refuse(call, error));
      } else {
        this.#run(call, frame, identity);
      }
    } catch (error) {
      this.#refuse(call, error);
    }
  }

  /**
   * Parses and checks a frame, and makes its call. A frame is so small that its body is parsed in
   * one step.
   */
  #run(call: OpenCall, frame: DecodedCallFrame, identity: Identity): void {
    const { kind, head, body: bytes } = frame;
    call.identity = identity;

    if (kind === frameKinds.send || kind === frameKinds.sendJson) {
      const countBytes = () => waitingCallBytes + bytes.length;
      const start = () => this.#send(frame, identity);
      this.#await(call, startWhenAdmitted(this.#edge.router, identity.user, countBytes, start));
      return;
    }

    const schemas = this.#schemas;
    const body = parseBody(kind, bytes) as never;
    const groups = head.queue === undefined ? 'subscriptions' : 'queues';
    const name = head.queue ?? head.subscription!;
    checkRequestPart('params', schemas.group, { name });
    checkRequestPart('body', isReceive(kind) ? schemas.receive : schemas.settle, body);

    if (isReceive(kind)) {
      const isPacked = kind === frameKinds.receive;
      const reservation = this.#edge.router.memory.answers.open(identity.user);
      call.reservation = reservation;
      call.receive = {
        identity,
        body,
        groups,
        name,
        pollId: head.requestId,
        isPacked,
        reservation,
        onLeave: undefined,
      };
      this.#await(call, receive(this.#edge, call.receive));
      return;
    }

    const mayWait = head.mayWait === 'true';
    this.#await(call, settle(this.#edge, { identity, body, groups, name, mayWait }));
  }

  #send({ kind, head, body: bytes }: DecodedCallFrame, identity: Identity): Promise<CallResult> {
    const { idempotencyKey } = head;
    const body = parseBody(kind, bytes) as never;
    checkRequestPart('body', this.#schemas.send, body);
    if (idempotencyKey !== undefined) {
      checkRequestPart('headers', this.#schemas.sendHeaders, { 'idempotency-key': idempotencyKey });
    }

    return send(this.#edge, {
      identity,
      origin: this.#origin,
      body,
      target: undefined,
      idempotencyKey,
      trace: head,
      isAdmitted: true,
    });
  }

  #await(call: OpenCall, response: Promise<CallResult>): void {
    response.then(
      (known) => this.#respond(call, known),
      (error) => this.#refuse(call, error),
    );
  }

  #refuse(call: OpenCall, error: unknown): void {
    const { log, metrics } = this.#edge;
    const about = { requestId: requestIdOf(call.requestId), method: 'POST', url: call.route };
    const counted = countFailed(call.identity?.uncounted, error as BrokerError);
    const failure = reportFailure(counted, about, log, metrics);
    const problem = toProblem(failure, about.requestId);

    call.receive = undefined;
    this.#respond(call, { status: problem.status, body: problem });

    const { route, name, identity } = call;
    const failed = { origin: this.#origin, route, name, token: this.#token, identity };
    recordFailure(this.#edge, failed, failure.code);
  }

  /** Writes a response, in parts if it is large. */
  #respond(call: OpenCall, { status, body }: CallResult): void {
    const { partBytes } = callSocket;
    const pieces = piecesOf(body);
    const bytes = sumOf(pieces, ({ length }) => length);
    const reservation =
      call.reservation ?? this.#edge.router.memory.answers.open(call.identity?.user ?? this.#user);
    this.#unsent.add(reservation, bytes);

    if (this.#open.size > 1 || bytes > partBytes) {
      this.#webSocket.gatherWrites();
    }

    // The response's own frame carries the end of the last piece. All bytes before it go as parts.
    const last = pieces.pop()!;
    const restFrom = Math.max(0, Math.ceil(last.length / partBytes) - 1) * partBytes;
    for (const piece of pieces) {
      this.#writeParts(call.id, piece);
    }
    if (restFrom > 0) {
      this.#writeParts(call.id, last.subarray(0, restFrom));
    }

    // Other refusals have the request's id in their body.
    const head = status === 207 ? JSON.stringify({ requestId: requestIdOf(call.requestId) }) : '';
    const rest = restFrom > 0 ? last.subarray(restFrom) : last;
    const frame = encodeCallFrame('node', frameKinds.answer, call.id, head, rest, status);
    this.#webSocket.write(frame, (error) => {
      this.#unsent.written(reservation);
      this.#end(call, status, error);
    });
  }

  /** Writes bytes of a response as parts, without copying them. */
  #writeParts(id: number, bytes: Uint8Array): void {
    const { partBytes } = callSocket;
    const fullStart = encodePartStart(id, partBytes);
    for (let at = 0; at < bytes.length; at += partBytes) {
      const part = bytes.subarray(at, at + partBytes);
      const isFull = part.length === partBytes;
      this.#webSocket.write(isFull ? fullStart : encodePartStart(id, part.length));
      this.#webSocket.write(part);
    }
  }

  #end(call: OpenCall, status: number, error: Error | null | undefined): void {
    const now = performance.now();
    this.#open.delete(call.id);
    this.#usage.open -= 1;
    this.#usage.endedAt = now;

    const isEcho = call.route === '' && status === 200;
    if (!isEcho) {
      this.#edge.metrics.answered('POST', call.route, status, (now - call.begunAt) / 1000);
    }

    if (error) {
      call.receive?.onLeave?.();
    } else if (call.receive?.onLeave) {
      this.#cancellable.set(call.id, call);
    }
    if (this.#cancellable.size > cancellableMax) {
      const oldestId = this.#cancellable.keys().next().value!;
      this.#cancellable.delete(oldestId);
    }

    if (this.#isClosing) {
      this.close();
    }
  }
}

/** The bytes of a response's body, in one or more pieces. */
function piecesOf(body: CallResult['body']): Uint8Array[] {
  if (Array.isArray(body)) {
    return body;
  }
  return [Buffer.isBuffer(body) ? body : Buffer.from(JSON.stringify(body))];
}

function routeOf(kind: number, { queue, subscription }: FrameHead): string {
  if (kind === frameKinds.send || kind === frameKinds.sendJson) {
    return '/v1/messages';
  }
  if ((queue === undefined) === (subscription === undefined)) {
    return '';
  }

  const isQueue = queue !== undefined;
  if (isReceive(kind)) {
    return isQueue ? '/v1/queues/:name/receive' : '/v1/subscriptions/:name/receive';
  }
  if (kind === frameKinds.settle) {
    return isQueue ? '/v1/queues/:name/settle' : '/v1/subscriptions/:name/settle';
  }
  return '';
}

const isReceive = (kind: number): boolean =>
  kind === frameKinds.receive || kind === frameKinds.receiveJson;

function parseBody(kind: number, bytes: Buffer): unknown {
  if (kind === frameKinds.send) {
    return readPackedBatch(bytes);
  }
  if (bytes.length === 0) {
    return {};
  }
  return readBody(bytes, kind === frameKinds.sendJson ? parseSendBody : parseAnyJson);
}
