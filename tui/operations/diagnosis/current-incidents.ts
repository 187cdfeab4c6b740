// The broker's current incidents, as `chasqui why` and home list them.

import { byHarm } from '../../../proto/shared/diagnosis/cause-harm-ranking.ts';
import { devicesText } from '../../../proto/shared/diagnosis/client-causes.ts';
import { type FoundCause, nodeRowOf } from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import { groupCount, groupKey } from '../../../proto/shared/diagnosis/incidents/affected-groups.ts';
import {
  incidentGroupsOf,
  incidentWithoutQueues,
} from '../../../proto/shared/diagnosis/incidents/current-incidents.ts';
import type {
  AffectedGroup,
  BrokerCause,
  BrokerCauses,
  CallOptions,
  Chasqui,
  CurrentIncident,
} from '../../client/client.ts';
import { commaCountText } from '../../text/number-text.ts';
import { type ClusterReport, fetchClusterReport } from '../cluster/cluster-report.ts';
import { causesUnknownToNode, narrowQuery, withReportCauses } from './fetch-broker-causes.ts';

export interface CurrentIncidents extends Omit<BrokerCauses, 'causes'> {
  readonly incidents: CurrentIncident[];
}

/** Lists the incidents, the worst first. A caller with a recent report saves a request. */
export async function fetchCurrentIncidents(
  client: Chasqui,
  limit: number,
  call: CallOptions,
  recentReport?: ClusterReport,
): Promise<CurrentIncidents> {
  const report = recentReport ?? (await fetchClusterReport(client, call));
  const query = narrowQuery(report, { limit, byIncident: true });
  const { causes: _none, incidents = [], ...response } = await client.why(query, call);

  const all = withNodeCauses(incidents, causesUnknownToNode(report));
  const unlisted = response.total - incidents.length;
  return { ...response, incidents: all.slice(0, limit), total: all.length + unlisted };
}

export const isNodeIncident = ({ causes }: CurrentIncident): boolean =>
  nodeRowOf(causes[0]!.kind) !== undefined;

/** Completes a node's incidents with the causes in the client's report. */
export function withNodeCauses(
  listed: readonly CurrentIncident[],
  own: readonly FoundCause[],
): CurrentIncident[] {
  const known = new Map(listed.filter(isNodeIncident).map((one) => [one.causes[0]!.id, one]));
  const knownCauses = Array.from(known.values(), ({ causes }) => causes[0]!);

  const ofNodes = withReportCauses(knownCauses, own).map((cause) => {
    const incident = known.get(cause.id);
    return incident
      ? { ...incident, title: cause.title, causes: [cause] }
      : incidentWithoutQueues(cause);
  });
  return [...ofNodes, ...listed.filter((one) => !isNodeIncident(one))].sort(byHarm);
}

/** The causes of an incident that affect one group. Each lists that group first. */
export function causesInGroup({ causes }: CurrentIncident, group?: AffectedGroup): BrokerCause[] {
  if (group === undefined) {
    return causes;
  }
  return causes.flatMap((cause) => {
    const own = cause.affected.find((one) => groupKey(one) === groupKey(group));
    return own ? { ...cause, affected: [own, ...cause.affected.filter((one) => one !== own)] } : [];
  });
}

/** An incident in a few words: `Late: slow jobs with shard db-3`. */
export const headlineOf = ({ title, summary }: { title: string; summary?: string | undefined }) =>
  summary ? `${title}: ${summary}` : title;

/** The width up to which the names of several queues stand in place of their number. */
const namesWidthMax = 20;

/** The queues, subscriptions, devices or user of an incident. Empty if it has none. */
export function scopeText(incident: CurrentIncident): string {
  const { queues, subscriptions, causes } = incident;
  const names = incidentGroupsOf(incident).map(({ name }) => name);
  if (groupCount(incident) <= 1) {
    const { facts } = causes[0]!;
    return names[0] ?? devicesText(facts) ?? String(facts.user ?? '');
  }

  const joined = names.sort().join(', ');
  if (joined.length <= namesWidthMax) {
    return joined;
  }
  const counts = [
    queues && commaCountText(queues, 'queue'),
    subscriptions && commaCountText(subscriptions, 'sub'),
  ];
  return counts.filter(Boolean).join(', ');
}
