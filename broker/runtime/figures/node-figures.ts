import { lacksDiskSpace } from '../../../proto/limits.ts';
import type { StorageStats } from '../../../storage-adapters/storage-adapter.ts';
import { addFoldSize, type FoldSize, noFold } from '../../core/group/fold-size.ts';
import type { Failures } from '../../core/partition/queue-partition.ts';
import type { Membership } from '../membership/membership.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';
import type { Journal } from '../store/journal.ts';

/** A snapshot of a node's metrics. Message counts cover only the partitions that it leads. */
export interface NodeFigures {
  readonly isReady: boolean;
  readonly isCoordinatorReachable: boolean;
  readonly led: number;
  readonly followed: number;
  /** Partitions led here that have a replica out of sync, also if their leader cannot serve yet. */
  readonly lackingCopies: number;
  readonly refusingSends: RefusingSends;
  readonly messages: Readonly<Record<'ready' | 'leased' | 'scheduled' | 'dead', number>>;
  /** Counters since the process started. */
  readonly accepted: number;
  readonly acked: number;
  readonly delivered: number;
  readonly redelivered: number;
  readonly failures: Readonly<Failures>;
  /** The size of the in-memory state of all replicas on this node. */
  readonly fold: Readonly<FoldSize>;
  readonly journal: Pick<Journal, 'handedInBytes' | 'inFlightBytes'>;
  readonly storage: Pick<StorageStats, 'bytes' | 'freeBytes'>;
}

export function partitionFigures(
  hosted: HostedPartitions,
): Omit<NodeFigures, 'isReady' | 'isCoordinatorReachable' | 'refusingSends' | 'journal' | 'storage'> {
  const led = hosted.all.filter(({ isServing }) => isServing);
  const records = hosted.all.flatMap(({ leading }) => leading?.view.record ?? []);
  const fold = { ...noFold };
  const messages = { ready: 0, leased: 0, scheduled: 0, dead: 0 };
  for (const { machine, log } of hosted.data) {
    addFoldSize(fold, log.fold);
    if (machine === undefined) continue;
    messages.leased += machine.leased;
    for (const { live, scheduled, dead } of log.fold.groups.values()) {
      messages.ready += live - scheduled.count;
      messages.scheduled += scheduled.count;
      messages.dead += dead.count;
    }
  }
  messages.ready = Math.max(0, messages.ready - messages.leased);
  return {
    led: led.length,
    followed: hosted.all.length - led.length,
    lackingCopies: records.filter(({ replicas, inSync }) => inSync.length < replicas.length).length,
    messages,
    fold,
    ...counted(hosted),
  };
}

function counted({
  totals,
  data,
}: HostedPartitions): Pick<NodeFigures, 'accepted' | 'acked' | 'delivered' | 'redelivered' | 'failures'> {
  const sum = <T>(all: readonly T[], count: (one: T) => number) => all.reduce((total, one) => total + count(one), 0);
  return {
    accepted: sum(totals, (one) => one.in.total),
    acked: sum(totals, (one) => one.out.total),
    delivered: sum(data, (one) => one.delivered),
    redelivered: sum(data, (one) => one.redelivered.total),
    failures: {
      dead: sum(totals, ({ failures }) => failures.dead),
      expired: sum(totals, ({ failures }) => failures.expired),
      dropped: sum(totals, ({ failures }) => failures.dropped),
    },
  };
}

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
    room: led.filter(({ partition }) => lacksDiskSpace(roomFor(partition, freeBytes))).length,
    leader: [...records].filter(
      ([partition, { record }]) => partition > 0 && (record.leader === undefined || !nodes?.has(record.leader)),
    ).length,
  };
}
