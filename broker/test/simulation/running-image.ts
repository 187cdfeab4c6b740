import type { DiskMishap, StruckCluster } from './failures/disk-mishap.ts';
import type { Random } from './random.ts';
import type { DiskCopy } from './simulated-disk.ts';
import type { SimulatedNode } from './simulated-node.ts';

/** The time in which every replica learns of a commit, and saves that position. */
const savedMs = 2_500;
/** The others start within this time. Later, an urgent repair could commit over their entries. */
const laterMsMax = 9_000;

/**
 * Takes an image of a running node, and later puts it back without `storage renew`. Its storage id
 * and its list of boots then look sound. All nodes may be down, and the restored one may start
 * first (docs/internals/replication.md, rule 69).
 */
export class RunningImage implements DiskMishap {
  readonly name = 'image';
  readonly #cluster: StruckCluster;
  readonly #random: Random;
  /** Node → the image that was taken in its latest process. */
  readonly #images = new Map<SimulatedNode, { readonly boots: number; readonly disk: DiskCopy }>();

  constructor(cluster: StruckCluster, random: Random) {
    this.#cluster = cluster;
    this.#random = random;
  }

  async run(): Promise<void> {
    const { world, nodes, profile } = this.#cluster;
    while (!world.isEnding) {
      await world.time.wait(this.#random.between(0, profile.durationMs / 4));
      const node = this.#random.pick([...nodes.values()]);
      if (node.isUp && !this.#hasImage(node)) {
        this.#images.set(node, { boots: node.boots, disk: node.disk.copy() });
      }
    }
  }

  async finish(): Promise<void> {
    const cluster = this.#cluster;
    await cluster.pass('partitions that are led', () => cluster.isServing());
    await cluster.wait('the restored image', this.#restore());
  }

  #hasImage(node: SimulatedNode): boolean {
    return this.#images.get(node)?.boots === node.boots;
  }

  async #restore(): Promise<void> {
    const { nodes, keptDown, world } = this.#cluster;
    const all = [...nodes.values()];
    const imaged = all.filter((node) => this.#hasImage(node));
    // A second store that has lost data would be more than the cluster tolerates.
    if (imaged.length === 0 || all.some(({ disk }) => disk.hasLost)) {
      return;
    }

    const restored = this.#random.pick(imaged);
    const image = this.#images.get(restored)!.disk;
    await this.#awaitProof(image);

    const others = this.#random.chance(0.8) ? all.filter((node) => node !== restored) : [];
    const what = others.length > 0 ? 'image starts first' : 'image among running nodes';
    this.#cluster.count(what);
    this.#cluster.trace(`${what}: ${restored.name}`);
    for (const node of [restored, ...others]) {
      node.crash(false);
    }
    restored.disk.replace(image);
    void restored.start();

    const startLater = async (node: SimulatedNode) => {
      keptDown.add(node);
      await world.time.wait(this.#random.between(laterMsMax / 3, laterMsMax));
      keptDown.delete(node);
    };
    await Promise.all(others.map(startLater));
  }

  /**
   * Waits until the other replicas can prove each gap of the image. A commit that only its leader
   * knows leaves no proof.
   */
  async #awaitProof({ logs }: DiskCopy): Promise<void> {
    const { history, world } = this.#cluster;
    const endOf = (partition: number) => history.log(partition).length;

    for (let isProven = false; !isProven;) {
      const saved = history.partitions.map((partition) => [partition, endOf(partition)] as const);
      await world.time.wait(savedMs);
      isProven =
        this.#cluster.isServing() &&
        saved.every(([id, end]) => end === endOf(id) || end > (logs.get(id)?.length ?? 0));
    }
  }
}
