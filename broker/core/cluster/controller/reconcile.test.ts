import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PartitionRecord } from '../replica/partition-record.ts';
import { controllerSettings } from './controller-view.ts';
import { placeReplicas } from './place-replicas.ts';
import {
  ClusterModel,
  cluster,
  createClusterModel,
  minute,
  names,
  recordOf,
} from './test/cluster-model.ts';

const spread = (numbers: readonly number[]) => Math.max(...numbers) - Math.min(...numbers);

function assertSettled({ nodes, records }: ClusterModel, { copies, minInSync } = cluster): void {
  const usable = [...nodes].filter(([, { isDraining }]) => !isDraining).map(([name]) => name);
  for (const [partition, { record }] of records) {
    const name = `${partition}: ${JSON.stringify(record)}`;
    assert.is(
      nodes.get(record.leader!)?.incarnation,
      record.leaderIncarnation,
      `nobody leads ${name}`,
    );
    if (usable.length >= minInSync) {
      assert.is(record.target, undefined, name);
    }
    if (usable.length < copies) {
      continue;
    }
    assert.is(record.replicas.length, copies, name);
    for (const node of record.replicas) {
      assert.ok(usable.includes(node), name);
    }
    assert.ok(!nodes.get(record.leader!)!.isDraining, `a draining node leads ${name}`);
  }
  if (usable.length < copies) {
    return;
  }
  const placed = [...records.values()].map(({ record }) => record);
  assert.ok(
    spread(usable.map((node) => placed.filter(({ replicas }) => replicas.includes(node)).length)) <=
      1,
  );
  for (const { leader, replicas } of placed) {
    assert.is(leader, replicas[0]);
  }
}

/** Any state that a cluster can be in, in which each partition has a member with its store. */
const states = fc
  .record({
    live: fc.integer({ min: 2, max: 6 }),
    draining: fc.array(fc.constantFrom(...names), { maxLength: 2 }),
    wiped: fc.constantFrom(undefined, ...names),
    restarted: fc.constantFrom(undefined, ...names),
    lists: fc.array(
      fc.record({
        replicas: fc.uniqueArray(fc.constantFrom(...names), { minLength: 2, maxLength: 4 }),
        inSync: fc.integer({ min: 2, max: 4 }),
        hasLeader: fc.boolean(),
        target: fc.option(
          fc.uniqueArray(fc.constantFrom(...names), { minLength: 3, maxLength: 3 }),
          {
            nil: undefined,
          },
        ),
      }),
      { minLength: 6, maxLength: 6 },
    ),
  })
  .map(({ live, draining, wiped, restarted, lists }) => {
    const world = new ClusterModel();
    for (const name of names.slice(0, live)) {
      world.live(name, {
        isDraining: draining.includes(name),
        ...(wiped === name ? { storageId: 'another' } : {}),
        ...(restarted === name ? { incarnation: `${name}-2` } : {}),
      });
    }
    lists.forEach(({ replicas, inSync, hasLeader, target }, partition) => {
      const all = [...new Set([...replicas, ...(target ?? [])])];
      const record = recordOf(all, {
        target,
        inSync: replicas.slice(0, inSync).map((node) => ({ node, storageId: `${node}-store` })),
        ...(hasLeader ? {} : { leader: undefined, leaderIncarnation: undefined }),
      });
      const isAlive = record.inSync.some(
        ({ node, storageId }) => world.nodes.get(node)?.storageId === storageId,
      );
      if (isAlive) {
        world.records.set(partition, { version: 9, record });
      }
    });
    return world;
  });

test('decisions converge from any state: every partition has a leader and its replicas, and loads are even', async () => {
  await fc.assert(
    fc.property(states, (world) => {
      world.settle();
      assertSettled(world);
    }),
    { numRuns: 300 },
  );
});

test('decisions also converge when the controller changes every few rounds', async () => {
  await fc.assert(
    fc.property(states, fc.integer({ min: 1, max: 4 }), (world, every) => {
      for (let round = 1; round < 40; round++) {
        world.catchUp();
        world.round(20 * minute);
        if (round % every === 0) {
          world.newController();
        }
      }
      world.settle();
      assertSettled(world);
    }),
    { numRuns: 100 },
  );
});

