// The content that a reader must not get although it may use the route: the errors of another
// user's workers, deleted messages, and the earlier messages of a topic that became private.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { partitionOfTopicMessage } from '../../../proto/log/partition-hash.ts';
import { deadHeaderPrefix } from '../../../proto/options.ts';
import { type MqttNode, testsOnOneNode } from '../mqtt/mqtt-node.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { Person, signUp } from './people.ts';

const onNode = testsOnOneNode();

async function ok(person: Person, method: string, path: string, json?: object) {
  const { ok, body } = await person.call(method, path, json);
  assert.ok(ok, `${method} ${path}: ${JSON.stringify(body)}`);
  return body;
}

const textOf = async (...call: Parameters<typeof ok>) => JSON.stringify(await ok(...call));

/** Sends a message whose payload and header both contain `secret`, and returns its id. */
async function send(sender: Person, queue: string, secret: string, more = {}): Promise<string> {
  const message = { queue, payload: { secret }, headers: { note: secret }, ...more };
  return (await ok(sender, 'POST', '/messages', { messages: [message] })).results[0].id;
}

/** Receives one message of a queue or subscription, and settles it. */
async function settle(worker: Person, path: string, action: string, fields?: object) {
  const { messages } = await ok(worker, 'POST', `${path}/receive`, { max: 1, waitMs: 20_000 });
  const { lease } = messages[0];
  await ok(worker, 'POST', `${path}/settle`, { [action]: [fields ? { lease, ...fields } : lease] });
}

async function publishingToken(node: MqttNode, user: Person): Promise<Person> {
  const { token } = await ok(user, 'POST', '/tokens', { name: 'app', rights: ['publish'] });
  return new Person(node, user.name, token);
}

onNode("a sender without consume gets a reject's reason, and no other error", async (node) => {
  const owner = await signUp(node, 'owner');
  const sender = await signUp(node, 'sender');
  await ok(owner, 'POST', '/queues', { name: 'jobs', maxAttempts: 2 });
  const views = (reader: Person, id: string, dedupId: string) =>
    Promise.all([
      textOf(reader, 'GET', `/messages/${id}/end`),
      textOf(reader, 'POST', '/messages/ends', { ids: [id] }),
      textOf(reader, 'GET', `/queues/jobs/job?dedupId=${dedupId}`),
      ...(reader === token ? [] : [textOf(reader, 'GET', `/messages/${id}?history=true`)]),
    ]);
  const token = await publishingToken(node, owner);

  for (const [name, reader] of Object.entries({ sender, token })) {
    const failed = await send(reader, 'jobs', '', { dedupId: `${name}1` });
    await settle(owner, '/queues/jobs', 'nack', { error: 'exception one' });
    await settle(owner, '/queues/jobs', 'nack', { error: 'exception two' });
    for (const text of await views(reader, failed, `${name}1`)) {
      assert.match(text, 'attempts_exhausted');
      assert.not.match(text, /exception|"by"/);
    }
    for (const text of await views(owner, failed, `${name}1`)) {
      assert.match(text, 'exception two');
    }

    const rejected = await send(reader, 'jobs', '', { dedupId: `${name}2` });
    await settle(owner, '/queues/jobs', 'reject', { reason: 'no such order' });
    for (const text of await views(reader, rejected, `${name}2`)) {
      assert.match(text, 'no such order');
    }
  }

  const leased = await send(sender, 'jobs', '');
  await ok(owner, 'POST', '/queues/jobs/receive', { max: 1, consumer: 'host-7' });
  assert.match(await textOf(owner, 'GET', `/messages/${leased}`), 'host-7');
  assert.not.match(await textOf(sender, 'GET', `/messages/${leased}`), 'host-7');
});

