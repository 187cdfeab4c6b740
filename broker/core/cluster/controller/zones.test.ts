import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { placeReplicas } from './place-replicas.ts';
import {
  ClusterModel,
  cluster,
  createClusterModel,
  minute,
  names,
  replicasMadeBy,
} from './test/cluster-model.ts';
import { isInMinority, peerGroups, type Zones } from './zones.ts';

/** Gives n1, n2 and so on the zones in `letters`. A dash is a node without a zone. */
const zonesFrom = (letters: string): Map<string, string> =>
  new Map([...letters].flatMap((zone, index) => (zone === '-' ? [] : [[`n${index + 1}`, zone]])));
const nodesFrom = (letters: string): string[] => [...letters].map((_, index) => `n${index + 1}`);

const layouts = fc
  .array(fc.constantFrom(...'aabbcd-'), { minLength: 3, maxLength: 8 })
  .map((all) => all.join(''));

/** Counts the pairs of replicas that share a zone. */
function sharedPairs(replicas: readonly string[], zones: Zones): number {
  const zoneOf = (node: string) => zones.get(node) ?? node;
  return replicas.flatMap((a, at) => replicas.slice(at + 1).filter((b) => zoneOf(a) === zoneOf(b)))
    .length;
}

/** Tries every choice of `copies` nodes, and returns the fewest pairs that share a zone. */
function fewestSharedPairs(
  nodes: readonly string[],
  replicationFactor: number,
  zones: Zones,
  chosen: string[] = [],
): number {
  if (chosen.length === replicationFactor) {
    return sharedPairs(chosen, zones);
  }
  const choices = nodes.map((node, at) =>
    fewestSharedPairs(nodes.slice(at + 1), replicationFactor, zones, [...chosen, node]),
  );
  return Math.min(...choices);
}

function assertSpread(
  placed: readonly (readonly string[])[],
  nodes: readonly string[],
  copies: number,
  zones: Zones,
) {
  const wanted = Math.min(copies, nodes.length);
  const fewest = fewestSharedPairs(nodes, wanted, zones);
  for (const replicas of placed) {
    assert.is(new Set(replicas.filter((node) => nodes.includes(node))).size, wanted, `${replicas}`);
    assert.is(sharedPairs(replicas, zones), fewest, `${replicas}`);
  }
  const loadOf = (node: string) => placed.filter((replicas) => replicas.includes(node)).length;
  for (const peers of Map.groupBy(nodes, (node) => zones.get(node)).values()) {
    const loads = peers.map(loadOf);
    assert.ok(Math.max(...loads) - Math.min(...loads) <= 1, `${peers} have ${loads}`);
  }
}

const replicasIn = ({ records }: ClusterModel) =>
  [...records.values()].map(({ record }) => record.replicas);

function giveZones(world: ClusterModel, letters: string): void {
  world.zones.clear();
  for (const [node, zone] of zonesFrom(letters)) {
    world.zones.set(node, zone);
  }
}

function zonedWorld(letters: string, of = { ...cluster, partitions: 11 }): ClusterModel {
  const world = new ClusterModel(of);
  for (const node of nodesFrom(letters)) {
    world.live(node);
  }
  giveZones(world, letters);
  world.settle();
  return world;
}

test('from any placement, each partition is spread over the zones as far as possible, and then stays', async () => {
  const placements = fc
    .record({ letters: layouts, replicationFactor: fc.integer({ min: 1, max: 5 }) })
    .chain((shape) => {
      const replicas = fc.shuffledSubarray([...nodesFrom(shape.letters), 'gone']);
      return fc.array(replicas, { maxLength: 24 }).map((lists) => ({ ...shape, lists }));
    });
  await fc.assert(
    fc.property(placements, ({ letters, replicationFactor, lists }) => {
      const given = { nodes: nodesFrom(letters), replicationFactor, zones: zonesFrom(letters) };
      const placed = placeReplicas({ ...given, partitions: new Map(lists.entries()) });
      assertSpread([...placed.values()], given.nodes, replicationFactor, given.zones);
      assert.equal([...placeReplicas({ ...given, partitions: placed })], [...placed]);
    }),
    { numRuns: 300 },
  );
});

test('a new cluster begins in different zones, and moves nothing afterwards', async () => {
  await fc.assert(
    fc.property(layouts, (letters) => {
      const world = new ClusterModel({ ...cluster, partitions: 11 });
      for (const node of nodesFrom(letters)) {
        world.live(node);
      }
      giveZones(world, letters);
      world.round();
      assertSpread(replicasIn(world), nodesFrom(letters), 3, world.zones);
      const made = replicasMadeBy(world, () => world.settle());
      assert.equal(made, []);
    }),
  );
});

