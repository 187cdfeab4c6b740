import type { Profile } from './profile.ts';
import { Random } from './random.ts';
import { drawTopicProfile, type TopicProfile } from './topic-profile.ts';

/**
 * Gives a seed topics, and subscriptions with several filters that often change and seek. The
 * queues get less work instead.
 */
export function withFilterChanges(drawn: Profile): Profile {
  const random = new Random(drawn.durationMs);
  let topics: TopicProfile | undefined = drawn.topics;
  while (topics === undefined) {
    topics = drawTopicProfile(random, drawn.partitions, () => random.pick(drawn.consumers));
  }

  const administrators = topics.administrators.map((one) => ({
    ...one,
    maxDelayMs: 100,
    chores: { ...one.chores, removeTopic: 0, changeFilters: 12, seek: random.between(4, 12) },
  }));
  const slowly = { maxDelayMs: 2_000, batchMax: 1 };
  return {
    ...drawn,
    storage: { ...drawn.storage, readRows: topics.readRows },
    producers: drawn.producers.slice(0, 1).map((one) => ({ ...one, habits: slowly })),
    consumers: drawn.consumers.slice(0, 1).map((one) => ({ ...one, ...slowly })),
    topics: { ...topics, topics: topics.topics.slice(0, 1), administrators },
  };
}
