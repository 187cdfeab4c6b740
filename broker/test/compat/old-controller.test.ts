// Runs old controllers alternately with today's (docs/internals/replication.md, rules 54 and 67).
import { join } from 'node:path';
import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { pausedReplicasFeatureLevel } from '../../../proto/log/feature-level.ts';
import { Controller } from '../../core/cluster/controller/controller.ts';
import {
  assertSpreadAsFounded,
  grownCluster,
  startNodes,
} from '../../core/cluster/controller/test/cluster-growth.ts';
import { type ClusterModel, minute } from '../../core/cluster/controller/test/cluster-model.ts';
import { DiskClusterModel } from '../../core/cluster/controller/test/disk-cluster-model.ts';
import { unpackRelease } from './releases.ts';

const released: { Controller: typeof Controller } = await import(
  join(unpackRelease('3654ef45').dist, 'broker/core/controller/controller.js')
);

class OldController extends released.Controller {
  /** 0.6.0 reads only the drains of live nodes, in `nodesRead`. */
  override drainsRead(): void {}
}

const growths = fc.record({
  sizes: fc.subarray([1, 2, 3, 4, 5, 6, 9], { minLength: 1, maxLength: 3 }),
  zones: fc.constantFrom(0, 2, 3),
  partitions: fc.constantFrom(7, 32),
});

function assertAtRest(world: ClusterModel, Type: typeof Controller): void {
  world.newController(Type);
  assert.equal([...world.reasons(), ...world.reasons(20 * minute)], []);
}

test('a rolling upgrade from 0.6.0 changes no replica and no preferred leader', async () => {
  const property = fc.property(growths, (growth) => {
    const world = grownCluster(growth, OldController);
    const placement = () => [...world.records.values()].map(({ record }) => record.replicas);
    const before = placement();

    assertAtRest(world, Controller);
    for (const node of world.nodes.keys()) {
      world.live(node, { incarnation: `${node}-2` });
      world.settle(10_000);
    }
    assert.equal(placement(), before);
  });
  await fc.assert(property, { numRuns: 10 });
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
    const world = grownCluster({ sizes: [3] }, OldController);
    world.newController();
    startNodes(world, size);
    world.settle();
    assertSpreadAsFounded(world, grownCluster({ sizes: [size] }));
  }
});

test('the controllers of 0.7.0 and today move no replica back and forth while a disk is full', async () => {
  const { dist } = unpackRelease('87ad01de');
  const previous: typeof released = await import(
    join(dist, 'broker/core/controller/controller.js')
  );
  const world = new DiskClusterModel(['n1', 'n2', 'n3']);
  world.featureLevel = pausedReplicasFeatureLevel - 1;
  world.fill('n3');
  world.pass(minute);
  world.live('n4');
  world.rest();

  const placement = () => world.all.map(({ replicas }) => replicas.toSorted());
  const before = placement();
  for (const Type of [previous.Controller, Controller, previous.Controller]) {
    world.newController(Type);
    world.rest();
    assert.equal(placement(), before);
  }
});

test.run();
