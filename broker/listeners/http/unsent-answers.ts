import type { Socket } from 'node:net';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { BusyMap } from '../../../proto/busy-map.ts';
import { limits } from '../../../proto/limits.ts';
import type { Identity } from '../../auth/auth.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { AnswerReader, Reservation, WaitingBudget } from '../../runtime/waiting-budget.ts';
import { ReadProgress } from '../read-progress.ts';
import type { HttpEdge } from './request-handling.ts';

/** The largest answers of reads, whose size is unknown beforehand: a page of messages, and one message in base64. */
export const answerBytesMax = { page: limits.bodyBytesMax, message: limits.payloadBytesMax * 1.5 };
/** An answer up to this size is never refused. */
const unrefusedBytes = 64 * 1024;

/** The answers of one connection that have room in a budget. They lose it when the connection closes. */
export class UnsentAnswers implements AnswerReader {
  static readonly #bySocket = new WeakMap<Socket, UnsentAnswers>();
  readonly #socket: Socket;
  readonly #progress: ReadProgress;
  /** The answers that are built and not written yet. */
  readonly #rooms = new BusyMap<Reservation, true>();

  private constructor(budget: WaitingBudget, socket: Socket) {
    this.#socket = socket;
    this.#progress = new ReadProgress(socket);
    if (socket.destroyed) return;
    budget.readers.add(this);
    socket.once('close', () => {
      budget.readers.delete(this);
      for (const room of this.#rooms.keys()) this.written(room);
    });
  }

  static of(budget: WaitingBudget, socket: Socket): UnsentAnswers {
    let answers = UnsentAnswers.#bySocket.get(socket);
    if (answers === undefined) {
      answers = new UnsentAnswers(budget, socket);
      UnsentAnswers.#bySocket.set(socket, answers);
    }
    return answers;
  }

  /** Counts an answer with its real size, until it is `written`. */
  add(room: Reservation, bytes: number): void {
    if (this.#socket.destroyed) room[Symbol.dispose]();
    else this.#rooms.set(room, true);
    room.resize(bytes);
  }

  written(room: Reservation): void {
    this.#rooms.delete(room);
    room[Symbol.dispose]();
  }

  closeIfStalled(now: number): void {
    if (this.#progress.isStalled(now, this.#rooms.size > 0)) this.#socket.destroy();
  }
}

/** Counts the answer to a request until it is written. */
export function countAnswer(budget: WaitingBudget, user: string, { raw, request }: FastifyReply, bytes: number): void {
  const room = budget.open(user);
  const unsent = UnsentAnswers.of(budget, request.socket);
  unsent.add(room, bytes);
  raw.once('close', () => unsent.written(room));
}

/** The responses that count already. */
const counted = new WeakSet<object>();

/** Counts an answer for which room was reserved. Call it before the reservation is given back. */
export function countReserved(edge: Pick<HttpEdge, 'router'>, user: string, reply: FastifyReply, answer: Buffer) {
  counted.add(reply.raw);
  countAnswer(edge.router.memory.answers, user, reply, answer.length);
  return answer;
}

/** A request whose answer needs room. */
export interface ReadingCall {
  readonly edge: HttpEdge;
  readonly identity: Identity;
  readonly reply: FastifyReply;
}

/** Reserves `bytes`, and then reads and builds an answer. Waits for room up to `waitMs`, or for the default time. */
export async function readWithRoom(call: ReadingCall, bytes: number, read: () => Promise<Buffer>, waitMs?: number) {
  const { edge, identity, reply } = call;
  using room = edge.router.memory.answers.open(identity.user);
  if (room.reserve(bytes) < bytes) {
    using waiting = edge.waiting.begin(reply, identity, Number.POSITIVE_INFINITY);
    if (!(await room.wait(bytes, waiting.signal, waitMs))) throw endOfWait(waiting.signal);
  }
  return countReserved(edge, identity.user, reply, await read());
}

/** The error for a wait that has ended early. A client that has left gets no answer, so its code does not matter. */
function endOfWait({ reason }: AbortSignal): BrokerError {
  const isLoggedOut = reason === 'token_expired' || reason === 'invalid_token';
  return isLoggedOut ? new BrokerError(reason) : new BrokerError('shutting_down', { retryAfterMs: 1_000 });
}

/** A long poll that changes nothing, so that it can be repeated. */
interface RepeatablePoll<Found> {
  readonly waitMs: number;
  poll(waitMs: number): Promise<Found>;
  bytesOf(found: Found): number;
  toJson(found: Found): Buffer;
}

/** Answers a long poll. If its result finds no room, it drops the result, waits for room, and reads it again. */
export async function pollWithRoom<Found>(call: ReadingCall, { waitMs, poll, bytesOf, toJson }: RepeatablePoll<Found>) {
  const { edge, identity, reply } = call;
  const until = edge.clock.steady() + waitMs;
  const first = await poll(waitMs).then((found) => {
    const bytes = bytesOf(found);
    if (bytes > 0 && !edge.router.memory.answers.admits(identity.user, bytes)) return bytes;
    return countReserved(edge, identity.user, reply, toJson(found));
  });
  if (typeof first !== 'number') return first;
  const leftMs = waitMs === 0 ? undefined : Math.max(1, until - edge.clock.steady());
  return readWithRoom(call, first, async () => toJson(await poll(0)), leftMs);
}

/** Counts every answer. Only a large answer to a GET is refused, because other calls have had their effect. */
export function limitAnswers(app: FastifyInstance, budget: WaitingBudget): void {
  app.addHook('onSend', ({ identity, method }, reply, payload, done) => {
    const bytes = (payload as string | Buffer | undefined)?.length ?? 0;
    const user = identity?.user ?? '';
    if (bytes === 0 || counted.has(reply.raw)) return done();
    if (method === 'GET' && bytes > unrefusedBytes && budget.isOverdrawn(user))
      throw budget.refuse(user, 1, 'too_many_requests');
    countAnswer(budget, user, reply, bytes);
    done();
  });
}
