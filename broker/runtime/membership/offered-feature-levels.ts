import type { Coordinator } from '../../coordinator/coordinator.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { VersionedRecord } from '../../core/cluster/replica/partition-record.ts';
import type { PeerCalls } from './peer-call-client.ts';

/**
 * Asks every node for the feature level that it offers; undefined for a node that does not respond.
 * A node that is down counts as long as a partition lists it as a replica: it must be able to come
 * back with its data.
 */
export async function offeredLevels(
  running: readonly string[],
  records: ReadonlyMap<number, VersionedRecord> | undefined,
  calls: Pick<PeerCalls, 'describe'>,
): Promise<ReadonlyMap<string, number | undefined>> {
  if (records === undefined) {
    throw coordinatorUnavailable();
  }
  const replicas = [...records.values()].flatMap(({ record }) => record.replicas);
  const offers = [...new Set([...running, ...replicas])].sort().map(async (node) => {
    const description = await calls.describe(node);
    return [node, description?.featureLevel] as const;
  });
  return new Map(await Promise.all(offers));
}

/** Keeps nodes that do not understand this feature level out of the cluster, for good. */
export async function fenceOlderNodes(coordinator: Coordinator, level: number): Promise<void> {
  if (coordinator.fenceOlderNodes === undefined) {
    return;
  }
  const outcome = await new Promise((resolve) => coordinator.fenceOlderNodes!(level, resolve));
  if (outcome !== 'done') {
    throw coordinatorUnavailable();
  }
}

function coordinatorUnavailable(): BrokerError {
  return new BrokerError('catalog_unavailable', {
    detail: 'The feature level cannot rise until ZooKeeper responds.',
  });
}
