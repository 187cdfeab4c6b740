import * as assert from 'uvu/assert';
import type { ControllerSettings } from '../../../core/cluster/controller/controller-view.ts';
import { applyRecoveryPlan, prepareRecovery } from '../../../runtime/recovery/recover-cluster.ts';
import { ModelCoordinatorClient } from '../../replication/model-coordinator-client.ts';
import type { Profile } from '../profile.ts';
import { homePath, type SimulatedNode } from '../simulated-node.ts';
import { Simulation } from '../simulation.ts';
import { type CalmShape, calmCluster } from './calm-cluster.ts';
import { ScenarioClient } from './scenario-client.ts';

export const keepMs = 5_000;

export type Changes = Partial<CalmShape & Pick<Profile, 'historyBytes' | 'historyMs'>> & {
  readonly controller?: Partial<ControllerSettings>;
};

/** A simulated cluster whose only data partition, with five messages, moves between its nodes. */
export class MovedPartition {
  readonly simulation: Simulation;
  readonly trace: string[] = [];
  readonly client: ScenarioClient;

  constructor(nodes: number, settings: Partial<SimulatedNode> = {}, changes: Changes = {}) {
    const { controller, ...ofShape } = changes;
    const shape = {
      nodes,
      latecomers: nodes - 3,
      copies: 3,
      minInSync: 2,
      partitions: 1,
      ...ofShape,
    };
    const onTraceLine = (line: string) => void this.trace.push(line);
    const change = (drawn: Profile): Profile => {
      const calm = calmCluster(shape)(drawn);
      return {
        ...calm,
        ...ofShape,
        controller: { ...calm.controller!, drainReplicasAfterMs: 0, ...controller },
      };
    };
    const simulation = new Simulation(1, { cluster: true, change, onTraceLine });
    this.simulation = simulation;
    this.client = new ScenarioClient('carol', {
      simulation,
      composed: new Map(),
      trace: onTraceLine,
    });

    for (const node of simulation.nodes.values()) {
      Object.assign(node, { keepMovedReplicasMs: keepMs, ...settings });
    }
  }

  get record() {
    return this.simulation.coordinator.now.records.get(1)!.record;
  }

  node(name: string): SimulatedNode {
    return this.simulation.nodes.get(name)!;
  }

  /** Whether the node's disk has entries of the partition. */
  holds(name: string): boolean {
    return this.node(name).disk.log(1).length > 0;
  }

  /** Founds the cluster with n1 to n3, and sends the messages. The other nodes join as drained. */
  async start(): Promise<void> {
    const { simulation } = this;
    const all = [...simulation.nodes.values()];
    const founders = all.slice(0, 3);
    for (const node of founders) {
      node.start();
    }
    await this.until(() => simulation.isServing(founders));

    const { actor } = simulation.world;
    await this.wait(this.node('n2').call((router) => router.createQueue(actor, 'orders', {})));
    await this.send();

    for (const node of all.slice(3)) {
      simulation.coordinator.drain(node.name, true);
      node.start();
    }
    await this.until(() => simulation.isServing());
  }

  send(): Promise<unknown> {
    return this.wait(this.client.send(5, 'orders', this.node('n2')));
  }

  /** Drains all nodes but these. */
  beginMove(...names: string[]): void {
    for (const name of this.simulation.nodes.keys()) {
      this.simulation.coordinator.drain(name, !names.includes(name));
    }
  }

  async moveTo(...names: string[]): Promise<void> {
    this.beginMove(...names);
    const isThere = () => String(this.record.replicas.toSorted()) === String(names);
    await this.until(() => isThere() && this.simulation.isServing([]));
  }

  /**
   * Runs `around` in place of n1's next request for the leader's confirmation. Returns a function
   * that says whether it has ended.
   */
  interceptConfirmation(around: (ask: () => Promise<unknown>) => Promise<unknown>): () => boolean {
    const { calls } = this.node('n1').runtime!.membership;
    const askWithin = calls.askWithin.bind(calls);
    let hasEnded = false;
    calls.askWithin = async (timeoutMs, node, call) => {
      const ask = () => askWithin(timeoutMs, node, call);
      if (call.type !== 'releaseReplica') {
        return ask();
      }
      calls.askWithin = askWithin;
      const response = await around(ask);
      hasEnded = true;
      return response as number | undefined;
    };
    return () => hasEnded;
  }

  /** Opens an operator's session with the coordinator. */
  operator(): ModelCoordinatorClient {
    const session = new ModelCoordinatorClient('operator', this.simulation.coordinator);
    session.open(() => {});
    return session;
  }

  /** Runs `cluster recover`, accepts any loss, and returns the plan for the partition. */
  async recover() {
    const { profile, time } = this.simulation;
    const session = this.operator();
    const planning = prepareRecovery({
      ...profile,
      nodes: [],
      partitions: [],
      waitMs: 2_000,
      say: () => {},
      id: 'recovery',
      coordinatorUrl: homePath,
      calls: session.recovery,
      after: (ms, callback) => time.plan(ms, callback),
      inspectAt: async () => undefined,
    });
    const plan = (await this.wait(planning))!;

    await this.wait(applyRecoveryPlan(plan, session.recovery));
    session.close();
    return plan.partitions.find(({ partition }) => partition === 1)!;
  }

  pass(ms: number): Promise<unknown> {
    const { time } = this.simulation;
    const end = time.now + ms;
    time.plan(ms, () => {});
    return this.until(() => time.now >= end, ms + 1_000);
  }

  async until(isDone: () => boolean, atMostMs?: number): Promise<void> {
    await this.simulation.pass(String(isDone), isDone, atMostMs);
    assert.equal(this.simulation.ledger.anomalies, []);
  }

  async wait<T>(work: Promise<T>): Promise<T> {
    await this.simulation.wait('a response', work);
    assert.equal(this.simulation.ledger.anomalies, []);
    return work;
  }

  /** Checks the whole cluster, and receives every confirmed message. */
  async audit(): Promise<void> {
    await this.simulation.audit();
    assert.equal(this.simulation.ledger.anomalies, []);
  }
}
