import { decodeUtf8 } from '../../../proto/bytes.ts';
import type { Cluster } from '../../../proto/http/cluster.ts';
import { takesProcessHeader } from '../../../proto/http/paths.ts';
import type { Problem } from '../../../proto/http/shared.ts';
import { printRejection, printThrow } from '../callbacks.ts';
import { ChasquiError, closedError, errorOfProblem, isProblem } from '../chasqui-error.ts';
import { warnOnce } from '../known-options.ts';
import { type Backoff, backoffMs, duringFailover } from './backoff.ts';
import { type Answer, callFields, type RestCall } from './call.ts';
import { awaitProbes, needsProbes } from './choose-node.ts';
import { exchangeOnSocket } from './exchange-on-socket.ts';
import { exchangePoll } from './exchange-poll.ts';
import { foreignFailure } from './foreign-answer.ts';
import {
  ExchangeError,
  exchange,
  type HttpAnswer,
  type HttpRequest,
  userAgent,
} from './http-exchange.ts';
import { Leaders } from './leaders.ts';
import type { MessageAnswer, MessageCall, SocketTry } from './message-call.ts';
import type { Node } from './node.ts';
import { type KnownNodes, type LearnedNodes, NodeList } from './node-list.ts';
import { type Failure, isExpiryInDoubt, lostRule, retryRules } from './retry-rules.ts';
import { sleep } from './timers.ts';

export type { Answer, CallOptions, RestCall } from './call.ts';

/** A failed request, passed to `onRetry` before it is retried. */
export interface Retry {
  /** The URL of the node that the request went to. */
  readonly node: string;
  /** The error of the failed request. */
  readonly error: ChasquiError;
  /** How many requests of this call have failed so far, from 1. */
  readonly failures: number;
  /** The retry delay, in ms. */
  readonly delayMs: number;
}

export interface TransportOptions {
  readonly timeoutMs: number;
  readonly backoff: Backoff;
  readonly onRetry?: ((retry: Retry) => void) | undefined;
}

/** Observes successes and failures of nodes. */
export interface NodeWatcher {
  answered(): void;
  /** Called when the cluster's members or leaders may have changed, as when a node fails. */
  lost(): void;
}

export interface CarriedCall extends RestCall {
  /** The call's form for a socket. Only sends, receives and settles have one. */
  readonly onSocket?: MessageCall | undefined;
}

/** The first try of a call that the socket did not complete. */
export interface FirstTry {
  readonly node: Node;
  readonly token: string;
  readonly begun: number;
  /** The node's refusal, or the reason why no answer came. Undefined if no socket took the call. */
  readonly outcome: HttpAnswer | ExchangeError | undefined;
}

/** The retry state of one call. */
interface RetryState {
  readonly deadline: number;
  /**
   * The nodes that this call's next retry avoids: those tried since the last backoff pause, and the
   * last one before it.
   */
  readonly tried: Set<Node>;
  pauses: number;
  /** Whether a call that allows only one retry after a lost response has used it. */
  isRepeated: boolean;
  /** Whether the caller can renew the call's token. */
  readonly canRenew: boolean;
}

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
const quietMs = { call: 1_000, poll: 2_000 } as const;
/** A request that times out marks its node as failed only if it waited at least this long. */
const conclusiveMs = 1_000;
const noNodes: ReadonlySet<Node> = new Set();

/**
 * Sends calls to the nodes round robin, with failover. It retries only where that cannot repeat an
 * effect.
 */
export class Transport {
  /** Whether a node has said that its cluster takes the field `process` in a receive. */
  takesProcess = false;
  /** Whether any REST call of this client has succeeded. */
  wasServed = false;
  readonly #nodes: NodeList;
  readonly #leaders = new Leaders();
  readonly #options: TransportOptions;
  #watcher: NodeWatcher | undefined;
  #closed = false;
  /**
   * Whether a node has answered this client. Until then, another server's answer suggests a wrong
   * address.
   */
  #hasMetNode = false;

  constructor(known: KnownNodes, options: TransportOptions) {
    this.#nodes = new NodeList(known, () => this.#watcher?.lost());
    this.#options = options;
  }