test('an even load costs no more moves than it must', async () => {
  const lists = fc.array(fc.shuffledSubarray([...names], { minLength: 3, maxLength: 3 }), {
    minLength: 6,
    maxLength: 6,
  });
  await fc.assert(
    fc.property(lists, (replicas) => {
      const world = new ClusterModel();
      for (const name of names) {
        world.live(name);
      }
      for (const [id, list] of replicas.entries()) {
        world.records.set(id, { version: 1, record: recordOf(list) });
      }
      const partitions = new Map(replicas.map((list, partition) => [partition, list]));
      const moved = (placed: ReadonlyMap<number, readonly string[]>) =>
        replicas.reduce(
          (sum, list, id) => sum + placed.get(id)!.filter((node) => !list.includes(node)).length,
          0,
        );
      const fewest = moved(placeReplicas({ nodes: names, replicationFactor: 3, partitions }));
      world.settle();
      const ends = new Map([...world.records].map(([id, { record }]) => [id, record.replicas]));
      assert.is(moved(ends), fewest);
      const begun = world.decided.filter(
        ({ reason, proposal }) => reason !== 'moved' && proposal.record.target !== undefined,
      );
      const added = begun.reduce((sum, { partition, proposal }) => {
        const before = replicas[partition]!;
        return sum + proposal.record.target!.filter((node) => !before.includes(node)).length;
      }, 0);
      assert.is(added, fewest);
    }),
    { numRuns: 100 },
  );
});

test('a node whose disk is full gives up what it leads and keeps its replicas, until that is over', () => {
  const world = createClusterModel(names.slice(0, 3));
  const leads = () =>
    [...world.records.values()].filter(({ record }) => record.leader === 'n2').length;
  assert.ok(leads() > 0);
  const replicas = () =>
    [...world.records.values()].filter(({ record }) => record.replicas.includes('n2')).length;
  const before = replicas();
  for (let round = 0; round < 10; round++) {
    world.report('n2', { isFull: true });
    world.catchUp();
    world.round();
  }
  assert.is(leads(), 0);
  assert.is(replicas(), before);
  world.settle();
  assert.ok(leads() > 0);
});

test('a new cluster gets replicas and leaders for all partitions, once enough nodes are live', () => {
  const world = new ClusterModel();
  world.live('n1');
  assert.equal(world.round(), []);
  world.live('n2');
  world.live('n3');
  assert.is(world.round().length, 6);
  assertSettled(world);
  assert.equal(world.records.get(0)!.record.inSync.length, 3);
  assert.equal(world.round(), []);
});

test('when every node has a new session, as after an outage of the coordinator, each leads again what it led', () => {
  const world = new ClusterModel({ ...cluster, partitions: 11 });
  for (const name of names.slice(0, 3)) {
    world.live(name);
  }
  world.settle();
  const leaders = () => [...world.records.values()].map(({ record }) => record.leader);
  const before = leaders();
  for (const name of names.slice(0, 3)) {
    world.live(name, { incarnation: `${name}-2` });
  }
  world.round(1_000);
  assert.equal(leaders(), before);
});

test('the partitions of a failed leader are spread over several nodes', () => {
  const world = new ClusterModel({ ...cluster, partitions: 29 });
  for (const name of names.slice(0, 3)) {
    world.live(name);
  }
  world.settle();
  world.nodes.delete('n1');
  world.round(1_000);
  const ledBy = (node: string) =>
    [...world.records.values()].filter(({ record }) => record.leader === node).length;
  assert.is(ledBy('n2') + ledBy('n3'), 30);
  assert.ok(Math.abs(ledBy('n2') - ledBy('n3')) <= 2);
});

test('leaders are even again within seconds when a node is back, and later where that happens again and again', () => {
  const world = new ClusterModel({ ...cluster, partitions: 29 });
  for (const name of names.slice(0, 3)) {
    world.live(name);
  }
  world.settle();
  const evenAfterMs = (run: number): number => {
    world.nodes.delete('n1');
    world.round(1_000);
    world.catchUp();
    world.live('n1', { incarnation: `n1-${run}` });
    const since = world.now;
    const led = () =>
      [...world.records.values()].filter(({ record }) => record.leader === 'n1').length;
    while (led() < 10) {
      world.catchUp();
      world.round(100);
    }
    return world.now - since;
  };
  const times = [2, 3, 4, 5].map(evenAfterMs);
  assert.ok(times[0]! < 5_000, `${times}`);
  assert.ok(times[3]! > 4 * times[0]!, `${times}`);
});

test('a restart moves no replica, and gives leadership back when all has been quiet for some time', () => {
  const world = createClusterModel(['n1', 'n2', 'n3', 'n4']);
  const leaders = () => [...world.records.values()].map(({ record }) => record.leader);
  const before = leaders();
  world.nodes.delete('n1');
  assert.ok(world.reasons(minute).every((reason) => reason.startsWith('election')));
  world.catchUp();
  assert.equal(world.reasons(minute), []);
  world.live('n1', { incarnation: 'n1-2' });
  world.catchUp();
  for (let rounds = 0; rounds < 10; rounds++) {
    world.round(3 * minute);
  }
  assert.equal(leaders(), before);
  assert.is(world.decided.filter(({ proposal }) => proposal.record.target !== undefined).length, 0);
});

