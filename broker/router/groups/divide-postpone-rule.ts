// Each partition checks the conditions of a rule of postponement by itself. So the rate and the
// limit of a subscription are divided among its partitions, once, when the rule is set.
import type { PostponeRequest } from '../../../proto/http/search-matches.ts';
import { limits } from '../../../proto/limits.ts';
import type { RoutingTarget } from '../catalog-service.ts';
import type { PartitionPort } from '../partition-ports.ts';

/** The limits of the search that finds out whether a partition has matches. */
const firstMatches = { rows: 200, looks: 10_000, bytes: 8 * 1024 * 1024 };

/** The rule that each partition of a group gets. */
export async function postponeRuleOf(target: RoutingTarget, request: PostponeRequest) {
  const { search, or = [], whenIdle, maxLeased, rate = '' } = request;
  const isShared = Boolean(rate || maxLeased);
  const partitions = isShared ? await countSharing(target, [search, ...or]) : target.ports.length;
  const leasedInEach = maxLeased && Math.max(1, Math.floor(maxLeased / partitions));

  return {
    search,
    ...(or.length > 0 && { or }),
    ...(whenIdle && { whenIdle }),
    ...(leasedInEach && { maxLeased: leasedInEach * partitions }),
    rate,
    forMs: request.forMs ?? limits.postponeMsDefault,
    partitions,
  };
}

/**
 * The number of partitions among which a rule's rate and limit are divided: those that have
 * matches, or all if none has.
 */
async function countSharing(target: RoutingTarget, searches: readonly string[]): Promise<number> {
  if (target.ports.length === 1) {
    return 1;
  }
  const found = await target.askAll((port) => mayHaveMatches(port, target.record.id, searches));
  return found.filter(Boolean).length || target.ports.length;
}

/** Whether a partition has ready or postponed matches, or too many messages to find out. */
async function mayHaveMatches(port: PartitionPort, group: number, searches: readonly string[]) {
  // In the other order, a match that a rule postpones between the two queries would be missed.
  for (const state of ['ready', 'postponed'] as const) {
    for (const search of searches) {
      const query = { type: 'matches', group, state, search, from: 0 } as const;
      const page = await port.query({ ...query, until: firstMatches });
      if (page.rows.length > 0 || page.next !== undefined) {
        return true;
      }
    }
  }
  return false;
}
