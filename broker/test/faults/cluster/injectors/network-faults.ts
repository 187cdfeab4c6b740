import type { Random } from '../../../simulation/random.ts';
import { between, type CutName, cutLinks, cuts, type Link } from '../cuts.ts';
import type { Fault, Storm } from '../storm.ts';
import { served } from './zookeeper-faults.ts';

const cutMs = (random: Random) =>
  random.chance(0.7) ? random.between(1_000, 10_000) : random.between(10_000, 30_000);

/** Cuts several links at once. No majority need be left. */
async function split(
  storm: Storm,
  random: Random,
  kind: string,
  detail: string,
  links: Link[],
): Promise<boolean> {
  const { network } = storm.cluster;
  if (network === undefined) {
    return false;
  }
  const ms = cutMs(random);
  storm.strike(kind, `${detail} for ${ms} ms`, storm.map.partitions);
  const mend = cutLinks(network, links);
  await storm.hold(ms);
  mend();
  return true;
}

function hostsOf({ cluster }: Storm): {
  readonly nodes: readonly string[];
  readonly servers: readonly string[];
} {
  return { nodes: cluster.nodes.map(({ name }) => name), servers: cluster.serverNames };
}

function shuffled<T>(random: Random, all: readonly T[]): T[] {
  return all
    .map((one) => ({ one, sortKey: random.next() }))
    .sort((a, b) => a.sortKey - b.sortKey)
    .map(({ one }) => one);
}

export const cutInHalves: Fault = (storm, random) => {
  const { nodes, servers } = hostsOf(storm);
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
  return split(
    storm,
    random,
    'link cut in halves',
    `${side.join(', ')} | ${rest.join(', ')}`,
    between(side, rest),
  );
};

/**
 * Cuts the network so that each node reaches only its neighbours in a ring. Three nodes form a
 * chain instead.
 */
export const cutToRing: Fault = (storm, random) => {
  const nodes = shuffled(random, hostsOf(storm).nodes);
  const isNear = (a: number, b: number) =>
    Math.abs(a - b) === 1 || (nodes.length > 3 && Math.abs(a - b) === nodes.length - 1);
  const links = nodes.flatMap((one, a) =>
    nodes.flatMap((two, b): Link[] => (a === b || isNear(a, b) ? [] : [[one, two]])),
  );
  return split(storm, random, 'link cut to a ring', nodes.join(' - '), links);
};

/**
 * Strikes a leader with one of the cuts that leave a healthy majority. `ms` replaces the random
 * duration.
 */
export function cutLeader(name: CutName, ms?: number): Fault {
  return async (storm, random) => {
    const { cluster } = storm;
    const node = storm.freeLeader(random) ?? storm.anyFree(random);
    if (node === undefined || cluster.network === undefined) {
      return false;
    }
    const others = hostsOf(storm).nodes.filter((other) => other !== node.name);
    const target = { cluster, network: cluster.network, node, peers: shuffled(random, others) };
    const lastsMs = ms ?? cutMs(random);
    // A node with a cut link may suffer other faults too. A lost machine must not be started by
    // them.
    await storm.holding(name === 'machine lost' ? [node] : [], async () => {
      storm.strike(`cut: ${name}`, `${node.name} for ${lastsMs} ms`, storm.map.ledBy(node.name));
      const mend = cuts[name](target);
      await storm.endure(lastsMs);
      await mend();
    });
    if (name === 'machine lost') {
      await served(storm);
    }
    return true;
  };
}
