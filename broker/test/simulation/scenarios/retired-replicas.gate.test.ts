import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StorageError } from '../../../../storage-adapters/storage-adapter.ts';
import { backUp } from '../failures/disaster.ts';
import type { DiskCopy } from '../simulated-disk.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { keepMs, MovedPartition } from './moved-partition.ts';

/** A time in which a node deletes a retired replica, unless something holds it back. */
const longMs = keepMs + 4_000;
const revival = { id: 'revival', partitions: [1] };

/** Returns a cluster whose partition has just moved from n1 to n4. */
async function afterMove(): Promise<MovedPartition> {
  const cluster = new MovedPartition(4);
  await cluster.start();
  await cluster.moveTo('n2', 'n3', 'n4');
  return cluster;
}

const eventsOf = ({ runtime }: SimulatedNode) => JSON.stringify(runtime!.events.since());
const deletion = (cluster: MovedPartition) => cluster.until(() => !cluster.holds('n1'));

/** Checks that n1 has its replica again, and that no node has failed on the way. */
async function expectReturn(cluster: MovedPartition): Promise<void> {
  const stays = cluster.record.replicas.find((name) => name !== cluster.record.leader)!;
  await cluster.moveTo(...['n1', stays, cluster.record.leader!].sort());
  await cluster.send();
  await cluster.audit();
  assert.not.match(cluster.trace.join('\n'), /gives up|new storage id/);
}

test('a replica that has moved away is closed, kept for the set time, and then deleted with an event', async () => {
  const cluster = await afterMove();
  const runtime = cluster.node('n1').runtime!;

  await cluster.pass(keepMs - 500);
  assert.is(runtime.runner(1), undefined);
  assert.equal(runtime.membership.retired!.partitions, [1]);

  await cluster.pass(4_000);
  assert.not.ok(cluster.holds('n1'));
  assert.equal(runtime.membership.retired!.partitions, []);
  assert.ok(cluster.node('n1').disk.log(0).length > 0, 'the catalog stays');
  assert.match(eventsOf(cluster.node('n1')), 'replica_deleted');
  await cluster.audit();
});

test('a retired replica that a node finds at its start is deleted', async () => {
  const cluster = await afterMove();
  await cluster.wait(cluster.node('n1').stop());
  assert.ok(cluster.holds('n1'));

  await cluster.wait(cluster.node('n1').start());
  await deletion(cluster);
});

test('a retired replica stays while the partition misses a replica', async () => {
  const cluster = await afterMove();
  cluster.node('n4').crash();
  await cluster.pass(longMs);
  assert.ok(cluster.holds('n1'));

  cluster.node('n4').start();
  await deletion(cluster);
});

test('a retired replica stays if the leader cannot prove that it still leads', async () => {
  const cluster = await afterMove();
  const hasAsked = cluster.interceptConfirmation((ask) => {
    const { leader, replicas } = cluster.record;
    cluster.node(leader!).cutSession();
    for (const name of replicas.filter((one) => one !== leader)) {
      cluster.node(name).pause();
    }
    // Without this, n1 would learn from ZooKeeper that the members are gone.
    cluster.node('n1').cutSession();
    return ask();
  });

  await cluster.until(hasAsked);
  await cluster.pass(500);
  assert.ok(cluster.holds('n1'));
});

test('a retired replica stays if the leader has a newer record than its node', async () => {
  const cluster = await afterMove();
  const hasAsked = cluster.interceptConfirmation(async (ask) => {
    const { leader, replicas } = cluster.record;
    cluster.node('n1').cutSession();
    cluster.node(replicas.find((name) => name !== leader)!).crash(true);
    await cluster.simulation.time.wait(1_000);
    return ask();
  });

  await cluster.until(hasAsked);
  await cluster.pass(500);
  assert.ok(cluster.holds('n1'));
});

/** Mishaps between the leader's confirmation and its arrival. */
const mishaps: Record<string, (cluster: MovedPartition) => void> = {
  'a recovery begins': (cluster) => cluster.operator().recovery.request(revival, () => {}),
  'a member dies': (cluster) => cluster.node('n4').crash(true),
};

for (const [mishap, strike] of Object.entries(mishaps)) {
  test(`a retired replica stays if ${mishap} after the leader has confirmed`, async () => {
    const cluster = await afterMove();
    const hasAsked = cluster.interceptConfirmation(async (ask) => {
      const version = await ask();
      strike(cluster);
      await cluster.simulation.time.wait(2_000);
      return version;
    });

    await cluster.until(hasAsked);
    await cluster.pass(500);
    assert.ok(cluster.holds('n1'));
  });
}

test('a retired replica stays until a recovery has ended', async () => {
  const cluster = await afterMove();
  const session = cluster.operator();
  session.recovery.request(revival, () => {});
  await cluster.pass(longMs);
  assert.ok(cluster.holds('n1'));

  session.close();
  await deletion(cluster);
});

test('a retired replica stays if the records are of another timeline', async () => {
  const cluster = await afterMove();
  const calls = cluster.node('n1').runtime!.membership.coordinator.recovery!;
  const { inspect } = calls;
  calls.inspect = (respond) =>
    inspect((view) => respond({ ...view, history: { ...view.history, id: 'another' } }));

  await cluster.pass(longMs);
  assert.ok(cluster.holds('n1'));
});

test('a retired replica stays until the store has recorded the move', async () => {
  const cluster = await afterMove();
  cluster.node('n1').disk.freeBytes = 0;
  await cluster.pass(longMs);
  assert.ok(cluster.holds('n1'));

  cluster.node('n1').disk.freeBytes = Number.POSITIVE_INFINITY;
  await deletion(cluster);
});

