import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  assertSpreadAsFounded,
  grownCluster,
  startNodes,
  topicExcess,
} from './test/cluster-growth.ts';
import { type ClusterModel, replicasMadeBy } from './test/cluster-model.ts';

const replicasOn = ({ records }: ClusterModel, node: string) =>
  [...records.values()].filter(({ record }) => record.replicas.includes(node)).length;

/** Two to four rising sizes of a cluster, which ends with at least three nodes. */
const growths = fc.subarray([1, 3, 4, 5, 6, 7, 8, 9], { minLength: 2, maxLength: 4 });
const partitionCounts = fc.constantFrom(16, 32, 45);

test('in a new cluster, no node has two replicas or leaders of a topic more than its share', () => {
  for (const size of [3, 4, 5, 6, 9]) {
    const world = grownCluster({ sizes: [size] });
    assert.ok(topicExcess(world, 'replicas').worst <= 1, `replicas on ${size} nodes`);
    assert.ok(topicExcess(world, 'leaders').worst <= 1, `leaders on ${size} nodes`);
  }
});

test('growth spreads each topic nearly as well as founding, at once or in steps, with or without zones', async () => {
  const isSpread = (sizes: number[], zones: number, partitions: number) => {
    const founded = grownCluster({ sizes: sizes.slice(-1), zones, partitions });
    assertSpreadAsFounded(grownCluster({ sizes, zones, partitions }), founded);
  };

  for (const size of [4, 5, 6, 9]) {
    isSpread([3, size], 0, 32);
  }
  isSpread([1, 3], 0, 32);
  isSpread([3, 4, 5, 6, 7, 8, 9], 0, 32);
  await fc.assert(fc.property(growths, fc.constantFrom(0, 3), partitionCounts, isSpread), {
    numRuns: 10,
  });
});

test('each topic is still spread after a drain', async () => {
  const isSpread = (size: number, pick: number) => {
    const world = grownCluster({ sizes: [3, size] });
    world.live(`n${1 + (pick % size)}`, { isDraining: true });
    world.settle();
    assertSpreadAsFounded(world, grownCluster({ sizes: [size - 1] }));
  };
  await fc.assert(fc.property(fc.integer({ min: 4, max: 9 }), fc.nat(), isSpread), { numRuns: 6 });
});

test('growth leaves each node its share of the replicas, and copies only what the new nodes keep', () => {
  for (const size of [4, 5, 6, 9]) {
    const world = grownCluster({ sizes: [3] });
    startNodes(world, size);
    const made = replicasMadeBy(world, () => world.settle());

    const loads = [...world.nodes.keys()].map((node) => replicasOn(world, node));
    assert.ok(Math.max(...loads) - Math.min(...loads) <= 1, `${loads}`);
    assert.is(
      made.length,
      loads.slice(3).reduce((sum, load) => sum + load),
    );
  }
});

test('the leaders that an operator has chosen stay when the others are spread', () => {
  const world = grownCluster({ sizes: [3] });
  const chosen = [1, 2, 3, 4, 5, 6];
  for (const partition of chosen) {
    world.choose(partition, 'n1');
  }
  world.settle();

  world.nodes.delete('n3');
  world.live('n4');
  world.settle();
  for (const partition of chosen) {
    assert.is(world.records.get(partition)!.record.leader, 'n1');
  }
});

test.run();
