import type { Context, ContextStore } from '../../client/context-store.ts';
import type { CommonValues } from '../common-options.ts';
import { freeName, leadsTo } from './free-name.ts';
import { authorityOf, nodesOf } from './open-client.ts';

type Env = Readonly<Record<string, string | undefined>>;

/** The address that a node listens on by default. */
export const defaultUrl = 'http://127.0.0.1:7470';

export interface NamedContext {
  readonly name: string;
  readonly context: Context;
}

/**
 * The context to log in to: --context, CHASQUI_CONTEXT or the current one. It need not exist yet. With only --url or
 * CHASQUI_URL, it is named after the address.
 */
export async function contextOf(common: CommonValues, env: Env, store: ContextStore): Promise<NamedContext> {
  const { name, context } = await savedOrNew(common, env, store);
  const ca = (await authorityOf(common.ca, env)) ?? context.ca;
  return { name, context: ca === undefined ? context : { ...context, ca } };
}

async function savedOrNew({ url, context }: CommonValues, env: Env, store: ContextStore): Promise<NamedContext> {
  const all = await store.read();
  const { current, contexts } = all;
  const wantedUrl = url ?? (context === undefined ? env.CHASQUI_URL || undefined : undefined);
  const wantedName = context ?? (url === undefined ? env.CHASQUI_CONTEXT || undefined : undefined);
  const name = wantedName ?? (wantedUrl === undefined ? current : undefined);
  const saved = name === undefined || !Object.hasOwn(contexts, name) ? undefined : contexts[name];
  const nameFor = (url: string) => freeName(nameOf(url), all, (context) => leadsTo(context, url));
  if (wantedUrl === undefined) return { name: name ?? nameFor(defaultUrl), context: saved ?? { nodes: [defaultUrl] } };
  const nodes = nodesOf(wantedUrl);
  const { learned, cluster, ...known } = saved ?? { nodes };
  return { name: name ?? nameFor(nodes[0]!), context: { ...known, nodes } };
}

/** `http://10.0.0.1:7470` → `10.0.0.1:7470`. */
const nameOf = (url: string): string => (URL.canParse(url) ? new URL(url).host : url);
