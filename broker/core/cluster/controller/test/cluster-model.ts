import * as assert from 'uvu/assert';
import {
  isMember,
  type PartitionRecord,
  type VersionedRecord,
} from '../../replica/partition-record.ts';
import { withReplicationFactor } from '../../replica/raise-replication-factor.ts';
import { Controller } from '../controller.ts';
import {
  type ControllerDecision,
  controllerSettings,
  type NodeReport,
} from '../controller-view.ts';
import type { LiveNode } from '../elect-leader.ts';
import { proposeChosenLeader } from '../elect-leader.ts';

export type Node = Omit<LiveNode, 'isSuspected'>;

export const minute = 60_000;
export const cluster = { partitions: 5, copies: 3, minInSync: 2 };
/** Settings with which no decision waits for first reports. Most tests send none. */
export const withoutReports = { ...controllerSettings, logsWithinMs: 0 };

/** A model of nodes and records to which a controller's decisions are applied. */
export class ClusterModel {
  readonly nodes = new Map<string, Node>();
  /** The nodes that are down and draining. */
  readonly drained = new Set<string>();
  readonly records = new Map<number, VersionedRecord>();
  readonly decided: ControllerDecision[] = [];
  readonly zones = new Map<string, string>();
  now = 0;
  #controller: Controller;
  #cluster: typeof cluster;

  constructor(of = cluster, settings = withoutReports) {
    this.#cluster = of;
    this.#controller = new Controller('seat', of, settings);
  }

  live(name: string, changes: Partial<Node> = {}): void {
    this.nodes.set(name, {
      incarnation: `${name}-1`,
      storageId: `${name}-store`,
      isDraining: false,
      ...changes,
    });
  }

  /** Replaces the controller with one that remembers nothing. `Type` may be an older release's. */
  newController(Type = Controller, settings = controllerSettings): void {
    this.#controller = new Type(`seat at ${this.now}`, this.#cluster, settings);
  }

  /** Changes the replication factor as `cluster settings` does. */
  raiseReplicationFactor(replicationFactor: number): void {
    this.#cluster = withReplicationFactor(this.#cluster, replicationFactor);
    this.#controller.clusterRead(this.#cluster);
  }

  report(node: string, changes: Partial<NodeReport>): void {
    const nothing = {
      at: this.now,
      unreachable: new Set<string>(),
      logs: new Map(),
      cannotCommit: new Set<number>(),
    };
    this.#controller.reported(node, { ...nothing, ...changes });
  }

