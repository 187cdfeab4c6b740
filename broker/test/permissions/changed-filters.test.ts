// The permissions to a subscription that has several filters, or whose filters change.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { type MqttNode, numbers, testsOnOneNode, withMqttNode } from '../mqtt/mqtt-node.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { grantPath, type Person, signUp } from './people.ts';

const onNode = testsOnOneNode();
let people: Promise<Person[]> | undefined;

/** A private topic of `tom`. `sue` owns its subscription, and `cal` has grants for that. */
class Shop {
  readonly node: MqttNode;
  readonly name: string;
  readonly path: string;
  readonly tom: Person;
  readonly sue: Person;
  readonly cal: Person;

  constructor(node: MqttNode, name: string, [tom, sue, cal]: Person[]) {
    this.node = node;
    this.name = name;
    this.path = `/subscriptions/${name}-sub`;
    this.tom = tom!;
    this.sue = sue!;
    this.cal = cal!;
  }

  /** Opens a shop whose subscription has a filter for each region. */
  static async open(node: MqttNode, name: string, ...regions: string[]): Promise<Shop> {
    people ??= Promise.all(['tom', 'sue', 'cal'].map((user) => signUp(node, user)));
    const shop = new Shop(node, name, await people);
    await shop.tom.call('POST', '/topics', { name, private: true, partitions: 2 });
    await shop.grant('sue', ...regions);
    assert.ok((await shop.sue.call('PUT', shop.path, shop.filters(...regions))).ok);
    await node.call('PUT', grantPath('cal', `${name}-sub`), { rights: ['consume', 'admin'] });
    return shop;
  }

  filters(...regions: string[]) {
    return { filters: regions.map((region) => `${this.name}/${region}/#`) };
  }

  async grant(user: string, ...regions: string[]): Promise<void> {
    for (const filter of this.filters(...regions).filters) {
      await this.node.call('PUT', grantPath(user, filter), { rights: ['consume'] });
    }
  }

  revoke(user: string, region: string) {
    return this.node.call('DELETE', grantPath(user, `${this.name}/${region}/#`));
  }

  publish(region: string, options = {}) {
    return this.tom.publish(`${this.name}/${region}/paid`, region, options);
  }

  /** Changes the filters as an admin. */
  change(...regions: string[]) {
    return this.node.call('PATCH', this.path, this.filters(...regions));
  }

  /** Returns the sorted payloads that a reader sees, or the reason for the refusal. */
  async browse(reader: Person): Promise<string> {
    const { ok, body } = await reader.call('GET', `${this.path}/messages`);
    return ok ? payloadsOf(body) : body.detail;
  }

  /** Receives the only ready message as an admin, and returns its lease. */
  async lease(): Promise<string> {
    const { messages } = await this.node.call('POST', `${this.path}/receive`, { waitMs: 20_000 });
    return messages[0].lease;
  }

  /** Says whether `sue` may read, after the node has looked for former filters to forget. */
  async isOpen(): Promise<boolean> {
    await this.node.router.formerFilters.check();
    return (await this.sue.call('GET', `${this.path}/messages`)).ok;
  }
}

const payloadsOf = ({ messages }: { messages: { payloadBase64: string }[] }) =>
  messages
    .map(({ payloadBase64 }) => atob(payloadBase64))
    .sort()
    .join(' ');

onNode('creating and reading a subscription needs permission to each filter', async (node) => {
  const shop = await Shop.open(node, 'each', 'eu', 'us');
  const wider = await shop.sue.call('PUT', '/subscriptions/wider', shop.filters('eu', 'asia'));
  assert.match(wider.body.detail, 'its whole filter, each/asia/#');

  await shop.publish('eu');
  await shop.publish('us');
  assert.is(await shop.browse(shop.sue), 'eu us');
  await shop.revoke('sue', 'us');
  assert.match(await shop.browse(shop.sue), 'not all of each/us/#');
  assert.match(await shop.browse(shop.cal), 'not all of each/us/#');
  await shop.grant('cal', 'us');
  assert.is(await shop.browse(shop.cal), 'eu us');
});

onNode('the caller must read the old and the new filters, and the owner the new', async (node) => {
  const shop = await Shop.open(node, 'change', 'eu', 'us');
  const change = async () =>
    (await shop.cal.call('PATCH', shop.path, shop.filters('eu', 'asia'))).body;

  await shop.grant('cal', 'eu');
  assert.match((await change()).detail, 'the old ones too, such as change/us/#');
  await shop.grant('cal', 'us');
  assert.match((await change()).detail, 'its whole filter, change/asia/#');
  await shop.grant('cal', 'asia');
  assert.match((await change()).detail, 'owner, sue, may not consume change/asia/#');
  await shop.grant('sue', 'asia');
  assert.equal((await change()).filters, ['change/eu/#', 'change/asia/#']);
});

