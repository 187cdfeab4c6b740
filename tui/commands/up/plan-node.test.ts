import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { defaultUrl } from '../../../proto/node-settings.ts';
import { type NodeOptions, nodeOptions } from '../serve/node-options.ts';
import { localMqttAddress, planNode } from './plan-node.ts';
import { serveArguments } from './serve-arguments.ts';

const none = Object.fromEntries(
  Object.entries(nodeOptions).map(([key, { absent }]) => [key, absent]),
) as NodeOptions;
const settingsOf = (typed: Partial<NodeOptions>) =>
  planNode({ ...none, ...typed }, { HOME: '/nowhere' }).settings;

test('up listens for MQTT unless --listen is given, and always for REST', () => {
  assert.equal(settingsOf({}).listen, [defaultUrl, 'mqtt://127.0.0.1:1883?fallback']);
  assert.equal(settingsOf({ listen: ['http://127.0.0.1:0'] }).listen, ['http://127.0.0.1:0']);
  assert.equal(settingsOf({ listen: ['ws://127.0.0.1:0'] }).listen, [
    defaultUrl,
    'ws://127.0.0.1:0',
  ]);
});

test("the MQTT settings reach the node's process", () => {
  const settings = settingsOf({
    mqttAnonymousUser: 'guest',
    mqttAnonymousOrigin: ['https://A.test/page'],
    mqttAutoTopics: 'off',
    mqttInFlightMax: 500,
    mqttSessionExpiryMax: 60_000,
  });
  assert.match(
    serveArguments(settings).join(' '),
    '--mqtt-anonymous-user=guest --mqtt-anonymous-origin=https://a.test --mqtt-auto-topics=off --mqtt-in-flight-max=500 --mqtt-session-expiry-max=60000ms',
  );
  assert.throws(() => settingsOf({ mqttAnonymousOrigin: ['a.test'] }), /is not a web site/);
});

test('--mqtt-port moves the MQTT ports, and 0 gives each node any free one', () => {
  assert.is(
    planNode(none, { HOME: '/nowhere' }, 2883).settings.listen[1],
    'mqtt://127.0.0.1:2883?fallback',
  );
  assert.equal(
    [2883, 0].map((first) => new URL(localMqttAddress(2, first)).port),
    ['2885', '0'],
  );
});

test.run();
