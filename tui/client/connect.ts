import { userPaths } from '../../proto/http/paths.ts';
import type { Tokens } from '../../proto/http/users.ts';
import { AuthorizedCalls } from './authorized-calls.ts';
import type { Backoff } from './backoff.ts';
import { Chasqui } from './chasqui.ts';
import { ChasquiError } from './chasqui-error.ts';
import { type Context, ContextStore, joinAuthorities, readAuthority } from './context-store.ts';
import { NodeDiscovery, type OnLearned } from './node-discovery.ts';
import {
  fixedToken,
  type HeldTokens,
  RefreshedToken,
  refreshedToken,
  type TokenSource,
  tokensOf,
} from './token-source.ts';
import { type Retry, Transport } from './transport.ts';

export interface ConnectOptions {
  /**
   * Node addresses, as `http://HOST:PORT`. One is enough, because the client learns the others. Several let it start
   * while one is down.
   */
  readonly nodes?: string | readonly string[] | undefined;
  /**
   * Whether to use nodes learned from the cluster. Default true. Set it to false if all traffic must go through a
   * proxy.
   */
  readonly learnNodes?: boolean | undefined;
  /** The CA certificate of the nodes, as PEM. Needed only for a private CA. */
  readonly ca?: string | undefined;
  /** The access token that authenticates each call. */
  readonly token?: string | undefined;
  /** A refresh token, instead of `token`. The client fetches access tokens and renews them before they expire. */
  readonly refreshToken?: string | undefined;
  /** Called and awaited after each token rotation. Save the new refresh token: the old one expires soon. */
  readonly onTokens?: ((tokens: Tokens) => void | Promise<void>) | undefined;
  /** Name of a saved connection (context). It replaces `nodes` and the tokens. `ca` is trusted besides its own. */
  readonly context?: string | undefined;
  /** Timeout of each call including its retries, in ms. A long-poll's wait is added to it. Default 30 s. */
  readonly timeoutMs?: number | undefined;
  /** Size of the send buffer: the most bytes of messages that await the broker's confirmation. Default 64 MiB. */
  readonly unsentBytesMax?: number | undefined;
  /** Waits between retries. Default: from 50 ms up to 5 s. */
  readonly backoff?: Backoff | undefined;
  /** Called before each retry. */
  readonly onRetry?: ((retry: Retry) => void) | undefined;
}

const timeoutMsDefault = 30_000;
const unsentBytesMaxDefault = 64 * 1024 * 1024;
const backoffDefault: Backoff = { baseMs: 50, maxMs: 5_000 };
/**
 * Timeout of a token refresh. The refresh locks the file of saved connections, so it must end before other processes
 * treat that lock as abandoned.
 */
const refreshTimeoutMs = 15_000;
/** A saved access token is reused only if it is valid for at least this long. */
const freshMs = 30_000;

interface Origin {
  readonly nodes: readonly string[];
  readonly name?: string;
  /** Node addresses that an earlier client learned from the cluster. */
  readonly learned?: readonly string[] | undefined;
  readonly ca?: string | undefined;
  readonly onLearned?: OnLearned;
  readonly tokens: (refresh: (refreshToken: string) => Promise<Tokens>) => TokenSource;
}

/**
 * Creates a client. Makes no request. The connection comes from the first of these: the options; `CHASQUI_URL`
 * (comma-separated) with `CHASQUI_TOKEN` and `CHASQUI_CA` (a file); the context in `CHASQUI_CONTEXT`; the current
 * context. Without a token, calls are anonymous.
 * @throws (rejects with) ChasquiError `unauthenticated` when there is no context, `invalid_request` when an option is
 * wrong.
 */
export async function connect(options: ConnectOptions = {}): Promise<Chasqui> {
  const origin = await originOf(options);
  const { learnNodes = true } = options;
  const known = learnNodes ? origin : { nodes: origin.nodes, ca: origin.ca };
  const timeoutMs = options.timeoutMs ?? timeoutMsDefault;
  const backoff = options.backoff ?? backoffDefault;
  const transport = new Transport(known, { timeoutMs, backoff, onRetry: options.onRetry });
  const tokens = origin.tokens((refreshToken) => refresh(transport, refreshToken));
  const calls = new AuthorizedCalls(transport, tokens);
  return new Chasqui(transport, calls, {
    discovery: new NodeDiscovery(calls, transport, { learnNodes, ...origin }),
    timeoutMs,
    backoff,
    unsentBytesMax: options.unsentBytesMax ?? unsentBytesMaxDefault,
    context: origin.name,
  });
}

