// The retry loop of a call. `attempt-runner.ts` makes each attempt, and `read-response.ts` reads
// it.
//
// How the waits fit together. A program sets `timeoutMs` and `backoff`. The other times are
// constants beside the code that uses them, and each belongs to one of these steps:
//
//     call      30 s   `timeoutMs`: all attempts, and the retry delays between them
//     attempt   10 s   one request to one node, so a call has time for three nodes
//     connect    3 s   an unreachable node costs only a part of an attempt
//                      (`adaptive-timeout-connectors.ts`)
//     silence 1.75 s   0.5 s without a response, then 1.25 s for a probe (`node-health.ts`)
//     sweep   250 ms   a faster send or socket call never needs a timer of its own
//
// Each step must stay well below the one above it, or that one would end first. A long poll adds
// its wait to the call and the attempt. A call that cannot be repeated spends all its time on one
// attempt.
//
// One second separates a fast node from a suspect one. After it, new calls prefer other nodes, a
// timeout counts against the node and its socket, and sends to other partitions leave a stalled
// lane (`send-lane-router.ts`). A node that responds to its probe is only slow, and keeps the call.
// A frozen node is left at about the time when the cluster has replaced it as a leader. A slow call
// has the other nodes probed too, because it may have been forwarded to a frozen one.
//
// A dead node must be left quickly. The call goes to the next node at once, and waits only when it
// has tried all: from 50 ms to 5 s, or to 2 s during an election (`backoff.ts`). Other calls avoid
// the node for 0.5 to 10 s, or for 5 s if it only refused. An outage is reported after 2 s, because
// a retry hides a shorter one.
//
// A new leader waits only 2 s for the leases of running jobs. So during an outage, a settlement
// waits at most 500 ms for its retry. A heartbeat never waits, because the next one follows within
// 500 ms (`lease-heartbeat.ts`).
//
// An overloaded node needs the opposite, because each new connection starts at the end of its line.
// So a new client's retry may take 30 s. A slow TLS handshake, a socket's upgrade and a silent
// socket each get 60 s, which outlasts the call and serves the next one. Meanwhile a lane sends
// less (`lane-throttle.ts`).
//
// The remaining times are independent of these. They renew a token before it expires, refresh the
// list of nodes, and end polls and sockets that are no longer needed.
import type { Cluster } from '../../../proto/http/cluster.ts';
import { ChasquiError, closedError } from '../chasqui-error.ts';
import { awaitProbes, needsProbes } from '../nodes/choose-node.ts';
import { KnownLeaders } from '../nodes/known-leaders.ts';
import { type KnownNodes, type LearnedNodes, NodeList } from '../nodes/node-list.ts';
import type { RemoteNode } from '../nodes/remote-node.ts';
import { printCallbackError, printRejection } from '../safe-callbacks.ts';
import {
  AttemptRunner,
  type CarriedCall,
  type ContinueCall,
  type FirstTry,
  getOnce,
  type NodeWatcher,
} from './attempt-runner.ts';
import { type Backoff, backoffMs, duringFailover } from './backoff.ts';
import { ExchangeError } from './http-exchange.ts';
import type { MessageCall, MessageResponse } from './message-call-types.ts';
import { isSuccess, parseBody } from './read-response.ts';
import type { CallResponse, RestCall } from './rest-call-types.ts';
import { type AttemptFailure, isExpiryInDoubt, type RetryRule } from './retry-rules.ts';
import { sleep } from './timers.ts';

export type { CallOptions, CallResponse, RestCall } from './rest-call-types.ts';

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

/** The retry state of one call. */
interface RetryState {
  readonly deadline: number;
  /**
   * The nodes that this call's next retry avoids: those tried since the last backoff, and the
   * last one before it.
   */
  readonly tried: Set<RemoteNode>;
  backoffs: number;
  /** Whether a call that allows only one retry after a lost response has used it. */
  isRepeated: boolean;
  /** Whether the caller can renew the call's token. */
  readonly canRenew: boolean;
}

const noNodes: ReadonlySet<RemoteNode> = new Set();

/** Whether another node may serve a call that has failed under this rule. */
const allowsFailover = ({ again }: RetryRule) => again === 'elsewhere' || again === 'others';

/**
 * Sends calls to the nodes round robin, with failover. It retries only where that cannot repeat an
 * effect.
 */
export class Transport {
  readonly #nodes: NodeList;
  readonly #leaders = new KnownLeaders();
  readonly #options: TransportOptions;
  readonly #attempts: AttemptRunner;
  #closed = false;

  constructor(known: KnownNodes, options: TransportOptions) {
    this.#nodes = new NodeList(known, () => this.#attempts.watcher?.lost());
    this.#attempts = new AttemptRunner(this.#nodes);
    this.#options = options;
  }

  /** Whether any REST call of this client has succeeded. */
  get wasServed(): boolean {
    return this.#attempts.wasServed;
  }

  /** The address of a node that is believed to be up. */
  get respondingNode(): string {
    return this.#nodes.respondingNode;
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
    this.#attempts.watcher = watcher;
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
    this.#attempts.refusedBy(url);
  }

