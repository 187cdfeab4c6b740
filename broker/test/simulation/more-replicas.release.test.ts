import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { Random } from './random.ts';
import { isSpread } from './scenarios/zone-commands.ts';
import { Simulation } from './simulation.ts';

const [firstSeed = 1, lastSeed = firstSeed] = process.env.SEEDS?.split('-').map(Number) ?? [
  1,
  isFullMatrix ? 30 : 3,
];

/**
 * Gives the nodes zones for their next start, and asks any node for three replicas until one
 * agrees.
 */
async function operate(simulation: Simulation, random: Random): Promise<void> {
  const { time, nodes, world, profile } = simulation;
  const all = [...nodes.values()];
  await time.wait(random.between(0, profile.durationMs));
  for (const [index, node] of all.entries()) {
    node.zone = 'abc'[index % 3];
  }
  for (let isDone = false; !isDone; await time.wait(200)) {
    const raised = random
      .pick(all)
      .call((router) => router.updateSettings(world.actor, { copies: 3 }));
    isDone = await raised.then(
      () => true,
      () => false,
    );
  }
}

test('under faults, a cluster that gets zones and more replicas loses nothing, and ends with three replicas apart', async () => {
  for (let seed = firstSeed; seed <= lastSeed; seed++) {
    const random = new Random(seed);
    const shape = {
      nodes: random.between(3, 5),
      latecomers: 0,
      copies: random.between(1, 2),
      minInSync: 1,
    };
    const simulation = new Simulation(seed, {
      cluster: true,
      change: (drawn) => ({ ...drawn, ...shape }),
    });
    void operate(simulation, random);
    const repeat = `repeat with: SEEDS=${seed} npm test -- more-replicas.release`;
    assert.equal((await simulation.run()).anomalies, [], repeat);
    const { coordinator, nodes, ledger } = simulation;
    // A node that no fault has restarted still lacks its zone.
    for (const node of nodes.values()) {
      if (coordinator.now.zones.get(node.name) === undefined) {
        node.crash(true);
      }
    }
    const isRaised = () =>
      [...coordinator.now.records.values()].every(({ record }) => record.minInSync === 2);
    await simulation.pass(
      'three replicas',
      () => simulation.isServing() && isSpread(simulation, 3) && isRaised(),
    );
    assert.equal(ledger.anomalies, [], repeat);
  }
});

test.run();
