// Turns the broker's causes into its current incidents, with their words and their order.
// incident-grouping.ts decides which findings belong together.

import type { AffectedGroup, BrokerCause, CurrentIncident } from '../../../http/broker-causes.ts';
import { limits } from '../../../limits.ts';
import { runAllSteps, type Steps } from '../../stepwise-work.ts';
import { joinWords } from '../../text/join-words.ts';
import {
  byHarm,
  type CauseEffect,
  effectNames,
  effects,
  type HarmClass,
} from '../cause-harm-ranking.ts';
import { clientIncidentFields, clientRowOf } from '../client-causes.ts';
import { causeIdOfName, nodeRowOf } from '../cluster/node-causes.ts';
import { capitalized, instantOf } from '../format-text.ts';
import { effectOf, findingSummaryOf } from '../groups/verdict.ts';
import {
  byMessages,
  countByKind,
  distinctGroups,
  groupKey,
  withTotals,
  worstGroupFirst,
} from './affected-groups.ts';
import { type FindingMetadata, type GroupFinding, groupFindings } from './incident-grouping.ts';

export type FindingAnnotationsOf = (group: AffectedGroup, cause: BrokerCause) => FindingMetadata;

/** Lists the incidents, the worst first. Each finding of the causes is in exactly one. */
export function* incidentSteps(
  causes: readonly BrokerCause[],
  metadataOf: FindingAnnotationsOf,
): Steps<CurrentIncident[]> {
  const findings: GroupFinding[] = [];
  for (const cause of causes) {
    for (const group of cause.affected) {
      findings.push({ cause, group, ...metadataOf(group, cause) });
      yield;
    }
  }

  const ofQueues: CurrentIncident[] = [];
  for (const [key, own] of yield* groupFindings(findings)) {
    ofQueues.push(incidentOf(key, own));
    yield;
  }
  const others = causes.filter(({ affected }) => affected.length === 0).map(incidentWithoutQueues);

  const indexes = new Map(causes.map(({ id }, index) => [id, index]));
  const byLead = ({ causes: [a] }: CurrentIncident, { causes: [b] }: CurrentIncident) =>
    indexes.get(a!.id)! - indexes.get(b!.id)! || byMessages(a!, b!);
  return [...ofQueues, ...others].sort((a, b) => byHarm(a, b) || byLead(a, b));
}

/** Lists the incidents of a few causes, without yielding. */
export const incidentsOf = (
  causes: readonly BrokerCause[],
  metadataOf: FindingAnnotationsOf,
): CurrentIncident[] => runAllSteps(incidentSteps(causes, metadataOf));

/** The listed queues and subscriptions of an incident, the worst first. */
export const incidentGroupsOf = ({ causes }: Pick<CurrentIncident, 'causes'>): AffectedGroup[] =>
  distinctGroups(causes.flatMap(({ affected }) => affected));

/** The incident of a cause that affects no queue or subscription. */
export function incidentWithoutQueues(cause: BrokerCause): CurrentIncident {
  const { id, kind, title, facts } = cause;
  const harm = harmWithoutQueues(cause);
  const ofClients = clientRowOf(kind) && clientIncidentFields(facts);
  return {
    id: causeIdOfName(id),
    harm,
    title,
    ...ofClients,
    queues: 0,
    subscriptions: 0,
    causes: [cause],
  };
}

function harmWithoutQueues({ kind, severity, facts }: BrokerCause): HarmClass {
  const ofNode = nodeRowOf(kind);
  if (ofNode) {
    return severity === 'failure' ? 'broker' : (ofNode.harm ?? 'risk');
  }
  return clientRowOf(kind)?.harm ?? effects[effectOf({ cause: kind, facts })].harm;
}

function incidentOf(key: string, findings: readonly GroupFinding[]): CurrentIncident {
  const byCause = Map.groupBy(findings, ({ cause }) => cause);
  const causes = Array.from(byCause, ([cause, own]) => narrowed(cause, own));
  const groups = incidentGroupsOf({ causes });
  const { queues, subscriptions } = countByKind(groups);

  const troubles = findings.filter(({ group }) => group.severity !== 'fine');
  const present = effectNames.filter((name) => troubles.some(({ effect }) => effect === name));
  const start = troubles.reduce((first, { since = first }) => Math.min(first, since), Infinity);

  const listed = new Set(groups.slice(0, limits.affectedListed).map(groupKey));
  const isListed = (group: AffectedGroup) => listed.has(groupKey(group));
  return {
    id: causeIdOfName(key),
    harm: effects[present[0] ?? 'none'].harm,
    ...wordsOf(byCause.get(findings[0]!.cause)!, present),
    ...(start < Infinity && { since: instantOf(start) }),
    queues,
    subscriptions,
    causes: causes.map((cause) => ({ ...cause, affected: cause.affected.filter(isListed) })),
  };
}

/** The part of a cause that these findings make up. */
function narrowed(cause: BrokerCause, findings: readonly GroupFinding[]): BrokerCause {
  const groups = findings.map(({ group, short }) => (short ? { ...group, short } : group));
  const affected = groups.sort(worstGroupFirst);
  if (affected.length === cause.affected.length) {
    return { ...cause, affected };
  }

  const { id, kind, title, facts } = cause;
  const advice = findings[0]!.advice ?? cause.advice;
  return withTotals({ id, kind, title, advice, facts }, affected);
}

/** The title and the summary. `leads` are the findings of the incident's first cause. */
function wordsOf(leads: readonly GroupFinding[], present: readonly CauseEffect[]) {
  const lead = leads[0]!;
  const states = present
    .filter((effect) => effect !== 'behind' || !present.includes('late'))
    .flatMap((effect) => effects[effect].state ?? []);
  if (states.length === 0 || nodeRowOf(lead.cause.kind)) {
    return { title: lead.cause.title };
  }

  // The culprit of an error in one queue says nothing about the other queues.
  const isAgreed = leads.every(({ summary }) => summary === lead.summary);
  const summary = isAgreed || lead.culprit ? lead.summary : summaryOfCause(lead);
  return { title: capitalized(joinWords(states)), ...(summary && { summary }) };
}

/** The summary that follows from a finding's cause alone. */
const summaryOfCause = ({ cause: { kind, title, facts }, group }: GroupFinding) =>
  kind === 'error' ? title : findingSummaryOf({ cause: group.problem, facts });
