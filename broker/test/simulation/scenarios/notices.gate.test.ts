// Receives that wait for a subscription with many partitions (backlog-watch.ts).
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PeerUnreachable } from '../../../runtime/membership/peer-network-types.ts';
import type { WatchResponse } from '../../../runtime/waiting/backlog-watch-protocol.ts';
import { WatchedCluster } from './watched-cluster.ts';

/** The time after which the leaders know all workers, and receives rely on notices. */
const settleMs = 1_500;

function scenario(title: string, body: (cluster: WatchedCluster) => Promise<void>, partitions = 3) {
  test(title, async () => {
    const cluster = new WatchedCluster(partitions);
    await cluster.start();
    await body(cluster);
  });
}

scenario(
  'a delivery from any of 32 partitions takes at most 5 calls between nodes',
  async (cluster) => {
    for (const node of ['n1', 'n2', 'n2', 'n2', 'n3', 'n3']) {
      cluster.work(node);
    }
    await cluster.idle(settleMs);

    for (let count = 1; count <= 20; count++) {
      cluster.calls.length = 0;
      await cluster.publish('n1', 'spread', { key: `k${count}` });
      await cluster.expectDone(count);
      await cluster.idle(30);
      assert.ok(cluster.calls.length <= 5, cluster.calls.join(' '));
    }
  },
  32,
);

scenario(
  'a receive with no or little wait finds a confirmed message without a notice',
  async (cluster) => {
    const [node] = cluster.followers;
    await cluster.wait('an empty response', cluster.receive(node, { waitMs: settleMs }));
    cluster.intercept = ({ type }) => (type === 'watch' ? new Promise(() => {}) : undefined);

    for (const waitMs of [0, 1]) {
      await cluster.publish(node, 'one');
      cluster.calls.length = 0;
      const received = await cluster.wait('a message', cluster.receive(node, { waitMs, max: 9 }));
      assert.is(received?.length, 1);
      assert.equal(cluster.calls.sort(), ['emptyPartitions', 'emptyPartitions', 'receive']);
    }
  },
  9,
);

scenario(
  'idle workers renew their long polls without a call, and every leader sees them',
  async (cluster) => {
    const { actor } = cluster;
    for (let index = 0; index < 10; index++) {
      await cluster.subscribe(`s${index}`, '#');
      cluster.work('n2', { waitMs: 1_000 }, `s${index}`);
      cluster.work('n2', { waitMs: 1_000 }, `s${index}`);
    }
    await cluster.idle(settleMs + 1_000);
    cluster.calls.length = 0;
    await cluster.idle(3_000);
    assert.equal(cluster.calls, []);

    const { id } = await cluster.at('n1', ({ subscriptions }) => subscriptions.get(actor, 's0'));
    const runners = [...cluster.nodes.values()].flatMap(({ runtime }) => runtime!.queueRunners);
    const leaders = runners.flatMap(({ machine }) => machine ?? []);
    assert.equal(
      leaders.map((leader) => leader.waitingFor(id).length),
      [2, 2, 2],
    );
    assert.not(
      leaders.some((leader) => leader.dispatcher(id)),
      'a partition has an open wait',
    );
  },
);

scenario(
  'a consumer is listed once while it waits for a paused backlog, and not after it has left',
  async (cluster) => {
    const { actor } = cluster;
    const waiting = async () => {
      const all = await cluster.at('n1', ({ subscriptions }) =>
        subscriptions.consumers(actor, 'all'),
      );
      return all.map((consumer) => consumer.waiting);
    };
    await cluster.at('n1', ({ subscriptions }) => subscriptions.pause(actor, 'all', true));
    await cluster.publish('n1', 'one');

    const receiving = cluster.receive(cluster.followers[0], { waitMs: 2_000 });
    await cluster.idle(settleMs);
    assert.equal(await waiting(), [1]);

    assert.equal(await cluster.wait('an empty response', receiving), []);
    await cluster.idle(2_500);
    assert.equal(await waiting(), []);
  },
);

scenario('workers at all nodes take turns, and share a batch', async (cluster) => {
  const [near, far] = cluster.followers;
  for (const [index, node] of [cluster.leader, near, near, far].entries()) {
    cluster.work(node, { consumer: String(index), max: 10 });
  }
  await cluster.idle(settleMs);

  for (let count = 1; count <= 12; count++) {
    await cluster.publish('n1', 'one');
    await cluster.expectDone(count);
  }
  assert.is(cluster.done.splice(0).sort().join(''), '000111222333');

  await cluster.publish('n1', 'one', { count: 8 });
  await cluster.expectDone(8);
  assert.is(cluster.done.sort().join(''), '00112233');
});

