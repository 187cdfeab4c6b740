import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Simulation } from '../simulation.ts';
import { calmCluster } from './calm-cluster.ts';

const hour = 3_600_000;

/**
 * A calm cluster of three with one queue, whose ledger fails on a message that expires or comes due
 * early.
 */
class ClockCluster {
  readonly simulation: Simulation;

  constructor(minInSync: number) {
    const change = calmCluster({ nodes: 3, latecomers: 0, copies: 3, minInSync, partitions: 1 });
    this.simulation = new Simulation(1, { cluster: true, change });
  }

  static async start(minInSync = 2): Promise<ClockCluster> {
    const cluster = new ClockCluster(minInSync);
    const { simulation } = cluster;
    for (const node of simulation.nodes.values()) {
      void node.start();
    }
    await simulation.pass('the cluster serves', () => simulation.isServing());
    const created = cluster
      .node('n1')
      .call((router) => router.createQueue(simulation.world.actor, 'orders', {}));
    await simulation.wait('the queue', created);
    return cluster;
  }

  node(name: string) {
    return this.simulation.nodes.get(name)!;
  }

  async pass(seconds: number): Promise<void> {
    const until = this.simulation.time.now + seconds * 1_000;
    await this.simulation.pass('time', () => this.simulation.time.now >= until, seconds * 2_000);
    assert.equal(this.simulation.ledger.anomalies, []);
  }

  /** Sends one message with this time to live, and one with this delay by the node's time. */
  async send(name: string, seconds: number): Promise<void> {
    const node = this.node(name);
    const message = {
      queue: 'orders',
      payload: Buffer.from('x'),
      contentType: 'text/plain',
      headers: [],
      key: '',
    };
    const messages = [
      { ...message, sequence: undefined, dueAt: 0, ttlMs: seconds * 1_000 },
      { ...message, sequence: undefined, dueAt: node.runtime!.now + seconds * 1_000 },
    ];
    const sent = node.call((router) => router.send(this.simulation.world.actor, messages, {}));
    await this.simulation.wait('the send', sent);
  }

  /** The numbers of expired and of delayed messages, at the queue's leader. */
  get counts(): [expired: number, delayed: number] {
    const runners = [...this.simulation.nodes.values()].map(({ runtime }) => runtime?.runner(1));
    const [group] = runners.find((runner) => runner?.isServing)!.log.state.groups.values();
    return [group!.expired, group!.scheduled.count];
  }
}

for (const [where, aheadMs] of [
  ['ahead', hour],
  ['behind', -hour],
] as const) {
  test(`after an outage, a node that starts first with its clock ${where} harms no message and keeps no node out`, async () => {
    const cluster = await ClockCluster.start();
    const { simulation } = cluster;
    await cluster.send('n1', 45);
    for (const node of simulation.nodes.values()) {
      node.crash(true);
    }
    cluster.node('n2').wrongAtStartMs = aheadMs;
    for (const name of ['n2', 'n1']) {
      void cluster.node(name).start();
      await cluster.pass(12);
    }
    const { nodes, byMs } = cluster.node('n1').runtime!.membership.clocks.dispute!;
    // The estimate includes the jitter of the network.
    assert.equal([nodes, Math.round(byMs / 1_000) * 1_000], [['n1', 'n2'], hour]);
    assert.equal(cluster.counts, [0, 1]);
    void cluster.node('n3').start();
    await cluster.pass(10);
    assert.ok(simulation.isServing());
    assert.equal([...cluster.node('n3').runtime!.membership.clocks.wrong], [['n2', aheadMs]]);
    await cluster.send('n2', 10);
    await cluster.pass(8);
    assert.equal(cluster.counts, [0, 2]);
    await cluster.pass(6);
    assert.equal(cluster.counts, [2, 0], 'nothing is late either');
  });
}

test('a node that commits alone lets no date pass for a minute, and then trusts its clock', async () => {
  const cluster = await ClockCluster.start(1);
  await cluster.send('n1', 10);
  for (const node of cluster.simulation.nodes.values()) {
    node.crash(true);
  }
  void cluster.node('n1').start();
  await cluster.pass(55);
  assert.equal(cluster.counts, [0, 1]);
  await cluster.pass(10);
  assert.equal(cluster.counts, [1, 0]);
});

test.run();
