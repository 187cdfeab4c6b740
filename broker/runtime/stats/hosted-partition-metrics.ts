import { lacksDiskSpace } from '../../../proto/limits.ts';
import { isStalled, plannedReplicas } from '../../../proto/shared/replica-catch-up.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { addStateSize, emptyStateSize } from '../../core/groups/state-size-metrics.ts';
import { scheduledCount } from '../../core/postpone/postponed-state-lookups.ts';
import type { Membership } from '../membership/membership.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';

/** The metrics of a node's partitions. Message counts cover only those that it leads. */
export function partitionStats(hosted: HostedPartitions, replicationFactor: number) {
  const { totals, data, closed } = hosted;
  const led = hosted.all.filter(({ isServing }) => isServing);
  const leaders = hosted.all.flatMap(({ leading }) => leading ?? []);
  const stateSize = { ...emptyStateSize };
  const messages = { ready: 0, leased: 0, scheduled: 0, dead: 0 };
  for (const { machine, log } of data) {
    addStateSize(stateSize, log.state);
    if (machine === undefined) {
      continue;
    }
    messages.leased += machine.leased;
    for (const group of log.state.groups.values()) {
      const scheduled = scheduledCount(group, machine.dispatcher(group.id)?.leases);
      messages.ready += group.live - scheduled;
      messages.scheduled += scheduled;
      messages.dead += group.dead.count;
    }
  }
  messages.ready = Math.max(0, messages.ready - messages.leased);
  return {
    led: led.length,
    followed: hosted.all.length - led.length,
    /**
     * Partitions led here that have too few replicas in sync or a stalled move, also if their
     * leader cannot serve yet.
     */
    underReplicated: leaders.filter(
      ({ view: { record }, catchUpTracker }) =>
        record.inSync.length < plannedReplicas(record, replicationFactor) ||
        catchUpTracker.progress.some(isStalled),
    ).length,
    messages,
    /** The size of the in-memory state of all replicas on this node. */
    stateSize,
    // Counters since the process started.
    accepted: sumOf(totals, (one) => one.in.total),
    acked: sumOf(totals, (one) => one.out.total),
    delivered: closed.delivered + sumOf(data, (one) => one.delivered),
    redelivered: closed.redelivered + sumOf(data, (one) => one.redelivered.total),
    duplicates: sumOf(totals, (one) => one.duplicates),
    forgottenIds: sumOf(totals, (one) => one.forgottenIds),
    /** Messages that full MQTT sessions dropped. */
    sessionDrops: sumOf(totals, (one) => one.sessionDrops),
    failures: {
      dead: sumOf(totals, ({ failures }) => failures.dead),
      expired: sumOf(totals, ({ failures }) => failures.expired),
      dropped: sumOf(totals, ({ failures }) => failures.dropped),
    },
  };
}

/** The number of partitions that refuse sends now, by cause. */
export function refusingSends(
  { data }: HostedPartitions,
  { clusterState, freeSpaceFor }: Pick<Membership, 'clusterState' | 'freeSpaceFor'>,
  freeBytes = Number.POSITIVE_INFINITY,
) {
  const led = data.filter(({ leading }) => leading !== undefined);
  const { records = new Map(), nodes } = clusterState ?? {};
  return {
    /** The number of partitions led here that refuse sends because too few replicas are in sync. */
    copies: led.filter(({ isServing, lacksReplicas }) => !isServing || lacksReplicas).length,
    /**
     * The number of partitions led here that refuse sends because a required replica is out of disk
     * space.
     */
    room: led.filter(({ partition }) => lacksDiskSpace(freeSpaceFor(partition, freeBytes))).length,
    /**
     * The number of partitions without a leader, in the whole cluster. Only the controller counts
     * them.
     */
    leader: [...records].filter(
      ([partition, { record }]) =>
        partition > 0 && (record.leader === undefined || !nodes?.has(record.leader)),
    ).length,
  };
}
