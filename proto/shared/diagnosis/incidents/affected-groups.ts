// The order and the totals of the queues and subscriptions that a cause affects.

import type { AffectedGroup, BrokerCause } from '../../../http/broker-causes.ts';
import { sumOf } from '../../sum.ts';
import type { Severity } from '../cause-definition.ts';

/** A cause without its totals. `severity` is the least one that it has without any queue. */
export type CauseDescription = Pick<
  BrokerCause,
  'id' | 'kind' | 'title' | 'details' | 'advice' | 'facts'
> & { readonly severity?: Severity };

const severities: readonly Severity[] = ['failure', 'warning', 'fine'];

type Weighed = Pick<AffectedGroup, 'severity' | 'messages'>;

export const bySeverity = (a: Weighed, b: Weighed): number =>
  severities.indexOf(a.severity) - severities.indexOf(b.severity);

export const byMessages = (a: Weighed, b: Weighed): number => (b.messages ?? 0) - (a.messages ?? 0);

export const worstGroupFirst = (a: AffectedGroup, b: AffectedGroup): number =>
  bySeverity(a, b) || byMessages(a, b) || (a.name < b.name ? -1 : 1);

/** The key of a queue or subscription. The two kinds may share a name. */
export const groupKey = ({ kind, name }: Pick<AffectedGroup, 'kind' | 'name'>): string =>
  `${kind} ${name}`;

/** Keeps the first entry of each queue and subscription. */
export const distinctGroups = (groups: readonly AffectedGroup[]): AffectedGroup[] =>
  Array.from(Map.groupBy(groups, groupKey).values(), ([first]) => first!);

/** The number of all queues and subscriptions of a cause or an incident, listed or not. */
export const groupCount = (totals: Pick<BrokerCause, 'queues' | 'subscriptions'>): number =>
  totals.queues + totals.subscriptions;

export function countByKind(groups: readonly AffectedGroup[]) {
  const queues = groups.filter(({ kind }) => kind === 'queue').length;
  return { queues, subscriptions: groups.length - queues };
}

/** Makes a cause of its description and all its queues and subscriptions. */
export function withTotals(words: CauseDescription, affected: AffectedGroup[]): BrokerCause {
  const hasSeverity = (severity: Severity) =>
    words.severity === severity || affected.some((group) => group.severity === severity);
  const cause: BrokerCause = {
    ...words,
    severity: severities.find(hasSeverity) ?? 'fine',
    ...countByKind(affected),
    affected,
  };

  for (const field of ['messages', 'retrying', 'lastAttempt', 'dead'] as const) {
    const isKnown = affected.length > 0 && affected.every((group) => group[field] !== undefined);
    if (isKnown) {
      cause[field] = sumOf(affected, (group) => group[field]!);
    }
  }
  if (affected.some(({ estimated }) => estimated)) {
    cause.estimated = true;
  }
  return cause;
}
