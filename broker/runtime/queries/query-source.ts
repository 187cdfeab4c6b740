import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { RateMeter } from '../../core/dispatch/rate-meter.ts';
import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import type { GroupFold } from '../../core/group/group-fold.ts';
import type { TopicStream } from '../../core/group/topic-stream.ts';
import type { PartitionLog } from '../../core/log/partition-log.ts';
import type { QueuePartition } from '../../core/partition/queue-partition.ts';
import type { QueueRunner } from '../partition/partition-runner.ts';

/** What questions about a partition are answered from. It changes while an answer waits for the store: look each time. */
export interface QuerySource {
  readonly partition: number;
  readonly log: Pick<PartitionLog<GroupFold>, 'floor' | 'fold' | 'highWatermark'>;
  /** Leases, waiting receivers and rates; a copy that does not lead has none. */
  readonly leader: Pick<QueuePartition, 'dispatcher' | 'rates' | 'totals'> | undefined;
  readonly redelivered: Pick<RateMeter, 'rate'>;
  readonly storage: Pick<StorageAdapter, 'readBlocks' | 'readOffsets' | 'readStreams'>;
  readonly now: number;
}

/** @throws BrokerError `queue_not_found`, whichever kind it is: a partition knows groups only. */
export function groupIn({ log }: QuerySource, id: number): DeliveryGroup {
  const group = log.fold.groups.get(id);
  if (group === undefined) throw new BrokerError('queue_not_found');
  return group;
}

/** @throws BrokerError `topic_not_found`: it was removed, or the partition does not obey its definition yet */
export function topicIn({ log }: QuerySource, id: number): TopicStream {
  const topic = log.fold.topics.get(id);
  if (topic === undefined) throw new BrokerError('topic_not_found');
  return topic;
}

/** What changes with the leader is looked up each time. */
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
