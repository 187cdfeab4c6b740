import { setTimeout as sleep } from 'node:timers/promises';
import { waitUntil } from '../../../rig/wait-until.ts';
import type { Random } from '../../../simulation/random.ts';
import { keepMovedReplicasMs } from '../fault-cluster.ts';
import type { ServedNode } from '../served-node.ts';
import type { Fault, Storm } from '../storm.ts';

const againMs = 500;
/** Moving a node's replicas takes at least a minute, and other faults hold it up. */
const moveMs = 600_000;
/** A move of the run's small partitions is over quickly, so its target is watched closely. */
const watchMs = 20;
/** The longest wait for a move that other faults may prevent. */
const briefMs = 30_000;
const nodesMin = 3;
const nodesMax = 5;

/** The runs whose set of nodes is changing. Two changes at once could leave too few nodes. */
const changing = new WeakSet<Storm>();

export const nodeAdded: Fault = oneAtATime(async (storm) => addNode(storm));

/**
 * Drains a node briefly. Its leaderships and leases move at once, but the drain ends before its
 * replicas move.
 */
export const nodeDrained: Fault = async (storm, random) => {
  const node = storm.freeLeader(random);
  if (node === undefined) {
    return false;
  }
  const ms = random.between(1_000, 15_000);
  return draining(storm, node, `${node.name} for ${ms} ms`, () => storm.endure(ms));
};

/**
 * Drains a node until it holds no replicas, and removes it. A small cluster first gets a new node.
 */
export const nodeReplaced: Fault = oneAtATime(async (storm, random) => {
  const node = anyRemovable(storm, random);
  if (node === undefined || !ensureSpareNode(storm)) {
    return false;
  }

  return draining(storm, node, `${node.name}, to remove it`, async () => {
    await drainUntilEmpty(storm, node);
    await remove(storm, node);
  });
});

/** Kills a node for good, and drains it. Its disk is lost, so no other disk may fail meanwhile. */
export const deadNodeReplaced: Fault = oneAtATime(async (storm, random) => {
  const node = (await storm.healthy()) ? anyRemovable(storm, random) : undefined;
  if (node === undefined || !ensureSpareNode(storm)) {
    return false;
  }

  await storm.holding([node], async () => {
    await kill(storm, node, 'dead node replaced');
    await drainUntilEmpty(storm, node);
    await remove(storm, node);
  });
  return true;
});

/** Moves all replicas of a node away and back. The node may have deleted them in between. */
export const nodeEmptied: Fault = refilling(async () => {});

/** Kills a node while replicas move to it. Half of the time, a drain cancels those moves. */
export const targetKilled: Fault = refilling(async (storm, random, node) => {
  if (!(await becomesTarget(storm, node))) {
    return;
  }

  await kill(storm, node, "kill -9 of a move's target");
  if (random.chance(0.5)) {
    await drainBriefly(storm, node);
  } else {
    await storm.hold(random.between(0, 12_000));
  }
  node.start();
  await setDraining(storm, node, false);
});

/**
 * Kills and drains a node, restarts it and cancels the drain. Runs `work` while the replicas move
 * back. It needs no new node, so a long run can repeat it without limit.
 */
function refilling(work: (storm: Storm, random: Random, node: ServedNode) => Promise<void>): Fault {
  return oneAtATime(async (storm, random) => {
    const node = storm.anyFree(random);
    if (node === undefined || !ensureSpareNode(storm)) {
      return false;
    }

    await storm.holding([node], async () => {
      await kill(storm, node, 'dead node drained');
      await drainBriefly(storm, node);
      node.start();

      await storm.hold(random.between(0, 8 * keepMovedReplicasMs));
      await setDraining(storm, node, false);
      await work(storm, random, node);
    });
    return true;
  });
}

function oneAtATime(fault: Fault): Fault {
  return async (storm, random) => {
    if (changing.has(storm)) {
      return false;
    }
    changing.add(storm);
    return fault(storm, random).finally(() => changing.delete(storm));
  };
}

