import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type MqttNode, numbers, testsOnOneNode } from '../mqtt/mqtt-node.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { grantPath, type Person, signUp } from './people.ts';

const testOnNode = testsOnOneNode();
const stays = (clientId: string) => ({
  clientId,
  clean: false,
  properties: { sessionExpiryInterval: 600 },
});
let count = 0;

/**
 * Ana and Leo have every permission to the names that begin with `shop`, and Ben to those that
 * begin with `lab`.
 */
interface Teams extends Record<'ana' | 'leo' | 'ben' | 'admin', Person> {
  readonly node: MqttNode;
  readonly shop: string;
  readonly lab: string;
  /** A level that no other test uses, so that a wildcard matches only this test's messages. */
  readonly level: string;
  /**
   * Publishes a retained message over MQTT, which creates a missing topic. The payload is the
   * topic's name.
   */
  report(topic: string): Promise<void>;
}

function testTeams(title: string, body: (teams: Teams) => Promise<void>) {
  testOnNode(`on a closed broker, ${title}`, async (node) => {
    const id = ++count;
    await node.call('PATCH', '/cluster/settings', { closed: true });
    const join = (name: string) => signUp(node, `${name}${id}`, { admin: name === 'admin' });
    const [ana, leo, ben, admin] = await Promise.all([
      join('ana'),
      join('leo'),
      join('ben'),
      join('admin'),
    ]);
    const shop = `shop${id}.`;
    const lab = `lab${id}.`;
    const level = `SENSOR${id}`;
    const rights = ['publish', 'consume', 'admin'];
    for (const { name } of [ana, leo]) {
      await node.call('PUT', grantPath(name, `${shop}*`), { rights });
    }
    await node.call('PUT', grantPath(ben.name, `${lab}*`), { rights });
    const report = async (topic: string) => {
      const device = await (topic.startsWith(shop)
        ? ana
        : topic.startsWith(lab)
          ? ben
          : admin
      ).connect();
      assert.is(await device.publish(`${topic}/${level}`, topic, { retain: true }), 0);
      await device.disconnect();
    };
    await body({ node, ana, leo, ben, admin, shop, lab, level, report });
  });
}

for (const kind of ['clean', 'persistent']) {
  testTeams(
    `a wildcard of a ${kind} session gets the old and new topics that its user may read`,
    async (teams) => {
      const { leo, admin, shop, lab, level, report } = teams;
      for (const topic of [`${lab}old`, `${shop}old`]) {
        await report(topic);
      }
      const [team, all] = await Promise.all(
        [leo, admin].map((one) => one.connect(kind === 'clean' ? {} : stays('a'))),
      );
      await team!.subscribe('#');
      await all!.subscribe(`+/${level}`);
      assert.equal(await team!.payloads(1), [`${shop}old`]);
      assert.equal((await all!.payloads(2)).sort(), [`${lab}old`, `${shop}old`]);
      for (const topic of [`${lab}new`, `${shop}new`]) {
        await report(topic);
      }
      assert.equal((await all!.payloads(2)).sort(), [`${lab}new`, `${shop}new`]);
      assert.equal(await team!.payloads(1), [`${shop}new`]);
      await team!.ping();
      assert.equal(team!.packets, []);
    },
  );
}

testTeams(
  "an absent session with # keeps none of another team's messages",
  async ({ leo, shop, lab, report }) => {
    const logger = await leo.connect(stays('logger'));
    await logger.subscribe('#');
    await logger.disconnect();
    for (const topic of [`${lab}a`, `${shop}a`, `${shop.slice(0, -1)}x`]) {
      await report(topic);
    }
    assert.is((await leo.call('GET', `/clients/${leo.name}/logger`)).body.waiting, 1);
    assert.equal(await (await leo.connect(stays('logger'))).payloads(1), [`${shop}a`]);
  },
);

testTeams(
  'an owner without a grant gets the own topic through #',
  async ({ node, ana, shop, level, report }) => {
    await report(`${shop}own`);
    await node.call('DELETE', grantPath(ana.name, `${shop}*`));
    const logger = await ana.connect(stays('logger'));
    await logger.subscribe('#');
    await ana.publish(`${shop}own/${level}`, 'new');
    assert.equal(await logger.payloads(2), [`${shop}own`, 'new']);
  },
);

