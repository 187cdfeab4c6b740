// Keeps a command without --store off the default store, if the data is in another one.
//
// A data directory may hold a single node, and beside it a local cluster in n1/, n2/ and so on.
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isProcessAlive } from '../../client/internal.ts';
import { quoteCommand } from '../../text/shell-quote.ts';
import { CommandError, usageError } from '../command-error.ts';
import { readNodeFile } from '../up/find-local-node.ts';
import type { StoreLocation } from './legacy-store-check.ts';

/** The files that a node of any release writes at its first start, each start, and each stop. */
const filesOfRuns = ['store.json', 'node.json', 'history.bin'];

/**
 * Refuses to start a node on its default store if it last used another one. Also refuses a new,
 * empty node beside a local cluster. A node that has its own data starts there.
 * @throws CommandError `store_refused`
 */
export async function checkDefaultStoreForStart(location: StoreLocation): Promise<void> {
  const { data } = location;
  const other = await lastStoreUnless(location);
  if (other !== undefined) {
    throw new CommandError('store_refused', otherStoreText(location, other, 'chasqui up or serve'));
  }

  const nodes = clusterDirectories(data);
  if (!hasNode(data) && nodes.length > 0) {
    throw new CommandError(
      'store_refused',
      `${await clusterText(location)} For the cluster, run chasqui up with --nodes ${nodes.length}. For an empty single node, run it with ${storeFlag(location.store)}.`,
    );
  }
}

/**
 * Refuses a `storage` command on the default store if the node last used another one, or if a local
 * cluster ran after the node.
 * @throws CommandError `usage`
 */
export async function checkDefaultStoreForCommand(location: StoreLocation): Promise<void> {
  const { data, store } = location;
  const other = await lastStoreUnless(location);

  const nodes = clusterDirectories(data);
  const clusterRanAt = Math.max(...(await Promise.all(nodes.map(lastRunOf))));
  if (nodes.length > 0 && clusterRanAt >= (await lastRunOf(data))) {
    const single = other === undefined ? storeFlag(store) : `--store and the URL of ${other}`;
    throw usageError(
      `${await clusterText(location)} Run the command for each node, with ${quoteCommand(['--data', nodes[0]!])} and so on. For the single node, add ${single}.`,
    );
  }
  if (other !== undefined) {
    throw usageError(otherStoreText(location, other, 'the command'));
  }
}

/** The store that a data directory's node last used, without its password, unless it is `store`. */
export async function lastStoreUnless({ store, data }: StoreLocation): Promise<string | undefined> {
  return (await import('../../../broker/admin/last-store.ts')).lastStoreUnless(store, data);
}

function otherStoreText({ data, store }: StoreLocation, other: string, command: string): string {
  const name = other.startsWith('sqlite:')
    ? storeFlag(other)
    : '--store and the whole URL, including user and password';
  return `The node of ${data} last used the store ${other}, not the default ${store}. Run ${command} with the node's settings file in --config FILE, or with ${name}. For the default store, use ${storeFlag(store)}.`;
}

async function clusterText({ data, store }: StoreLocation): Promise<string> {
  const first = join(data, 'n1');
  const file = `sqlite:${join(first, 'chasqui.db')}`;
  const used = (await lastStoreUnless({ store: file, data: first })) ?? file;
  return `A local cluster last used ${data}. Its node n1 has the store ${used}, and a single node would use ${store}.`;
}

const storeFlag = (store: string): string => quoteCommand(['--store', store]);

/** The data directories of the nodes of a local cluster. */
function clusterDirectories(data: string): string[] {
  const directories: string[] = [];
  while (hasNode(join(data, `n${directories.length + 1}`))) {
    directories.push(join(data, `n${directories.length + 1}`));
  }
  return directories;
}

const hasNode = (data: string): boolean =>
  ['store.json', 'chasqui.db'].some((file) => existsSync(join(data, file)));

/** When the node of a data directory last ran: 0 for never, and infinity if it runs now. */
async function lastRunOf(data: string): Promise<number> {
  const running = await readNodeFile(data);
  if (running !== undefined && isProcessAlive(running.pid)) {
    return Number.POSITIVE_INFINITY;
  }
  const stats = filesOfRuns.map((file) => statSync(join(data, file), { throwIfNoEntry: false }));
  return Math.max(...stats.map((found) => found?.mtimeMs ?? 0));
}
