// The sentences about sick nodes, links and ZooKeeper's servers. `cluster status` and the screen
// show them.

import { unsteadyNodes } from '../../proto/diagnosis/node-problems.ts';
import { listText } from '../../proto/text/list-words.ts';
import type { Cluster } from '../client/client.ts';
import { sickNodes } from './sick-nodes.ts';

export type ReportedNode = Cluster['nodes'][number] & {
  /** The node's own words for why it has not joined the cluster, although it runs. */
  readonly waiting?: string;
};

export interface Finding {
  readonly kind: 'node' | 'link' | 'waiting' | 'partitions' | 'coordinator' | 'zones';
  /** The node that the finding is about. Empty if it is about none. */
  readonly node: string;
  /** One or two sentences. */
  readonly text: string;
  /** A few words, such as `n1 cut off`. */
  readonly short: string;
  readonly isSevere: boolean;
}

type Link = readonly [from: string, to: string];

export interface Links {
  /** The nodes that answered the client or another node. */
  readonly running: ReadonlySet<string>;
  /** The directions in which one running node cannot reach another. */
  readonly broken: readonly Link[];
}

const sorted = (names: readonly string[]): string[] => [...new Set(names)].sort();

export function brokenLinks(views: readonly Cluster[]): Links {
  const running = new Set(
    views.flatMap(({ nodes }) => nodes.filter(({ live }) => live).map(({ name }) => name)),
  );
  const reported = views.flatMap(({ node: viewer = '', nodes }) =>
    nodes.flatMap(({ name, live, intermittent, unreachable = [] }): Link[] =>
      live || intermittent ? unreachable.map((peer) => [name, peer]) : [[viewer, name]],
    ),
  );
  return { running, broken: reported.filter((link) => link.every((name) => running.has(name))) };
}

/**
 * Describes the trouble that the `views` show together. `shown` is the view that says who leads.
 */
export function findingsOf(
  shown: Cluster & { nodes: ReportedNode[] },
  views: readonly Cluster[],
  links: Links,
): Finding[] {
  return [
    ...sickNodeFindings(shown),
    ...linkFindings(shown, links.broken),
    ...waitingFindings(shown.nodes),
    ...doubtAbout(shown.node, shown.nodes),
    ...strandedPartitions(shown, links.broken),
    ...coordinatorFindings(shown, views),
  ];
}

function sickNodeFindings(shown: Cluster): Finding[] {
  return sickNodes(shown).map(({ nodes, state, text, isSevere }) => {
    return { kind: 'node', node: nodes[0]!, text, short: `${nodes.join('/')} ${state}`, isSevere };
  });
}

/**
 * Names the node with the most broken links first, because one broken machine explains all of its
 * links.
 */
function linkFindings(shown: Cluster, broken: readonly Link[]): Finding[] {
  const targetsOf = (name: string) =>
    sorted(broken.filter(([from]) => from === name).map(([, to]) => to));
  const callersOf = (name: string) =>
    sorted(broken.filter(([, to]) => to === name).map(([from]) => from));
  const peersOf = (name: string) => sorted([...targetsOf(name), ...callersOf(name)]);
  const isCutOff = (name: string) => shown.nodes.some((each) => each.name === name && each.cutOff);
  const [node] = sorted(broken.flat()).sort(
    (a, b) => peersOf(b).length - peersOf(a).length || Number(isCutOff(b)) - Number(isCutOff(a)),
  );
  if (node === undefined) {
    return [];
  }
  const targets = targetsOf(node);
  const callers = callersOf(node).filter((name) => !targets.includes(name));
  const clauses = [
    ...(callers.length > 0 ? [`${listText(callers)} cannot reach ${node}`] : []),
    ...(targets.length > 0 ? [`${node} cannot reach ${listText(targets)}`] : []),
  ];
  const peers = peersOf(node);
  const text = `${clauses.join(', and ')}${servingText(shown, node, peers)}.`;
  const short = isCutOff(node) ? `${node} cut off` : clauses[0]!;
  const others = broken.filter((link) => !link.includes(node));
  return [{ kind: 'link', node, text, short, isSevere: true }, ...linkFindings(shown, others)];
}

/**
 * Says who serves all queues, if that is known and `node` has no part in it. `peers` were named
 * just before.
 */
