import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { admin, type MqttNode, testsOnOneNode } from '../../test/mqtt/mqtt-node.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';

const scenario = testsOnOneNode();

/** Lets a message expire that was leased for a member without room for it. Then the member gets room. */
async function expireAtMember(node: MqttNode, name: string, expiredTo: 'drop' | 'dead') {
  await node.router.topics.create(admin, name, {});
  await node.router.subscriptions.put(admin, name, { filter: `${name}/job` }, { expiredTo });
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

scenario('a message that expires while it waits for a member is dropped, if its subscription says so', async (node) => {
  const { ended } = await expireAtMember(node, 'dropping', 'drop');
  assert.equal([ended.expired, ended.dead], [1, 0]);
});

scenario('an expired message becomes a dead letter on request, and a redrive delivers it', async (node) => {
  const { member, ended } = await expireAtMember(node, 'keeping', 'dead');
  assert.is(ended.dead, 1);
  await node.router.subscriptions.redrive(admin, 'keeping', undefined);
  assert.equal(await member.payloads(1), ['late']);
});

test.run();
