// Decides what an answer means for the message and for the target. docs/webhooks.md has the rules as a table.
import { backoffMs } from '../core/backoff.ts';
import type { Delivery, SettleRequest } from '../router/messages/message-types.ts';
import type { Answer } from './webhook-client.ts';

/** Statuses that blame the message. The target works. */
const badMessageStatuses = [400, 409, 413, 415, 422];
/** Statuses with which the target refuses every message for now. */
const unavailableStatuses = [410, 429, 503];
/** Statuses of a proxy whose server failed. The target is probably down, but the message may be the cause. */
const gatewayStatuses = [502, 504];
/** The number of different messages that must fail in a row, with other errors, before the target counts as down. */
const failedMessagesMax = 5;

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

/** Tracks whether a webhook's target is down. Failures during an outage use no delivery attempts. */
export class TargetHealth {
  /** The start date and the latest error of the current outage. Undefined while the target works. */
  outage: { readonly since: number; readonly error: string } | undefined;
  /** The monotonic time before which no request may start. */
  resumeAt = 0;
  #pauses = 0;
  /** The ids of the messages that failed since the target last worked. */
  readonly #failed = new Set<string>();

  /** Records the answer to a delivery, and returns how to settle it. */
  judge(
    delivery: Pick<Delivery, 'id' | 'lease' | 'attempt' | 'retryPauseMs'>,
    answer: Answer,
    at: Moment,
  ): Partial<SettleRequest> {
    const { id, lease, attempt } = delivery;
    if ('isOutOfFiles' in answer) {
      this.resumeAt = Math.max(this.resumeAt, at.steadyNow + probePauseMs.first);
      return { release: [lease] };
    }
    const { status = 0, retryAfter } = 'status' in answer ? answer : {};
    const error = 'error' in answer ? answer.error : `HTTP ${status}`;
    const askedMs = retryAfterMs(retryAfter, at.now);
    if (status >= 200 && status < 300) {
      this.#works();
      return { ack: [lease] };
    }
    if (unavailableStatuses.includes(status) || ('error' in answer && !answer.wasConnected)) {
      this.#pause(error, askedMs, at);
      return { release: [lease] };
    }
    const isFirstFailure = !this.#failed.has(id);
    if (badMessageStatuses.includes(status)) this.#works();
    else if (this.outage || gatewayStatuses.includes(status) || this.#failed.add(id).size >= failedMessagesMax) {
      const since = this.#pause(error, askedMs, at);
      // The message is delayed for as long as the outage has lasted, so the next requests try other messages.
      // Otherwise a few messages that always fail could keep a working target down.
      const delayMs = Math.min(delayMsMax, Math.max(0, Math.ceil(at.now - since)) + 2 * probePauseMs.first);
      return { nack: [{ lease, delayMs, error, temporary: true }] };
    }
    const delayMs = Math.max(
      askedMs,
      delivery.retryPauseMs ?? backoffMs(retryPauseMs.first, attempt - 1, retryPauseMs.max),
    );
    // Another message has just failed too, so an outage may be starting. This failure uses no attempt, but the next does.
    const isSpared = isFirstFailure && this.#failed.size > 1;
    return { nack: [{ lease, delayMs, error, ...(isSpared && { temporary: true }) }] };
  }

  /** Ends an outage. The current pause goes on, because the success of an older request does not cancel `Retry-After`. */
  #works(): void {
    this.outage = undefined;
    this.#pauses = 0;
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
