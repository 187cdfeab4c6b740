import { fullAdviceText } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { causeIdOfName } from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import {
  adviseOnTopicDedup,
  describeTopicDedup,
  type TopicDedupFacts,
} from '../../../proto/shared/diagnosis/topic-dedup-cause.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { isAllowed, isVisibleTo } from '../../core/catalog/access/resource-access.ts';
import type { LeaderSurvey } from '../lists/leader-survey.ts';
import type { CauseSubject } from './cause-collector.ts';
import { subjectOfReason } from './cause-headings.ts';

/** The feature level from which every leader knows the query `topicIdCuts`. */
const queryLevel = 12;

/** Lists the cause `dedup_full` for each topic that the actor may see, and that loses ids early. */
export async function topicDedupCauses(
  survey: LeaderSurvey,
  actor: Actor,
): Promise<CauseSubject[]> {
  const { state, ports, runtime } = survey.catalog;
  if (state.topics.size === 0 || runtime.featureLevel.current < queryLevel) {
    return [];
  }

  const asked = ports.all.map((port) => survey.ask(port, { type: 'topicIdCuts' }));
  const cuts = (await Promise.all(asked)).flatMap((response) => response ?? []);
  const worstFirst = cuts.sort((a, b) => a.keptMs - b.keptMs);

  return [...Map.groupBy(worstFirst, ({ topic }) => topic)].flatMap(([id, [worst]]) => {
    const topic = state.topicById(id);
    if (topic === undefined || !isVisibleTo(state, actor)(topic)) {
      return [];
    }
    const { partition, keptMs, at, until } = worst!;
    const mayChange = Number(isAllowed(state, actor, 'alter', topic));
    return subjectOf({ topic: topic.name, partition, keptMs, earlyMs: until - at, mayChange });
  });
}

const subjectOf = (facts: TopicDedupFacts): CauseSubject => ({
  ...subjectOfReason({ cause: 'dedup_full', facts }),
  ...describeTopicDedup(facts),
  id: causeIdOfName(`dedup_full ${facts.topic}`),
  advice: fullAdviceText(adviseOnTopicDedup(facts)),
  facts,
  severity: 'warning',
});
