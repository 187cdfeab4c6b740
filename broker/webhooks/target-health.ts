// Decides what an answer means for the message and for the target. docs/queue-rules.md has the rules as a table.
import { backoffMs } from '../core/backoff.ts';
import type { Delivery, SettleRequest } from '../router/messages/message-types.ts';
import type { TargetAnswer } from './webhook-client.ts';

/** Statuses that blame the message. The target works. */
const badMessageStatuses = [400, 409, 413, 415, 422, 431];
/** Statuses with which the target usually refuses every message for now. */
const unavailableStatuses = [410, 429, 503];
/** All statuses of an outage. The added ones come from a proxy whose server failed, from 520 on from Cloudflare. */
const outageStatuses = [...unavailableStatuses, 502, 504, 520, 521, 522, 523, 524, 525, 526, 530];
/** The number of different messages that must fail in a row, with other errors, before the target counts as down. */
const failedMessagesMax = 5;
/** The most ready messages that take turns while a target is down. */
const probedMax = 100;
/** The most refused messages that are remembered. */
const refusalsMax = 1_000;

/** The pause between two requests to a target that is down. It doubles each time. */
const probePauseMs = { first: 1_000, max: 10_000 };
/** The pause after a failed attempt, if neither the message nor its queue has a retry delay. It doubles each time. */
const retryPauseMs = { first: 5_000, max: 600_000 };
const delayMsMax = 3_600_000;

/** The pause that a `Retry-After` header asks for, in ms. 0 if it is missing or invalid. */
function retryAfterMs(header: string | undefined, now: number): number {
  if (header === undefined) return 0;
  const ms = /^\d+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - now;
  return ms > 0 ? Math.min(Math.ceil(ms), delayMsMax) : 0;
}

/** The current date and monotonic time, in ms. */
interface Moment {
  readonly now: number;
  readonly steadyNow: number;
}
type Settlement = Partial<SettleRequest>;
type Pushed = Pick<Delivery, 'id' | 'lease' | 'attempt' | 'retryPauseMs'>;
type Failure = { status: number; cause: string; error: string; askedMs: number; isDown: boolean };

/** Tracks whether a webhook's target is down. Failures during an outage use no delivery attempts. */
export class TargetHealth {
  /** The start date and the latest error of the current outage. Undefined while the target works. */
  outage: { readonly since: number; readonly error: string } | undefined;
  /** The monotonic time before which no request may start. */
  resumeAt = 0;
  /** The number of ready messages that the next request passes over, because one of them may cause the outage. */
  skipped = 0;
  #pauses = 0;
  /** The ids of the messages that failed since the target last worked. */
  readonly #failed = new Set<string>();
  /** The messages that got a status of an outage, by id: the time of the first one, and the next attempt's number. */
  readonly #refusals = new Map<string, { readonly at: number; attempt: number; repeats: number }>();
  /** The monotonic time at which the newest accepted request was sent. */
  #acceptedAt = Number.NEGATIVE_INFINITY;

  /** Records the answer to a delivery, and returns how to settle it. With `isLimited`, no message can be passed over. */
  judge(
    delivery: Pushed,
    answer: TargetAnswer,
    at: Moment,
    { sentAt = at.steadyNow, isLimited = false } = {},
  ): Settlement {
    const { id, lease } = delivery;
    if ('isOutOfFiles' in answer) {
      this.resumeAt = Math.max(this.resumeAt, at.steadyNow + probePauseMs.first);
      return { release: [lease] };
    }
    const { status = 0, retryAfter, body } = 'status' in answer ? answer : {};
    const { error: cause, wasConnected } = 'error' in answer ? answer : { error: `HTTP ${status}`, wasConnected: true };
    const askedMs = retryAfterMs(retryAfter, at.now);
    if (status >= 200 && status < 300) {
      this.#works();
      this.#acceptedAt = Math.max(this.#acceptedAt, sentAt);
      this.#refusals.delete(id);
      return { ack: [lease] };
    }
    const isDown = this.#meansOutage(delivery, status, at) || this.outage !== undefined;
    const isProbe = this.outage !== undefined && sentAt >= this.resumeAt;
    const keepsPlace = isDown && unavailableStatuses.includes(status) && !(isProbe && (isLimited || status === 410));
    // The body may quote the message. So it stays out of the outage, which logs and other users see.
    const error = body ? `${cause}: ${body}` : cause;
    if (wasConnected && !keepsPlace) return this.#nack(delivery, { status, cause, error, askedMs, isDown }, at);
    this.skipped = keepsPlace && isProbe ? (this.skipped + 1) % probedMax : 0;
    this.#pause(cause, askedMs, at);
    return { release: [lease] };
  }