scenario(
  'a waiting worker gets a message that comes due, returns, or is resumed',
  async (cluster) => {
    const { actor, leader } = cluster;
    const pause = (paused: boolean) =>
      cluster.at('n1', ({ subscriptions }) => subscriptions.pause(actor, 'all', paused));
    await cluster.publish('n1', 'one', { count: 2 });
    const held = await cluster.wait('two messages', cluster.receive(leader, { max: 2 }));
    cluster.work(cluster.followers[0]);
    await cluster.idle(settleMs);

    const release = [held![0]!.lease];
    await cluster.wait('the release', cluster.settle(leader, { release }));
    await cluster.expectDone(1);
    const nack = [{ lease: held![1]!.lease, delayMs: 100, error: '' }];
    await cluster.wait('the nack', cluster.settle(leader, { nack }));
    await cluster.expectDone(2, 500);
    await cluster.publish('n1', 'one', {
      dueAt: Math.ceil(cluster.nodes.get(leader)!.runtime!.now) + 100,
    });
    await cluster.expectDone(3, 500);

    await pause(true);
    await cluster.publish('n1', 'one', { count: 2 });
    await cluster.idle(100);
    cluster.calls.length = 0;
    await cluster.idle(500);
    assert.equal([cluster.done.length, cluster.calls.includes('receive')], [3, false]);
    await pause(false);
    await cluster.expectDone(5);
  },
);

scenario('a lost notice strands no message', async (cluster) => {
  cluster.work(cluster.followers[0]);
  await cluster.idle(settleMs);

  let isLost = false;
  cluster.intercept = ({ type }, response) => {
    if (type === 'watch' && (response as WatchResponse).notices.length > 0 && !isLost) {
      isLost = true;
      throw new PeerUnreachable(cluster.leader, true);
    }
  };
  await cluster.publish('n1', 'one');
  await cluster.expectDone(1);
  assert.ok(isLost);
});

scenario('a notice that overtakes an older response stays valid', async (cluster) => {
  cluster.work(cluster.followers[0]);
  await cluster.idle(settleMs);

  const late = Promise.withResolvers<void>();
  cluster.intercept = ({ type }) => (type === 'request' ? late.promise : undefined);
  for (let count = 0; count < 2; count++) {
    await cluster.publish(cluster.leader, 'one');
    await cluster.idle(50);
  }
  late.resolve();
  await cluster.expectDone(2);
});

scenario(
  'a message goes to another node at once if the worker whose turn it is has left',
  async (cluster) => {
    const [stays, leaves] = cluster.followers;
    cluster.work(stays);
    await cluster.wait('an empty response', cluster.receive(leaves, { waitMs: settleMs }));

    const tookMs: number[] = [];
    const runtime = cluster.nodes.get(stays)!.runtime!;
    for (const count of [1, 2]) {
      await cluster.publish('n1', 'one');
      const begun = runtime.steadyNow;
      await cluster.expectDone(count);
      tookMs.push(runtime.steadyNow - begun);
    }
    assert.ok(Math.abs(tookMs[0]! - tookMs[1]!) < 15, String(tookMs));
  },
);

scenario(
  'a message goes to another node if the one whose turn it is stays silent',
  async (cluster) => {
    for (const node of cluster.followers) {
      cluster.work(node);
    }
    await cluster.idle(settleMs);

    let notified = 0;
    cluster.intercept = ({ type }, response) => {
      const hasNotice = type === 'watch' && (response as WatchResponse).notices.length > 0;
      return hasNotice && ++notified === 1 ? new Promise(() => {}) : undefined;
    };
    await cluster.publish('n1', 'one');
    await cluster.expectDone(1);
    assert.is(notified, 2);
  },
);

scenario(
  'a new leader announces the messages whose notice the old one could not deliver',
  async (cluster) => {
    const { actor, partition, leader } = cluster;
    const [node, next] = cluster.followers;
    await cluster.wait('an empty response', cluster.receive(node, { waitMs: settleMs }));

    cluster.intercept = ({ type }) => (type === 'watch' ? new Promise(() => {}) : undefined);
    await cluster.publish(leader, 'one');
    await cluster.idle(50);
    cluster.intercept = () => {};
    await cluster.at(leader, (router) => router.moveLeader(actor, partition, next));
    await cluster.idle(400);

    cluster.work(node);
    await cluster.expectDone(1, 100);
  },
);

for (const fault of ['crashes', 'freezes'] as const) {
  scenario(
    `a waiting worker gets the messages that were leased when their leader ${fault}`,
    async (cluster) => {
      const leader = cluster.nodes.get(cluster.leader)!;
      await cluster.publish('n1', 'one');
      await cluster.wait('a message', cluster.receive(leader.name));
      cluster.work(cluster.followers[0]);
      await cluster.idle(settleMs);

      if (fault === 'crashes') {
        leader.crash(false);
      } else {
        leader.pause();
      }
      await cluster.expectDone(1, 7_000);
    },
  );
}

scenario(
  'a message that was published behind a cut link arrives when the link is back',
  async (cluster) => {
    const { leader, streams } = cluster;
    const [node] = cluster.followers;
    cluster.work(node);
    await cluster.idle(settleMs);

    streams.cut(leader, node);
    streams.cut(node, leader);
    await cluster.publish(leader, 'one');
    await cluster.idle(500);
    streams.mendAll();
    await cluster.expectDone(1, 2_000);
  },
);

scenario('a waiting receive ends when its subscription is deleted', async (cluster) => {
  let hasEnded = false;
  const end = () => {
    hasEnded = true;
  };
  cluster.receive('n2').then(end, end);
  await cluster.idle(settleMs);

  await cluster.at('n1', ({ subscriptions }) => subscriptions.delete(cluster.actor, 'all'));
  await cluster.idle(100);
  assert.ok(hasEnded);
});

test.run();
