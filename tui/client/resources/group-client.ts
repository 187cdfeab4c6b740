import type { FinishedQuery } from '../../../proto/http/finished-messages.ts';
import type {
  BrowsedMessage,
  BrowsePage,
  BrowseQuery,
  RedriveResult,
  Settled,
  SettleRefused,
  SettleRequest,
  TakeBackResult,
} from '../../../proto/http/messages.ts';
import type {
  Consumer,
  PurgeRequest,
  PurgeResult,
  QueueOptionsPatch,
  WorkerInfo,
} from '../../../proto/http/queues.ts';
import type { Postponement } from '../../../proto/http/search-matches.ts';
import { limits } from '../../../proto/limits.ts';
import type { Reason } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import type { Incident } from '../../../proto/shared/diagnosis/incidents/incident-types.ts';
import type { ReceiveOptions } from '../receive/fetcher.ts';
import type { PayloadValidator } from '../receive/payload-schema.ts';
import { Prefetcher } from '../receive/prefetcher.ts';
import { ReceiveLoop } from '../receive/receive-loop.ts';
import { ReceivedMessage, requireIntegerInRange } from '../receive/received-message.ts';
import { type GroupIdentity, RecreatedGroupGuard } from '../receive/recreated-group-guard.ts';
import type { Settlers } from '../receive/settler.ts';
import type { Backoff } from '../transport/backoff.ts';
import { suggestsWrongAddress } from '../transport/proxy-response.ts';
import { RetryBudget } from '../transport/retry-budget.ts';
import { eitherSignal } from '../transport/timers.ts';
import type { CallOptions } from '../transport/transport.ts';
import {
  callOptions,
  knownOptions,
  type MethodUsage,
  refuseMisplacedOptions,
  refuseUnknownOptions,
} from '../unknown-option-checks.ts';
import { handlerOf, type NamedHandlers, notAFunctionError } from '../worker/named-handlers.ts';
import {
  type CheckedWorkOptions,
  checkWorkOptions,
  type WorkBatchOptions,
  type WorkOptions,
  workBatchUsage,
  workUsage,
} from '../worker/work-options.ts';
import { type BatchHandler, type Handler, Worker, type WorkerOptions } from '../worker/worker.ts';
import { startWorker, type WorkerHandle } from '../worker/worker-handle.ts';
import type { Groups, WhyOptions } from './groups.ts';
import { decodeFinishedPage, type FinishedJobs } from './job-result-encoding.ts';
import type {
  CountOptions,
  DeleteMatchesOptions,
  DeleteMatchesResult,
  Matches,
  PostponeOptions,
} from './message-search-actions.ts';
import {
  GroupMessages,
  type RetryOptions,
  type RetryResult,
  type SearchOptions,
  type TakeBackOptions,
} from './receive-settle-browse-calls.ts';
import { type RedriveOptions, type RedriveStep, redriveDeadLetters } from './redrive-at-rate.ts';

/** State that all consumers of one client share. */
export interface ConsumerContext {
  readonly backoff: Backoff;
  readonly timeoutMs: number;
  /** Fires when the client closes. */
  readonly closing: AbortSignal;
  /**
   * One function per running consumer, which resolves when it has stopped. Closing the client calls
   * them all.
   */
  readonly leaving: Set<() => Promise<void>>;
  /** Whether no node responds to the client. */
  readonly isUnreachable: () => boolean;
  /** Whether any call of the client has succeeded. */
  readonly wasServed: () => boolean;
}

/** Dependencies shared by all queue handles, or all subscription handles, of one client. */
export interface GroupDependencies<View> {
  readonly groups: Groups<View>;
  readonly settlers: Settlers;
  readonly receiving: ConsumerContext;
}

export interface LoopOptions extends ReceiveOptions {
  /**
   * The maximum number of messages to fetch at a time. Default 10. A consumer that settles slowly
   * gets one at a time.
   */
  readonly max?: number | undefined;
}

