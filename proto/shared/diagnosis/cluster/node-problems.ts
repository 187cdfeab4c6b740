// The problems of a node that still runs: its store, its clock, its pauses and its links.
//
// Each node finds its own problems, and sends them with its heartbeats. So every node knows all of
// them, also while an unhealthy node is silent. `healthProblemsOf` turns these reports into the
// list that causes, status and metrics share.

import { joinWords } from '../../text/join-words.ts';

export type ProblemKind =
  'store_hung' | 'node_pauses' | 'link_flaps' | 'store_slow' | 'clock_wrong' | 'clocks_differ';

/**
 * A problem that a node has found in itself, or in one of its links. Each kind has its own metrics.
 */
export type NodeProblem = {
  /** A `ProblemKind`. Newer nodes may know more. */
  readonly kind: string;
  /** The time for which the store has not responded. */
  readonly waitedMs?: number;
  /** The error of the store's database server, while the node waits for it. */
  readonly databaseError?: string;
  /** The usual time of a write or of a stall on this node, and of a write on the others. */
  readonly writeMs?: number;
  readonly othersMs?: number;
  /**
   * Set if the store is fast again: the time until the node's replicas return to the in-sync sets.
   */
  readonly returnsInMs?: number;
  /** How far the clock is ahead of most nodes. Negative if it is behind. */
  readonly aheadMs?: number;
  /** The difference between two clocks, of which nobody knows which is right. */
  readonly apartMs?: number;
  /** The node at the other end of the link, or the node whose clock differs. */
  readonly peer?: string;
  /**
   * The latest pauses, stalls of the store or link outages: their number, their total time, and the
   * time from the first to the last.
   */
  readonly outages?: number;
  readonly lostMs?: number;
  readonly withinMs?: number;
};

/**
 * A problem with the node in which it lies. `peers` lists the other ends if several links of that
 * node fail.
 */
export type HealthProblem = NodeProblem & { readonly node: string; readonly peers?: string };

/** A certificate or a token in use that expires soon, or has ended. */
export interface CredentialExpiry {
  /** `certificate` or `token`. */
  readonly kind: string;
  /** The option that names the certificate's file, or a thing that depends on the token. */
  readonly usedBy: string;
  /** The end (RFC 3339). A deleted token has no end, name or user. */
  readonly validTo?: string;
  readonly name?: string;
  readonly user?: string;
}

export interface ReportingNode {
  readonly name: string;
  readonly problems?: readonly NodeProblem[] | undefined;
}

/** Lists the problems of all nodes. A link is listed once, although both of its ends report it. */
export function healthProblemsOf(nodes: readonly ReportingNode[]): HealthProblem[] {
  const all = nodes.flatMap(({ name, problems = [] }) =>
    problems.map((problem) => ({ ...problem, node: name })),
  );
  const ofNodes = all.filter(({ peer }) => peer === undefined);
  const ofPairs = all.filter(
    (problem): problem is HealthProblem & Link => problem.peer !== undefined,
  );
  const byKind = [...Map.groupBy(ofPairs, ({ kind }) => kind).values()];
  return [...ofNodes, ...byKind.flatMap((pairs) => mergeByCommonNode(pairs))];
}

type Link = { readonly node: string; readonly peer: string };

/**
 * Merges the failing links that share a node, because one bad machine explains them all. That node
 * becomes `node`.
 */
export function mergeByCommonNode<Found extends Link>(
  links: readonly Found[],
): (Found & { peers?: string })[] {
  const peersOf = (name: string) => {
    const ends = links
      .filter((link) => touches(link, name))
      .flatMap(({ node, peer }) => [node, peer]);
    return [...new Set(ends)].filter((end) => end !== name).sort();
  };
  const names = links.flatMap(({ node, peer }) => [node, peer]).sort();
  const [node] = names.sort((a, b) => peersOf(b).length - peersOf(a).length);
  if (node === undefined) {
    return [];
  }
  const peers = peersOf(node);
  const first = links.find((link) => touches(link, node))!;
  const merged = {
    ...first,
    node,
    peer: peers[0]!,
    ...(peers.length > 1 && { peers: joinWords(peers) }),
  };
  return [merged, ...mergeByCommonNode(links.filter((link) => !touches(link, node)))];
}

const touches = ({ node, peer }: Link, name: string): boolean => node === name || peer === name;

/**
 * The nodes in which a health problem lies. If several links of one node fail, their other ends are
 * innocent.
 */
export const unhealthyNodesOf = ({ node, peer, peers }: Omit<HealthProblem, 'kind'>): string[] =>
  peer === undefined || peers !== undefined ? [node] : [node, peer];

/**
 * The nodes that drop out again and again, because they pause or several of their links fail. Such
 * a node is also cut off from time to time, and loses ZooKeeper. These are no causes of their own.
 */
export function flappingNodes(nodes: readonly ReportingNode[]): string[] {
  const isUnsteady = ({ kind, peers }: HealthProblem) =>
    kind === 'node_pauses' || (kind === 'link_flaps' && peers);
  return healthProblemsOf(nodes)
    .filter(isUnsteady)
    .map(({ node }) => node);
}

/** Whether the sends and acks of a partition wait because of a health problem. */
export function isDelayedBy(
  problem: HealthProblem,
  replicas: readonly string[],
  inSync: readonly string[],
): boolean {
  const { kind, node, returnsInMs } = problem;
  if (kind === 'store_hung' || kind === 'store_slow') {
    return inSync.includes(node) && returnsInMs === undefined;
  }
  // Such a node leaves the in-sync set at each outage, but it soon returns.
  const isIntermittent = kind === 'node_pauses' || kind === 'link_flaps';
  return isIntermittent && unhealthyNodesOf(problem).every((name) => replicas.includes(name));
}
