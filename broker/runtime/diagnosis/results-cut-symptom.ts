import type {
  ResultsCutSymptom,
  Symptoms,
} from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { QuerySource } from '../queries/query-source.ts';

type Cut = Pick<ResultsCutSymptom, 'limit' | 'keptMs' | 'count'> & { readonly at: number };
type CutQueue = Pick<DeliveryGroup, 'resultCuts' | 'keptIdsCut' | 'definition'>;

/** An early end of results is reported for this long. */
const reportedMs = 3_600_000;

/**
 * Reports the limits that have recently ended results or kept ids early. A cut no longer counts
 * once the owner has chosen a time that fits within the limit.
 */
export function resultsCutSymptom(
  { partition, now }: Pick<QuerySource, 'partition' | 'now'>,
  queue: CutQueue,
): Symptoms | undefined {
  if (queue.resultCuts.length === 0 && queue.keptIdsCut === undefined) {
    return undefined;
  }

  const { keepAckedIds, keepResultsMs = Number.POSITIVE_INFINITY } = queue.definition;
  const recentCuts = [...queue.resultCuts, ...historyCutOf(queue)]
    .filter(({ at, keptMs }) => now - at < reportedMs && keptMs < keepResultsMs)
    .sort((a, b) => b.at - a.at);
  const [latest, ...earlier] = recentCuts;
  if (latest === undefined) {
    return undefined;
  }

  const { at, keptMs, limit, count } = latest;
  const others = earlier.map((cut) => cut.limit).filter((other) => other !== limit);
  const otherLimits = [...new Set(others)].join(' ') || undefined;
  const cut = { partition, since: at, keptMs, limit, count, otherLimits };
  return keepAckedIds ? { keptIdsCut: cut } : { resultsCut: cut };
}

/** The early end of ids that were acked below feature level 12, and so go with the history. */
function historyCutOf({ keptIdsCut: cut, definition }: CutQueue): Cut[] {
  if (cut === undefined || !definition.keepAckedIds) {
    return [];
  }
  return [{ at: cut.at, keptMs: cut.keptMs, limit: cut.isLowOnSpace ? 'disk' : 'historyBytes' }];
}
