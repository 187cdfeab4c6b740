import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { changeLeaderOnce, noLeader } from '../../router/test/change-leader-once.ts';
import { admin, type MqttNode, testsOnOneNode, withMqttNode } from '../../test/mqtt/mqtt-node.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';

const scenario = testsOnOneNode();

/**
 * Lets a message expire that was leased for a member without capacity for it. Then the member gets
 * capacity.
 */
async function expireAtMember(node: MqttNode, name: string, expiredTo: 'drop' | 'dead') {
  await node.router.topics.create(admin, name, {});
  await node.router.subscriptions.put(
    admin,
    name,
    { filter: `${name}/job` },
    { expiredTo, shared: true },
  );
  const counts = async () => (await node.router.subscriptions.get(admin, name)).counts;
  const member = await node.connect({ properties: { receiveMaximum: 1 } });
  await member.subscribe(`${name}/other`);
  await member.publish(`${name}/other`, 'takes the room');
  const { messageId = 0 } = await member.take('publish');
  await member.subscribe(`$share/${name}/${name}/job`);
  await member.publish(`${name}/job`, 'late', { properties: { messageExpiryInterval: 1 } });
  const expiredAt = Date.now() + 1_000;
  await waitUntil('the time to live is over', () => Date.now() > expiredAt);
  member.send({ cmd: 'puback', messageId });
  const ended = await waitUntil('the message has ended', async () => {
    const now = await counts();
    return now.expired + now.dead > 0 && now;
  });
  return { member, ended };
}

scenario(
  'a message that expires while it waits for a member is dropped, if its subscription says so',
  async (node) => {
    const { ended } = await expireAtMember(node, 'dropping', 'drop');
    assert.equal([ended.expired, ended.dead], [1, 0]);
  },
);

scenario(
  'an expired message becomes a dead letter on request, and a redrive delivers it',
  async (node) => {
    const { member, ended } = await expireAtMember(node, 'keeping', 'dead');
    assert.is(ended.dead, 1);
    await node.router.subscriptions.redrive(admin, 'keeping', undefined);
    assert.equal(await member.payloads(1), ['late']);
  },
);

/** Connects a member to a new subscription, and lets it take one message without an ack. */
async function memberWithMessage(node: MqttNode, name: string) {
  await node.router.topics.create(admin, name, {});
  await node.router.subscriptions.put(admin, name, { filter: `${name}/job` }, { shared: true });
  const member = await node.connect();
  await member.subscribe(`$share/${name}/${name}/job`);
  await member.publish(`${name}/job`, 'work');
  const { messageId = 0 } = await member.take('publish');
  return { member, messageId };
}

scenario("a member's ack is retried after a change of leader", async (node) => {
  const { subscriptions } = node.router;
  const { member, messageId } = await memberWithMessage(node, 'acking');
  const refused = changeLeaderOnce(subscriptions, 'ack');
  member.send({ cmd: 'puback', messageId });
  await refused;
  await waitUntil(
    'the message is acked',
    async () => (await subscriptions.get(admin, 'acking')).counts.acked === 1,
  );
});

scenario(
  'the release of an unsent message is retried after a change of leader, and costs no attempt',
  async (node) => {
    const { topics, subscriptions } = node.router;
    await topics.create(admin, 'leaving', {});
    await subscriptions.put(admin, 'leaving', { filter: 'leaving/job' }, { shared: true });
    const member = await node.connect({ properties: { receiveMaximum: 1 } });
    await member.subscribe('leaving/other');
    await member.publish('leaving/other', 'takes the room');
    await member.take('publish');
    const { receive } = subscriptions;
    const taken = new Promise<void>((resolve) => {
      subscriptions.receive = async (...args) => {
        const deliveries = await receive.apply(subscriptions, args);
        if (args[1] === 'leaving' && deliveries.length > 0) {
          resolve();
        }
        return deliveries;
      };
    });
    await member.subscribe('$share/leaving/leaving/job');
    const refused = changeLeaderOnce(subscriptions, 'release');
    await member.publish('leaving/job', 'unsent');
    await taken;
    subscriptions.receive = receive;
    member.socket.destroy();
    await refused;
    const request = { max: 1, waitMs: 30_000, leaseMs: undefined, consumer: 'other' };
    const [delivery] = await subscriptions.receive(
      admin,
      'leaving',
      request,
      new AbortController().signal,
    );
    assert.is(delivery?.attempt, 1);
  },
);

test('a node that stops does not retry the settlements of its members', async () => {
  let tries = 0;
  await withMqttNode({}, async (node) => {
    await memberWithMessage(node, 'stopping');
    node.router.subscriptions.settle = async (_actor, _name, { nack }) => {
      tries += nack.length;
      return nack.map(noLeader);
    };
  });
  assert.is(tries, 1);
});

test.run();
