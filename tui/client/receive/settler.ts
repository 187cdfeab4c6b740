import type { Settled, SettleRefused, SettleRequest } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import { ChasquiError, errorOfItem } from '../chasqui-error.ts';
import { GroupMessages, releaseTimeoutMs } from '../resources/receive-settle-browse-calls.ts';
import { Batcher } from '../send/batcher.ts';
import { type Backoff, backoffMs, leaseRetryMs } from '../transport/backoff.ts';
import {
  isTemporaryRefusal,
  mayHaveHappened,
  mayWorkOnOtherNode,
} from '../transport/retry-rules.ts';
import { callAfter, sleep } from '../transport/timers.ts';
import { cancellationError } from '../worker/job-run.ts';
import { canContinueUnder, type DeliveredMessage } from './lease-continuation-rule.ts';
import { LeaseHeartbeat } from './lease-heartbeat.ts';
import type { Settlement } from './settlement-types.ts';

interface Pending {
  settlement: Settlement;
  /** When the settlement was asked for, in `performance.now()` ms. */
  readonly since: number;
  readonly resolve: (settled: Settled) => void;
  readonly reject: (error: unknown) => void;
  /** Whether an earlier try may have settled the lease. */
  repeated: boolean;
  failures: number;
  /** The refusal of an ack that is now tried as a late one. */
  stale?: ChasquiError;
  /**
   * The lease of a later delivery of the acked message. It is used if the ack's own lease has
   * ended.
   */
  nextLease?: string | undefined;
}

export interface SettlerOptions {
  /** Timeout of each settlement, including its retries. */
  readonly timeoutMs: number;
  readonly backoff: Backoff;
  /**
   * The length of a worker's leases. Its settlements are retried for at least that long, and an ack
   * whose lease has ended is tried once more as a late ack.
   */
  readonly workerLeaseMs?: number;
}

/** The ways to settle a leased message, in the order in which a node returns their results. */
const kinds = ['ack', 'nack', 'reject', 'extend', 'release', 'ackWithResult'] as const;

/** The errors with which a node refuses a whole batch of settlements because of one of them. */
const refusalsOfOne = [
  'invalid_request',
  'upgrade_needed',
  'payload_too_large',
  'batch_too_large',
  'body_too_large',
];

/** The most requests in flight. */
const openMax = 16;
/**
 * A request that brings the open ones to a multiple of this number makes the node commit them all.
 * So a worker never reaches `openMax` while the node defers its acks.
 */
const requestsPerCommit = openMax / 2;

/** A batch is full once its results are this long in base64. */
const resultsLengthMax = 1024 * 1024;

/**
 * Batches the settlements of one queue or subscription. A lease whose partition is unavailable is
 * retried later and does not block the others.
 */
export class Settler {
  readonly heartbeat: LeaseHeartbeat;
  readonly #group: string;
  readonly #messages: GroupMessages;
  readonly #options: SettlerOptions;
  readonly #batcher: Batcher<Pending>;
  /**
   * Acks and other settlements that wait for a retry, or for a lookup of their outcome after a lost
   * response.
   */
  readonly #pausing = new Set<Promise<void>>();
  /** A worker's acks that have no outcome yet, by the id of their message. */
  readonly #acks = new HighChurnMap<string, Pending>();
  /** The number of open requests that the node may defer until its next commit. */
  #deferrable = 0;
  /** Ends the open requests and retry delays. */
  #aborter = new AbortController();
  #hurry: { readonly since: number; readonly ms: number; readonly cancel: () => void } | undefined;

  constructor(group: string, messages: GroupMessages, options: SettlerOptions) {
    this.#group = group;
    this.#messages = messages;
    this.#options = options;
    this.heartbeat = new LeaseHeartbeat(group, messages);
    this.#batcher = new Batcher(
      (waiting, open) => batchSize(waiting, open, this.#deferrable),
      (batch, open) => this.#send(batch, open),
    );
  }

