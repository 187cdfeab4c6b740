import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type ClusterModel,
  cluster,
  createClusterModel,
  minute,
  recordOf,
} from './test/cluster-model.ts';

/** A cluster with the spare node n4. The replica of partition 1 on n3 is not in sync. */
function laggingWorld(): ClusterModel {
  const world = createClusterModel(['n1', 'n2', 'n3', 'n4'], { ...cluster, partitions: 1 });
  world.records.set(0, { version: 99, record: recordOf(['n4', 'n2', 'n1']) });
  setMembers(world, ['n1', 'n2']);
  return world;
}

function setMembers(world: ClusterModel, members: readonly string[]): void {
  const { version } = world.records.get(1)!;
  const record = recordOf(members, { replicas: ['n1', 'n2', 'n3'] });
  world.records.set(1, { version: version + 1, record });
}

/** Lets the leader report `paused` every 10 s. Without that list it sends no report. */
function pass(world: ClusterModel, ms: number, paused?: readonly string[]): void {
  for (let passed = 0; passed < ms; passed += 10_000) {
    world.now += 10_000;
    if (paused !== undefined) {
      world.report(world.records.get(1)!.record.leader!, { paused: new Map([[1, paused]]) });
    }
    world.round();
  }
}

const isReplaced = (world: ClusterModel) => world.records.get(1)!.record.replicas.includes('n4');

const interruptions: Record<string, (world: ClusterModel) => void> = {
  'a leader change': (world) => {
    world.choose(1, 'n2');
    pass(world, 20_000, []);
    pass(world, 100_000, ['n3']);
  },
  'two minutes without a report': (world) => pass(world, 2 * minute),
  'a restart of the paused node': (world) => {
    world.nodes.delete('n3');
    pass(world, 100_000, []);
    world.live('n3', { incarnation: 'n3-2' });
    pass(world, 20_000, []);
  },
};

for (const [interruption, interrupt] of Object.entries(interruptions)) {
  test(`a replica is replaced 15 minutes after its pause began, despite ${interruption}`, () => {
    const world = laggingWorld();
    pass(world, 10 * minute, ['n3']);
    interrupt(world);

    pass(world, 3 * minute, ['n3']);
    assert.not(isReplaced(world));
    pass(world, 10_000, ['n3']);
    assert.ok(isReplaced(world));
  });
}

test('a replica on a full node counts as paused, even if it says no hello to its leader', () => {
  const world = laggingWorld();
  world.report('n3', { freeBytes: 0 });

  pass(world, 14 * minute, []);
  assert.not(isReplaced(world));
  pass(world, 2 * minute, []);
  assert.ok(isReplaced(world));
});

const ends: Record<string, (world: ClusterModel) => void> = {
  'has been copying for a minute': (world) => pass(world, 70_000, []),
  'was in sync': (world) => {
    setMembers(world, ['n1', 'n2', 'n3']);
    pass(world, 10_000, ['n3']);
    setMembers(world, ['n1', 'n2']);
  },
};

for (const [situation, end] of Object.entries(ends)) {
  test(`the 15 minutes begin again after the replica ${situation}`, () => {
    const world = laggingWorld();
    pass(world, 14 * minute, ['n3']);
    end(world);

    pass(world, 15 * minute, ['n3']);
    assert.not(isReplaced(world));
    pass(world, 10_000, ['n3']);
    assert.ok(isReplaced(world));
  });
}

test('a replica that resumes in the last seconds stays', () => {
  const world = laggingWorld();
  pass(world, 15 * minute, ['n3']);
  pass(world, 60 * minute, []);
  assert.not(isReplaced(world));
});

test('an old report replaces no replica', () => {
  const world = laggingWorld();
  pass(world, minute, ['n3']);
  pass(world, 60 * minute);
  assert.not(isReplaced(world));
});

test('only the leader can report a pause', () => {
  const world = laggingWorld();
  for (let minutes = 0; minutes < 20; minutes++) {
    world.now += minute;
    world.report('n2', { paused: new Map([[1, ['n3']]]) });
    world.round();
  }
  assert.not(isReplaced(world));
});

test.run();
