import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import type { Chasqui, ChasquiError, DefinitionSet } from '../client.ts';
import { withNodeAndClient } from '../test/with-node.ts';

const paid = 'shop/*/paid';
const refunded = 'shop/*/refunded';
const upTo = (length: number) => Array.from({ length }, (_, n) => n);

const withShop = (body: (client: Chasqui) => Promise<void>) =>
  withNodeAndClient(async (client) => {
    await client.topics.create({ name: 'shop', partitions: 1 });
    await body(client);
  });

const refusalOf = (call: Promise<unknown>) =>
  call.then(
    () => 'accepted',
    ({ code, message }: ChasquiError) => `${code}: ${message}`,
  );

/** Consumes all messages of a subscription, and returns their payloads. */
async function drain(client: Chasqui, name: string): Promise<unknown[]> {
  const subscription = client.subscription(name);
  const { ready } = (await subscription.info()).counts;
  const payloads: unknown[] = [];
  for await (const message of subscription.receive()) {
    await message.ack();
    if (payloads.push(message.json()) === ready) {
      break;
    }
  }
  return payloads;
}

test('200 orders over several filters arrive in order and once, even if the filters overlap', () =>
  withShop(async (client) => {
    await client.subscriptions.put('apart', { filters: [paid, refunded] });
    await client.subscriptions.put('overlap', { filters: [paid, refunded, 'shop/eu/#'] });
    const shop = client.topic('shop');
    await Promise.all(
      upTo(200).flatMap((order) => [
        shop.publish('us/created', { payload: 'other' }),
        shop.publish('eu/paid', { payload: 2 * order }),
        shop.publish('eu/refunded', { payload: 2 * order + 1 }),
      ]),
    );
    assert.equal(await drain(client, 'apart'), upTo(400));
    assert.equal(await drain(client, 'overlap'), upTo(400));
  }));

test('an update applies to the next message in every partition, and the backlog stays', () =>
  withNodeAndClient(async (client) => {
    await client.topics.create({ name: 'shop', partitions: 4 });
    const audit = client.subscription('audit');
    const publishAll = (when: string) =>
      Promise.all(
        upTo(8).flatMap((n) =>
          ['paid', 'refunded', 'sent'].map((event) =>
            client.topic('shop').publish(`${n}/${event}`, { payload: `${when} ${event}` }),
          ),
        ),
      );
    await audit.put({ filters: [paid, refunded] });
    await publishAll('before');
    await audit.update({ filters: ['shop/+/sent', paid] });
    await publishAll('after');

    const kinds = ['after paid', 'after sent', 'before paid', 'before refunded'];
    assert.equal(
      (await drain(client, 'audit')).sort(),
      kinds.flatMap((kind) => upTo(8).map(() => kind)),
    );
    const { filter, filters } = await audit.update({ maxAttempts: 2 });
    assert.equal([filter, filters], ['shop/*/sent', ['shop/*/sent', paid]]);
  }));

test('put accepts the same filters in any order and spelling, and names update for others', () =>
  withShop(async ({ subscriptions }) => {
    const { filter, filters } = await subscriptions.put('audit', { filters: [paid, refunded] });
    for (const options of [{}, { ifNotExists: true }]) {
      const put = (request: object) => subscriptions.put('audit', request, options);
      assert.equal((await put({ filters: ['shop/+/refunded', paid, paid] })).filters, filters);
      assert.equal((await put({ filter, filters })).filters, filters);
      for (const other of [{ filter }, { filters: [paid, refunded, 'shop/x'] }]) {
        assert.match(await refusalOf(put(other)), /^subscription_exists: .*refunded.*use update/);
      }
    }
  }));

test('a bad set of filters is refused with its way out', () =>
  withShop(async ({ subscriptions }) => {
    const most = upTo(limits.subscriptionFiltersMax).map((n) => `shop/${n}`);
    assert.equal((await subscriptions.put('most', { filters: most })).filters, most);
    await subscriptions.put('all', { filter: '#' });
    const put = (request: object) => refusalOf(subscriptions.put('new', request));
    const update = (name: string, patch: object) => refusalOf(subscriptions.update(name, patch));

    assert.match(await put({}), 'needs a filter');
    assert.match(await put({ filters: [] }), 'invalid_');
    assert.match(await put({ filters: [...most, paid] }), 'at most 100 filters, not 101');
    assert.match(await put({ filters: [paid, 'shop/a*'] }), 'Check filter 2.');
    assert.match(await put({ filters: [paid, 'store/#'] }), 'a subscription for each topic');
    assert.match(await put({ filters: [paid, '+/paid'] }), 'must be the only filter');
    assert.match(await put({ filter: 'shop/x', filters: [paid] }), 'Give only filters.');
    assert.match(await update('most', { filters: ['store/#'] }), 'must stay in the topic shop');
    assert.match(await update('most', { filters: ['#'] }), 'must stay in the topic shop');
    assert.match(await update('all', { filter: paid }), 'cannot be changed');
    assert.is(await update('all', { filter: '#' }), 'accepted');
  }));

