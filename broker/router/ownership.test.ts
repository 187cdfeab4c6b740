import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../storage-adapters/memory-storage-adapter.ts';
import type { Actor, Permission } from '../core/catalog/access/authorize.ts';
import { CatalogState } from '../core/catalog/catalog-state.ts';
import { type RuntimeRig, withRuntime } from '../runtime/test/with-runtime.ts';
import { refusalOf } from '../test/rig/refusal-of.ts';
import type { MessageToSend } from './messages/message-types.ts';
import { ann, ben, passUntil, publish, withLimits } from './test/mqtt-calls.ts';

const root = { user: 'root', admin: true };
const granted = (actor: Actor, pattern: string, ...rights: Permission[]) => ({
  ...actor,
  grants: [{ pattern, rights }],
});
const tokenOf = (actor: Actor, ...rights: Permission[]) => ({
  ...actor,
  scope: { pattern: '*', rights },
  token: { id: 't1', name: 'ci' },
});
const catalogOf = ({ runtime }: RuntimeRig) => runtime.catalog.log.state;
const close = ({ router }: RuntimeRig, closed = true) => router.updateSettings(root, { closed });

/** Describes a topic as its privacy, its owner and its first user. */
function stateOf(rig: RuntimeRig, name: string): string {
  const topic = catalogOf(rig).topics.get(name);
  if (topic === undefined) {
    return 'missing';
  }
  return `${topic.options.private ? 'private' : 'public'} ${topic.owner || '-'} ${topic.firstUser ?? '-'}`;
}

test('only a logged-in admin changes settings, and two changes at once both hold', () =>
  withRuntime(async ({ router }) => {
    for (const actor of [ann, tokenOf(root, 'admin')]) {
      assert.is(await refusalOf(router.updateSettings(actor, { closed: true })), 'forbidden');
    }
    assert.is(
      await refusalOf(router.updateSettings(root, { close: true } as never)),
      'invalid_request',
    );
    await Promise.all(
      [{ closed: true }, { dropsAbsentQos0: true }].map((one) => router.updateSettings(root, one)),
    );
    const { closed, dropsAbsentQos0 } = await router.settings(ann);
    assert.equal([closed, dropsAbsentQos0], [true, true]);
    const opened = await router.updateSettings(root, { closed: false });
    assert.equal(
      [opened.closed, opened.dropsAbsentQos0, opened.stillPublic],
      [false, true, undefined],
    );
  }));

test('closing lists what stays public, up to a limit, and a token sees only its own names', () =>
  withRuntime(async (rig) => {
    for (const name of ['a', 'b', 'c', 'd']) {
      await rig.router.createQueue(ann, name, { private: name === 'a' });
    }
    await withLimits({ publicNamesMax: 2 }, async () => {
      assert.equal((await close(rig)).stillPublic?.queues, { count: 3, names: ['b', 'c'] });
    });
    const token = { ...ann, scope: { pattern: 'd', rights: ['watch'] } } as const;
    assert.equal((await rig.router.settings(token)).stillPublic?.queues, {
      count: 1,
      names: ['d'],
    });
  }));

test('on a closed broker a user creates only granted names, and they are private unless they say otherwise', () =>
  withRuntime(async (rig) => {
    const { router } = rig;
    await router.createQueue(ann, 'old', {});
    await close(rig);
    const creations = (actor: Actor, name: string, options = {}) => [
      () => router.createQueue(actor, name, options),
      () => router.topics.create(actor, name, options),
      async () => (await router.subscriptions.put(actor, name, { filter: '#' }, options)).view,
    ];
    const member = granted(ann, 'team.*', 'admin');
    const schedule = {
      queue: 'old',
      cron: '@yearly',
      message: { payload: Buffer.from('1'), headers: [], contentType: 'text/plain' },
    } as never;
    for (const actor of [ann, granted(ann, '*', 'publish', 'consume'), member]) {
      for (const create of creations(actor, 'other')) {
        assert.is(await refusalOf(create()), 'forbidden');
      }
      assert.is(await refusalOf(router.schedules.create(actor, 'other', schedule)), 'forbidden');
      assert.not(
        (await router.overview.rights(actor, { name: 'other' })).actions.includes('create'),
      );
    }
    assert.ok(
      (await router.overview.rights(member, { name: 'team.a' })).actions.includes('create'),
    );
    await router.schedules.create(member, 'team.a', schedule);
    for (const create of creations(member, 'team.a')) {
      assert.is((await create()).options.private, true);
    }
    for (const create of creations(member, 'team.b', { private: false })) {
      assert.not((await create()).options.private);
    }
    assert.not(
      (await router.subscriptions.put(member, 'team.b', { filter: '#' }, {})).view.options.private,
    );
    assert.is(await refusalOf(router.createQueue(ann, 'old', {})), 'queue_exists');
  }));

