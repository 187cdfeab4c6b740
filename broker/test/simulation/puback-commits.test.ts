import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { canonicalFiltersOf } from '../../core/routing/topic-filter.ts';
import type { MessageSupplier } from '../../listeners/mqtt/outbox.ts';
import {
  type PersistentSessionClient,
  PersistentSessionSender,
} from '../../listeners/mqtt/persistent-session-sender.ts';
import type { NodeRouter } from '../../router/node-router.ts';
import { withLimits } from '../../router/test/mqtt-calls.ts';
import { calmCluster } from './scenarios/calm-cluster.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { Simulation } from './simulation.ts';

/** A client that responds to each message with a PUBACK at once. */
function ackingClient(): PersistentSessionClient {
  let source: MessageSupplier;
  let lastId = 0;
  const outbox: PersistentSessionClient['outbox'] = {
    inFlight: 0,
    inFlightMax: 20,
    hasCapacityFor: () => true,
    addSource: (added) => (source = added),
    reserve: () => ++lastId,
    free() {},
    release() {},
    publish(_publication, _how, packetId = 0) {
      queueMicrotask(() => source.acknowledged(packetId, 'puback'));
      return true;
    },
  };
  return {
    outbox,
    subscriptions: { match: () => ({ qos: 1, retain: false, subscriptionIds: [] }) },
    memory: { add() {}, hasRoom: () => true },
    mayRead: () => true,
    close: (_reason, text) => assert.unreachable(text),
  };
}

/** Three simulated nodes with one data partition, and one persistent session. */
class Cluster extends Simulation {
  #session = 0;

  get acked(): number {
    return this.models.get(1)!.inboxes.countsOf(this.#session).acked;
  }

  node(role: 'leader' | 'follower'): SimulatedNode {
    const isLeader = role === 'leader';
    return [...this.nodes.values()].find(
      ({ runtime }) => runtime?.runner(1)?.isServing === isLeader,
    )!;
  }

  subscribe(node: SimulatedNode) {
    const settings = { client: 'lamp', from: 'here', cleanStart: false, expiryMs: 3_600_000 };
    const filter = { filter: 'home', qos: 1, flags: 0, subscriptionId: 0 };
    const subscribing = node.call(async (router) => {
      const { sessions, topics } = router as NodeRouter;
      await topics.create(this.world.actor, 'home', {});
      const session = await sessions.attach(this.world.actor, { ...settings, onEnded() {} });
      await session.subscribe([{ ...filter, routes: canonicalFiltersOf('home')! }], []);
      this.#session = session.id;

      const pump = new PersistentSessionSender(session, ackingClient());
      await pump.restore();
      pump.start();
    });
    return this.wait('the SUBACK', subscribing);
  }

  /** Publishes a message, and lets some time pass. */
  async publish(delayMs: number): Promise<void> {
    const message = { name: 'home', payload: Buffer.from('on'), qos: 1, retain: false } as const;
    void this.node('leader').call((router) =>
      (router as NodeRouter).mqttTopics.publish(this.world.actor, [message]),
    );
    await this.wait('time itself', this.time.wait(delayMs));
  }
}

async function withSubscriberOn(
  role: 'leader' | 'follower',
  body: (cluster: Cluster) => Promise<void>,
): Promise<void> {
  const calm = calmCluster({ nodes: 3, latecomers: 0, copies: 3, minInSync: 2, partitions: 1 });
  const noPruning = { checkpointEntries: 10_000, historyBytes: 1e6, historyMs: 600_000 };
  const cluster = new Cluster(1, {
    cluster: true,
    change: (drawn) => ({ ...calm(drawn), ...noPruning }),
  });
  for (const node of cluster.nodes.values()) {
    node.start();
  }
  await cluster.pass('the cluster is created', () => cluster.isServing());
  await cluster.subscribe(cluster.node(role));
  await body(cluster);
  assert.equal(cluster.ledger.anomalies, []);
}

function countSyncs({ runtime }: SimulatedNode): { count: number } {
  const syncs = { count: 0 };
  const { storage } = runtime!;
  const append = storage.append.bind(storage);
  storage.append = (batches) => {
    syncs.count += 1;
    return append(batches);
  };
  return syncs;
}

for (const role of ['leader', 'follower'] as const) {
  test(`100 messages per second to a session on the ${role} cost each replica at most 120 syncs`, () =>
    withSubscriberOn(role, async (cluster) => {
      const syncs = Array.from(cluster.nodes.values(), countSyncs);
      for (let sent = 0; sent < 100; sent++) {
        await cluster.publish(10);
      }
      await cluster.pass('all are acked', () => cluster.acked === 100);
      assert.equal(
        syncs.filter(({ count }) => count > 120),
        [],
      );
    }));
}

test('a PUBACK that finds no other commit gets its own after its wait', () =>
  withSubscriberOn('leader', async (cluster) => {
    await cluster.publish(limits.ackWaitMs);
    assert.is(cluster.acked, 0);
    await cluster.wait('the commit', cluster.time.wait(20));
    assert.is(cluster.acked, 1);
  }));

/** Runs `body` while a PUBACK from another node waits at the leader, with no end in sight. */
const withWaitingAck = (body: (cluster: Cluster) => Promise<void>) =>
  withLimits({ ackWaitMs: 600_000 }, () =>
    withSubscriberOn('follower', async (cluster) => {
      await cluster.publish(100);
      assert.is(cluster.acked, 0);
      await body(cluster);
    }),
  );

test('a leader that hands over commits the waiting PUBACKs first', () =>
  withWaitingAck(async (cluster) => {
    const stopped = cluster.node('leader').stop();
    await cluster.pass('the ack is committed', () => cluster.acked === 1, 100);
    await cluster.wait('the stop', stopped);
  }));

test('a PUBACK that waits at a leader which dies reaches the next leader', () =>
  withWaitingAck(async (cluster) => {
    cluster.node('leader').crash(true);
    await withLimits({ ackWaitMs: 25 }, () =>
      cluster.pass('the ack is committed', () => cluster.acked === 1),
    );
  }));

test.run();
