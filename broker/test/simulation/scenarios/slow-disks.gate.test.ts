import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { partitionOfQueue } from '../../../../proto/log/partition-hash.ts';
import { Simulation } from '../simulation.ts';
import { type CalmShape, calmCluster } from './calm-cluster.ts';
import { ScenarioClient } from './scenario-client.ts';

/** A simulated cluster in which one client sends to a queue all the time, through n1. */
class SlowCluster {
  readonly simulation: Simulation;
  /** The time that the last send took. */
  sendMs = 0;
  /** Under heavy load the client waits for no response, so the leader always has new entries. */
  load: 'none' | 'light' | 'heavy' = 'light';

  constructor(shape: Partial<CalmShape>) {
    const change = calmCluster({
      nodes: 3,
      latecomers: 0,
      copies: 3,
      minInSync: 2,
      partitions: 3,
      ...shape,
    });
    this.simulation = new Simulation(1, { cluster: true, change });
    this.simulation.hasOnlySlowDisks = true;
  }

  static async start(shape: Partial<CalmShape> = {}): Promise<SlowCluster> {
    const cluster = new SlowCluster(shape);
    const { simulation } = cluster;
    const { nodes, latecomers } = simulation.profile;
    const founders = [...simulation.nodes.values()].slice(0, nodes - latecomers);
    for (const node of founders) {
      void node.start();
    }
    await cluster.within(60, 'the cluster serves', () => simulation.isServing(founders));
    const created = cluster
      .node('n1')
      .call((router) => router.createQueue(simulation.world.actor, 'orders', {}));
    await simulation.wait('the queue', created);
    void cluster.#keepSending();
    await cluster.pass(1);
    return cluster;
  }

  node(name: string) {
    return this.simulation.nodes.get(name)!;
  }

  slow(names: string, ms: number): void {
    for (const name of names.split(' ')) {
      this.node(name).disk.slowMs = ms;
    }
  }

  get records() {
    return [...this.simulation.coordinator.now.records.values()].map(({ record }) => record);
  }

  /** The record of the queue's partition. */
  get busyRecord() {
    return this.simulation.coordinator.now.records.get(partitionOfQueue('orders', 3))!.record;
  }

  /** A replica of that partition, other than n1. */
  get busyReplica(): string {
    return this.busyRecord.replicas.find((node) => node !== 'n1')!;
  }

  get controller(): string {
    return this.node('n1').runtime!.membership.clusterState!.seat!.node;
  }

  /** The number of changes to all records so far. */
  get changes(): number {
    return [...this.simulation.coordinator.now.records.values()].reduce(
      (sum, { version }) => sum + version,
      0,
    );
  }

  /** The number of in-sync sets that have this node. */
  setsOf(name: string): number {
    return this.records.filter(({ inSync }) => inSync.some(({ node }) => node === name)).length;
  }

  isOut(name: string): boolean {
    return this.setsOf(name) === 0 && this.controller !== name;
  }

  async within(seconds: number, what: string, isSo: () => boolean): Promise<void> {
    await this.simulation.pass(what, isSo, seconds * 1_000);
    assert.equal(this.simulation.ledger.anomalies, []);
  }

  /** Lets time pass, and fails as soon as `isSo` is false. */
  async pass(seconds: number, isSo: () => boolean = () => true): Promise<void> {
    const { time } = this.simulation;
    const until = time.now + seconds * 1_000;
    await this.within(2 * seconds, 'time itself', () => time.now >= until || !isSo());
    assert.ok(isSo(), `${isSo} became false ${Math.round(until - time.now)} ms too early`);
  }

  async #keepSending(): Promise<void> {
    const { simulation } = this;
    const client = new ScenarioClient('carol', {
      simulation,
      composed: new Map(),
      trace: () => {},
    });
    const send = async () => {
      const begunAt = simulation.time.now;
      await client.send(1, 'orders', this.node('n1'));
      this.sendMs = simulation.time.now - begunAt;
    };
    for (;;) {
      await simulation.time.wait(this.load === 'heavy' ? 70 : 200);
      if (this.load === 'heavy') {
        void send();
      } else if (this.load === 'light') {
        await send();
      }
    }
  }
}