  /**
   * Adds an ack or another action on a lease to the next batch. Resolves with the node's result.
   * @throws (rejects with) ChasquiError `stale_lease` when the lease has ended, `outcome_unknown`
   * when a response was lost.
   */
  settle(settlement: Settlement): Promise<Settled> {
    const since = performance.now();
    return new Promise((resolve, reject) => {
      const pending = { settlement, since, resolve, reject, repeated: false, failures: 0 };
      if ('message' in settlement && this.#options.workerLeaseMs) {
        this.#acks.set(settlement.message.id, pending);
      }
      this.#batcher.add(pending);
    });
  }

  /**
   * Gives the lease of a new delivery to the open ack of the same message, so that a job that is
   * done does not run again. Returns false if there is no such ack.
   */
  adopt(again: DeliveredMessage): boolean {
    const pending = this.#acks.get(again.id);
    const message = pending && messageOf(pending);
    if (message === undefined || !canContinueUnder(message, again)) {
      return false;
    }

    pending!.nextLease = again.lease;
    return true;
  }

  /**
   * Forgets an ack that is not tried again, and gives back a lease that it has adopted but not
   * used.
   */
  #forget(pending: Pending): void {
    const id = messageOf(pending)?.id;
    if (id !== undefined && this.#acks.get(id) === pending) {
      this.#acks.delete(id);
    }
    if (pending.nextLease !== undefined) {
      this.settle({ kind: 'release', lease: pending.nextLease }).catch(() => {});
    }
  }

  /**
   * Gives the open settlements at most `ms` from now, and each later one `ms` too, so that a worker
   * can stop.
   */
  hurry(ms = this.#options.timeoutMs): void {
    this.#hurry?.cancel();
    const cancel = callAfter(ms, () => {
      const open = this.#aborter;
      this.#aborter = new AbortController();
      const detail = 'The worker stopped before a node answered.';
      open.abort(new ChasquiError('outcome_unknown', { detail }));
    });
    this.#hurry = { since: performance.now(), ms, cancel };
  }

  /** Stops the heartbeat, and resolves when no settlement is pending. */
  async finish(): Promise<void> {
    this.heartbeat.stop();
    await this.#batcher.idle();
    while (this.#pausing.size > 0) {
      await Promise.all(this.#pausing);
      await this.#batcher.idle();
    }
    this.#hurry?.cancel();
  }

  /** The options of a call that is no release. */
  get #call() {
    return {
      signal: this.#aborter.signal,
      timeoutMs: Math.min(this.#options.timeoutMs, this.#hurry?.ms ?? Infinity),
    };
  }

  async #send(batch: readonly Pending[], open: number): Promise<void> {
    const isUrgent = open % requestsPerCommit === 0 || this.#hurry !== undefined;
    if (isUrgent || !batch.every(isDeferrable)) {
      return this.#deliver(batch);
    }

    this.#deferrable += 1;
    await this.#deliver(batch, { mayWait: true });
    this.#deferrable -= 1;
  }

  async #deliver(batch: readonly Pending[], { mayWait } = { mayWait: false }): Promise<void> {
    const sorted = batch.toSorted(
      (a, b) => kinds.indexOf(a.settlement.kind) - kinds.indexOf(b.settlement.kind),
    );

    try {
      const onlyReleases = batch.every(({ settlement }) => settlement.kind === 'release');
      const onSent = () => {
        for (const pending of batch) {
          onSentOf(pending)?.();
        }
      };
      const options = onlyReleases
        ? { timeoutMs: releaseTimeoutMs }
        : { ...this.#call, onSent, mayWait };

      const { results, repeated } = await this.#messages.settleBatch(
        this.#group,
        requestOf(batch),
        options,
      );

      for (const [at, pending] of sorted.entries()) {
        pending.repeated ||= repeated;
        this.#decide(pending, results[at]);
      }
    } catch (error) {
      if (batch.length > 1 && error instanceof ChasquiError && refusalsOfOne.includes(error.code)) {
        // Halving finds the settlement at fault, and lets the others through.
        const half = batch.length >> 1;
        await this.#deliver(batch.slice(0, half));
        return this.#deliver(batch.slice(half));
      }

      for (const pending of batch) {
        this.#failed(pending, error);
      }
    }
  }

  /** Handles a settlement whose whole request failed. */
  #failed(pending: Pending, error: unknown): void {
    if (error instanceof ChasquiError && this.#options.workerLeaseMs !== undefined) {
      pending.repeated ||= error.code === 'outcome_unknown';
      if (this.#again(pending, error)) {
        return;
      }
    }
    // If a late ack fails, the caller learns why its lease had ended.
    this.#refuse(pending, pending.stale ?? error);
  }

  #decide(pending: Pending, result: Settled | SettleRefused | undefined): void {
    if (result !== undefined && !('error' in result)) {
      this.#forget(pending);
      pending.resolve(result);
      return;
    }

    if (result?.cancelled) {
      this.#forget(pending);
      if (pending.settlement.kind === 'release') {
        pending.resolve({ outcome: 'released' });
      } else {
        pending.reject(cancellationError());
      }
      return;
    }

    const error =
      result === undefined
        ? new ChasquiError('outcome_unknown', {
            detail: 'The response does not have one result per lease.',
          })
        : errorOfItem(result.error);
    pending.repeated ||= mayHaveHappened(error);

    if (!this.#again(pending, error) && !this.#ackAnew(pending, error)) {
      this.#refuse(pending, error);
    }
  }

  /**
   * Repeats a worker's ack whose lease has ended: with an adopted lease, or else as a late ack.
   * Returns whether it does.
   */
  #ackAnew(pending: Pending, error: ChasquiError): boolean {
    const { settlement, nextLease } = pending;
    const isWorkersAck = this.#options.workerLeaseMs && 'message' in settlement;
    if (!isWorkersAck || error.code !== 'stale_lease') {
      return false;
    }
    if (settlement.late && nextLease === undefined) {
      return false;
    }

    pending.stale = error;
    pending.nextLease = undefined;
    pending.settlement =
      nextLease === undefined ? { ...settlement, late: true } : { ...settlement, lease: nextLease };
    this.#batcher.add(pending);
    return true;
  }

  #refuse(pending: Pending, error: unknown): void {
    this.#forget(pending);
    if (!pending.repeated) {
      pending.reject(error);
    } else if (error instanceof ChasquiError && error.code === 'stale_lease') {
      this.#track(this.#lookUp(pending, error));
    } else {
      pending.reject(unknownOutcome(error));
    }
  }

  /**
   * Handles a stale lease after a lost response: the message's status shows whether our ack
   * succeeded.
   */
  async #lookUp(pending: Pending, error: ChasquiError): Promise<void> {
    const { resolve, reject } = pending;
    const id = messageOf(pending)?.id;
    const isAcked =
      id !== undefined &&
      (await this.#messages.isAcked(this.#group, id, this.#call).catch(() => false));

    if (isAcked) {
      resolve({ outcome: 'acked' });
    } else {
      reject(unknownOutcome(error));
    }
  }

  #track(work: Promise<void>): void {
    const tracked = work.then(() => {
      this.#pausing.delete(tracked);
    });
    this.#pausing.add(tracked);
  }

  /**
   * Schedules a retry of a failed ack or other settlement. Returns false if none can help, or its
   * time is up.
   */
  #again(pending: Pending, error: ChasquiError): boolean {
    if (!mayHaveHappened(error) && !isTemporaryRefusal(error)) {
      return false;
    }

    pending.failures += 1;
    const retryDelayMs = backoffMs(this.#options.backoff, pending.failures);
    const usualMs = Math.max(error.retryAfterMs ?? 0, retryDelayMs);
    const delayMs = mayWorkOnOtherNode(error) ? Math.min(usualMs, leaseRetryMs) : usualMs;
    if (performance.now() + delayMs > this.#deadlineOf(pending)) {
      return false;
    }

    const retry = () => this.#batcher.add(pending);
    const giveUp = () => this.#failed(pending, error);
    this.#track(sleep(delayMs, this.#aborter.signal).then(retry, giveUp));
    return true;
  }

  #deadlineOf({ settlement, since }: Pending): number {
    const { timeoutMs, workerLeaseMs = 0 } = this.#options;
    const allowedMs =
      settlement.kind === 'release' ? releaseTimeoutMs : Math.max(timeoutMs, workerLeaseMs);
    const ownDeadline = since + allowedMs;
    if (this.#hurry === undefined) {
      return ownDeadline;
    }

    const hurriedDeadline = Math.max(since, this.#hurry.since) + this.#hurry.ms;
    return Math.min(ownDeadline, hurriedDeadline);
  }
}

