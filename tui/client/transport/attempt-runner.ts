import { ChasquiError } from '../chasqui-error.ts';
import type { NodeList } from '../nodes/node-list.ts';
import type { RemoteNode } from '../nodes/remote-node.ts';
import {
  ExchangeError,
  exchangeHttp,
  type HttpRequest,
  type HttpResponse,
  userAgent,
} from './http-exchange.ts';
import { exchangeLongPoll } from './long-poll-exchange.ts';
import type { MessageCall, MessageResponse, SocketTry } from './message-call-types.ts';
import { type AttemptResult, readResponse } from './read-response.ts';
import type { RestCall } from './rest-call-types.ts';
import { type AttemptFailure, lostResponseRule } from './retry-rules.ts';
import { exchangeOnSocket } from './socket-exchange.ts';

/** Observes successes and failures of nodes. */
export interface NodeWatcher {
  responded(): void;
  /** Called when the cluster's members or leaders may have changed, as when a node fails. */
  lost(): void;
}

export interface CarriedCall extends RestCall {
  /** The call's form for a socket. Only sends, receives and settles have one. */
  readonly onSocket?: MessageCall | undefined;
}

/** The first try of a call that the socket did not complete. */
export interface FirstTry {
  readonly node: RemoteNode;
  readonly token: string;
  readonly begun: number;
  /**
   * The node's refusal, or the reason why no response came. Undefined if no socket took the call.
   */
  readonly outcome: HttpResponse | ExchangeError | undefined;
}

/** Continues a call that got no result on the socket. */
export type ContinueCall = (call: MessageCall, first?: FirstTry) => Promise<MessageResponse>;

/** Timeout of one try of a call at one node. A long-poll's wait is added to it. */
const attemptTimeoutMs = 10_000;
/**
 * The same after a failure, for a client that no node has served yet. Each of its tries needs a new
 * connection, and loses its place in the line of an overloaded node.
 */
const newcomerTimeoutMs = 30_000;
/**
 * A node is probed after this long without a response, during a normal call and during a long-poll.
 */
const quietMs = { call: 500, poll: 1_750 } as const;
/** A request that times out marks its node as failed only if it waited at least this long. */
const conclusiveMs = 1_000;

/**
 * Makes single attempts of calls, on a socket or over REST. Each outcome updates the health of its
 * node. `Transport` chooses the node, and decides about a retry.
 */
export class AttemptRunner {
  watcher: NodeWatcher | undefined;
  wasServed = false;
  readonly #nodes: NodeList;
  /**
   * Whether a node has responded to this client. Until then, another server's response suggests a
   * wrong address.
   */
  #hasMetNode = false;

  constructor(nodes: NodeList) {
    this.#nodes = nodes;
  }

  refusedBy(url: string): void {
    this.#nodes.at(url)?.health.refused();
    this.watcher?.lost();
  }

  /** Makes a call's first attempt on an open socket. This is the hot path: it costs one promise. */
  firstOnSocket(
    node: RemoteNode,
    call: MessageCall,
    token: string,
    leftMs: number,
    continueCall: ContinueCall,
  ): Promise<MessageResponse> {
    return new Promise((resolve) => {
      const begun = performance.now();
      const goOn = (outcome?: FirstTry['outcome']) =>
        resolve(continueCall(call, { node, token, begun, outcome }));

      const attempt: SocketTry = {
        call,
        token,
        begun,
        timeoutMs: tryTimeoutMs(call, leftMs),
        onSilence: this.#onSilence(node, call),
        onFailure: goOn,
        onResult: (body, requestId) => {
          resolve({ body, requestId, repeated: false, node: node.url });
          this.#recordResponse(node);
        },
      };
      const isOnSocket = node.pool.callOnSocket?.(attempt);
      if (!isOnSocket) {
        goOn();
      }
    });
  }

