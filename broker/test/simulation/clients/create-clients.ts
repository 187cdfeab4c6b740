import type { Profile } from '../profile.ts';
import type { Random } from '../random.ts';
import type { TopicProfile } from '../topic-profile.ts';
import type { Participant, World } from '../world.ts';
import { Administrator } from './administrator.ts';
import { Consumer } from './consumer.ts';
import { queueKind, subscriptionKind } from './group-kind.ts';
import { Producer } from './producer.ts';
import { queueTargetPicker, topicTargetPicker } from './send-targets.ts';
import { TopicAdministrator } from './topic-administrator.ts';

interface Generators {
  readonly ofQueues: Random;
  /** A separate generator, so topics do not change the queue workload of a seed. */
  readonly ofTopics: Random;
}

/** Creates the clients that a profile describes. */
export function createClients(
  world: World,
  { producers, consumers, administrators, topics }: Profile,
  { ofQueues, ofTopics }: Generators,
  add: (participant: Participant) => void,
): void {
  const atQueues = queueTargetPicker(world);
  for (const [index, one] of producers.entries()) {
    add(new Producer(`producer-${index}`, world, atQueues, ofQueues.fork(), one));
  }
  const queues = queueKind(world.queues);
  for (const [index, habits] of consumers.entries()) {
    add(new Consumer(`consumer-${index}`, world, queues, ofQueues.fork(), habits));
  }
  for (const [index, habits] of administrators.entries()) {
    add(new Administrator(`admin-${index}`, world, ofQueues.fork(), habits));
  }
  if (topics !== undefined) {
    createTopicClients(world, topics, ofTopics, add);
  }
}

function createTopicClients(
  world: World,
  profile: TopicProfile,
  random: Random,
  add: (participant: Participant) => void,
): void {
  for (const [index, { style, habits }] of profile.producers.entries()) {
    const plans = profile.topics.filter(
      ({ partitions }) => style !== 'sequenced' || partitions === 1,
    );
    const one = plans.length === 0 ? { habits, style: 'plain' as const } : { habits, style };
    const aim = topicTargetPicker(world, plans.length === 0 ? profile.topics : plans);
    add(new Producer(`publisher-${index}`, world, aim, random.fork(), one));
  }
  const subscriptions = subscriptionKind(world.subscriptions);
  for (const [index, habits] of profile.consumers.entries()) {
    add(new Consumer(`subscriber-${index}`, world, subscriptions, random.fork(), habits));
  }
  for (const [index, habits] of profile.administrators.entries()) {
    add(new TopicAdministrator(`owner-${index}`, world, profile.topics, random.fork(), habits));
  }
}