test('on a closed broker a publish creates a private topic, for its creator or for admins to adopt', () =>
  withRuntime(async (rig) => {
    const { topics, mqttTopics } = rig.router;
    await close(rig);
    const creator = granted(ann, 'own', 'admin');
    const device = granted(ben, 'fleet', 'publish', 'consume');
    assert.equal(await publish(rig, ['own=1', '/a=1']), ['forbidden', 'forbidden']);
    assert.is(await refusalOf(rig.router.explainRoute(ann, { address: '@mqtt//a' })), 'forbidden');
    await mqttTopics.prepare(device, 'fleet/#');
    assert.is(stateOf(rig, 'fleet'), 'missing');
    for (const line of ['own=1', 'own=2']) {
      assert.equal(await publish(rig, [line], {}, creator), ['ok']);
    }
    assert.equal(await publish(rig, ['fleet=1'], {}, device), ['ok']);
    assert.equal(await publish(rig, ['/a=1'], {}, root), ['ok']);
    const states = () => ['own', 'fleet', '@mqtt'].map((name) => stateOf(rig, name));
    assert.equal(states(), ['private ann ann', 'private - ben', 'private - -']);
    await close(rig, false);
    assert.is(await refusalOf(topics.create(device, 'fleet', {})), 'forbidden');
    await topics.create(creator, 'own', { private: false });
    await topics.create(root, 'fleet', {});
    assert.equal(states(), ['private ann -', 'private root -', 'private - -']);
  }));

test('only the first publisher or an admin adopts a topic, even if a subscriber came earlier', () =>
  withRuntime(async (rig) => {
    const { topics, mqttTopics } = rig.router;
    for (const name of ['mqtt', 'rest']) {
      await mqttTopics.prepare(ben, `${name}/#`);
    }
    await Promise.all([
      mqttTopics.prepare(ben, 'raced'),
      publish(rig, ['mqtt=1', 'raced=1', 'plain=1']),
    ]);
    const message = { topic: { name: 'rest', path: '' }, payload: Buffer.from('1') as Uint8Array };
    await rig.router.send(ann, [message as MessageToSend]);
    for (const name of ['mqtt', 'rest', 'raced', 'plain']) {
      await publish(rig, [`${name}=2`], {}, ben);
      assert.is(await refusalOf(topics.create(ben, name, { private: true })), 'forbidden', name);
      assert.is(
        (await topics.update(granted(ben, '*', 'admin'), name, { ttlMs: 5_000 })).options.ttlMs,
        5_000,
      );
      assert.is(stateOf(rig, name), 'public - ann');
      assert.is((await topics.create(ann, name, {})).kept, 2);
    }
  }));

test('only an admin adopts an automatic topic of an older store, or the reserved topic', () =>
  withRuntime(async (rig) => {
    const { topics } = rig.router;
    await rig.runtime.catalogClient.append({
      topicDefined: { name: 'old', partitions: 1, automatic: true },
    });
    await publish(rig, ['old=1', '/a=1']);
    assert.is(await refusalOf(topics.create(root, '@mqtt', { partitions: 2 })), 'invalid_request');
    assert.is(await refusalOf(rig.router.createQueue(root, '@mqtt', {})), 'invalid_name');
    for (const name of ['old', '@mqtt']) {
      assert.is(await refusalOf(topics.create(ann, name, {})), 'forbidden');
      await topics.create(root, name, { private: true });
    }
    assert.equal(await publish(rig, ['old=2', '/a=2']), ['forbidden', 'forbidden']);
    assert.equal(await publish(rig, ['/a=2'], {}, granted(ann, '@mqtt', 'publish')), ['ok']);
  }));

test('a token that may only consume creates no topic, except the one that a shared subscription needs', () =>
  withRuntime(async (rig) => {
    const token = tokenOf(ann, 'consume');
    await rig.router.mqttTopics.prepare(token, 'a/#');
    assert.is(catalogOf(rig).topics.size, 0);
    await rig.router.sharedSubscriptions.find(token, '$share/g/b/#');
    assert.is(catalogOf(rig).topics.get('b')?.firstUser, ann.user);
  }));