testTeams(
  'a session with # follows a grant that is given and taken',
  async ({ node, leo, shop, lab, report }) => {
    const logger = await leo.connect(stays('logger'));
    await logger.subscribe('#');
    await logger.disconnect();
    await node.call('PUT', grantPath(leo.name, `${lab}*`), { rights: ['consume'] });
    await waitUntil('the session collects a message', async () => {
      await report(`${lab}a`);
      return (await leo.call('GET', `/clients/${leo.name}/logger`)).body.waiting > 0;
    });
    await node.call('DELETE', grantPath(leo.name, `${lab}*`));
    const back = await leo.connect(stays('logger'));
    for (const _ of [1, 2]) {
      await report(`${shop}a`);
      assert.equal(await back.payloads(1), [`${shop}a`]);
    }
  },
);

testTeams('retained messages and feeds over REST follow the same rule', async (teams) => {
  const { leo, admin, shop, lab, level, report } = teams;
  const filter = `filter=${encodeURIComponent(`+/${level}`)}`;
  const topicsOf = async (reader: Person, path: string) =>
    (await reader.call('GET', path)).body.messages.map(
      ({ address }: { address: string }) => address.split('/')[0],
    );
  const { cursor } = (await leo.call('GET', `/feed?${filter}`)).body;
  for (const topic of [`${lab}a`, `${shop}a`]) {
    await report(topic);
  }
  assert.equal(await topicsOf(leo, `/feed?${filter}&cursor=${cursor}`), [`${shop}a`]);
  assert.equal(await topicsOf(leo, `/retained?${filter}`), [`${shop}a`]);
  assert.equal((await topicsOf(admin, `/retained?${filter}`)).sort(), [`${lab}a`, `${shop}a`]);
});

/** The subscription behind the one `$share` group whose name is `level`, as an admin sees it. */
const groupOf = async ({ node, level }: Teams) =>
  (await node.call('GET', `/subscriptions?prefix=${level}.share-`)).subscriptions[0];

for (const filter of ['#', '+/LEVEL']) {
  testTeams(
    `$share/g/${filter} gives each team the old and new topics that it may read`,
    async (teams) => {
      const { ana, leo, ben, shop, lab, level, report } = teams;
      const share = `$share/${level}/${filter.replace('LEVEL', level)}`;
      await report(`${shop}old`);
      const first = await ana.connect();
      const second = await leo.connect();
      assert.equal([await first.subscribe(share), await second.subscribe(share)], [1, 1]);
      const other = await ben.connect();
      assert.is(await other.subscribe(share), 1);
      await first.disconnect();
      for (const topic of [`${lab}a`, `${shop}old`, `${shop}new`]) {
        await report(topic);
      }
      assert.equal((await second.payloads(2)).sort(), [`${shop}new`, `${shop}old`]);
      assert.equal(await other.payloads(1), [`${lab}a`]);
      assert.is((await groupOf(teams)).counts.accepted, 3);
    },
  );
}

testTeams(
  "an admin's group takes every topic, and no grant for its name opens it",
  async (teams) => {
    const { node, admin, ben, shop, lab, level, report } = teams;
    const member = await admin.connect(stays('all'));
    await member.subscribe(`$share/${level}/+/${level}`);
    await member.disconnect();
    for (const topic of [`${lab}a`, `${shop}a`]) {
      await report(topic);
    }
    const path = `/subscriptions/${(await groupOf(teams)).name}`;
    await node.call('PUT', grantPath(ben.name, `${level}*`), { rights: ['consume', 'admin'] });
    await node.call('PATCH', path, { private: false });
    assert.is((await ben.call('GET', `${path}/messages`)).status, 403);
    assert.is((await ben.call('POST', `${path}/receive`, { waitMs: 0 })).status, 403);
    assert.equal((await (await admin.connect(stays('all'))).payloads(2)).sort(), [
      `${lab}a`,
      `${shop}a`,
    ]);
  },
);