  /** Makes one attempt, or finishes the `given` one that `firstOnSocket` has begun. */
  async make(
    node: RemoteNode,
    call: CarriedCall,
    token: string | undefined,
    deadline: number,
    given: FirstTry | undefined,
  ): Promise<AttemptResult | AttemptFailure> {
    const begun = given?.begun ?? performance.now();
    const timeoutMs = tryTimeoutMs(call, deadline - begun);
    if (given?.outcome instanceof ExchangeError) {
      return this.#lost(node, given.outcome, begun, timeoutMs);
    }

    try {
      if (given?.outcome !== undefined) {
        return this.#read(node, call, given.outcome, 0);
      }

      if (!node.takesToken) {
        await node.admit(call, timeoutMs);
      }

      const response =
        (await this.#onSocket(node, call, token, deadline)) ??
        (await this.#overRest(node, call, token, deadline));
      if (!('result' in response)) {
        return this.#read(node, call, response, performance.now() - begun);
      }

      this.#recordResponse(node);
      const { result: body, requestId } = response;
      return { status: 200, body, bytes: new Uint8Array(), sentAt: undefined, requestId };
    } catch (error) {
      return this.#lost(node, error, begun, timeoutMs);
    }
  }

  #onSocket(
    node: RemoteNode,
    { onSocket: call }: CarriedCall,
    token: string | undefined,
    deadline: number,
  ) {
    if (call === undefined || token === undefined) {
      return undefined;
    }

    const begun = performance.now();
    const timeoutMs = tryTimeoutMs(call, deadline - begun);
    const onSilence = this.#onSilence(node, call);
    return exchangeOnSocket(node.pool, { call, token, begun, timeoutMs, onSilence });
  }

  async #overRest(node: RemoteNode, call: RestCall, token: string | undefined, deadline: number) {
    const limitMs = !this.wasServed && node.health.isDown ? newcomerTimeoutMs : attemptTimeoutMs;
    const request = {
      method: call.method,
      path: node.address.prefix + call.path + queryText(call.query),
      headers: headersOf(call, token),
      body: call.body ?? null,
      isPoll: (call.waitMs ?? 0) > 0,
      timeoutMs: tryTimeoutMs(call, deadline - performance.now(), limitMs),
      deadline,
      signal: call.signal,
      onSent: call.onSent,
      onSilence: this.#onSilence(node, call),
    };
    const response = await (call.leases && call.signal
      ? exchangeLongPoll(node, request)
      : exchangeHttp(node.pool, request));

    node.recordResponse(response);
    node.pool.recordResponse?.(response);
    return response;
  }

