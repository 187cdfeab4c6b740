import { cpSync, readdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resizeDisk } from '../../../rig/disks/small-disk.ts';
import type { Random } from '../../../simulation/random.ts';
import { diskSize } from '../fault-cluster.ts';
import type { ServedNode } from '../served-node.ts';
import type { Fault, Storm } from '../storm.ts';

/**
 * Kills a node, damages its data with `change`, and restarts it. First waits until all replicas are
 * in sync, because a `minInSync` of 2 tolerates only one lost disk.
 */
async function loseDisk(
  storm: Storm,
  random: Random,
  kind: string,
  change: (node: ServedNode) => unknown,
  chosen?: ServedNode,
): Promise<boolean> {
  const node = chosen ?? storm.anyFree(random);
  if (node === undefined || !(await storm.healthy())) {
    return false;
  }
  await storm.holding([node], async () => {
    storm.strike(kind, node.name, storm.map.ledBy(node.name));
    await node.kill();
    await change(node);
    await storm.hold(random.between(0, 3_000));
    node.start();
    await storm.healthy();
  });
  return true;
}

const loseAll = async ({ data, database }: ServedNode): Promise<void> => {
  empty(data);
  await database?.empty();
};

/** Deletes a directory's contents but keeps the directory, which may be a mount point. */
function empty(directory: string): void {
  for (const entry of readdirSync(directory)) {
    rmSync(join(directory, entry), { recursive: true });
  }
}

export const emptyDisk: Fault = (storm, random) => loseDisk(storm, random, 'disk: empty', loseAll);

const hasFile = ({ database }: ServedNode): boolean => database === undefined;

export const oldDisk: Fault = (storm, random) =>
  revert(storm, random, storm.anyFree(random, hasFile));

/**
 * Restarts the controller on an old copy of its disk. The next controller has no reports from any
 * node yet.
 */
export const oldDiskOfController: Fault = (storm, random) =>
  revert(
    storm,
    random,
    storm.anyFree(random, (node) => hasFile(node) && node.name === storm.map.controller),
  );

/**
 * Snapshots a node's data directory, and some seconds later restarts the node on that stale
 * snapshot.
 */
async function revert(
  storm: Storm,
  random: Random,
  node: ServedNode | undefined,
): Promise<boolean> {
  if (node === undefined) {
    return false;
  }
  const copy = `${node.data}.old`;
  await storm.holding([node], async () => {
    node.pause();
    rmSync(copy, { recursive: true, force: true });
    cpSync(node.data, copy, { recursive: true });
    node.resume();
  });
  await storm.hold(random.between(2_000, 15_000));
  const putBack = ({ data }: ServedNode) => {
    empty(data);
    cpSync(copy, data, { recursive: true });
  };
  return (
    storm.allFree.includes(node) && loseDisk(storm, random, 'disk: an old copy', putBack, node)
  );
}

/**
 * The number of bits that one fault flips. Some fall into free pages, or into pages that the
 * write-ahead log replaces.
 */
const flips = 16;

/**
 * Flips bits anywhere in a store. The damage may stay unnoticed for long, so it always hits the
 * same node. Otherwise all replicas of a message could be damaged.
 */
export const flippedBits: Fault = async (storm, random) => {
  const node = storm.cluster.nodes.find(({ name }) => name === 'n3');
  if (node === undefined || !storm.allFree.includes(node)) {
    return false;
  }
  const flip = ({ data }: ServedNode) => {
    const file = join(data, 'chasqui.db');
    const bytes = readFileSync(file);
    for (let count = 0; count < flips; count++) {
      bytes[random.between(0, bytes.length - 1)]! ^= 1 << random.between(0, 7);
    }
    writeFileSync(file, bytes);
  };
  return loseDisk(storm, random, 'disk: flipped bits', flip, node);
};

export const diskFull: Fault = async (storm, random) => {
  const { smallDisk } = storm.cluster;
  if (smallDisk === undefined) {
    return false;
  }
  const { node, directory } = smallDisk;
  const { blocks, bfree, bsize } = statfsSync(directory);
  const size = (blocks - bfree) * bsize + random.between(0, 1024 * 1024);
  const ms = random.between(3_000, 20_000);
  storm.strike('disk: full', `${node.name} for ${ms} ms`, storm.map.keptBy(node.name));
  resizeDisk(directory, `${size}`);
  await storm.endure(ms);
  resizeDisk(directory, diskSize);
  return true;
};
