import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../../client/client.ts';
import { withScreen } from '../../test/with-screen.ts';

async function given(client: Chasqui): Promise<void> {
  await client.queues.create({ name: 'orders', maxAttempts: 7 });
  await client.topics.create({ name: 'news' });
  await client.subscriptions.put('archive', { filter: 'news/#' });
}

test('a single node shows no partition or leader for a queue, topic or subscription', () =>
  withScreen({ given }, async (ui) => {
    for (const width of [80, 200]) {
      await ui.resize(width, 40);
      for (const view of '0123') {
        assert.not.match(await ui.press(view), /partition|leader|replica/);
      }
    }
  }));

test('a cluster shows the partition and the leader of a queue, and the partitions of a topic', () =>
  withScreen({ given, view: 'queues' }, async (ui, client) => {
    const status = client.cluster.bind(client);
    client.cluster = async (...call) => ({ ...(await status(...call)), coordinator: 'zookeeper' });
    await ui.press('<ctrl-r>');

    await ui.until(/partition \d+: leader a; replicas a/);
    assert.match(await ui.press('2'), /retention +partitions/);
  }));

test('the details name only the options that differ from their defaults', () =>
  withScreen({ given, view: 'queues' }, async (ui) => {
    assert.match(ui.text, 'max attempts 7');
    assert.not.match(ui.text, /dedup window|lease \d/);
    assert.not.match(await ui.press('2'), 'retention bytes');
  }));

test('a narrow terminal charts the selected queue once it is tall', () =>
  withScreen({ given, view: 'queues' }, async (ui) => {
    assert.not.match(await ui.resize(80, 24), '└ 0');
    assert.match(await ui.resize(80, 50), '└ 0');
  }));

test.run();