  /** The address of a node that is believed to be up. */
  get answering(): string {
    return this.#nodes.answering;
  }

  /** Whether the last call to each node failed. */
  get isUnreachable(): boolean {
    return this.#nodes.areAllDown;
  }

  get urls(): readonly string[] {
    return this.#nodes.urls;
  }

  get learned(): LearnedNodes {
    return this.#nodes.learned;
  }

  watch(watcher: NodeWatcher): void {
    this.#watcher = watcher;
  }

  /**
   * Takes in the nodes and leaders that the node at `reporter` reported. Returns whether it
   * believes the leaders.
   */
  learn(report: Cluster, reporter: string): boolean {
    const isBelieved = !this.#closed && this.#nodes.learn(report, reporter);
    if (isBelieved) {
      this.#leaders.learn(report);
    }
    return isBelieved;
  }

  /**
   * Records that the node at `url` refused what another node may serve. The next calls prefer other
   * nodes.
   */
  refusedBy(url: string): void {
    this.#nodes.at(url)?.health.refused();
    this.#watcher?.lost();
  }

  /**
   * Makes the first try of a call on the socket. If that brings no result, `carryOn` goes on with
   * the call.
   */
  tryOnSocket(
    call: MessageCall,
    token: string,
    carryOn: (call: MessageCall, first?: FirstTry) => Promise<MessageAnswer>,
  ): Promise<MessageAnswer> {
    if (this.#closed || call.signal?.aborted || needsProbes(this.#nodes.all, noNodes)) {
      return carryOn(call);
    }

    return new Promise((resolve) => {
      const node = this.#nodes.next(noNodes, this.#leaders.nameOf(call.place));
      const begun = performance.now();
      const goOn = (outcome?: FirstTry['outcome']) =>
        resolve(carryOn(call, { node, token, begun, outcome }));

      const attempt: SocketTry = {
        call,
        token,
        begun,
        timeoutMs: tryTimeoutMs(call, this.#timeoutMs(call)),
        onSilence: this.#onSilence(node, call),
        onFailure: goOn,
        onResult: (body, requestId) => {
          resolve({ body, requestId, repeated: false, node: node.url });
          this.#answered(node);
        },
      };
      const isOnSocket = node.pool.callOnSocket?.(attempt);
      if (!isOnSocket) {
        goOn();
      }
    });
  }

  /**
   * Makes a REST call, with retries and failover to other nodes until its timeout. The outcome of
   * `first` counts as that of its first try. With `canRenew`, a token that may have expired is not
   * tried again.
   * @throws ChasquiError, or the reason of `signal`.
   */
  async call(
    call: CarriedCall,
    token?: string,
    first?: FirstTry,
    canRenew = false,
  ): Promise<Answer> {
    warnOfUnknownOptions(call);

    const retry: RetryState = {
      deadline: (first?.begun ?? performance.now()) + this.#timeoutMs(call),
      tried: new Set(),
      pauses: 0,
      isRepeated: false,
      canRenew,
    };
    let repeated = false;
    let before: ChasquiError | undefined;

    for (let failures = 1; ; failures++) {
      if (needsProbes(this.#nodes.all, retry.tried)) {
        await awaitProbes(this.#nodes.all, retry.deadline - performance.now(), call.signal);
      }

      const given = failures === 1 ? first : undefined;
      const node = this.#nodeFor(call, retry, given);
      const begun = given?.begun ?? performance.now();
      const outcome = await this.#try(node, call, token, retry.deadline, given);
      if (!('error' in outcome)) {
        const { status, body, bytes, sentAt, requestId } = outcome;
        return { status, body, bytes, sentAt, requestId, repeated, node: node.url };
      }

      call.signal?.throwIfAborted();
      const { error, rule } = outcome;
      repeated ||= rule?.done === 'maybe';
      const delayMs = this.#delayMs(node, outcome, call, retry);
      if (delayMs === undefined || earliestAnswer(error, begun) + delayMs >= retry.deadline) {
        throw this.#finalError(call, error, before, repeated);
      }

      before = error;
      call.onRetry?.(error);
      this.#announceRetry(call, { node: node.url, error, failures, delayMs }, repeated);
      if (delayMs > 0) {
        await sleep(delayMs, call.signal);
      }
    }
  }

  /**
   * Sends one GET to every known node, without retries, and returns the results by node URL. A node
   * that fails is left out.
   */
  async askEach(call: RestCall, token: string | undefined): Promise<Map<string, unknown>> {
    const deadline = performance.now() + this.#timeoutMs(call);
    const ask = async (node: Node) => {
      if (token !== undefined) {
        await node.admit(call, deadline - performance.now());
      }
      const answer = await exchange(node.pool, {
        method: 'GET',
        path: node.address.prefix + call.path,
        headers: headersOf(call, token),
        body: null,
        timeoutMs: deadline - performance.now(),
        signal: call.signal,
      });
      const body = parse(decodeUtf8(answer.body));
      return isSuccess(answer.status, body, call) ? [[node.url, body] as const] : [];
    };
    const asked = this.#nodes.byMember.map((addresses) => Promise.any(addresses.map(ask)));

    const outcomes = await Promise.allSettled(asked);
    this.#throwIfEnded(call);
    return new Map(
      outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : [])),
    );
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#nodes.close();
  }

  /**
   * Calls the program's `onRetry`, which may throw to give up a call that the program made.
   * @throws the program's error, or `outcome_unknown` if the call is a write that lost an answer
   * (`repeated`).
   */
  #announceRetry(call: RestCall, retry: Retry, repeated: boolean): void {
    try {
      printRejection('onRetry', this.#options.onRetry?.(retry));
    } catch (thrown) {
      if (call.isOfWorker) {
        printThrow('onRetry', thrown);
      } else if (repeated && call.method !== 'GET') {
        throw lostAnswer(retry.error, thrown);
      } else {
        throw thrown;
      }
    }
  }

  /** Picks the node of a try. Throws if the try has not begun, and the call has ended. */
  #nodeFor(call: RestCall, { tried }: RetryState, given: FirstTry | undefined): Node {
    if (given?.outcome === undefined) {
      this.#throwIfEnded(call);
    }
    const leader = this.#leaders.nameOf(call.place);
    return given?.node ?? this.#nodes.next(tried, leader, call.hasPassword);
  }

