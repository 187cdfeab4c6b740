import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withMqttNode } from '../../../../broker/test/mqtt/mqtt-node.ts';
import { connect } from '../../../client/client.ts';
import { TestScreen } from '../../test/with-screen.ts';

test("a topic's owner sees the number of other users' subscriptions and MQTT clients, but no name", () =>
  withMqttNode({ store: 'memory:' }, async (node) => {
    const account = { username: 'leo', password: 'long password' };
    await node.call('POST', '/users', account);
    const { accessToken } = await node.call('POST', '/sessions', account);
    await using leo = await connect({ nodes: node.url('http'), token: accessToken });
    await leo.topics.create({ name: 'news' });
    await node.call('PUT', '/subscriptions/secret', { filter: 'news/#', private: true });
    await node.call('PUT', '/subscriptions/secret-all', { filter: '#', private: true });
    await leo.topic('news').publish('co', { payload: 1 });

    await using ui = new TestScreen(leo);
    const shows = async (keys: string, pattern: RegExp) => {
      await ui.press(keys);
      assert.not.match(await ui.until(pattern), /secret|no subscription/i);
    };
    await shows('0', /news \(2 hidden subs\)/);
    await shows('F', /2 hidden subs.*2 hidden from you/s);
    await shows('3', /2 subscriptions are hidden from you/);

    const device = await node.connect({ clientId: 'secret-lamp' });
    await device.subscribe('news/co');
    await shows('2', /news +1 +1 B +2 .*Goes to 2 subscriptions and 1 MQTT client that/s);
    await shows('<enter><enter>', /2 subscriptions that you may not see.*1 MQTT client that/s);
    const { hidden } = await leo.topics.explain({ address: 'news/co' });
    assert.equal(hidden, { subscriptions: 2, clients: 1 });

    await node.call('POST', '/topics', { name: 'vault', private: true });
    const count = async (query: object) =>
      (await leo.clients.list({ part: 'first', ...query })).hidden;
    assert.is(await count({ search: 'other' }), 1);
    assert.is(await count({ receives: 'news/pe' }), 0);
    assert.is(await count({ connected: false }), 0);
    assert.is(await count({ receives: 'vault/#' }), undefined);
    assert.is(await count({ receives: 'vault/door' }), undefined);

    await leo.topics.create({ name: 'own', private: true });
    const { topics } = await leo.topics.list({ part: 'first', prefix: 'own' });
    assert.is(topics[0]!.hiddenSubscriptions, 0);
  }));

test.run();
