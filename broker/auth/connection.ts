import { BrokerError } from '../core/broker-error.ts';
import type { AccessClaims } from './access-tokens.ts';
import type { Identity } from './known-user.ts';
import type { Throttle } from './throttle.ts';

/** The state and checks that all connections of a node share. */
export interface ConnectionHost {
  readonly open: Set<Connection>;
  /** The users' rate limit, if the node has one. */
  readonly calls: Throttle | undefined;
  /** Returns why a log-in has ended, or undefined while it is valid. */
  refusalOf(claims: AccessClaims): BrokerError | undefined;
  identify(claims: AccessClaims): Identity;
}

const closed = new BrokerError('unauthenticated', { detail: 'The session is closed.' });

/**
 * The log-in of a long-lived connection, which needs no refresh. It ends when the user is disabled, or when the
 * password, session or service token used to log in stops being valid.
 */
export class Connection {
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

  /** Aborts when the log-in ends. The reason is a `BrokerError`. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /**
   * Returns the connection's user and rights for one broker operation, and counts that operation against the user's
   * rate limit. Throws if the connection is no longer logged in.
   */
  readonly identify = (): Identity => {
    if (!this.isValid()) throw this.signal.reason;
    return this.#host.identify(this.#claims);
  };

  /** Counts one operation against the user's rate limit and returns 0. If the limit is used up, returns the ms to wait. */
  takeCall(): number {
    const { calls } = this.#host;
    const waitMs = Math.max(0, calls?.waitMs(this.user) ?? 0);
    if (waitMs === 0) calls?.count(this.user);
    return waitMs;
  }

  /** Checks the log-in again, and ends it if it is no longer valid. */
  isValid(): boolean {
    const refusal = this.#host.refusalOf(this.#claims);
    if (refusal !== undefined) this.close(refusal);
    return !this.signal.aborted;
  }

  close(reason = closed): void {
    this.#host.open.delete(this);
    this.#ended.abort(reason);
  }
}
