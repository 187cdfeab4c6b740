import { catalogPartition } from '../../proto/log/partition-hash.ts';
import type { NodeRuntime } from '../runtime/node-runtime.ts';
import { awaitedMembersText, catalogText } from '../runtime/recovery/wait-reason-text.ts';
import { outageText } from '../runtime/store/disk-space-monitor.ts';
import type { ClusterSettings } from './cluster-settings-types.ts';

interface StartSettings {
  readonly store: string;
  readonly cluster?: Pick<ClusterSettings, 'coordinator' | 'expectNodes'> | undefined;
}

/** The reason why a starting node does not serve at this moment, for its log and its addresses. */
export function startWaitReason({ cluster, store }: StartSettings, runtime: NodeRuntime): string {
  const { membership, storage } = runtime;
  if (storage.outage !== undefined) {
    return outageText(storage.outage);
  }
  if (cluster === undefined) {
    return `starting: reading the ${store.split(':')[0]} store`;
  }
  if (membership.admission?.waiting !== undefined) {
    return membership.admission.waiting;
  }
  const awaited = awaitedCatalogMembers(runtime);
  if (awaited.length > 0) {
    return awaitedMembersText(awaited);
  }
  if (runtime.awaitedPeers.length > 0) {
    return `waiting for a response from ${runtime.awaitedPeers.join(', ')}, to raise the feature level; stop any node that cannot be reached`;
  }
  if (membership.admission?.lacksCatalog) {
    return catalogText;
  }
  if (membership.clusterIdentity !== undefined) {
    return catalogWaitReason(runtime);
  }
  const { size } = membership.nodes;
  // The cluster exists already if enough nodes run, but this node has not read it yet.
  if (size === 0 || size >= cluster.expectNodes) {
    return `waiting for ${cluster.coordinator}`;
  }
  return `waiting for nodes: ${size} of the ${cluster.expectNodes} that a new cluster needs are running`;
}

/** The catalog may lack replicas only because other nodes wait, as they do after a recovery. */
function catalogWaitReason({ membership }: NodeRuntime): string {
  const peers = Array.from(
    membership.waitingPeers,
    ([node, reason]) => `${node} runs, but has not joined, and says: ${reason}`,
  );
  const advice = 'if all its in-sync replicas are lost, run chasqui cluster recover';
  return `waiting for the catalog; ${peers.join(' ') || advice}`;
}

/** The catalog's members, if they are all down. Only they can lead it (replication.md, rule 5). */
export function awaitedCatalogMembers({ membership }: NodeRuntime): string[] {
  const { inSync = [] } = membership.remembered(catalogPartition) ?? {};
  const members = inSync.map(({ node }) => node);
  return members.some((node) => membership.nodes.has(node)) ? [] : members.sort();
}
