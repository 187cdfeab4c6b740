import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withLimits } from '../../router/test/mqtt-calls.ts';
import { type Person, signUp } from '../permissions/people.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type MqttNode, numbers, testsOnOneNode, withMqttNode } from './mqtt-node.ts';

const testOnNode = testsOnOneNode();
const quotaExceeded = 0x97;
const stays = (clientId: string) => ({
  clientId,
  clean: false,
  properties: { sessionExpiryInterval: 600 },
});
const picture = 'x'.repeat(10_000);
let count = 0;

/** Defines a test with two new users, and a topic of the admin that the test may fill. */
function testUsers(
  title: string,
  body: (node: MqttNode, eve: Person, fay: Person, cam: string) => Promise<void>,
) {
  testOnNode(title, async (node) => {
    const id = ++count;
    await node.call('POST', '/topics', { name: `cam${id}`, private: true });
    await node.call('PUT', `/grants/*/cam${id}`, { rights: ['publish', 'consume'] });
    await body(node, await signUp(node, `eve${id}`), await signUp(node, `fay${id}`), `cam${id}`);
  });
}

async function subscribeAndLeave(person: Person, client: string, filter: string): Promise<number> {
  const connection = await person.connect(stays(client));
  const code = await connection.subscribe(filter);
  await connection.disconnect();
  return code;
}

const usedBy = async (person: Person) => (await person.call('GET', '/users/me')).body.used;
const groupSeenBy = async (person: Person, group: string) =>
  (await person.call('GET', `/subscriptions?prefix=${group}.share-`)).body.subscriptions[0];

testUsers(
  'a $share group stops growing at the quota of its maker, and counts its drops',
  async (node, eve, fay, cam) => {
    await node.call('PATCH', `/users/${eve.name}`, { maxBytes: 50_000 });
    await subscribeAndLeave(eve, 'worker', `$share/${cam}/${cam}/#`);
    const camera = await fay.connect();
    for (const _ of numbers(5)) {
      await camera.publish(`${cam}/door`, picture);
    }
    assert.is((await usedBy(eve)).maxBytes, 50_500);
    for (const n of numbers(20)) {
      assert.is(await camera.publish(`${cam}/door`, picture.replace('x', n[0]!)), 0);
    }
    const { owner, counts } = await groupSeenBy(eve, cam);
    assert.equal(
      [owner, counts.ready, counts.dropped, (await usedBy(eve)).maxBytes],
      ['$share', 5, 20, 50_500],
    );
    await node.call('PATCH', `/users/${eve.name}`, { maxBytes: 1_000_000 });
    await usedBy(eve);
    await camera.publish(`${cam}/door`, picture);
    assert.is((await groupSeenBy(eve, cam)).counts.ready, 6);
  },
);

testUsers(
  "a connected member goes on receiving at its maker's full quota",
  async (node, eve, fay, cam) => {
    await node.call('PATCH', `/users/${eve.name}`, { maxBytes: 1 });
    await (await eve.connect()).publish(`own-${cam}/x`, 'fills the quota');
    const member = await eve.connect();
    const camera = await fay.connect();
    await member.subscribe(`$share/${cam}/${cam}/#`);
    for (const size of [1, 100, 10_000]) {
      await camera.publish(`${cam}/door`, 'x'.repeat(size));
      await usedBy(eve);
      assert.equal(await member.payloads(1), ['x'.repeat(size)]);
    }
  },
);

testUsers(
  'a group moves to a member with capacity before it drops a message',
  async (node, eve, fay, cam) => {
    await node.call('PATCH', `/users/${eve.name}`, { maxBytes: 20_000 });
    for (const person of [eve, fay]) {
      await subscribeAndLeave(person, 'worker', `$share/${cam}/${cam}/#`);
    }
    for (const _ of numbers(6)) {
      await fay.publish(`${cam}/door`, picture);
      await usedBy(eve);
    }
    await waitUntil('fay pays', async () => (await usedBy(fay)).maxQueues === 1);
    assert.equal(
      [(await usedBy(eve)).maxBytes, (await groupSeenBy(fay, cam)).counts.ready],
      [0, 6],
    );
  },
);

