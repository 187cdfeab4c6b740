import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withRuntime } from '../runtime/test/with-runtime.ts';
import { refusalOf } from '../test/rig/refusal-of.ts';
import { ann, ben } from './test/mqtt-calls.ts';

const share = '$share/workers/home/#';

test('members that come at the same moment get the same subscription', () =>
  withRuntime(async ({ router }) => {
    await router.topics.create(ann, 'home', {});
    const [first, second] = await Promise.all([ann, ben].map((actor) => router.sharedSubscriptions.find(actor, share)));
    assert.is(first!.name, second!.name);
  }));

test("a user's subscription cannot pose as that of a $share group", async () => {
  const { name } = await withRuntime(({ router }) => router.sharedSubscriptions.find(ann, share));
  await withRuntime(async ({ router }) => {
    await router.topics.create(ben, 'other', {});
    await router.subscriptions.put(ben, name, { filter: 'other/#' }, {});
    assert.is(await refusalOf(router.sharedSubscriptions.find(ann, share)), 'subscription_exists');
  });
});

test('a member gets no more messages once the subscription that it joined is private', () =>
  withRuntime(async ({ router }) => {
    await router.topics.create(ann, 'home', {});
    await router.subscriptions.put(ann, 'workers', { filter: 'home/#' }, {});
    const { name, judge } = await router.sharedSubscriptions.find(ben, share);
    assert.equal([name, judge('home/door')], ['workers', 'wanted']);
    await router.subscriptions.update(ann, 'workers', { private: true });
    assert.is(judge('home/door'), 'forbidden');
  }));

test("another user's private subscription does not block the group of its name", () =>
  withRuntime(async ({ router }) => {
    await router.topics.create(ann, 'home', {});
    await router.subscriptions.put(ben, 'workers', { filter: 'home/#' }, { private: true });
    const { name, judge } = await router.sharedSubscriptions.find(ann, share);
    assert.match(name, /^workers\.share-/);
    assert.is(judge('home/door'), 'wanted');
  }));

test.run();