  decide(): ControllerDecision[] {
    this.#controller.nodesRead(new Map(this.nodes), new Map(this.zones), this.now);
    const down = [...this.drained].map((node) => [node, { isDraining: true }] as const);
    this.#controller.drainsRead(
      new Map<string, Pick<Node, 'isDraining'>>([...down, ...this.nodes]),
      this.now,
    );
    for (const [partition, versioned] of this.records) {
      this.#controller.recordRead(partition, versioned, this.now);
    }
    return this.#controller.decide(this.now);
  }

  /** Runs one round of decisions and applies them. */
  round(passMs = 0): ControllerDecision[] {
    this.now += passMs;
    const decisions = this.decide();
    assert.is(
      new Set(decisions.map(({ partition }) => partition)).size,
      decisions.length,
      'one change a partition',
    );
    for (const decision of decisions) {
      this.#apply(decision);
    }
    this.decided.push(...decisions);
    return decisions;
  }

  reasons(passMs = 0): string[] {
    return this.round(passMs).map(({ partition, reason }) => `${reason} ${partition}`);
  }

  /** Runs rounds until nothing is left to decide. Replicas catch up before each round. */
  settle(passMs = 20 * minute): void {
    for (let quiet = 0, rounds = 0; quiet < 3; rounds++) {
      assert.ok(rounds < 400, `no end: ${JSON.stringify(this.decided.slice(-3))}`);
      this.catchUp();
      quiet = this.round(passMs).length === 0 ? quiet + 1 : 0;
    }
  }

  /** Updates the in-sync sets as healthy leaders would. The `stuck` nodes join no set. */
  catchUp(...stuck: string[]): void {
    for (const [partition, { version, record }] of this.records) {
      if (
        record.leader === undefined ||
        this.nodes.get(record.leader)?.incarnation !== record.leaderIncarnation
      ) {
        continue;
      }
      const live = record.replicas.flatMap((node) => {
        const storageId = this.nodes.get(node)?.storageId;
        const isStuck = stuck.includes(node) && record.inSync.every((one) => one.node !== node);
        return storageId === undefined || isStuck ? [] : [{ node, storageId }];
      });
      const gone = record.inSync.filter((member) => !isMember(live, member));
      const inSync = [...live, ...gone.slice(0, Math.max(0, record.minInSync - live.length))];
      const minInSync = Math.max(record.minInSync, Math.min(record.minInSyncWanted, inSync.length));
      this.records.set(partition, {
        version: version + 1,
        record: { ...record, inSync, minInSync },
      });
    }
  }

  /** Moves a leader as `cluster lead` does. */
  choose(partition: number, node: string): void {
    const { version, record } = proposeChosenLeader(
      this.records.get(partition)!,
      node,
      this.nodes.get(node)!,
      'wish',
    )!;
    this.records.set(partition, { version: version + 1, record });
  }

  #apply({ partition, proposal, reason }: ControllerDecision): void {
    const before = this.records.get(partition);
    assert.is(proposal.version, before?.version ?? 0);
    for (const { node, incarnation } of proposal.alive) {
      assert.is(this.nodes.get(node)?.incarnation, incarnation);
    }
    const { record } = proposal;
    assert.ok(
      record.inSync.length >= record.minInSync,
      `${partition}: too few in sync after ${reason}`,
    );
    assert.ok(record.leaderEpoch >= (before?.record.leaderEpoch ?? 0));
    if (
      before?.record.target !== undefined &&
      record.target !== undefined &&
      record.target !== before.record.target
    ) {
      assert.is(reason, 'redirect', 'two moves of one partition');
    }
    for (const member of before?.record.inSync ?? []) {
      const isDropped = !isMember(record.inSync, member);
      const isLive = this.nodes.get(member.node)?.storageId === member.storageId;
      if (isDropped && isLive) {
        assert.ok(reason === 'moved' || reason === 'suspicion', `${reason} drops a live member`);
      }
    }
    this.records.set(partition, { version: proposal.version + 1, record });
  }
}

export const names: readonly string[] = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];

export const recordOf = (
  replicas: readonly string[],
  changes: Partial<PartitionRecord> = {},
): PartitionRecord => ({
  leader: replicas[0],
  leaderIncarnation: `${replicas[0]}-1`,
  leaderEpoch: 3,
  inSync: replicas.map((node) => ({ node, storageId: `${node}-store` })),
  replicas,
  target: undefined,
  minInSync: 2,
  minInSyncWanted: 2,
  nonce: 'old',
  ...changes,
});

export const createClusterModel = (nodes: readonly string[], of = cluster): ClusterModel => {
  const world = new ClusterModel(of);
  for (const node of nodes) {
    world.live(node);
  }
  world.settle(0);
  return world;
};

/** Runs `work`, and lists each replica that it has begun to make, as `partition node`. */
export function replicasMadeBy(world: ClusterModel, work: () => void): string[] {
  const placed = new Map([...world.records].map(([id, { record }]) => [id, record.replicas]));
  world.decided.length = 0;
  work();
  return world.decided.flatMap(({ partition, proposal: { record } }) => {
    const added = record.replicas.filter((node) => !placed.get(partition)!.includes(node));
    placed.set(partition, record.replicas);
    return added.map((node) => `${partition} ${node}`);
  });
}