  /**
   * Returns the hook that notifies a waiting request that its node is frozen. Undefined if failover
   * is impossible: there is no other node, or the call cannot be retried.
   */
  #onSilence(
    { health }: RemoteNode,
    { repeatable, waitMs = 0 }: RestCall | MessageCall,
  ): HttpRequest['onSilence'] {
    if (this.#nodes.count === 1 || repeatable === false) {
      return undefined;
    }
    return waitMs > 0
      ? (callback) => health.watch(quietMs.poll, callback)
      : (callback) => health.watch(quietMs.call, callback, this.#probeAll);
  }

  /**
   * Probes all nodes while a call is slow. Its node may have forwarded it to a frozen leader, and
   * the retry must not go there.
   */
  readonly #probeAll = (): void => {
    for (const node of this.#nodes.all) {
      if (node.isReachable && !node.isSpare) {
        void node.health.probeAsPrecaution(quietMs.call);
      }
    }
  };

  /** Reads a response, and records what it shows about the node. */
  #read(
    node: RemoteNode,
    call: RestCall,
    response: HttpResponse,
    tookMs: number,
  ): AttemptResult | AttemptFailure {
    const { kind, outcome } = readResponse(call, response, tookMs, this.#hasMetNode);
    this.#hasMetNode ||= kind === 'result' || kind === 'refusal';

    if (kind === 'cut poll') {
      return outcome;
    }
    if (kind === 'result') {
      this.wasServed = true;
      this.#recordResponse(node);
      return outcome;
    }

    if (kind === 'refusal' && outcome.rule?.again === 'elsewhere') {
      this.refusedBy(node.url);
    }
    if (outcome.rule?.avoidsNode) {
      this.#failed(node, outcome.error);
    } else {
      this.#recordResponse(node);
    }
    return outcome;
  }

  #lost(node: RemoteNode, cause: unknown, begun: number, timeoutMs: number): AttemptFailure {
    const lost =
      cause instanceof ExchangeError ? cause : new ExchangeError('failed', true, cause as Error);
    const options = { detail: `${node.route}: ${lost.message}`, cause };
    if (isRefusedByUndici(lost.cause)) {
      return { error: new ChasquiError('invalid_request', options), rule: undefined };
    }

    const code = lost.reason === 'timed out' && lost.wasSent ? 'timed_out' : 'unreachable';
    const error = new ChasquiError(code, options);

    const isConclusive =
      lost.reason === 'failed' ||
      lost.reason === 'does not answer' ||
      (lost.reason === 'timed out' && timeoutMs >= conclusiveMs);
    if (isConclusive) {
      this.#failed(node, error, lost.message);
    }
    // The other connections may be as dead as this one, and each would cost another timeout.
    if (isConclusive && lost.reason !== 'failed') {
      node.pool.renew?.(begun);
    }
    return { error, rule: lostResponseRule(lost.wasSent) };
  }

  #recordResponse(node: RemoteNode): void {
    node.health.responded();
    this.watcher?.responded();
  }

  #failed(node: RemoteNode, { retryAfterMs, message }: ChasquiError, why = message): void {
    node.health.failed(why, retryAfterMs);
    this.watcher?.lost();
  }
}

/** Sends one GET to a node. The outcome does not change the node's health. */
export async function getOnce(
  node: RemoteNode,
  call: RestCall,
  token: string | undefined,
  deadline: number,
): Promise<HttpResponse> {
  if (token !== undefined) {
    await node.admit(call, deadline - performance.now());
  }

  return exchangeHttp(node.pool, {
    method: 'GET',
    path: node.address.prefix + call.path,
    headers: headersOf(call, token),
    body: null,
    timeoutMs: deadline - performance.now(),
    signal: call.signal,
  });
}

/**
 * The timeout of one try of a call that has `leftMs` in all. A slow read and a call that cannot be
 * retried wait until their deadline.
 */
function tryTimeoutMs(
  { repeatable, waitMs = 0, isSlowRead }: Pick<RestCall, 'repeatable' | 'waitMs' | 'isSlowRead'>,
  leftMs: number,
  limitMs = attemptTimeoutMs,
): number {
  return repeatable === true && !isSlowRead ? Math.min(leftMs, limitMs + waitMs) : leftMs;
}

function headersOf(
  { body, headers, requestId }: RestCall,
  token: string | undefined,
): HttpRequest['headers'] {
  const all: Record<string, string> = { 'user-agent': userAgent };
  if (body !== undefined) {
    all['content-type'] = 'application/json';
  }
  if (requestId !== undefined) {
    all['x-request-id'] = requestId;
  }
  Object.assign(all, headers);
  if (token !== undefined) {
    all.authorization = `Bearer ${token}`;
  }
  return all;
}

function queryText(query: RestCall['query']): string {
  if (query === undefined) {
    return '';
  }

  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value === undefined) {
      continue;
    }
    for (const one of Array.isArray(value) ? value : [value]) {
      parameters.append(name, String(one));
    }
  }

  return parameters.size === 0 ? '' : `?${parameters}`;
}

/** Whether undici refused a header or a path, for example a token with a line break. */
function isRefusedByUndici(cause: unknown): boolean {
  return (cause as { readonly code?: unknown } | undefined)?.code === 'UND_ERR_INVALID_ARG';
}
