import { identityText } from '../../proto/http/broker-identity-header.ts';
import { emptyVariableProblem } from '../../proto/shared/text/empty-variables.ts';
import type { Chasqui } from './chasqui.ts';
import { ChasquiError } from './chasqui-error.ts';
import { undiciPools } from './connections/undici-pool.ts';
import {
  ContextStore,
  joinCaCertificates,
  readCaCertificates,
  type SavedContext,
} from './contexts/context-store.ts';
import {
  type ClientEndpoint,
  type ClientOptions,
  connectUsage,
  createClient,
  endpointFromOptions,
  toNodeList,
} from './create-client.ts';
import type { OnLearned } from './nodes/node-discovery.ts';
import type { LearnedNodes } from './nodes/node-list.ts';
import {
  fixedTokenSource,
  type HeldTokens,
  RefreshingTokenSource,
  type RefreshTokens,
} from './transport/token-source.ts';
import { knownOptions, type MethodUsage } from './unknown-option-checks.ts';

export interface ConnectOptions extends ClientOptions {
  /** The CA certificate of the nodes, as PEM. Needed only for a private CA. */
  readonly ca?: string | undefined;
  /**
   * Name of a saved connection (context). It replaces `nodes` and the tokens. If you also give
   * `ca`, the client trusts both that certificate and the context's.
   */
  readonly context?: string | undefined;
  /**
   * With `auto`, the default, the client sends, receives and settles over a WebSocket if the node
   * and every proxy allow it. `rest` makes every call a plain HTTP request.
   */
  readonly transport?: 'auto' | 'rest' | undefined;
}

interface Origin extends ClientEndpoint {
  readonly ca?: string | undefined;
}

const usage: MethodUsage<ConnectOptions> = {
  ...connectUsage,
  takes: { ...connectUsage.takes, ca: true, context: true, transport: true },
};

/** A saved access token is reused only if it is valid for at least this long. */
const freshMs = 30_000;

/**
 * Creates a client. Makes no request. The connection comes from the first of these: the options;
 * `CHASQUI_URL` (comma-separated) with `CHASQUI_TOKEN` and `CHASQUI_CA` (a file or PEM text); the
 * context in `CHASQUI_CONTEXT`; the current context. Without a token, calls are anonymous.
 * @throws (rejects with) ChasquiError `unauthenticated` when there is no context, `invalid_request`
 * when an option is wrong.
 */
export async function connect(options: ConnectOptions = {}): Promise<Chasqui> {
  options = knownOptions(options, usage);
  const transport = options.transport ?? 'auto';
  if (transport !== 'auto' && transport !== 'rest') {
    throw new ChasquiError('invalid_request', {
      detail: "The option `transport` is 'auto' or 'rest'.",
    });
  }
  const origin = await originOf(options);
  return createClient(origin, undiciPools(origin.ca, transport), options);
}

/**
 * Creates a client for a context's addresses, without its tokens. The context need not be saved.
 */
export function connectWithoutLogin(
  context: SavedContext,
  options: ClientOptions,
  onLearned: OnLearned,
): Chasqui {
  const endpoint = {
    ...addressesOf(context),
    onLearned,
    tokens: () => fixedTokenSource(undefined),
  };
  return createClient(endpoint, undiciPools(context.ca), options);
}

async function originOf(options: ConnectOptions): Promise<Origin> {
  const { CHASQUI_URL, CHASQUI_TOKEN, CHASQUI_CONTEXT, CHASQUI_CA } = process.env;
  if (options.context !== undefined) {
    return fromContext(options.context, options.ca);
  }
  if (options.nodes !== undefined) {
    return { ...endpointFromOptions(options.nodes, options), ca: options.ca };
  }
  if (options.token !== undefined || options.refreshToken !== undefined) {
    throw new ChasquiError('invalid_request', {
      detail: 'A token needs `nodes`: the addresses it is for.',
    });
  }
  const detail = emptyVariableProblem(process.env);
  if (detail !== undefined) {
    throw new ChasquiError('invalid_request', { detail });
  }
  const givenCa = options.ca ?? (CHASQUI_CA ? readCaCertificates(CHASQUI_CA) : undefined);
  if (CHASQUI_URL) {
    return {
      nodes: toNodeList(CHASQUI_URL.split(',')),
      ca: givenCa,
      tokens: () => fixedTokenSource(CHASQUI_TOKEN || undefined),
    };
  }
  const origin = await fromContext(CHASQUI_CONTEXT || undefined, givenCa);
  if (!CHASQUI_TOKEN) {
    return origin;
  }
  const { nodes, learned, identity, ca } = origin;
  return { nodes, learned, identity, ca, tokens: () => fixedTokenSource(CHASQUI_TOKEN) };
}

async function fromContext(
  wanted: string | undefined,
  givenCa: string | undefined,
): Promise<Origin> {
  const store = new ContextStore();
  const { name, context } = await store.get(wanted);
  const tokens: Origin['tokens'] = (refresh) =>
    context.refreshToken === undefined
      ? fixedTokenSource(context.accessToken)
      : new RefreshingTokenSource(context, (refused) => exchange(store, name, refused, refresh));
  const ca = joinCaCertificates(context.ca, givenCa);
  return {
    ...addressesOf(context),
    ca,
    name,
    tokens,
    onLearned: (found) => keepLearned(store, name, context, found),
  };
}

function addressesOf({ nodes, learned, identity, accessToken }: SavedContext) {
  return { nodes, learned, identity: identity ?? identityInToken(accessToken) };
}

/**
 * Reads the cluster id from the audience of an access token. A context from before 0.7.0 has no
 * identity, and would lose its failover without this.
 */
function identityInToken(token = ''): string | undefined {
  const [, claims = ''] = token.split('.');
  try {
    const { aud } = JSON.parse(Buffer.from(claims, 'base64url').toString());
    return typeof aud === 'string' ? identityText({ cluster: aud }) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Stores discovered node addresses in a saved connection, unless its configured addresses have
 * changed meanwhile.
 */
async function keepLearned(
  store: ContextStore,
  name: string,
  { nodes }: SavedContext,
  { learned, identity }: LearnedNodes,
): Promise<void> {
  await store.change((all) => {
    const context = all.contexts[name];
    if (context === undefined || context.nodes.join() !== nodes.join()) {
      return all;
    }
    return { ...all, contexts: { ...all.contexts, [name]: { ...context, learned, identity } } };
  });
}

/**
 * Refreshes a saved connection's tokens under the file lock. A refresh token works once, and
 * another process may have used it already.
 */
async function exchange(
  store: ContextStore,
  name: string,
  refused: string | undefined,
  refresh: RefreshTokens,
): Promise<HeldTokens> {
  const after = await store.change(async (all) => {
    const context = all.contexts[name];
    if (context?.refreshToken === undefined) {
      throw new ChasquiError('unauthenticated', {
        detail: `The context ${name} was logged out: run \`chasqui login\`.`,
      });
    }
    if (context.accessToken !== refused && isFresh(context)) {
      return all;
    }
    const {
      accessToken,
      expiresAt,
      refreshToken = context.refreshToken,
    } = await refresh(context.refreshToken, context.accessToken);
    return {
      ...all,
      contexts: { ...all.contexts, [name]: { ...context, accessToken, expiresAt, refreshToken } },
    };
  });
  return after.contexts[name]!;
}

function isFresh({ accessToken, expiresAt }: SavedContext): boolean {
  return (
    accessToken !== undefined &&
    expiresAt !== undefined &&
    Date.parse(expiresAt) - Date.now() > freshMs
  );
}
