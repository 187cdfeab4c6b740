import type { Deliveries } from '../../../proto/http/messages.ts';
import { missingNameSegment } from '../../../proto/http/paths.ts';
import { ChasquiError, missingNameError } from '../chasqui-error.ts';
import { keepPayloadText } from '../receive/payload-bytes.ts';
import { printCallbackError } from '../safe-callbacks.ts';
import type { CarriedCall, FirstTry } from './attempt-runner.ts';
import {
  isReceive,
  type MessageCall,
  type MessageResponse,
  restCallOf,
} from './message-call-types.ts';
import { isExpiryInDoubt } from './retry-rules.ts';
import type { TokenSource } from './token-source.ts';
import type { CallResponse, RestCall, Transport } from './transport.ts';

/**
 * Errors that a new token may fix: the token expired, or the user logged in again in another
 * window.
 */
export const renewable: ReadonlySet<string> = new Set(['token_expired', 'invalid_token']);

/**
 * Adds the access token to each call. When a node refuses the token, renews it and retries once.
 */
export class AuthorizedCalls {
  readonly #transport: Transport;
  readonly #tokens: TokenSource;
  /**
   * Longest long-poll to ask for. After a proxy cuts one off, it is half of the time that this poll
   * lasted.
   */
  #longestPollMs: number;

  constructor(transport: Transport, tokens: TokenSource, longestPollMs = Number.POSITIVE_INFINITY) {
    this.#transport = transport;
    this.#tokens = tokens;
    this.#longestPollMs = longestPollMs;
  }

  /** Whether the client has a token to authenticate with. Without one, calls are anonymous. */
  get hasToken(): boolean {
    return this.#tokens.hasToken;
  }

  /**
   * Makes a send, receive or settle.
   * @throws (rejects with) ChasquiError, or the reason of the call's signal.
   */
  carry(call: MessageCall): Promise<MessageResponse> {
    const token = this.#tokens.fresh;
    return token === undefined
      ? this.#carryOn(call)
      : this.#transport.tryOnSocket(call, token, this.#carryOn);
  }

  /** Records that the node at `url` refused a message that another node may take. */
  refusedBy(url: string): void {
    this.#transport.refusedBy(url);
  }

  readonly #carryOn = async (call: MessageCall, first?: FirstTry): Promise<MessageResponse> => {
    if (!isReceive(call)) {
      return this.call({ ...restCallOf(call), onSocket: call }, first);
    }

    const isEmpty = ({ messages }: Deliveries) => messages.length === 0;
    const callFor = (waitMs: number) => ({
      ...restCallOf(call, waitMs),
      onSocket: waitMs === (call.waitMs ?? 0) ? call : undefined,
    });
    const response = await this.#poll(call.waitMs ?? 0, callFor, isEmpty, first);
    return { ...response, requestId: undefined };
  };

  /**
   * Makes a REST call with the access token. If the token is refused, renews it and retries once.
   * @throws ChasquiError, or the reason of the call's signal.
   */
  async call(call: CarriedCall, first?: FirstTry): Promise<CallResponse> {
    if (call.path.includes(missingNameSegment)) {
      throw missingNameError();
    }

    try {
      return await this.#callWithToken(call, first);
    } catch (error) {
      if (!call.isOfWorker || error instanceof ChasquiError || call.signal?.aborted) {
        throw error;
      }

      // A worker shares the renewal of the token with the program's calls, and `onRetry` may have
      // ended it.
      printCallbackError('the renewal of the token', error);
      throw new ChasquiError('unreachable', {
        detail: 'The access token could not be renewed.',
        cause: error,
      });
    }
  }

  async #callWithToken(call: RestCall, first?: FirstTry): Promise<CallResponse> {
    const token = first?.token ?? (await this.#tokens.current());
    const { canRenew } = this.#tokens;
    try {
      return await this.#transport.call(call, token, first, canRenew);
    } catch (error) {
      // A new token is valid by all clocks. Without one, the old token may still be accepted later.
      if (token !== undefined && canRenew && isExpiryInDoubt(error)) {
        const newestToken = await this.#tokens.renew(token).catch(() => token);
        return this.#transport.call(call, newestToken);
      }

      if (token === undefined || !(error instanceof ChasquiError) || !renewable.has(error.code)) {
        throw error;
      }
      const renewed = await this.#tokens.renew(token);
      if (renewed === undefined) {
        throw error;
      }
      return this.#transport.call(call, renewed);
    }
  }

  /**
   * Long-polls for up to `waitMs`, in several shorter polls if a proxy cuts one off. `callFor`
   * builds the request for a given wait, and `isEmpty` recognises a response without data.
   */
  async poll<T>(
    waitMs: number,
    callFor: (waitMs: number) => RestCall,
    isEmpty: (body: T) => boolean,
  ): Promise<T> {
    return (await this.#poll(waitMs, callFor, isEmpty)).body;
  }

  async #poll<T>(
    waitMs: number,
    callFor: (waitMs: number) => RestCall,
    isEmpty: (body: T) => boolean,
    first?: FirstTry,
  ): Promise<{ body: T; repeated: boolean }> {
    const until = performance.now() + waitMs;
    let repeated = false;
    let leftMs = waitMs;
    for (;;) {
      const pollMs = Math.min(leftMs, this.#longestPollMs);
      const begun = performance.now();
      const response = await this.call({ ...callFor(pollMs), waitMs: pollMs }, first);
      const { status, body, bytes } = response;
      repeated ||= response.repeated;
      first = undefined;

      if (status === 504) {
        this.#longestPollMs = Math.floor((performance.now() - begun) / 2);
      } else if (pollMs === leftMs || !isEmpty(body as T)) {
        return { body: withPayloadText<T>(body, bytes), repeated };
      }
      leftMs = Math.max(0, Math.round(until - performance.now()));
    }
  }

  /** Sends a GET to every known node once, and returns the results by node URL. */
  async askEach<T>(call: RestCall): Promise<Map<string, T>> {
    const token = await this.#tokens.current();
    return (await this.#transport.askEach(call, token)) as Map<string, T>;
  }

  /** Makes a REST call and returns its parsed body, without checking that it is a `T`. */
  async ask<T>(call: RestCall): Promise<T> {
    const { body, bytes } = await this.call(call);
    return withPayloadText<T>(body, bytes);
  }
}

function withPayloadText<T>(body: unknown, bytes: Uint8Array): T {
  if (bytes.length > 0) {
    keepPayloadText(bytes, body);
  }
  return body as T;
}

/** The base of each group of REST calls, such as `client.users`. */
export class RestCalls {
  protected readonly calls: AuthorizedCalls;

  constructor(calls: AuthorizedCalls) {
    this.calls = calls;
  }
}
