// The causes that lie in a node that still runs. node-problems.ts says where their facts come from,
// and cause-definition.ts explains a row.

import {
  type Advice,
  type ClusterHealth,
  defineNodeCause,
  type NodeCauseRow,
} from '../cause-definition.ts';
import { formatRunTime } from '../format-text.ts';
import {
  type HealthProblem,
  healthProblemsOf,
  type ProblemKind,
  unhealthyNodesOf,
} from './node-problems.ts';

/** Advice that begins with a check of the nodes. */
export const checkNodesAdvice = (text: string): Advice => ({
  look: ['cluster', 'status'],
  text,
  key: [4, 'shows the nodes'],
});

/** Finds the health problems of one kind, with the named metrics as their facts. */
function findAll<Metric extends keyof HealthProblem>(
  kind: ProblemKind,
  cluster: ClusterHealth,
  metrics: readonly Metric[],
) {
  const found = healthProblemsOf(cluster.nodes).filter((problem) => problem.kind === kind);
  return found.map((problem) => {
    const facts = Object.fromEntries(metrics.map((name) => [name, problem[name]]));
    return { node: problem.node, ...(facts as Pick<HealthProblem, Metric>) };
  });
}

/**
 * Adds the fact `spare` if every partition would still accept sends, with two replicas, once the
 * node has stopped.
 */
function withSpare<Found extends Omit<HealthProblem, 'kind'>>(
  found: Found,
  cluster: ClusterHealth,
): Found & { spare?: string } {
  const { nodes, partitions, coordinatorReachable } = cluster;
  const others = nodes.filter(
    ({ name, live, intermittent }) => name !== found.node && (live || intermittent),
  );
  const isSpare = partitions.every(({ replicas, inSync, minInSync }) => {
    const left = others.filter(({ name }) => replicas.includes(name));
    // The replica at the other end of a failing link returns as soon as the node has stopped.
    const complete = left.filter(
      ({ name }) => inSync.includes(name) || unhealthyNodesOf(found).includes(name),
    );
    return (
      complete.length >= Math.max(2, minInSync) && left.some(({ name }) => inSync.includes(name))
    );
  });
  const problemCount = healthProblemsOf(nodes).length;
  return isSpare && coordinatorReachable && problemCount === 1
    ? { ...found, spare: found.node }
    : found;
}

const stopAdvice = (spare: string | undefined): string =>
  spare === undefined
    ? ''
    : ` If that takes time, stop ${spare}: the other nodes are faster without it.`;

const outageMetrics = ['outages', 'lostMs', 'withinMs'] as const;
const seriesFacts = { outages: 'public', lostMs: 'public', withinMs: 'public' } as const;
const outageFacts = { ...seriesFacts, spare: 'public' } as const;

function outageWords({
  outages,
  lostMs = 0,
  withinMs = 0,
}: Pick<HealthProblem, (typeof outageMetrics)[number]>): string {
  return `${outages} times within ${formatRunTime(withinMs)}, for ${formatRunTime(lostMs)} in total`;
}

export const databaseErrorText = (error: string): string => `Error: ${error.replace(/\.?$/, '.')}`;

/** A store keeps its id when it turns from slow to hung, and back. */
const storeOf = (node: string): string => `store ${node}`;

