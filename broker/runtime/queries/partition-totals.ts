import type { AnswerOf, QueryOf } from './partition-query.ts';
import type { QuerySource } from './query-source.ts';

export function partitionTotals({ log, leader, now, redelivered }: QuerySource): AnswerOf<QueryOf<'totals'>> {
  let dead = 0;
  for (const group of log.fold.groups.values()) dead += group.dead.count;
  return {
    messages: log.fold.liveTotal,
    dead,
    inPerSecond: leader?.totals.in.rate(now) ?? 0,
    outPerSecond: leader?.totals.out.rate(now) ?? 0,
    redeliveredPerSecond: redelivered.rate(now),
  };
}
