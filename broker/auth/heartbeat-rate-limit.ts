// How heartbeats stay out of a user's rate limit.
//
// A worker sends a heartbeat every second, so a few dozen long jobs would use up a small limit. But
// the limit is checked with the token, before the node knows the body or the state of its leases.
// So a call that may be a heartbeat is first paid from a second, larger allowance. If it proves to
// be anything else, it is counted then. With that allowance used up, it is counted at once.
import { limits } from '../../proto/limits.ts';
import { KeyedRateLimiter } from './keyed-rate-limiter.ts';

/**
 * A call that does not count towards its user's rate limit yet. Only the first count has effect.
 */
export interface UncountedCall {
  /** Counts the call like any other. Throws `too_many_requests`. */
  count(): void;
  /**
   * Counts a heartbeat whose worker must learn that a lease has ended. It is refused only if such
   * heartbeats alone exceed the limit.
   */
  countWithEndedLease(): void;
}

/** The users' allowances for heartbeats, beside their rate limit. */
export class HeartbeatRateLimit {
  readonly #calls: KeyedRateLimiter;
  readonly #heartbeats: KeyedRateLimiter;

  constructor(clock: { now(): number }, calls: KeyedRateLimiter) {
    const perSecond = limits.freeHeartbeatsPerSecond;
    this.#calls = calls;
    this.#heartbeats = new KeyedRateLimiter(clock, {
      atOnce: perSecond,
      recoveryMs: 1_000 / perSecond,
      detail: '',
    });
  }

  /** Admits a call that may be a heartbeat. Undefined if the user's allowance is used up. */
  admit(user: string): UncountedCall | undefined {
    if (this.#heartbeats.waitMs(user) > 0) {
      return undefined;
    }
    this.#heartbeats.count(user);

    let isCounted = false;
    const once = (count: () => void) => () => {
      if (isCounted) {
        return;
      }
      isCounted = true;

      // A refused call stays in the allowance, because its body was read.
      count();
      this.#heartbeats.giveBack(user);
    };
    return {
      count: once(() => this.#calls.take(user)),
      countWithEndedLease: once(() => {
        this.#calls.take(`${user}/ended`);
        this.#calls.count(user);
      }),
    };
  }
}
