import {
  contextNamePattern,
  nameProblem,
} from '../../../proto/shared/text/pattern-descriptions.ts';
import { withoutSecrets } from '../../../proto/shared/text/redact-secrets.ts';
import {
  type ContextColor,
  type ContextMark,
  type ContextStore,
  contextMarkOf,
  parseNodeAddress,
  type SavedContext,
} from '../../client/internal.ts';
import { CommandError, usageError } from '../command-error.ts';
import { readCaOption } from '../connection/open-client.ts';

/** Returns the saved connection (context) of this name. @throws CommandError `context_not_found` */
export async function findContext(store: ContextStore, name: string): Promise<SavedContext> {
  const { contexts } = await store.read();
  if (Object.hasOwn(contexts, name)) {
    return contexts[name]!;
  }
  throw new CommandError(
    'context_not_found',
    `There is no context ${name}; see chasqui context ls.`,
  );
}

/**
 * Checks the length and the characters of a name for a saved connection. @throws CommandError
 * `usage`
 */
export function checkContextName(name: string): void {
  const problem = nameProblem(contextNamePattern, name);
  if (problem !== undefined) {
    throw usageError(problem);
  }
}

/** Checks that a node address is one that a client accepts. @throws CommandError `usage` */
function checkNodeAddress(node: string): void {
  if (parseNodeAddress(node) !== undefined) {
    return;
  }
  throw usageError(
    `"${withoutSecrets(node)}" is not the address of a node: write https://HOST:PORT, or http://HOST:PORT without TLS.`,
  );
}

interface ContextAddresses {
  readonly nodes: readonly string[];
  /** Path of the nodes' CA certificate. */
  readonly ca: string | undefined;
}

/**
 * Validates a new named connection (context) and returns it, without saving it.
 * @throws (rejects with) CommandError `usage`, `context_exists`; ChasquiError `invalid_request`
 * when `ca` is no certificate
 */
export async function newContext(
  store: ContextStore,
  name: string,
  { nodes, ca }: ContextAddresses,
): Promise<SavedContext> {
  checkContextName(name);
  for (const node of nodes) {
    checkNodeAddress(node);
  }
  const { contexts } = await store.read();
  if (Object.hasOwn(contexts, name)) {
    throw new CommandError('context_exists', `There is a context ${name} already.`);
  }
  const authority = readCaOption(ca, {});
  return { nodes, ...(authority === undefined ? {} : { ca: authority }) };
}

/**
 * Changes to a saved connection's display colour and delete protection. Omitted fields keep their
 * value.
 */
export interface ContextMarkPatch {
  readonly color?: ContextColor | 'none' | undefined;
  readonly protected?: boolean | undefined;
}

/**
 * Changes a saved connection's display colour and delete protection, and returns the result.
 * @throws (rejects with) CommandError `context_not_found`
 */
export async function markContext(
  store: ContextStore,
  name: string,
  wanted: ContextMarkPatch,
): Promise<ContextMark> {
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
  return contextMarkOf(contexts[name]);
}
