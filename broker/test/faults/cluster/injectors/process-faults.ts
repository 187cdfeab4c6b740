import type { Random } from '../../../simulation/random.ts';
import type { ServedNode } from '../served-node.ts';
import type { Fault, Storm } from '../storm.ts';

/** Picks how long a killed node stays down. Sometimes it is back before the cluster notices. */
const deadMs = (random: Random) =>
  random.chance(0.3) ? random.between(0, 800) : random.between(800, 12_000);
/**
 * Picks how long a node stays frozen: usually less than the ZooKeeper session timeout, sometimes
 * much more.
 */
const pausedMs = (random: Random) =>
  random.chance(0.75) ? random.between(1_000, 9_000) : random.between(9_000, 60_000);

async function killFor(
  storm: Storm,
  kind: string,
  nodes: readonly ServedNode[],
  ms: number,
): Promise<void> {
  const names = nodes.map(({ name }) => name);
  await storm.holding(nodes, async () => {
    storm.strike(
      kind,
      `${names.join(', ')} for ${ms} ms`,
      storm.map.partitions.filter((one) => names.includes(storm.map.leaderOf(one)!)),
    );
    await Promise.all(nodes.map((node) => node.kill()));
    await (nodes.length === 1 ? storm.endure(ms) : storm.hold(ms));
    for (const node of nodes) {
      node.start();
    }
  });
}

export const killLeader: Fault = async (storm, random) => {
  const node = storm.freeLeader(random);
  if (node === undefined) {
    return false;
  }
  await killFor(storm, 'kill -9 of a leader', [node], deadMs(random));
  return true;
};

export const killController: Fault = async (storm, random) => {
  const node = storm.anyFree(random, ({ name }) => name === storm.map.controller);
  if (node === undefined) {
    return false;
  }
  await killFor(storm, 'kill -9 of the controller', [node], deadMs(random));
  return true;
};

export const killAny: Fault = async (storm, random) => {
  const node = storm.anyFree(random);
  if (node === undefined) {
    return false;
  }
  await killFor(storm, 'kill -9 of a node', [node], deadMs(random));
  return true;
};

export const killAll: Fault = async (storm, random) => {
  await killFor(storm, 'kill -9 of all nodes', storm.allFree, random.between(0, 3_000));
  return true;
};

/** Freezes a node with SIGSTOP for `ms`. When it resumes, it acts on stale state. */
async function pauseFor(storm: Storm, node: ServedNode, ms: number): Promise<void> {
  await storm.holding([node], async () => {
    storm.strike('SIGSTOP of a node', `${node.name} for ${ms} ms`, storm.map.ledBy(node.name));
    node.pause();
    await storm.endure(ms);
    node.resume();
  });
}

export const pauseLeader: Fault = async (storm, random) => {
  const node = storm.freeLeader(random);
  if (node === undefined) {
    return false;
  }
  await pauseFor(storm, node, pausedMs(random));
  return true;
};

/**
 * Freezes a leader long enough for a failover, but not long enough to expire its ZooKeeper session.
 */
export const pauseLeaderBriefly: Fault = async (storm, random) => {
  const node = storm.freeLeader(random);
  if (node === undefined) {
    return false;
  }
  await pauseFor(storm, node, 6_000);
  return true;
};
