import type { Context, ContextStore } from '../../client/context-store.ts';
import { CommandError, usageError } from '../command-error.ts';
import { authorityOf } from '../connection/open-client.ts';

/** @throws CommandError `usage` */
export function checkContextName(name: string): void {
  if (!/^[A-Za-z0-9._:@-]{1,128}$/.test(name)) throw usageError(`"${name}" is not a name: A-Z a-z 0-9 . _ : @ - only.`);
}

/** @throws CommandError `usage` */
export function checkNodeAddress(node: string): void {
  if (URL.canParse(node) && /^https?:$/.test(new URL(node).protocol)) return;
  throw usageError(`"${node}" is not the address of a node: write http://HOST:PORT.`);
}

interface Place {
  readonly nodes: readonly string[];
  /** Path of the nodes' CA certificate. */
  readonly ca: string | undefined;
}

/**
 * Validates a new context and returns it, without saving it.
 * @throws (rejects with) CommandError `usage`, `context_exists`; ChasquiError `invalid_request` when `ca` is no
 * certificate
 */
export async function newContext(store: ContextStore, name: string, { nodes, ca }: Place): Promise<Context> {
  checkContextName(name);
  for (const node of nodes) checkNodeAddress(node);
  const { contexts } = await store.read();
  if (Object.hasOwn(contexts, name)) throw new CommandError('context_exists', `There is a context ${name} already.`);
  const authority = await authorityOf(ca, {});
  return { nodes, ...(authority === undefined ? {} : { ca: authority }) };
}
