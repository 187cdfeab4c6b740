import type { TopicIdCut } from '../../core/dedup/packed-dedup-ids.ts';
import { dedupWindowOf } from '../../core/topics/topic-dedup-window.ts';
import type { QuerySource } from '../queries/query-source.ts';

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
