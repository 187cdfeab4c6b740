// Decides what a response means for the message and for the target. docs/webhooks.md has the
// rules as a table.
//
// A failed request has one of two causes: the target is down, or the target cannot handle this one
// message. The first must cost no attempt. The second must cost one, and must not stop the other
// messages.
//
// Counting every failure would turn the backlog into dead letters during an outage. Calling the
// target down after a few failures in a row would let a few bad messages stop all good ones. A
// single failure looks the same in both cases, so the other requests decide:
//
// - A message is a *suspect* if it has failed, and the target has accepted a later request. Its
//   further failures use its attempts, and are no sign of an outage.
// - The failures of all other messages are signs of an outage. During an outage, no failure uses an
//   attempt.
// - After a failure, the next request takes a message that was never tried. One success ends the
//   outage.
// - If a message succeeds after a failure, the target itself was at fault. The messages that failed
//   in the same streak are then no suspects.
import { webhookTimeoutText } from '../../proto/shared/diagnosis/format-text.ts';
import { backoffMs } from '../core/backoff.ts';
import type { Delivery, SettleRequest } from '../router/messages/message-types.ts';
import type { TargetResponse } from './webhook-client.ts';

/** Statuses that blame the message. The target works. */
const badMessageStatuses = [400, 409, 413, 415, 422, 431];
/** Statuses with which the target usually refuses every message for now. */
const unavailableStatuses = [410, 429, 503];
/**
 * All statuses of an outage. The added ones come from a proxy whose server failed, from 520 on from
 * Cloudflare.
 */
const outageStatuses = [...unavailableStatuses, 502, 504, 520, 521, 522, 523, 524, 525, 526, 530];
/**
 * The number of different messages that must fail in a row, with other errors, before the target
 * counts as down.
 */
const failedMessagesMax = 5;
/** The most ready messages that take turns while a target is down. */
const probedMax = 100;
/** The most failed messages that are remembered. */
const rememberedMax = 1_000;
/**
 * A request that fails after this time counts as hanging, like one that times out. A proxy may end
 * it first.
 */
const hangMs = 10_000;

/** The delay between two requests to a target that is down. It doubles each time. */
const probeDelayMs = { first: 1_000, max: 10_000 };
/**
 * The delay after a failed attempt, if neither the message nor its queue has a retry delay. It
 * doubles each time.
 */
const retryDelayMs = { first: 5_000, max: 600_000 };
const delayMsMax = 3_600_000;

/** The delay that a `Retry-After` header asks for, in ms. 0 if it is missing or invalid. */
function retryAfterMs(header: string | undefined, now: number): number {
  if (header === undefined) {
    return 0;
  }
  const isSeconds = /^\d+$/.test(header);
  const ms = isSeconds ? Number(header) * 1000 : Date.parse(header) - now;
  return ms > 0 ? Math.min(Math.ceil(ms), delayMsMax) : 0;
}

/** The current date and monotonic time, in ms. */
interface Moment {
  readonly now: number;
  readonly steadyNow: number;
}
type Settlement = Partial<SettleRequest>;
type Pushed = Pick<Delivery, 'id' | 'lease' | 'attempt' | 'retryPauseMs'>;

/** A failed request. */
interface Failure {
  /** The HTTP status, or 0 without a response. */
  readonly status: number;
  /**
   * The error without the response's body. The body may quote the message, so logs and other users
   * must not see it.
   */
  readonly cause: string;
  readonly error: string;
  /** The delay that `Retry-After` asks for. */
  readonly askedMs: number;
  readonly sentAt: number;
  readonly hasHung: boolean;
}

/** The failures since the target last worked. */
interface Streak {
  /** The ids of the failed messages, up to `rememberedMax`. */
  readonly failed: Set<string>;
  /** The number of failed messages that are signs of an outage. */
  signs: number;
  /** Whether one of the messages has succeeded since. */
  wasTargetAtFault: boolean;
}

