import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import type { NodeProcess } from '../rig/with-node-process.ts';
import type { Random } from '../simulation/random.ts';
import { SyncedDisk } from './synced-disk.ts';

/** Nodes that share their power, each with its own disk. */
export class PoweredNodes {
  readonly #nodes: readonly NodeProcess[];
  readonly #disks: readonly SyncedDisk[];
  #cuts = 0;

  constructor(nodes: readonly NodeProcess[], disks: readonly SyncedDisk[]) {
    this.#nodes = nodes;
    this.#disks = disks;
  }

  /**
   * Cuts the power of all nodes and restarts them. Cuts alternate between losing all unsynced data
   * and a random part.
   */
  async cut(random: Random): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.kill('SIGKILL')));
    for (const disk of this.#disks) {
      disk.cut(this.#cuts % 2 === 1 ? random : undefined);
    }
    this.#cuts += 1;
    await Promise.all(this.#nodes.map((node) => node.restart()));
  }
}

/**
 * Restarts running nodes on disks that track which data is synced, so that their power can be cut.
 */
export function withPower<T>(
  nodes: readonly NodeProcess[],
  environment: Readonly<Record<string, string>>,
  body: (powered: PoweredNodes) => Promise<T>,
): Promise<T> {
  return withTemporaryDirectory(async (directory) => {
    await Promise.all(nodes.map((node) => node.kill('SIGTERM')));
    const disks = nodes.map((node, index) => {
      const disk = join(directory, `${index}`);
      mkdirSync(disk);
      return new SyncedDisk(node.data, disk);
    });
    nodes.forEach((node, index) => {
      node.environment = { ...disks[index]!.environment, ...environment };
    });
    try {
      await Promise.all(nodes.map((node) => node.restart()));
      return await body(new PoweredNodes(nodes, disks));
    } finally {
      await Promise.all(nodes.map((node) => node.kill('SIGKILL'))); // Their disks are taken away.
    }
  });
}