test('sending back only the first filter drops no other', () =>
  withShop(async ({ subscriptions, definitions }) => {
    const { filter } = await subscriptions.put('audit', { filters: [paid, refunded] });
    const wayOut = 'To drop the others, give filters: ["shop/*/paid"]';
    assert.match(await refusalOf(subscriptions.update('audit', { filter })), wayOut);
    const file = { subscriptions: [{ name: 'audit', filter }] };
    assert.match(await refusalOf(definitions.apply(file)), wayOut);

    assert.equal((await subscriptions.update('audit', { filters: [paid] })).filters, [paid]);
    assert.equal((await subscriptions.update('audit', { filter: refunded })).filters, [refunded]);
  }));

test('concurrent changes of filters and options keep each other', () =>
  withShop(async ({ subscriptions }) => {
    await subscriptions.put('audit', { filter: paid });
    await Promise.all([
      subscriptions.update('audit', { filters: [paid, refunded] }),
      subscriptions.update('audit', { maxAttempts: 2 }),
    ]);
    const { filters, options } = await subscriptions.info('audit');
    assert.equal([filters, options.maxAttempts], [[paid, refunded], 2]);
  }));

test('definitions create, change and export filters, and ignore their order', () =>
  withShop(async ({ definitions }) => {
    const apply = async (fields: object) => {
      const changes = await definitions.apply({ subscriptions: [{ name: 'audit', ...fields }] });
      return changes.flatMap((change) => change.fields);
    };
    const exported = async () => (await definitions.export()).subscriptions![0]!;

    await apply({ filters: [paid, 'shop/+/refunded'] });
    assert.equal(await apply({ filters: [refunded, paid] }), []);
    assert.equal((await exported()).filters, [paid, refunded]);
    assert.is((await exported()).filter, undefined);
    assert.equal(await apply({ filters: [paid] }), [
      { field: 'filters', from: [paid, refunded], to: [paid] },
    ]);
    assert.equal(await apply({ filter: refunded }), [
      { field: 'filter', from: paid, to: refunded },
    ]);
    assert.is((await exported()).filter, refunded);
    assert.match(
      await refusalOf(apply({ filters: [paid, 'shop/a*'] })),
      'whose entry 2 is a filter',
    );
    assert.match(await refusalOf(apply({ filter: 'store/#' })), 'must stay in the topic shop');
  }));

test('one apply can give the owner a grant and the filter that needs it', () =>
  withNodeAndClient(async ({ definitions, subscriptions }) => {
    const fileFor = (...regions: string[]): DefinitionSet => {
      const filters = regions.map((region) => `shop/${region}/#`);
      return {
        users: [{ name: 'leo' }],
        topics: [{ name: 'shop', private: true }],
        subscriptions: [{ name: 'audit', owner: 'leo', filters, maxAttempts: regions.length }],
        grants: filters.map((pattern) => ({ user: 'leo', pattern, rights: ['consume'] })),
      };
    };
    await definitions.apply(fileFor('eu'));
    await definitions.apply(fileFor('eu', 'us'));
    assert.equal((await subscriptions.info('audit')).filters, ['shop/eu/#', 'shop/us/#']);
    assert.equal(await definitions.apply(fileFor('eu', 'us')), []);
  }));

test('route explain names the filter that matches, or else the closest one', () =>
  withShop(async ({ subscriptions, topics }) => {
    await subscriptions.put('audit', { filters: ['shop/eu/paid', 'shop/us/paid'] });
    const explain = async (address: string) => {
      const { receivers } = await topics.explain({ address });
      return receivers.map(({ filter, gets }) => `${filter} ${gets}`);
    };
    assert.equal(await explain('shop/us/paid'), ['shop/us/paid true']);
    assert.equal(await explain('shop/us/sent'), ['shop/us/paid false']);
  }));

test.run();
