import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { beginMove } from '../../../core/cluster/controller/move-replicas.ts';
import { MovedPartition } from './moved-partition.ts';

const names = ['n1', 'n2', 'n3', 'n4'];

/** The ways in which a leader loses its replica to the `target` nodes. */
const moves: Record<string, (cluster: MovedPartition, target: string[]) => void> = {
  'a growth': (cluster, target) => {
    const versioned = cluster.simulation.coordinator.now.records.get(1)!;
    cluster.beginMove(...names);
    cluster.operator().propose(1, beginMove(versioned, target, 'growth'), () => {});
  },
  'a drain': (cluster, target) => cluster.beginMove(...target),
};

for (const [cause, begin] of Object.entries(moves)) {
  test(`every send learns its outcome within half a second while ${cause} takes the leader's replica away`, async () => {
    const cluster = new MovedPartition(4);
    await cluster.start();
    const { time } = cluster.simulation;
    const leader = cluster.record.leader!;
    const target = names.filter((name) => name !== leader);

    begin(cluster, target);
    const waits: Promise<number>[] = [];
    let hasHandedOver = false;
    while (cluster.record.replicas.includes(leader)) {
      hasHandedOver ||= cluster.record.leader !== leader;
      const sentAt = time.now;
      const sending = cluster.client.send(1, 'orders', cluster.node(leader));
      waits.push(sending.then(() => time.now - sentAt));
      await cluster.pass(2);
    }
    const longestMs = Math.max(...(await cluster.wait(Promise.all(waits))));

    assert.ok(hasHandedOver, 'another node leads before the replica is taken away');
    const responses = cluster.trace.filter((line) => line.startsWith('carol sends to'));
    const unknown = responses.filter((line) => !/(confirmed|partition_unavailable)$/.test(line));
    assert.equal([responses.length, unknown], [waits.length + 1, []]);
    assert.ok(longestMs < 500, `${longestMs} ms`);
    await cluster.audit();
  });
}

test.run();