test('a leader that an operator has chosen stays, and where leaders were even another partition goes the other way', () => {
  for (let partition = 0; partition <= cluster.partitions; partition++) {
    for (const node of names.slice(0, 3)) {
      const world = createClusterModel(names.slice(0, 3));
      world.now += minute;
      world.choose(partition, node);
      world.settle();
      assert.is(world.records.get(partition)!.record.leader, node);
      assertSettled(world);
      assert.equal(
        names
          .slice(0, 3)
          .map(
            (name) =>
              [...world.records.values()].filter(({ record }) => record.leader === name).length,
          ),
        [2, 2, 2],
      );
    }
  }
});

test('a node that is gone for long is replaced; a few partitions at a time', () => {
  const world = createClusterModel(['n1', 'n2', 'n3', 'n4'], { ...cluster, partitions: 9 });
  world.nodes.delete('n1');
  world.round(minute);
  world.catchUp();
  assert.equal(world.reasons(13 * minute), []);
  const begun = world.reasons(2 * minute);
  assert.is(begun.length, controllerSettings.movesMax);
  assert.ok(begun.every((reason) => reason.startsWith('repair')));
  assert.equal(world.reasons(), [], 'no more before one of them is over');
  world.settle();
  assertSettled(world);
});

test('where fewer than minInSync replicas live, new ones are made soon, but not while a cluster may be starting', () => {
  const world = createClusterModel(['n1', 'n2', 'n3', 'n4', 'n5']);
  const partition = 0;
  const [first, second, third] = world.records.get(partition)!.record.replicas;
  for (const node of [second!, third!]) {
    world.nodes.delete(node);
  }
  world.round(100);
  world.catchUp();
  world.round(5_000);
  assert.is(world.records.get(partition)!.record.target, undefined);
  world.round(6_000);
  assert.ok(world.records.get(partition)!.record.target?.includes(first!), 'it moves');
});

test('an urgent repair replaces the replicas of all nodes that are down', () => {
  const world = createClusterModel(['n1', 'n2', 'n3', 'n4', 'n5']);
  const partition = 0;
  const [first, second, third] = world.records.get(partition)!.record.replicas;
  world.nodes.delete(second!);
  world.round(100);
  world.nodes.delete(third!);
  world.round(9_000);
  world.catchUp();
  world.round(1_000);
  const target = world.records.get(partition)!.record.target!;
  assert.equal([target.length, target.includes(first!)], [3, true]);
  assert.ok(
    target.every((node) => world.nodes.has(node)),
    `${target}`,
  );
});

test('a new controller counts the downtime of missing nodes from its own start', () => {
  const world = createClusterModel(['n1', 'n2', 'n3', 'n4']);
  world.now += 600 * minute;
  world.nodes.delete('n1');
  const seen = world.round(minute);
  assert.ok(
    seen.every(({ reason }) => reason !== 'repair'),
    'it was there a minute ago',
  );
  world.catchUp();
  world.newController();
  assert.equal(world.reasons(minute), []);
});

test('a draining node hands over its leases and leadership first, and its replicas later', () => {
  const world = createClusterModel(['n1', 'n2', 'n3', 'n4']);
  world.live('n1', { isDraining: true });
  const decisions = world.round(1_000);
  assert.ok(decisions.length > 0);
  for (const { reason, handsOver } of decisions) {
    assert.equal([reason, handsOver], ['drain', 'n1']);
  }
  world.catchUp();
  assert.equal(world.reasons(30_000), [], 'it may be back soon');
  assert.ok(world.reasons(40_000).every((reason) => reason.startsWith('repair')));
  world.settle();
  assertSettled(world);
});

test('a draining node keeps its replicas where they have nowhere to go', () => {
  const world = createClusterModel(['n1', 'n2', 'n3']);
  world.live('n1', { isDraining: true });
  world.settle();
  for (const { record } of world.records.values()) {
    assert.is(record.replicas.length, 3);
    assert.is.not(record.leader, 'n1');
  }
});

test('a move goes elsewhere when its new node is gone for long, and is not begun twice', () => {
  const world = createClusterModel(['n1', 'n2', 'n3']);
  world.live('n4');
  const [moving] = world
    .round(minute)
    .filter(({ proposal }) => proposal.record.target?.includes('n4'));
  world.nodes.delete('n4');
  assert.equal(world.reasons(minute), []);
  world.live('n5');
  assert.equal(world.reasons(minute), [], 'n4 is waited for');
  const decisions = world.round(15 * minute);
  const redirected = decisions.find(({ partition }) => partition === moving!.partition)!;
  assert.is(redirected.reason, 'redirect');
  assert.not(redirected.proposal.record.replicas.includes('n4'));
  world.settle();
  assertSettled(world);
});