const messageOf = ({ settlement }: Pending) =>
  'message' in settlement ? settlement.message : undefined;
const onSentOf = ({ settlement }: Pending) =>
  settlement.kind === 'ack' ? settlement.onSent : undefined;
const isDeferrable = ({ settlement }: Pending) => settlement.kind === 'ack' && settlement.mayWait;

function batchSize(waiting: readonly Pending[], open: number, deferrable: number): number {
  if (open >= openMax) {
    return 0;
  }
  // A batch waits for the requests that are being committed, unless an ack with `onSent` is waiting.
  if (open > deferrable && !waiting.some(onSentOf)) {
    return 0;
  }

  const most = Math.min(waiting.length, limits.settleMax);
  let size = 0;
  for (let length = 0; size < most && length < resultsLengthMax; size++) {
    const { settlement } = waiting[size]!;
    // `late` applies to a whole request.
    if (settlement.late !== waiting[0]!.settlement.late) {
      break;
    }
    if (settlement.kind === 'ackWithResult') {
      length += settlement.resultBase64.length;
    }
  }
  return size;
}

function requestOf(batch: readonly Pending[]): SettleRequest {
  const request: Record<string, unknown[]> = {};
  for (const { settlement } of batch) {
    const { kind } = settlement;
    const isBareLease = kind === 'ack' || kind === 'release';
    request[kind] ??= [];
    request[kind].push(isBareLease ? settlement.lease : fieldsOf(settlement));
  }
  return { ...request, ...(batch[0]?.settlement.late && { late: true }) };
}

