import type { Context, Contexts } from '../../client/context-store.ts';

/** Returns the first of `wanted`, `wanted-2`, `wanted-3` … that is unused or already belongs to this node. */
export function freeName(wanted: string, { contexts }: Contexts, isOfThisNode: (context: Context) => boolean): string {
  for (let count = 1; ; count += 1) {
    const name = count === 1 ? wanted : `${wanted}-${count}`;
    if (!Object.hasOwn(contexts, name) || isOfThisNode(contexts[name]!)) return name;
  }
}

/** Whether the context has a node at this address. */
export function leadsTo({ nodes, learned = [] }: Context, address: string): boolean {
  return [...nodes, ...learned].some((node) => originOf(node) === originOf(address));
}

const originOf = (address: string): string => (URL.canParse(address) ? new URL(address).origin : address);
