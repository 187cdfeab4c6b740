import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type SettingSpec, settingTable } from '../../../proto/node-settings.ts';
import { optionName } from '../../text/format-option-values.ts';
import { serveArguments } from '../up/serve-arguments.ts';
import { secretVariable } from './cluster-options.ts';
import { variableName } from './env-and-config-file.ts';
import { type NodeOptions, nodeOptions, nodeSettings } from './node-options.ts';

const none = Object.fromEntries(
  Object.entries(nodeOptions).map(([key, { absent }]) => [key, absent]),
) as NodeOptions;

/** Values for the settings that do not take just any text. */
const texts: Readonly<Record<string, string>> = {
  listen: 'mqtts://127.0.0.1:1',
  advertise: 'https://n1.example.com',
  coordinator: 'zookeeper://127.0.0.1:1/chasqui',
};

function someValue(name: string, spec: SettingSpec): string {
  if (spec.type === 'flag') {
    return 'true';
  }
  if (spec.type === 'integer') {
    return '2';
  }
  if (spec.type === 'duration') {
    return `${spec.min}ms`;
  }
  if (spec.type === 'choice') {
    return spec.choices.at(-1)!;
  }
  if (spec.type === 'list' && spec.items) {
    return spec.items === 'range' ? '10.0.0.0/8' : 'https://app.example.com';
  }
  return texts[name] ?? (name === 'data' ? '/data' : name);
}

test('each setting goes from its variable into the settings, and from there into the arguments of a node', () => {
  const rows = Object.entries<SettingSpec>(settingTable).filter(
    ([name, { field }]) => field !== false && name !== 'standby',
  );
  const env = Object.fromEntries(
    rows.map(([name, spec]) => [variableName(name), someValue(name, spec)]),
  );
  const settings = nodeSettings(none, { ...env, [secretVariable]: 'secret' }, false);
  const words = rows.map(([name, spec]) =>
    spec.type === 'flag' ? '' : `=${someValue(name, spec)}`,
  );
  assert.equal(serveArguments(settings), [
    'serve',
    ...rows.map(([name], i) => `--${optionName(name)}${words[i]}`),
  ]);
});

test('a single node can be a standby, and a node of a cluster cannot', () => {
  const env = { CHASQUI_NODE_DATA: '/data', CHASQUI_NODE_STANDBY: 'true' };
  assert.ok(serveArguments(nodeSettings(none, env, false)).includes('--standby'));
  assert.throws(
    () => nodeSettings({ ...none, coordinator: texts.coordinator }, env, false),
    /--standby is for a single node/,
  );
});

test.run();
