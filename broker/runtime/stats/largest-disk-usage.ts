import type { Filler } from '../../../proto/quotas.ts';
import type { DataPartitionState } from '../../core/groups/data-partition-state.ts';

/**
 * Finds the backlog, the dead letters or the retention with the most bytes in a node's replicas.
 */
export function findLargestDiskUsage(states: readonly DataPartitionState[]): Filler | undefined {
  // A subscription or a topic may have messages in several partitions.
  const sums = new Map<string, Filler>();
  const add = (id: number, part: Filler) => {
    if (part.bytes === 0) {
      return;
    }
    const key = `${part.stored} ${id}`;
    sums.set(key, { ...part, bytes: part.bytes + (sums.get(key)?.bytes ?? 0) });
  };
  for (const { groups, topics } of states) {
    for (const { definition, isSubscription, liveBytes, dead } of groups.values()) {
      const { id, name } = definition;
      const kind = isSubscription ? 'subscription' : 'queue';
      add(id, { stored: 'messages', kind, name, bytes: liveBytes });
      add(id, { stored: 'dead', kind, name, bytes: dead.bytes });
    }
    for (const { definition, keptBytes } of topics.values()) {
      add(definition.id, {
        stored: 'retention',
        kind: 'topic',
        name: definition.name,
        bytes: keptBytes,
      });
    }
  }
  return [...sums.values()].sort((a, b) => b.bytes - a.bytes)[0];
}
