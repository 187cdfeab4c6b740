import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { testsOnOneNode } from '../mqtt/mqtt-node.ts';
import type { PacketClient } from '../mqtt/packet-client.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { grantPath, type Person, signUp } from './people.ts';

const testOnNode = testsOnOneNode();
const accepted = 0;
const notAuthorized = 0x87;
let count = 0;

/** Defines a test with a new private topic of `owner`, and two more users. */
function testFleet(
  title: string,
  body: (people: Record<'owner' | 'ben' | 'leo' | 'admin', Person>, topic: string) => Promise<void>,
) {
  testOnNode(title, async (node) => {
    const id = ++count;
    const [owner, ben, leo, admin] = await Promise.all([
      signUp(node, `owner${id}`),
      signUp(node, `ben${id}`),
      signUp(node, `leo${id}`),
      signUp(node, `admin${id}`, { admin: true }),
    ]);
    await owner.call('POST', '/topics', { name: `fleet${id}`, private: true });
    await body({ owner, ben, leo, admin }, `fleet${id}`);
  });
}

const grant = (by: Person, user: string, pattern: string, ...rights: string[]) =>
  by.call('PUT', grantPath(user, pattern), { rights });
const addressesOf = ({ body }: { body: { messages: { address: string }[] } }) =>
  body.messages.map(({ address }) => address).sort();
const query = (fields: Record<string, string>) => new URLSearchParams(fields);

testFleet(
  'a device publishes below its own name only, over MQTT, over REST and by its will',
  async ({ owner, ben, leo }, fleet) => {
    await grant(owner, '*', `${fleet}/%u/#`, 'publish');
    const device = await ben.connect();
    assert.is(await device.publish(`${fleet}/${ben.name}/phone`, 'here'), accepted);
    assert.is(await device.publish(`${fleet}/${leo.name}/phone`, 'forged'), notAuthorized);
    assert.is(await device.publish(fleet, 'forged'), notAuthorized);
    assert.is(await ben.publish(`${fleet}/${ben.name}/web`, 'here'), undefined);
    assert.is(await ben.publish(`${fleet}/${leo.name}/web`, 'forged'), 'forbidden');
    const will = (user: string) => ({
      will: { topic: `${fleet}/${user}/state`, payload: Buffer.from('gone') },
    });
    assert.is((await ben.connect(will(leo.name))).connack.reasonCode, notAuthorized);
    const watcher = await owner.connect();
    await watcher.subscribe(`${fleet}/#`);
    (await ben.connect(will(ben.name))).socket.destroy();
    assert.equal(await watcher.payloads(1), ['gone']);
    assert.is(
      await device.subscribe(`${fleet}/${ben.name}/#`),
      notAuthorized,
      'publish does not include consume',
    );
  },
);

testFleet(
  '%c matches only the client id of an MQTT connection, and an id with a wildcard or a slash matches nothing',
  async ({ owner, ben }, fleet) => {
    await grant(owner, '*', `${fleet}/%c/#`, 'publish', 'consume');
    assert.is(
      await (await ben.connect({ clientId: 'lamp' })).publish(`${fleet}/lamp/on`, '1'),
      accepted,
    );
    for (const clientId of ['+', '#', '*', 'lamp/on', '%u']) {
      const client = await ben.connect({ clientId });
      assert.is(await client.publish(`${fleet}/lamp/on`, '1'), notAuthorized, clientId);
      assert.is(await client.publish(`${fleet}/${ben.name}/on`, '1'), notAuthorized, clientId);
      assert.is(await client.subscribe(`${fleet}/lamp/#`), notAuthorized, clientId);
    }
    for (const level of ['%c', '', 'undefined']) {
      assert.is(await ben.publish(`${fleet}/${level}/on`, '1'), 'forbidden');
    }
  },
);

