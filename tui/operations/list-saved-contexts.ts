import {
  type ContextMark,
  ContextStore,
  contextMarkOf,
  type SavedContext,
} from '../client/internal.ts';

export interface NamedContext {
  readonly name: string;
  readonly context: SavedContext;
}

/** A saved connection (context) as it is shown to the user, without its tokens. */
export interface ListedContext extends ContextMark {
  readonly name: string;
  readonly current: boolean;
  /** Node addresses that the user configured, as opposed to discovered ones. */
  readonly nodes: readonly string[];
  /** Further node addresses, last learned from the cluster. */
  readonly learned: readonly string[];
  readonly username?: string | undefined;
  readonly loggedIn: boolean;
}

export async function listContexts(store: ContextStore): Promise<readonly ListedContext[]> {
  const { current, contexts } = await store.read();
  return Object.entries(contexts).map(([name, context]) => {
    const { nodes, learned = [], username, refreshToken, accessToken } = context;
    const loggedIn = (refreshToken ?? accessToken) !== undefined;
    return {
      name,
      current: name === current,
      nodes,
      learned,
      username,
      loggedIn,
      ...contextMarkOf(context),
    };
  });
}

/**
 * Reads the display colour and delete protection of a saved connection. A connection by URL has
 * neither.
 */
export async function markOfContext(name: string): Promise<ContextMark> {
  const { contexts } = await new ContextStore().read();
  return Object.hasOwn(contexts, name) ? contextMarkOf(contexts[name]) : {};
}
