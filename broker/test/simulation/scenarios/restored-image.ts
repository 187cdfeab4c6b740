import type { SimulatedNode } from '../simulated-node.ts';
import { MovedPartition } from './moved-partition.ts';

/** The restored node, a member that has every confirmed message, and the third node. */
export type Role = 'restored' | 'member' | 'follower';

/** The third node's log. A stale one has more than the image, and less than the member. */
type FollowerLog = 'in sync' | 'stale' | 'older than the image';

/** The time in which every replica learns of a commit, and saves that position. */
const savedMs = 3_000;
/** Longer than an election that waits for absent members. */
const betweenStartsMs = 15_000;

/** Three simulated nodes that are all down. One of them was restored from a running image. */
export class RestoredImage extends MovedPartition {
  readonly roles: Readonly<Record<Role, SimulatedNode>>;
  #sent = 5;

  private constructor(name: string) {
    super(3);
    const others = [...this.simulation.nodes.values()].filter((node) => node.name !== name);
    this.roles = { restored: this.node(name), member: others[0]!, follower: others[1]! };
  }

  static async of(name: string, follower: FollowerLog): Promise<RestoredImage> {
    const cluster = new RestoredImage(name);
    const { restored } = cluster.roles;
    await cluster.start();

    if (follower === 'older than the image') {
      await cluster.#loseFollower();
    }
    const image = restored.disk.copy();
    await cluster.#sendAndSave();
    if (follower === 'stale') {
      await cluster.#loseFollower();
    }

    for (const node of cluster.simulation.nodes.values()) {
      node.crash(false);
    }
    restored.disk.replace(image);
    await cluster.pass(betweenStartsMs);
    return cluster;
  }

  /** The nodes whose replicas the partition's leader reports as diverged. */
  get divergedNodes(): readonly string[] {
    const runners = [...this.simulation.nodes.values()].map(({ runtime }) => runtime?.runner(1));
    return runners.flatMap((runner) => runner?.leading?.divergences.nodes ?? []);
  }

  hasNewestMessage(role: Role): boolean {
    const { disk } = this.roles[role];
    return disk.log(1).some(({ bytes }) => Buffer.from(bytes).includes(`orders ${this.#sent}`));
  }

  /** Starts a node. Starts the restored node again if it exits meanwhile, as systemd does. */
  async bringBack(role: Role): Promise<void> {
    const { restored } = this.roles;
    const mustRun = role === 'restored' || !restored.isDown;
    void this.roles[role].start();
    await this.pass(betweenStartsMs);

    if (mustRun && restored.isDown) {
      void restored.start();
      await this.pass(betweenStartsMs);
    }
  }

  async #loseFollower(): Promise<void> {
    this.roles.follower.crash(false);
    await this.pass(betweenStartsMs);
    await this.#sendAndSave();
  }

  async #sendAndSave(): Promise<void> {
    await this.wait(this.client.send(5, 'orders', this.roles.member));
    this.#sent += 5;
    await this.pass(savedMs);
  }
}
