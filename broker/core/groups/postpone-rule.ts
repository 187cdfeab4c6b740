import type { IPostponeRule } from '../../../proto/log/log-messages.ts';
import { rateOf } from '../../../proto/text/typed-rate.ts';

/**
 * A group's order to postpone the messages that match a search. `partition/postponing.ts` explains
 * how it works.
 */
export interface PostponeRule {
  readonly search: string;
  /** Further searches. The rule covers the matches of each. */
  readonly or?: string[];
  /**
   * Absent in a rule that was set below feature level 9. Such a rule works as in 0.5.0: its search
   * matches as it did then, and its rate hands out turns.
   */
  readonly isCorrected?: true;
  /** Whether a match is delivered only if no other message can be. */
  readonly whenIdle?: true;
  /** The most matches that run at once. It is a multiple of `partitions`. */
  readonly maxLeased?: number;
  /** The rate at which matches run, such as `5/s`, or empty. */
  readonly rate: string;
  /** The number of partitions that share the rate and the limit. */
  readonly partitions: number;
  readonly by: string;
  /** The offset of the entry that set the rule. */
  readonly offset: number;
  readonly since: number;
  readonly until: number;
  /** The number of messages that the rule has postponed. */
  count: number;
  /** When the last of these messages is due. */
  lastDueAt: number;
  /** When the first of the messages expires that wait until the rule ends. */
  firstExpiry?: number;
}

/** Whether conditions decide when a rule's matches are delivered, and not only their due times. */
export function hasConditions({ isCorrected, whenIdle, maxLeased, rate }: PostponeRule): boolean {
  return isCorrected === true && Boolean(whenIdle || maxLeased || rate);
}

/** The time between two matches in one partition. 0 without a rate. */
export function intervalMsOf({ rate, partitions }: PostponeRule): number {
  const perSecond = rateOf(rate);
  return perSecond === undefined ? 0 : (1000 * partitions) / perSecond;
}

/**
 * Decodes the rule of a log entry or checkpoint. Undefined if there is none, or if the entry ends
 * the rule.
 */
export function decodePostponeRule(
  stored: IPostponeRule | null | undefined,
): PostponeRule | undefined {
  if (!stored?.search) {
    return undefined;
  }
  return {
    search: stored.search,
    ...(stored.or?.length && { or: stored.or }),
    ...(stored.isCorrected && { isCorrected: true }),
    ...(stored.whenIdle && { whenIdle: true }),
    ...(stored.maxLeased && { maxLeased: stored.maxLeased }),
    rate: stored.rate ?? '',
    partitions: stored.partitions ?? 1,
    by: stored.by ?? '',
    offset: stored.offset ?? 0,
    since: stored.since ?? 0,
    until: stored.until ?? 0,
    count: stored.count ?? 0,
    lastDueAt: stored.lastDueAt ?? 0,
    ...(stored.firstExpiry && { firstExpiry: stored.firstExpiry }),
  };
}
