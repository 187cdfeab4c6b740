import type { Settled, SettleRefused } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import { encodeUtf8 } from '../../../proto/shared/bytes.ts';
import { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import { parseExactText } from '../../../proto/shared/text/json/exact-json.ts';
import { ChasquiError, errorOfItem } from '../chasqui-error.ts';
import type { GroupMessages } from '../resources/receive-settle-browse-calls.ts';
import { encodeJson, invalidFieldError } from '../send/encode-json.ts';
import { leaseRetryMs } from '../transport/backoff.ts';
import { callAfter } from '../transport/timers.ts';
import { cancellationError, type Interruption, JobRun, lostLeaseError } from '../worker/job-run.ts';
import { activeHeartbeats, isSelfSettled } from '../worker/self-settled-jobs.ts';
import { canContinueUnder } from './lease-continuation-rule.ts';
import { ReceivedMessage } from './received-message.ts';

/** A lease in the heartbeat. Its times are in `performance.now()` ms, not by the node's clock. */
interface Tracked {
  readonly message: ReceivedMessage;
  /** The length of each extension. Undefined if the program extends the lease itself. */
  readonly leaseMs: number | undefined;
  onLost: ((reason: Interruption) => void) | undefined;
  until: number;
  /** The time of the newest heartbeat, or of the delivery before the first one. */
  sentAt: number;
  /** Whether a node has responded since `sentAt`, with anything but an outage. */
  hasResponse: boolean;
  /** The time at which the newest successful heartbeat was sent. */
  confirmedAt: number;
  /** The unsent progress, as JSON. */
  progress?: string | undefined;
  progressDueAt: number;
  /** Whether `until` was moved since the last extension, because this process was blocked. */
  hadLastChance?: boolean;
  /** The error of the last heartbeat. */
  failure?: unknown;
}

type Extension = { lease: string; leaseMs?: number; progress?: unknown };
type OptionalPart = 'checks' | 'progress';

/** A timer that fires this late shows that the process was blocked. */
const blockedMs = 100;
/** How long a lease that ended while the process was blocked may wait for a late extension. */
const lastChanceMs = 1_000;
/**
 * The timeout of a request. A slow node may need that long. It also limits the open requests of a
 * lease, to one for each `leaseRetryMs` of this time.
 */
const requestTimeoutMs = 10_000;
/** The longest timeout of a request with an optional part. */
const optionalTimeoutMs = 2_000;
/** The backoff after a node has refused an optional part twice, because it lacks memory. */
const refusedBackoffMs = 60_000;

/**
 * Sends one periodic request for the messages that a consumer has. The request extends their leases
 * and carries their progress. The response says which leases are lost or cancelled. A message that
 * is settled before it is due causes no request.
 *
 * A new leader knows no leases, and waits only briefly for their heartbeats. So a heartbeat that
 * fails or hangs is followed by the next after `leaseRetryMs`. A hanging one stays open, because its
 * node may only be slow or far away.
 */
export class LeaseHeartbeat {
  readonly #group: string;
  readonly #messages: Pick<GroupMessages, 'sendHeartbeat'>;
  /** The held leases by the id of their message, and the other leases by their message. */
  readonly #leases = new HighChurnMap<string | ReceivedMessage, Tracked>();
  /** The end of the backoff for each optional part of a request. A check has only the lease. */
  readonly #pausedUntil = { checks: -Infinity, progress: -Infinity };
  #timer: { readonly at: number; readonly cancel: () => void } | undefined;
  #aborter = new AbortController();
  #hasWarned = false;

  constructor(group: string, messages: Pick<GroupMessages, 'sendHeartbeat'>) {
    this.#group = group;
    this.#messages = messages;
  }

  /**
   * Extends a message's lease until `drop`. Calls `onLost` once if the lease ends anyway. Without
   * `onLost`, the message counts as not started, and is released as soon as it is cancelled.
   */
  hold(message: ReceivedMessage, leaseMs: number, onLost?: Tracked['onLost']): void {
    const known = this.#leases.get(message.id);
    if (known?.message === message) {
      known.onLost = onLost;
      return;
    }

    if (known !== undefined) {
      void this.#lose(known, lostLeaseError());
    }
    this.#add(message, leaseMs, onLost);
  }

  /**
   * Gives the lease of a new delivery to the held message that it repeats. A node that crashed has
   * forgotten its leases, and may deliver a job to the worker that still runs it. Returns false if
   * there is no such message.
   */
  adopt(again: ReceivedMessage): boolean {
    const { message, leaseMs, onLost } = this.#leases.get(again.id) ?? {};
    if (message === undefined || message.settled || !canContinueUnder(message, again)) {
      return false;
    }

    ReceivedMessage.takeLease(message, again);
    this.#add(message, leaseMs, onLost);
    return true;
  }

  /** Whether the lease is held, and believed to be valid. */
  holds(message: ReceivedMessage): boolean {
    return this.#leases.get(message.id)?.message === message;
  }

  /** The messages that have a lease in this heartbeat, if they are of this group. */
  messagesOf(group: string): ReceivedMessage[] {
    return group === this.#group ? [...this.#leases.values()].map(({ message }) => message) : [];
  }

  /** Stops extending a lease. Returns whether it was still held. */
  drop(message: ReceivedMessage): boolean {
    return this.holds(message) && this.#remove(message.id);
  }

  /** Checks a message's lease until `unwatch`, without extending it. */
  watch(message: ReceivedMessage): void {
    this.#track(message);
  }

  unwatch(message: ReceivedMessage): void {
    this.#remove(message);
  }

  /** Takes a message's newest progress. Invalid values are dropped, with one warning for all. */
  report(message: ReceivedMessage, value: unknown): void {
    try {
      const progress = encodeProgress(value);
      const lease = this.#track(message);
      lease.progress = progress;
      lease.progressDueAt = Math.min(
        lease.progressDueAt,
        performance.now() + limits.progressEveryMs,
      );
      this.#beatBy(dueAtOf(lease));
    } catch (error) {
      if (!this.#hasWarned) {
        const reason = (error as Error)?.message;
        console.warn(`chasqui: ${this.#group}: a progress was dropped. ${reason}`);
      }
      this.#hasWarned = true;
    }
  }

  /** Forgets all leases, and aborts the open requests. */
  stop(): void {
    for (const key of [...this.#leases.keys()]) {
      this.#remove(key);
    }
    this.#aborter.abort(noResponse());
    this.#aborter = new AbortController();
  }

  #track(message: ReceivedMessage): Tracked {
    const known = this.#leases.get(this.holds(message) ? message.id : message);
    return known ?? this.#add(message, undefined, () => {});
  }

  #add(message: ReceivedMessage, leaseMs: number | undefined, onLost: Tracked['onLost']): Tracked {
    const now = performance.now();
    const until = now + (leaseMs ?? Number.POSITIVE_INFINITY);
    const lease: Tracked = {
      message,
      leaseMs,
      onLost,
      until,
      sentAt: now,
      hasResponse: true,
      confirmedAt: 0,
      progressDueAt: Number.POSITIVE_INFINITY,
    };

    this.#leases.set(keyOf(lease), lease);
    activeHeartbeats.add(this);
    this.#beatBy(dueAtOf(lease));
    return lease;
  }

  #remove(key: string | ReceivedMessage): boolean {
    const wasKnown = this.#leases.delete(key);
    if (this.#leases.size === 0) {
      activeHeartbeats.delete(this);
      this.#timer?.cancel();
      this.#timer = undefined;
    }
    return wasKnown;
  }

  /** Whether a lease is still wanted: it was not dropped, replaced or settled. */
  #isOpen(lease: Tracked): boolean {
    return this.#leases.get(keyOf(lease)) === lease && !lease.message.settled;
  }

  #beatBy(at: number): void {
    if (at < (this.#timer?.at ?? Number.POSITIVE_INFINITY)) {
      this.#timer?.cancel();
      this.#timer = {
        at,
        cancel: callAfter(Math.ceil(at - performance.now()), () => this.#beat(at)),
      };
    }
  }

  /** Drops the expired leases, and sends the leases that are due. */
  #beat(plannedAt: number): void {
    const now = performance.now();
    this.#timer = undefined;
    this.#dropExpired(now, now - plannedAt > blockedMs);

    const open = [...this.#leases.values()].filter(({ message }) => !message.settled);
    if (open.some((lease) => dueAtOf(lease) <= now)) {
      // Leases that are nearly due share the request.
      const due = open.filter((lease) => dueAtOf(lease) <= now + intervalOf(lease.leaseMs) / 4);
      while (due.length > 0) {
        void this.#sendDue(due.splice(0, limits.settleMax), now);
      }
    }

    this.#beatBy(open.reduce((next, one) => Math.min(next, one.until, dueAtOf(one)), Infinity));
  }

  #dropExpired(now: number, wasBlocked: boolean): void {
    for (const lease of [...this.#leases.values()].filter(({ until }) => until <= now)) {
      if (wasBlocked && !lease.hadLastChance) {
        lease.hadLastChance = true;
        lease.until = now + lastChanceMs;
      } else {
        void this.#lose(lease, lostLeaseError(lease.failure ?? noResponse()));
      }
    }
  }

  async #sendDue(batch: readonly Tracked[], now: number): Promise<void> {
    for (const lease of batch) {
      lease.sentAt = now;
      lease.hasResponse = false;
      lease.progressDueAt = Number.POSITIVE_INFINITY;
    }

    await this.#send(batch);

    for (const lease of batch.filter((one) => this.#isOpen(one))) {
      // A progress may have waited for this response.
      this.#beatBy(dueAtOf(lease));
      if (lease.leaseMs === undefined) {
        this.#reviewWatch(lease, now);
      }
    }
  }

  /** Stops checking a lease that nobody listens to, or that has expired without a response. */
  #reviewWatch(lease: Tracked, sentAt: number): void {
    const { message, progress, confirmedAt, failure } = lease;
    if (progress === undefined && !ReceivedMessage.hasSignal(message)) {
      this.unwatch(message);
    } else if (confirmedAt < sentAt && message.leaseUntil.getTime() < Date.now()) {
      void this.#lose(lease, lostLeaseError(failure));
    }
  }

  /** Sends one request. With `late`, it resumes expired leases if the node allows that. */
  async #send(batch: readonly Tracked[], late = false): Promise<void> {
    const askedAt = performance.now();
    const asked = batch
      .filter((lease) => this.#isOpen(lease))
      .map((lease) => ({ lease, extension: this.#takeExtension(lease, askedAt) }))
      .filter(({ extension }) => !isCheck(extension) || askedAt >= this.#pausedUntil.checks);
    if (asked.length === 0) {
      return;
    }

    const leases = asked.map(({ lease }) => lease);
    const extend = asked.map(({ extension }) => extension);
    const request = { extend, ...(late && { late }) };
    const optional = optionalPartOf(extend);
    const thirds = leases.map(({ leaseMs = Infinity }) => Math.ceil(leaseMs / 3));
    const timeoutMs = optional ? Math.min(optionalTimeoutMs, ...thirds) : requestTimeoutMs;
    const options = { signal: this.#aborter.signal, timeoutMs };

    try {
      const { results } = await this.#messages.sendHeartbeat(this.#group, request, options);
      const expired = leases.filter((lease, at) => this.#read(results[at]!, lease, askedAt, late));
      await this.#send(expired, true);
    } catch (error) {
      for (const lease of leases) {
        this.#failed(lease, error);
      }

      // An optional part must not cost a lease, so the request is repeated without it.
      if (optional !== undefined) {
        this.#pause(optional, error);
        const held = leases.filter(({ leaseMs }) => leaseMs !== undefined);
        await this.#send(held, late);
      }
    }
  }

  /** Leaves an optional part out of the next requests, after one with that part has failed. */
  #pause(part: OptionalPart, error: unknown): void {
    // A new leader needs the checks, to adopt their leases.
    if (part === 'checks' && isOutage(error)) {
      return;
    }

    const now = performance.now();
    const hasJustFailed = now < this.#pausedUntil[part] + optionalTimeoutMs;
    const isRefused = hasJustFailed && hasCode(error, 'too_many_requests');
    const delayMs = isRefused ? refusedBackoffMs : limits.progressEveryMs;
    this.#pausedUntil[part] = Math.max(this.#pausedUntil[part], now + delayMs);
  }

  /** Builds a lease's part of a request. Its progress is sent once, even if the request fails. */
  #takeExtension(lease: Tracked, now: number): Extension {
    const { message, leaseMs, progress } = lease;
    const extension: Extension = { lease: message.lease };

    if (leaseMs !== undefined) {
      const ownMs = Math.ceil(ReceivedMessage.extendedUntil(message) - now);
      extension.leaseMs = Math.min(Math.max(leaseMs, ownMs), limits.leaseMsMax);
    }
    if (progress !== undefined && now >= this.#pausedUntil.progress) {
      extension.progress = parseExactText(progress);
    }
    lease.progress = undefined;
    return extension;
  }

  /** Applies the node's result for a lease. Returns whether a late extension should follow. */
  #read(result: Settled | SettleRefused, lease: Tracked, askedAt: number, late: boolean): boolean {
    if (!('error' in result)) {
      const ownEnd = ReceivedMessage.extendedUntil(lease.message);
      // Responses may overtake each other.
      lease.confirmedAt = Math.max(lease.confirmedAt, askedAt);
      lease.until = Math.max(ownEnd, lease.confirmedAt + (lease.leaseMs ?? Infinity));
      lease.hasResponse = true;
      lease.hadLastChance = false;
      ReceivedMessage.extended(lease.message, result.leaseUntil);
      return false;
    }
    if (result.error.code !== 'stale_lease') {
      this.#failed(lease, errorOfItem(result.error));
      return false;
    }

    // After the lease's end, the ack may have been that of another worker.
    if (result.acked && isUnexpired(lease)) {
      void this.#lose(lease, lostLeaseError(), true);
      return false;
    }

    const mayResume = !late && !result.cancelled && lease.leaseMs !== undefined;
    if (!mayResume) {
      void this.#lose(lease, result.cancelled ? cancellationError() : lostLeaseError());
    }
    return mayResume;
  }

  /** Handles a failure that is no `stale_lease`. Usually the next heartbeat just tries again. */
  #failed(lease: Tracked, error: unknown): void {
    lease.failure = error;
    lease.hasResponse ||= !isOutage(error);
    if (hasCode(error, 'queue_not_found', 'subscription_not_found')) {
      void this.#lose(lease, cancellationError());
    }
  }

  /** Ends a lease, and aborts its job unless the job has ended its own message. */
  async #lose(lease: Tracked, reason: Interruption, isOwnAck = false): Promise<void> {
    if (!this.#isOpen(lease)) {
      return;
    }
    this.#remove(keyOf(lease));

    const { message } = lease;
    ReceivedMessage.lose(message, reason);
    if (isOwnAck || (await isSelfSettled(message, reason))) {
      return;
    }

    // The timer may stem from another job's handler. The listeners must not count as that handler.
    JobRun.outside(() => {
      ReceivedMessage.abort(message);
      lease.onLost?.(reason);
    });
    if (lease.onLost === undefined) {
      await ReceivedMessage.releaseIfCancelled(message);
    }
  }
}

