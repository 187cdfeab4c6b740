import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withRuntime } from '../../runtime/test/with-runtime.ts';
import { ann, ben } from '../test/mqtt-calls.ts';

const share = '$share/workers/home/#';

test('members that come at the same moment get the same subscription', () =>
  withRuntime(async ({ router }) => {
    await router.topics.create(ann, 'home', {});
    const [first, second] = await Promise.all(
      [ann, ben].map((actor) => router.sharedSubscriptions.find(actor, share)),
    );
    assert.is(first!.name, second!.name);
  }));

test("a user's subscription neither poses as that of a $share group nor blocks it", async () => {
  const { name } = await withRuntime(({ router }) => router.sharedSubscriptions.find(ann, share));
  await withRuntime(async ({ router }) => {
    await router.topics.create(ben, 'other', {});
    await router.subscriptions.put(ben, name, { filter: 'other/#' }, {});
    assert.is((await router.sharedSubscriptions.find(ann, share)).name, `${name}-2`);
    await router.subscriptions.delete(ben, name);
    assert.is((await router.sharedSubscriptions.find(ann, share)).name, `${name}-2`);
  });
});

test('a group stays with its subscription when a newer one gets its name, until it is deleted', () =>
  withRuntime(async ({ router }) => {
    const { name } = await router.sharedSubscriptions.find(ann, share);
    for (const owner of [ben, ann]) {
      await router.subscriptions.put(owner, 'workers', { filter: 'home/#' }, { shared: true });
      const found = await router.sharedSubscriptions.find(ann, share);
      assert.is(found.name, name);
      assert.match(found.notice!, `It moves to workers if you delete ${name}.`);
      if (owner === ben) {
        await router.subscriptions.delete(ben, 'workers');
      }
    }
    await router.subscriptions.delete({ ...ann, admin: true }, name);
    assert.is((await router.sharedSubscriptions.find(ann, share)).name, 'workers');
  }));

test('members stay where they are when an older private subscription is opened to them', () =>
  withRuntime(async ({ router }) => {
    await router.topics.create(ann, 'home', {});
    await router.subscriptions.put(ben, 'workers', { filter: 'home/#' }, { private: true });
    const namesNow = () =>
      Promise.all(
        [ann, ben].map(async (one) => (await router.sharedSubscriptions.find(one, share)).name),
      );
    const before = await namesNow();
    await router.subscriptions.update(ben, 'workers', { shared: true });
    assert.equal([await namesNow(), before[1]], [before, 'workers']);
  }));

test('a member does not read on in a subscription that has taken the name of its deleted one', () =>
  withRuntime(async ({ router }) => {
    await router.topics.create(ann, 'home', {});
    await router.subscriptions.put(ann, 'workers', { filter: 'home/#' }, {});
    const { judge } = await router.sharedSubscriptions.find(ann, share);
    await router.subscriptions.delete(ann, 'workers');
    await router.subscriptions.put(ben, 'workers', { filter: '#' }, {});
    assert.is(judge('home/door'), 'forbidden');
  }));

test('a member gets no more messages once the subscription that it joined is private', () =>
  withRuntime(async ({ router }) => {
    await router.topics.create(ann, 'home', {});
    await router.subscriptions.put(ann, 'workers', { filter: 'home/#' }, { shared: true });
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