for (const persistent of [false, true]) {
  const kind = persistent ? 'a persistent session' : 'a clean session';
  testFleet(
    `${kind} with a wide filter gets the retained and new messages that its grants allow, each once`,
    async ({ owner, ben, leo }, fleet) => {
      await grant(owner, ben.name, `${fleet}/%u/#`, 'consume');
      await grant(owner, ben.name, `${fleet}/+/open`, 'consume');
      const source = await owner.connect();
      const names = [
        `${leo.name}/secret`,
        `${ben.name}/open`,
        `${leo.name}/open`,
        `${ben.name}/own`,
      ];
      for (const name of names) {
        await source.publish(`${fleet}/${name}`, name, { retain: true });
      }
      for (const filter of ['#', `${fleet}/#`, '+/+/+']) {
        const session = persistent
          ? { clientId: filter, clean: false, properties: { sessionExpiryInterval: 60 } }
          : {};
        const reader = await ben.connect(session);
        assert.is(await reader.subscribe(filter), 1);
        assert.equal((await reader.payloads(3)).sort(), names.slice(1).sort(), filter);
        // Messages of one write reach the readers as one run, for which the node checks permissions
        // in a shorter way.
        source.send(
          ...[names[1]!, names[0]!, ...names.slice(2)].map((name) =>
            source.message(`${fleet}/${name}`, `new ${name}`),
          ),
        );
        for (const _ of names) {
          await source.take('puback');
        }
        assert.equal(
          await reader.payloads(3),
          names.slice(1).map((name) => `new ${name}`),
          filter,
        );
        await reader.disconnect();
      }
    },
  );
}

testFleet(
  'the session of an absent client collects no messages of others',
  async ({ owner, ben, leo }, fleet) => {
    await grant(owner, '*', `${fleet}/%u/#`, 'consume');
    const session = { clientId: 'phone', clean: false, properties: { sessionExpiryInterval: 60 } };
    const phone = await ben.connect(session);
    await phone.subscribe(`${fleet}/#`);
    await phone.disconnect();
    for (const user of [leo, ben, leo]) {
      await owner.publish(`${fleet}/${user.name}/x`, user.name);
    }
    assert.is((await ben.call('GET', `/clients/${ben.name}/phone`)).body.waiting, 1);
    assert.equal(await (await ben.connect(session)).payloads(1), [ben.name]);
  },
);

testFleet('the session of an absent client follows a new grant', async ({ owner, ben }, fleet) => {
  const session = { clientId: 'logger', clean: false, properties: { sessionExpiryInterval: 60 } };
  const logger = await ben.connect(session);
  await logger.subscribe('+/news');
  await logger.disconnect();
  await grant(owner, ben.name, `${fleet}/#`, 'consume');
  await waitUntil('the session collects a message', async () => {
    await owner.publish(`${fleet}/news`, 'today');
    return (await ben.call('GET', `/clients/${ben.name}/logger`)).body.waiting > 0;
  });
  assert.equal(await (await ben.connect(session)).payloads(1), ['today']);
});

testFleet(
  'a new token with the same pattern resumes a session with a wider filter, and a narrower one does not',
  async ({ owner }, fleet) => {
    const connect = async (pattern: string) => {
      const { token } = (
        await owner.call('POST', '/tokens', { name: 'lamp', pattern, rights: ['consume'] })
      ).body;
      const session = { clientId: 'lamp', clean: false, properties: { sessionExpiryInterval: 60 } };
      return owner.connect({ ...session, password: Buffer.from(token) });
    };
    const first = await connect(`${fleet}/lamp/#`);
    await first.subscribe('#');
    await first.disconnect();
    assert.is((await connect(`${fleet}/lamp/on`)).connack.reasonCode, notAuthorized);
    assert.ok((await connect(`${fleet}/lamp/#`)).connack.sessionPresent);
  },
);

testFleet(
  'a subscription and a $share need a grant for their whole filter, and stop when it ends',
  async ({ owner, ben }, fleet) => {
    await grant(owner, ben.name, `${fleet}/%u/#`, 'consume');
    const subscribe = (filter: string) =>
      ben.call('PUT', `/subscriptions/of-${ben.name}`, { filter });
    for (const wide of [`${fleet}/#`, `${fleet}/*/x`, `${fleet}/#/${ben.name}`]) {
      assert.is((await subscribe(wide)).status, 403);
    }
    assert.is((await subscribe(`${fleet}/${ben.name}/#`)).status, 201);
    const member = await ben.connect();
    assert.is(await member.subscribe(`$share/g/${fleet}/#`), notAuthorized);
    assert.is(await member.subscribe(`$share/g/${fleet}/${ben.name}/+`), 1);
    await owner.publish(`${fleet}/${ben.name}/x`, 'mine');
    assert.equal(await member.payloads(1), ['mine']);
    const receive = () => ben.call('POST', `/subscriptions/of-${ben.name}/receive`, { waitMs: 0 });
    assert.is((await receive()).body.messages.length, 1);
    await owner.call('DELETE', grantPath(ben.name, `${fleet}/%u/#`));
    assert.is((await receive()).status, 403);
  },
);

