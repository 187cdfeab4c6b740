// Today's controller takes over from older ones (docs/internals/replication.md, rules 54 and 67).
import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Controller } from '../../core/cluster/controller/controller.ts';
import {
  assertSpreadAsFounded,
  grownCluster,
  startNodes,
} from '../../core/cluster/controller/test/cluster-growth.ts';
import { type ClusterModel, minute } from '../../core/cluster/controller/test/cluster-model.ts';
import { importReleased, previousRelease } from './releases.ts';

const { Controller: OldController } = await importReleased<{ Controller: typeof Controller }>(
  'broker/core/cluster/controller/controller.js',
);

const growths = fc.record({
  sizes: fc.subarray([1, 2, 3, 4, 5, 6, 9], { minLength: 1, maxLength: 3 }),
  zones: fc.constantFrom(0, 2, 3),
  partitions: fc.constantFrom(7, 32),
});

function assertAtRest(world: ClusterModel, Type: typeof Controller): void {
  world.newController(Type);
  assert.equal([...world.reasons(), ...world.reasons(20 * minute)], []);
}

/** Three nodes with the records that 0.6.0 wrote. Each node leads neighbouring partitions. */
function foundedByOldRelease(): ClusterModel {
  const world = grownCluster({ sizes: [3] });
  for (const [partition, { version, record }] of world.records) {
    const leader = partition >= 22 ? 'n1' : `n${2 + (partition % 2)}`;
    const replicas = [leader, ...['n1', 'n2', 'n3'].filter((node) => node !== leader)];
    const leaderIncarnation = world.nodes.get(leader)!.incarnation;
    world.records.set(partition, {
      version,
      record: { ...record, leader, leaderIncarnation, replicas },
    });
  }
  return world;
}

function assertUpgradeMovesNothing(world: ClusterModel): void {
  const placement = () => [...world.records.values()].map(({ record }) => record.replicas);
  const before = placement();

  assertAtRest(world, Controller);
  for (const node of world.nodes.keys()) {
    world.live(node, { incarnation: `${node}-2` });
    world.settle(10_000);
  }
  assert.equal(placement(), before);
}

test(`a rolling upgrade from ${previousRelease.version} changes no replica and no preferred leader`, async () => {
  const property = fc.property(growths, (growth) =>
    assertUpgradeMovesNothing(grownCluster(growth, OldController)),
  );
  await fc.assert(property, { numRuns: 10 });
});

test('a rolling upgrade keeps the placement of a cluster that 0.6.0 founded', () => {
  assertUpgradeMovesNothing(foundedByOldRelease());
});

test('old and new controllers that take turns during a growth come to rest', async () => {
  const property = fc.property(growths, fc.integer({ min: 1, max: 4 }), (growth, rounds) => {
    const world = grownCluster(growth, OldController);
    startNodes(world, world.nodes.size + 2, growth.zones);

    for (let term = 0; term < 60 / rounds; term++) {
      world.newController(term % 2 === 0 ? Controller : OldController);
      for (let round = 0; round < rounds; round++) {
        world.catchUp();
        world.round(10_000);
      }
    }
    world.settle();

    assertAtRest(world, OldController);
    assertAtRest(world, Controller);
  });
  await fc.assert(property, { numRuns: 8 });
});

test('a cluster that 0.6.0 founded spreads each topic when it grows', () => {
  for (const size of [4, 5, 6, 9]) {
    const world = foundedByOldRelease();
    world.newController();
    startNodes(world, size);
    world.settle();
    assertSpreadAsFounded(world, grownCluster({ sizes: [size] }));
  }
});

test.run();
