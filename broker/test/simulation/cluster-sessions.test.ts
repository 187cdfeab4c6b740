import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { ClientSession } from '../../router/mqtt/client-session.ts';
import type { SessionSettings } from '../../router/mqtt/client-session-registry.ts';
import { nodeGoneMs } from '../../router/mqtt/session-sweeper.ts';
import type { NodeRouter } from '../../router/node-router.ts';
import { calmCluster } from './scenarios/calm-cluster.ts';
import { Simulation } from './simulation.ts';

const clean = { cleanStart: true, expiryMs: 0, will: undefined };

/** Three simulated nodes without random faults, with MQTT clients whose wills carry their ids. */
class Cluster extends Simulation {
  /** The connections that a node has ended, as `client reason`. */
  readonly ends: string[] = [];

  get wills(): string[] {
    return Array.from(this.models.get(1)!.published, ({ payload }) => payload);
  }

  attach(
    node: string,
    clients: readonly string[],
    more: Partial<SessionSettings> = {},
    token: Partial<Actor> = {},
  ) {
    const attach = async ({ sessions }: NodeRouter, client: string) => {
      const message = {
        name: 'gone',
        payload: Buffer.from(client),
        qos: 1,
        retain: false,
      } as const;
      const onEnded = (why: string) => {
        this.ends.push(`${client} ${why}`);
        session.detach({ sendWill: true });
      };
      const settings = {
        client,
        from: node,
        cleanStart: false,
        expiryMs: 3_600_000,
        will: { message, delayMs: 0 },
      };
      const session: ClientSession = await sessions.attach(
        { ...this.world.actor, ...token },
        { ...settings, ...more, onEnded },
      );
    };
    const attachAll = (router: unknown) =>
      Promise.all(clients.map((client) => attach(router as NodeRouter, client)));
    return this.wait('the CONNACKs', this.nodes.get(node)!.call(attachAll));
  }

  /**
   * Begins a CONNECT whose entry is committed, and whose response waits for `resume`. That resolves
   * with the outcome.
   */
  async stallAttach(node: string, client: string, response: 'lost' | 'late') {
    const gate = Promise.withResolvers<void>();
    const message = {
      name: 'gone',
      payload: Buffer.from('stalled'),
      qos: 1,
      retain: false,
    } as const;
    let isCommitted = false;
    const outcome = this.nodes.get(node)!.call((router) => {
      const { sessions } = router as NodeRouter;
      const append = sessions.log.append.bind(sessions.log);
      sessions.log.append = async (entry) => {
        sessions.log.append = append;
        await append(entry);
        isCommitted = true;
        await gate.promise;
        if (response === 'lost') {
          throw new BrokerError('outcome_unknown');
        }
      };
      const attachment = {
        ...clean,
        client,
        from: node,
        will: { message, delayMs: 0 },
        onEnded: () => {},
      };
      return sessions.attach(this.world.actor, attachment).then(
        () => 'accepted',
        ({ code }) => code,
      );
    });
    await this.pass('the CONNECT is committed', () => isCommitted);
    return () => {
      gate.resolve();
      return this.wait('the CONNACK', outcome);
    };
  }

  passMs(ms: number): Promise<void> {
    return this.wait('time itself', this.time.wait(ms));
  }
}

function testCluster(title: string, body: (cluster: Cluster) => Promise<void>): void {
  test(title, async () => {
    const change = calmCluster({ nodes: 3, latecomers: 0, copies: 3, minInSync: 2, partitions: 1 });
    const cluster = new Cluster(1, { cluster: true, change });
    for (const node of cluster.nodes.values()) {
      node.start();
    }
    await cluster.pass('the cluster is created', () => cluster.isServing());
    await body(cluster).finally(() => assert.equal(cluster.ledger.anomalies, []));
  });
}

for (const dead of ['n1', 'n2', 'n3']) {
  testCluster(
    `when ${dead} dies, each will of its clients is published once, and before a new CONNACK`,
    async (cluster) => {
      await cluster.attach(dead, ['back', 'gone']);
      cluster.nodes.get(dead)!.crash(false);
      await cluster.attach(dead === 'n1' ? 'n2' : 'n1', ['back']);
      assert.equal(cluster.wills, ['back']);
      await cluster.pass('the other will', () => cluster.wills.length > 1, 2 * nodeGoneMs);
      await cluster.wait('a start', cluster.nodes.get(dead)!.start());
      await cluster.passMs(nodeGoneMs);
      assert.equal(cluster.wills, ['back', 'gone']);
    },
  );
}