  /** Records a refusal. It means an outage, unless the target has accepted a request since it first refused this message. */
  #meansOutage({ id, attempt }: Pushed, status: number, { steadyNow }: Moment): boolean {
    if (!outageStatuses.includes(status)) return false;
    // A redrive lowers the attempt, and gives the message a new start.
    if (attempt < (this.#refusals.get(id)?.attempt ?? Number.POSITIVE_INFINITY))
      this.#refusals.set(id, { at: steadyNow, attempt, repeats: 0 });
    if (this.#refusals.size > refusalsMax) this.#refusals.delete(this.#refusals.keys().next().value!);
    return this.#refusals.get(id)!.at >= this.#acceptedAt;
  }

  #nack(delivery: Pushed, { status, cause, error, askedMs, isDown }: Failure, at: Moment): Settlement {
    const { id, lease, attempt } = delivery;
    const isFirstFailure = !this.#failed.has(id);
    if (badMessageStatuses.includes(status)) this.#works();
    else if (isDown || this.#failed.add(id).size >= failedMessagesMax) {
      const since = this.#pause(cause, askedMs, at);
      // The message is delayed for as long as the outage has lasted, so the next requests try other messages.
      // Otherwise a few messages that always fail could keep a working target down.
      const delayMs = Math.min(delayMsMax, Math.max(0, Math.ceil(at.now - since)) + 2 * probePauseMs.first);
      return { nack: [{ lease, delayMs, error, temporary: true }] };
    }
    let pauseMs = delivery.retryPauseMs ?? backoffMs(retryPauseMs.first, attempt - 1, retryPauseMs.max);
    // Another message has just failed too, so an outage may be starting. This failure uses no attempt, but the next does.
    let isSpared = isFirstFailure && this.#failed.size > 1;
    if (outageStatuses.includes(status)) {
      // A first repeat may begin another outage. A target that limits its load refuses requests right after a pause.
      const refusal = this.#refusals.get(id)!;
      const mayBeLoad = status === 429 || at.steadyNow < this.resumeAt + 2 * probePauseMs.first;
      isSpared = refusal.repeats++ === 0 || mayBeLoad || this.#failed.size > 1;
      if (isSpared) pauseMs = Math.min(pauseMs, retryPauseMs.first);
      else refusal.attempt++;
    }
    return { nack: [{ lease, delayMs: Math.max(askedMs, pauseMs), error, ...(isSpared && { temporary: true }) }] };
  }

  /** Ends an outage. The current pause goes on, because the success of an older request does not cancel `Retry-After`. */
  #works(): void {
    this.outage = undefined;
    this.#pauses = 0;
    this.skipped = 0;
    this.#failed.clear();
  }

  /** Marks the target as down and pauses its requests. Returns the date when the outage began. */
  #pause(error: string, askedMs: number, { now, steadyNow }: Moment): number {
    this.outage = { since: this.outage?.since ?? now, error };
    // Requests that fail together cause one pause.
    const ownMs = steadyNow < this.resumeAt ? 0 : backoffMs(probePauseMs.first, this.#pauses++, probePauseMs.max);
    this.resumeAt = Math.max(this.resumeAt, steadyNow + (askedMs || ownMs));
    return this.outage.since;
  }
}
