import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import { ann, ben, publish } from '../test/mqtt-calls.ts';

const root = { user: 'root', admin: true };
const eve = { user: 'eve', admin: false };
const grantee: Actor = { ...eve, grants: [{ pattern: '*', rights: ['admin'] }] };
const tokenOf = (actor: Actor, pattern = '*'): Actor => ({
  ...actor,
  scope: { pattern, rights: ['admin'] },
  token: { id: 't1', name: 'ci' },
});
const all = { withSubscriptions: true };
const failureOf = (call: Promise<unknown>) => call.catch((error) => error) as Promise<BrokerError>;
const namesIn = ({ runtime }: RuntimeRig): string => {
  const { topics, subscriptions } = runtime.catalog.log.state;
  return [...topics.values(), ...subscriptions.values()].map(({ name }) => name).join(' ');
};

/** Creates Ann's topic `shop`, with three subscriptions of Ben and one message. */
async function createShop(rig: RuntimeRig): Promise<void> {
  const { topics, subscriptions } = rig.router;
  await topics.create(ann, 'shop', {});
  await subscriptions.put(ben, 'open', { filter: 'shop/#' }, {});
  await subscriptions.put(ben, 'secret', { filter: 'shop/#' }, { private: true });
  await subscriptions.put(ben, 'wide', { filter: '#' }, {});
  await publish(rig, ['shop=1']);
}

test('the owner or an admin deletes a topic with its subscriptions, and wildcard filters stay', async () => {
  for (const actor of [ann, root]) {
    await withRuntime(async (rig) => {
      const { router } = rig;
      await createShop(rig);
      await router.topics.delete(actor, 'shop', all);

      assert.is(namesIn(rig), 'wide');
      assert.is((await router.subscriptions.get(ben, 'wide')).counts.ready, 1);
      const { events } = await router.events(root, undefined);
      assert.equal(
        events.filter(({ code }) => code === 'deleted').map(({ text }) => text),
        ['subscription open', 'subscription secret', 'topic shop'].map(
          (thing) => `${actor.user} deleted the ${thing}.`,
        ),
      );
      assert.is(await refusalOf(router.topics.delete(actor, 'shop', all)), 'topic_not_found');
    });
  }
});

test("no token and no grant deletes other users' subscriptions, and only the owner is offered the option", () =>
  withRuntime(async (rig) => {
    const { topics } = rig.router;
    await createShop(rig);

    for (const actor of [tokenOf(ann), tokenOf(root), grantee]) {
      assert.is(await refusalOf(topics.delete(actor, 'shop', all)), 'forbidden');
      assert.not.match((await failureOf(topics.delete(actor, 'shop'))).detail!, '--with');
      assert.match((await topics.previewDeletion(actor, 'shop')).refusal!, 'not with a token');
    }
    assert.is(await refusalOf(topics.delete(ben, 'shop', all)), 'forbidden');
    assert.is(await refusalOf(topics.previewDeletion(ben, 'shop')), 'forbidden');
    const plain = await failureOf(topics.delete(ann, 'shop'));
    assert.is(plain.code, 'topic_in_use');
    assert.match(plain.detail!, '--with-subscriptions');
    assert.is(namesIn(rig), 'shop open secret wide');
  }));

test("a token deletes its user's subscriptions with the topic, if it covers their names", () =>
  withRuntime(async (rig) => {
    const { topics, subscriptions } = rig.router;
    await topics.create(ann, 'shop', {});
    await subscriptions.put(ann, 'hers', { filter: 'shop/#' }, {});

    assert.is(await refusalOf(topics.delete(tokenOf(ann, 'shop'), 'shop', all)), 'forbidden');
    await topics.delete(tokenOf(ann), 'shop', all);
    assert.is(namesIn(rig), '');
  }));

test('a preview counts all subscriptions, and names only those that the caller may see', () =>
  withRuntime(async (rig) => {
    await createShop(rig);
    const { asOf: _, ...preview } = await rig.router.topics.previewDeletion(ann, 'shop');
    assert.equal(preview, {
      subscriptions: 2,
      hidden: 1,
      isInUse: true,
      named: [{ name: 'open', owner: 'ben', messages: 1 }],
    });
  }));

test('a subscription or topic that was created after the preview is not deleted', () =>
  withRuntime(async (rig) => {
    const { topics, subscriptions } = rig.router;
    await createShop(rig);
    const { asOf } = await topics.previewDeletion(ann, 'shop');
    await subscriptions.put(eve, 'late', { filter: 'shop/#' }, {});
    const remove = () => topics.delete(ann, 'shop', { ...all, asOf });
    assert.is(await refusalOf(remove()), 'topic_in_use');
    assert.is(namesIn(rig), 'shop open secret wide late');

    await subscriptions.delete(eve, 'late');
    await remove();
    await topics.create(ann, 'shop', {});
    assert.is(await refusalOf(remove()), 'topic_not_found');
    assert.is(namesIn(rig), 'shop wide');
  }));

test('a subscription that arrives in the middle of the deletion does not leave it half done', () =>
  withRuntime(async (rig) => {
    const { catalogClient } = rig.runtime;
    await createShop(rig);
    const append = catalogClient.append.bind(catalogClient);
    catalogClient.append = async (entry) => {
      if (entry.topicRemoved) {
        catalogClient.append = append;
        await rig.router.subscriptions.put(eve, 'late', { filter: 'shop/#' }, {});
      }
      return append(entry);
    };

    await rig.router.topics.delete(ann, 'shop', all);
    assert.is(namesIn(rig), 'wide');
  }));

test('a waiting consumer learns who deleted the subscription, and a stranger learns nothing', () =>
  withRuntime(async (rig) => {
    const { topics, subscriptions } = rig.router;
    await topics.create(ann, 'shop', {});
    await subscriptions.put(ben, 'secret', { filter: 'shop/#' }, { private: true });
    const request = { max: 1, waitMs: 20_000, leaseMs: 1_000, consumer: 'worker' };
    const { signal } = new AbortController();
    const waiting = failureOf(subscriptions.receive(ben, 'secret', request, signal));
    await topics.delete(ann, 'shop', all);

    const { code, detail } = await waiting;
    assert.is(code, 'subscription_not_found');
    assert.is(detail, 'ann deleted it together with its topic shop.');
    assert.is((await failureOf(subscriptions.get(eve, 'secret'))).detail, undefined);
  }));

test.run();
