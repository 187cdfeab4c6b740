import { RecoveryRefusal } from '../../../core/cluster/recovery/combine-store-reports.ts';
import type { RecoveryPlan } from '../../../core/cluster/recovery/plan-recovery.ts';
import { lostPartitions } from '../../../core/cluster/recovery/plan-recovery.ts';
import { applyRecoveryPlan, prepareRecovery } from '../../../runtime/recovery/recover-cluster.ts';
import { markAsBackup } from '../../../runtime/store/store-metadata.ts';
import type { ModelCoordinator } from '../../replication/model-coordinator.ts';
import { ModelCoordinatorClient } from '../../replication/model-coordinator-client.ts';
import { type CommittedHistory, describeRow, isSameRow } from '../checks/committed-history.ts';
import type { Ledger } from '../checks/ledger.ts';
import { Survivor } from '../clients/survivor.ts';
import type { Profile } from '../profile.ts';
import type { Random } from '../random.ts';
import type { DiskCopy } from '../simulated-disk.ts';
import { homePath, type SimulatedNode } from '../simulated-node.ts';
import type { VirtualTime } from '../virtual-time.ts';
import type { Participant, World } from '../world.ts';

export const otherPath = '/chasqi';

const weights = {
  'ZooKeeper emptied': 3,
  'ZooKeeper goes back': 4,
  'another path': 1,
  'all copies lost': 1,
};

export interface DisasterTargets {
  readonly profile: Profile;
  readonly time: VirtualTime;
  readonly ledger: Ledger;
  readonly history: CommittedHistory;
  readonly coordinators: ReadonlyMap<string, ModelCoordinator>;
  readonly nodes: ReadonlyMap<string, SimulatedNode>;
  readonly world: World;
  /** The nodes that the operator cannot start. */
  readonly keptDown: Set<SimulatedNode>;
  isServing(): boolean;
  count(fault: string): void;
  trace(line: string): void;
}

/**
 * Strikes a cluster with one mishap, then acts as its operator, and checks each recovery plan
 * against the truth.
 */
export class Disaster implements Participant {
  readonly name = 'disaster';
  /**
   * Whether the coordinator's records may be untrue, so that they cannot be checked or used to
   * choose faults.
   */
  isUnderWay = false;
  /**
   * Whether a loss was accepted. The models cannot follow that, so only the disks are checked from
   * then on.
   */
  isLossy = false;
  /** The number of times that a loss was accepted. */
  losses = 0;
  readonly #world: DisasterTargets;
  readonly #random: Random;
  readonly #home: ModelCoordinator;
  /** The partitions that no plan has called unsafe. */
  readonly #safe: Set<number>;
  #attempts = 0;
  readonly #restores: boolean;

