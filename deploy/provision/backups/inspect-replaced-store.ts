// Examines the store that a restore replaces. A running node is asked, because it locks its store.
import type { Server } from '../inspect-server.ts';
import type { ServerPlan } from '../install-on-server.ts';
import { base64, RemoteCommandError } from '../remote-shell.ts';
import { installedStoreUrlOf, storeUrlOf } from '../server-files.ts';
import { nodeSettingsOnly, settingIn } from '../settings-file.ts';

export interface OldStore {
  /** Undefined if the store cannot be measured. */
  readonly bytes: number | undefined;
  /** The reason for that. */
  readonly problem?: string;
  /** Undefined if the store is empty, or cannot be read. */
  readonly cluster: string | undefined;
}

/** A cluster that a restore replaces, although the backup is of another one. */
export interface OtherCluster {
  /** The servers that run it, or whose stores have its data. */
  readonly servers: readonly Server[];
  /** The number of its queues and topics. Undefined if no node reports it. */
  readonly resources: number | undefined;
}

/** Whether the list gives a server's node another store than it has. */
export const getsNewStore = (server: Server): boolean =>
  server.settings !== undefined && installedStoreUrlOf(server) !== storeUrlOf(server);

/** Measures the store that the list names for a server. */
export async function examineStore({ server, settings }: ServerPlan): Promise<OldStore> {
  if (server.release === undefined) {
    return { bytes: undefined, cluster: undefined, problem: 'The server is fresh.' };
  }

  try {
    if (server.isReady && !getsNewStore(server)) {
      return await askNode(server);
    }
    const info = await server.remote.step('store_info', base64(nodeSettingsOnly(settings)));
    const { bytes, cluster } = JSON.parse(info);
    return { bytes, cluster };
  } catch (error) {
    return { bytes: undefined, cluster: undefined, problem: problemOf(error) };
  }
}

async function askNode({ remote, settings }: Server): Promise<OldStore> {
  const { id, node, storage } = JSON.parse(await remote.step('cluster_status'));

  // The command asks another node if this one fails.
  const isOwn = node === (settingIn(settings, 'NAME') ?? node);
  return isOwn
    ? { bytes: storage.bytes, cluster: id }
    : { bytes: undefined, cluster: id, problem: 'The node does not respond.' };
}

/** The message in the last line of a command's errors, which may be JSON. */
function problemOf(error: unknown): string {
  const text = error instanceof RemoteCommandError ? error.reason : (error as Error).message;
  const line = text.split('\n').at(-1)!;
  try {
    const { code, message } = JSON.parse(line).error;
    // That message advises a stop, which the restore does by itself.
    return code === 'data_in_use' ? 'Its node locks it, and does not serve.' : message;
  } catch {
    return line;
  }
}

/** The clusters on the servers and in their stores, apart from the cluster with the id `own`. */
export async function findOtherClusters(
  stores: ReadonlyMap<Server, OldStore>,
  own: string,
): Promise<OtherCluster[]> {
  const idsOf = (server: Server) => [server.clusterId, stores.get(server)!.cluster];
  const all = [...stores.keys()];
  const ids = new Set(all.flatMap(idsOf).filter((id) => id !== undefined && id !== own));

  const clusters: OtherCluster[] = [];
  for (const id of ids) {
    const servers = all.filter((server) => idsOf(server).includes(id));
    const serving = servers.find(({ isReady, clusterId }) => isReady && clusterId === id);
    clusters.push({ servers, resources: serving && (await countResources(serving)) });
  }
  return clusters;
}

const countResources = ({ remote }: Server): Promise<number | undefined> =>
  remote.step('count_queues_and_topics').then(Number, () => undefined);
