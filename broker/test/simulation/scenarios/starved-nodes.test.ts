import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sumOf } from '../../../../proto/shared/sum.ts';
import { Simulation } from '../simulation.ts';
import { calmCluster } from './calm-cluster.ts';
import { ScenarioClient } from './scenario-client.ts';

/** Three simulated nodes that measure their CPU. */
class SmallCluster {
  readonly simulation: Simulation;
  /** Node → the length of its next stall, if it differs from the usual one. */
  readonly #stallMs = new Map<string, number>();

  constructor() {
    const change = calmCluster({ nodes: 3, latecomers: 0, copies: 3, minInSync: 2, partitions: 3 });
    this.simulation = new Simulation(1, { cluster: true, change });
  }

  /** Starts a cluster in which the named nodes run for 10 ms of each 100. */
  static async start(...throttled: string[]): Promise<SmallCluster> {
    const cluster = new SmallCluster();
    const { simulation } = cluster;
    const nodes = [...simulation.nodes.values()];
    for (const node of nodes) {
      node.cpuMs = () => simulation.time.now / 10;
      void node.start();
    }
    await cluster.within(60, 'the cluster serves', () => simulation.isServing(nodes));

    const created = nodes[0]!.call((router) =>
      router.createQueue(simulation.world.actor, 'orders', {}),
    );
    await simulation.wait('the queue', created);

    for (const name of throttled) {
      void cluster.throttle(name);
    }
    await cluster.pass(4);
    return cluster;
  }

  node(name: string) {
    return this.simulation.nodes.get(name)!;
  }

  get records() {
    return [...this.simulation.coordinator.now.records.values()];
  }

  /** The number of changes to leaders and in-sync sets so far. */
  get changes(): number {
    return sumOf(this.records, ({ version }) => version);
  }

  leads(name: string): boolean {
    return this.records.some(({ record }) => record.leader === name);
  }

  /** Makes the next stall of a throttled node longer. */
  stall(name: string, ms: number): void {
    this.#stallMs.set(name, ms);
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

  async keepSending(): Promise<void> {
    const { simulation } = this;
    const client = new ScenarioClient('carol', {
      simulation,
      composed: new Map(),
      trace: () => {},
    });
    for (;;) {
      await simulation.time.wait(200);
      await client.send(1, 'orders', this.node('n1'));
    }
  }

  async throttle(name: string): Promise<void> {
    const { time } = this.simulation;
    for (;;) {
      const ms = this.#stallMs.get(name) ?? 90;
      this.#stallMs.delete(name);
      await this.node(name).stall(time.wait(ms));
      await time.wait(10);
    }
  }
}

const all = ['n1', 'n2', 'n3'];

test('starved nodes that stall for 5 s in turn keep their leaders and in-sync sets', async () => {
  const cluster = await SmallCluster.start(...all);
  const before = cluster.changes;
  void cluster.keepSending();

  for (const name of all) {
    cluster.stall(name, 5_000);
    await cluster.pass(7);
  }
  assert.is(cluster.changes, before);
});

test('a starved node whose writes wait for the CPU does not count as a slow store', async () => {
  const cluster = await SmallCluster.start('n2');
  const before = cluster.changes;
  void cluster.keepSending();

  cluster.node('n2').disk.slowMs = 200;
  await cluster.pass(10);
  assert.is(cluster.changes, before);
});

test('starved nodes replace a leader that stays silent', async () => {
  const cluster = await SmallCluster.start(...all);
  assert.ok(cluster.leads('n2'));

  cluster.stall('n2', 60_000);
  await cluster.within(12, 'others lead', () => !cluster.leads('n2'));
});

test('healthy nodes replace a silent leader as soon as ever, also a starved one', async () => {
  const cluster = await SmallCluster.start('n2');
  assert.ok(cluster.leads('n2'));

  cluster.stall('n2', 60_000);
  await cluster.within(3, 'others lead', () => !cluster.leads('n2'));
});

test('a node at rest sends the controller about one report per second', async () => {
  const cluster = await SmallCluster.start();
  let reports = 0;
  for (const name of all) {
    cluster.node(name).runtime!.membership.reported = () => void reports++;
  }

  await cluster.pass(10);
  assert.ok(reports >= 3 * 8 && reports <= 3 * 12, `${reports} reports`);
});

/** Counts the ticks of a node in the next seconds. */
async function ticksOf(cluster: SmallCluster, name: string, seconds: number): Promise<number> {
  let ticks = 0;
  cluster.node(name).runtime!.addHooks({ tickQuotas: () => void ticks++ });
  await cluster.pass(seconds);
  return ticks;
}

test('a calm node ticks with its heartbeats, and fast once it has lost a peer', async () => {
  const cluster = await SmallCluster.start();
  await cluster.pass(12);
  assert.ok((await ticksOf(cluster, 'n1', 9)) <= 31);

  cluster.node('n2').crash();
  assert.ok((await ticksOf(cluster, 'n1', 5)) >= 98);
});

test('a calm node notices within 3 s that it has become starved', async () => {
  const cluster = await SmallCluster.start();
  await cluster.pass(12);

  void cluster.throttle('n2');
  const { cpu } = cluster.node('n2').runtime!.membership.speed;
  await cluster.within(3, 'the node is starved', () => cpu.isStarved);
});

test.run();