async function originOf(options: ConnectOptions): Promise<Origin> {
  const { CHASQUI_URL, CHASQUI_TOKEN, CHASQUI_CONTEXT, CHASQUI_CA } = process.env;
  if (options.context !== undefined) return fromContext(options.context, options.ca);
  if (options.nodes !== undefined) return fromOptions(toList(options.nodes), options);
  if (options.token !== undefined || options.refreshToken !== undefined)
    throw new ChasquiError('invalid_request', { detail: 'A token needs `nodes`: the addresses it is for.' });
  const givenCa = options.ca ?? (CHASQUI_CA ? await readAuthority(CHASQUI_CA) : undefined);
  if (CHASQUI_URL)
    return {
      nodes: toList(CHASQUI_URL.split(',')),
      ca: givenCa,
      tokens: () => fixedToken(CHASQUI_TOKEN || undefined),
    };
  const origin = await fromContext(CHASQUI_CONTEXT || undefined, givenCa);
  if (!CHASQUI_TOKEN) return origin;
  const { nodes, learned, ca } = origin;
  return { nodes, learned, ca, tokens: () => fixedToken(CHASQUI_TOKEN) };
}

function fromOptions(nodes: readonly string[], { ca, token, refreshToken, onTokens }: ConnectOptions): Origin {
  if (token !== undefined && refreshToken !== undefined)
    throw new ChasquiError('invalid_request', { detail: 'Give either `token` or `refreshToken`.' });
  if (refreshToken === undefined) return { nodes, ca, tokens: () => fixedToken(token) };
  return { nodes, ca, tokens: (refresh) => refreshedToken(refreshToken, refresh, onTokens) };
}

async function fromContext(wanted: string | undefined, givenCa: string | undefined): Promise<Origin> {
  const store = new ContextStore();
  const { name, context } = await store.get(wanted);
  const tokens: Origin['tokens'] = (refresh) =>
    context.refreshToken === undefined
      ? fixedToken(context.accessToken)
      : new RefreshedToken(context, (refused) => exchange(store, name, refused, refresh));
  const { nodes, learned } = context;
  const ca = joinAuthorities(context.ca, givenCa);
  return { nodes, learned, ca, name, tokens, onLearned: (urls) => keepLearned(store, name, context, urls) };
}

/** Stores discovered node addresses in a saved connection, unless its configured addresses have changed meanwhile. */
async function keepLearned(
  store: ContextStore,
  name: string,
  { nodes }: Context,
  learned: readonly string[],
): Promise<void> {
  await store.change((all) => {
    const context = all.contexts[name];
    if (context === undefined || context.nodes.join() !== nodes.join()) return all;
    return { ...all, contexts: { ...all.contexts, [name]: { ...context, learned } } };
  });
}

/**
 * Refreshes a saved connection's tokens under the file lock. A refresh token works once, and another process may have
 * used it already.
 */
async function exchange(
  store: ContextStore,
  name: string,
  refused: string | undefined,
  refresh: (refreshToken: string) => Promise<Tokens>,
): Promise<HeldTokens> {
  const after = await store.change(async (all) => {
    const context = all.contexts[name];
    if (context?.refreshToken === undefined)
      throw new ChasquiError('unauthenticated', {
        detail: `The context ${name} was logged out: run \`chasqui login\`.`,
      });
    if (context.accessToken !== refused && isFresh(context)) return all;
    const { accessToken, expiresAt, refreshToken = context.refreshToken } = await refresh(context.refreshToken);
    return { ...all, contexts: { ...all.contexts, [name]: { ...context, accessToken, expiresAt, refreshToken } } };
  });
  return after.contexts[name]!;
}

function isFresh({ accessToken, expiresAt }: Context): boolean {
  return accessToken !== undefined && expiresAt !== undefined && Date.parse(expiresAt) - Date.now() > freshMs;
}

/**
 * Exchanges a refresh token for new tokens. A retry is safe, because the previous token stays valid for a short time.
 */
async function refresh(transport: Transport, refreshToken: string): Promise<Tokens> {
  const answer = await transport.call({
    method: 'POST',
    path: userPaths.refresh,
    body: JSON.stringify({ refreshToken }),
    repeatable: true,
    timeoutMs: refreshTimeoutMs,
  });
  return tokensOf(answer);
}

function toList(nodes: string | readonly string[]): readonly string[] {
  return (typeof nodes === 'string' ? [nodes] : nodes).map((node) => node.trim());
}
