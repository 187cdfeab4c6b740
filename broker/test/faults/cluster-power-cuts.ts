import { withCluster } from '../rig/cluster/with-cluster.ts';
import type { StormReport } from './crash-storm.ts';
import { stormWithCuts } from './power-cuts.ts';

/**
 * Makes fsync slower than a round trip through the cluster, to expose confirmations that do not
 * wait for it.
 */
const slowSyncs = { POWER_SYNC_MS: '100' };

/**
 * Simulates repeated power cuts on all three nodes of a loaded cluster at once. ZooKeeper stays up.
 */
export function cutPowerOfAll(cuts: number, seed: number): Promise<StormReport> {
  return withCluster((rig) =>
    stormWithCuts([...rig.nodes.values()], rig.token, cuts, seed, slowSyncs),
  );
}