for (const slowMs of [100, 800, 60_000]) {
  test(`a node whose syncs take ${slowMs} ms leaves the in-sync sets and all its roles within 10 s`, async () => {
    const cluster = await SlowCluster.start();
    const usualMs = cluster.sendMs;
    const slow = cluster.controller;
    assert.ok(cluster.records.some(({ leader }) => leader === slow));
    cluster.slow(slow, slowMs);
    await cluster.within(10, 'it is out', () => cluster.isOut(slow));
    await cluster.pass(2);
    const { changes } = cluster;
    await cluster.pass(10, () => cluster.changes === changes && cluster.sendMs < usualMs + 20);
  });
}

test('a slow replica keeps copying, and returns 20 s after its disk has healed, and 40 s after a relapse', async () => {
  const cluster = await SlowCluster.start();
  for (const waitSeconds of [20, 40]) {
    cluster.slow('n3', 250);
    await cluster.within(10, 'it is out', () => cluster.isOut('n3'));
    const stored = () =>
      [1, 2, 3].reduce((sum, partition) => sum + cluster.node('n3').disk.log(partition).length, 0);
    const before = stored();
    await cluster.within(5, 'it copies', () => stored() > before + 10);
    cluster.slow('n3', 0);
    await cluster.pass(waitSeconds - 1, () => cluster.isOut('n3'));
    await cluster.within(5, 'it is back', () => cluster.setsOf('n3') === 4);
  }
});

test('a slow node returns to an idle cluster too, but not while its disk is slow', async () => {
  const cluster = await SlowCluster.start();
  cluster.slow('n3', 250);
  await cluster.within(10, 'it is out', () => cluster.isOut('n3'));
  cluster.load = 'none';
  await cluster.pass(25, () => cluster.isOut('n3'));
  cluster.slow('n3', 0);
  await cluster.within(25, 'it is back', () => cluster.setsOf('n3') === 4);
});

test('a disk that is slow for 2 s of every 6 is found, and stays out', async () => {
  const cluster = await SlowCluster.start();
  for (let burst = 1; burst <= 9; burst++) {
    cluster.slow('n3', 400);
    await cluster.pass(2, () => burst <= 4 || cluster.isOut('n3'));
    cluster.slow('n3', 0);
    await cluster.pass(4, () => burst <= 4 || cluster.isOut('n3'));
  }
});

test('a disk that hangs for 5 s of every 8 does not make a follower come and go', async () => {
  const cluster = await SlowCluster.start();
  const { replicas, leader } = cluster.busyRecord;
  const slow = replicas.find((node) => node !== leader && node !== 'n1')!;
  for (let burst = 0; burst < 5; burst++) {
    cluster.slow(slow, 5_000);
    await cluster.pass(3);
    cluster.slow(slow, 0);
    await cluster.pass(5);
  }
  assert.ok(cluster.isOut(slow));
});

test('a disk that stalls for 2.2 s in every 13 is named, and its node stays in sync', async () => {
  const cluster = await SlowCluster.start();
  const { health } = cluster.node('n3').runtime!;
  health.watch();
  for (let burst = 0; burst < 6; burst++) {
    cluster.slow('n3', 2_200);
    await cluster.pass(1);
    cluster.slow('n3', 0);
    await cluster.pass(12);
  }
  assert.equal(
    health.problems.map(({ kind, node, outages }) => [kind, node, outages]),
    [['store_slow', 'n3', 5]],
  );
  assert.is(cluster.setsOf('n3'), 4);
});

test('one stall of 2 s changes nothing', async () => {
  const cluster = await SlowCluster.start();
  const { changes } = cluster;
  cluster.slow('n3', 2_000);
  await cluster.pass(0.5);
  cluster.slow('n3', 0);
  await cluster.pass(8, () => cluster.changes === changes);
});