/** Adds a node. False if the cluster has its maximum size. */
function addNode(storm: Storm): boolean {
  const { cluster } = storm;
  if (cluster.more === 0 || cluster.nodes.length >= nodesMax) {
    return false;
  }
  storm.strike('node added', cluster.addNode().name, []);
  return true;
}

/** Adds a node if the cluster cannot do without one. False if that is impossible. */
function ensureSpareNode(storm: Storm): boolean {
  return storm.cluster.nodes.length > nodesMin || addNode(storm);
}

/**
 * Picks a node to remove. Other faults need the small disk, the databases, and a spare node or the
 * capacity for one.
 */
function anyRemovable(storm: Storm, random: Random): ServedNode | undefined {
  const { nodes, more, smallDisk } = storm.cluster;
  if (nodes.length + more <= nodesMin + 1) {
    return undefined;
  }
  return storm.anyFree(random, (node) => node !== smallDisk?.node && node.database === undefined);
}

async function kill(storm: Storm, node: ServedNode, kind: string): Promise<void> {
  storm.strike(kind, node.name, storm.map.ledBy(node.name));
  await node.kill();
}

async function remove(storm: Storm, node: ServedNode): Promise<void> {
  await node.stop();
  storm.cluster.remove(node);
  storm.log(`${node.name} is gone for good`);
}

/** Waits until a move to the node is open. False if none has been seen in time. */
async function becomesTarget(storm: Storm, { name }: ServedNode): Promise<boolean> {
  const until = performance.now() + briefMs;
  while (!storm.isOver && performance.now() < until) {
    await storm.map.refresh();
    if (storm.map.isTarget(name)) {
      return true;
    }
    await storm.hold(watchMs);
  }
  return false;
}

/**
 * Repeats a drain until the node holds no replicas, as `cluster drain --wait` does for a dead node.
 * Keeps waiting even after fault injection ends.
 */
async function drainUntilEmpty(
  storm: Storm,
  { name }: ServedNode,
  deadlineMs = moveMs,
): Promise<void> {
  const { cluster, map } = storm;
  const isEmpty = async () => {
    await cancelLateDrains(storm);
    const isDraining = await cluster.client.setDraining(name, true);
    await map.refresh();
    return isDraining && !map.keepsAny(name);
  };
  await waitUntil(`${name} keeps nothing`, isEmpty, { everyMs: againMs, deadlineMs });
}

/**
 * Cancels the drains that no active fault wants, because they can leave no node to move replicas
 * to. A request that timed out at a frozen node starts its drain when that node resumes, even if
 * the drain was cancelled meanwhile.
 */
async function cancelLateDrains(storm: Storm): Promise<void> {
  const drainingNodes = storm.allFree.filter(({ name }) => storm.map.isDraining(name));
  for (const { name } of drainingNodes) {
    await storm.cluster.client.setDraining(name, false);
  }
}

/** Drains a dead node, but gives up soon: after the loss of another disk, the node must return. */
async function drainBriefly(storm: Storm, node: ServedNode): Promise<void> {
  await drainUntilEmpty(storm, node, briefMs).catch(() =>
    storm.log(`${node.name} is still needed`),
  );
}

/** Starts or cancels the drain of a node. Repeats until that succeeds, or the node is removed. */
async function setDraining({ cluster }: Storm, node: ServedNode, isOn: boolean): Promise<void> {
  while (cluster.nodes.includes(node) && !(await cluster.client.setDraining(node.name, isOn))) {
    await sleep(againMs);
  }
}

/** Drains a node while `work` runs, then cancels the drain unless the node was removed. */
async function draining(
  storm: Storm,
  node: ServedNode,
  detail: string,
  work: () => Promise<void>,
): Promise<boolean> {
  await storm.holding([node], async () => {
    await setDraining(storm, node, true);
    storm.strike('node drained', detail, storm.map.ledBy(node.name));
    await work();
    await setDraining(storm, node, false);
  });
  return true;
}