export const healthProblemRows: readonly NodeCauseRow[] = [
  defineNodeCause({
    cause: 'store_hung',
    severity: 'failure',
    meaning:
      "A node's [store](../troubleshooting.md#the-store-is-slow-or-away) has not responded for 5 s, or its database server is down or refuses writes.",
    find: (cluster) => findAll('store_hung', cluster, ['waitedMs', 'databaseError']),
    // Every user gets the same error for a refused send.
    facts: { node: 'public', waitedMs: 'public', databaseError: 'public' },
    identity: ({ node }) => storeOf(node),
    title: ({ node, databaseError }) =>
      databaseError ? `The database of ${node} is unavailable` : `The store of ${node} hangs`,
    state: 'store down',
    details: ({ waitedMs = 0, databaseError }) => [
      databaseError
        ? databaseErrorText(databaseError)
        : `It has not responded for ${formatRunTime(waitedMs)}.`,
    ],
    advise({ databaseError }) {
      const repair = databaseError
        ? 'Make the database server reachable and writable.'
        : "Repair the node's disk or database server.";
      return checkNodesAdvice(`${repair} The node then continues by itself.`);
    },
    breaks: 'node',
  }),
  defineNodeCause({
    cause: 'node_pauses',
    severity: 'failure',
    meaning: "A node's process [freezes repeatedly](../troubleshooting.md#a-node-keeps-pausing).",
    find: (cluster) =>
      findAll('node_pauses', cluster, outageMetrics).map((found) => withSpare(found, cluster)),
    facts: { node: 'public', ...outageFacts },
    title: ({ node }) => `${node} keeps pausing`,
    state: 'pausing',
    details: (facts) => [`Its process stood still ${outageWords(facts)}.`],
    advise: ({ spare }) =>
      checkNodesAdvice(
        `Check its machine for swapping, a CPU limit or an overloaded host.${stopAdvice(spare)}`,
      ),
    breaks: 'node',
  }),
  defineNodeCause({
    cause: 'link_flaps',
    severity: 'failure',
    meaning:
      'A link between two nodes [fails repeatedly](../troubleshooting.md#a-link-comes-and-goes).',
    find: (cluster) =>
      findAll('link_flaps', cluster, ['peer', 'peers', ...outageMetrics]).map((found) =>
        withSpare(found, cluster),
      ),
    facts: { node: 'public', peer: 'public', peers: 'public', ...outageFacts },
    title: ({ node, peer, peers }) =>
      peers
        ? `The links from ${node} to ${peers} come and go`
        : `The link between ${node} and ${peer} comes and goes`,
    state: 'flaky link',
    details: (facts) => [`${facts.peers ? 'One of them' : 'It'} was down ${outageWords(facts)}.`],
    advise({ peers, spare }) {
      const repair = peers
        ? 'Repair the network of its machine.'
        : 'Repair the route between the two nodes.';
      return checkNodesAdvice(repair + stopAdvice(spare));
    },
    breaks: 'network',
  }),
  defineNodeCause({
    cause: 'store_slow',
    harm: 'broker',
    severity: 'warning',
    meaning:
      "A node's [store](../troubleshooting.md#the-store-is-slow-or-away) is much slower than the others, stalls repeatedly, or has had write latency over 200 ms for 15 s.",
    find: (cluster) =>
      findAll('store_slow', cluster, ['writeMs', 'othersMs', 'returnsInMs', ...outageMetrics]),
    facts: {
      node: 'public',
      writeMs: 'public',
      othersMs: 'public',
      returnsInMs: 'public',
      ...seriesFacts,
    },
    identity: ({ node }) => storeOf(node),
    title: ({ node, returnsInMs }) =>
      `The store of ${node} ${returnsInMs === undefined ? 'is' : 'was'} slow`,
    state: 'slow store',
    details(facts) {
      const { writeMs = 0, othersMs, returnsInMs, outages } = facts;
      if (outages !== undefined) {
        return [`It stalled ${outageWords(facts)}.`];
      }
      if (returnsInMs !== undefined) {
        return [
          `It is fast again. If it stays fast, its replicas count again in ${formatRunTime(returnsInMs)}.`,
        ];
      }
      const others =
        othersMs === undefined
          ? ''
          : `, and ${formatRunTime(Math.max(1, othersMs))} on the other nodes`;
      return [`A write takes ${formatRunTime(writeMs)}${others}.`];
    },
    advise({ returnsInMs }) {
      if (returnsInMs !== undefined) {
        return checkNodesAdvice('Wait, and stop no other node until then.');
      }
      return checkNodesAdvice(
        "Take other load off the node's disk or database server, or replace it with a faster one.",
      );
    },
    breaks: 'node',
  }),
  defineNodeCause({
    cause: 'clock_wrong',
    severity: 'warning',
    meaning:
      "A node's [clock](../troubleshooting.md#the-clock-is-wrong) disagrees with most nodes.",
    find: (cluster) => findAll('clock_wrong', cluster, ['aheadMs']),
    facts: { node: 'public', aheadMs: 'public' },
    title: ({ node }) => `The clock of ${node} is wrong`,
    state: 'wrong clock',
    details: ({ aheadMs = 0 }) => [
      `It is ${skewWords(Math.abs(aheadMs))} ${aheadMs < 0 ? 'behind' : 'ahead of'} the other nodes.`,
    ],
    advise: () =>
      checkNodesAdvice('Set the clock of its machine, and turn on NTP. The node needs no restart.'),
  }),
  defineNodeCause({
    cause: 'clocks_differ',
    severity: 'warning',
    meaning:
      'The [clocks](../troubleshooting.md#the-clock-is-wrong) of the running nodes differ, and no time has a majority.',
    find: (cluster) => findAll('clocks_differ', cluster, ['peer', 'peers', 'apartMs']),
    facts: { node: 'public', peer: 'public', peers: 'public', apartMs: 'public' },
    identity: () => 'clocks',
    title: ({ node, peer, peers }) =>
      `The clocks of ${node}${peers ? `, ${peers}` : ` and ${peer}`} differ`,
    state: 'clock gap',
    details: ({ apartMs = 0 }) => [
      `They are ${skewWords(apartMs)} apart, so delayed messages and expiry may be that much too late.`,
    ],
    advise: () =>
      checkNodesAdvice('Find the machine with the wrong clock, set it, and turn on NTP.'),
  }),
];

/**
 * A difference of clocks. It is measured a little short, and an hour must not read as 59 minutes.
 */
const skewWords = (ms: number): string =>
  formatRunTime(ms < 120_000 ? ms : Math.round(ms / 60_000) * 60_000);

/** The row of a health problem. Undefined for a kind that only a newer node knows. */
export const healthProblemRowOf = (kind: string): NodeCauseRow | undefined =>
  healthProblemRows.find((row) => row.cause === kind);
