import type { NetworkNamespaces } from '../../rig/network-namespaces.ts';
import type { Random } from '../../simulation/random.ts';
import type { ServedNode } from './served-node.ts';
import type { Fault, Storm } from './storm.ts';

/** A one-way network link between two hosts: `[from, to]`. */
type Link = readonly [string, string];

const cutMs = (random: Random) => (random.chance(0.7) ? random.between(1_000, 10_000) : random.between(10_000, 30_000));

interface Cut {
  readonly kind: string;
  readonly detail: string;
  readonly links: readonly Link[];
  readonly affected: readonly number[];
}

async function cutFor(storm: Storm, random: Random, { kind, detail, links, affected }: Cut): Promise<boolean> {
  const { network } = storm.cluster;
  if (network === undefined) return false;
  const ms = cutMs(random);
  storm.strike(kind, `${detail} for ${ms} ms`, affected);
  for (const [from, to] of links) network.cut(from, to);
  await storm.hold(ms);
  mend(network, links);
  return true;
}

function mend(network: NetworkNamespaces, links: readonly Link[]): void {
  for (const [from, to] of links) network.mend(from, to);
}

/** All network links between two sets of hosts, in both directions. */
function between(side: readonly string[], other: readonly string[]): Link[] {
  return side.flatMap((one) =>
    other.flatMap((two): Link[] => [
      [one, two],
      [two, one],
    ]),
  );
}

function placesOf({ cluster }: Storm): { readonly nodes: readonly string[]; readonly servers: readonly string[] } {
  return { nodes: cluster.nodes.map(({ name }) => name), servers: cluster.serverNames };
}

function shuffled<T>(random: Random, all: readonly T[]): T[] {
  return all
    .map((one) => ({ one, place: random.next() }))
    .sort((a, b) => a.place - b.place)
    .map(({ one }) => one);
}

export const cutInHalves: Fault = (storm, random) => {
  const { nodes, servers } = placesOf(storm);
  const all = [shuffled(random, nodes), shuffled(random, servers)];
  const size = random.between(1, nodes.length - 1);
  const one = all.map((names, index) => names.slice(0, index === 0 ? size : 1));
  const other = all.map((names, index) => names.slice(index === 0 ? size : 1));
  const [side, rest] = random.chance(0.5)
    ? [
        [...one[0]!, ...one[1]!],
        [...other[0]!, ...other[1]!],
      ]
    : [
        [...one[0]!, ...other[1]!],
        [...other[0]!, ...one[1]!],
      ];
  return cutFor(storm, random, {
    kind: 'link cut in halves',
    detail: `${side.join(', ')} | ${rest.join(', ')}`,
    links: between(side, rest),
    affected: storm.map.partitions,
  });
};

/** Cuts the network so that each node reaches only its neighbours in a ring. Three nodes form a chain instead. */
export const cutToRing: Fault = (storm, random) => {
  const nodes = shuffled(random, placesOf(storm).nodes);
  const isNear = (a: number, b: number) =>
    Math.abs(a - b) === 1 || (nodes.length > 3 && Math.abs(a - b) === nodes.length - 1);
  const links = nodes.flatMap((one, a) =>
    nodes.flatMap((two, b): Link[] => (a === b || isNear(a, b) ? [] : [[one, two]])),
  );
  const affected = storm.map.partitions;
  return cutFor(storm, random, { kind: 'link cut to a ring', detail: nodes.join(' - '), links, affected });
};

async function cutOne(
  storm: Storm,
  random: Random,
  kind: string,
  linksOf: (node: ServedNode, others: readonly string[], servers: readonly string[]) => Link[],
): Promise<boolean> {
  const node = storm.freeLeader(random) ?? storm.anyFree(random);
  if (node === undefined) return false;
  const { nodes, servers } = placesOf(storm);
  const links = linksOf(
    node,
    nodes.filter((name) => name !== node.name),
    servers,
  );
  return cutFor(storm, random, { kind, detail: node.name, links, affected: storm.map.ledBy(node.name) });
}

export const isolateLeader: Fault = (storm, random) =>
  cutOne(storm, random, 'link cut around a leader', ({ name }, others, servers) =>
    between([name], [...others, ...servers]),
  );

/** Drops a leader's outgoing traffic to other nodes and ZooKeeper. Incoming traffic still arrives. */
export const muteLeader: Fault = (storm, random) =>
  cutOne(storm, random, 'link cut one way, from a leader', ({ name }, others, servers) =>
    [...others, ...servers].map((other): Link => [name, other]),
  );

export const deafenLeader: Fault = (storm, random) =>
  cutOne(storm, random, 'link cut one way, to a leader', ({ name }, others, servers) =>
    [...others, ...servers].map((other): Link => [other, name]),
  );

/** Cuts a leader off from the other nodes, while its ZooKeeper session stays alive. */
export const cutFollowers: Fault = (storm, random) =>
  cutOne(storm, random, 'link cut to the followers only', ({ name }, others) => between([name], others));

export const cutZooKeeper: Fault = (storm, random) =>
  cutOne(storm, random, 'link cut to ZooKeeper only', ({ name }, _, servers) => between([name], servers));
