import { lacksRoom } from '../../core/partition/admission.ts';
import type { Membership } from '../membership/membership.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';

/** Partitions that take no messages at the moment, by what they lack. */
export interface RefusingSends {
  /** Led here, and too few of their copies answer. */
  readonly copies: number;
  /** Led here, and there is no room for more on the disks that must have each message. */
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
