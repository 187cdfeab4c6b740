import type { InSyncMember } from '../../../core/cluster/replica/partition-record.ts';
import type { ModelCoordinator } from '../../replication/model-coordinator.ts';
import type { ModelNetwork } from '../../replication/model-network.ts';
import type { ModelPeerNetwork, StreamMessage } from '../model-peer-network.ts';
import type { Fault, Profile, StoreLoss } from '../profile.ts';
import type { Random } from '../random.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import type { VirtualTime } from '../virtual-time.ts';

export interface FaultTargets {
  readonly profile: Profile;
  readonly time: VirtualTime;
  readonly streams: ModelNetwork<StreamMessage>;
  readonly peers: Pick<ModelPeerNetwork, 'closedPorts'>;
  readonly coordinator: ModelCoordinator;
  readonly nodes: ReadonlyMap<string, SimulatedNode>;
  /** Whether every partition has been assigned its replicas. */
  isCreated(): boolean;
  readonly disaster?: { readonly isUnderWay: boolean } | undefined;
}

/**
 * Injects faults into nodes, disks, the network and the coordinator. Most faults end by themselves.
 */
export class FaultInjector {
  readonly #world: FaultTargets;
  readonly #random: Random;

  constructor(world: FaultTargets, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  /** Resolves with false if the fault is not possible now. */
  async inject(kind: Fault, node: SimulatedNode): Promise<boolean> {
    const { coordinator } = this.#world;
    switch (kind) {
      case 'crash':
        node.crash();
        return true;
      case 'stop':
        node.stop();
        return true;
      case 'pause':
        node.pause();
        this.#soon(() => node.resume());
        return true;
      case 'cut one way':
      case 'isolate':
      case 'mend':
        this.#injectIntoNetwork(kind, node);
        return true;
      case 'closed port':
        this.#world.peers.closedPorts.add(node.name);
        this.#soon(() => this.#world.peers.closedPorts.delete(node.name));
        return true;
      case 'session lost':
        node.loseSession();
        return true;
      case 'session cut':
        node.cutSession();
        this.#soon(() => node.mendSession());
        return true;
      case 'disk full':
        node.disk.freeBytes = this.#random.between(0, 2_000);
        this.#soon(() => {
          node.disk.freeBytes = Number.POSITIVE_INFINITY;
        });
        return true;
      case 'drain':
        coordinator.drain(node.name, true);
        this.#soon(() => coordinator.drain(node.name, false));
        return true;
      default:
        return this.#mayLose(node) && (await this.#loseStore(kind, node));
    }
  }

  #injectIntoNetwork(kind: 'cut one way' | 'isolate' | 'mend', { name }: SimulatedNode): void {
    const { streams, nodes } = this.#world;
    const others = [...nodes.keys()].filter((other) => other !== name);
    if (kind === 'mend') {
      streams.mendAll();
      for (const each of nodes.values()) {
        each.mendSession();
      }
    } else if (kind === 'cut one way') {
      const other = this.#random.pick(others);
      streams.cut(name, other);
      this.#soon(() => streams.mend(name, other));
    } else {
      for (const other of others) {
        streams.cut(name, other);
        streams.cut(other, name);
      }
      this.#soon(() => streams.mendAll());
    }
  }

  async #loseStore(kind: StoreLoss, node: SimulatedNode): Promise<boolean> {
    if (kind === 'wipe' || kind === 'old copy') {
      return node.loseDisk(kind);
    }
    if (!node.isUp) {
      return false;
    }
    if (kind === 'bit flip') {
      return node.disk.damage(this.#random);
    }
    node.disk.failsNext = true;
    node.disk.hasLost = true;
    return true;
  }

  /**
   * Whether this node may lose its store. The protocol tolerates fewer than `minInSync` lost stores
   * in an in-sync set.
   */
  #mayLose(node: SimulatedNode): boolean {
    const { coordinator, nodes } = this.#world;
    const isLost = (member: InSyncMember) => {
      const { disk } = nodes.get(member.node)!;
      return member.node !== node.name && (disk.storageId !== member.storageId || disk.hasLost);
    };
    return (
      this.#world.isCreated() &&
      !this.#world.disaster?.isUnderWay &&
      [...coordinator.now.records.values()].every(({ record: { inSync, replicas, minInSync } }) => {
        // This node may be about to join the in-sync set. So may a replica with undetected damage.
        const coming = replicas.filter((name) => !inSync.some((member) => member.node === name));
        const damaged = coming.filter(
          (name) => name !== node.name && nodes.get(name)!.disk.hasLost,
        );
        return inSync.filter(isLost).length + damaged.length + 1 <= minInSync - 1;
      })
    );
  }

  #soon(happen: () => void): void {
    this.#world.time.plan(this.#random.between(10, this.#world.profile.faultLastsMs), happen);
  }
}
