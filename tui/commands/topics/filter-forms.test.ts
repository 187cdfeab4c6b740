import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withNode } from '../../../broker/test/rig/with-node.ts';
import { connect, type TopicClient } from '../../client/client.ts';
import { type CommandRig, withCommands } from '../test/with-commands.ts';

async function addressesOf(messages: ReturnType<TopicClient['read']>) {
  const addresses: unknown[] = [];
  for await (const { address } of messages) {
    addresses.push(address);
  }
  return addresses;
}

const withShop = (body: (shop: TopicClient, rig: CommandRig) => Promise<void>) =>
  withCommands(async (rig) => {
    await rig.run('topic create shop --private yes');
    await rig.run('topic publish shop/eu/open 1 --retain');
    await rig.run('topic publish shop/us/open 1 --retain');
    await using chasqui = await connect({ context: 'ana' });
    await body(chasqui.topic('shop'), rig);
  });

test("a read takes a filter with or without the topic's name, within the reader's grants", () =>
  withShop(async (shop, { run }) => {
    for (const filter of ['eu/#', 'shop/eu/#', '*/eu/#', '#/eu/open']) {
      assert.equal(await addressesOf(shop.read({ filter })), ['shop/eu/open']);
    }

    await run('grant add bob shop/eu/# --consume');
    assert.is((await run('topic read shop --filter eu/# --newest --context bob')).rows.length, 1);
    assert.match((await run('topic read shop --filter us/# --context bob')).err, 'forbidden');
  }));

test("REST takes a filter without the topic's name", () =>
  withNode({ store: 'memory:' }, async ({ address, token }) => {
    await using chasqui = await connect({ nodes: address, token });
    await chasqui.topics.create({ name: 'shop' });
    await chasqui.topic('shop').publish('eu/open', { payload: 1 });

    const headers = { authorization: `Bearer ${token}` };
    const response = await fetch(`${address}/v1/topics/shop/messages?filter=eu/*`, { headers });
    assert.match(await response.text(), 'shop/eu/open');
  }));

/** Expects an empty result, and returns what the SDK has printed about it. */
async function warningOf(messages: Parameters<typeof addressesOf>[0]): Promise<string> {
  const { warn } = console;
  const warnings: string[] = [];
  console.warn = (text) => warnings.push(text);
  try {
    assert.equal(await addressesOf(messages), []);
  } finally {
    console.warn = warn;
  }
  return warnings.join();
}

test("latest warns of a path that matches only without the topic's name", () =>
  withShop(async (shop, { run }) => {
    assert.match(await warningOf(shop.latest('shop/eu/#')), 'latest("eu/#")');
    assert.is(await warningOf(shop.latest('shop/asia/#')), '');
    assert.match((await run('topic latest eu/#')).err, 'topic_not_found');

    await shop.publish('shop/eu/1', { payload: 1, retain: true });
    assert.equal(await addressesOf(shop.latest('shop/eu/#')), ['shop/shop/eu/1']);
  }));

test('an empty result says what a leading wildcard stands for', () =>
  withShop(async (shop, { run }) => {
    assert.match((await run('topic read shop --filter */open')).err, 'write shop/*/open');
    assert.match((await run('topic latest */open')).err, 'write TOPIC/*/open');

    assert.match(await warningOf(shop.read({ filter: '*/open' })), 'write shop/*/open');
    assert.match(await warningOf(shop.latest('*/eu/open')), 'latest("eu/open")');
  }));

test.run();