test('a move to a node that is gone for good ends without it where there is no other', () => {
  const world = createClusterModel(['n1', 'n2', 'n3']);
  world.live('n4');
  const { partition } = world
    .round(minute)
    .find(({ proposal }) => proposal.record.target?.includes('n4'))!;
  world.nodes.delete('n4');
  world.nodes.delete('n3');
  world.settle();
  const { replicas, target } = world.records.get(partition)!.record;
  assert.is(target, undefined);
  assert.equal([...replicas].sort(), ['n1', 'n2']);
});

test("the wanted minInSync of a record rises to the cluster's setting and never falls", () => {
  const world = createClusterModel(['n1', 'n2', 'n3']);
  const change = (id: number, changes: Partial<PartitionRecord>) => {
    const { version, record } = world.records.get(id)!;
    world.records.set(id, { version: version + 1, record: { ...record, ...changes } });
  };
  change(1, { minInSync: 1, minInSyncWanted: 1 });
  change(2, { minInSyncWanted: 3 });
  assert.equal(world.reasons(), ['minInSync 1']);
  assert.is(world.records.get(1)!.record.minInSyncWanted, 2);
});

test('the candidate with the longest log is elected', () => {
  const world = createClusterModel(['n1', 'n2', 'n3']);
  const [partition, { record }] = [...world.records][0]!;
  const [, second, third] = record.replicas;
  world.report(second!, { logs: new Map([[partition, { lastEpoch: 1, end: 5 }]]) });
  world.report(third!, { logs: new Map([[partition, { lastEpoch: 1, end: 8 }]]) });
  world.nodes.delete(record.leader!);
  world.round();
  assert.is(world.records.get(partition)!.record.leader, third);
});

test('a new controller elects after enough members have reported their logs, or after a timeout', () => {
  const reportLogs = (reported: number) => {
    const world = createClusterModel(['n1', 'n2', 'n3']);
    const [partition, { record }] = [...world.records][0]!;
    // The leader has returned with an older disk, unnoticed.
    world.live(record.leader!, { incarnation: 'back' });
    world.newController();
    const led = () =>
      world.decide().find((decision) => decision.partition === partition)?.proposal.record.leader;
    assert.is(led(), undefined, 'no node has reported');
    for (const [index, node] of record.replicas.slice(0, reported).entries()) {
      world.report(node, { logs: new Map([[partition, { lastEpoch: 1, end: index }]]) });
      if (index === 0) {
        assert.is(led(), undefined, 'one node has reported');
      }
    }
    if (reported < 2) {
      world.now += controllerSettings.logsWithinMs;
    }
    return record.replicas.indexOf(led()!);
  };
  assert.is(reportLogs(2), 1);
  assert.is(reportLogs(1), 0);
  assert.is(reportLogs(0), 0);
});

test('after a full outage the first node waits for a second member, unless it is the only one', () => {
  const back = (inSync: number) => {
    const world = createClusterModel(['n1', 'n2', 'n3']);
    const [partition, { version, record }] = [...world.records][0]!;
    const alone = {
      ...record,
      inSync: record.inSync.slice(0, inSync),
      minInSync: Math.min(2, inSync),
    };
    world.records.set(partition, { version: version + 1, record: alone });
    world.nodes.clear();
    world.live(record.leader!, { incarnation: 'back' });
    world.newController();
    const led = () =>
      world.decide().find((decision) => decision.partition === partition)?.proposal.record.leader;
    const atOnce = led();
    world.report(record.leader!, { logs: new Map([[partition, { lastEpoch: 1, end: 1 }]]) });
    const whenReported = led();
    world.now += controllerSettings.logsWithinMs;
    return [atOnce, whenReported, led()].map((leader) => leader !== undefined);
  };
  assert.equal(back(3), [false, false, true]);
  assert.equal(back(1), [true, true, true]);
});

test("the log report of a node's earlier process does not count", () => {
  const world = createClusterModel(['n1', 'n2', 'n3']);
  const [partition, { record }] = [...world.records][0]!;
  const [first, second] = record.replicas;
  assert.is(record.leader, first);
  world.round();
  world.report(first!, { logs: new Map([[partition, { lastEpoch: 1, end: 9 }]]) });
  world.report(second!, { logs: new Map([[partition, { lastEpoch: 1, end: 8 }]]) });
  world.live(first!, { incarnation: `${first}-2` });
  world.round();
  assert.is(world.records.get(partition)!.record.leader, second);
});

test.run();