/** The memory of a message that has failed. */
interface FailedMessage {
  /**
   * The message is a suspect once the target accepts a request that was sent after this monotonic
   * time.
   */
  readonly suspectFrom: number;
  /** The streak of its first failure. */
  readonly streak: Pick<Streak, 'wasTargetAtFault'>;
  /**
   * Whether it got a status of an outage. Such refusals and other failures are not held against
   * each other.
   */
  readonly wasRefused: boolean;
  /** The number of its next attempt. */
  attempt: number;
  failures: number;
  /** The number of its failures as a suspect, outside of outages. */
  repeats: number;
  hasHung: boolean;
}

const newStreak = (): Streak => ({ failed: new Set(), signs: 0, wasTargetAtFault: false });

/**
 * Adds a failure. Returns whether its message is new to the streak, and the number of signs from
 * other messages.
 */
function addToStreak(streak: Streak, id: string, isSign: boolean) {
  const joinsStreak = !streak.failed.has(id);
  if (streak.failed.size < rememberedMax) {
    streak.failed.add(id);
  }
  if (joinsStreak && isSign) {
    streak.signs += 1;
  }
  return { joinsStreak, otherSigns: streak.signs - Number(isSign) };
}

/**
 * Tracks whether a webhook's target is down, and which messages are to blame for their own
 * failures.
 */
export class TargetHealth {
  /**
   * The start date and the latest error of the current outage. Undefined while the target works.
   */
  outage: { readonly since: number; readonly error: string } | undefined;
  /** The monotonic time before which no request may start. */
  resumeAt = 0;
  /**
   * The number of ready messages that the next request passes over, because one of them may cause
   * the outage.
   */
  skipped = 0;
  /** The latest request that ended, if it failed. */
  #lastFailure: { readonly hasHung: boolean; readonly keptPosition: boolean } | undefined;
  /**
   * The monotonic time until which untried messages come first, to make up for a retry that hung.
   */
  #untriedUntil = 0;
  #backoffs = 0;
  #streak = newStreak();
  readonly #messages = new Map<string, FailedMessage>();
  /** The monotonic time at which the newest accepted request was sent. */
  #acceptedAt = Number.NEGATIVE_INFINITY;

  /**
   * Whether the target gets one request at a time. Hanging requests are slow enough, and need no
   * such limit.
   */
  get takesOneRequest(): boolean {
    return this.outage !== undefined && !this.#lastFailure?.hasHung;
  }

  /** Whether the next request should take a message that was never tried. */
  prefersUntried(steadyNow: number): boolean {
    // A message that kept its position looks untried to the queue. `skipped` gets past such
    // messages instead.
    if (this.#lastFailure) {
      return !this.#lastFailure.keptPosition;
    }
    return steadyNow < this.#untriedUntil;
  }

  /** Whether the request for this message is likely to hang. After a restart, any retry may. */
  mayHang({ id, attempt }: Pushed): boolean {
    const known = this.#messages.get(id);
    return known ? known.hasHung && !known.streak.wasTargetAtFault : attempt > 1;
  }

  /**
   * Records the response to a delivery, and returns how to settle it. With `isLimited`, no message
   * can be passed over.
   */
  judge(
    delivery: Pushed,
    response: TargetResponse,
    at: Moment,
    { sentAt = at.steadyNow, isLimited = false } = {},
  ): Settlement {
    const { id, lease } = delivery;
    if ('isOutOfFiles' in response) {
      this.resumeAt = Math.max(this.resumeAt, at.steadyNow + probeDelayMs.first);
      return { release: [lease] };
    }

    const { status = 0, retryAfter, body } = 'status' in response ? response : {};
    if (status >= 200 && status < 300) {
      this.#works();
      this.#accepted(id, sentAt);
      return { ack: [lease] };
    }

    const { error: cause, wasConnected } =
      'error' in response ? response : { error: `HTTP ${status}`, wasConnected: true };
    const error = body ? `${cause}: ${body}` : cause;
    const askedMs = retryAfterMs(retryAfter, at.now);

    if (!wasConnected) {
      return this.#keepPosition(lease, cause, askedMs, at, 0);
    }
    if (badMessageStatuses.includes(status)) {
      this.#works();
      const delayMs = Math.max(askedMs, retryDelayOf(delivery));
      return { nack: [{ lease, delayMs, error }] };
    }

    const wasSlow = cause === webhookTimeoutText || at.steadyNow - sentAt >= hangMs;
    const hasHung = wasSlow && !unavailableStatuses.includes(status);
    const failure = { status, cause, error, askedMs, sentAt, hasHung };
    return this.#failed(delivery, failure, at, isLimited);
  }

