import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CommandError } from '../command-error.ts';
import { variableName } from './env-and-config-file.ts';
import { localNodeSettings, type NodeOptions, nodeOptions, nodeSettings } from './node-options.ts';

const none = Object.fromEntries(
  Object.entries(nodeOptions).map(([key, option]) => [key, option.absent]),
) as NodeOptions;
const home = { HOME: '/nowhere/ana' };

test('without options a node listens on loopback, keeps its data at home and lets nobody register', () => {
  assert.equal(nodeSettings(none, home, false), {
    node: 'node1',
    data: '/nowhere/ana/.local/share/chasqui',
    store: 'sqlite:/nowhere/ana/.local/share/chasqui/chasqui.db',
    standby: false,
    acceptWeakDurability: false,
    listen: ['http://127.0.0.1:7470'],
    partitions: undefined,
    localAdmin: false,
    registration: 'closed',
    logLevel: 'info',
    insecure: false,
    cluster: undefined,
  });
});

test('an option overrides a variable, and a variable the default', () => {
  const env = {
    ...home,
    CHASQUI_NODE_DATA: '/v',
    CHASQUI_NODE_PARTITIONS: '8',
    CHASQUI_NODE_NAME: 'b',
    XDG_DATA_HOME: '/x',
  };
  const settings = nodeSettings({ ...none, data: '/typed', partitions: undefined }, env, true);
  assert.is(settings.data, '/typed');
  assert.is(settings.partitions, 8);
  assert.is(settings.node, 'b');
  assert.is(settings.localAdmin, true);
  assert.is(nodeSettings(none, env, false).data, '/v');
  assert.is(nodeSettings(none, { XDG_DATA_HOME: '/x' }, false).data, '/x/chasqui');
});

test('a list in a variable is separated by commas, a switch is true or false', () => {
  const env = {
    ...home,
    CHASQUI_NODE_LISTEN: 'http://127.0.0.1:1,http://[::1]:2',
    CHASQUI_NODE_INSECURE: 'true',
  };
  assert.equal(nodeSettings(none, env, false).listen, ['http://127.0.0.1:1', 'http://[::1]:2']);
  assert.is(nodeSettings(none, env, false).insecure, true);
  assert.is(nodeSettings(none, { ...home, CHASQUI_NODE_INSECURE: '0' }, false).insecure, false);
});

test('an MQTT setting that could have no effect is refused', () => {
  const settingsOf = (options: Partial<NodeOptions>) =>
    nodeSettings({ ...none, ...options }, home, false);
  assert.throws(() => settingsOf({ mqttUnknownUsers: 'anonymous' }), /needs --mqtt-anonymous-user/);
  assert.throws(
    () => settingsOf({ mqttClientCa: 'ca.pem', listen: ['mqtt://127.0.0.1'] }),
    /needs an address with TLS/,
  );
  assert.throws(() => settingsOf({ mqttClientCa: '', listen: ['wss://127.0.0.1'] }), /is empty/);
  assert.is(
    settingsOf({ mqttClientCa: '~/ca.pem', listen: ['wss://127.0.0.1'] }).mqttClientCa,
    '/nowhere/ana/ca.pem',
  );
});

test('a wrong value is a usage error that names the variable', () => {
  for (const [name, value] of [
    ['CHASQUI_NODE_PARTITIONS', 'many'],
    ['CHASQUI_NODE_REGISTRATION', 'sometimes'],
    ['CHASQUI_NODE_INSECURE', 'yes'],
    ['CHASQUI_NODE_LISTEN', 'nowhere'],
  ] as const) {
    try {
      nodeSettings(none, { ...home, [name]: value }, false);
      assert.unreachable(name);
    } catch (error) {
      assert.ok(error instanceof CommandError && error.code === 'usage', String(error));
      assert.match(error.message, new RegExp(`${name}|address to listen on`));
    }
  }
});

test('every option of a node has a variable of its own', () => {
  const names = Object.keys(nodeOptions).map(variableName);
  assert.is(new Set(names).size, names.length);
  assert.ok(names.includes('CHASQUI_NODE_LOG_LEVEL') && names.includes('CHASQUI_NODE_NAME'));
});

test('an advertised URL is normalised', () => {
  const env = { ...home, CHASQUI_NODE_ADVERTISE: 'https://N1.example.com:443/' };
  assert.is(nodeSettings(none, env, false).advertise, 'https://n1.example.com');
});

test('up lets its own machine register, unless its settings show that others can reach it', () => {
  const modeOf = (options: Partial<NodeOptions>, env = {}) =>
    localNodeSettings({ ...none, ...options }, { ...home, ...env }).registration;
  assert.is(modeOf({}), 'local');
  assert.is(modeOf({ listen: ['http://localhost:1', 'mqtt://[::1]:2'] }), 'local');
  assert.is(modeOf({ registration: 'closed' }), 'closed');
  assert.is(modeOf({}, { CHASQUI_NODE_REGISTRATION: 'closed' }), 'closed');
  assert.is(modeOf({}, { CHASQUI_NODE_TRUSTED_PROXIES: '::1' }), 'closed');

  for (const reachable of [
    { listen: ['http://127.0.0.1:7470', 'http://0.0.0.0:7470'] },
    { listen: ['http://127.evil.example:1'] },
    { advertise: 'https://n1.example.com' },
    { trustedProxies: ['127.0.0.1'] },
  ]) {
    assert.is(modeOf(reachable), 'closed');
    assert.is(modeOf({ ...reachable, registration: 'open' }), 'open');
  }
});

test('a URL to which no client can connect is not advertised', () => {
  const urls = [
    '',
    'n1:7470',
    'mqtt://n1',
    'https://0.0.0.0:7470',
    'http://n1:0',
    'http://a,http://b',
  ];
  for (const advertise of urls) {
    assert.throws(() => nodeSettings({ ...none, advertise }, home, false), /Write one URL/);
  }
});

test.run();
