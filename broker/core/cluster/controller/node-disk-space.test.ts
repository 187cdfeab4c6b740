import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { cluster, minute, names, replicasMadeBy } from './test/cluster-model.ts';
import { DiskClusterModel, mebibyte } from './test/disk-cluster-model.ts';

const worldOf = (nodes: number, partitions = 7) =>
  new DiskClusterModel(names.slice(0, nodes), { ...cluster, partitions });
const dataOf = (world: DiskClusterModel) => world.all.slice(1);
const heldBy = (world: DiskClusterModel, node: string) =>
  dataOf(world).filter(({ replicas }) => replicas.includes(node)).length;
const lacking = ({ all }: DiskClusterModel) => all.filter(({ inSync }) => inSync.length < 3);
const moving = ({ all }: DiskClusterModel) => all.filter(({ target }) => target !== undefined);
const replicasMadeIn = (world: DiskClusterModel, ms: number) =>
  replicasMadeBy(world, () => world.pass(ms)).filter((replica) => !replica.startsWith('0 '));

/** A cluster in which the disk of n3 has been full for half a minute. */
function withFullNode(nodes: number): DiskClusterModel {
  const world = worldOf(nodes);
  world.fill('n3');
  world.pass(30_000);
  assert.is(lacking(world).length, heldBy(world, 'n3'));
  return world;
}

function addNode(world: DiskClusterModel, node: string, mebibytes?: number): void {
  world.live(node);
  if (mebibytes !== undefined) {
    world.capacity.set(node, mebibytes * mebibyte);
  }
}

test('paused replicas are replaced after 15 minutes, and no sooner', () => {
  const world = withFullNode(4);
  assert.equal(replicasMadeIn(world, 14 * minute), []);

  world.pass(2 * minute);
  assert.equal([lacking(world), heldBy(world, 'n3')], [[], 0]);
});

test('a drain replaces paused replicas without the wait', () => {
  const world = withFullNode(4);
  world.live('n3', { isDraining: true });
  world.pass(2 * minute);
  assert.equal([lacking(world), heldBy(world, 'n3')], [[], 0]);
});

test('the catalog leaves a node on which another program has taken the last byte', () => {
  const world = worldOf(4);
  const [, full] = world.all[0]!.replicas;
  world.fill(full!, 0);

  world.pass(17 * minute);
  assert.equal(lacking(world), []);
});

test('without a spare node nothing moves, and the replicas resume when there is space', () => {
  const world = withFullNode(3);
  assert.equal(replicasMadeIn(world, 60 * minute), []);

  world.capacity.clear();
  world.pass(10_000);
  assert.equal(lacking(world), []);
});

test('nothing moves while all disks are full', () => {
  const world = worldOf(5);
  for (const node of world.nodes.keys()) {
    world.fill(node);
  }
  assert.equal(replicasMadeIn(world, 60 * minute), []);
});

for (const [mebibytes, replicaCount] of [
  [263, 0],
  [264, 1],
  [463, 2],
  [464, 3],
] as const) {
  test(`a node with ${mebibytes} MiB free gets ${replicaCount} replicas of 100 MiB from repairs`, () => {
    const world = worldOf(3);
    world.nodes.delete('n3');
    addNode(world, 'n4', mebibytes);
    world.slow.add('n4');

    assert.is(replicasMadeIn(world, 20 * minute).length, replicaCount);
  });
}

for (const [mebibytes, copies] of [
  [127, 0],
  [327, 0],
  [328, 1],
] as const) {
  test(`a node with ${mebibytes} MiB free gets ${copies} replicas of 100 MiB from balancing`, () => {
    const world = worldOf(3);
    addNode(world, 'n4', mebibytes);

    assert.is(replicasMadeIn(world, 20 * minute).length, copies);
  });
}

test('a new controller gives nothing to a node that has not reported its space yet', () => {
  const world = worldOf(3);
  addNode(world, 'n4', 100);
  world.newController();

  assert.equal(world.reasons(), []);
});

test('a full node gets no replica in the moment after its restart', () => {
  const world = worldOf(3);
  world.nodes.delete('n3');
  addNode(world, 'n4', 10);
  world.pass(20 * minute);

  world.live('n4', { incarnation: 'n4-2' });
  assert.equal(world.reasons(), []);
});

test('added nodes first get the paused replicas', () => {
  const world = withFullNode(3);
  addNode(world, 'n4');
  addNode(world, 'n5');

  world.pass(10_000);
  const begun = moving(world);
  assert.ok(begun.length > 0 && begun.every(({ target }) => !target!.includes('n3')));

  world.pass(2 * minute);
  assert.equal(moving(world), []);
  assert.ok(heldBy(world, 'n4') >= 2 && heldBy(world, 'n5') >= 2);
});

test('a move is cancelled a minute after its target fills, and is not begun again', () => {
  const world = worldOf(3);
  addNode(world, 'n4');
  world.slow.add('n4');
  world.pass(minute);
  world.fill('n4');

  assert.equal(replicasMadeIn(world, 2 * minute), []);
  assert.equal([moving(world), lacking(world), heldBy(world, 'n4')], [[], [], 0]);
  assert.equal(replicasMadeIn(world, 60 * minute), []);
});

