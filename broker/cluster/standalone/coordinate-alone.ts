import type { StorageIdentity } from '../../../storage-adapters/storage-adapter.ts';
import { StandaloneCoordinator } from './standalone-coordinator.ts';

/**
 * Creates the coordinator of a single node. `partitions` returns the number of data partitions once the catalog is
 * read.
 */
export function coordinateAlone(
  node: string,
  identity: StorageIdentity,
  partitions: () => number,
): StandaloneCoordinator {
  const storedEpochs = new Map(identity.partitions.map(({ partition, currentEpoch }) => [partition, currentEpoch]));
  return new StandaloneCoordinator({ node, partitions, storedEpochs, later: queueMicrotask });
}
