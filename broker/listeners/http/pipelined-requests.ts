// A client may write many requests to a connection without reading a response. Node starts them all
// at once, and keeps each response until the earlier ones are written. So 64 KiB of requests could
// become hundreds of megabytes.
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { BudgetReservation, MemoryBudget } from '../../core/memory/memory-budget.ts';
import type { NodeMemory } from '../../runtime/node-memory.ts';

/** The heap that a waiting request takes beside its headers and body, roughly. */
const requestBytes = 4_000;
/** The most that Node reads of a body before the request's handler asks for it. */
const unreadBodyBytesMax = 128 * 1024;
/** The node stops reading from a connection while so many of its requests wait. */
const queuedMax = 64;

/** The user in whose share a request counts, or '' for a caller who is not known yet. */
export type PayerOf = (request: FastifyRequest) => string;

/** A socket of Node's HTTP server. `_httpMessage` is the response that is being written. */
type HttpSocket = Socket & { readonly _httpMessage?: { readonly payer?: () => string } | null };

/**
 * The requests of one connection that wait for the responses to earlier ones. They count in the
 * budget `uploads`.
 */
class Pipeline {
  /** The number of requests that have not started, because they wait for earlier ones. */
  unstarted = 0;
  readonly #socket: HttpSocket;
  readonly #budget: MemoryBudget;
  #holding: BudgetReservation | undefined;
  #queued = 0;
  #bytes = 0;
  #countedBytes = 0;
  #isCountDue = false;

  constructor(socket: HttpSocket, budget: MemoryBudget) {
    this.#socket = socket;
    this.#budget = budget;
    // Node resumes the socket whenever it has finished a request.
    socket.on('resume', () => this.#pauseIfFull());
    socket.once('close', () => this.#holding?.[Symbol.dispose]());
  }

  /** Counts a request until its response gets the socket. */
  add(response: ServerResponse): void {
    const bytes = memoryOf(response.req);
    this.#change(1, bytes);
    this.#pauseIfFull();
    response.once('socket', () => {
      this.#change(-1, -bytes);
      if (this.#queued === queuedMax - 1) {
        this.#socket.resume();
      }
    });
  }

  #pauseIfFull(): void {
    if (this.#queued >= queuedMax) {
      this.#socket.pause();
    }
  }

  #change(requests: number, bytes: number): void {
    this.#queued += requests;
    this.#bytes += bytes;
    if (this.#isCountDue) {
      return;
    }
    this.#isCountDue = true;
    // By then Node has parsed the whole chunk of input, and the token of its first request is
    // checked.
    queueMicrotask(() => this.#count());
  }

  #count(): void {
    const socket = this.#socket;
    this.#isCountDue = false;
    if (socket.destroyed) {
      return;
    }
    this.#holding ??= this.#budget.hold(socket._httpMessage?.payer?.() ?? '', 0);
    const more = this.#bytes - this.#countedBytes;
    // An ordinary client's next request may arrive just before Node has finished the previous one.
    if (more > 0 && this.#queued > 1 && !this.#holding.hasRoom(more)) {
      socket.destroy();
    } else {
      this.#holding.add(more);
    }
    this.#countedBytes = this.#bytes;
  }
}

function memoryOf({ rawHeaders, headers, url = '' }: IncomingMessage): number {
  const headBytes = url.length + sumOf(rawHeaders, ({ length }) => length);
  const bodyBytes = headers['transfer-encoding']
    ? unreadBodyBytesMax
    : Number(headers['content-length'] ?? 0);
  return requestBytes + headBytes + Math.min(bodyBytes, unreadBodyBytesMax);
}

/** Limits the pipelined requests of an HTTP server. */
export class PipelinedRequests {
  /**
   * The server's class of responses. Hooks would miss the requests that Node or Fastify refuse on
   * their own.
   */
  readonly ServerResponse;
  readonly #memory: Pick<NodeMemory, 'uploads' | 'answers'>;
  readonly #pipelines = new WeakMap<Socket, Pipeline>();

  constructor(
    memory: Pick<NodeMemory, 'uploads' | 'answers'>,
    BaseResponse: typeof ServerResponse,
  ) {
    this.#memory = memory;
    const pipelineOf = (socket: Socket) => this.#pipelineOf(socket);
    this.ServerResponse = class extends BaseResponse {
      payer: (() => string) | undefined;

      constructor(...given: [IncomingMessage]) {
        super(...given);
        const socket: HttpSocket = this.req.socket;
        if (socket._httpMessage) {
          pipelineOf(socket).add(this);
        }
      }
    };
  }

  /**
   * Makes a pipelined read wait for the earlier requests, so that a connection has one large
   * response at a time. Other requests start at once, because sends share their writes to the disk.
   * Call it before any other hook is added.
   */
  serializeReads(app: FastifyInstance, payerOf: PayerOf): void {
    app.addHook('onRequest', (request, { raw }, done) => {
      if (!(raw instanceof this.ServerResponse)) {
        return done();
      }
      raw.payer = () => payerOf(request);
      const socket: HttpSocket = request.socket;
      const pipeline = this.#pipelines.get(socket);
      if (pipeline === undefined) {
        return done();
      }
      const isRead = request.method === 'GET' || request.method === 'HEAD';
      const isShort = !this.#memory.answers.hasRoom(socket._httpMessage?.payer?.() ?? '');
      if (raw.socket !== null || !(isRead || isShort || pipeline.unstarted > 0)) {
        return done();
      }
      pipeline.unstarted += 1;
      const start = () => {
        pipeline.unstarted -= 1;
        done();
      };
      // Other connections get a tick of the event loop between two responses.
      raw.once('socket', () => setImmediate(start));
    });
  }

  #pipelineOf(socket: Socket): Pipeline {
    return this.#pipelines.getOrInsertComputed(
      socket,
      () => new Pipeline(socket, this.#memory.uploads),
    );
  }
}