test('a deleted private topic stays private across a restart, until somebody creates it', async () => {
  const storage = new MemoryStorageAdapter();
  const prepare = async ({ router }: RuntimeRig) => {
    for (const name of ['secret', 'open']) {
      await router.topics.create(ann, name, { private: name === 'secret' });
      await router.topics.delete(ann, name);
    }
  };
  await withRuntime(prepare, { storage });
  const check = async (rig: RuntimeRig) => {
    assert.equal(await publish(rig, ['secret=1', 'open=1']), ['forbidden', 'ok']);
    assert.equal(await publish(rig, ['secret=1'], {}, granted(ann, 'secret', 'publish')), ['ok']);
    assert.is(stateOf(rig, 'secret'), 'private - ann');
    await passUntil(
      rig,
      'the idle topic is removed',
      () => stateOf(rig, 'secret') === 'missing',
      3_600_000,
    );
    assert.equal(await publish(rig, ['secret=1']), ['forbidden']);
    await rig.router.topics.create(ann, 'secret', {});
    await rig.router.topics.delete(ann, 'secret');
    assert.equal(await publish(rig, ['secret=1']), ['ok']);
  };
  await withRuntime(check, { storage });
});

test('a checkpoint keeps the newest names of deleted private topics, and no public topic takes one by itself', () =>
  withLimits({ deletedTopicsMax: 2 }, async () => {
    const state = new CatalogState();
    const restored = new CatalogState();
    for (const [index, name] of ['a', 'b', 'c'].entries()) {
      state.apply(2 * index + 1, { topicDefined: { name, options: { private: true } } });
      state.apply(2 * index + 2, { topicRemoved: { id: 2 * index + 1, keepsPrivate: true } });
    }
    const parts = state
      .takeDirtyParts()
      .flatMap(({ group, state }) => (state ? { group, state } : []));
    restored.restore(state.header(), parts);
    assert.is(restored.hash(), state.hash());
    for (const [index, name] of ['a', 'b', 'c'].entries()) {
      restored.apply(7 + index, { topicDefined: { name, automatic: true } });
    }
    assert.is(Array.from(restored.topics.values(), ({ name }) => name).join(), 'a');
  }));

test('a subscription whose owner lost the permission to read is deleted with the private topic', () =>
  withRuntime(async (rig) => {
    const { topics, subscriptions } = rig.router;
    const grant = (...rights: Permission[]) =>
      rig.runtime.catalogClient.append({
        grantDefined: { user: 'ben', grant: { pattern: 'pay', rights } },
      });
    await topics.create(ann, 'pay', { private: true });
    await grant('consume');
    await subscriptions.put(granted(ben, 'pay', 'consume'), 'his', { filter: 'pay/#' }, {});
    assert.is(await refusalOf(topics.delete(ann, 'pay')), 'topic_in_use');
    await grant();
    await subscriptions.put(ann, 'hers', { filter: 'pay/#' }, {});
    assert.is(await refusalOf(topics.delete(ann, 'pay')), 'topic_in_use');
    assert.is(catalogOf(rig).subscriptions.size, 2);
    await subscriptions.delete(ann, 'hers');
    await topics.delete(ann, 'pay');
    assert.equal([stateOf(rig, 'pay'), catalogOf(rig).subscriptions.size], ['missing', 0]);
  }));

test('events say who deleted or purged, and many of them push out no other event', () =>
  withRuntime(async (rig) => {
    const { router } = rig;
    const token = tokenOf(ann, 'admin');
    const texts = async () => (await router.events(root, undefined)).events.map(({ text }) => text);
    const before = (await texts()).length;
    await publish(rig, ['t=1']);
    await router.createQueue(ann, 'q', {});
    const [receipt] = await router.send(ann, [
      { queue: 'q', payload: Buffer.from('1') as Uint8Array } as MessageToSend,
    ]);
    await router.queues.deleteMessage(ann, 'q', (receipt as { id: string }).id);
    await router.queues.purge(token, 'q', 'waiting');
    await router.schedules.create(ann, 's', {
      queue: 'q',
      cron: '@yearly',
      message: { payload: Buffer.from('1'), headers: [], contentType: 'text/plain' },
    } as never);
    await router.schedules.delete(ann, 's');
    await refusalOf(router.deleteQueue(ben, 'q'));
    await router.deleteQueue(token, 'q');
    await router.topics.purge(root, 't');
    await router.topics.delete(root, 't');
    assert.equal((await texts()).slice(before), [
      'The topic t was created automatically for ann.',
      'ann deleted a message of the queue q.',
      'ann (token ci) purged the queue q.',
      'ann deleted the schedule s.',
      'ann (token ci) deleted the queue q.',
      'root purged the topic t.',
      'root deleted the topic t.',
    ]);
    for (let count = 0; count < 1_000; count++) {
      rig.runtime.events.record('purged', { by: 'ben', kind: 'queue', name: 'x' });
    }
    assert.ok((await texts()).includes('root deleted the topic t.'));
  }));

test.run();
