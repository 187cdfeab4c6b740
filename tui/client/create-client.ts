import { loginDetails } from '../../proto/error-catalogue.ts';
import { userPaths } from '../../proto/http/paths.ts';
import type { Tokens } from '../../proto/http/users.ts';
import { Chasqui } from './chasqui.ts';
import { ChasquiError } from './chasqui-error.ts';
import type { OpenPool } from './connections/connection-pool-types.ts';
import { NodeDiscovery, type OnLearned } from './nodes/node-discovery.ts';
import type { LearnedNodes } from './nodes/node-list.ts';
import type { Outage } from './nodes/outage-reporter.ts';
import { AuthorizedCalls } from './transport/authorized-calls.ts';
import { type Backoff, checkedBackoff, leaseRetryMs } from './transport/backoff.ts';
import {
  type FetchToken,
  fetchingTokenSource,
  fixedTokenSource,
  type RefreshTokens,
  refreshingTokenSource,
  type TokenSource,
  tokensOf,
} from './transport/token-source.ts';
import { type Retry, Transport } from './transport/transport.ts';
import type { MethodUsage } from './unknown-option-checks.ts';

/** Client options that work in every runtime. */
export interface ClientOptions {
  /**
   * Node addresses, as `http://HOST:PORT`. The client learns the other nodes from one. For a
   * cluster, give several: one of them must respond when the client starts, and again after a
   * restore or a `cluster recover`.
   */
  readonly nodes?: string | readonly string[] | undefined;
  /**
   * Whether to use nodes learned from the cluster. Default true. Set it to false if all traffic
   * must go through a proxy.
   */
  readonly learnNodes?: boolean | undefined;
  /**
   * The access token that authenticates each call, or a function that fetches one. The function is
   * called before the first call, and again when a node refuses the token.
   */
  readonly token?: string | FetchToken | undefined;
  /**
   * A refresh token, instead of `token`. The client fetches access tokens and renews them before
   * they expire.
   */
  readonly refreshToken?: string | undefined;
  /**
   * Called and awaited after each token rotation. Save the new refresh token: the old one expires
   * soon.
   */
  readonly onTokens?: ((tokens: Tokens) => void | Promise<void>) | undefined;
  /**
   * Timeout of each call including its retries, in ms. A long-poll's wait is added to it. Default
   * 30 s.
   */
  readonly timeoutMs?: number | undefined;
  /** Size of the send buffer: the maximum bytes of unconfirmed messages. Default 64 MiB. */
  readonly unsentBytesMax?: number | undefined;
  /**
   * Exponential backoff between retries. Default: from 50 ms up to 5 s. During a failover, at most
   * 2 s. During an outage, heartbeats and acks wait at most 500 ms.
   */
  readonly backoff?: Backoff | undefined;
  /**
   * Called before each retry. It may throw to give up a call that the program made. A worker only
   * prints the error.
   */
  readonly onRetry?: ((retry: Retry) => void) | undefined;
  /**
   * Called when no node has responded for two seconds, and again with `isOver` when one does.
   * Default: prints a line with `console.warn`.
   */
  readonly onOutage?: ((outage: Outage) => void) | undefined;
}

/** The usage of `connect` in every runtime. */
export const connectUsage: MethodUsage<ClientOptions> = {
  call: 'connect(…)',
  takes: {
    nodes: true,
    token: true,
    refreshToken: true,
    onTokens: true,
    learnNodes: true,
    timeoutMs: true,
    unsentBytesMax: true,
    backoff: true,
    onRetry: true,
    onOutage: true,
  },
  instead: (name) =>
    isAddress(name) ? "connect({ nodes: 'http://HOST:PORT', token })" : undefined,
};
const isAddress = (name: string): boolean =>
  /^$|ur[li]|host|^port|node|address|server|endpoint|broker|connection|context/i.test(name);

const timeoutMsDefault = 30_000;
const unsentBytesMaxDefault = 64 * 1024 * 1024;
const backoffDefault: Backoff = { baseMs: 50, maxMs: 5_000 };
/**
 * Timeout of a token refresh. The refresh locks the file of saved connections, so it must end
 * before other processes treat that lock as abandoned.
 */
const refreshTimeoutMs = 15_000;

/** The nodes that a client connects to, and the source of its tokens. */
export interface ClientEndpoint extends LearnedNodes {
  readonly nodes: readonly string[];
  readonly name?: string;
  readonly onLearned?: OnLearned;
  /** Longer waits are split into several long-polls of this length. Default: no limit. */
  readonly longestPollMs?: number | undefined;
  readonly tokens: (refresh: RefreshTokens) => TokenSource;
}

export function createClient(
  endpoint: ClientEndpoint,
  openPool: OpenPool,
  options: ClientOptions,
): Chasqui {
  const { learnNodes = true } = options;
  const onOutage = options.onOutage ?? undefined;
  const known = {
    nodes: endpoint.nodes,
    learned: learnNodes ? endpoint.learned : [],
    identity: endpoint.identity,
    openPool,
    onOutage,
  };
  const timeoutMs = options.timeoutMs ?? timeoutMsDefault;
  const backoff = checkedBackoff(options.backoff) ?? backoffDefault;
  const transport = new Transport(known, { timeoutMs, backoff, onRetry: options.onRetry });
  const tokens = endpoint.tokens((...held) => refresh(transport, ...held));
  const calls = new AuthorizedCalls(transport, tokens, endpoint.longestPollMs);
  return new Chasqui(transport, calls, {
    discovery: new NodeDiscovery(calls, transport, { learnNodes, ...endpoint }),
    timeoutMs,
    backoff,
    unsentBytesMax: options.unsentBytesMax ?? unsentBytesMaxDefault,
    context: endpoint.name,
  });
}

export function endpointFromOptions(
  addresses: string | readonly string[],
  options: ClientOptions,
): ClientEndpoint {
  const { token, refreshToken, onTokens } = options;
  const nodes = toNodeList(addresses);
  if (token !== undefined && refreshToken !== undefined) {
    throw new ChasquiError('invalid_request', { detail: 'Give either `token` or `refreshToken`.' });
  }
  if (refreshToken !== undefined) {
    return { nodes, tokens: (refresh) => refreshingTokenSource(refreshToken, refresh, onTokens) };
  }
  return {
    nodes,
    tokens: () =>
      typeof token === 'function' ? fetchingTokenSource(token) : fixedTokenSource(token),
  };
}

/**
 * Exchanges a refresh token for new tokens. A retry is safe, because the previous token stays valid
 * for a short time.
 */
async function refresh(
  transport: Transport,
  refreshToken: string,
  lastAccessToken?: string,
): Promise<Tokens> {
  const call = {
    method: 'POST',
    path: userPaths.refresh,
    body: JSON.stringify({ refreshToken }),
    repeatable: true,
    timeoutMs: refreshTimeoutMs,
    // Heartbeats may be waiting for the new token.
    outageDelayMsMax: leaseRetryMs,
  } as const;
  try {
    return tokensOf(await transport.call(call));
  } catch (error) {
    if (lastAccessToken === undefined || (error as ChasquiError).detail !== loginDetails.unknown) {
      throw error;
    }
    // The access token tells the node who issued the login. The first call goes without it, because
    // a gateway may refuse an expired token.
    const explained = await transport.call(call, lastAccessToken).catch((second: ChasquiError) => {
      throw second.code === 'invalid_refresh_token' ? second : error;
    });
    return tokensOf(explained);
  }
}

export function toNodeList(nodes: string | readonly string[]): readonly string[] {
  return (typeof nodes === 'string' ? [nodes] : nodes).map((node) => node.trim());
}