  /**
   * Makes the first try of a call on the socket. If that brings no result, `continueCall` goes on
   * with the call.
   */
  tryOnSocket(
    call: MessageCall,
    token: string,
    continueCall: ContinueCall,
  ): Promise<MessageResponse> {
    if (this.#closed || call.signal?.aborted || needsProbes(this.#nodes.all, noNodes)) {
      return continueCall(call);
    }

    const node = this.#nodes.next(noNodes, this.#leaders.nameOf(call.place));
    return this.#attempts.firstOnSocket(node, call, token, this.#timeoutMs(call), continueCall);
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
  ): Promise<CallResponse> {
    const retry: RetryState = {
      deadline: (first?.begun ?? performance.now()) + this.#timeoutMs(call),
      tried: new Set(),
      backoffs: 0,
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
      const outcome = await this.#attempts.make(node, call, token, retry.deadline, given);
      if (!('error' in outcome)) {
        const { status, body, bytes, sentAt, requestId } = outcome;
        return { status, body, bytes, sentAt, requestId, repeated, node: node.url };
      }

      call.signal?.throwIfAborted();
      const { error, rule } = outcome;
      repeated ||= rule?.done === 'maybe';
      const delayMs = this.#delayMs(node, outcome, call, retry);
      if (delayMs === undefined || earliestResponseAt(error, begun) + delayMs >= retry.deadline) {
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
    const ask = async (node: RemoteNode) => {
      const response = await getOnce(node, call, token, deadline);
      const body = parseBody(response);
      return isSuccess(response.status, body, call) ? [[node.url, body] as const] : [];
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
   * @throws the program's error, or `outcome_unknown` if the call is a write that lost a response
   * (`repeated`).
   */
  #announceRetry(call: RestCall, retry: Retry, repeated: boolean): void {
    try {
      printRejection('onRetry', this.#options.onRetry?.(retry));
    } catch (thrown) {
      if (call.isOfWorker) {
        printCallbackError('onRetry', thrown);
      } else if (repeated && call.method !== 'GET') {
        throw lostResponseError(retry.error, thrown);
      } else {
        throw thrown;
      }
    }
  }

  /** Picks the node of a try. Throws if the try has not begun, and the call has ended. */
  #nodeFor(call: RestCall, { tried }: RetryState, given: FirstTry | undefined): RemoteNode {
    if (given?.outcome === undefined) {
      this.#throwIfEnded(call);
    }
    const leader = this.#leaders.nameOf(call.place);
    return given?.node ?? this.#nodes.next(tried, leader);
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
   * The delay before the next try: 0 if another node may do better, otherwise a growing backoff.
   * `undefined` means no retry.
   */
  #delayMs(
    node: RemoteNode,
    { error, rule }: AttemptFailure,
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

    if (allowsFailover(rule) && this.#nodes.hasOther(retry.tried)) {
      return 0;
    }
    const needsRetryAfter = rule.again === 'others' || rule.again === 'retryAfter';
    if (call.isPeriodic || (needsRetryAfter && error.retryAfterMs === undefined)) {
      return undefined;
    }

    const retryDelayMs = this.#beginBackoff(node, rule.again === 'elsewhere', retry);
    return allowsFailover(rule)
      ? this.#outageDelayMs(retryDelayMs, error, call)
      : Math.max(retryDelayMs, error.retryAfterMs ?? 0);
  }

  /** The delay after every node has failed the call. */
  #outageDelayMs(retryDelayMs: number, error: ChasquiError, call: RestCall): number {
    // One node's Retry-After applies to that node only. Other nodes may be back sooner.
    const askedMs = this.#nodes.count > 1 ? 0 : (error.retryAfterMs ?? 0);
    return Math.min(Math.max(retryDelayMs, askedMs), call.outageDelayMsMax ?? Infinity);
  }

  /** Counts a backoff, after which every node but `node` may be tried. Returns its length in ms. */
  #beginBackoff(node: RemoteNode, mayGoElsewhere: boolean, retry: RetryState): number {
    retry.tried.clear();
    retry.tried.add(node);
    retry.backoffs += 1;

    const { backoff } = this.#options;
    const isFailover = mayGoElsewhere && !this.#nodes.areAllDown;
    return backoffMs(isFailover ? duringFailover(backoff) : backoff, retry.backoffs);
  }

  #mayRepeat({ repeatable }: RestCall, retry: RetryState): boolean {
    if (repeatable !== 'once') {
      return repeatable;
    }

    const isFirst = !retry.isRepeated;
    retry.isRepeated = true;
    return isFirst && this.#nodes.hasOther(retry.tried);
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
      return error.code === 'outcome_unknown' ? error : lostResponseError(error, error);
    }
    if (error.code === 'outcome_unknown') {
      return new ChasquiError('unreachable', { ...options, detail: error.message });
    }

    const isLost = error.code === 'unreachable' && error.cause instanceof ExchangeError;
    return isLost
      ? new ChasquiError('unreachable', {
          ...options,
          detail: this.#nodes.troubles(),
        })
      : error;
  }
}

/**
 * The error of a write that is given up after a response was lost. `last` is the error of its last
 * try.
 */
function lostResponseError(last: ChasquiError, cause: unknown): ChasquiError {
  const detail = `The answer was lost, so it may have taken effect (${last.message})`;
  return new ChasquiError('outcome_unknown', { cause, requestId: last.requestId, detail });
}

/**
 * The earliest time at which an immediate retry would have its response. An overloaded node may
 * take as long again, and a retry that is cut short would turn its refusal into an unknown outcome.
 */
function earliestResponseAt({ code }: ChasquiError, lastBegun: number): number {
  const now = performance.now();
  return code === 'too_many_requests' ? now + (now - lastBegun) : now;
}