testUsers(
  'a group that fills its quota never blocks a user who has left it',
  async (node, eve, fay, cam) => {
    for (const { name } of [eve, fay]) {
      await node.call('PATCH', `/users/${name}`, { maxBytes: 20_000 });
    }
    for (const person of [eve, fay]) {
      await subscribeAndLeave(person, 'worker', `$share/${cam}/${cam}/#`);
    }
    await eve.call('POST', '/topics', { name: `own-${cam}` });
    for (const _ of numbers(2)) {
      await fay.publish(`${cam}/door`, picture);
    }
    await usedBy(eve);
    assert.is(await eve.publish(`own-${cam}/x`, 'small'), 'quota_exceeded');
    for (const _ of numbers(3)) {
      await fay.publish(`${cam}/door`, picture);
    }

    const { dropped, why } = (await fay.call('GET', `/clients/${fay.name}/worker`)).body;
    const [, name] = /Its group has dropped messages: 3\. See: chasqui sub why (\S+)/.exec(
      why.join(' '),
    )!;
    assert.is(dropped, 3);
    const whyFor = (person: Person) => person.call('GET', `/subscriptions/${name}/why`);
    assert.match(
      JSON.stringify((await whyFor(fay)).body),
      'all members are full. It drops its oldest messages: 3 so far',
    );
    assert.is((await whyFor(await signUp(node, `stranger-${cam}`))).status, 403);

    await eve.call('DELETE', `/clients/${eve.name}/worker`);
    assert.is((await usedBy(eve)).maxBytes, 0);
    assert.is(await eve.publish(`own-${cam}/x`, 'small'), undefined);
    assert.is((await (await fay.connect(stays('worker'))).payloads(2)).length, 2);
  },
);

testUsers('forgotten groups use up the quota of their maker only', async (node, eve, fay, cam) => {
  await node.call('PATCH', `/users/${eve.name}`, { maxQueues: 2 });
  const codes = [];
  for (const pod of numbers(3)) {
    codes.push(await subscribeAndLeave(eve, pod, `$share/pod${pod}/${cam}/#`));
  }
  assert.equal([codes, (await usedBy(eve)).maxQueues], [[1, 1, quotaExceeded], 2]);
  assert.is(await subscribeAndLeave(fay, 'a', `$share/${cam}/${cam}/#`), 1);
  assert.is(
    await subscribeAndLeave(eve, 'a', `$share/${cam}/${cam}/#`),
    1,
    'joining costs nothing',
  );
});

testUsers(
  'the maker sees its group, and deletes it only while no other user is a member',
  async (_, eve, fay, cam) => {
    const share = `$share/${cam}/${cam}/#`;
    await subscribeAndLeave(eve, 'a', share);
    const path = `/subscriptions/${(await groupSeenBy(eve, cam)).name}`;
    assert.is(await groupSeenBy(fay, cam), undefined);
    for (const action of ['purge', 'receive']) {
      assert.is((await eve.call('POST', `${path}/${action}`, {})).status, 403);
    }
    const member = await fay.connect();
    await member.subscribe(share);
    await waitUntil(
      'fay waits',
      async () => (await eve.call('GET', `${path}/consumers`)).body.consumers.length > 0,
    );
    assert.match((await eve.call('DELETE', path)).body.detail, 'Another user is a member');
    await member.disconnect();
    await subscribeAndLeave(fay, 'b', share);
    assert.is((await eve.call('DELETE', path)).status, 403);
    await fay.call('DELETE', `/clients/${fay.name}/b`);
    await waitUntil('eve deletes the group', async () => (await eve.call('DELETE', path)).ok);
    assert.is((await usedBy(eve)).maxQueues, 0);
  },
);

testUsers(
  'the group of a disabled maker goes on, and is charged to another member',
  async (node, eve, fay, cam) => {
    const share = `$share/${cam}/${cam}/#`;
    await subscribeAndLeave(eve, 'a', share);
    await subscribeAndLeave(fay, 'a', share);
    await fay.publish(`${cam}/door`, 'kept');
    await node.call('PATCH', `/users/${eve.name}`, { disabled: true });
    await node.router.shareGroupLifecycle.check();
    assert.is((await usedBy(fay)).maxQueues, 1);
    assert.equal(await (await fay.connect(stays('a'))).payloads(1), ['kept']);
  },
);

