import { setTimeout as sleep } from 'node:timers/promises';
import { BrokerError } from '../core/broker-error.ts';
import type { AccessClaims } from './access-tokens.ts';
import type { Identity } from './authenticated-user.ts';
import type { KeyedRateLimiter } from './keyed-rate-limiter.ts';

/** The state and checks that all connections of a node share. */
export interface ConnectionHost {
  readonly open: Set<LoggedInConnection>;
  /** The users' rate limit, if the node has one. */
  readonly calls: KeyedRateLimiter | undefined;
  /** Returns why a log-in has ended, or undefined while it is valid. */
  refusalOf(claims: AccessClaims): BrokerError | undefined;
  identify(claims: AccessClaims): Identity;
}

const closed = new BrokerError('unauthenticated', { detail: 'The session is closed.' });

/**
 * The log-in of a long-lived connection, which needs no refresh. It ends when the user is disabled,
 * or when the password, session or service token used to log in stops being valid.
 */
export class LoggedInConnection {
  readonly #host: ConnectionHost;
  readonly #claims: AccessClaims;
  readonly #ended = new AbortController();

  constructor(host: ConnectionHost, claims: AccessClaims) {
    this.#host = host;
    this.#claims = claims;
    host.open.add(this);
  }

  get user(): string {
    return this.#claims.user;
  }

  get sessionId(): string {
    return this.#claims.sessionId;
  }

  /** Aborts when the log-in ends. The reason is a `BrokerError`. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /**
   * Returns the connection's user and permissions for one broker operation, and counts that
   * operation against the user's rate limit. Throws if the connection is no longer logged in.
   */
  readonly identify = (): Identity => {
    const identity = this.identity();
    this.#host.calls?.take(this.user);
    return identity;
  };

  /** Like `identify`, but not counted against the rate limit. */
  identity(): Identity {
    if (!this.isValid()) {
      throw this.signal.reason;
    }
    return this.#host.identify(this.#claims);
  }

  /**
   * Waits until the user's rate limit allows one operation, and counts it. The wait ends early with
   * the log-in, or if `hasLeft` says so. Connects have an allowance of their own, because waiting
   * publishers take every free call.
   */
  async waitForTurn(kind: 'publish' | 'connect', hasLeft?: () => boolean): Promise<void> {
    const { calls } = this.#host;
    if (calls === undefined) {
      return;
    }
    const key = kind === 'connect' ? `${this.user}/connect` : this.user;
    while (calls.waitMs(key) > 0) {
      if (this.signal.aborted || hasLeft?.()) {
        return;
      }
      await sleep(calls.waitMs(key), undefined, { signal: this.signal }).catch(() => undefined);
    }
    calls.count(key);
  }

  /** Checks the log-in again, and ends it if it is no longer valid. */
  isValid(): boolean {
    const refusal = this.#host.refusalOf(this.#claims);
    if (refusal !== undefined) {
      this.close(refusal);
    }
    return !this.signal.aborted;
  }

  close(reason = closed): void {
    this.#host.open.delete(this);
    this.#ended.abort(reason);
  }
}