test('a cluster whose nodes get zones spreads its replicas by itself, and no node copies a partition twice', async () => {
  await fc.assert(
    fc.property(layouts, fc.integer({ min: 2, max: 4 }), (letters, copies) => {
      const world = createClusterModel(nodesFrom(letters), {
        partitions: 32,
        copies,
        minInSync: 2,
      });
      giveZones(world, letters);
      const made = replicasMadeBy(world, () => world.settle());
      assertSpread(replicasIn(world), nodesFrom(letters), copies, world.zones);
      assert.is(new Set(made).size, made.length);
    }),
    { numRuns: 40 },
  );
});

test('the replicas of a node that is gone or drained are replaced in the zones that have none', async () => {
  await fc.assert(
    fc.property(layouts, fc.nat(), fc.boolean(), (letters, pick, isDrained) => {
      fc.pre(letters.length > 3);
      const world = zonedWorld(letters);
      const lost = nodesFrom(letters)[pick % letters.length]!;
      if (isDrained) {
        world.live(lost, { isDraining: true });
      } else {
        world.nodes.delete(lost);
      }
      world.decided.length = 0;
      world.settle();
      const left = nodesFrom(letters).filter((node) => node !== lost);
      assertSpread(replicasIn(world), left, 3, world.zones);

      // The repair itself must choose the zone, and not leave that to a later move.
      const moves = world.decided.filter(({ proposal }) => proposal.record.target !== undefined);
      const fewest = fewestSharedPairs(left, 3, world.zones);
      for (const [first] of Map.groupBy(moves, ({ partition }) => partition).values()) {
        assert.is(sharedPairs(first!.proposal.record.target!, world.zones), fewest);
      }
    }),
    { numRuns: 60 },
  );
});

test('a lost zone moves nothing for 15 minutes; then the others get its replicas, and give them back when it returns', () => {
  const world = zonedWorld('aabbc');
  for (const node of ['n1', 'n2']) {
    world.nodes.delete(node);
  }
  const early = replicasMadeBy(world, () => {
    for (let round = 0; round < 14; round++) {
      world.round(minute);
      world.catchUp();
    }
  });
  assert.equal(early, []);
  for (const { record } of world.records.values()) {
    assert.is(record.inSync.length, 2);
  }
  world.settle();
  assertSpread(replicasIn(world), ['n3', 'n4', 'n5'], 3, world.zones);
  for (const node of ['n1', 'n2']) {
    world.live(node, { incarnation: `${node}-2` });
  }
  world.settle();
  assertSpread(replicasIn(world), names.slice(0, 5), 3, world.zones);
});

test('a new replica avoids the zone of a replica whose node is down for a short time', () => {
  const world = zonedWorld('aabbcc', { partitions: 11, copies: 2, minInSync: 1 });
  world.nodes.delete('n1');
  world.round(minute);
  world.raiseReplicationFactor(3);
  for (let round = 0; round < 20; round++) {
    world.catchUp();
    world.round(1_000);
  }
  const grown = replicasIn(world).filter(({ length }) => length === 3);
  assert.ok(grown.some((replicas) => replicas.includes('n1')));
  for (const replicas of grown) {
    assert.is(sharedPairs(replicas, world.zones), 0, `${replicas}`);
  }
});

test('a raised replication factor reaches every partition, whose minInSync rises to 2 only when it has three in sync', async () => {
  const raises = fc.record({
    from: fc.integer({ min: 1, max: 2 }),
    to: fc.integer({ min: 2, max: 5 }),
  });
  await fc.assert(
    fc.property(layouts, raises, (letters, { from, to }) => {
      fc.pre(from < to && to <= letters.length);
      const world = zonedWorld(letters, { partitions: 11, copies: from, minInSync: 1 });
      world.raiseReplicationFactor(to);
      for (let round = 0; round < 30; round++) {
        world.round(1_000);
        for (const { record } of world.records.values()) {
          assert.ok(record.minInSyncWanted === 1 || record.inSync.length >= 3);
        }
        world.catchUp();
      }
      world.settle();
      assertSpread(replicasIn(world), nodesFrom(letters), to, world.zones);
      for (const { record } of world.records.values()) {
        assert.is(record.minInSync, to >= 3 ? 2 : 1);
      }
    }),
    { numRuns: 40 },
  );
});

test('with three zones, a node is in the minority if it has lost most other zones, however many nodes they have', () => {
  const isApart = (letters: string, self: string, ...lost: string[]) =>
    isInMinority(peerGroups(self, nodesFrom(letters), zonesFrom(letters)), new Set(lost));
  assert.not(isApart('aaabc', 'n4', 'n1', 'n2', 'n3'));
  assert.ok(isApart('aaabc', 'n1', 'n4', 'n5'));
  assert.ok(isApart('aaabc', 'n4', 'n1', 'n2', 'n3', 'n5'));
  for (const letters of ['-----', 'aaabb']) {
    assert.ok(isApart(letters, 'n4', 'n1', 'n2', 'n3'), letters);
    assert.not(isApart(letters, 'n1', 'n4', 'n5'), letters);
  }
});

test.run();