  #throwIfEnded({ signal }: RestCall): void {
    signal?.throwIfAborted();
    if (this.#closed) {
      throw closedError();
    }
  }

  #timeoutMs({ timeoutMs, waitMs = 0 }: RestCall | MessageCall): number {
    return timeoutMs ?? this.#options.timeoutMs + waitMs;
  }

  /**
   * The delay before the next try: 0 if another node may do better, otherwise a growing pause.
   * `undefined` means no retry.
   */
  #delayMs(
    node: Node,
    { error, rule }: Failure,
    call: RestCall,
    retry: RetryState,
  ): number | undefined {
    retry.tried.add(node);
    if (rule === undefined || this.#closed) {
      return undefined;
    }
    if (retry.canRenew && isExpiryInDoubt(error)) {
      return undefined;
    }
    if (rule.done === 'maybe' && !this.#mayRepeat(call, retry)) {
      return undefined;
    }

    const oneByOne = rule.again === 'elsewhere' || rule.again === 'others';
    if (oneByOne && this.#nodes.hasOther(retry.tried, call.hasPassword)) {
      return 0;
    }
    const needsRetryAfter = rule.again === 'others' || rule.again === 'retryAfter';
    if (needsRetryAfter && error.retryAfterMs === undefined) {
      return undefined;
    }

    const pauseMs = this.#beginPause(node, rule.again === 'elsewhere', retry);
    // One node's Retry-After applies to that node only. Other nodes may be back sooner.
    const ignoresRetryAfter = oneByOne && this.#nodes.count > 1;
    return ignoresRetryAfter ? pauseMs : Math.max(pauseMs, error.retryAfterMs ?? 0);
  }

  /** Counts a pause, after which every node but `node` may be tried. Returns its length in ms. */
  #beginPause(node: Node, mayGoElsewhere: boolean, retry: RetryState): number {
    retry.tried.clear();
    retry.tried.add(node);
    retry.pauses += 1;

    const { backoff } = this.#options;
    const isFailover = mayGoElsewhere && !this.#nodes.areAllDown;
    return backoffMs(isFailover ? duringFailover(backoff) : backoff, retry.pauses);
  }

  #mayRepeat({ repeatable }: RestCall, retry: RetryState): boolean {
    if (repeatable !== 'once') {
      return repeatable;
    }

    const isFirst = !retry.isRepeated;
    retry.isRepeated = true;
    return isFirst && this.#nodes.hasOther(retry.tried);
  }

  async #try(
    node: Node,
    call: CarriedCall,
    token: string | undefined,
    deadline: number,
    given: FirstTry | undefined,
  ): Promise<Omit<Answer, 'repeated' | 'node'> | Failure> {
    const begun = given?.begun ?? performance.now();
    const timeoutMs = tryTimeoutMs(call, deadline - begun);
    if (given?.outcome instanceof ExchangeError) {
      return this.#lost(node, given.outcome, begun, timeoutMs);
    }

    try {
      if (given?.outcome !== undefined) {
        return this.#classify(node, call, given.outcome, 0);
      }

      if (!node.takesToken || call.hasPassword) {
        await node.admit(call, timeoutMs);
      }

      const answer =
        (await this.#onSocket(node, call, token, deadline)) ??
        (await this.#overRest(node, call, token, deadline));
      if (!('result' in answer)) {
        return this.#classify(node, call, answer, performance.now() - begun);
      }

      this.#answered(node);
      const { result: body, requestId } = answer;
      return { status: 200, body, bytes: new Uint8Array(), sentAt: undefined, requestId };
    } catch (error) {
      return this.#lost(node, error, begun, timeoutMs);
    }
  }

  #onSocket(
    node: Node,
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

  async #overRest(node: Node, call: RestCall, token: string | undefined, deadline: number) {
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
    const answer = await (call.leases && call.signal
      ? exchangePoll(node, request)
      : exchange(node.pool, request));

    node.noteAnswer(answer);
    node.pool.noteAnswer?.(answer);
    this.takesProcess ||= answer.header(takesProcessHeader.name) === takesProcessHeader.value;
    return answer;
  }

  /**
   * Returns the hook that tells a waiting request that its node is frozen. Undefined if failover is
   * impossible: there is no other node, or the call cannot be retried.
   */
  #onSilence(
    { health }: Node,
    { repeatable, waitMs = 0 }: RestCall | MessageCall,
  ): HttpRequest['onSilence'] {
    if (this.#nodes.count === 1 || repeatable === false) {
      return undefined;
    }
    const isPoll = waitMs > 0;
    return (callback) => health.watch(isPoll ? quietMs.poll : quietMs.call, callback);
  }

  #classify(node: Node, call: RestCall, answer: HttpAnswer, tookMs: number) {
    const { status, body: bytes } = answer;
    const body = parse(decodeUtf8(bytes));
    const sentAt = answer.header('date');
    const requestId = answer.header('x-request-id');

    const isResult = isSuccess(status, body, call);
    this.#hasMetNode ||= isResult || isProblem(body);
    if (isResult) {
      this.wasServed = true;
      this.#answered(node);
      return { status, body, bytes, sentAt, requestId };
    }
    if (isCutPoll(answer, body, call, tookMs)) {
      return { status, body: undefined, bytes, sentAt, requestId };
    }

    const about = `${call.method} ${call.path}`;
    const { error, rule } = isProblem(body)
      ? refusalOf(status, body, about)
      : foreignFailure(answer, about, this.#hasMetNode);

    if (rule?.again === 'elsewhere' && isProblem(body)) {
      this.refusedBy(node.url);
    }
    if (rule?.avoidsNode) {
      this.#failed(node, error);
    } else {
      this.#answered(node);
    }
    return { error, rule };
  }

  #lost(node: Node, cause: unknown, begun: number, timeoutMs: number): Failure {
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
    return { error, rule: lostRule(lost.wasSent) };
  }

  #answered(node: Node): void {
    node.health.answered();
    this.#watcher?.answered();
  }

  #failed(node: Node, { retryAfterMs, message }: ChasquiError, why = message): void {
    node.health.failed(why, retryAfterMs);
    this.#watcher?.lost();
  }

  /**
   * Chooses the error to throw when a call's retries end, from its `last` error and the one
   * `before`. A write that lost a response (`repeated`) gives `outcome_unknown`.
   */
  #finalError(
    call: RestCall,
    last: ChasquiError,
    before: ChasquiError | undefined,
    repeated: boolean,
  ): ChasquiError {
    // If the deadline cut off the last try, the error before it is more informative.
    const error = last.code === 'timed_out' && before !== undefined ? before : last;
    const options = { cause: error, requestId: error.requestId };

    if (repeated && call.method !== 'GET') {
      return error.code === 'outcome_unknown' ? error : lostAnswer(error, error);
    }
    if (error.code === 'outcome_unknown') {
      return new ChasquiError('unreachable', { ...options, detail: error.message });
    }

    const isLost = error.code === 'unreachable' && error.cause instanceof ExchangeError;
    return isLost
      ? new ChasquiError('unreachable', {
          ...options,
          detail: this.#nodes.troubles(call.hasPassword),
        })
      : error;
  }
}

