import * as assert from 'uvu/assert';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import type { RecoveryPlan } from '../../core/cluster/recovery/plan-recovery.ts';
import type { Router } from '../../router/router-interface.ts';
import { applyRecoveryPlan, prepareRecovery } from '../../runtime/recovery/recover-cluster.ts';
import { markAsBackup } from '../../runtime/store/store-metadata.ts';
import { ModelCoordinatorClient } from '../replication/model-coordinator-client.ts';
import { type CalmShape, calmCluster } from '../simulation/scenarios/calm-cluster.ts';
import { homePath, type SimulatedNode } from '../simulation/simulated-node.ts';
import { Simulation } from '../simulation/simulation.ts';

const queues = Array.from({ length: 32 }, (_, index) => `q${index}`);
const message = {
  payload: Buffer.from('1'),
  contentType: 'text/plain',
  headers: [],
  key: '',
  dueAt: 0,
};

/** A simulated cluster without random faults, with the steps of its operator. */
export class SimulatedCluster extends Simulation {
  #recoveries = 0;

  /** Starts the founders, and creates one queue in each partition. */
  static async found(shape: CalmShape): Promise<SimulatedCluster> {
    const cluster = new SimulatedCluster(1, {
      cluster: true,
      disaster: true,
      change: calmCluster(shape),
    });
    // The simulator's models cannot follow a loss, so the tests count the messages themselves.
    Object.assign(cluster.disaster!, { isUnderWay: true, isLossy: true });
    cluster.ledger.isMuted = true;
    const founders = [...cluster.nodes.keys()].slice(0, shape.nodes - shape.latecomers);
    await cluster.serve(...founders);
    for (let partition = 1; partition <= shape.partitions; partition++) {
      await cluster.at('n1', (router) =>
        router.createQueue(cluster.world.actor, cluster.queueIn(partition), {}),
      );
    }
    return cluster;
  }

  node(name: string): SimulatedNode {
    return this.nodes.get(name)!;
  }

  queueIn(partition: number): string {
    return queues.find((queue) => partitionOfQueue(queue, this.profile.partitions) === partition)!;
  }

  /** Advances time until `isSo` holds. Meanwhile it starts these nodes whenever they are down. */
  async until(what: string, isSo: () => boolean, running: readonly string[] = []): Promise<void> {
    await this.pass(what, () => {
      for (const name of running) {
        if (this.node(name).isDown) {
          this.node(name).start();
        }
      }
      return isSo();
    });
    assert.equal(this.ledger.anomalies, []);
  }

  passMs(ms: number, running: readonly string[] = []): Promise<void> {
    const end = this.time.now + ms;
    return this.until('time itself', () => this.time.now >= end, running);
  }

  /** Starts these nodes, and waits until they serve and all listed replicas are in sync. */
  serve(...names: string[]): Promise<void> {
    return this.until(
      'the nodes serve',
      () => this.isServing(names.map((name) => this.node(name))),
      names,
    );
  }

  /** Kills these nodes, and waits until the coordinator has missed them. */
  kill(...names: string[]): Promise<void> {
    for (const name of names) {
      this.node(name).crash(true);
    }
    return this.until('the nodes are missed', () =>
      names.every((name) => !this.coordinator.now.nodes.has(name)),
    );
  }

  async at<T>(name: string, work: (router: Router) => Promise<T>): Promise<T> {
    const response = this.node(name).call(work);
    const ended = response.catch(() => {});
    await this.wait('a response', ended);
    assert.equal(this.ledger.anomalies, []);
    return response;
  }

  async send(partition: number, count: number): Promise<void> {
    const one = { ...message, queue: this.queueIn(partition), sequence: undefined };
    await this.at('n1', (router) => router.send(this.world.actor, new Array(count).fill(one), {}));
  }

  async readyIn(partition: number): Promise<number> {
    const { counts } = await this.at('n1', (router) =>
      router.getQueue(this.world.actor, this.queueIn(partition)),
    );
    return counts!.ready;
  }

  /** The reason that a waiting node gives to its operator. */
  reasonOf(name: string): string {
    return this.node(name).runtime?.membership.admission?.waiting ?? '';
  }

  /** Backs up every node. Returns a function that kills all nodes and restores their backups. */
  async backUp(): Promise<() => Promise<void>> {
    const backups = [...this.nodes.values()].map((node) => ({ node, disk: node.disk.copy() }));
    for (const { disk } of backups) {
      await markAsBackup(disk.store, await disk.store.open(), this.time.now);
    }
    return async () => {
      await this.kill(...this.nodes.keys());
      for (const { node, disk } of backups) {
        node.disk.replace(disk);
      }
    };
  }

  /** Takes all data from the coordinator. */
  emptyCoordinator(): void {
    this.coordinator.restore(this.coordinator.empty);
    for (const node of this.nodes.values()) {
      node.mendSession();
    }
  }

  /**
   * Runs `cluster recover` while these nodes run, and returns its plan. Rejects with
   * `RecoveryRefusal`.
   */
  async recover(
    running: readonly string[],
    { partitions = [] as number[], isDryRun = false } = {},
  ) {
    const session = new ModelCoordinatorClient('operator', this.coordinator);
    session.open(() => {});
    const run = async (): Promise<RecoveryPlan> => {
      const plan = await prepareRecovery({
        ...this.profile,
        id: `recovery-${++this.#recoveries}`,
        coordinatorUrl: homePath,
        calls: session.recovery,
        nodes: [],
        partitions,
        waitMs: 5_000,
        after: (ms, callback) => this.time.plan(ms, callback),
        inspectAt: async () => undefined,
        say() {},
      });
      if (!isDryRun) {
        await applyRecoveryPlan(plan!, session.recovery);
      }
      return plan!;
    };
    let isOver = false;
    const planned = run().finally(() => {
      session.close();
      isOver = true;
    });
    planned.catch(() => {});
    await this.until('the recovery ends', () => isOver, running);
    for (const node of this.nodes.values()) {
      node.mendSession();
    }
    return planned;
  }
}
