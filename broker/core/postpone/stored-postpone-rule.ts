import type { IPostponeRule } from '../../../proto/log/protobuf-types.ts';

/**
 * How the matches of a rule come back.
 *
 * - `timed`: when the rule's time is over. It has no conditions.
 * - `conditions`: when `whenIdle`, `maxLeased` and `rate` allow it.
 * - `undo`: a user is making them ready. Until that is done, idle workers get them.
 * - `turns`: at times that are handed out in advance. The rule was set below feature level 9, and
 *   its search matches as in 0.5.0.
 */
type PostponeRuleKind = 'timed' | 'conditions' | 'undo' | 'turns';

/**
 * A group's rule to postpone the messages that match a search. `postpone/postponer.ts` explains
 * how it works.
 */
export interface PostponeRule {
  readonly kind: PostponeRuleKind;
  /**
   * The number that marks the rule's messages. It is used again once they have left. All rules from
   * below feature level 10 have the id 0.
   */
  readonly id: number;
  /** The first search. Empty once the rule was replaced. */
  readonly search: string;
  /** Further searches. The rule covers the matches of each. */
  readonly or?: string[];
  /** Whether a match is delivered only if no other message can be. */
  readonly whenIdle?: true;
  /** The most matches that run at once. It is a multiple of `partitions`. */
  readonly maxLeased?: number;
  /** The rate at which matches run, such as `5/s`, or empty. */
  readonly rate: string;
  /** Whether the rule has a rate, and was set at a feature level that hands its window over. */
  readonly handsOverWindow?: true;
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
  /** A time that only release 0.6.0 uses. It is kept, so that all replicas have the same state. */
  firstExpiry?: number;
}

export const noRules: readonly PostponeRule[] = [];

/** Whether conditions decide when a rule's matches are delivered, and not only their due times. */
export const hasConditions = (rule: PostponeRule | undefined): boolean =>
  rule?.kind === 'conditions' || rule?.kind === 'undo';

/** Whether a rule gives its messages new due times when their time to live changes. */
export const followsTtl = (rule: PostponeRule | undefined): rule is PostponeRule =>
  rule !== undefined && rule.kind !== 'turns';

/** A rule as its group keeps it after another has replaced it. */
export function asEarlierRule({ or: _or, ...rule }: PostponeRule): PostponeRule {
  return { ...rule, search: '' };
}

function kindOf(stored: IPostponeRule): PostponeRuleKind {
  if (!stored.isCorrected) {
    return 'turns';
  }
  if (!stored.whenIdle && !stored.maxLeased && !stored.rate) {
    return 'timed';
  }
  return (stored.until ?? 0) <= (stored.since ?? 0) ? 'undo' : 'conditions';
}

export function decodePostponeRule(stored: IPostponeRule): PostponeRule {
  return {
    kind: kindOf(stored),
    id: stored.id ?? 0,
    search: stored.search ?? '',
    ...(stored.or?.length && { or: stored.or }),
    ...(stored.whenIdle && { whenIdle: true }),
    ...(stored.maxLeased && { maxLeased: stored.maxLeased }),
    rate: stored.rate ?? '',
    ...(stored.handsOverWindow && { handsOverWindow: true }),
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

/** A rule in the form that checkpoints store, and that nodes exchange. */
export function encodePostponeRule({ kind, id, ...fields }: PostponeRule) {
  return { ...fields, ...(kind !== 'turns' && { isCorrected: true }), ...(id > 0 && { id }) };
}

export type EncodedRule = ReturnType<typeof encodePostponeRule>;
