import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  ana,
  type MqttNode,
  numbers,
  replace,
  withMqttNode,
} from '../../../../broker/test/mqtt/mqtt-node.ts';
import { ChasquiError } from '../../../client/chasqui-error.ts';
import { connect } from '../../../client/client.ts';
import { TestScreen } from '../../test/with-screen.ts';

/** Runs a test with a screen on view 8, two sensors that speak MQTT 3.1.1, and a subscriber. */
function withHome(body: (ui: TestScreen, node: MqttNode) => Promise<void>): Promise<void> {
  return withMqttNode({ store: 'memory:' }, async (node) => {
    const { accessToken } = await node.call('POST', '/sessions', {
      ...ana,
      password: String(ana.password),
    });
    await using client = await connect({ nodes: node.url('http'), token: accessToken });
    await (await node.connect({ clientId: 'panel', keepalive: 600 })).subscribe('home/#');
    const sensor = await node.connect({ clientId: 'sensor', protocolVersion: 4, keepalive: 600 });
    for (const temperature of [20, 21.5, 23]) {
      const reading = { temperature, power: { volts: [230, 231] }, mode: 'auto' };
      await sensor.publish('home/kitchen/climate', JSON.stringify(reading));
    }
    await sensor.publish('home/kitchen/door', 'open\u001b[2J', { retain: true });
    await sensor.publish('home/state', 'online');
    for (const number of numbers(60)) {
      await sensor.publish(`plant/${number}`, number);
    }
    await using ui = new TestScreen(client, { view: 'clients', isSteady: true });
    await ui.until(/\[addresses 63\] clients +─/);
    await body(ui, node);
  });
}

test('an address shows its sender, its receivers, a plot for each number, and what changed', () =>
  withHome(async (ui) => {
    await ui.press('jj');
    const text = await ui.until(/temperature 21.5 → 23/);
    assert.match(text, /climate +temperature 23 · power\.volts \[230,231\] · mode auto/);
    assert.match(text, /by ana, MQTT client sensor.*MQTT client ana\/panel: filter home\/#/s);
    assert.match(text, /temperature +23 +[⠁-⣿] +┌ 23 .*[⠁-⣿]·+└ 20 /s);
    assert.match(text, /power\.volts\.1 +231 +⠄·{6,} .*\n.*│ UTC\S* +└\d\d:\d\d:\d\d /);
    await ui.expectFrames('addresses');
  }));

test('branches open and close, and a search shows its address in the tree afterwards', () =>
  withHome(async (ui) => {
    assert.match(await ui.press('jjhh'), /▸ +▹ kitchen +2 addresses/);
    assert.match(await ui.press('Gl'), /▾ plant +60 addresses.*\n│ +0 +0 /);
    assert.match(await ui.press('h/59<enter>'), /▸ +plant\/59 +59/);
    assert.match(await ui.press('<escape>'), / 58 +58 .*▸ +59 +59 /s);
  }));

test('a retained value is replaced and cleared from the tree', () =>
  withHome(async (ui, node) => {
    await ui.press('jjj');
    await ui.press('pshut<enter>');
    await ui.until(/door +shut .*door {2}retained/s);
    assert.match(await ui.press('d'), 'Clear the retained message of home/kitchen/door?');
    await ui.press('<down><enter>');
    await ui.until(/\[addresses 62\]/);
    assert.equal((await node.call('GET', '/retained?filter=home/%23')).messages, []);
    assert.match(await ui.press('d'), 'has no retained message');
  }));

test('a topic and the life of its message list MQTT clients, and a payload without a type is shown as JSON', () =>
  withHome(async (ui) => {
    await ui.press('2');
    assert.match(await ui.until(/MQTT client +filter.*panel +home\/#/s), / kitchen\/climate /);
    await ui.press('<enter>jj<enter>');
    assert.match(await ui.until(/MQTT client ana\/panel: filter home\/#, QoS 1/), 'shown as JSON');
  }));

test('a view asks for an upgrade if the node lacks its route', () =>
  withHome(async ({ screen: { client } }) => {
    const error = new ChasquiError('route_not_found');
    using _ = replace(client.topics, 'addresses', () => Promise.reject(error));
    await using ui = new TestScreen(client, { view: 'clients' });
    await ui.until(/This node runs an older version/);
  }));

test(': finds an address in a closed branch, and an MQTT client', () =>
  withHome(async (ui) => {
    assert.match(await ui.press('0:plant/17<enter>'), /▸ +17 +17 /);
    assert.match(await ui.press('0:panel<enter>'), /\[clients\].*▸ panel/s);
  }));

test.run();
