import { type ContextColor, type ContextMark, markOf } from '../../client/context-mark.ts';
import type { ContextStore } from '../../client/context-store.ts';
import { findContext } from './find-context.ts';

/** Changes to a context's colour and protection. Omitted fields keep their value. */
export interface WantedMark {
  readonly color?: ContextColor | 'none' | undefined;
  readonly protected?: boolean | undefined;
}

/**
 * Changes a context's colour and protection, and returns the result.
 * @throws (rejects with) CommandError `context_not_found`
 */
export async function markContext(store: ContextStore, name: string, wanted: WantedMark): Promise<ContextMark> {
  await findContext(store, name);
  const { contexts } = await store.change((all) => {
    const { color: before, ...rest } = all.contexts[name]!;
    const color = wanted.color ?? before;
    const context = {
      ...rest,
      ...(color === undefined || color === 'none' ? {} : { color }),
      ...(wanted.protected === undefined ? {} : { protected: wanted.protected }),
    };
    return { ...all, contexts: { ...all.contexts, [name]: context } };
  });
  return markOf(contexts[name]);
}