test('a partition that moves back reopens the retired replica, and the next move starts a new wait', async () => {
  const cluster = await afterMove();
  await cluster.pass(2_500);
  await cluster.moveTo('n1', 'n2', 'n3');
  await cluster.pass(longMs);
  await cluster.moveTo('n2', 'n3', 'n4');
  await cluster.pass(keepMs - 500);

  assert.not.match(eventsOf(cluster.node('n1')), 'replica_deleted');
  await cluster.audit();
});

test('a leader does not take the empty log of a deleted replica for a loss', async () => {
  const cluster = new MovedPartition(4);
  await cluster.start();
  const { actor } = cluster.simulation.world;
  await cluster.wait(cluster.node('n2').call((router) => router.moveLeader(actor, 1, 'n2')));
  await cluster.moveTo('n2', 'n3', 'n4');

  await deletion(cluster);
  await expectReturn(cluster);
});

test('a partition that moves back during the deletion waits for its end, also on a full disk', async () => {
  const cluster = await afterMove();
  const { storage } = cluster.node('n1').runtime!;
  const remove = storage.removePartition.bind(storage);
  let attempts = 0;
  storage.removePartition = async (partition) => {
    attempts += 1;
    await remove(partition);
    if (attempts < 8) {
      throw new StorageError('full', 'the disk is full');
    }
  };

  await deletion(cluster);
  await expectReturn(cluster);
  assert.is(attempts, 8);
});

test('records from before the move do not fit a store that has deleted its replica', async () => {
  const cluster = new MovedPartition(6);
  await cluster.start();
  const { coordinator, nodes } = cluster.simulation;
  const before = coordinator.now;
  await cluster.moveTo('n4', 'n5', 'n6');
  await cluster.until(() => !['n1', 'n2', 'n3'].some((name) => cluster.holds(name)));

  for (const node of nodes.values()) {
    node.crash(false);
  }
  await cluster.pass(4_000);
  coordinator.restore(before);
  for (const name of ['n1', 'n2', 'n3']) {
    cluster.node(name).start();
  }
  await cluster.until(() => coordinator.announced.size === 3);

  // The models cannot follow a loss.
  cluster.simulation.ledger.isMuted = true;
  const { isEmpty, risk } = await cluster.recover();
  assert.is(isEmpty, true);
  assert.is(risk, 'confirmed messages may be only on n4, n5, n6');
});

test('a retired replica that a revival has missed is saved in a file before it is deleted', async () => {
  const cluster = new MovedPartition(5, { keepMovedReplicasMs: 60_000 });
  await cluster.start();
  await cluster.moveTo('n2', 'n3', 'n4');
  await cluster.pass(2_000);
  const n1 = cluster.node('n1');
  const saved: number[] = [];
  n1.keepAside = async (partitions) => String(saved.push(...partitions));

  cluster.simulation.ledger.isMuted = true;
  cluster.simulation.mayDistrust = true;
  n1.cutSession();
  for (const name of ['n2', 'n3', 'n4']) {
    cluster.node(name).loseDisk('wipe');
  }
  // The catalog goes on at n5, which has followed it. Only the data partition is lost.
  const { version, record } = cluster.simulation.coordinator.now.records.get(0)!;
  const inSync = [{ node: 'n5', storageId: cluster.node('n5').disk.storageId }];
  const atN5 = { ...record, replicas: ['n5'], inSync, minInSync: 1, nonce: 'at n5' };
  cluster.operator().propose(0, { version, record: atN5, alive: [] }, () => {});
  await cluster.pass(4_000);
  assert.is((await cluster.recover()).isEmpty, true);

  n1.mendSession();
  await cluster.until(() => n1.isDown);
  n1.start();
  await deletion(cluster);
  assert.ok(saved.includes(1));
});

// The worst order: the new nodes are backed up before they have the partition, and the old nodes as
// late as the setting allows. A second stands for a minute.
for (const [apartMs, isMissed] of [
  [14_000, false],
  [30_000, true],
] as const) {
  test(`backups that are ${apartMs / 1_000} of 15 s apart during a move ${isMissed ? 'miss' : 'have'} the partition`, async () => {
    const cluster = new MovedPartition(6, { keepMovedReplicasMs: 15_000 });
    await cluster.start();
    const { time, coordinator, ledger, history } = cluster.simulation;
    const backups = new Map<SimulatedNode, DiskCopy>();
    const backUpAll = async (...names: string[]) => {
      for (const node of names.map((name) => cluster.node(name))) {
        backups.set(node, await backUp(node));
      }
    };

    await backUpAll('n4', 'n5', 'n6');
    const confirmedEnd = history.log(1).length;
    const lateAt = time.now + apartMs;
    await cluster.moveTo('n4', 'n5', 'n6');
    await cluster.pass(lateAt - time.now);
    await backUpAll('n1', 'n2', 'n3');

    ledger.isMuted = true;
    for (const [node, backup] of backups) {
      node.crash(false);
      node.disk.replace(backup);
    }
    await cluster.pass(4_000);
    coordinator.restore(coordinator.empty);
    for (const node of backups.keys()) {
      node.start();
    }
    await cluster.until(() => coordinator.announced.size === 6);

    const { isEmpty, node } = await cluster.recover();
    assert.is(isEmpty, isMissed);
    assert.is(cluster.node(node).disk.log(1).length < confirmedEnd, isMissed);
  });
}

test.run();