testTeams(
  'a member that loses its permission gets nothing, and the others get every message',
  async (teams) => {
    const { node, ana, leo, shop, level, report } = teams;
    const share = `$share/${level}/#`;
    const leaver = await leo.connect({ clientId: 'leaver' });
    const stayer = await ana.connect(stays('stayer'));
    for (const member of [leaver, stayer]) {
      await member.subscribe(share);
    }
    await stayer.disconnect();
    await node.call('DELETE', grantPath(leo.name, `${shop}*`));
    for (const topic of ['a', 'b', 'c']) {
      await report(shop + topic);
    }
    for (const _ of numbers(4)) {
      await node.router.shareGroupLifecycle.check();
    }
    await leaver.ping();
    assert.equal([leaver.packets, (await groupOf(teams)).counts.acked], [[], 0]);
    assert.is(new Set(await (await ana.connect(stays('stayer'))).payloads(3)).size, 3);
  },
);

testTeams(
  'a group takes a topic while any member may read it, and then drops its messages',
  async (teams) => {
    const { node, ana, leo, shop, lab, level, report } = teams;
    const accepted = async (topic: string) => {
      for (const _ of numbers(4)) {
        await node.router.shareGroupLifecycle.check();
      }
      await report(topic);
      return (await groupOf(teams)).counts.accepted;
    };
    for (const person of [ana, leo]) {
      const member = await person.connect(stays('member'));
      await member.subscribe(`$share/${level}/#`);
      await member.disconnect();
    }
    assert.is(await accepted(`${lab}a`), 0);
    await node.call('PUT', grantPath(ana.name, `${lab}*`), { rights: ['consume'] });
    assert.is(await accepted(`${lab}a`), 1);
    await node.call('DELETE', grantPath(ana.name, `${lab}*`));
    assert.equal([await accepted(`${lab}a`), await accepted(`${shop}a`)], [1, 2]);
    const member = await leo.connect(stays('member'));
    assert.equal(await member.payloads(1), [`${shop}a`]);
    const problem = async () =>
      (await leo.call('GET', `/clients/${leo.name}/member`)).body.problems?.[0]?.text ?? '';
    await waitUntil('the member reports the drop', async () =>
      (await problem()).includes('no member may read'),
    );
    await waitUntil(
      'the message of the shop is acked',
      async () => (await groupOf(teams)).counts.acked === 1,
    );
    assert.is((await groupOf(teams)).counts.dropped, 1);
  },
);

for (const first of ['ana', 'ben'] as const) {
  testTeams(
    `a member returns to its group, and passes the backlog of another, if ${first} came first`,
    async (teams) => {
      const { node, ana, ben, shop, lab, level, report } = teams;
      const share = `$share/${level}/+/${level}`;
      const join = async (person: Person) => {
        const member = await person.connect(person === ana ? stays('member') : {});
        assert.is(await member.subscribe(share), 1);
        return member;
      };
      const members = [await join(teams[first]), await join(first === 'ana' ? ben : ana)];
      for (const member of members) {
        await member.disconnect();
      }
      for (const _ of numbers(4)) {
        await node.router.shareGroupLifecycle.check();
      }
      await report(`${shop}a`);
      const messages = numbers(500).map((payload) => ({ path: level, payload }));
      await ana.call('POST', `/topics/${shop}a/messages`, { messages });
      const worker = await join(ben);
      await report(`${lab}a`);
      assert.equal(await worker.payloads(1), [`${lab}a`]);
      const path = `/subscriptions/${(await groupOf(teams)).name}`;
      assert.is((await node.call('GET', `${path}/messages?limit=1`)).messages[0].attempts, 0);
      assert.is(new Set(await (await ana.connect(stays('member'))).payloads(501)).size, 501);
      assert.equal(worker.packets, []);
    },
  );
}

testTeams(
  "a group's message from a deleted private topic does not reach the next owner of that name",
  async (teams) => {
    const { node, ana, shop, level, report } = teams;
    const member = await ana.connect(stays('member'));
    await member.subscribe(`$share/${level}/#`);
    await member.disconnect();
    await report(`${shop}a`);
    await node.call('DELETE', `/topics/${shop}a`);
    await node.call('POST', '/topics', { name: `${shop}a` });
    await ana.publish(`${shop}a/x`, 'second');
    assert.equal(await (await ana.connect(stays('member'))).payloads(1), ['second']);
  },
);

test.run();
