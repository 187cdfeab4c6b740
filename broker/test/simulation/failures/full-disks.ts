import { limits } from '../../../../proto/limits.ts';
import { DataPartitionState } from '../../../core/groups/data-partition-state.ts';
import type { Profile } from '../profile.ts';
import type { Random } from '../random.ts';
import { ScenarioClient } from '../scenarios/scenario-client.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { busyQueueName } from '../world.ts';
import type { DiskMishap, StruckCluster } from './disk-mishap.ts';

export const mebibyte = 1024 * 1024;
/** The size of each message that fills a disk. */
export const fillingBytes = mebibyte / 4;
/** A disk that a backlog of a few dozen messages fills, and on which a replica can resume. */
export const smallDiskBytes = limits.freeBytesReserve + 10 * mebibyte;

const backlogMessages = 64;

/** Shortens the wait for a paused replica, and keeps no history that could fill a small disk. */
export function forFullDisks(profile: Profile): Profile {
  return {
    ...profile,
    controller: { ...profile.controller!, reReplicateAfterMs: 8_000, resumedAfterMs: 2_000 },
    historyBytes: Math.min(profile.historyBytes, 50_000),
  };
}

/** Makes the nodes estimate each snapshot at `factor` times its size, until `isOver`. */
export async function distortEstimates(
  { nodes, world }: Pick<StruckCluster, 'nodes' | 'world'>,
  factor: number,
  isOver: () => boolean,
): Promise<void> {
  while (!isOver()) {
    // A restart or a snapshot creates a new state object.
    const runners = [...nodes.values()].flatMap(({ runtime }) => runtime?.queueRunners ?? []);
    for (const { state } of runners.map(({ log }) => log)) {
      const get = () =>
        Math.round(factor * Reflect.get(DataPartitionState.prototype, 'retainedBytes', state)!);
      Object.defineProperty(state, 'retainedBytes', { get, configurable: true });
    }
    await world.time.wait(100);
  }
}

/**
 * Disks that stay full. A backlog fills some small disks, and another program may fill one more.
 * The size estimates may be wrong, and a binary log may keep what is deleted. After a purge every
 * partition must regain its replicas, although no disk grows
 * (docs/internals/replication.md, rules 64 to 68).
 */
export class FullDisks implements DiskMishap {
  readonly name = 'full disks';
  readonly #cluster: StruckCluster;
  readonly #random: Random;
  readonly #nodes: readonly SimulatedNode[];
  readonly #client: ScenarioClient;
  /** The node whose disk another program fills. */
  readonly #crowded: SimulatedNode | undefined;
  #hasQueue = false;

  constructor(cluster: StruckCluster, random: Random) {
    this.#cluster = cluster;
    this.#random = random;
    this.#nodes = [...cluster.nodes.values()];
    this.#crowded = random.chance(0.4) ? random.pick(this.#nodes) : undefined;

    const trace = (line: string) => cluster.trace(line);
    this.#client = new ScenarioClient('filler', {
      simulation: cluster,
      composed: new Map(),
      trace,
    });
    this.#client.payloadBytes = fillingBytes;
  }

  async run(): Promise<void> {
    const { world } = this.#cluster;
    const factor = this.#random.pick([0.1, 1, 1, 3]);
    if (factor !== 1) {
      this.#cluster.count('wrong size estimates');
      void distortEstimates(this.#cluster, factor, () => world.isEnding);
    }

    await this.#fillDisks();
    while (!world.isEnding) {
      await world.time.wait(100);
    }

    const crowded = this.#crowded;
    if (crowded !== undefined && !this.#canDoWithout(crowded)) {
      await this.#fill(crowded, Number.POSITIVE_INFINITY, 'disk freed by an operator');
    }
    await this.#purge();
    void this.#purgeBinaryLogs();
  }

  async finish(): Promise<void> {
    await this.#cluster.pass('replicas that return on small disks', () => this.#hasAllReplicas());

    for (const { disk } of this.#nodes) {
      await disk.fill(Number.POSITIVE_INFINITY);
    }
  }

  async #fillDisks(): Promise<void> {
    const { world, profile } = this.#cluster;
    const random = this.#random;
    const share = random.pick([0.3, 0.6, 1]);
    for (const node of this.#nodes.filter(() => random.chance(share))) {
      await this.#fill(node, smallDiskBytes + random.between(0, 4 * mebibyte), 'small disk');
      if (random.chance(0.3)) {
        node.disk.hasBinaryLog = true;
        this.#cluster.count('binary log');
      }
    }

    const crowdedAt = random.between(0, backlogMessages / 2);
    for (let sent = 0; sent < backlogMessages && !world.isEnding; sent++) {
      if (sent === crowdedAt && this.#crowded !== undefined) {
        const space = random.pick([0, 0.3, 0.9]) * limits.freeBytesReserve;
        await this.#fill(this.#crowded, Math.floor(space), 'disk filled by another program');
      }
      await this.#send();
      await world.time.wait(random.between(0, profile.durationMs / backlogMessages));
    }
  }

  /** Whether the cluster replaces this node by itself. It must be spare, and follow the catalog. */
  #canDoWithout({ disk }: SimulatedNode): boolean {
    const { copies, minInSync } = this.#cluster.profile;
    return this.#nodes.length > copies && copies > minInSync && disk.space > mebibyte;
  }

  #hasAllReplicas(): boolean {
    const { coordinator, profile } = this.#cluster;
    const records = [...coordinator.now.records.values()].map(({ record }) => record);
    return (
      records.every(({ inSync, target }) => inSync.length >= profile.copies && !target) &&
      this.#nodes.every(({ isUp }) => isUp)
    );
  }

  async #fill(node: SimulatedNode, space: number, what: string): Promise<void> {
    await node.disk.fill(space);
    this.#cluster.count(what);
    this.#cluster.trace(`${what}: ${node.name} has ${space} bytes`);
  }

  async #send(): Promise<void> {
    const node = this.#random.pick(this.#nodes);
    if (this.#hasQueue) {
      return this.#client.send(1, busyQueueName, node);
    }

    const { actor } = this.#cluster.world;
    const creating = node.call((router) => router.createQueue(actor, busyQueueName, {}));
    this.#hasQueue = await creating.then(Boolean, () => false);
  }

  /** Purges the binary logs as often as deletions fill them, as `why` advises. */
  async #purgeBinaryLogs(): Promise<void> {
    while (this.#nodes.some(({ disk }) => disk.facts !== undefined)) {
      for (const { disk } of this.#nodes) {
        disk.purgeBinaryLog();
      }
      await this.#cluster.world.time.wait(2_000);
    }
  }

  async #purge(): Promise<void> {
    const purge = () => this.#client.purge(busyQueueName, this.#random.pick(this.#nodes));
    while (this.#hasQueue && !(await purge())) {
      await this.#cluster.world.time.wait(500);
    }
  }
}
