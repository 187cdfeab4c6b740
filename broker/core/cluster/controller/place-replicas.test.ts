import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type PlacementInput, placeReplicas } from './place-replicas.ts';

const nodeNames = (count: number) => Array.from({ length: count }, (_, index) => `n${index + 1}`);

/** Random placements, with replicas on live and on removed nodes. */
const placements = fc
  .record({
    nodes: fc.integer({ min: 1, max: 7 }),
    gone: fc.nat(2),
    replicationFactor: fc.integer({ min: 1, max: 4 }),
  })
  .chain(({ nodes, gone, replicationFactor }) => {
    const replicas = fc.uniqueArray(fc.constantFrom(...nodeNames(nodes + gone)), {
      maxLength: replicationFactor,
    });
    return fc.array(replicas, { maxLength: 24 }).map((lists) => ({
      nodes: nodeNames(nodes),
      replicationFactor,
      partitions: new Map(lists.map((list, partition) => [partition, list])),
    }));
  });

function loadsOf(
  nodes: readonly string[],
  placed: ReadonlyMap<number, readonly string[]>,
): number[] {
  return nodes.map(
    (node) => [...placed.values()].filter((replicas) => replicas.includes(node)).length,
  );
}

const spread = (numbers: readonly number[]) => Math.max(...numbers) - Math.min(...numbers);

test('every partition has its replicas on different nodes that are there, and no node has two more than another', async () => {
  await fc.assert(
    fc.property(placements, (placement) => {
      const placed = placeReplicas(placement);
      const { nodes, replicationFactor, partitions } = placement;
      assert.equal([...placed.keys()].sort(byNumber), [...partitions.keys()].sort(byNumber));
      for (const replicas of placed.values()) {
        assert.is(new Set(replicas).size, Math.min(replicationFactor, nodes.length));
        assert.is(replicas.length, Math.min(replicationFactor, nodes.length));
        for (const node of replicas) {
          assert.ok(nodes.includes(node), node);
        }
      }
      assert.ok(spread(loadsOf(nodes, placed)) <= 1, `${loadsOf(nodes, placed)}`);
    }),
  );
});

test('without nodes no replica is placed', () => {
  assert.equal(
    placeReplicas({ nodes: [], replicationFactor: 3, partitions: new Map() }),
    new Map(),
  );
  assert.equal(
    placeReplicas({ nodes: [], replicationFactor: 3, partitions: new Map([[1, ['gone']]]) }),
    new Map([[1, []]]),
  );
});

test('placing a second time moves nothing', async () => {
  await fc.assert(
    fc.property(placements, (placement) => {
      const placed = placeReplicas(placement);
      assert.equal([...placeReplicas({ ...placement, partitions: placed })], [...placed]);
    }),
  );
});

/** Every partition has all its replicas, however unevenly; a node may have joined. */
const complete = placements.map(({ nodes, replicationFactor, partitions }) => {
  const few = nodes.slice(0, Math.max(Math.min(replicationFactor, nodes.length), nodes.length - 2));
  const fill = (list: readonly string[]) =>
    [...new Set([...list.filter((node) => few.includes(node)), ...few])].slice(
      0,
      replicationFactor,
    );
  return {
    nodes,
    replicationFactor,
    partitions: new Map([...partitions].map(([id, list]) => [id, fill(list)])),
  };
});

test('where no replica is missing no more of them move than a level placement needs', async () => {
  await fc.assert(
    fc.property(complete, (placement) => {
      const placed = placeReplicas(placement);
      assert.is(movedOf(placement, placed), fewestMoves(placement));
    }),
  );
});

test('a fourth node gets a quarter of the replicas', () => {
  const born = placeReplicas({
    nodes: nodeNames(3),
    replicationFactor: 2,
    partitions: new Map(ids(24).map((id) => [id, []])),
  });
  const grown = placeReplicas({ nodes: nodeNames(4), replicationFactor: 2, partitions: born });
  assert.equal(loadsOf(nodeNames(4), grown), [12, 12, 12, 12]);
});

const ids = (count: number) => Array.from({ length: count }, (_, id) => id);
const byNumber = (a: number, b: number) => a - b;

function movedOf(
  { partitions }: PlacementInput,
  placed: ReadonlyMap<number, readonly string[]>,
): number {
  let moved = 0;
  for (const [id, replicas] of placed) {
    moved += replicas.filter((node) => !partitions.get(id)!.includes(node)).length;
  }
  return moved;
}

/**
 * Counts the replicas above each node's share. Shares differ by one, and the fullest nodes keep the
 * larger shares.
 */
function fewestMoves({ nodes, replicationFactor, partitions }: PlacementInput): number {
  const total = partitions.size * Math.min(replicationFactor, nodes.length);
  const loads = loadsOf(nodes, partitions).sort((a, b) => b - a);
  const share = Math.floor(total / nodes.length);
  const larger = total - share * nodes.length;
  const stays = loads.reduce(
    (sum, load, index) => sum + Math.min(load, index < larger ? share + 1 : share),
    0,
  );
  return total - stays;
}

test.run();
