import type {
  PartitionRecord,
  VersionedRecord,
} from '../../core/cluster/replica/partition-record.ts';
import type { Random } from '../simulation/random.ts';
import { VirtualTime } from '../simulation/virtual-time.ts';
import { FaultInjector } from './faults.ts';
import { type CoordinatorState, ModelCoordinator } from './model-coordinator.ts';
import { ModelNetwork } from './model-network.ts';
import type { NodeMessage } from './peer-watch.ts';
import { ReplicaChecker, ReplicaViolation } from './replica-checker.ts';
import { ReplicaNode, type ReplicaWorld } from './replica-node.ts';
import type { ReplicaProfile } from './replica-profile.ts';

/**
 * The nodes, network and coordinator of one simulated partition. Checks every commit, record and
 * confirmation.
 */
export class ReplicaCluster {
  readonly time: VirtualTime;
  readonly nodes = new Map<string, ReplicaNode>();
  readonly checker: ReplicaChecker;
  readonly coordinator: ModelCoordinator;
  readonly network: ModelNetwork<NodeMessage>;
  readonly faults: FaultInjector;
  readonly profile: ReplicaProfile;
  readonly #trace: (text: string) => void;
  /** The commit position at the time of each open confirm request. */
  readonly #confirms = new Map<number, number>();
  #fresh = 0;
  steps = 0;
  elections = 0;
  electedAt = 0;
  /** Called when a replica stops. That is a violation, unless a scenario replaces this handler. */
  quarantined = (node: ReplicaNode, reason: string): void => {
    throw new ReplicaViolation('quarantined', `${node.name}: ${reason}`);
  };

  constructor(profile: ReplicaProfile, random: Random, trace: (text: string) => void) {
    this.profile = profile;
    this.#trace = trace;
    this.time = new VirtualTime(0, random.fork());
    this.network = new ModelNetwork(this.time, random.fork(), profile.network);
    const names = Array.from({ length: profile.nodes }, (_, index) => `n${index + 1}`);
    this.coordinator = new ModelCoordinator(
      this.time,
      random.fork(),
      profile.coordinator,
      this.#initialState(names),
      {
        changed: (_partition, before, after) => this.#changed(before!, after),
      },
    );
    this.checker = new ReplicaChecker(this.nodes);
    const world = this.#world(names, random.fork());
    for (const name of names) {
      this.nodes.set(name, new ReplicaNode(name, `${name}#0`, world));
    }
    this.faults = new FaultInjector(world, this.nodes);
  }

  get versioned(): VersionedRecord {
    return this.coordinator.now.records.get(0)!;
  }

  get servingLeader(): ReplicaNode | undefined {
    const { leader } = this.versioned.record;
    const node = leader === undefined ? undefined : this.nodes.get(leader);
    return node?.machine?.leading?.isServing ? node : undefined;
  }

  trace(text: string): void {
    this.#trace(text);
  }

  runUntil(until: number): void {
    let isOver = false;
    this.time.plan(until - this.time.now, () => {
      isOver = true;
    });
    while (!isOver) {
      this.step();
    }
  }

  step(): void {
    this.time.step();
    this.steps += 1;
  }

  /** Asks a node to prove that it still leads. Returns the id of the request. */
  confirm(node: ReplicaNode): number {
    this.#fresh += 1;
    this.#confirms.set(this.#fresh, this.checker.committed.length);
    node.confirm(this.#fresh);
    return this.#fresh;
  }

  /**
   * Acts like a long poll: arrives now, and asks for its proof after `waitMs`, if the same leader
   * still serves.
   */
  confirmLater(node: ReplicaNode, waitMs: number): void {
    const leading = node.machine?.leading;
    if (!leading?.isServing) {
      return;
    }
    const logEnd = node.machine!.log.writeEnd;
    const before = this.checker.committed.length;
    this.time.plan(waitMs, () => {
      if (node.machine?.leading !== leading) {
        return;
      }
      this.#fresh += 1;
      this.#confirms.set(this.#fresh, before);
      node.confirm(this.#fresh, logEnd);
    });
  }

  isAsked(confirm: number): boolean {
    return this.#confirms.has(confirm);
  }

  #confirmed(id: number, node: ReplicaNode, isLeader: boolean): void {
    const before = this.#confirms.get(id)!;
    this.#confirms.delete(id);
    if (!isLeader) {
      return;
    }
    const highWatermark = node.machine!.log.committed;
    if (highWatermark < before) {
      throw new ReplicaViolation(
        'stale read',
        `${node.name} responds as of ${highWatermark}, ${before} were committed before`,
      );
    }
  }

  #changed(before: VersionedRecord, after: VersionedRecord): void {
    const { record } = after;
    if (record.leaderEpoch > before.record.leaderEpoch) {
      this.elections += 1;
      this.electedAt = this.time.now;
    }
    const members = record.inSync.map(
      ({ node, storageId }) => `${node}${storageId.slice(node.length)}`,
    );
    const leader = record.leader ?? 'nobody';
    this.#trace(
      `record ${after.version}: ${leader} leads in ${record.leaderEpoch}, in sync ${members}`,
    );
    this.checker.recordIs(after);
  }

  #initialState(names: readonly string[]): Pick<CoordinatorState, 'cluster' | 'records'> {
    const { copies, minInSync, begins } = this.profile;
    const replicas = names.slice(0, begins === 'alone' ? 1 : copies);
    const inSync = replicas.map((node) => ({ node, storageId: `${node}#0` }));
    const record: PartitionRecord = {
      leader: undefined,
      leaderIncarnation: undefined,
      leaderEpoch: 0,
      inSync,
      replicas,
      target: undefined,
      minInSync: begins === 'alone' ? 1 : minInSync,
      minInSyncWanted: minInSync,
      nonce: 'birth',
    };
    const cluster = { id: 'simulated', partitions: 0, copies, minInSync };
    return { cluster, records: new Map([[0, { version: 1, record }]]) };
  }

  #world(names: readonly string[], random: Random): ReplicaWorld {
    return {
      time: this.time,
      random,
      profile: this.profile,
      network: this.network,
      coordinator: this.coordinator,
      checker: this.checker,
      names,
      fresh: () => {
        this.#fresh += 1;
        return this.#fresh;
      },
      nodeOf: (name) => this.nodes.get(name)!,
      quarantined: (node, reason) => this.quarantined(node, reason),
      confirmed: (id, node, isLeader) => this.#confirmed(id, node, isLeader),
      trace: (text) => this.#trace(text()),
    };
  }
}