  /** Settles a failure that may be the fault of the message or of the target. */
  #failed(delivery: Pushed, failure: Failure, at: Moment, isLimited: boolean): Settlement {
    const { status, cause, askedMs, sentAt } = failure;
    const message = this.#remember(delivery, failure, at);

    const beginsOutage = message.wasRefused && !this.#isSuspect(message);
    const isDown = this.outage !== undefined || beginsOutage;
    const isProbe = this.outage !== undefined && sentAt >= this.resumeAt;
    const mustMakeWay = isProbe && (isLimited || status === 410);
    const keepsPosition = isDown && unavailableStatuses.includes(status) && !mustMakeWay;
    if (!keepsPosition) {
      return this.#nack(delivery, message, failure, isDown, at);
    }

    const skipped = isProbe ? (this.skipped + 1) % probedMax : 0;
    return this.#keepPosition(delivery.lease, cause, askedMs, at, skipped);
  }

  #accepted(id: string, sentAt: number): void {
    this.#acceptedAt = Math.max(this.#acceptedAt, sentAt);

    const known = this.#messages.get(id);
    if (known) {
      known.streak.wasTargetAtFault = true;
    }
    this.#messages.delete(id);
  }

  #isSuspect({ suspectFrom }: FailedMessage): boolean {
    return suspectFrom < this.#acceptedAt || suspectFrom === Number.NEGATIVE_INFINITY;
  }

  /** Adds a failure to the memory of its message. */
  #remember(
    { id, attempt }: Pushed,
    { status, sentAt, hasHung }: Failure,
    { steadyNow }: Moment,
  ): FailedMessage {
    const wasRefused = outageStatuses.includes(status);

    let message = this.#messages.get(id);
    // A redrive lowers the attempt, and gives the message a new start.
    if (
      !message ||
      attempt < message.attempt ||
      message.wasRefused !== wasRefused ||
      message.streak.wasTargetAtFault
    ) {
      // A target that sheds load accepts some requests while it refuses others. So only later
      // requests count.
      let suspectFrom = unavailableStatuses.includes(status) ? steadyNow : sentAt;
      // The message has lost attempts before a restart, or under another leader.
      if (!message && attempt > 1 && !wasRefused) {
        suspectFrom = Number.NEGATIVE_INFINITY;
      }

      message = {
        suspectFrom,
        streak: this.#streak,
        wasRefused,
        attempt,
        failures: 0,
        repeats: 0,
        hasHung,
      };

      this.#messages.set(id, message);
      if (this.#messages.size > rememberedMax) {
        const oldestId = this.#messages.keys().next().value!;
        this.#messages.delete(oldestId);
      }
    }

    message.failures += 1;
    message.hasHung = hasHung;

    const isRetry = attempt > 1 || message.failures > 1;
    if (hasHung && isRetry) {
      const hungMs = steadyNow - sentAt;
      this.#untriedUntil = steadyNow + hungMs;
    }
    return message;
  }

  /** Backs off from the target, and returns the message to its position in the queue. */
  #keepPosition(
    lease: string,
    cause: string,
    askedMs: number,
    at: Moment,
    skipped: number,
  ): Settlement {
    this.#lastFailure = { hasHung: false, keptPosition: true };
    this.skipped = skipped;
    this.#backOff(cause, askedMs, at);
    return { release: [lease] };
  }

  #nack(
    delivery: Pushed,
    message: FailedMessage,
    failure: Failure,
    isDown: boolean,
    at: Moment,
  ): Settlement {
    const { id, lease } = delivery;
    const { status, cause, error, askedMs, hasHung } = failure;
    const streak = this.#streak;
    this.#lastFailure = { hasHung, keptPosition: false };
    this.skipped = 0;

    // With these statuses the target itself says that it is unavailable, so they count even for a
    // suspect.
    const isSign = !this.#isSuspect(message) || unavailableStatuses.includes(status);
    const { joinsStreak, otherSigns } = addToStreak(streak, id, isSign);

    if (isDown || streak.signs >= failedMessagesMax) {
      const since = this.#backOff(cause, askedMs, at);
      // A message that fails again is delayed for as long as the outage has lasted, so that all
      // messages get tried.
      const outageMs = message.failures > 1 ? Math.max(0, Math.ceil(at.now - since)) : 0;
      const delayMs = Math.min(delayMsMax, outageMs + 2 * probeDelayMs.first);
      return { nack: [{ lease, delayMs, error, temporary: true }] };
    }

    // Another message has just failed too, so an outage may be starting. This failure uses no
    // attempt, but the next does.
    const isFirstFailure = message.failures === 1 && delivery.attempt === 1;
    const othersFailed = isFirstFailure ? streak.failed.size > 1 : otherSigns > 0;
    let isSpared = joinsStreak && othersFailed;
    let waitMs = retryDelayOf(delivery);
    if (message.wasRefused) {
      isSpared = this.#sparesRefusal(message, status, at) || otherSigns > 0;
      if (isSpared) {
        waitMs = Math.min(waitMs, retryDelayMs.first);
      }
    }

    if (!isSpared) {
      message.attempt = delivery.attempt + 1;
    }
    const delayMs = Math.max(askedMs, waitMs);
    return { nack: [{ lease, delayMs, error, ...(isSpared && { temporary: true }) }] };
  }

  /**
   * Counts a suspect's refusal with a status of an outage, and returns whether it may be the
   * target's fault.
   */
  #sparesRefusal(message: FailedMessage, status: number, { steadyNow }: Moment): boolean {
    message.repeats += 1;

    // A first repeat may begin another outage. A target that limits its load refuses requests right
    // after a backoff.
    const followsBackoff = steadyNow < this.resumeAt + 2 * probeDelayMs.first;
    return message.repeats === 1 || status === 429 || followsBackoff;
  }

  /**
   * Ends an outage. The current backoff goes on, because the success of an older request does not
   * cancel `Retry-After`.
   */
  #works(): void {
    this.outage = undefined;
    this.#backoffs = 0;
    this.skipped = 0;
    if (this.#lastFailure === undefined) {
      return;
    }

    this.#lastFailure = undefined;
    // The failed messages keep the streak in memory, but need none of its ids.
    this.#streak.failed.clear();
    this.#streak = newStreak();
  }

  /** Marks the target as down and delays its requests. Returns the date when the outage began. */
  #backOff(error: string, askedMs: number, { now, steadyNow }: Moment): number {
    this.outage = { since: this.outage?.since ?? now, error };

    // Requests that fail together cause one backoff.
    const isPaused = steadyNow < this.resumeAt;
    let ownMs = 0;
    if (!isPaused) {
      ownMs = backoffMs(probeDelayMs.first, this.#backoffs, probeDelayMs.max);
      this.#backoffs += 1;
    }

    this.resumeAt = Math.max(this.resumeAt, steadyNow + (askedMs || ownMs));
    return this.outage.since;
  }
}

const retryDelayOf = (delivery: Pushed): number =>
  delivery.retryPauseMs ?? backoffMs(retryDelayMs.first, delivery.attempt - 1, retryDelayMs.max);
