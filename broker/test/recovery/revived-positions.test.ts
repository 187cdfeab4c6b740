import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { MessageSupplier } from '../../listeners/mqtt/outbox.ts';
import {
  type PersistentSessionClient,
  PersistentSessionSender,
} from '../../listeners/mqtt/persistent-session-sender.ts';
import type { NodeRouter } from '../../router/node-router.ts';
import { SimulatedCluster } from './simulated-cluster.ts';

const numbered = (word: string, count: number) =>
  Array.from({ length: count }, (_, index) => `${word} ${index}`);

/**
 * Two simulated nodes with a replication factor of 1. n1 has the catalog and the clients, and n2
 * has the messages.
 */
class Cluster {
  readonly simulated: SimulatedCluster;
  readonly actor: Actor;

  constructor(simulated: SimulatedCluster) {
    this.simulated = simulated;
    this.actor = simulated.world.actor;
  }

  call<T>(work: (router: NodeRouter) => Promise<T>): Promise<T> {
    return this.simulated.at('n1', (router) => work(router as NodeRouter));
  }

  async publish(name: string, payloads: readonly string[]): Promise<void> {
    const messages = payloads.map(
      (text) => ({ name, payload: Buffer.from(text), qos: 1, retain: false }) as const,
    );
    const results = await this.call(({ mqttTopics }) => mqttTopics.publish(this.actor, messages));
    assert.not.ok(results.some((result) => 'error' in result));
  }

  async losePartition(): Promise<void> {
    assert.is(this.simulated.coordinator.now.records.get(1)?.record.leader, 'n2');
    await this.simulated.kill('n2');
  }

  async revive(): Promise<void> {
    await this.simulated.recover(['n1'], { partitions: [1] });
    await this.simulated.serve('n1');
  }

  /** Connects a persistent session. It acks nothing by itself. */
  async connect() {
    const device = { payloads: [] as string[], ends: [] as string[], acks: [] as (() => void)[] };
    const owners: MessageSupplier[] = [];
    const outbox: PersistentSessionClient['outbox'] = {
      inFlight: 0,
      inFlightMax: 100,
      hasCapacityFor: () => true,
      addSource() {},
      reserve: (source) => owners.push(source),
      free() {},
      release() {},
      publish({ message }, _, packetId = 0) {
        device.payloads.push(Buffer.from(message.payload).toString());
        device.acks.push(() => owners[packetId - 1]!.acknowledged(packetId, 'puback'));
        return true;
      },
    };
    await this.call(async ({ sessions, mqttTopics }) => {
      const { actor } = this;
      const onEnded = (why: string) => {
        device.ends.push(why);
        pump.stop().then(() => session.detach({ sendWill: false }));
      };
      const settings = {
        client: 'device',
        from: 'here',
        cleanStart: false,
        expiryMs: 3_600_000,
        onEnded,
      };
      const session = await sessions.attach(actor, settings);
      await mqttTopics.prepare(actor, 'news');
      const routes = mqttTopics.routesOf(actor, 'news');
      await session.subscribe(
        [{ filter: 'news', qos: 1, flags: 0, subscriptionId: 0, routes }],
        [],
      );
      const pump: PersistentSessionSender = new PersistentSessionSender(session, {
        outbox,
        subscriptions: { match: () => ({ qos: 1, retain: false, subscriptionIds: [] }) },
        memory: { add() {}, hasRoom: () => true },
        mayRead: () => true,
        close() {},
      });
      await pump.restore();
      pump.start();
    });
    return device;
  }

  async expectSoon(actual: readonly unknown[], expected: readonly unknown[]): Promise<void> {
    await this.simulated.pass(
      'the expected values',
      () => actual.length >= expected.length,
      20_000,
    );
    assert.equal(actual, expected);
  }
}

function testCluster(title: string, body: (cluster: Cluster) => Promise<void>): void {
  test(title, async () => {
    const simulated = await SimulatedCluster.found({
      nodes: 2,
      latecomers: 0,
      copies: 1,
      minInSync: 1,
      partitions: 1,
    });
    await body(new Cluster(simulated));
  });
}

testCluster('a live reader gets every message of a revived partition, once', async (cluster) => {
  const seen: string[] = [];
  await cluster.call(async ({ mqttTopics }) => {
    const reader = mqttTopics.openReader({
      deliver: (messages) =>
        seen.push(...messages.map(({ payload }) => Buffer.from(payload).toString())),
      missed: () => seen.push('missed'),
      revived: () => seen.push('revived'),
    });
    await reader.watch('news', new AbortController().signal);
  });
  await cluster.publish('news', numbered('old', 8));
  await cluster.expectSoon(seen, numbered('old', 8));
  await cluster.losePartition();
  const during = cluster.simulated.node('n1').call((router) => {
    const message = {
      name: 'news',
      payload: Buffer.from('during'),
      qos: 1,
      retain: false,
    } as const;
    return (router as NodeRouter).mqttTopics.publish(cluster.actor, [message]);
  });
  await cluster.revive();
  await cluster.simulated.wait('the message that waited', during);
  await cluster.publish('news', numbered('new', 3));
  await cluster.expectSoon(seen, [
    ...numbered('old', 8),
    'revived',
    'during',
    ...numbered('new', 3),
  ]);
});

for (const acks of ['no acks', 'acks that wait for a leader', 'late acks']) {
  testCluster(
    `a revival ends a session's connection with ${acks}, and the next gets all new messages`,
    async (cluster) => {
      const first = await cluster.connect();
      await cluster.publish('news', numbered('old', 8));
      await cluster.expectSoon(first.payloads, numbered('old', 8));
      const ackAll = () => cluster.call(async () => first.acks.map((ack) => ack()));
      await cluster.losePartition();
      if (acks === 'acks that wait for a leader') {
        await ackAll();
      }
      await cluster.revive();
      await cluster.publish('news', numbered('new', 6));
      if (acks === 'late acks') {
        await ackAll();
      }
      await cluster.expectSoon(first.ends, ['revived']);
      const second = await cluster.connect();
      await cluster.publish('news', ['more']);
      await cluster.expectSoon(second.payloads, [...numbered('new', 6), 'more']);
    },
  );
}

testCluster('the address tree shows the addresses of the revived log', async (cluster) => {
  const addresses = async () => {
    const { rows } = await cluster.call(({ topics }) =>
      topics.addresses(cluster.actor, { under: 'news' }),
    );
    return rows.map(({ address }) => address);
  };
  await cluster.publish('news/old', numbered('old', 8));
  assert.equal(await addresses(), ['news/old']);
  await cluster.losePartition();
  await cluster.revive();
  await cluster.publish('news/new', ['new']);
  assert.equal(await addresses(), ['news/new']);
});

testCluster(
  'a feed reports a gap after a revival, and then shows the new messages',
  async (cluster) => {
    const { signal } = new AbortController();
    const poll = (cursor?: string) =>
      cluster.call((router) =>
        router.feed(cluster.actor, { filter: 'news', cursor, waitMs: 1_000 }, signal),
      );
    const opened = await poll();
    await cluster.publish('news', numbered('old', 8));
    const old = await poll(opened.cursor);
    await cluster.losePartition();
    await cluster.revive();
    const { gap, cursor } = await poll(old.cursor);
    await cluster.publish('news', numbered('new', 3));
    assert.equal([old.messages.length, gap, (await poll(cursor)).messages.length], [8, true, 3]);
  },
);

test.run();