const keyOf = ({ message, leaseMs }: Tracked) => (leaseMs === undefined ? message : message.id);

/** The time between two heartbeats of a lease. A short lease gets three. */
const intervalOf = (leaseMs = Number.POSITIVE_INFINITY) =>
  Math.min(leaseMs / 3, limits.workerHeartbeatMs);

/** The time of a lease's next heartbeat. */
function dueAtOf({ leaseMs, sentAt, hasResponse, progressDueAt }: Tracked): number {
  return hasResponse
    ? Math.min(sentAt + intervalOf(leaseMs), progressDueAt)
    : sentAt + Math.min(intervalOf(leaseMs), leaseRetryMs);
}

/** Whether an error is temporary, and does not come from an overloaded node. */
const isOutage = (error: unknown) =>
  error instanceof ChasquiError && error.retryable && error.code !== 'too_many_requests';

/** Whether the time of a lease is not over. */
function isUnexpired({ message, leaseMs, until, hadLastChance }: Tracked): boolean {
  if (leaseMs === undefined) {
    return Date.now() < message.leaseUntil.getTime();
  }
  return !hadLastChance && performance.now() < until;
}

const hasProgress = ({ progress }: Extension) => progress !== undefined;
const isCheck = (one: Extension) => one.leaseMs === undefined && !hasProgress(one);

function optionalPartOf(extend: readonly Extension[]): OptionalPart | undefined {
  if (extend.some(isCheck)) {
    return 'checks';
  }
  return extend.some(hasProgress) ? 'progress' : undefined;
}

const hasCode = (error: unknown, ...codes: ChasquiError['code'][]) =>
  error instanceof ChasquiError && codes.includes(error.code);

const noResponse = () =>
  new ChasquiError('timed_out', { detail: 'No node responded before the lease expired.' });

function encodeProgress(value: unknown): string {
  const json = encodeJson(value, '/progress');
  if (encodeUtf8(json).length > limits.progressBytesMax) {
    throw invalidFieldError('/progress', `has more than ${limits.progressBytesMax} bytes as JSON`);
  }
  return json;
}
