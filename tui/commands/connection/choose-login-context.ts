import { defaultUrl } from '../../../proto/node-settings.ts';
import type { CallOptions, Credentials } from '../../client/client.ts';
import {
  ContextStore,
  contextMarkOf,
  type SavedContext,
  type SavedContexts,
} from '../../client/internal.ts';
import type { NamedContext } from '../../operations/list-saved-contexts.ts';
import type { CommonValues } from '../common-options.ts';
import type { Env } from '../shell/shell.ts';
import { type AnonymousClient, readCaOption, splitNodeUrls } from './open-client.ts';

/**
 * Chooses the saved connection (context) to log in to: --context, CHASQUI_CONTEXT or the current
 * one. It need not exist yet. With only --url or CHASQUI_URL, it is named after the address.
 */
export async function chooseLoginContext(
  common: CommonValues,
  env: Env,
  store: ContextStore,
): Promise<NamedContext> {
  const { name, context } = await savedOrNew(common, env, store);
  const ca = readCaOption(common.ca, env) ?? context.ca;
  return { name, context: ca === undefined ? context : { ...context, ca } };
}

async function savedOrNew(
  { url, context }: CommonValues,
  env: Env,
  store: ContextStore,
): Promise<NamedContext> {
  const all = await store.read();
  const { current, contexts } = all;
  const wantedUrl = url ?? (context === undefined ? env.CHASQUI_URL || undefined : undefined);
  const wantedName = context ?? (url === undefined ? env.CHASQUI_CONTEXT || undefined : undefined);
  const name = wantedName ?? (wantedUrl === undefined ? current : undefined);
  const saved = name === undefined || !Object.hasOwn(contexts, name) ? undefined : contexts[name];
  const nameFor = (url: string) =>
    unusedContextName(nameOf(url), all, (context) => hasNodeAddress(context, url));
  if (wantedUrl === undefined) {
    return { name: name ?? nameFor(defaultUrl), context: saved ?? { nodes: [defaultUrl] } };
  }
  const nodes = splitNodeUrls(wantedUrl);
  const { learned, identity, cluster, ...known } = saved ?? { nodes };
  return { name: name ?? nameFor(nodes[0]!), context: { ...known, nodes } };
}

/** Derives a name for a saved connection from its URL: `http://10.0.0.1:7470` → `10.0.0.1:7470`. */
const nameOf = (url: string): string => (URL.canParse(url) ? new URL(url).host : url);

/**
 * Picks a name for a saved connection: the first of `wanted`, `wanted-2`, `wanted-3` … that is
 * unused or already belongs to this node.
 */
export function unusedContextName(
  wanted: string,
  { contexts }: SavedContexts,
  isOfThisNode: (context: SavedContext) => boolean,
): string {
  for (let count = 1; ; count += 1) {
    const name = count === 1 ? wanted : `${wanted}-${count}`;
    if (!Object.hasOwn(contexts, name) || isOfThisNode(contexts[name]!)) {
      return name;
    }
  }
}

/**
 * Chooses the context for a login that must not replace the login of another user: `bob@local` if
 * `local` belongs to somebody else. It gets the addresses of the given context, and its colour and
 * protection unless it has its own.
 */
function contextForUser(
  username: string,
  { name, context }: NamedContext,
  all: SavedContexts,
): NamedContext {
  if ((context.username ?? context.refreshToken ?? context.accessToken ?? username) === username) {
    return { name, context };
  }
  const prefix = `${context.username}@`;
  const broker = name.startsWith(prefix) ? name.slice(prefix.length) : name;
  const first = all.contexts[broker];
  const isFirstUser =
    first?.username === username && context.nodes.some((node) => hasNodeAddress(first, node));
  const own = isFirstUser
    ? broker
    : unusedContextName(`${username}@${broker}`, all, (other) => other.username === username);
  return { name: own, context: { ...context, ...contextMarkOf(all.contexts[own]) } };
}

/** Whether a saved connection is configured with this address. A learned one may lead elsewhere. */
export function hasNodeAddress({ nodes }: SavedContext, address: string): boolean {
  return nodes.some((node) => originOf(node) === originOf(address));
}

const originOf = (address: string): string =>
  URL.canParse(address) ? new URL(address).origin : address;

/**
 * Logs in and stores the session's tokens in a saved connection (context). Without `makeCurrent`,
 * the login of another user stays, and this user gets a context of their own. Returns the name of
 * the context, and the user's name as the broker spells it.
 */
export async function saveSession(
  client: AnonymousClient,
  wanted: NamedContext,
  credentials: Credentials,
  { makeCurrent, ...call }: CallOptions & { readonly makeCurrent: boolean },
): Promise<{ readonly name: string; readonly username: string }> {
  const tokens = await client.sessions.logIn(credentials, call);
  const username = userOfToken(tokens.accessToken) ?? credentials.username;

  const store = new ContextStore();
  const { name, context } = makeCurrent
    ? wanted
    : contextForUser(username, wanted, await store.read());
  const { nodes, ca, ...rest } = context;
  const connection = {
    ...contextMarkOf(rest),
    nodes,
    ...client.learnedNodes(),
    ...(ca === undefined ? {} : { ca }),
  };
  await store.save(name, { ...connection, username, ...tokens }, { makeCurrent });
  return { name, username };
}

/** The user that an access token names. A login ignores case, so the typed name may differ. */
function userOfToken(token: string): string | undefined {
  try {
    const claims = Buffer.from(token.split('.')[1] ?? '', 'base64url');
    const { sub } = JSON.parse(claims.toString());
    return typeof sub === 'string' ? sub : undefined;
  } catch {
    return undefined;
  }
}
