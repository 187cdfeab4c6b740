// The ways in which one broken link or machine cuts a node off. The fault runs and the failover
// benchmark use them.
import { type NetworkNamespaces, outside } from '../../rig/network/network-namespaces.ts';
import type { FaultCluster } from './fault-cluster.ts';
import type { ServedNode } from './served-node.ts';

/** A one-way network link between two hosts. */
export type Link = readonly [from: string, to: string];

/** A node of a cluster in network namespaces. */
export interface Target {
  readonly cluster: FaultCluster;
  readonly network: NetworkNamespaces;
  readonly node: ServedNode;
  /** The names of the other nodes. A cut of one link chooses the first. */
  readonly peers: readonly string[];
}

/** Breaks something, and returns the function that repairs it. */
export type Cut = (target: Target) => () => unknown;

/** All links from one set of hosts to another. */
function linksFrom(senders: readonly string[], receivers: readonly string[]): Link[] {
  return senders.flatMap((from) => receivers.map((to): Link => [from, to]));
}

/** All links between two sets of hosts, in both directions. */
export function between(side: readonly string[], other: readonly string[]): Link[] {
  return [...linksFrom(side, other), ...linksFrom(other, side)];
}

/** Cuts links, and returns the function that repairs them. */
export function cutLinks(network: NetworkNamespaces, links: readonly Link[]): () => void {
  for (const [from, to] of links) {
    network.cut(from, to);
  }
  return () => {
    for (const [from, to] of links) {
      network.mend(from, to);
    }
  };
}

const ofLinks =
  (
    linksOf: (node: string[], peers: readonly string[], servers: readonly string[]) => Link[],
  ): Cut =>
  ({ cluster, network, node, peers }) =>
    cutLinks(network, linksOf([node.name], peers, cluster.serverNames));

export const cuts = {
  'from peers and ZooKeeper': ofLinks((node, peers, servers) =>
    between(node, [...peers, ...servers]),
  ),
  'from peers only': ofLinks((node, peers) => between(node, peers)),
  'from ZooKeeper only': ofLinks((node, _, servers) => between(node, servers)),
  'one link, leaving a bridge': ofLinks((node, peers) => between(node, peers.slice(0, 1))),
  'one link, one direction': ofLinks((node, peers) => linksFrom(node, peers.slice(0, 1))),
  'all packets from a node': ofLinks((node, peers, servers) =>
    linksFrom(node, [...peers, ...servers]),
  ),
  'all packets to a node': ofLinks((node, peers, servers) =>
    linksFrom([...peers, ...servers], node),
  ),
  'peer port closed': ({ network, node }) => network.closePort(node.name, node.ports.peer),
  'machine lost': loseMachine,
} as const satisfies Record<string, Cut>;

export type CutName = keyof typeof cuts;

/** The ZooKeeper server that shares a node's machine. The fourth and later nodes have none. */
export function serverBeside({ zookeeper }: FaultCluster, node: ServedNode) {
  return zookeeper.servers.find(({ id }) => node.name === `n${id}`);
}

/**
 * Kills a node and its ZooKeeper server. Their machine is silent, so no connection to them is
 * closed or refused.
 */
function loseMachine({ cluster, network, node, peers }: Target): () => Promise<void> {
  const server = serverBeside(cluster, node);
  const lost = server === undefined ? [node.name] : [node.name, `zk${server.id}`];
  const others = [...peers, ...cluster.serverNames, outside].filter((name) => !lost.includes(name));
  const mend = cutLinks(network, linksFrom(lost, others));
  const killed = Promise.all([node.kill(), server?.kill()]);
  return async () => {
    await killed;
    mend();
    server?.start();
    node.start();
  };
}
