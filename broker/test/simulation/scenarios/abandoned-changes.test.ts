import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ProposalOutcome } from '../../../core/cluster/replica/replica-inputs-and-effects.ts';
import { Simulation } from '../simulation.ts';
import { calmCluster } from './calm-cluster.ts';
import { ScenarioClient } from './scenario-client.ts';

const partition = 1;

/** A calm cluster of three, in which n1 leads a queue with one leased message. */
class ChangingCluster {
  readonly simulation = new Simulation(1, {
    cluster: true,
    change: calmCluster({ nodes: 3, latecomers: 0, copies: 3, minInSync: 2, partitions: 1 }),
  });
  /** The responses that the client got. */
  readonly responses: string[] = [];
  readonly client = new ScenarioClient('carol', {
    simulation: this.simulation,
    composed: new Map(),
    trace: (line) => this.responses.push(line.split(': ')[1]!),
  });

  static async start(): Promise<ChangingCluster> {
    const cluster = new ChangingCluster();
    const { simulation, client } = cluster;
    for (const node of simulation.nodes.values()) {
      void node.start();
    }
    await simulation.pass('the cluster serves', () => simulation.isServing());

    const n1 = cluster.node('n1');
    const created = n1.call((router) => router.createQueue(simulation.world.actor, 'orders', {}));
    await simulation.wait('the queue', created);
    await simulation.wait('the leader', cluster.move('n1', 'n1'));
    await simulation.pass('the cluster serves', () => simulation.isServing());
    await simulation.wait('the send', client.send(2, 'orders', n1));
    await simulation.wait('the receive', client.receive(1, 'orders', n1));
    return cluster;
  }

  node(name: string) {
    return this.simulation.nodes.get(name)!;
  }

  /** Asks the node `through` for a new leader. Resolves with `done` or the code of the refusal. */
  move(leader: string, through: string): Promise<string> {
    const { actor } = this.simulation.world;
    const moved = this.node(through).call((router) => router.moveLeader(actor, partition, leader));
    return moved.then(
      () => 'done',
      (error) => error.code,
    );
  }

  /** Gives a node's next proposals this outcome. With `takesEffect`, they are still stored. */
  respondToProposals(name: string, outcome: ProposalOutcome, takesEffect = false): void {
    const { coordinator } = this.node(name).runtime!.membership;
    const propose = coordinator.propose.bind(coordinator);
    coordinator.propose = (of, proposal, respond, epoch) =>
      takesEffect ? propose(of, proposal, () => respond(outcome), epoch) : respond(outcome);
  }

  /** Whether n1 has paused its deliveries for a change that this node proposes. */
  isPausedFor(name: string): boolean {
    return this.node('n1').runtime!.runner(partition)!.machine!.changesOf(name).length > 0;
  }

  /** Checks that the second message arrives within this time, and that the first stays leased. */
  async deliversWithin(ms: number): Promise<void> {
    const { simulation, client, responses } = this;
    const begunAt = simulation.time.now;
    do {
      await simulation.wait('the receive', client.receive(9, 'orders', this.node('n1')));
    } while (/nothing|unavailable/.test(responses.at(-1)!) && simulation.time.now < begunAt + ms);

    assert.match(responses.at(-1)!, /^2\b/);
    assert.ok(simulation.time.now - begunAt <= ms, `${simulation.time.now - begunAt} ms`);
    assert.equal(simulation.ledger.anomalies, []);
  }
}

test('deliveries continue at once if the chosen leader leaves the in-sync set during the change', async () => {
  const cluster = await ChangingCluster.start();
  const { simulation, client } = cluster;
  cluster.node('n2').pause();
  void client.send(1, 'orders', cluster.node('n1'));
  await simulation.wait('a second', simulation.time.wait(1_000));
  assert.is(await simulation.wait('the move', cluster.move('n2', 'n3')), 'not_in_sync');
  await cluster.deliversWithin(500);
});

for (const [outcome, code] of [
  ['refused', 'partition_unavailable'],
  ['unknown', 'outcome_unknown'],
] as const) {
  test(`deliveries continue at once if the outcome of an operator's change is ${outcome}`, async () => {
    const cluster = await ChangingCluster.start();
    cluster.respondToProposals('n3', outcome);
    assert.is(await cluster.simulation.wait('the move', cluster.move('n2', 'n3')), code);
    await cluster.deliversWithin(500);
  });
}

test('a change that succeeds keeps the leases, although its response is lost', async () => {
  const cluster = await ChangingCluster.start();
  cluster.respondToProposals('n3', 'unknown', true);
  assert.is(await cluster.simulation.wait('the move', cluster.move('n2', 'n3')), 'outcome_unknown');
  await cluster.deliversWithin(1_000);
});

test('deliveries continue at once if a drain is cancelled after its change was refused', async () => {
  const cluster = await ChangingCluster.start();
  const { simulation } = cluster;
  const controller = cluster.node('n1').runtime!.membership.clusterState!.seat!.node;
  cluster.respondToProposals(controller, 'refused');
  simulation.coordinator.drain('n1', true);
  await simulation.pass('the pause', () => cluster.isPausedFor(controller));
  simulation.coordinator.drain('n1', false);
  await cluster.deliversWithin(1_000);
});

test('deliveries continue as soon as the node that proposes a change is missed', async () => {
  const cluster = await ChangingCluster.start();
  void cluster.move('n2', 'n3');
  await cluster.simulation.pass('the pause', () => cluster.isPausedFor('n3'));
  cluster.node('n3').crash(false);
  await cluster.deliversWithin(4_000);
});

test.run();
