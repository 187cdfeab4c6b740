import type { IdCut } from '../../core/dedup/packed-dedup-ids.ts';
import { dedupWindowOf } from '../../core/topics/topic-dedup-window.ts';
import type { QuerySource } from '../queries/query-source.ts';

/** The last dedup id that a partition has forgotten before the end of its topic's window. */
export interface TopicIdCut extends IdCut {
  readonly topic: number;
  readonly partition: number;
  /** The id's age when it was forgotten, in ms. */
  readonly keptMs: number;
}

/** Lists the topics that have lost a dedup id whose window still lasts. */
export function topicIdCuts({ log, partition, now }: QuerySource): TopicIdCut[] {
  const { packedIds, topics } = log.state;
  return [...(packedIds?.cuts.keys() ?? [])].flatMap((topic) => {
    const cut = packedIds!.openCut(topic, now);
    const stored = topics.get(topic)?.definition;
    if (cut === undefined || stored === undefined) {
      return [];
    }
    const acceptedAt = cut.until - dedupWindowOf(stored);
    return { ...cut, topic, partition, keptMs: Math.max(0, cut.at - acceptedAt) };
  });
}