onNode("a sender without consume gets no error from a dead letter's copy", async (node) => {
  const owner = await signUp(node, 'keeper');
  const sender = await signUp(node, 'forwarder');
  await ok(owner, 'POST', '/queues', { name: 'inbox' });
  const headers = { [`${deadHeaderPrefix}error`]: 'exception', note: 'kept' };
  const path = `/messages/${await send(sender, 'inbox', '', { headers })}`;
  assert.equal((await ok(owner, 'GET', path)).headers, headers);
  assert.equal((await ok(sender, 'GET', path)).headers, { note: 'kept' });
});

onNode("a topic's reader gets no errors of a subscription that it only sees", async (node) => {
  const owner = await signUp(node, 'subscriber');
  const reader = await signUp(node, 'reader');
  await ok(owner, 'POST', '/topics', { name: 'news' });
  await ok(owner, 'PUT', '/subscriptions/audit', { filter: 'news/#' });
  await reader.publish('news/a', 'hello');
  await settle(owner, '/subscriptions/audit', 'reject', { reason: 'internal note' });

  const [{ id }] = (await ok(reader, 'GET', '/topics/news/messages')).messages;
  assert.match(await textOf(owner, 'GET', `/messages/${id}?history=true`), 'internal note');
  const seen = await textOf(reader, 'GET', `/messages/${id}?history=true`);
  assert.match(seen, '"state":"dead"');
  assert.not.match(seen, 'internal note');
});

onNode('no route returns or finds the payload or headers of a deleted message', async (node) => {
  const ana = await signUp(node, 'deleter');
  await ok(ana, 'POST', '/queues', { name: 'mail', dedupUntil: 'end' });
  const { cursor } = await ok(ana, 'GET', '/feed?queue=mail&waitMs=0');

  const acked = await send(ana, 'mail', 'harmless');
  await settle(ana, '/queues/mail', 'ack');
  const deleted = await send(ana, 'mail', 'hunter2');
  await ok(ana, 'DELETE', `/queues/mail/messages/${deleted}`);
  const dead = await send(ana, 'mail', 'hunter2');
  await settle(ana, '/queues/mail', 'reject', {});
  const cancelled = await send(ana, 'mail', 'hunter2', { dedupId: 'a' });
  await ok(ana, 'POST', '/queues/mail/cancel', { dedupId: 'a' });
  const replaced = await send(ana, 'mail', 'hunter2', { dedupId: 'b' });
  const purged = await send(ana, 'mail', 'hunter2', { dedupId: 'b', replace: true });
  await ok(ana, 'POST', '/queues/mail/purge', { scope: 'all' });
  const ids = [deleted, dead, cancelled, replaced, purged];

  const feed = `/feed?queue=mail&waitMs=0&cursor=${cursor}`;
  for (const path of ['/queues/mail/finished', feed]) {
    const { messages } = await ok(ana, 'GET', path);
    const flagged = messages.filter((one: { payloadDeleted?: true }) => one.payloadDeleted);
    assert.equal(flagged.map(({ id }: { id: string }) => id).sort(), ids.toSorted(), path);
  }
  for (const path of ['/queues/mail/finished', feed, '/feed/latest?queue=mail', '/feed/latest']) {
    const text = await textOf(ana, 'GET', path);
    assert.match(text, 'harmless', path);
    assert.not.match(text, 'hunter2', path);
  }
  for (const id of ids) {
    const { payloadDeleted, payloadBase64, headers } = await ok(ana, 'GET', `/messages/${id}`);
    assert.equal([payloadDeleted, payloadBase64, headers], [true, '', undefined]);
  }
  const found = async (search: string) =>
    (await ok(ana, 'GET', `/queues/mail/finished?search=${search}`)).messages.length;
  const searches = ['hunter2', 'json.secret:hunter2', 'header.note:hunter2', 'harmless'];
  assert.equal(await Promise.all(searches.map(found)), [0, 0, 0, 1]);

  assert.match(await textOf(ana, 'GET', `/messages/${acked}`), 'harmless');
  await ok(ana, 'DELETE', '/queues/mail');
  for (const path of [`/messages/${acked}`, feed, '/feed/latest']) {
    assert.not.match(await textOf(ana, 'GET', path), /harmless|hunter2/, path);
  }
});

