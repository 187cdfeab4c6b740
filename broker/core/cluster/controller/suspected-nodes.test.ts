import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type ClusterModel,
  createClusterModel,
  minute,
  names,
  recordOf,
} from './test/cluster-model.ts';

test('a leader that its members cannot reach is replaced, and is in sync no more', () => {
  const world = createClusterModel(['n1', 'n2', 'n3']);
  const led = [...world.records]
    .filter(([, { record }]) => record.leader === 'n1')
    .map(([id]) => id);
  world.now += minute;
  world.report('n2', { unreachable: new Set(['n1']) });
  assert.equal(
    world.reasons(),
    led.map((id) => `suspicion ${id}`),
  );
  assert.not(world.records.get(led[0]!)!.record.inSync.some(({ node }) => node === 'n1'));
});

test('a leader that refuses sends hands over to nodes that have free space, but still count as full', () => {
  const leadsAfter = (leaderMiB: number, othersMiB: number) => {
    const world = createClusterModel(['n1', 'n2', 'n3']);
    for (const [node, freeMiB] of Object.entries({ n1: leaderMiB, n2: othersMiB, n3: othersMiB })) {
      world.report(node, { isFull: true, freeBytes: freeMiB * 2 ** 20 });
    }
    world.round();
    return [...world.records.values()].some(({ record }) => record.leader === 'n1');
  };

  assert.not(leadsAfter(63, 72));
  assert.ok(leadsAfter(63, 71));
  assert.ok(leadsAfter(64, 100));
});

test('a new controller waits for enough reports before it elects on suspicion', () => {
  const world = createClusterModel(['n1', 'n2', 'n3']);
  world.now += minute;
  world.newController();
  assert.equal(world.reasons(), []);
  const logs = new Map([...world.records.keys()].map((id) => [id, { lastEpoch: 1, end: 1 }]));
  world.report('n2', { unreachable: new Set(['n1']), logs });
  assert.equal(world.reasons(100), []);
  world.report('n3', { unreachable: new Set(['n1']), logs });
  assert.ok(world.reasons(100).length > 0);
});

test('a leader stays if some members reach it, or if the reports against it are old', () => {
  const world = createClusterModel(['n1', 'n2', 'n3']);
  world.report('n2', { unreachable: new Set(['n1']) });
  world.report('n3', {});
  assert.equal(world.reasons(), []);
  world.report('n3', { unreachable: new Set(['n1']) });
  assert.equal(world.reasons(3_000), []);
});

test('the reports of an isolated node cause no suspicion', () => {
  const world = createClusterModel(['n1', 'n2', 'n3']);
  world.report('n2', { unreachable: new Set(['n1', 'n3']) });
  assert.equal(world.reasons(), []);
});

/**
 * Five nodes. The leader n3 of partition 0 has lost both followers, and has removed n2 from the
 * in-sync set.
 */
function worldWithLonelyLeader(): ClusterModel {
  const world = createClusterModel(names.slice(0, 5));
  const record = recordOf(['n3', 'n1', 'n2']);
  world.records.set(0, { version: 99, record: { ...record, inSync: record.inSync.slice(0, 2) } });
  world.decide();
  world.now += minute;
  world.report('n3', { unreachable: new Set(['n1', 'n2']), cannotCommit: new Set([0]) });
  return world;
}

for (const isReported of [true, false]) {
  test(`a leader that lost its followers is replaced by one that others reach, ${isReported ? 'with' : 'without'} their reports`, () => {
    const world = worldWithLonelyLeader();
    for (const node of ['n4', 'n5']) {
      world.report(node, { mustNotLead: new Set(['n1', 'n2', 'n3']) });
    }
    // The followers' reports may not arrive if the leader is also the controller.
    if (isReported) {
      for (const node of ['n1', 'n2']) {
        world.report(node, { unreachable: new Set(['n3']) });
      }
    }
    world.round();
    assert.is(world.records.get(0)!.record.leader, 'n1');
  });
}

test('a leader that lost its followers stays if no other node reaches them either', () => {
  const world = worldWithLonelyLeader();
  for (const node of ['n4', 'n5']) {
    world.report(node, { unreachable: new Set(['n1', 'n2']) });
  }
  world.round();
  assert.is(world.records.get(0)!.record.leader, 'n3');
});

