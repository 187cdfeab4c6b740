import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ana, withMqttNode } from '../../../../broker/test/mqtt/mqtt-node.ts';
import { connect } from '../../../client/client.ts';
import { TestScreen } from '../../test/with-screen.ts';
import { clientsView } from './clients.ts';

test('the view lists clients, says why one gets nothing, disconnects it and deletes a session', () =>
  withMqttNode({ store: 'memory:' }, async (node) => {
    const { accessToken } = await node.call('POST', '/sessions', {
      ...ana,
      password: String(ana.password),
    });
    await using client = await connect({ nodes: node.url('http'), token: accessToken });
    await using ui = new TestScreen(client, {
      views: [clientsView],
      view: 'clients',
      isSteady: true,
    });
    await ui.until(/No addresses yet/);
    assert.match(await ui.press('<tab>'), /No MQTT clients/);
    const away = await node.connect({ clientId: 'thermostat', clean: false, protocolVersion: 4 });
    const lamp = await node.connect({ clientId: 'lamp', keepalive: 600 });
    await away.subscribe('home/+/set');
    await away.disconnect();
    await lamp.subscribe('home/Lamp/set');
    await lamp.publish('home/lamp/set', 'on');
    await ui.press('<ctrl-r>');
    await ui.press('g');
    await ui.until(/thermostat .*away .* 1 .*went to home\/lamp\/set/s);
    await ui.expectFrames('clients');
    assert.not.match(await ui.press('/!lamp<enter>'), /▸ lamp/);
    assert.match(await ui.press('d'), 'with 1 message?');
    await ui.press('<down><enter>');
    await ui.until(/No client matches/);
    await ui.press('<escape>d<down><enter>');
    assert.is(await lamp.closed(), 0x98);
    await ui.until(/No MQTT clients/);
  }));

test('dropped publishes need attention on home, and Enter opens the view', () =>
  withMqttNode({ store: 'memory:' }, async (node) => {
    await node.call('POST', '/topics', { name: 'vault', private: true });
    await (await node.connect({ clientId: 'lamp', protocolVersion: 4 })).publish(
      'vault/door',
      'open',
    );
    const { accessToken } = await node.call('POST', '/sessions', {
      ...ana,
      password: String(ana.password),
    });
    await using client = await connect({ nodes: node.url('http'), token: accessToken });
    await using ui = new TestScreen(client, {});
    await ui.until(/Dropped MQTT publishes +ana.*publishes: 1.*vault\/door/s);
    await ui.press('<enter>');
    await ui.until(/No addresses yet/);
  }));

test.run();