/**
 * The error of a write that is given up after an answer was lost. `last` is the error of its last
 * try.
 */
function lostAnswer(last: ChasquiError, cause: unknown): ChasquiError {
  const detail = `The answer was lost, so it may have taken effect (${last.message})`;
  return new ChasquiError('outcome_unknown', { cause, requestId: last.requestId, detail });
}

/**
 * The earliest time at which an immediate retry would have its answer. An overloaded node may take
 * as long again, and a retry that is cut short would turn its refusal into an unknown outcome.
 */
function earliestAnswer({ code }: ChasquiError, lastBegun: number): number {
  const now = performance.now();
  return code === 'too_many_requests' ? now + (now - lastBegun) : now;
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

/** Whether undici refused a header or a path, for example a token with a line break. */
function isRefusedByUndici(cause: unknown): boolean {
  return (cause as { readonly code?: unknown } | undefined)?.code === 'UND_ERR_INVALID_ARG';
}

/**
 * Whether a response is a node's result: a 2xx with JSON or no body, or a body that the call
 * accepts with any status.
 */
function isSuccess(status: number, body: unknown, call: RestCall): boolean {
  // A 2xx response with other text comes from another server.
  const fits =
    call.resultField === undefined ? typeof body !== 'string' : call.resultField in Object(body);
  const isOk = status >= 200 && status < 300;
  return (isOk && fits) || call.isAnswer?.(body) === true;
}

/** Whether a proxy ended a long-poll with status 504 before its wait was over. */
function isCutPoll(
  { status }: HttpAnswer,
  body: unknown,
  { waitMs = 0 }: RestCall,
  tookMs: number,
): boolean {
  // Polling again is safe: no message had arrived, and the node sees the connection close.
  return status === 504 && !isProblem(body) && tookMs < waitMs;
}

function refusalOf(status: number, problem: Problem, about: string): Failure {
  const error = errorOfProblem(status, problem, about);
  return { error, rule: retryRules[error.code] };
}

/**
 * Parses a response body that starts as a JSON object or array. Returns other text unchanged, and
 * undefined for none.
 * @throws SyntaxError for truncated JSON, which then counts as a lost response.
 */
function parse(text: string): unknown {
  if (text === '') {
    return undefined;
  }
  const first = text[0];
  return first === '{' || first === '[' ? JSON.parse(text) : text;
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

/** Warns about a program's options that have reached a REST call, because no method knows them. */
function warnOfUnknownOptions(call: RestCall): void {
  for (const name in call) {
    if (Object.hasOwn(callFields, name) || call[name as 'path'] === undefined) {
      continue;
    }

    const what = /^\d+$/.test(name)
      ? 'a text or a list in place of its options'
      : `the option ${JSON.stringify(name)}`;
    const advice =
      'Write { signal, timeoutMs, requestId } as the last argument, and everything else before it.';
    warnOnce(`${call.method} ${call.path} ignores ${what}. ${advice}`);
  }
}
