// The cause `dedup_full` for a topic. A topic has no verdict, so the list of the broker's causes
// has one such cause for each topic. It affects no queue or subscription, and its facts name the
// topic. The row in queue-warnings.ts gives its rank and its effect.

import { limits } from '../../limits.ts';
import { withoutPermission } from './advice.ts';
import type { Advice, Reason } from './cause-definition.ts';
import { formatAge } from './format-text.ts';

export type TopicDedupFacts = {
  readonly topic: string;
  /** The partition that keeps the topic's ids for the shortest time. */
  readonly partition: number;
  /** The age of the last id that this partition has forgotten. */
  readonly keptMs: number;
  /** The rest of that id's window. */
  readonly earlyMs: number;
  /** 1 if the caller may change the topic's options, or else 0. */
  readonly mayChange: number;
};

/** The share of the measured time that the advice offers as a window, because traffic varies. */
const safeShare = 0.8;

/** The facts of a cause of the broker, if it is the `dedup_full` of a topic. */
export const topicDedupFactsOf = (cause: { kind: string; facts: Reason['facts'] }) =>
  cause.kind === 'dedup_full' && cause.facts.topic !== undefined
    ? (cause.facts as TopicDedupFacts)
    : undefined;

export const describeTopicDedup = ({ topic, partition, keptMs, earlyMs }: TopicDedupFacts) => ({
  title: `Too many dedup ids in the topic ${topic}`,
  details: [
    `Partition ${partition} forgets them after ${formatAge(keptMs)} instead of ${formatAge(keptMs + earlyMs)}, so a later repeat is stored twice.`,
  ],
});

/** Advises a window that fits. If even the shortest window is too long, it advises fewer ids. */
export function adviseOnTopicDedup({ topic, keptMs, mayChange }: TopicDedupFacts): Advice {
  const look = ['topic', 'info', topic];
  const spread = 'a new topic with more partitions, and give the messages keys';
  if (keptMs < limits.dedupWindowMsDefault) {
    return { look, text: `Publish fewer messages with dedup ids. Or use ${spread}.` };
  }

  const window = formatAge(Math.max(limits.dedupWindowMsDefault, keptMs * safeShare));
  const advice: Advice = {
    text: `Check that publishers repeat a message only within ${window}.`,
    more: `To keep the window, use ${spread}.`,
    repair: { command: ['topic', 'update', topic, '--dedup-window', window], isSafe: false },
  };
  return { look, ...(mayChange ? advice : withoutPermission(advice)) };
}