test('the paused replicas stay on their node if their only other destination dies', () => {
  const world = withFullNode(3);
  addNode(world, 'n4');
  world.slow.add('n4');
  world.pass(16 * minute);
  world.nodes.delete('n4');

  world.rest();
  assert.equal([moving(world), heldBy(world, 'n3')], [[], 7]);
});

test('a drain ends within minutes although its partitions have paused replicas', () => {
  const world = withFullNode(5);
  world.live('n1', { isDraining: true });

  world.pass(4 * minute);
  assert.equal([moving(world), heldBy(world, 'n1')], [[], 0]);
});

test('a draining node keeps a replica that only a paused one could replace', () => {
  const world = withFullNode(4);
  world.live('n1', { isDraining: true });

  world.rest();
  assert.equal([moving(world), lacking(world)], [[], []]);
});

test('a dead node is replaced although each move keeps a paused replica', () => {
  const world = withFullNode(3);
  world.fill('n3', 0);
  world.pass(10_000);
  world.nodes.delete('n2');
  addNode(world, 'n4');

  world.pass(3 * minute);
  assert.equal([moving(world), heldBy(world, 'n2'), heldBy(world, 'n4')], [[], 0, 7]);
  assert.is(heldBy(world, 'n3'), 7);
});

test('a short restart of a second node moves nothing', () => {
  const world = withFullNode(4);
  world.slow.add('n3');
  world.nodes.delete('n2');

  assert.equal(
    replicasMadeBy(world, () => world.pass(9_000, 1_000)),
    [],
  );
});

test('a partition that cannot commit may use half the minimum of a spare node', () => {
  const world = worldOf(3, 1);
  world.replicaBytes = 10 * mebibyte;
  world.nodes.delete('n2');
  world.nodes.delete('n3');
  addNode(world, 'n4', 52);

  world.pass(minute);
  assert.ok(world.all.every(({ inSync }) => inSync.some(({ node }) => node === 'n4')));
});

test('a paused replica moves to another zone if its own has no space, and returns later', () => {
  const world = worldOf(4);
  for (const [index, zone] of ['a', 'b', 'c', 'a'].entries()) {
    world.zones.set(names[index]!, zone);
  }
  world.rest();
  world.fill('n3');
  world.pass(17 * minute);
  assert.equal([lacking(world), heldBy(world, 'n3')], [[], 0]);

  world.capacity.clear();
  world.rest();
  assert.is(heldBy(world, 'n3'), 7);
});

const node = fc.constantFrom(...names);
const trouble = fc.record({
  kind: fc.constantFrom('fill', 'fill', 'free', 'start', 'kill', 'drain', 'new controller'),
  node,
  mebibytes: fc.constantFrom(0, 30, 100, 300, 600),
  thenMs: fc.constantFrom(10_000, minute, 16 * minute),
});
const histories = fc.record({
  nodes: fc.integer({ min: 3, max: 6 }),
  zones: fc.constantFrom(0, 2, 3),
  troubles: fc.array(trouble, { maxLength: 6 }),
});
type History = typeof histories extends fc.Arbitrary<infer Value> ? Value : never;

/** Plays a history in which at most one node dies. */
function play({ nodes, zones, troubles }: History): DiskClusterModel {
  const world = worldOf(nodes, 5);
  for (const [index, name] of names.slice(0, zones && names.length).entries()) {
    world.zones.set(name, `zone-${index % zones}`);
  }
  const victim = troubles.find(({ kind }) => kind === 'kill')?.node;

  for (const { kind, node, mebibytes, thenMs } of troubles) {
    const acts = {
      fill: () => world.fill(node, mebibytes * mebibyte),
      free: () => world.capacity.delete(node),
      start: () => world.live(node),
      kill: () => world.nodes.delete(victim!),
      drain: () => world.live(node, { isDraining: true }),
      'new controller': () => world.newController(),
    };
    acts[kind]();
    world.pass(thenMs, Math.max(10_000, thenMs / 32));
  }
  return world;
}

test('moves come to rest whichever disks fill, and a partition lacks a replica only without a spare node', async () => {
  const property = fc.property(histories, (history) => {
    const world = play(history);
    world.rest();

    const nodesWithSpace = [...world.nodes]
      .filter(([name, { isDraining }]) => !isDraining && world.freeBytes(name) >= 264 * mebibyte)
      .map(([name]) => name);
    for (const { replicas, leader } of lacking(world)) {
      const spare = nodesWithSpace.filter((name) => !replicas.includes(name));
      assert.ok(spare.length === 0 || leader === undefined, `${spare} could join ${replicas}`);
    }
  });
  await fc.assert(property, { numRuns: 60 });
});

test('all replicas are in sync and evenly spread once every disk has space again', async () => {
  const property = fc.property(histories, (history) => {
    const world = play({ ...history, zones: 0 });
    world.capacity.clear();
    for (const name of names) {
      world.live(name);
    }
    world.rest();

    assert.equal([moving(world), lacking(world)], [[], []]);
    for (const name of names) {
      assert.is(world.all.filter(({ replicas }) => replicas.includes(name)).length, 3);
    }
  });
  await fc.assert(property, { numRuns: 30 });
});

test.run();