const loopUsage: MethodUsage<LoopOptions> = {
  call: 'receive(…)',
  takes: { signal: true, max: true, leaseMs: true, waitMs: true, consumer: true, retryForMs: true },
};

export interface BatchOptions extends CallOptions {
  /** The maximum number of messages to return. Default 1. */
  readonly max?: number | undefined;
  /** How long to wait for the first message, in ms. Default 0. */
  readonly waitMs?: number | undefined;
  /** The lease time (visibility timeout), in ms. Default: that of the queue or subscription. */
  readonly leaseMs?: number | undefined;
  /** The name shown in the list of consumers. Default: the user name. */
  readonly consumer?: string | undefined;
}

const batchUsage: MethodUsage<BatchOptions> = {
  call: 'receiveBatch(…)',
  takes: { max: true, waitMs: true, leaseMs: true, consumer: true, ...callOptions },
};

/** The fields of a `Queue` or `Subscription` that its handle reads. */
interface GroupFacts extends GroupIdentity {
  readonly counts: { readonly dead: number };
  readonly options: { readonly leaseMs: number; readonly maxAttempts: number };
}

/** The fields that a consumer needs to start. */
type ConsumedGroup = Omit<GroupFacts, 'counts'>;

/**
 * The methods that the handles of queues and subscriptions share. Call them on
 * `chasqui.queue(name)` or `chasqui.subscription(name)`. In type and parameter names, "group" means
 * a queue or a subscription.
 */
export class GroupClient<View extends GroupFacts, Payload = unknown> {
  /** The name of the queue or subscription. */
  readonly name: string;
  readonly #groups: Groups<View>;
  readonly #settlers: Settlers;
  readonly #receiving: ConsumerContext;
  readonly #check: PayloadValidator | undefined;

  constructor(
    name: string,
    { groups, settlers, receiving }: GroupDependencies<View>,
    check?: PayloadValidator,
  ) {
    this.name = name;
    this.#groups = groups;
    this.#settlers = settlers;
    this.#receiving = receiving;
    this.#check = check;
  }

  /**
   * Pulls messages until the loop is left. Delivery is at-least-once. Settle each with `ack`,
   * `nack`, `reject` or `release` before its lease ends. Leaving the loop releases unsettled and
   * prefetched messages without counting an attempt.
   * @throws ChasquiError on a permanent error: `queue_not_found`, `subscription_not_found`,
   * `invalid_token`, …
   */
  receive(given: LoopOptions = {}): ReceiveLoop<Payload> {
    const options = knownOptions(given, loopUsage);
    const { leaving, closing } = this.#receiving;
    const signal = eitherSignal(options.signal, closing);
    const leave = () => ReceiveLoop.drain(loop);
    const open = async () => {
      const max = requireIntegerInRange('max', options.max ?? 10, 1, limits.receiveMax);
      leaving.add(leave);
      const group = await this.#findUntil(signal, options);
      if (group === undefined) {
        return undefined;
      }
      const { leaseMs = group.options.leaseMs } = options;
      const prefetcher = this.#prefetcher(group, { ...options, leaseMs }, signal);
      const { heartbeat } = this.#settlers.of(this.name);
      // No prefetching with a single attempt: a crash would turn buffered messages into dead
      // letters.
      return { prefetcher, heartbeat, leaseMs, max: group.options.maxAttempts === 1 ? 1 : max };
    };
    const loop = new ReceiveLoop<Payload>(signal, open, () => leaving.delete(leave));
    return loop;
  }

