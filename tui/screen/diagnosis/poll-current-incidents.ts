// The rows of "Needs attention": the incidents that the command `why` lists.

import { nodeRowOf } from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import {
  effectOf,
  findingRankOf,
  findingSummaryOf,
  queueRowOf,
  shortSentenceOf,
} from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { withTotals } from '../../../proto/shared/diagnosis/incidents/affected-groups.ts';
import { incidentsOf } from '../../../proto/shared/diagnosis/incidents/current-incidents.ts';
import type { BrokerCause, CurrentIncident, Reason } from '../../client/client.ts';
import { causesIn } from '../../operations/cluster/cluster-findings.ts';
import {
  fetchCurrentIncidents,
  isNodeIncident,
  withNodeCauses,
} from '../../operations/diagnosis/current-incidents.ts';
import type { PollCall, PollOptions, PollResult } from '../data-poller.ts';
import type { Screen } from '../screen.ts';
import { type ListedGroup, nounOf } from '../views/queues/queues-and-subscriptions.ts';
import { fetchWindow, nounLabels } from '../views/resource-page.ts';
import { incidentStyle, troublesIn, worstFirst } from './verdict-style.ts';

export interface IncidentListing {
  readonly incidents: readonly CurrentIncident[];
  /** The number of incidents beyond the listed ones. Undefined if a stand-in may lack some. */
  readonly unlisted: number | undefined;
  /** Whether the rows only stand in for the node's list, which has not come yet. */
  readonly isStandIn?: boolean;
}

const incidentsMax = 100;
/** The time for which home waits for the node's list, before it asks for the worst queues. */
const standInAfterMs = 2_000;
/** The most queues, and the most subscriptions, that are examined without the node's list. */
const groupsMax = 50;
/** The node examines every queue for its causes. So many queues add a second to the interval. */
const groupsPerSecond = 2_000;

/** Whether a cause lies in a node, a link, a disk or the coordinator. */
export const isClusterCause = ({ kind }: BrokerCause): boolean =>
  nodeRowOf(kind) !== undefined && kind !== 'token_expires';

/** The last result of `readIncidents`, and the responses from which it was made. */
const lastResult = (): { sources?: readonly unknown[]; value?: IncidentListing } => ({});

/** Reads the incidents, the worst first. The value is a new object only after a new response. */
export function readIncidents(screen: Screen): PollResult<IncidentListing> {
  const polled = readListed(screen);
  const { value, error } = polled;
  if (value === undefined && error === undefined) {
    return polled;
  }

  // The status of the cluster may still come while the node cannot list its incidents.
  const cluster = screen.connection.cluster().value;
  const sources = [value, error, cluster];
  const last = screen.keep(lastResult);
  if (sources.some((source, index) => source !== last.sources?.[index])) {
    const listed =
      value?.incidents.filter((one) => error === undefined || !isNodeIncident(one)) ?? [];
    const incidents = withNodeCauses(listed, cluster ? causesIn(cluster) : []);
    last.sources = sources;
    last.value = { unlisted: 0, ...value, incidents: worstFirst(incidents, incidentStyle) };
  }
  return { ...polled, value: last.value };
}

/**
 * Reads the node's list of incidents. A busy node may need long for it, because it reads the errors
 * of all queues. Until its first response, the findings of the worst queues stand in for it.
 */
function readListed(screen: Screen): PollResult<IncidentListing> {
  const options = { ...pollOptionsOf(screen), isSlow: true };
  const polled = screen.read('causes', (call) => fetchIncidents(screen, call), options);
  if (polled.value !== undefined) {
    return polled;
  }

  const fetch = async (call: PollCall) => ({
    ...(await fetchFindings(screen, call)),
    isStandIn: true,
  });
  const standIn = screen.read('findings', fetch, { delayMs: standInAfterMs });
  return standIn.value?.incidents.length ? standIn : polled;
}

/** The time at which the causes of a large broker were last due. */
const lastRound = () => ({ at: Date.now() });

/**
 * Asks a large broker less often, and still less often while only the window's title needs the
 * response.
 */
function pollOptionsOf(screen: Screen): PollOptions {
  const { queues = 0, subscriptions = 0 } = screen.connection.totals().value ?? {};
  const seconds = Math.min(Math.ceil((queues + subscriptions) / groupsPerSecond), 10);
  if (seconds <= 1) {
    return {};
  }
  const round = screen.keep(lastRound);
  if (Date.now() - round.at >= seconds * (screen.view?.name === 'home' ? 1_000 : 6_000)) {
    round.at = Date.now();
  }
  return { version: String(round.at) };
}

async function fetchIncidents(screen: Screen, call: PollCall): Promise<IncidentListing> {
  // After an action of the user, the screen's report may be out of date.
  const cluster = screen.connection.cluster();
  const report = cluster.isLoading || cluster.error !== undefined ? undefined : cluster.value;

  const { incidents: all, total } = await fetchCurrentIncidents(
    screen.client,
    incidentsMax,
    call,
    report,
  );
  const incidents = all.filter(({ harm }) => harm !== 'none');
  return { incidents, unlisted: incidents.length < all.length ? 0 : total - all.length };
}

/**
 * Makes the incidents from the verdicts of the worst queues and subscriptions, for a node that is
 * too busy to list causes.
 */
async function fetchFindings(screen: Screen, call: PollCall): Promise<IncidentListing> {
  const query = { search: '', sort: 'trouble', at: 'first', limit: groupsMax } as const;
  const lists = await Promise.all([
    fetchWindow(screen, 'queue', query, call),
    fetchWindow(screen, 'sub', query, call),
  ]);
  const findings = lists
    .flatMap(({ items }) =>
      items.flatMap((group) => troublesIn(group.why).map((reason) => ({ group, reason }))),
    )
    .sort((a, b) => findingRankOf(a.reason) - findingRankOf(b.reason));

  const reasons = new Map(findings.map(({ group, reason }) => [causeOf(group, reason), reason]));
  const incidents = incidentsOf([...reasons.keys()], (_group, cause) => {
    const reason = reasons.get(cause)!;
    return {
      effect: effectOf(reason),
      summary: findingSummaryOf(reason),
      short: shortSentenceOf(reason),
    };
  });

  const isCut = lists.some(
    ({ items, total }) => total > items.length && troublesIn(items.at(-1)!.why).length > 0,
  );
  return { incidents, unlisted: isCut ? undefined : 0 };
}

/** Makes a cause of one finding. */
function causeOf(group: ListedGroup, reason: Reason): BrokerCause {
  const { name, paused } = group;
  const { cause: problem, sentence } = reason;
  const kind = nounLabels[nounOf(group)];
  const title = queueRowOf(problem)?.title ?? sentence;

  const cause = { id: `${kind} ${name} ${problem}`, kind: problem, title, advice: '', facts: {} };
  const { severity } = reason;
  return withTotals(cause, [{ kind, name, severity, problem, sentence, paused, mayChange: true }]);
}
