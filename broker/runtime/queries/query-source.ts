import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { RateMeter } from '../../core/dispatch/rate-meter.ts';
import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import type { GroupFold } from '../../core/group/group-fold.ts';
import type { TopicStream } from '../../core/group/topic-stream.ts';
import type { PartitionLog } from '../../core/log/partition-log.ts';
import type { QueuePartition } from '../../core/partition/queue-partition.ts';
import type { QueueRunner } from '../partition/partition-runner.ts';

/** The state that queries read. It can change during an await, so read its properties again afterwards. */
export interface QuerySource {
  readonly partition: number;
  readonly log: Pick<PartitionLog<GroupFold>, 'floor' | 'fold' | 'highWatermark'>;
  /** Leases, waiting consumers and rates. Undefined on a follower. */
  readonly leader: Pick<QueuePartition, 'dispatcher' | 'rates' | 'totals'> | undefined;
  readonly redelivered: Pick<RateMeter, 'rate'>;
  readonly storage: Pick<StorageAdapter, 'readBlocks' | 'readOffsets' | 'readStreams'>;
  readonly now: number;
}

/** Gets a group. Throws `queue_not_found` also for a subscription, because a partition knows only groups. */
export function groupIn({ log }: QuerySource, id: number): DeliveryGroup {
  const group = log.fold.groups.get(id);
  if (group === undefined) throw new BrokerError('queue_not_found');
  return group;
}

/** Gets a topic. Throws `topic_not_found` if it was removed or the partition has not applied its definition yet. */
export function topicIn({ log }: QuerySource, id: number): TopicStream {
  const topic = log.fold.topics.get(id);
  if (topic === undefined) throw new BrokerError('topic_not_found');
  return topic;
}

/** Creates the query source of a partition. It uses getters, because a leader change replaces these objects. */
export function querySourceOf(
  runner: QueueRunner,
  runtime: { readonly storage: QuerySource['storage']; readonly now: number },
): QuerySource {
  return {
    partition: runner.partition,
    get log() {
      return runner.log;
    },
    get leader() {
      return runner.machine;
    },
    redelivered: runner.redelivered,
    get storage() {
      return runtime.storage;
    },
    get now() {
      return runtime.now;
    },
  };
}