testCluster(
  'a token takes over a session on another node only if it covers that session',
  async (cluster) => {
    const tokenFor = (pattern: string) =>
      ({ scope: { pattern, rights: ['publish', 'consume'] } }) as const;
    const holdings = () => ({ token: undefined, filters: [{ filter: 'gone/#' }], will: undefined });
    await cluster.attach('n1', ['clean'], { ...clean, holdings });
    await cluster.attach('n1', ['stored']);
    for (const client of ['clean', 'stored']) {
      const attachment = { ...clean, client, from: 'n2', onEnded: () => {} };
      const attach = (router: unknown) =>
        (router as NodeRouter).sessions
          .attach({ ...cluster.world.actor, ...tokenFor('news') }, attachment)
          .catch(String);
      assert.match(
        String(await cluster.wait('the refusal', cluster.nodes.get('n2')!.call(attach))),
        'does not cover',
      );
    }
    assert.equal([cluster.ends, cluster.wills], [[], []]);
    await cluster.attach('n2', ['clean', 'stored'], clean, tokenFor('gone'));
    assert.equal(cluster.ends.toSorted(), ['clean takenOver', 'stored takenOver']);
  },
);

testCluster(
  '1,000 clients stay connected and send no will while the coordinator is unavailable for 60 s',
  async (cluster) => {
    for (const name of cluster.nodes.keys()) {
      await cluster.attach(
        name,
        Array.from({ length: 334 }, (_, n) => `${name}-${n}`),
      );
    }
    for (const node of cluster.nodes.values()) {
      node.cutSession();
    }
    await cluster.passMs(60_000);
    for (const node of cluster.nodes.values()) {
      node.mendSession();
      await cluster.passMs(3_000);
    }
    await cluster.passMs(2 * nodeGoneMs);
    assert.equal([cluster.wills, cluster.ends], [[], []]);
  },
);

testCluster(
  'a node that was frozen for too long closes its connections, and repeats no will',
  async (cluster) => {
    await cluster.attach('n2', ['frozen']);
    cluster.nodes.get('n2')!.pause();
    await cluster.pass('the will', () => cluster.wills.length > 0);
    cluster.nodes.get('n2')!.resume();
    await cluster.passMs(nodeGoneMs);
    assert.equal([cluster.wills, cluster.ends], [['frozen'], ['frozen detached']]);
  },
);

testCluster('a CONNECT whose response is lost is accepted by its retry', async (cluster) => {
  const resume = await cluster.stallAttach('n2', 'lamp', 'lost');
  assert.equal([await resume(), cluster.wills], ['accepted', []]);
});

for (const response of ['lost', 'late'] as const) {
  testCluster(
    `a replaced CONNECT whose response is ${response} is not recorded again`,
    async (cluster) => {
      const resume = await cluster.stallAttach('n2', 'lamp', response);
      await cluster.attach('n1', ['lamp']);
      assert.equal([await resume(), cluster.wills, cluster.ends], ['stale_lease', ['stalled'], []]);
    },
  );

  testCluster(
    `a CONNECT whose response is ${response} is refused when its will has been sent`,
    async (cluster) => {
      const resume = await cluster.stallAttach('n2', 'lamp', response);
      const judgeGone = (router: unknown) => {
        const { log } = (router as NodeRouter).sessions;
        return log.runtime.catalogClient
          .catchUp()
          .then(() => log.detach([...log.catalog.clients.values()][0]!));
      };
      await cluster.wait('the will', cluster.nodes.get('n1')!.call(judgeGone));
      await cluster.passMs(1_000);
      assert.equal([await resume(), cluster.wills], ['stale_lease', ['stalled']]);
    },
  );
}

testCluster('a will passes a full quota through every node', async (cluster) => {
  for (const node of cluster.nodes.keys()) {
    await cluster.attach(node, [node]);
  }
  await cluster.attach('n1', ['n1']);
  const fill = async (router: unknown) => {
    const { runtime, catalog } = (router as NodeRouter).sessions.log;
    const name = cluster.world.actor.user;
    await runtime.catalogClient.append({
      userDefined: { id: catalog.user(name)?.id ?? 0, name, quotas: { maxBytes: 1 } },
    });
  };
  await cluster.wait('the quota', cluster.nodes.get('n1')!.call(fill));
  await cluster.passMs(2_000);
  const { length } = cluster.wills;
  for (const node of cluster.nodes.keys()) {
    await cluster.attach(node, [node]);
  }
  assert.equal(cluster.wills.slice(length), ['n1', 'n2', 'n3']);
});

testCluster(
  'a clean client is taken over across nodes, and is let in without a majority',
  async (cluster) => {
    await cluster.attach('n1', ['earlier']);
    for (const node of ['n1', 'n2']) {
      await cluster.attach(node, ['clean'], clean);
    }
    assert.equal(cluster.ends, ['clean takenOver']);
    for (const node of ['n1', 'n2']) {
      cluster.nodes.get(node)!.crash(false);
    }
    const { now } = cluster.time;
    await cluster.attach('n3', ['clean', 'earlier'], clean);
    assert.ok(cluster.time.now - now < 5_000);
    for (const node of ['n1', 'n2']) {
      cluster.nodes.get(node)!.start();
    }
    await cluster.pass(
      'the earlier session ends',
      () => cluster.nodes.get('n3')!.runtime!.catalog.log.state.clients.size === 0,
    );
  },
);

test.run();
