import { lacksRoom } from '../../core/partition/admission.ts';
import type { Membership } from '../membership/membership.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';

/** The number of partitions that refuse sends now, by cause. */
export interface RefusingSends {
  /** Partitions led here with too few replicas in sync. */
  readonly copies: number;
  /** Partitions led here where a required replica is out of disk space. */
  readonly room: number;
  /** Partitions without a leader in the whole cluster, counted by the controller. */
  readonly leader: number;
}

export function refusingSends(
  { data }: HostedPartitions,
  { clusterState, roomFor }: Pick<Membership, 'clusterState' | 'roomFor'>,
  freeBytes = Number.POSITIVE_INFINITY,
): RefusingSends {
  const led = data.filter(({ leading }) => leading !== undefined);
  const { records = new Map(), nodes } = clusterState ?? {};
  return {
    // A leader that was just elected serves once enough copies have its first entry.
    copies: led.filter(({ isServing, lacksReplicas }) => !isServing || lacksReplicas).length,
    room: led.filter(({ partition }) => lacksRoom(roomFor(partition, freeBytes))).length,
    leader: [...records].filter(
      ([partition, { record }]) => partition > 0 && (record.leader === undefined || !nodes?.has(record.leader)),
    ).length,
  };
}
