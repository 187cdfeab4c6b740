import {
  describeCause,
  type FoundCause,
  nodeRowOf,
} from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import type {
  BrokerCause,
  BrokerCauses,
  BrokerCausesQuery,
  CallOptions,
  Chasqui,
} from '../../client/client.ts';
import { commaCountText } from '../../text/number-text.ts';
import { causesIn } from '../cluster/cluster-findings.ts';
import { type ClusterReport, fetchClusterReport } from '../cluster/cluster-report.ts';

/**
 * Lists the broker's causes. A node cannot tell a dead peer from one that is cut off or waits, so
 * this asks each unresponsive node directly.
 */
export async function fetchBrokerCauses(
  client: Chasqui,
  query: BrokerCausesQuery = {},
  call: CallOptions = {},
): Promise<BrokerCauses> {
  // The client also learns the other nodes here, in case its first node is cut off.
  const report = await fetchClusterReport(client, call);
  const response = await client.why(narrowQuery(report, query), call);

  const all = withReportCauses(response.causes, causesUnknownToNode(report));
  if (query.cause !== undefined) {
    return { ...response, causes: all.filter(({ id }) => id === query.cause) };
  }
  const limit = response.total > response.causes.length ? response.causes.length : query.limit;
  return { ...response, causes: all.slice(0, limit), total: Math.max(response.total, all.length) };
}

/** Narrows a query to the causes that the report's node can list. */
export function narrowQuery(report: ClusterReport, query: BrokerCausesQuery): BrokerCausesQuery {
  const isCutOff = report.nodes.some(({ name, cutOff }) => name === report.node && cutOff);
  return isCutOff ? { ...query, nodesOnly: true } : query;
}

/** The causes in a report that a node cannot know. For the others, its later response counts. */
export function causesUnknownToNode(report: ClusterReport): FoundCause[] {
  const isAboutReach = ({ row }: FoundCause) => row.breaks === 'node' || row.breaks === 'network';
  return causesIn(report).filter(isAboutReach);
}

/**
 * Completes a node's list with the causes in the client's report. The report knows the absent nodes
 * that respond to the client.
 */
export function withReportCauses(
  listed: readonly BrokerCause[],
  own: readonly FoundCause[],
): BrokerCause[] {
  const causes = new Map(listed.map((cause) => [cause.id, cause]));
  // Two views may give one outage different names. It is listed only under the node's name for it.
  const hasOutage = listed.some(({ kind }) => nodeRowOf(kind)?.breaks);
  for (const found of own) {
    const words = describeCause(found, true);
    const known = causes.get(found.id);
    if (known && (words.kind === 'node_cut_off' || words.facts.waiting)) {
      causes.set(found.id, { ...known, ...words });
    } else if (!known && !(hasOutage && found.row.breaks)) {
      causes.set(found.id, { ...words, queues: 0, subscriptions: 0, affected: [] });
    }
  }

  const {
    failure = [],
    warning = [],
    fine = [],
  } = Object.groupBy(causes.values(), ({ severity }) => severity);
  return [...failure, ...warning, ...fine];
}

/**
 * The totals of a cause, such as `120 queues, 1,440 messages`. Empty if it affects no queue or
 * subscription.
 */
export function totalsText({ queues, subscriptions, messages, estimated }: BrokerCause): string {
  const amount = messages && `${estimated ? 'about ' : ''}${commaCountText(messages, 'message')}`;
  return [groupsText(queues, subscriptions), amount].filter(Boolean).join(', ');
}

export function groupsText(queues: number, subscriptions: number): string {
  const parts = [
    queues && commaCountText(queues, 'queue'),
    subscriptions && commaCountText(subscriptions, 'subscription'),
  ];
  return parts.filter(Boolean).join(' and ');
}