testUsers(
  "the waiting messages of a session count in its user's quota",
  async (node, eve, fay, cam) => {
    await node.call('PATCH', `/users/${eve.name}`, { maxBytes: 20_000 });
    await subscribeAndLeave(eve, 'phone', `${cam}/#`);
    for (const _ of numbers(2)) {
      await fay.publish(`${cam}/door`, picture);
    }
    assert.equal((await eve.call('GET', '/users/me')).body.filledBy, [
      { stored: 'sessions', bytes: 20_200, kind: 'session', name: `${eve.name}/phone` },
    ]);
    await eve.call('DELETE', `/clients/${eve.name}/phone`);
    assert.is((await usedBy(eve)).maxBytes, 0);
  },
);

testUsers('old retained messages below @mqtt count for their publisher', async (node, eve, fay) => {
  await node.call('PATCH', `/users/${eve.name}`, { maxBytes: 20_000 });
  const device = await eve.connect();
  const other = await fay.connect();
  for (const n of numbers(2)) {
    await device.publish(`/eve/${n}`, picture, { retain: true });
  }
  // An admin's change would adopt the topic.
  await node.call('PUT', `/grants/${fay.name}/*`, { rights: ['admin'] });
  assert.ok((await fay.call('PATCH', '/topics/@mqtt', { retentionMs: 1_000 })).ok);
  await waitUntil('the retention has passed', async () => (await usedBy(eve)).maxBytes === 20_200);
  assert.is(await device.publish('/eve/2', picture, { retain: true }), quotaExceeded);
  assert.is(await other.publish('/fay/0', picture, { retain: true }), 0);
  assert.is(await device.publish('/eve/0', '', { retain: true }), 0);
});

testUsers(
  'a dropped publish is reported to its user and to admins, also after the client has left',
  async (node, eve, fay) => {
    await node.call('POST', '/topics', { name: 'vault', private: true });
    const device = await eve.connect({ protocolVersion: 4, clientId: 'lamp' });
    for (const _ of numbers(2)) {
      await device.publish('vault/door', 'open');
    }
    await device.disconnect();
    const [{ user, sentence }] = (await eve.call('GET', '/stats')).body.node.droppedPublishes;
    assert.is(user, eve.name);
    assert.match(
      sentence,
      /^Dropped MQTT publishes: 2, the last from the client lamp. It lacks the publish permission on vault\/door/,
    );
    assert.is((await fay.call('GET', '/stats')).body.node.droppedPublishes, undefined);
    const { events } = await node.call('GET', '/cluster/events');
    const own = events.filter(
      ({ facts }: { facts: { client?: string } }) => facts.client === 'lamp',
    );
    assert.equal(
      own.map(({ code }: { code: string }) => code),
      ['publish_dropped'],
    );
  },
);

test('one user gets three quarters of the sessions, wildcard sessions and automatic topics that others leave', () =>
  withLimits({ clientSessionsMax: 8, wildcardSessionsMax: 4, automaticTopicsMax: 4 }, () =>
    withMqttNode({}, async (node) => {
      const eve = await signUp(node, 'eve');
      const fay = await signUp(node, 'fay');
      const codes = {
        connect: [] as unknown[],
        subscribe: [] as number[],
        publish: [] as number[],
      };
      for (const n of numbers(7)) {
        const client = await eve.connect(stays(n));
        codes.connect.push(client.connack.reasonCode);
        if (codes.subscribe.length === 4) {
          continue;
        }
        codes.subscribe.push(await client.subscribe('+/none'));
        codes.publish.push(await client.publish(`topic${n}`, ''));
      }
      assert.equal(codes, {
        connect: [0, 0, 0, 0, 0, 0, quotaExceeded],
        subscribe: [1, 1, 1, quotaExceeded],
        publish: [0, 0, 0, quotaExceeded],
      });
      const other = await fay.connect(stays('a'));
      assert.equal([await other.subscribe('+/none'), await other.publish('other', '')], [1, 0]);
    }),
  ));

test.run();