  /** `restores` chooses the mishap in which all stores go back to backups or disk images. */
  constructor(world: DisasterTargets, random: Random, restores: boolean) {
    this.#restores = restores;
    this.#world = world;
    this.#random = random;
    this.#home = world.coordinators.get(homePath)!;
    this.#safe = new Set(
      Array.from({ length: world.profile.partitions + 1 }, (_, partition) => partition),
    );
  }

  async run(): Promise<void> {
    if (this.#restores) {
      return this.#restoreUnderClients();
    }
    const { time, profile } = this.#world;
    await time.wait(this.#random.between(0, profile.durationMs / 2));
    const snapshot = this.#home.now;
    await time.wait(this.#random.between(0, profile.durationMs / 3));
    const kind = this.#random.weighted(weights);
    this.#happen(kind);
    if (kind === 'another path') {
      return this.#mistypePath();
    }
    this.isUnderWay = true;
    if (kind === 'all copies lost') {
      this.#wipeInSyncReplicas();
    } else {
      await this.#loseRecords(kind === 'ZooKeeper emptied' ? this.#home.empty : snapshot);
    }
    await this.#operateUntil(() => this.#world.world.isEnding);
  }

  /** Acts as the operator until `isDone` holds and the cluster serves. */
  async #operateUntil(isDone: () => boolean): Promise<void> {
    while (this.#world.ledger.anomalies.length === 0 && !(isDone() && this.#isOver)) {
      await this.#world.time.wait(this.#random.between(200, 3_000));
      await this.#operate();
    }
  }

  /**
   * Puts back backups of different moments, or images of one moment that also include ZooKeeper and
   * go unnoticed.
   */
  async #restoreUnderClients(): Promise<void> {
    const { time, profile, world, nodes } = this.#world;
    const random = this.#random;
    const areImages = random.chance(0.5);
    const copies = new Map<SimulatedNode, DiskCopy>();
    await time.wait(random.between(0, profile.durationMs / 4));
    // The other clients' ledger does not know the survivor's messages.
    this.#world.ledger.isMuted = true;
    this.isUnderWay = true;
    const survivor = new Survivor(world, random.fork(), this, (what) => this.#world.count(what));
    let hasSurvived = false;
    void survivor.run().then(() => (hasSurvived = true));
    await time.wait(random.between(500, 3_000));
    const records = this.#home.now;
    for (const node of nodes.values()) {
      copies.set(node, areImages ? node.disk.copy() : await backUp(node));
      if (!areImages) {
        await time.wait(random.between(0, 500));
      }
    }
    await time.wait(random.between(500, profile.durationMs / 4 + 500));
    this.#happen(areImages ? 'images restored' : 'backups restored');
    this.#acceptLoss([...this.#safe]);
    for (const [node, copy] of copies) {
      node.crash(false);
      node.disk.replace(copy);
      this.#world.keptDown.add(node);
    }
    // The sessions of the old processes end first.
    await time.wait(profile.coordinator.sessionTimeoutMs + 1_000);
    this.#world.keptDown.clear();
    if (areImages) {
      this.#home.restore(records);
    } else if (random.chance(0.5)) {
      this.#home.restore(this.#home.empty);
    }
    await this.#operateUntil(() => hasSurvived);
    await survivor.drain();
  }

  /**
   * Checks the disks of an idle cluster: in-sync replicas are equal, and safe partitions have lost
   * nothing.
   */
  compareDisks(): void {
    const { nodes, ledger } = this.#world;
    for (const [partition, { record }] of this.#home.now.records) {
      const [first = [], ...others] = record.inSync.map(({ node }) =>
        nodes.get(node)!.disk.log(partition),
      );
      const differing = others.flatMap((log) =>
        first.filter((row) => row && log[row.offset] && !isSameRow(row, log[row.offset]!)),
      );
      if (differing.length > 0) {
        ledger.insist(
          'diverged',
          `partition ${partition} has ${describeRow(differing[0]!)} only once`,
        );
      }
      if (this.#safe.has(partition)) {
        this.#requireAll(partition, record.leader!);
      }
    }
  }

  get #isOver(): boolean {
    return this.#world.isServing() && this.#home.announced.size === 0;
  }

  #happen(what: string): void {
    this.#world.count(what);
    this.#world.trace(what);
  }

  async #loseRecords(state: ModelCoordinator['now']): Promise<void> {
    const nodes = [...this.#world.nodes.values()];
    const replace = (by: ModelCoordinator['now']) => {
      this.#home.restore(by);
      for (const node of nodes) {
        node.mendSession();
      }
    };
    const truth = this.#home.now;
    if (this.#random.chance(0.3)) {
      for (const node of nodes) {
        node.crash(false);
      }
    }
    replace(state);
    if (state.cluster === undefined && this.#random.chance(0.15)) {
      await this.#world.time.wait(this.#random.between(100, 5_000));
      this.#happen('ZooKeeper gets its data back');
      return replace(truth);
    }
    for (let left = this.#random.pick([0, 0, 1, 1, 2]); left > 0; left--) {
      this.#world.keptDown.add(this.#random.pick(nodes));
    }
    for (const node of this.#world.keptDown) {
      if (this.#random.chance(0.7)) {
        node.crash();
      }
    }
    // The others go on running, without ZooKeeper.
    for (const node of this.#world.keptDown) {
      node.cutSession();
    }
  }

  #wipeInSyncReplicas(): void {
    const partition = this.#random.between(0, this.#world.profile.partitions);
    const members = this.#home.now.records.get(partition)!.record.inSync.map(({ node }) => node);
    const { nodes } = this.#world;
    // A cluster without any catalog needs a backup.
    const hasCatalog = ({ name, disk }: SimulatedNode) =>
      !members.includes(name) && !disk.hasLost && disk.log(0).length > 0;
    if (![...nodes.values()].some(hasCatalog)) {
      return;
    }
    this.#acceptLoss([...this.#safe]);
    for (const node of members) {
      nodes.get(node)!.loseDisk('wipe');
    }
  }

  /**
   * Starts a node with a wrong path. It must serve nothing, and no recovery may be possible there.
   */
  async #mistypePath(): Promise<void> {
    const { nodes, time, ledger } = this.#world;
    const node = this.#random.pick([...nodes.values()]);
    node.path = otherPath;
    node.crash();
    await time.wait(this.#random.between(3_000, 6_000));
    await this.#withPlan(otherPath, async ({ answered }) => {
      if (this.#wasHomeLive) {
        ledger.insist(
          'broken invariant',
          `a recovery of ${answered} was planned at a mistyped path`,
        );
      }
    });
    if (this.#world.coordinators.get(otherPath)!.now.cluster) {
      ledger.insist('two leaders', `${node.name} founded a cluster`);
    }
    node.path = homePath;
    node.crash();
  }

  #wasHomeLive = false;

  async #operate(): Promise<void> {
    const { announcements } = this.#home.view;
    const waits = (...reasons: string[]) =>
      announcements.filter(({ reason = '' }) => reasons.includes(reason));
    const isLost = this.isLossy && lostPartitions(this.#home.view).length > 0;
    if (isLost || waits('missing', 'older').length > 0) {
      await this.#withPlan(homePath, (...plan) => this.#decide(...plan));
    } else if (this.#world.world.isEnding) {
      this.#world.keptDown.clear();
    }
    if (this.#attempts > 4) {
      this.#world.keptDown.clear();
    }
    if (!this.#world.world.isEnding || this.#home.view.request !== undefined) {
      return;
    }
    for (const { node } of waits('leftOut')) {
      this.#setAside(this.#world.nodes.get(node)!);
    }
  }

  /**
   * Lets a store that the cluster refuses join empty, once the cluster no longer needs anything of
   * that node.
   */
  #setAside(node: SimulatedNode): void {
    this.#happen('store set aside');
    this.#home.announced.delete(node.name);
    node.loseDisk('wipe');
  }

  async #withPlan(
    coordinatorUrl: string,
    use: (plan: RecoveryPlan, session: ModelCoordinatorClient) => Promise<void>,
  ) {
    const { coordinators, time, profile } = this.#world;
    const session = new ModelCoordinatorClient('operator', coordinators.get(coordinatorUrl)!);
    session.open(() => {});
    const inspectAt = async (other: string) => {
      this.#wasHomeLive = this.#home.now.nodes.size > 0;
      return coordinators.get(other)?.view;
    };
    const given = { ...profile, nodes: [], partitions: [], waitMs: 8_000, say: () => {} };
    const after = (ms: number, callback: () => void) => time.plan(ms, callback);
    try {
      const id = `recovery-${++this.#attempts}`;
      const plan = await prepareRecovery({
        ...given,
        id,
        coordinatorUrl,
        calls: session.recovery,
        after,
        inspectAt,
      });
      if (plan !== undefined) {
        await use(plan, session);
      }
    } catch (error) {
      if (!(error instanceof RecoveryRefusal)) {
        throw error;
      }
      this.#world.trace(`recovery refused: ${error.message}`);
    } finally {
      session.close();
    }
  }

  async #decide(plan: RecoveryPlan, session: ModelCoordinatorClient): Promise<void> {
    const { nodes, ledger } = this.#world;
    const unsafe = plan.partitions.filter(({ risk }) => risk !== undefined);
    this.#world.trace(
      `plan with ${plan.answered}: ${plan.partitions.map(({ node, risk }) => `${node} ${risk ?? 'safe'}`)}`,
    );
    const areIntact = [...nodes.values()].every(
      ({ name, disk }) => plan.answered.includes(name) && !disk.hasEverLost,
    );
    if (areIntact && unsafe.length > 0 && !this.isLossy) {
      ledger.insist(
        'broken invariant',
        `all stores are intact, yet partition ${unsafe[0]!.partition}: ${unsafe[0]!.risk}`,
      );
    }
    for (const { partition, node, risk } of plan.partitions) {
      if (risk === undefined && this.#safe.has(partition)) {
        this.#requireAll(partition, node);
      }
    }
    if (this.#random.chance(0.15)) {
      return this.#happen('recovery interrupted');
    }
    // An operator first waits for nodes that have only crashed.
    if (unsafe.length > 0 && this.#world.keptDown.size < 2 && this.#attempts < 3) {
      return;
    }
    if (unsafe.length > 0) {
      this.#acceptLoss(unsafe.map(({ partition }) => partition));
    }
    await applyRecoveryPlan(plan, session.recovery);
    const whole =
      plan.missing.length === 0 ? 'recovery with all nodes' : 'recovery with some nodes';
    this.#happen(
      plan.change.request.partitions ? 'revival' : unsafe.length > 0 ? 'unsafe recovery' : whole,
    );
    this.#world.keptDown.clear();
    for (const node of nodes.values()) {
      node.mendSession();
    }
  }

  #acceptLoss(partitions: readonly number[]): void {
    for (const partition of partitions) {
      this.#safe.delete(partition);
    }
    this.isLossy = true;
    this.losses += 1;
    this.#world.ledger.isMuted = true;
  }

  #requireAll(partition: number, node: string): void {
    const { history, nodes, ledger } = this.#world;
    const missing = history.missing(partition, nodes.get(node)!.disk);
    if (missing !== undefined) {
      ledger.insist(
        'lost',
        `partition ${partition} is called safe, and ${node} lacks ${describeRow(missing)}`,
      );
    }
  }
}

export async function backUp({ disk }: SimulatedNode): Promise<DiskCopy> {
  const copy = disk.copy();
  await markAsBackup(copy.store, await copy.store.open());
  await copy.store.close();
  return copy;
}