testFleet(
  'REST shows a reader only its part of the history, the retained messages and the feed',
  async ({ owner, ben, leo }, fleet) => {
    await grant(owner, '*', `${fleet}/%u/#`, 'consume');
    await grant(owner, ben.name, `${fleet}/+/open`, 'consume');
    const feeds = await Promise.all(
      ['#', `${fleet}/#`].map(async (filter) =>
        query({
          filter,
          cursor: (await ben.call('GET', `/feed?${query({ filter })}`)).body.cursor,
        }),
      ),
    );
    const source = await owner.connect();
    const own = [`${fleet}/${ben.name}/x`, `${fleet}/${leo.name}/open`];
    for (const name of [...own, `${fleet}/a/secret`, `${fleet}/c/secret`, `${fleet}/z/secret`]) {
      await source.publish(name, 'x', { retain: true });
    }
    for (const feed of feeds) {
      assert.equal(addressesOf(await ben.call('GET', `/feed?${feed}`)), own);
    }
    assert.equal(addressesOf(await ben.call('GET', `/topics/${fleet}/messages`)), own);
    assert.equal(
      addressesOf(await leo.call('GET', `/topics/${fleet}/messages?search=x`)),
      own.slice(1),
    );
    assert.is(
      (await ben.call('GET', `/topics/${fleet}/messages?search=x`)).status,
      403,
      'it would search secrets too',
    );
    for (const filter of ['#', `${fleet}/#`]) {
      const found: string[] = [];
      for (let cursor: string | undefined = ''; cursor !== undefined;) {
        const page = await ben.call(
          'GET',
          `/retained?${query({ filter, limit: '1', ...(cursor && { cursor }) })}`,
        );
        found.push(...addressesOf(page).filter((address) => address.startsWith(fleet)));
        cursor = page.body.cursor;
        assert.not.match(Buffer.from(cursor ?? '', 'base64url').toString(), 'secret');
      }
      assert.equal(found, own);
    }
    const [secret] = (
      await owner.call('GET', `/topics/${fleet}/messages?${query({ filter: `${fleet}/a/#` })}`)
    ).body.messages;
    assert.is((await ben.call('GET', `/messages/${secret.id}`)).status, 404);
  },
);

testFleet(
  'a token with an address pattern is limited to it, also in public topics',
  async ({ owner }, fleet) => {
    const wish = { name: 'lamp', pattern: `${fleet}/lamp/#`, rights: ['publish', 'consume'] };
    const { token } = (await owner.call('POST', '/tokens', wish)).body;
    const lamp: PacketClient = await owner.connect({ password: Buffer.from(token) });
    assert.is(await lamp.subscribe('#'), 1);
    assert.is(await lamp.subscribe(`${fleet}/door/#`), notAuthorized);
    assert.is(await lamp.publish(`${fleet}/door/open`, '1'), notAuthorized);
    assert.is(await lamp.publish('news/today', '1'), notAuthorized);
    await owner.publish(`${fleet}/door/open`, 'door');
    assert.is(await lamp.publish(`${fleet}/lamp/on`, 'lamp'), accepted);
    assert.equal(await lamp.payloads(1), ['lamp']);
  },
);

testFleet(
  'a deleted private topic or queue leaves nothing in a feed, and takes its address grants along',
  async ({ owner, ben }, fleet) => {
    const poll = async (of: Record<string, string>) =>
      (await ben.call('GET', `/feed?${query(of)}`)).body;
    const topic = { filter: `${fleet}.wages/#` };
    const early = { ...topic, cursor: (await poll(topic)).cursor };
    await owner.call('POST', '/topics', { name: `${fleet}.wages`, private: true });
    await owner.publish(`${fleet}.wages/may`, 'secret');
    await owner.call('DELETE', `/topics/${fleet}.wages`);
    assert.equal((await poll(early)).messages, []);

    await owner.call('POST', '/queues', { name: fleet, shared: true });
    const watching = { queue: fleet, cursor: (await poll({ queue: fleet })).cursor };
    await grant(owner, ben.name, `${fleet}/x/#`, 'consume');
    await owner.call('PATCH', `/queues/${fleet}`, { private: true });
    await owner.call('POST', `/queues/${fleet}/messages`, { messages: [{ payload: 'secret' }] });
    await owner.call('DELETE', `/queues/${fleet}`);
    assert.is((await poll(watching)).code, 'queue_not_found');

    const grants = async () =>
      (await ben.call('GET', `/grants?username=${ben.name}`)).body.grants.length;
    assert.is(await grants(), 1, 'a queue of the same name ends no address grant');
    await owner.call('DELETE', `/topics/${fleet}`);
    assert.is(await grants(), 0);
  },
);

testFleet(
  'a wrong pattern is refused with its cause, and only an admin grants beyond own topics',
  async ({ owner, ben }, fleet) => {
    const detailOf = async (pattern: string, permission = 'publish') =>
      (await grant(owner, ben.name, pattern, permission)).body.detail;
    assert.match(await detailOf(`${fleet}/*`), 'Write + for one level');
    assert.match(await detailOf(`${fleet}/#/x`), 'must be the last level');
    assert.match(await detailOf(`${fleet}/a+`), 'fill a whole level');
    assert.match(await detailOf(`${fleet}/%U`), 'The only placeholders');
    assert.match(await detailOf(`${fleet}/#`, 'admin'), 'needs a name');
    assert.match(await detailOf('two words'), 'Give a name');
    for (const pattern of ['#', '+/x', '%u/#', '/x/#', 'other/#']) {
      assert.match(await detailOf(pattern), 'Ask an admin');
    }
  },
);

testFleet(
  'a grant for a public topic comes with a warning that names the cure',
  async ({ owner, ben, admin }, fleet) => {
    assert.is((await grant(owner, '*', `${fleet}/%u/#`, 'publish')).body.warning, undefined);
    const warning = async () =>
      (await grant(admin, ben.name, `${fleet}.new/%u/#`, 'publish')).body.warning;
    assert.match(await warning(), `Run: chasqui topic create ${fleet}.new --private yes`);
    await (await ben.connect()).publish(`${fleet}.new/x`, '1');
    assert.match(
      await warning(),
      `is public, and a grant keeps nobody out. Run: chasqui topic create ${fleet}.new`,
    );
  },
);

testFleet(
  'access explain names the rule, and tells others nothing',
  async ({ owner, ben, leo, admin }, fleet) => {
    await grant(owner, '*', `${fleet}/%u/#`, 'publish', 'consume');
    await leo.call('POST', '/queues', { name: fleet });
    const ask = (by: Person, { name: username }: Person, action: string, name: string) =>
      by.call('GET', `/access?${query({ username, action, name })}`);
    const lines = async (...question: Parameters<typeof ask>) =>
      (await ask(...question)).body.decisions.map(
        (one: Record<string, string>) => `${one.kind} ${one.rule}: ${one.sentence}`,
      );
    assert.equal(await lines(ben, ben, 'publish', `${fleet}/${ben.name}/x`), [
      `topic grant: A grant gives every user publish, consume for ${fleet}/%u/#.`,
    ]);
    assert.equal(await lines(admin, ben, 'consume', fleet), [
      `queue none: It is not shared, and no grant gives ${ben.name} consume.`,
      `topic none: It is private, and no grant gives ${ben.name} consume. A single reader gets ${fleet}/${ben.name}/#.`,
    ]);
    assert.equal(await lines(owner, owner, 'purge', `${fleet}/x`), [
      `topic owner: ${owner.name} is its owner.`,
    ]);
    assert.is(
      (await lines(leo, ben, 'consume', fleet)).length,
      1,
      'an owner learns only about the own queue',
    );
    assert.is((await ask(ben, leo, 'publish', fleet)).status, 403);
    await admin.call('PATCH', `/users/${ben.name}`, { disabled: true });
    assert.match((await lines(admin, ben, 'publish', fleet))[0], 'is disabled');
  },
);

test.run();
