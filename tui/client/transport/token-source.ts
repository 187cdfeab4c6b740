import type { Tokens } from '../../../proto/http/users.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { callSafely } from '../safe-callbacks.ts';
import type { CallResponse } from './transport.ts';

/** Supplies the access token for each call. */
export interface TokenSource {
  readonly hasToken: boolean;
  /** Whether `renew` can get a new token. */
  readonly canRenew?: boolean;
  /** The token that `current` would return without waiting. Undefined if there is none. */
  readonly fresh: string | undefined;
  /**
   * The token to send; `undefined` for a call without one. Renews it first when it is about to
   * expire.
   */
  current(): Promise<string | undefined>;
  /**
   * Gets a new access token to replace the one that a node refused. Undefined if there is no way to
   * get one.
   */
  renew(refused: string): Promise<string | undefined>;
}

export function fixedTokenSource(token: string | undefined): TokenSource {
  const source = {
    hasToken: token !== undefined,
    fresh: undefined as string | undefined,
    async current() {
      if (token !== undefined) {
        source.fresh ??= trimmedToken(token);
      }
      return source.fresh;
    },
    renew: async () => undefined,
  };
  return source;
}

/**
 * Trims white space from an access token, such as the line end from a file.
 * @throws ChasquiError `invalid_request` if it cannot be a token
 */
function trimmedToken(given: string): string {
  const token = given.trim();
  if (/^[\x21-\x7e]+$/.test(token)) {
    return token;
  }
  const detail =
    'The access token is empty, or has a space, a line break or another character that no token has.';
  throw new ChasquiError('invalid_request', { detail });
}

export interface HeldTokens {
  readonly accessToken?: string | undefined;
  /** Expiry of the access token, RFC 3339. */
  readonly expiresAt?: string | undefined;
}

/**
 * Smallest clock difference between client and node for which a token's expiry is corrected.
 * Smaller clock differences are ignored, because an HTTP date has only whole seconds.
 */
const clockErrorMs = 5_000;

/**
 * Returns the tokens of a response, with `expiresAt` converted from the node's clock to this
 * machine's.
 */
export function tokensOf({ body, sentAt = '' }: Pick<CallResponse, 'body' | 'sentAt'>): Tokens {
  const tokens = body as Tokens;
  const aheadMs = Date.now() - Date.parse(sentAt);
  if (!(Math.abs(aheadMs) > clockErrorMs)) {
    return tokens;
  }
  return { ...tokens, expiresAt: new Date(Date.parse(tokens.expiresAt) + aheadMs).toISOString() };
}

/**
 * An access token is renewed this long before it expires, so it cannot expire while a call travels.
 */
const aheadMs = 30_000;
/** Delay after a failed renewal, while the old token is still valid. */
const againAfterMs = 5_000;

/** Exchanges a refresh token for new tokens. The last access token helps to explain a refusal. */
export type RefreshTokens = (refreshToken: string, lastAccessToken?: string) => Promise<Tokens>;

/** Keeps an access token fresh. Concurrent calls share one renewal. */
export class RefreshingTokenSource implements TokenSource {
  readonly hasToken = true;
  readonly canRenew = true;
  /** Fetches and saves new tokens. `refused` is the access token that must be replaced. */
  readonly #exchange: (refused: string | undefined) => Promise<HeldTokens>;
  #token: string | undefined;
  /**
   * When to renew the access token, in `performance.now()` ms, because the wall clock may be wrong
   * or jump.
   */
  #renewAt = 0;
  #expiresAt = 0;
  #renewing: Promise<string> | undefined;

  constructor(held: HeldTokens, exchange: (refused: string | undefined) => Promise<HeldTokens>) {
    this.#exchange = exchange;
    if (held.accessToken !== undefined) {
      this.#hold(held);
    }
  }

  get fresh(): string | undefined {
    return performance.now() < this.#renewAt ? this.#token : undefined;
  }

  async current(): Promise<string> {
    try {
      return this.fresh ?? (await this.renew(this.#token));
    } catch (error) {
      if (this.#token === undefined || performance.now() >= this.#expiresAt) {
        throw error;
      }
      this.#renewAt = performance.now() + againAfterMs;
      return this.#token;
    }
  }

  async renew(refused: string | undefined): Promise<string> {
    if (this.#token !== undefined && this.#token !== refused) {
      return this.#token;
    }
    this.#renewing ??= this.#exchange(refused)
      .then((held) => this.#hold(held))
      .finally(() => {
        this.#renewing = undefined;
      });
    return this.#renewing;
  }

  #hold(held: HeldTokens): string {
    if (held.accessToken === undefined) {
      throw new ChasquiError('unauthenticated');
    }
    this.#token = held.accessToken;
    const left =
      held.expiresAt === undefined
        ? Number.POSITIVE_INFINITY
        : Date.parse(held.expiresAt) - Date.now();
    this.#expiresAt = performance.now() + left;
    // A short-lived token is still used for nine tenths of its life.
    this.#renewAt = this.#expiresAt - Math.min(aheadMs, left / 10);
    return this.#token;
  }
}

/**
 * A token source for a refresh token that the application stores. `onTokens` is awaited after each
 * rotation.
 */
export function refreshingTokenSource(
  refreshToken: string,
  refresh: RefreshTokens,
  onTokens?: (tokens: Tokens) => void | Promise<void>,
): TokenSource {
  let latest = refreshToken.trim();
  return new RefreshingTokenSource({}, async (refused) => {
    const tokens = await refresh(latest, refused);
    latest = tokens.refreshToken ?? latest;
    await callSafely('onTokens', () => onTokens?.(tokens));
    return tokens;
  });
}

/** Fetches an access token, for example from the application's own server. */
export type FetchToken = () => string | Promise<string>;

/**
 * A token source that asks the application. If `fetchToken` fails, the call fails with
 * `unreachable`, so feeds and consumers try again. A ChasquiError that it throws is passed on.
 */
export function fetchingTokenSource(fetchToken: FetchToken, option = 'token'): TokenSource {
  return new RefreshingTokenSource({}, async () => {
    try {
      const token = await fetchToken();
      if (typeof token !== 'string') {
        throw new TypeError('it returned no text');
      }
      return { accessToken: trimmedToken(token) };
    } catch (cause) {
      if (cause instanceof ChasquiError) {
        throw cause;
      }
      const why = cause instanceof Error ? cause.message : String(cause);
      throw new ChasquiError('unreachable', {
        detail: `The \`${option}\` function failed: ${why}`,
        cause,
      });
    }
  });
}