for (const [slow, slowMs, nodes] of [
  ['n1 n2 n3', 800, 3],
  ['n2 n3', 250, 3],
  ['n1 n2 n3 n4 n5', 250, 5],
] as const) {
  test(`nobody leaves if the syncs of ${slow} take ${slowMs} ms, among ${nodes} nodes`, async () => {
    const cluster = await SlowCluster.start({ nodes });
    const { changes } = cluster;
    cluster.load = 'heavy';
    cluster.slow(slow, slowMs);
    await cluster.pass(15, () => cluster.changes === changes);
  });
}

for (const shape of [
  { nodes: 2, copies: 2, minInSync: 1 },
  { nodes: 3, copies: 2, minInSync: 1 },
  { nodes: 3, copies: 3, minInSync: 3 },
]) {
  test(`with ${JSON.stringify(shape)}, a slow node only gives up leading`, async () => {
    const cluster = await SlowCluster.start(shape);
    const slow = cluster.busyReplica;
    cluster.slow(slow, 250);
    await cluster.pass(12, () =>
      cluster.records.every(({ inSync }) => inSync.length === shape.copies),
    );
    assert.ok(cluster.records.every(({ leader }) => leader !== slow));
  });
}

for (const minInSync of [1, 2]) {
  test(`under load and with minInSync ${minInSync}, a slow replica stands in for a member that dies`, async () => {
    const cluster = await SlowCluster.start({ minInSync });
    cluster.slow('n3', 250);
    await cluster.within(10, 'it is out', () => cluster.isOut('n3'));
    cluster.load = 'heavy';
    await cluster.pass(5);
    cluster.node('n2').crash(true);
    await cluster.within(
      10,
      'it stands in',
      () => cluster.setsOf('n3') === 4 && cluster.setsOf('n2') === 0,
    );
    await cluster.within(5, 'a send waits for it', () => cluster.sendMs > 250);
    void cluster.node('n2').start();
    await cluster.within(
      15,
      'it is out again',
      () => cluster.isOut('n3') && cluster.setsOf('n2') === 4,
    );
  });
}

for (const minInSync of [1, 2]) {
  test(`with minInSync ${minInSync}, commits wait for the slow node that is fast again`, async () => {
    const cluster = await SlowCluster.start({ minInSync });
    const usualMs = cluster.sendMs;
    cluster.slow('n3', 400);
    await cluster.within(10, 'n3 is out', () => cluster.isOut('n3'));
    cluster.slow('n3', 0);
    cluster.slow('n2', 400);

    await cluster.pass(10, () => cluster.records.every(({ inSync }) => inSync.length >= 2));
    assert.equal([cluster.setsOf('n2'), cluster.setsOf('n3')], [0, 4]);
    const { changes } = cluster;
    await cluster.pass(5, () => cluster.changes === changes && cluster.sendMs < usualMs + 20);
  });
}

test('if all nodes count as slow, the one that is slow now neither leads nor delays commits', async () => {
  const cluster = await SlowCluster.start();
  const usualMs = cluster.sendMs;
  for (const name of ['n3', 'n2', 'n1']) {
    cluster.slow('n1 n2 n3', 0);
    cluster.slow(name, 400);
    await cluster.within(9, `${name} is out`, () => cluster.setsOf(name) === 0);
  }
  assert.is(cluster.node('n1').runtime!.membership.speed.slowNodes.size, 3);
  await cluster.within(3, 'sends are fast', () => cluster.sendMs < usualMs + 20);
});

test('under load, a move whose target has a slow node ends, and the node then leaves again', async () => {
  const cluster = await SlowCluster.start({ nodes: 4 });
  const slow = cluster.busyReplica;
  const gone = cluster.busyRecord.replicas.find((node) => node !== 'n1' && node !== slow)!;
  cluster.slow(slow, 400);
  await cluster.within(10, 'it is out', () => cluster.isOut(slow));
  cluster.simulation.coordinator.drain(gone, true);
  await cluster.pass(55);
  cluster.load = 'heavy';
  const hasMoved = () =>
    cluster.records.every(({ replicas, target }) => !target && !replicas.includes(gone));
  await cluster.within(30, 'the moves end', hasMoved);
  await cluster.within(2, 'it is out again', () => cluster.isOut(slow));
});

test.run();