  /**
   * Receives up to `max` messages in one call. The list is empty if none arrived within `waitMs`,
   * or if none matched the schema.
   * @throws (rejects with) ChasquiError `queue_not_found`, `subscription_not_found`, …
   */
  async receiveBatch(options: BatchOptions = {}): Promise<ReceivedMessage<Payload>[]> {
    const { signal, timeoutMs, requestId, ...fields } = knownOptions(options, batchUsage);
    const request = Object.fromEntries(
      Object.entries(fields).filter(([, value]) => value !== undefined),
    );
    const settler = this.#settlers.of(this.name);
    const { messages: deliveries } = await GroupMessages.receiveRaw(
      this.#groups.messages,
      this.name,
      request,
      {
        signal,
        timeoutMs,
        requestId,
      },
    );
    const messages = deliveries.map(
      (one) =>
        new ReceivedMessage(
          this.name,
          one,
          (settlement) => settler.settle(settlement),
          settler.heartbeat,
        ),
    );
    return ((await this.#check?.keepFitting(messages)) ?? messages) as ReceivedMessage<Payload>[];
  }

  /**
   * Calls the handler for each message until `signal` aborts, then waits for the running handlers.
   * If the handler returns, the message is acked. If it throws, the message is retried with
   * exponential backoff. If it throws `Reject`, the message becomes a dead letter. Leases are
   * extended while handlers run. If you pass an object of handlers, the name of each message
   * selects its handler. The returned promise also controls the worker.
   * @throws (rejects with) ChasquiError on a permanent error: `queue_not_found`,
   * `subscription_not_found`, `invalid_token`, …
   */
  work(
    handler: Handler<Payload> | NamedHandlers<Record<string, Payload>>,
    options: WorkOptions = {},
  ): WorkerHandle {
    return startWorker(() => {
      const handle = handlerOf(handler);
      const one: BatchHandler = (messages, context) => handle(messages[0]!, context);
      const own = checkWorkOptions(options, workUsage);
      const batch = { size: 1, waitMs: 0, hasFail: false };
      return this.#worker(one, own, { batch, worksAhead: Boolean(own.prefetch) });
    });
  }

  /**
   * Works like `work`, but calls the handler with up to `size` messages. `fail(message, error)`
   * fails one of them.
   * @throws (rejects with) ChasquiError as `work`
   */
  workBatch(handler: BatchHandler<Payload>, options: WorkBatchOptions = {}): WorkerHandle {
    return startWorker(() => {
      if (typeof handler !== 'function') {
        throw notAFunctionError(handler, 'workBatch(async (messages) => …)');
      }
      const size = requireIntegerInRange('size', options.size ?? 10, 1, limits.receiveMax);
      const waitMs = requireIntegerInRange('waitMs', options.waitMs ?? 0, 0, limits.leaseMsMax);
      const shared = {
        ...checkWorkOptions(options, workBatchUsage),
        waitMs: undefined,
        results: false,
      };
      const batch = { size, waitMs, hasFail: true };
      return this.#worker(handler as BatchHandler, shared, { batch, worksAhead: false });
    });
  }

  #worker(
    handler: BatchHandler,
    options: CheckedWorkOptions,
    kind: Pick<WorkerOptions, 'batch' | 'worksAhead'>,
  ): Worker {
    const { closing, leaving, isUnreachable } = this.#receiving;
    const signal = eitherSignal(options.signal, closing);
    const open = async (taking: AbortSignal) => {
      const group = await this.#findUntil(taking, options);
      if (group === undefined) {
        return undefined;
      }
      const { leaseMs = group.options.leaseMs } = options;
      const settler = this.#settlers.ofWorker(this.name, leaseMs);
      const messages = GroupMessages.ofWorker(this.#groups.messages);
      const prefetcher = this.#prefetcher(
        group,
        { ...options, leaseMs },
        taking,
        settler,
        messages,
      );
      // No prefetching with a single attempt: a crash would turn buffered messages into dead
      // letters.
      const prefetch = group.options.maxAttempts === 1 ? 0 : (options.prefetch ?? 0);
      return { prefetcher, leaseMs, settler, prefetch };
    };
    return new Worker(handler, {
      ...options,
      ...kind,
      signal,
      closing,
      leaving,
      open,
      isUnreachable,
    });
  }

  /**
   * Diagnoses why the queue or subscription is stuck. Returns at least one finding, worst first.
   */
  why(options?: WhyOptions): Promise<Reason[]> {
    return this.#groups.why(this.name, options);
  }

  /**
   * Lists the times when the queue or subscription was late or failed, newest first.
   */
  async incidents(options?: CallOptions): Promise<Incident[]> {
    refuseUnknownOptions(options, 'incidents(…)');

    return this.#groups.incidents(this.name, options);
  }

  /**
   * Fetches the options, message counts and rates.
   * @throws ChasquiError `queue_not_found`, `subscription_not_found`.
   */
  async info(options?: CallOptions): Promise<View> {
    refuseUnknownOptions(options, 'info(…)');

    return this.#groups.info(this.name, options);
  }

  /** Changes only the given options. */
  async update(patch: QueueOptionsPatch, options?: CallOptions): Promise<View> {
    refuseMisplacedOptions(patch, options, 'update(patch, …)');

    return this.#groups.update(this.name, patch, options);
  }

  /** Pauses delivery. Sending still works. */
  async pause(options?: CallOptions): Promise<void> {
    refuseUnknownOptions(options, 'pause(…)');

    return this.#groups.pause(this.name, options);
  }

  /** Resumes delivery, and ends workers' holds. */
  async resume(options?: CallOptions): Promise<void> {
    refuseUnknownOptions(options, 'resume(…)');

    return this.#groups.resume(this.name, options);
  }

  /** Lists the current consumers. */
  async consumers(options?: CallOptions): Promise<Consumer[]> {
    refuseUnknownOptions(options, 'consumers(…)');

    return this.#groups.consumers(this.name, options);
  }

  /** Lists the acks, failures and run time of each process, also of those that have left. */
  async workers(options?: CallOptions): Promise<WorkerInfo[]> {
    refuseUnknownOptions(options, 'workers(…)');

    return this.#groups.workers(this.name, options);
  }

  /** Deletes the waiting messages (default), the dead letters, or both. */
  purge(request?: PurgeRequest, options?: CallOptions): Promise<PurgeResult> {
    return this.#groups.purge(this.name, request, options);
  }

  /**
   * Settles messages by their lease tokens. Returns one result per lease, in the order ack, nack,
   * reject, extend, release.
   */
  async settle(
    request: SettleRequest,
    options?: CallOptions,
  ): Promise<(Settled | SettleRefused)[]> {
    return (await this.#groups.messages.settle(this.name, request, options)).results;
  }

  /**
   * Yields the messages that match every search term, without consuming them. An empty text matches
   * all. Example terms: `declined`, `key:order-42`, `header.type:invoice`, `address:orders/#`,
   * `after:2h`, `!test`.
   * @throws ChasquiError `invalid_search` with the position of the mistake.
   */
  search(text: string, options?: SearchOptions): AsyncGenerator<BrowsedMessage, void, undefined> {
    return this.#groups.messages.search(this.name, text, options);
  }

  /** Returns one page of messages without consuming them. The default `state` is ready. */
  async browse(query?: BrowseQuery, options?: CallOptions): Promise<BrowsePage> {
    refuseMisplacedOptions(query, options, 'browse(query, …)');

    return this.#groups.messages.browse(this.name, query, options);
  }

  /**
   * Returns one page of the acked, expired and dropped messages with their results, newest first.
   */
  async finished<Result = unknown>(
    query?: FinishedQuery,
    options?: CallOptions,
  ): Promise<FinishedJobs<Result>> {
    refuseMisplacedOptions(query, options, 'finished(query, …)');

    return decodeFinishedPage(await this.#groups.messages.finished(this.name, query, options));
  }

  /**
   * Takes a message back from a hung worker. This counts as a failed attempt. The worker may still
   * finish the job, but cannot ack it. Its job's `signal` aborts at the next heartbeat. A handler
   * that ignores it keeps its worker's slot.
   * @throws ChasquiError `not_leased`, `forbidden`.
   */
  takeBack(id: string, options?: TakeBackOptions): Promise<TakeBackResult> {
    return this.#groups.messages.takeBack(this.name, id, options);
  }

  /** Makes messages in the dead-letter queue (DLQ) ready again: those in `ids`, or all. */
  redrive(ids?: readonly string[], options?: CallOptions): Promise<RedriveResult> {
    return this.#groups.messages.redrive(this.name, ids, options);
  }

  /**
   * Redrives dead letters in batches, at most `perSecond`, so that consumers are not flooded.
   * Yields the progress after each batch. Leave the loop or abort `signal` to stop.
   */
  redriveAtRate(options: RedriveOptions = {}): AsyncGenerator<RedriveStep, void, undefined> {
    return redriveDeadLetters(this.#groups, this.name, options);
  }

  /**
   * Makes messages that wait for a retry ready now: all, or those chosen by `ids` or `search`.
   * Attempts are kept.
   */
  retry(options?: RetryOptions): Promise<RetryResult> {
    return this.#groups.messages.retry(this.name, options);
  }

  /**
   * Makes the matches of a search wait, so that the other messages go first: the ready ones, and
   * those that become ready during `forMs`. With `whenIdle`, the matches get all the time that the
   * others leave. It replaces an earlier rule. `retry({ postponed: true })` undoes it.
   * @throws ChasquiError `invalid_search`, also for `error:` and `consumer:`;
   * `forbidden`.
   */
  postpone(search: string, options?: PostponeOptions): Promise<Postponement> {
    return this.#groups.messages.matches.postpone(this.name, search, options);
  }

  /**
   * Returns the number of postponed messages, and the rule of `postpone`. A rule stays after its
   * `until` while it still has postponed messages.
   */
  async postponement(options?: CallOptions): Promise<Postponement> {
    refuseUnknownOptions(options, 'postponement(…)');

    return this.#groups.messages.matches.postponement(this.name, options);
  }

  /**
   * Counts the messages in one state that match a search, and records their ids for
   * `deleteMatches`.
   * @throws ChasquiError `invalid_search`, also for an empty one.
   */
  countMatches(search: string, options?: CountOptions): Promise<Matches> {
    return this.#groups.messages.matches.count(this.name, search, options);
  }

  /**
   * Deletes the messages that `countMatches` has found. Those that are leased or in another state
   * by now stay, and so do those whose payload the search could not read.
   */
  deleteMatches(matches: Matches, options?: DeleteMatchesOptions): Promise<DeleteMatchesResult> {
    return this.#groups.messages.matches.delete(this.name, matches, options);
  }

  /** Deletes one message. */
  removeMessage(id: string, options?: CallOptions): Promise<void> {
    return this.#groups.messages.remove(this.name, id, options);
  }

  /** Fetches the queue or subscription. Returns `undefined` if `signal` aborts first. */
  async #findUntil(
    signal: AbortSignal,
    { retryForMs }: ReceiveOptions,
  ): Promise<ConsumedGroup | undefined> {
    const retries = new RetryBudget({ ...this.#receiving, signal, retryForMs });
    while (!signal.aborted) {
      try {
        return await this.#groups.definition(this.name, { signal });
      } catch (error) {
        if (signal.aborted) {
          break;
        }
        // The call has used up the client's timeout, unless another server responded to it.
        if (retryForMs === undefined && !suggestsWrongAddress(error) && !retries.knowsNode(error)) {
          throw error;
        }
        await retries.backOffAfter(error);
      }
    }
    return undefined;
  }

  #prefetcher(
    group: ConsumedGroup,
    options: WorkOptions,
    signal: AbortSignal,
    settler = this.#settlers.of(this.name),
    messages = this.#groups.messages,
  ): Prefetcher {
    const { backoff, timeoutMs, wasServed } = this.#receiving;
    const check = this.#check;
    const admit = check && ((received: ReceivedMessage[]) => check.keepFitting(received, options));
    const guard = new RecreatedGroupGuard(group, () => this.#groups.definition(this.name));
    return new Prefetcher(this.name, messages, settler, {
      ...options,
      signal,
      backoff,
      timeoutMs,
      wasServed,
      admit,
      guard,
    });
  }
}
