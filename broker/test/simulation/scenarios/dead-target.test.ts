// A new node dies while replicas move to it (docs/internals/replication.md, rule 53).
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Simulation } from '../simulation.ts';
import { calmCluster } from './calm-cluster.ts';
import { ScenarioClient } from './scenario-client.ts';

/** A simulated cluster of n1 to n3, with messages. Four moves wait for the dead node n4. */
async function clusterWithDeadTarget() {
  const change = calmCluster({ nodes: 5, latecomers: 2, copies: 3, minInSync: 2, partitions: 7 });
  const simulation = new Simulation(1, { cluster: true, change });
  const { actor } = simulation.world;
  const node = (name: string) => simulation.nodes.get(name)!;
  const records = () => [...simulation.coordinator.now.records.values()].map((one) => one.record);
  const heldBy = (name: string) => records().filter(({ replicas }) => replicas.includes(name));

  const kill = async (name: string) => {
    node(name).crash(true);
    const until = simulation.time.now + 5_000;
    await simulation.pass('its session ends', () => simulation.time.now >= until);
  };
  const drain = (name: string) =>
    simulation.wait(
      'the drain',
      node('n1').call((router) => router.setDraining(actor, name, true)),
    );

  /** Waits until only these nodes have replicas, all in sync, and then checks the messages. */
  const endsOn = async (names: readonly string[], withinMs: number) => {
    const others = [...simulation.nodes.keys()].filter((name) => !names.includes(name));
    const isDone = () =>
      others.every((name) => heldBy(name).length === 0) &&
      records().every(({ inSync, target }) => inSync.length === 3 && target === undefined);
    await simulation.pass(`all replicas are on ${names}`, isDone, withinMs);

    for (const name of others) {
      simulation.nodes.delete(name);
    }
    await simulation.audit();
    assert.equal(simulation.ledger.anomalies, []);
  };

  const founders = ['n1', 'n2', 'n3'].map(node);
  for (const founder of founders) {
    void founder.start();
  }
  await simulation.pass('the cluster serves', () => simulation.isServing(founders));

  const client = new ScenarioClient('carol', { simulation, composed: new Map(), trace: () => {} });
  await simulation.wait(
    'the queue',
    node('n1').call((router) => router.createQueue(actor, 'orders', {})),
  );
  await simulation.wait('the sends', client.send(20, 'orders', node('n1')));

  void node('n4').start();
  await simulation.pass('the moves begin', () => heldBy('n4').length === 4);
  await kill('n4');
  assert.is(records().filter(({ target }) => target?.includes('n4')).length, 4);
  return { node, kill, drain, endsOn };
}

test('draining a dead node cancels the moves to it within seconds', async () => {
  const { drain, endsOn } = await clusterWithDeadTarget();
  await drain('n4');
  await endsOn(['n1', 'n2', 'n3'], 3_000);
});

test('a lost node is replaced although all moves wait for a dead node that nobody drains', async () => {
  const { node, kill, drain, endsOn } = await clusterWithDeadTarget();
  void node('n5').start();
  await kill('n2');
  await drain('n2');
  await endsOn(['n1', 'n3', 'n5'], 70_000);
});

test.run();
