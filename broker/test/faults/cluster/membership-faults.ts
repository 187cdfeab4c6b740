import { setTimeout as pause } from 'node:timers/promises';
import { waitUntil } from '../../rig/wait-until.ts';
import type { Random } from '../../simulation/random.ts';
import type { ServedNode } from './served-node.ts';
import type { Fault, Storm } from './storm.ts';

const againMs = 500;
/** Moving a node's replicas takes at least a minute, and other faults hold it up. */
const moveMs = 600_000;

export const nodeAdded: Fault = async (storm) => {
  if (storm.cluster.more === 0) {
    return false;
  }
  const { name } = storm.cluster.addNode();
  storm.strike('node added', name, []);
  return true;
};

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

/** Adds a node, drains an old one until it holds no replicas, and then removes the old one. */
export const nodeReplaced: Fault = async (storm, random) => {
  const { cluster } = storm;
  const node = cluster.more === 0 ? undefined : anyOnCommonDisk(storm, random);
  if (node === undefined) {
    return false;
  }
  const { name } = cluster.addNode();
  return draining(storm, node, `${node.name}, replaced by ${name}`, async () => {
    // Keep waiting even after fault injection ends.
    const hasGivenUp = async () => {
      await storm.map.refresh();
      return !storm.map.keepsAny(node.name);
    };
    await waitUntil(`${node.name} keeps nothing`, hasGivenUp, {
      everyMs: againMs,
      deadlineMs: moveMs,
    });
    await node.stop();
    cluster.remove(node);
    storm.tell(`${node.name} is gone for good`);
  });
};

/** Picks a node to remove. Spares the node on the small disk, which the disk-full fault needs. */
function anyOnCommonDisk(storm: Storm, random: Random): ServedNode | undefined {
  return storm.anyFree(random, (node) => node !== storm.cluster.smallDisk?.node);
}

/**
 * Drains a node while `work` runs, then cancels the drain unless the node was removed. Cancels even
 * after a failed drain request, which may have taken effect.
 */
async function draining(
  storm: Storm,
  node: ServedNode,
  detail: string,
  work: () => Promise<void>,
): Promise<boolean> {
  const { client, nodes } = storm.cluster;
  await storm.holding([node], async () => {
    const isDraining = await client.setDraining(node.name, true);
    if (isDraining) {
      storm.strike('node drained', detail, storm.map.ledBy(node.name));
      await work();
    }
    while (nodes.includes(node) && !(await client.setDraining(node.name, false))) {
      await pause(againMs);
    }
  });
  return true;
}
