import { partitionOfQueue, partitionsOfTopic } from '../../../proto/log/partition-hash.ts';
import type { GroupRecord, TopicRecord } from '../catalog/catalog-record.ts';
import { topicOfFilter } from './topic-filter.ts';

/**
 * The partitions that host a queue, topic or subscription. A subscription lives in the partitions
 * of its topic. If its filter begins with a wildcard, it lives in all partitions, which also covers
 * future topics.
 */
export function hostingPartitionsOf(
  record: GroupRecord | TopicRecord,
  topicNamed: (name: string) => TopicRecord | undefined,
  partitions: number,
): number[] {
  if (record.kind === 'queue') {
    return [partitionOfQueue(record.name, partitions)];
  }
  if (record.kind === 'topic') {
    return partitionsOfTopic(record.name, record.partitions, partitions);
  }
  const name = topicOfFilter(record.filter.split('/'));
  if (name === undefined) {
    return Array.from({ length: partitions }, (_, index) => index + 1);
  }
  const topic = topicNamed(name);
  return topic === undefined ? [] : partitionsOfTopic(name, topic.partitions, partitions);
}
