import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ContextStore, type SavedContext } from '../../client/internal.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import type { NamedContext } from '../../operations/list-saved-contexts.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { hasNodeAddress, unusedContextName } from '../connection/choose-login-context.ts';
import { isReady, type LocalNode, readNodeFile, throwIfAccessDenied } from './find-local-node.ts';
import { pollUntil } from './poll-until.ts';

export const localContext = 'local';
const tokenMs = 5_000;

/**
 * Saves a connection (context) to these local nodes as admin. Keeps its login if that still works.
 * Otherwise logs in with the token in the data directory.
 */
export async function saveLocalContext(
  nodes: readonly string[],
  data: string,
  context: CommandContext,
  name: string,
): Promise<void> {
  const store = new ContextStore();
  const { ca, cluster } = (await readNodeFile(data)) ?? {};
  const connection = {
    nodes,
    ...(ca === undefined ? {} : { ca }),
    ...(cluster === undefined ? {} : { cluster }),
  };
  const { contexts } = await store.read();
  const saved = contexts[name];
  if (saved?.refreshToken !== undefined) {
    // The learned addresses belong to the node that this context pointed to before.
    const { learned, identity, ca: _ca, cluster: _cluster, ...session } = saved;
    await store.save(name, { ...session, ...connection });
    if (await worksAsAdmin(name, context)) {
      return;
    }
  }
  const logIn = async () => {
    await store.save(name, {
      ...connection,
      refreshToken: await readAdminToken(data),
    });
    return (await worksAsAdmin(name, context)) || undefined;
  };
  // After a replacement of the signing key, the node needs a moment to write a new token.
  await pollUntil(logIn, { deadlineMs: tokenMs, signal: context.signal });
  const { connect } = await import('../../client/client.ts');
  await using client = await connect({ context: name, onOutage() {} });
  const { username } = await client.users.me(context.call);
  await store.change((all) => ({
    ...all,
    contexts: { ...all.contexts, [name]: { ...all.contexts[name]!, username } },
  }));
}

/** The user that `serve --local-admin` keeps a session for. */
const localAdmin = 'admin';

/**
 * Returns a function that logs in again as admin through the data directory. Returns undefined if
 * the saved connection belongs to another node or user, or the node keeps no session in the
 * directory.
 */
export async function ownerLoginOf(
  { context: { nodes, username = localAdmin }, name }: NamedContext,
  data: string,
  context: CommandContext,
): Promise<(() => Promise<void>) | undefined> {
  // A user who cannot read the directory is not its owner.
  const node = await readNodeFile(data).catch(() => undefined);
  if (node === undefined || !nodes.includes(node.address) || username !== localAdmin) {
    return undefined;
  }
  if (!existsSync(adminTokenFile(data))) {
    return undefined;
  }
  return () => saveLocalContext([node.address], data, context, name);
}

const adminTokenFile = (data: string): string => join(data, 'admin.token');

/**
 * Chooses the name of a local node's saved connection: `local`, or `local-2` and so on if another
 * node has that name. A node keeps the name when its TCP port changes.
 */
export async function localContextFor({
  address,
  cluster,
}: Pick<LocalNode, 'address' | 'cluster'>): Promise<string> {
  return unusedContextName(localContext, await new ContextStore().read(), (context) =>
    context.cluster === undefined || cluster === undefined
      ? hasNodeAddress(context, address)
      : context.cluster === cluster,
  );
}

/**
 * Chooses the context of a single node for `up`. The node takes `local`, unless another broker
 * still responds there.
 */
export async function contextForUp(address: string, data: string): Promise<string> {
  const { local } = (await new ContextStore().read()).contexts;
  const isFree = local === undefined || hasNodeAddress(local, address) || !(await isRunning(local));
  return isFree ? localContext : await localContextFor({ ...(await readNodeFile(data)), address });
}

/** Whether a node of a saved connection is ready. */
export async function isRunning({ nodes, ca }: SavedContext): Promise<boolean> {
  return (await Promise.all(nodes.map((node) => isReady(node, ca)))).includes(true);
}

/** Returns a sentence for the screen's status line if shells use another context than this one. */
export async function shellContextHint(name: string): Promise<string> {
  const { current = name } = await new ContextStore().read();
  return current === name ? '' : `. Shells stay with ${current} until: chasqui context use ${name}`;
}

/**
 * Whether a saved connection is still logged in as an admin. Its session may have ended or belong
 * to another node.
 */
async function worksAsAdmin(name: string, { call }: CommandContext): Promise<boolean> {
  const { connect } = await import('../../client/client.ts');
  await using client = await connect({ context: name, onOutage() {} });
  try {
    return (await client.users.me(call)).admin;
  } catch (error) {
    const codes = [
      'unauthenticated',
      'invalid_token',
      'token_expired',
      'invalid_refresh_token',
    ] as const;
    if (codes.some((code) => hasErrorCode(error, code))) {
      return false;
    }
    throw error;
  }
}

/** Reads the admin token, which a node writes before it becomes ready. */
async function readAdminToken(data: string): Promise<string> {
  const file = adminTokenFile(data);
  try {
    return (await readFile(file, 'utf8')).trim();
  } catch (error) {
    throwIfAccessDenied(error, data);
    throw new CommandError(
      'unauthenticated',
      `The node keeps no session for you in ${file}: it was started without --local-admin, or by someone else. Use chasqui login, or stop the node and start it with chasqui up.`,
    );
  }
}
