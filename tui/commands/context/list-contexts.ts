import { type ContextMark, markOf } from '../../client/context-mark.ts';
import type { ContextStore } from '../../client/context-store.ts';

/** A saved context without its tokens. */
export interface ListedContext extends ContextMark {
  readonly name: string;
  readonly current: boolean;
  /** Addresses that the user gave. */
  readonly nodes: readonly string[];
  /** Further addresses, last learned from the cluster. */
  readonly learned: readonly string[];
  readonly username?: string | undefined;
  readonly loggedIn: boolean;
}

export async function listContexts(store: ContextStore): Promise<readonly ListedContext[]> {
  const { current, contexts } = await store.read();
  return Object.entries(contexts).map(([name, context]) => {
    const { nodes, learned = [], username, refreshToken, accessToken } = context;
    const loggedIn = (refreshToken ?? accessToken) !== undefined;
    return { name, current: name === current, nodes, learned, username, loggedIn, ...markOf(context) };
  });
}