onNode('narrowing does not reopen a backlog whose permission was revoked', async (node) => {
  const shop = await Shop.open(node, 'revoked', 'eu', 'us');
  await shop.revoke('sue', 'us');
  await shop.publish('us');
  assert.is((await shop.sue.call('PATCH', shop.path, shop.filters('eu'))).status, 403);

  await shop.change('eu');
  await shop.grant('cal', 'eu');
  // Neither another change of filters nor one of options forgets the former filter.
  await shop.grant('sue', 'asia');
  await shop.change('eu', 'asia');
  await node.call('PATCH', shop.path, { maxAttempts: 3 });
  assert.not.ok(await shop.isOpen());
  for (const reader of [shop.sue, shop.cal]) {
    assert.match(await shop.browse(reader), 'its former filter revoked/us/#');
    assert.is((await reader.call('POST', `${shop.path}/receive`, { waitMs: 0 })).status, 403);
  }

  await shop.sue.call('POST', `${shop.path}/purge`, {});
  await shop.publish('eu');
  await waitUntil('the node opens it', async () => (await shop.browse(shop.sue)) === 'eu');
});

onNode('a former filter counts until its last message has ended', async (node) => {
  const shop = await Shop.open(node, 'ended', 'eu', 'us');
  const settle = (request: object) => node.call('POST', `${shop.path}/settle`, request);
  const feed = '/feed?subscription=ended-sub';
  const { cursor } = (await shop.sue.call('GET', feed)).body;
  await shop.revoke('sue', 'us');
  await shop.publish('us');
  await shop.change('eu');

  const lease = await shop.lease();
  assert.not.ok(await shop.isOpen(), 'leased');
  await settle({ nack: [{ lease, delayMs: 0 }] });
  assert.not.ok(await shop.isOpen(), 'ready again');
  await settle({ reject: [{ lease: await shop.lease(), reason: 'no' }] });
  assert.not.ok(await shop.isOpen(), 'dead');
  await node.call('POST', `${shop.path}/redrive`, {});
  const last = await shop.lease();
  await shop.publish('eu');
  await settle({ ack: [last] });
  assert.ok(await shop.isOpen());

  assert.is(await shop.browse(shop.sue), 'eu');
  assert.is(payloadsOf((await shop.sue.call('GET', `${feed}&cursor=${cursor}`)).body), 'eu');
  assert.is(payloadsOf((await shop.sue.call('GET', `${shop.path}/finished`)).body), '');
});

onNode('a delayed message keeps its former filter', async (node) => {
  const shop = await Shop.open(node, 'delayed', 'eu', 'us');
  await shop.publish('us', { delayMs: 3_600_000 });
  await shop.change('eu');
  await shop.revoke('sue', 'us');
  assert.not.ok(await shop.isOpen());
});

onNode('the former filters of a backlog have a limit', async (node) => {
  const shop = await Shop.open(node, 'many', 'eu');
  await node.call('PUT', grantPath('sue', 'many'), { rights: ['consume'] });
  const change = (round: string) => {
    const regions = numbers(limits.subscriptionFiltersMax).map((n) => `${round}-${n}`);
    return shop.sue.call('PATCH', shop.path, shop.filters(...regions));
  };
  await shop.publish('eu');
  for (const round of numbers(limits.formerFiltersMax / limits.subscriptionFiltersMax)) {
    assert.ok((await change(round)).ok);
  }
  assert.is((await change('last')).body.code, 'limit_reached');

  await shop.sue.call('POST', `${shop.path}/purge`, {});
  await node.router.formerFilters.check();
  assert.ok((await change('last')).ok);
});

onNode('a $share group joins only a subscription that has no other filter', async (node) => {
  const shop = await Shop.open(node, 'mqtt', 'eu');
  const share = '$share/mqtt-sub/mqtt/eu/#';
  const member = await shop.sue.connect({ clientId: 'member' });
  assert.is(await member.subscribe(share), 1);
  await shop.grant('sue', 'us');
  await shop.change('eu', 'us');

  const late = await shop.sue.connect({ clientId: 'late' });
  assert.is(await late.subscribe(share), 0x8f);
  await shop.publish('us');
  await waitUntil('the member is told why it gets nothing', () =>
    /several filters/.test(JSON.stringify(node.router.clients.local?.get('sue', 'member'))),
  );
  assert.equal(await member.payloads(0), []);
  await node.call('POST', `${shop.path}/purge`, {});

  await shop.change('eu');
  await shop.publish('eu');
  assert.equal(await member.payloads(1), ['eu']);
});

onNode('the filter of a group that the broker has created cannot be changed', async (node) => {
  await node.call('POST', '/topics', { name: 'open' });
  await (await node.connect()).subscribe('$share/g/open/a');
  const [{ name }] = (await node.call('GET', '/subscriptions?prefix=g.')).subscriptions;
  const change = node.call('PATCH', `/subscriptions/${name}`, { filter: 'open/b' });
  assert.match(await change.catch(String), 'the one that its MQTT clients subscribe to');
});

test('below feature level 12, a subscription keeps its single filter', () =>
  withMqttNode({ maxFeatureLevel: 11 }, async (node) => {
    const call = (method: string, filters: string[]) =>
      node.call(method, '/subscriptions/audit', { filters }).then(() => 'accepted', String);
    await node.call('POST', '/topics', { name: 'shop' });
    assert.match(await call('PUT', ['shop/a', 'shop/b']), 'upgrade_needed');
    assert.is(await call('PUT', ['shop/a']), 'accepted');
    assert.is(await call('PATCH', ['shop/a']), 'accepted');
    assert.match(await call('PATCH', ['shop/b']), 'upgrade_needed');
  }));

test.run();