function servingText(
  { partitions, refusingSends }: Cluster,
  node: string,
  peers: readonly string[],
): string {
  const leaders = sorted(partitions.map(({ leader }) => leader));
  if (refusingSends !== 0 || leaders.includes('') || leaders.includes(node)) {
    return '';
  }
  if (peers.length > 1 && leaders.every((name) => peers.includes(name))) {
    return '; they serve all queues';
  }
  return `; ${listText(leaders)} ${leaders.length === 1 ? 'serves' : 'serve'} all queues`;
}

function waitingFindings(nodes: readonly ReportedNode[]): Finding[] {
  return nodes.flatMap(({ name, waiting }): Finding[] => {
    if (waiting === undefined) {
      return [];
    }
    const text = `${name} runs, but has not joined the cluster. ${waiting}`;
    return [{ kind: 'waiting', node: name, text, short: `${name} waiting`, isSevere: true }];
  });
}

/**
 * Warns if the silent nodes are so many that they, and not the nodes that answer, may be the
 * working cluster.
 */
function doubtAbout(node: string | undefined, nodes: readonly ReportedNode[]): Finding[] {
  const live = nodes.filter((each) => each.live).map(({ name }) => name);
  const silent = nodes
    .filter(
      (each) => !each.live && !each.stopped && !each.cutOff && !each.waiting && !each.intermittent,
    )
    .map(({ name }) => name);
  if (silent.length === 0 || silent.length < live.length) {
    return [];
  }
  const viewer = node ?? listText(live);
  const they = silent.length === 1 ? 'it is' : 'they are';
  const text = `${viewer} cannot reach ${listText(silent)}, nor can this client: ${they} down, or ${viewer} is cut off.`;
  return [
    { kind: 'link', node: viewer, text, short: `only ${listText(live)} answers`, isSevere: false },
  ];
}

/**
 * Finds the partitions whose leader some node cannot reach, and that no node with sound links could
 * lead instead.
 */
function strandedPartitions({ nodes, partitions }: Cluster, broken: readonly Link[]): Finding[] {
  // A node that is cut off serves no client, so it does not matter whom it can reach.
  const serving = nodes.filter(({ live, cutOff }) => live && !cutOff).map(({ name }) => name);
  const callersOf = (name: string) =>
    sorted(
      broken.filter(([from, to]) => to === name && serving.includes(from)).map(([from]) => from),
    );
  const couldLead = (name: string) => serving.includes(name) && callersOf(name).length === 0;
  const stranded = partitions.filter(
    ({ leader, replicas }) =>
      callersOf(leader).length > 0 &&
      !replicas.some(({ node, inSync }) => inSync && couldLead(node)),
  );
  return [...Map.groupBy(stranded, ({ leader }) => leader)].map(([leader, led]) => {
    const noun = led.length === 1 ? 'partition' : 'partitions';
    const named = `${noun} ${listText(led.map(({ partition }) => partition))}`;
    const text = `${listText(callersOf(leader))} cannot serve ${named}: the leader is ${leader}, and no other node can take over.`;
    return {
      kind: 'partitions',
      node: leader,
      text,
      short: `${led.length} ${noun} out of reach`,
      isSevere: true,
    };
  });
}

function coordinatorFindings(shown: Cluster, views: readonly Cluster[]): Finding[] {
  const unsteady = unsteadyNodes(shown.nodes);
  if (!shown.coordinatorReachable || unsteady.includes(shown.node ?? '')) {
    return [];
  }
  const findings = views
    .filter(
      ({ node = '', coordinatorReachable }) => !coordinatorReachable && !unsteady.includes(node),
    )
    .map(({ node = '' }): Finding => {
      const short = `${node} cannot reach ZooKeeper`;
      return { kind: 'coordinator', node, text: `${short}.`, short, isSevere: false };
    });
  const { coordinatorServers: servers = [] } = shown;
  const down = servers.filter(({ up }) => !up);
  if (down.length === 0) {
    return findings;
  }
  const addresses = down.flatMap(({ address }) => address ?? []);
  const short = `${down.length} of ${servers.length} ZooKeeper servers ${down.length === 1 ? 'is' : 'are'} down`;
  const risk = 2 * (down.length + 1) >= servers.length ? ' ZooKeeper stops if one more fails.' : '';
  const text = `${short}${addresses.length > 0 ? `: ${listText(addresses)}` : ''}.${risk}`;
  return [...findings, { kind: 'coordinator', node: '', text, short, isSevere: false }];
}
