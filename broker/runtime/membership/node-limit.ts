import { limits } from '../../../proto/limits.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import type { Coordinator } from '../../coordinator/coordinator.ts';
import type { MemberStore } from '../recovery/store-with-member-metadata.ts';
import { ignoreFullDisk } from '../store/group-commit-journal.ts';

const limitText = `a cluster can have at most ${limits.nodesMax} nodes`;

/** The error of a new node that its cluster has no capacity for. */
export class ClusterFull extends StorageError {
  constructor(node: string) {
    super(
      'invalid',
      `Node ${node} cannot join: ${limitText}. A node that is down counts too. To remove a node, run chasqui cluster drain NAME --wait, and then stop it. For more capacity, use larger machines or a second cluster.`,
    );
  }
}

/**
 * Runs `register`, which records the cluster in the store and then registers the node. A node that
 * is refused keeps its store as it was (docs/internals/replication.md, rule 56).
 */
export async function withinNodeLimit(
  store: MemberStore,
  coordinator: Coordinator,
  expectNodes: number,
  register: () => Promise<void>,
): Promise<void> {
  const { metadata } = store;
  const isEmpty = metadata.place === undefined && store.replicas.length === 0;
  if (isEmpty && expectNodes > limits.nodesMax) {
    await refuseFounding(coordinator, expectNodes);
  }

  try {
    await register();
  } catch (error) {
    if (isEmpty && error instanceof ClusterFull) {
      await store.save(metadata).catch(ignoreFullDisk);
    }
    throw error;
  }
}

/** Throws unless the cluster exists. An existing cluster ignores `--expect-nodes`. */
async function refuseFounding(coordinator: Coordinator, expectNodes: number): Promise<void> {
  const cluster = await new Promise((resolve) => coordinator.readCluster(resolve));
  if (cluster === undefined) {
    const advice = 'Give a lower number, and start a second cluster for the other nodes';
    throw new StorageError('invalid', `--expect-nodes ${expectNodes}: ${limitText}. ${advice}.`);
  }
}
