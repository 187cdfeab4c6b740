import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ana, withMqttNode } from '../../../../broker/test/mqtt/mqtt-node.ts';
import type { PacketClient } from '../../../../broker/test/mqtt/packet-client.ts';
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
    const offline = await node.connect({
      clientId: 'thermostat',
      clean: false,
      protocolVersion: 4,
    });
    const lamp = await node.connect({ clientId: 'lamp', keepalive: 600 });
    await offline.subscribe('home/+/set');
    await offline.disconnect();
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

/** Shows home to ana, after these devices were refused. Two other devices are connected. */
function withDrops(ids: readonly string[], body: (ui: TestScreen, ids: PacketClient[]) => unknown) {
  return withMqttNode({ store: 'memory:' }, async (node) => {
    await node.call('POST', '/topics', { name: 'vault', private: true });
    const connectAs = (clientId: string) => node.connect({ clientId, protocolVersion: 4 });
    await Promise.all(['door', 'oven'].map(connectAs));
    const devices = await Promise.all(ids.map(connectAs));
    for (const device of devices) {
      await device.publish('vault/door', 'open');
    }

    const login = { ...ana, password: String(ana.password) };
    const { accessToken } = await node.call('POST', '/sessions', login);
    await using client = await connect({ nodes: node.url('http'), token: accessToken });
    await using ui = new TestScreen(client, {});
    await body(ui, devices);
  });
}

test("a device's incident names it with its topic, and Enter selects it", () =>
  withDrops(['lamp'], async (ui) => {
    await ui.until(/Device lamp of user ana lost 1 message/);
    await ui.until(/lamp +Dropped MQTT publishes: vault\/door|publishes: vault\/door +lamp/);
    await ui.press('<enter>');
    await ui.until(/▸ lamp +ana +● connected/);
  }));

test('Enter selects the first of several devices, even if it has left without a session', () =>
  withDrops(['lamp/1', 'meter', 'pump'], async (ui, [lamp]) => {
    await ui.until(/lamp\/1 and 2 more/);
    await lamp!.disconnect();
    await ui.press('<enter>');
    await ui.until(/▸ lamp\/1 +ana +○ gone.*not connected, and has no stored session/s);

    await ui.press('0');
    await ui.press('8');
    await ui.press('<ctrl-r>');
    await ui.until(/of 4 /);
  }));

test.run();
