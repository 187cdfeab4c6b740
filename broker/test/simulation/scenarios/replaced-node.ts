import * as assert from 'uvu/assert';
import { BusyQueue, copyingBytesPerSecond, scaledMegabyte } from '../busy-queue.ts';
import type { Profile } from '../profile.ts';
import { Simulation } from '../simulation.ts';
import { calmCluster } from './calm-cluster.ts';

/** The sizes on real nodes, in MB. The simulation has a hundredth of them. */
export interface Load {
  readonly backlog: number;
  readonly perSecond: number;
  readonly history: number;
}

const partition = 1;

/** A cluster with one busy partition, in which a node is replaced by one with a slow link. */
export class ReplacedNode {
  readonly simulation: Simulation;
  readonly queue: BusyQueue;
  /** The whole snapshots of the partition that were installed. */
  snapshots = 0;

  constructor({ history }: Load) {
    const calm = calmCluster({ nodes: 5, latecomers: 2, copies: 3, minInSync: 2, partitions: 1 });
    const change = (drawn: Profile): Profile => {
      const profile = calm(drawn);
      return {
        ...profile,
        controller: { ...profile.controller!, drainReplicasAfterMs: 0 },
        historyBytes: history * scaledMegabyte,
        historyMs: 3_600_000,
      };
    };
    const onTraceLine = (line: string) => {
      this.snapshots += Number(line.endsWith(`has partition ${partition} by snapshot`));
    };

    this.simulation = new Simulation(1, { cluster: true, change, onTraceLine });
    this.queue = new BusyQueue(this.simulation, this.node('n1'));
  }

  /** Starts n1 to n3, which n1 leads, and the traffic. */
  static async start(load: Load): Promise<ReplacedNode> {
    const cluster = new ReplacedNode(load);
    const { simulation, queue } = cluster;

    const founders = ['n1', 'n2', 'n3'].map((name) => cluster.node(name));
    for (const node of founders) {
      void node.start();
    }
    await cluster.within(60, 'the cluster serves', () => simulation.isServing(founders));

    await simulation.wait('the backlog', queue.create(load.backlog));
    void queue.keepSending(load.perSecond);
    await cluster.within(30, 'the log is pruned', () => cluster.runner.log.floor > 0);
    return cluster;
  }

  node(name: string) {
    return this.simulation.nodes.get(name)!;
  }

  get record() {
    return this.simulation.coordinator.now.records.get(partition)!.record;
  }

  /** The partition on its leader. */
  get runner() {
    return this.node(this.record.leader!).runtime!.runner(partition)!;
  }

  /** The history that the leader keeps, in MB on real nodes. */
  get history(): number {
    const { span, floor } = this.runner.log;
    return span.bytesFrom(floor) / scaledMegabyte;
  }

  isMember(name: string): boolean {
    return this.record.inSync.some(({ node }) => node === name);
  }

  /** Starts new nodes and drains old ones. Resolves when the move has begun. */
  async replace(leaving = ['n3'], coming = ['n4']): Promise<void> {
    const { simulation } = this;
    for (const name of coming) {
      simulation.peers.speeds.limit(name, copyingBytesPerSecond);
      void this.node(name).start();
    }
    for (const name of leaving) {
      simulation.coordinator.drain(name, true);
    }

    const isMoving = () => coming.every((name) => simulation.isReplica(name, partition));
    await this.within(30, 'the move begins', isMoving);
  }

  async moveLeader(name: string): Promise<void> {
    const { actor } = this.simulation.world;
    const moved = this.node('n1').call((router) => router.moveLeader(actor, partition, name));
    await this.simulation.wait('the new leader', moved);
  }

  async within(seconds: number, what: string, isSo: () => boolean): Promise<void> {
    await this.simulation.pass(what, isSo, seconds * 1_000);
    assert.equal(this.simulation.ledger.anomalies, []);
  }

  pass(seconds: number): Promise<void> {
    const { time } = this.simulation;
    const until = time.now + seconds * 1_000;
    return this.within(2 * seconds, 'time itself', () => time.now >= until);
  }
}
