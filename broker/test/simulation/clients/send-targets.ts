import { partitionOfQueue, partitionsOfTopic } from '../../../../proto/log/partition-hash.ts';
import type { World } from '../world.ts';
import type { TargetPicker } from './producer.ts';

/** A topic's settings. They stay the same when the topic is recreated. */
export interface TopicPlan {
  readonly name: string;
  readonly partitions: number;
  readonly isPrivate?: boolean;
  /** The dedup windows that administrators choose from, in ms. No seed draws any. */
  readonly dedupWindows?: readonly number[];
}

export function queueTargetPicker({ queues, partitions }: World): TargetPicker {
  return (random) => {
    const queue = random.pick(queues.names);
    const partition = partitionOfQueue(queue, partitions);
    return { queue, target: queue, register: queues, missing: 'queue_not_found', partition };
  };
}

/**
 * Picks random topic addresses. The partition, which sequenced producers need, is right only for
 * topics with one partition.
 */
export function topicTargetPicker(
  { topics, partitions }: World,
  plans: readonly TopicPlan[],
): TargetPicker {
  return (random) => {
    const { name } = random.pick(plans);
    const path = Array.from({ length: random.between(0, 3) }, () => random.pick(levels)).join('/');
    const target = path === '' ? name : `${name}/${path}`;
    const partition = partitionsOfTopic(name, 1, partitions)[0]!;
    return {
      queue: '',
      topic: { name, path },
      target,
      register: topics,
      missing: 'topic_not_found',
      partition,
    };
  };
}

/** The levels of topic paths. There are few, so filters often match. */
export const levels = ['a', 'b', 'c'] as const;

/** The queues that get dead letters. Only the final drain receives from them. */
export const deadTargets = ['dead-0', 'dead-1'];
