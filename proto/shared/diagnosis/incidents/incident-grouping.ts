// Decides which findings are one incident.
//
// The list of causes groups findings by their kind. That suits programs, but not people: five
// unrelated queues share the cause "Late", and one hung worker appears under three causes.
//
// Each queue's findings are therefore put under a lead, which is the finding that explains the
// others. All findings about its backlog share a lead, and each error leads itself. Then the leads
// of different queues merge if they have the same error, culprit or cause outside the queue.

import type { AffectedGroup, BrokerCause } from '../../../http/broker-causes.ts';
import type { Steps } from '../../stepwise-work.ts';
import { type CauseEffect, effects } from '../cause-harm-ranking.ts';
import { errorPhrase } from '../format-text.ts';
import { isLeaseExpiryError } from '../groups/failed-attempt-rules.ts';
import { causes, queueRowOf } from '../groups/verdict.ts';
import { groupCount, groupKey } from './affected-groups.ts';

/** The facts about a finding that its entry in the list of causes lacks. */
export interface FindingMetadata {
  readonly effect: CauseEffect;
  readonly since?: number | undefined;
  /** The cause in a few words that fit after a colon. */
  readonly summary?: string | undefined;
  /** A key for the messages or workers at fault, if the caller may learn them. */
  readonly culprit?: string | undefined;
  readonly short?: string | undefined;
  readonly advice?: string;
}

/** One cause in one queue or subscription. */
export interface GroupFinding extends FindingMetadata {
  readonly cause: BrokerCause;
  readonly group: AffectedGroup;
}

/** Returns the findings of each incident by a key. The leads come first. */
export function* groupFindings(
  findings: readonly GroupFinding[],
): Steps<Map<string, GroupFinding[]>> {
  const leads = new Map<GroupFinding, string>();
  const others = new Map<GroupFinding, string>();

  for (const ofQueue of Map.groupBy(findings, ({ group }) => groupKey(group)).values()) {
    for (const [lead, led] of groupByLead(ofQueue)) {
      const key = incidentKey(lead, led);
      for (const finding of led) {
        (finding === lead ? leads : others).set(finding, key);
      }
    }
    yield;
  }

  const keys = new Map([...leads, ...others]);
  return Map.groupBy(keys.keys(), (finding) => keys.get(finding)!);
}

/** The scope of a finding in its queue. Undefined if its cause is one incident in all queues. */
function scopeOf({ cause, group, effect }: GroupFinding) {
  const isOwn = cause.kind === group.problem && group.severity !== 'fine';
  return isOwn ? effects[effect].scope : undefined;
}

const roleOf = ({ group }: GroupFinding) => queueRowOf(group.problem)?.role;
const isLoss = ({ effect }: GroupFinding): boolean => effects[effect].harm === 'lost';

/** Groups the findings of one queue or subscription by their lead. */
function groupByLead(findings: readonly GroupFinding[]): Map<GroupFinding, GroupFinding[]> {
  const scopes = Map.groupBy(findings.filter(scopeOf), scopeOf);
  const leads = new Map(Array.from(scopes, ([scope, same]) => [scope, leadAmong(same)]));

  const longJob = [...leads.values()].find((lead) => roleOf(lead) === 'longJob');
  const leadOf = (finding: GroupFinding): GroupFinding =>
    longJob && isOwnExpiry(finding) ? longJob : (leads.get(scopeOf(finding)) ?? finding);

  // Otherwise one error in 120 queues would be buried under 120 late queues.
  const failure = findings.find(isRetried);
  const wait = leads.get('backlog');
  const mayFollow = wait && roleOf(wait) === 'afterFailures' && !wait.culprit;
  if (failure && mayFollow && !scopes.get('backlog')!.some(isLoss)) {
    leads.set('backlog', leadOf(failure));
  }

  return Map.groupBy(findings, leadOf);
}

/** The finding that explains the others of its scope. That is usually the first of the verdict. */
function leadAmong(findings: readonly GroupFinding[]): GroupFinding {
  const rankOf = ({ group }: GroupFinding) => causes.indexOf(group.problem);
  const sorted = findings.toSorted((a, b) => rankOf(a) - rankOf(b));
  const first = sorted.find((finding) => roleOf(finding) !== 'overflow') ?? sorted[0]!;

  // Workers that hang make no calls, so they count as no consumers.
  const hung = sorted.find((finding) => roleOf(finding) === 'longJob');
  return hung && first.group.problem === 'no_consumers' ? hung : first;
}

const isRetried = ({ group: { problem, severity } }: GroupFinding): boolean =>
  severity !== 'fine' && (problem === 'failing' || problem === 'lease_too_short');

/** Whether a finding is the error of expired leases, and no other queue has it. */
function isOwnExpiry({ cause }: GroupFinding): boolean {
  const isOfLeases =
    isLeaseExpiryError(cause.title) || cause.title === errorPhrase('lease_expired');
  return isOfLeases && groupCount(cause) === 1;
}

/** The key of the incident that a lead belongs to. `led` has the lead and its followers. */
function incidentKey(lead: GroupFinding, led: readonly GroupFinding[]): string {
  const scope = scopeOf(lead);
  if (scope === undefined) {
    return lead.cause.id;
  }

  const shared = lead.culprit ?? (roleOf(lead) === 'shared' ? lead.cause.id : undefined);
  if (shared === undefined) {
    return `${scope} ${groupKey(lead.group)}`;
  }

  // A queue that loses messages must not hide among queues that only wait.
  return `${shared} ${led.find(isLoss)?.effect ?? 'waiting'}`;
}
