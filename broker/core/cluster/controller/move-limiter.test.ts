import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { controllerSettings } from './controller-view.ts';
import { grownCluster } from './test/cluster-growth.ts';
import {
  type ClusterModel,
  cluster,
  createClusterModel,
  minute,
  recordOf,
  replicasMadeBy,
} from './test/cluster-model.ts';

const recordsOf = ({ records }: ClusterModel) => [...records.values()].map(({ record }) => record);
const movesOf = (world: ClusterModel) =>
  recordsOf(world).filter(({ target }) => target !== undefined);
const heldBy = (world: ClusterModel, node: string) =>
  recordsOf(world).filter(({ replicas }) => replicas.includes(node));
const lacking = (world: ClusterModel) => recordsOf(world).filter(({ inSync }) => inSync.length < 3);

/** A cluster of four nodes whose slots are all taken by moves to the new node n5. */
function growingWorld(): ClusterModel {
  const world = grownCluster({ sizes: [4], partitions: 11 });
  world.live('n5');
  world.round();
  assert.is(movesOf(world).length, controllerSettings.movesMax);
  return world;
}

/** A cluster whose only partition moves away from its leader n1. The new replica is in sync. */
function leavingLeader(): ClusterModel {
  const nodes = ['n1', 'n2', 'n3', 'n4'];
  const world = createClusterModel(nodes, { ...cluster, partitions: 0 });
  world.records.set(0, { version: 9, record: recordOf(nodes, { target: nodes.slice(1) }) });
  return world;
}

/** Runs 20 rounds within `ms`. The `stuck` nodes never catch up. */
function pass(world: ClusterModel, ms: number, ...stuck: string[]): void {
  for (let round = 0; round < 20; round++) {
    world.round(ms / 20);
    world.catchUp(...stuck);
  }
}

function killAndDrain(world: ClusterModel, node: string): void {
  world.nodes.delete(node);
  world.drained.add(node);
}

const beforeDeath: Record<string, (world: ClusterModel) => void> = {
  'it was catching up': () => {},
  'it was in sync': (world) => world.catchUp(),
  'the controller is new': (world) => world.newController(),
  'it died after the drain began': (world) => {
    world.live('n5', { isDraining: true });
    world.round(1_000);
  },
};

for (const [situation, prepare] of Object.entries(beforeDeath)) {
  test(`the moves to a dead, drained node are cancelled at once and copy nothing, if ${situation}`, () => {
    const world = growingWorld();
    prepare(world);
    killAndDrain(world, 'n5');

    assert.equal(
      replicasMadeBy(world, () => pass(world, 1_000)),
      [],
    );
    assert.equal([heldBy(world, 'n5'), movesOf(world), lacking(world)], [[], [], []]);
  });
}

test('a drain continues when its node dies, and still begins only after a minute', () => {
  const world = grownCluster({ sizes: [4], partitions: 11 });
  world.live('n1', { isDraining: true });
  pass(world, 20_000);
  killAndDrain(world, 'n1');
  assert.equal(
    replicasMadeBy(world, () => pass(world, 30_000)),
    [],
  );

  pass(world, 30_000);
  assert.equal([heldBy(world, 'n1'), lacking(world)], [[], []]);
});

test('a draining node keeps its replicas if their only other destination dies', () => {
  const world = createClusterModel(['n1', 'n2', 'n3']);
  world.live('n1', { isDraining: true });
  world.live('n4');
  pass(world, 2 * minute, 'n4');

  killAndDrain(world, 'n4');
  pass(world, 1_000);
  assert.equal([movesOf(world), lacking(world)], [[], []]);
});

for (const lost of ['n1', 'n2', 'n3', 'n4']) {
  test(`the replicas of ${lost} are repaired while all moves wait for a dead node that is not drained`, () => {
    const world = growingWorld();
    world.nodes.delete('n5');
    killAndDrain(world, lost);

    pass(world, 2 * minute);
    assert.equal([heldBy(world, lost), lacking(world)], [[], []]);
  });

  test(`the replicas of ${lost} are repaired without a drain while all moves are stuck on a live node`, () => {
    const world = growingWorld();
    world.nodes.delete(lost);

    pass(world, 15 * minute, 'n5');
    pass(world, 2 * minute, 'n5');
    assert.equal(lacking(world), []);

    world.settle();
    assert.ok(recordsOf(world).every(({ replicas }) => replicas.length === 3));
  });
}

test('a repair that takes long gets no second replica', () => {
  const world = grownCluster({ sizes: [5] });
  world.nodes.delete('n1');

  const made = replicasMadeBy(world, () => pass(world, 60 * minute, ...world.nodes.keys()));
  assert.is(made.length, controllerSettings.movesMax);
});

test('a drain does not wait for balancing moves, and runs four moves of its own', () => {
  const world = grownCluster({ sizes: [4] });
  world.live('n5');
  world.round();
  world.live('n1', { isDraining: true });

  pass(world, 2 * minute, ...world.nodes.keys());
  const drains = movesOf(world).filter(({ target }) => !target!.includes('n5'));
  assert.ok(drains.length > 0 && drains.length <= controllerSettings.movesMax);
});

test('a partition that cannot commit is repaired before those that lack one replica', () => {
  const world = grownCluster({ sizes: [5] });
  world.nodes.delete('n1');
  world.nodes.delete('n2');
  world.round();
  world.catchUp();

  const begun = world.round(15 * minute).map(({ proposal }) => proposal.record.replicas);
  assert.is(begun.length, controllerSettings.movesMax);
  assert.ok(begun.every((replicas) => replicas.includes('n1') && replicas.includes('n2')));
});

test('partitions without a leader do not hold up the repair of the others', () => {
  const world = createClusterModel(['n1', 'n2', 'n3', 'n4', 'n5', 'n6'], {
    ...cluster,
    partitions: 11,
  });
  world.live('n7');
  for (const node of ['n1', 'n2', 'n3', 'n4']) {
    world.nodes.delete(node);
  }

  world.settle();
  assert.equal(heldBy(world, 'n4'), []);
});

test('an old leader keeps its replica for two seconds after the change of leader', () => {
  const world = leavingLeader();
  pass(world, 1_900);
  const { leader, replicas } = world.records.get(0)!.record;
  assert.equal([leader, replicas], ['n2', ['n2', 'n3', 'n4', 'n1']]);

  pass(world, 400);
  assert.equal(heldBy(world, 'n1'), []);
});

test('a move ends although none of its new nodes should lead', () => {
  const world = leavingLeader();
  for (const node of ['n2', 'n3', 'n4']) {
    world.live(node, { isDraining: true });
  }

  pass(world, 5_000);
  assert.equal(heldBy(world, 'n1'), []);
});

test.run();
