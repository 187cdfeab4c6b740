import { type ContextMark, markOf } from '../../client/context-mark.ts';
import { ContextStore } from '../../client/context-store.ts';

/** The colour and protection of a saved context. A connection by URL has neither. */
export async function markOfContext(name: string): Promise<ContextMark> {
  const { contexts } = await new ContextStore().read();
  return Object.hasOwn(contexts, name) ? markOf(contexts[name]) : {};
}