test('a leader that reports that it cannot commit is replaced, with backoff', () => {
  const world = createClusterModel(['n1', 'n2', 'n3']);
  world.now += 2 * minute;
  const leader = () => world.records.get(0)!.record.leader!;
  const electedAt: number[] = [];
  for (const end = world.now + minute; world.now < end; world.now += 250) {
    world.report(leader(), { cannotCommit: new Set([0]), unreachable: new Set(names) });
    world.catchUp();
    if (world.reasons().includes('suspicion 0')) {
      electedAt.push(world.now);
    }
  }
  const waits = electedAt.slice(1).map((at, index) => at - electedAt[index]!);
  assert.ok(waits.length >= 4, `${waits}`);
  for (let index = 1; index < waits.length; index++) {
    assert.ok(waits[index]! > waits[index - 1]!, `${waits}`);
  }
});

const three = ['n1', 'n2', 'n3'];
const leaderOf = (world: ClusterModel) => world.records.get(0)!.record.leader!;
const followersOf = (world: ClusterModel) => three.filter((node) => node !== leaderOf(world));

/** Reports that nobody reaches the leader of partition 0. */
function reportLostLeader(world: ClusterModel): void {
  const logs = new Map([[0, { lastEpoch: 1, end: 1 }]]);
  for (const node of followersOf(world)) {
    world.report(node, { unreachable: new Set([leaderOf(world)]), logs });
  }
}

/** Cuts off the leader of partition 0 until it is replaced, and returns the time until then. */
function msUntilReplaced(world: ClusterModel): number {
  const since = world.now;
  reportLostLeader(world);
  while (!world.reasons().includes('suspicion 0')) {
    world.now += 100;
    assert.ok(world.now - since <= minute, 'the leader is never replaced');
    reportLostLeader(world);
  }
  for (const node of three) {
    world.report(node, {});
  }
  world.catchUp();
  return world.now - since;
}

const restart = (world: ClusterModel, node: string) =>
  world.live(node, { incarnation: `${node} of ${world.now}` });

/** The ways to change the leader of partition 0 that must not delay a later election. */
const harmlessChanges: Record<string, (world: ClusterModel) => void> = {
  'choices of an operator': (world) => world.choose(0, followersOf(world)[0]!),
  'drains and returns to the preferred leader': (world) => {
    const node = leaderOf(world);
    world.live(node, { isDraining: true });
    world.round();
    world.live(node);
    world.round(6_000);
  },
  'ended sessions': (world) => {
    restart(world, leaderOf(world));
    world.round();
  },
  'crashes that the followers notice first': (world) => {
    const node = leaderOf(world);
    msUntilReplaced(world);
    restart(world, node);
  },
};

for (const [name, change] of Object.entries(harmlessChanges)) {
  test(`a lost leader is replaced at once after seven ${name}`, () => {
    const world = createClusterModel(three);
    const { leaderEpoch } = world.records.get(0)!.record;
    for (let changes = 0; changes < 7; changes++) {
      world.round(100);
      change(world);
      world.catchUp();
    }
    assert.ok(world.records.get(0)!.record.leaderEpoch >= leaderEpoch + 7);
    assert.is(msUntilReplaced(world), 0);
  });
}

test('each wrong suspicion doubles the backoff, and planned changes between them do not alter it', () => {
  const world = createClusterModel(three);
  const waits = Array.from({ length: 5 }, () => {
    world.choose(0, 'n1');
    return msUntilReplaced(world);
  });
  assert.equal(waits, [0, 500, 1_000, 2_000, 4_000]);
});

test('the backoff starts again after a minute without suspicion, and with a new controller', () => {
  const world = createClusterModel(three);
  const threeWaits = () => Array.from({ length: 3 }, () => msUntilReplaced(world));
  threeWaits();
  world.now += minute;
  assert.equal(threeWaits(), [0, 500, 1_000]);
  world.newController();
  world.decide();
  assert.equal(threeWaits(), [0, 500, 1_000]);
});

test('an election that the coordinator did not store is proposed again at once, and counts once', () => {
  const world = createClusterModel(three);
  reportLostLeader(world);
  for (let tries = 0; tries < 5; tries++) {
    assert.ok(world.decide().some(({ partition }) => partition === 0));
  }
  assert.equal([msUntilReplaced(world), msUntilReplaced(world)], [0, 500]);
});

test('a leader whose session has ended is replaced during the backoff', () => {
  const world = createClusterModel(three);
  msUntilReplaced(world);
  world.nodes.delete(leaderOf(world));
  assert.ok(world.reasons().includes('election 0'));
});

test.run();
