import { scaleRate } from './text/parse-rate.ts';

/**
 * The due time of a postponed message that only the conditions of its rule can bring back. It is
 * the last second of the year 9999, and is never shown.
 */
export const undatedAt = 253_402_300_799_000;

/** The due time of a scheduled message as users may see it. Undefined if it has no date. */
export const shownDueTime = (dueAt: number | undefined): number | undefined =>
  dueAt === undefined || dueAt >= undatedAt ? undefined : dueAt;

/** A rule of postponement as one partition reports it. */
export interface PartitionRule {
  readonly since: number;
  readonly maxLeased?: number;
  readonly rate: string;
  /** The number of partitions among which the limit and the rate were divided. */
  readonly partitions?: number;
  /** The number of messages that the rule has postponed in this partition. */
  readonly count?: number;
}

/**
 * The rule of a whole group, with its total limit and rate. Both grow when matches reach more
 * partitions than they were divided among, because each partition has the same share.
 */
export function mergePartitionRules<Part extends PartitionRule>(
  parts: readonly Part[],
): Part | undefined {
  // The partitions have the same rule, unless a call has failed halfway.
  const newestFirst = parts.toSorted((a, b) => b.since - a.since);
  const [rule] = newestFirst;
  const planned = newestFirst.find(({ partitions }) => partitions)?.partitions;

  // A partition that does not report its count may have matches.
  const reached = parts.filter(({ count }) => count !== 0).length;
  if (rule === undefined || planned === undefined || reached <= planned) {
    return rule;
  }

  return {
    ...rule,
    ...(rule.maxLeased && { maxLeased: Math.ceil((rule.maxLeased * reached) / planned) }),
    rate: rule.rate && scaleRate(rule.rate, reached, planned),
  };
}