const fieldsOf = ({
  kind: _kind,
  message: _message,
  late: _late,
  ...fields
}: Settlement & { message?: unknown }) => fields;

/** Builds the `outcome_unknown` error for an ack or other settlement whose response was lost. */
function unknownOutcome(cause: unknown): ChasquiError {
  if (!(cause instanceof ChasquiError) || cause.code === 'outcome_unknown') {
    return new ChasquiError('outcome_unknown', { cause, detail: (cause as Error).message });
  }
  const detail =
    cause.code === 'stale_lease'
      ? 'An answer was lost and the lease has ended since: most likely this call settled it.'
      : `An answer was lost, so it may have been settled (${cause.message})`;
  return new ChasquiError('outcome_unknown', { detail, cause });
}

/**
 * Keeps one batcher of acks and other settlements per queue or subscription, created on first use.
 */
export class Settlers {
  readonly #messages: GroupMessages;
  readonly #options: SettlerOptions;
  readonly #settlers = new Map<string, Settler>();

  constructor(messages: GroupMessages, options: SettlerOptions) {
    this.#messages = messages;
    this.#options = options;
  }

  of(group: string): Settler {
    let settler = this.#settlers.get(group);
    if (settler === undefined) {
      settler = new Settler(group, this.#messages, this.#options);
      this.#settlers.set(group, settler);
    }
    return settler;
  }

  /** Creates a settler for one worker, which must wait for it by itself. */
  ofWorker(group: string, workerLeaseMs: number): Settler {
    return new Settler(group, GroupMessages.ofWorker(this.#messages), {
      ...this.#options,
      workerLeaseMs,
    });
  }

  /** Stops the heartbeats, and resolves when no settlement is pending. */
  async finish(): Promise<void> {
    await Promise.all([...this.#settlers.values()].map((settler) => settler.finish()));
  }
}