onNode('a moved dead letter is readable only as its copy', async (node) => {
  const ana = await signUp(node, 'mover');
  await ok(ana, 'POST', '/queues', { name: 'failed' });
  await ok(ana, 'POST', '/queues', { name: 'source', deadTo: 'failed' });
  const id = await send(ana, 'source', 'hunter2');
  await settle(ana, '/queues/source', 'reject', {});

  await waitUntil('it moves', async () => (await ok(ana, 'GET', `/messages/${id}`)).payloadDeleted);
  assert.match(await textOf(ana, 'GET', '/queues/failed/messages'), 'hunter2');
});

onNode('a topic that is adopted as private hides its earlier messages', async (node) => {
  const ana = await signUp(node, 'adopter');
  const bob = await signUp(node, 'bob');
  await ok(bob, 'PUT', '/subscriptions/old', { filter: '#' });
  const member = await bob.connect({ properties: { sessionExpiryInterval: 60 }, clientId: 'm' });
  await member.subscribe('$share/old-group/+/door');
  await member.disconnect();

  // The open topic has the same partition, so that its messages surround the hidden one.
  const device = await ana.connect();
  const open = sameLog('home');
  await device.publish(`${open}/door`, 'first');
  await device.publish('home/door', 'unlocked', { retain: true });
  await device.publish(`${open}/door`, 'last', { retain: true });
  await ok(bob, 'POST', '/subscriptions/old/purge', {});
  await ok(ana, 'POST', '/topics', { name: 'home', private: true });

  const drain = async (reader: Person, name: string) => {
    const path = `/subscriptions/${name}`;
    await waitUntil('it is filled', async () => !(await ok(reader, 'GET', path)).filling);
    const { messages } = await ok(reader, 'POST', `${path}/receive`, {
      max: 99,
      payloadText: true,
    });
    const ack = messages.map(({ lease }: { lease: string }) => lease);
    await ok(reader, 'POST', `${path}/settle`, { ack });
    return messages.map(({ payloadText }: { payloadText: string }) => payloadText).sort();
  };
  await ok(bob, 'PUT', '/subscriptions/new', { filter: '+/door', start: 'earliest' });
  assert.equal(await drain(bob, 'new'), ['first', 'last']);
  await ok(bob, 'POST', '/subscriptions/new/seek', { to: 'earliest' });
  assert.equal(await drain(bob, 'new'), ['first', 'last']);
  await ok(bob, 'POST', '/subscriptions/old/seek', { to: 'earliest' });
  assert.not.ok((await drain(bob, 'old')).includes('unlocked'));

  for (const path of [
    '/subscriptions/new/finished?',
    '/subscriptions/old/finished?',
    '/feed/latest?subscription=new&',
    '/feed/latest?',
    '/retained?filter=%23&',
  ]) {
    const text = await textOf(bob, 'GET', `${path}payloadText=true`);
    assert.match(text, 'last', path);
    assert.not.match(text, /unlocked|home\/door/, path);
  }
  assert.not.ok((await bob.call('GET', '/topics/home/messages')).ok);

  const listener = await bob.connect();
  await listener.subscribe('#');
  const newMember = await bob.connect();
  await newMember.subscribe('$share/old-group/+/door');
  assert.equal(await listener.payloads(1), ['last']);
  assert.equal(await newMember.payloads(2), ['first', 'last']);
  await device.publish(`${open}/door`, 'end');
  assert.equal([await listener.payloads(1), await newMember.payloads(1)], [['end'], ['end']]);

  await ok(ana, 'PUT', '/subscriptions/own', { filter: 'home/#', start: 'earliest' });
  assert.equal(await drain(ana, 'own'), ['unlocked']);
});

/** The name of another topic in the partition of this one. */
function sameLog(topic: string): string {
  const partitionOf = (name: string) => partitionOfTopicMessage(name, 1, '', 4);
  const names = Array.from({ length: 99 }, (_, index) => `open${index}`);
  return names.find((name) => partitionOf(name) === partitionOf(topic))!;
}

test.run();
