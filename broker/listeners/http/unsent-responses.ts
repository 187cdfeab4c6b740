import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import type {
  BlockingMemoryBudget,
  Reservation,
  ResponseReader,
} from '../../runtime/blocking-memory-budget.ts';
import { SlowReaderDetector } from '../slow-reader-detector.ts';
import type { PayerOf } from './pipelined-requests.ts';

/** A response up to this size is never refused. */
const unrefusedBytes = 64 * 1024;
/** The heap that a response takes beside its bytes while it waits to be written, roughly. */
const responseOverheadBytes = 1_000;
/** A larger text is turned into bytes, which wait outside the heap. */
const textLengthMax = 8 * 1024;
const ownTickBytes = 1024 * 1024;

/**
 * The responses of one connection that have a reservation in a budget. They lose it when the
 * connection closes.
 */
export class UnsentResponses implements ResponseReader {
  static readonly #bySocket = new WeakMap<Socket, UnsentResponses>();
  readonly #socket: Socket;
  readonly #progress: SlowReaderDetector;
  /** The responses that are built and not written yet. */
  readonly #reservations = new HighChurnMap<Reservation, true>();

  private constructor(budget: BlockingMemoryBudget, socket: Socket) {
    this.#socket = socket;
    this.#progress = new SlowReaderDetector(socket);
    if (socket.destroyed) {
      return;
    }
    budget.readers.add(this);
    socket.once('close', () => {
      budget.readers.delete(this);
      for (const reservation of this.#reservations.keys()) {
        this.written(reservation);
      }
    });
  }

  static of(budget: BlockingMemoryBudget, socket: Socket): UnsentResponses {
    return UnsentResponses.#bySocket.getOrInsertComputed(
      socket,
      () => new UnsentResponses(budget, socket),
    );
  }

  /** Counts a response with its real size, until it is `written`. */
  add(reservation: Reservation, bytes: number): void {
    if (this.#socket.destroyed) {
      reservation[Symbol.dispose]();
    } else {
      this.#reservations.set(reservation, true);
    }
    reservation.resize(bytes + responseOverheadBytes);
  }

  written(reservation: Reservation): void {
    this.#reservations.delete(reservation);
    reservation[Symbol.dispose]();
  }

  closeIfStalled(now: number): void {
    if (this.#progress.isStalled(now, this.#reservations.size > 0)) {
      this.#socket.destroy();
    }
  }
}

/** The tick of the event loop in which the latest large response is built. */
let lastTick: Promise<void> = Promise.resolve();

/**
 * Waits for a tick of its own if a response is large. Many that are built at once would hold up all
 * other requests.
 */
export function tickToBuild({ bytes }: Reservation): Promise<void> | undefined {
  if (bytes < ownTickBytes) {
    return undefined;
  }
  lastTick = lastTick.then(() => nextTurn());
  return lastTick;
}

/** The responses that count already. */
const counted = new WeakSet<object>();

/** Counts the response to a request until it is written. */
export function countResponse(
  budget: BlockingMemoryBudget,
  user: string,
  { raw, request }: FastifyReply,
  bytes: number,
): void {
  counted.add(raw);
  const reservation = budget.open(user);
  const unsent = UnsentResponses.of(budget, request.socket);
  unsent.add(reservation, bytes);
  raw.once('close', () => unsent.written(reservation));
}

/** The routes of the API's reference, which anyone may read. */
const referenceRoutes = /^\/(docs|openapi\.json)/;

/**
 * Whether a response is refused. Only a large response to a GET can be, because other calls have
 * had their effect.
 */
function isRefused(
  request: FastifyRequest,
  budget: BlockingMemoryBudget,
  user: string,
  bytes: number,
): boolean {
  if (request.method !== 'GET' || bytes <= unrefusedBytes) {
    return false;
  }
  // The reference must not take the reserve beyond the share, or its readers could keep Prometheus
  // from /metrics.
  const isReference = referenceRoutes.test(request.routeOptions.url ?? '');
  return isReference ? !budget.admits(user, bytes) : budget.isOverdrawn(user);
}

/** Counts every response until it is written. */
export function limitResponses(
  app: FastifyInstance,
  budget: BlockingMemoryBudget,
  payerOf: PayerOf,
): void {
  app.addHook('onSend', (request, reply, given: string | Buffer | undefined, done) => {
    const payload =
      typeof given === 'string' && given.length > textLengthMax ? Buffer.from(given) : given;
    const bytes = payload?.length ?? 0;
    if (bytes === 0 || counted.has(reply.raw)) {
      return done(null, payload);
    }
    const user = payerOf(request);
    if (isRefused(request, budget, user, bytes)) {
      throw budget.refuse(user, 1, 'too_many_requests');
    }
    countResponse(budget, user, reply, bytes);
    done(null, payload);
  });
}
