import { copyPartition } from '../../../../broker/admin/copy-store.ts';
import { SimulatedCluster } from '../../../../broker/test/recovery/simulated-cluster.ts';
import { openStorage } from '../../../../storage-adapters/open-storage.ts';
import { backupPathIn, type VerifySetOptions } from '../backup-set.ts';

export const quietOptions: VerifySetOptions = {
  signal: new AbortController().signal,
  progress: { showShare() {} },
};

export const threeNodes = ['n1', 'n2', 'n3'];

/** Starts n1 to n3 with two data partitions. n4 is a spare node that does not run yet. */
export const createCluster = (minInSync = 1) =>
  SimulatedCluster.found({ nodes: 4, latecomers: 1, copies: 3, minInSync, partitions: 2 });

/** Writes the stores of simulated nodes into `set`, as SQLite files. */
export async function writeFiles(
  cluster: SimulatedCluster,
  set: string,
  nodes: readonly string[],
): Promise<void> {
  for (const node of nodes) {
    const { store } = cluster.node(node).disk.copy();
    const { partitions } = await store.open();

    const file = openStorage(`sqlite:${backupPathIn(set, node)}`, {});
    await file.open();
    for (const state of partitions) {
      await copyPartition(store, file, state);
    }
    await file.close();
  }
}
