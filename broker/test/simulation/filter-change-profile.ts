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
    maxDelayMs: Math.min(one.maxDelayMs, 300),
    chores: { ...one.chores, changeFilters: 8, seek: random.between(2, 8) },
  }));
  return {
    ...drawn,
    storage: { ...drawn.storage, readRows: topics.readRows },
    producers: drawn.producers.slice(0, 1),
    consumers: drawn.consumers.slice(0, 1),
    topics: { ...topics, administrators },
  };
}
