import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry } from '../../../proto/log/protobuf-types.ts';
import type { Router } from '../../router/router-interface.ts';
import { Random } from './random.ts';
import { calmCluster } from './scenarios/calm-cluster.ts';
import { Simulation } from './simulation.ts';

/** Set `RESTART_SEEDS` for a longer run. */
const seeds = Number(process.env.RESTART_SEEDS ?? 3);
const never = new AbortController().signal;
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };

for (const cluster of [false, true]) {
  test(`${cluster ? 'a cluster' : 'a node'} with late acks and clean restarts keeps every message and the order of keys`, async () => {
    const seen = { resumed: 0, kept: 0 };
    for (let seed = 1; seed <= seeds; seed++) {
      const simulation = new Simulation(seed, {
        cluster,
        change: (profile) => {
          const slow = <T>(consumers: readonly T[]) =>
            consumers.map((habits) => ({ ...habits, isSlow: true }));
          const topics = profile.topics && {
            ...profile.topics,
            consumers: slow(profile.topics.consumers),
          };
          const faults = {
            faultEveryMs: 4_000,
            faultWeights: { ...profile.faultWeights, stop: 6 },
          };
          return {
            ...profile,
            ...faults,
            durationMs: 20_000,
            topics,
            consumers: slow(profile.consumers),
          };
        },
      });
      assert.equal((await simulation.run()).anomalies, [], `seed ${seed}`);
      for (const partition of simulation.models.keys()) {
        for (const { bytes } of simulation.history.log(partition)) {
          const { returned, leases } = Entry.decode(bytes);
          if (returned?.messages?.[0]?.reason === 'resumed') {
            seen.resumed += 1;
          }
          if (leases?.leases?.[0]?.leftMs) {
            seen.kept += 1;
          }
        }
      }
    }
    assert.ok(seen.resumed > 0 && seen.kept > 0, JSON.stringify(seen));
  });
}

/**
 * Stops all nodes for longer than a lease, `gapMs` apart. Returns the queues whose lease was not
 * kept.
 */
async function stopEverything(seed: number, copies: number, gapMs: number): Promise<string[]> {
  const random = new Random(seed);
  const calm = calmCluster({
    nodes: 3,
    latecomers: 0,
    copies,
    minInSync: Math.min(copies, 2),
    partitions: 3,
  });
  const simulation = new Simulation(seed, { cluster: true, change: calm });
  const { actor, time, ledger } = simulation.world;
  const nodes = [...simulation.nodes.values()];
  const call = async <T>(work: (router: Router) => Promise<T>) =>
    (await simulation.wait('a call', nodes[0]!.call(work)))!;
  const request = { max: 1, waitMs: 0, leaseMs: 60_000, consumer: 'worker' };
  const receive = (queue: string) =>
    call(({ queues }) => queues.receive(actor, queue, request, never));
  for (const node of nodes) {
    node.start();
  }
  await simulation.pass('a cluster', () => simulation.isServing());
  const leases = new Map<string, string>();
  for (const queue of ['a', 'b', 'c', 'd', 'e', 'f']) {
    await call((router) => router.createQueue(actor, queue, {}));
    const message = {
      queue,
      contentType: 'text/plain',
      headers: [],
      key: '',
      dueAt: 0,
      sequence: undefined,
    };
    ledger.sendAsked(queue, { target: queue, dueAt: 0, dedupId: undefined, at: time.now });
    await call((router) => router.send(actor, [{ ...message, payload: Buffer.from(queue) }], {}));
    leases.set(queue, (await receive(queue))[0]!.lease);
  }
  const stops = nodes.map((node, index) =>
    time.wait(index * gapMs + random.between(0, 20)).then(() => node.stop()),
  );
  await simulation.wait('the stops', Promise.all(stops));
  await simulation.wait('the downtime', time.wait(90_000));
  for (const node of nodes) {
    void time.wait(random.between(0, 2_000)).then(() => node.start());
  }
  await simulation.pass('a cluster again', () => simulation.isServing());
  await simulation.wait('a while', time.wait(1_000));
  const violations: string[] = [];
  for (const [queue, lease] of leases) {
    const again = await receive(queue);
    const [result] = await call(({ queues }) =>
      queues.settle(actor, queue, { ...nothing, ack: [lease] }),
    );
    if (again.length > 0 || 'error' in result!) {
      violations.push(queue);
    }
  }
  return [...violations, ...ledger.anomalies.map(({ kind, detail }) => `${kind}: ${detail}`)];
}

for (const copies of [1, 3]) {
  for (const gapMs of [0, 300, 5_000]) {
    test(`leases outlast a stop of all nodes, ${gapMs} ms apart, with ${copies} of each partition`, async () => {
      const violations: string[] = [];
      for (let seed = 1; seed <= seeds; seed++) {
        for (const violation of await stopEverything(seed, copies, gapMs)) {
          violations.push(`seed ${seed}: ${violation}`);
        }
      }
      assert.is(violations.join(), '');
    });
  }
}

test.run();
