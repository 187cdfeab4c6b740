import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readEnvironmentFile } from '../../broker/test/deploy/read-unit.ts';
import {
  differencesBetween,
  heldLevelIn,
  nodeSettingsOnly,
  settingIn,
  settingsForNode,
  withHoldAtLeast,
  withSetting,
} from './settings-file.ts';

const example = readFileSync('deploy/chasqui.env', 'utf8');

const forNode = (template: string, zone?: string) =>
  readEnvironmentFile(settingsForNode(template, { name: 'n2', host: '192.168.7.2', zone }));
const textOf = (settings: Readonly<Record<string, string>>) =>
  Object.entries(settings)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');

const own = {
  CHASQUI_NODE_NAME: 'n2',
  CHASQUI_NODE_LISTEN: 'https://192.168.7.2:7470',
  CHASQUI_NODE_PEER_LISTEN: '192.168.7.2:7471',
};

test('a machine gets its own name and address, whichever ones the settings show', () => {
  const edited = example.replaceAll('10.0.0.', '192.168.7.').replace('NAME=n1', 'NAME=first');
  for (const settings of [example, edited, example.replaceAll('10.0.0.1', 'one.example.com')]) {
    assert.equal(forNode(settings), { ...readEnvironmentFile(settings), ...own });
  }
});

test('a machine gets the zone that is given, instead of that of the settings', () => {
  for (const settings of [example, `CHASQUI_NODE_ZONE=a\n${example}`]) {
    const expected = { ...readEnvironmentFile(example), ...own, CHASQUI_NODE_ZONE: 'b' };
    assert.equal(forNode(settings, 'b'), expected);
  }
});

test('the addresses of ZooKeeper and of a database stay as they are, also with ports', () => {
  const others = {
    CHASQUI_NODE_COORDINATOR: 'zookeeper://10.0.0.1:2181,10.0.0.2:2181,10.0.0.3:2181/chasqui',
    CHASQUI_NODE_STORE: 'postgres://chasqui@10.0.0.1:5432/chasqui',
    CHASQUI_NODE_MQTT_ANONYMOUS_USER: 'n1',
  };
  assert.equal(forNode(textOf(others)), others);
});

test("{node} in the store's URL gives each node its own database", () => {
  assert.equal(forNode('CHASQUI_NODE_STORE=mysql://chasqui@db/chasqui_{node}\n'), {
    CHASQUI_NODE_STORE: 'mysql://chasqui@db/chasqui_n2',
  });
});

test('every listener moves to the machine, except those on loopback or on all addresses', () => {
  const settings = (host: string) => ({
    CHASQUI_NODE_LISTEN: `https://${host},mqtts://${host}:8883,http://127.0.0.1:80,mqtt://localhost:1883,sqs://[::1]:9324`,
    CHASQUI_NODE_PEER_LISTEN: '0.0.0.0:7471',
    CHASQUI_NODE_PEER_ADVERTISE: `${host}:7471`,
  });
  assert.equal(forNode(textOf(settings('10.0.0.1'))), settings('192.168.7.2'));
});

test('a setting is replaced in each of its lines, and any value is read back unchanged', () => {
  const text = 'CHASQUI_NODE_A=1\\\n2\n#CHASQUI_NODE_A=3\n CHASQUI_NODE_A = "4"\nCHASQUI_NODE_AB=5';
  assert.is(withSetting(text, 'A', undefined), '#CHASQUI_NODE_A=3\nCHASQUI_NODE_AB=5\n');

  for (const value of ['pa$&word#1', 'two words', String.raw`"a\b" 'c'`]) {
    assert.is(settingIn(withSetting(text, 'A', value), 'A'), value);
  }
});

test('a held level is found beside a line that cannot be read', () => {
  assert.is(heldLevelIn('a stray note\r\nCHASQUI_NODE_MAX_FEATURE_LEVEL=10\r\n'), 10);
  assert.is(heldLevelIn('#CHASQUI_NODE_MAX_FEATURE_LEVEL=10\n'), undefined);
  assert.is(heldLevelIn('CHASQUI_NODE_MAX_FEATURE_LEVEL=\n'), undefined);
});

test('a hold rises to the level of restored data, and is never lowered or added for it', () => {
  const holdAfter = (text: string, level: number) => heldLevelIn(withHoldAtLeast(text, level));

  assert.is(holdAfter('CHASQUI_NODE_MAX_FEATURE_LEVEL=10\n', 11), 11);
  assert.is(holdAfter('CHASQUI_NODE_MAX_FEATURE_LEVEL=10\n', 9), 10);
  assert.is(holdAfter('', 11), undefined);
});

test('differences name settings, and ignore order, quotes and comments', () => {
  assert.equal(differencesBetween('A=1\nB=2\nC=3\n', '# Note\nD=4\nC=0\nA="1"\n'), [
    'B is removed',
    'C changes',
    'D is added',
  ]);
});

test("variables for Node itself are left out of the node's own settings", () => {
  assert.is(
    nodeSettingsOnly('NODE_OPTIONS=--a --b\nCHASQUI_NODE_ZONE=a\n'),
    'CHASQUI_NODE_ZONE=a\n',
  );
});

test.run();
