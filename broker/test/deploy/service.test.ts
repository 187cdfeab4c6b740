import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { variableName } from '../../../tui/commands/serve/env-and-config-file.ts';
import { nodeOptions } from '../../../tui/commands/serve/node-options.ts';
import { stopMs } from '../../../tui/commands/up/start-child-node.ts';
import type { NodeSettings } from '../../main.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { readEnvironmentFile, readUnit, valuesOf } from './read-unit.ts';
import { serveSettings } from './serve-settings.ts';
import { runOfService, type ServiceRun } from './service-run.ts';

const unitText = readFileSync('deploy/chasqui.service', 'utf8');
const envText = readFileSync('deploy/chasqui.env', 'utf8');

/** Provides the command and settings that systemd would use on a provisioned machine. */
function withService(
  env: string,
  body: (run: ServiceRun, settings: NodeSettings) => unknown,
): Promise<void> {
  return withTemporaryDirectory(async (credentials) => {
    const run = runOfService(readUnit(unitText), { state: '/var/lib', credentials }, (path) => {
      assert.is(path, '/etc/chasqui/chasqui.env');
      return env;
    });
    for (const { name } of run.credentials) {
      writeFileSync(join(credentials, name), `content of ${name}\n`);
    }
    await body(run, await serveSettings(run.command.slice(1), run.env));
  });
}

test('the unit runs one of three nodes, over TLS, with the settings of the example', () =>
  withService(envText, ({ command, env, state, credentials }, settings) => {
    assert.is(command[0], '/opt/chasqui/chasqui');
    const file = (name: string) => env.CHASQUI_NODE_PEER_CA!.replace('ca.pem', name);
    assert.equal(settings, {
      node: 'n1',
      data: '/var/lib/chasqui',
      store: 'sqlite:/var/lib/chasqui/chasqui.db',
      partitions: undefined,
      listen: ['https://10.0.0.1:7470'],
      localAdmin: true,
      registration: 'closed',
      logLevel: 'info',
      insecure: false,
      standby: false,
      acceptWeakDurability: false,
      tls: { ca: file('ca.pem'), cert: file('node.pem'), key: file('node.key.pem') },
      cluster: {
        coordinator: 'zookeeper://10.0.0.1,10.0.0.2,10.0.0.3/chasqui',
        peerListen: '10.0.0.1:7471',
        peerAdvertise: undefined,
        secret: 'content of cluster.secret',
        expectNodes: 3,
        copies: 3,
        minInSync: 2,
        tls: { ca: file('ca.pem'), cert: file('node.pem'), key: file('node.key.pem') },
      },
    });
    assert.equal(state, [settings.data]);
    const loaded = credentials.map(({ name, source }) => [file(name), source]);
    const named = [...new Set(Object.values(env))].filter((value) => value.startsWith(file('')));
    assert.equal(
      loaded.map(([path]) => path).sort(),
      named.sort(),
      'what is loaded is used, and nothing else is',
    );
    for (const { name, source } of credentials) {
      assert.is(source, `/etc/chasqui/${name}`);
    }
  }));

test('the example names every variable of a node except the settings file', () => {
  const shown = readEnvironmentFile(envText.replaceAll('\n#CHASQUI_', '\nCHASQUI_'));
  const { config, ...others } = nodeOptions;
  assert.ok(config);
  assert.equal(Object.keys(shown).sort(), Object.keys(others).map(variableName).sort());
});

test('the commented-out settings of the example are the defaults', async () => {
  const [own, ofUnit] = envText.split('# Set by') as [string, string];
  assert.match(ofUnit, /^#CHASQUI_NODE_DATA/m);
  const uncommented = own.replaceAll('\n#CHASQUI_', '\nCHASQUI_');
  assert.is.not(uncommented, own);
  await withService(envText, (_, byDefault) =>
    withService(uncommented, (__, settings) => {
      const { peerListen } = settings.cluster!;
      assert.is(settings.cluster!.peerAdvertise, peerListen);
      assert.is(settings.partitions, limits.partitionsDefault);
      const files = { secret: '', tls: undefined, given: undefined };
      const without = { tls: undefined, adminPasswordFile: undefined };
      const cluster = { ...settings.cluster!, peerAdvertise: undefined, ...files };
      assert.equal(
        { ...settings, ...without, partitions: undefined, cluster },
        { ...byDefault, ...without, cluster: { ...byDefault.cluster!, ...files } },
      );
    }),
  );
});

test('the unit sandboxes the node, always restarts it and waits for its shutdown', () => {
  const service = (key: string) => valuesOf(readUnit(unitText), 'Service', key).join(' ');
  for (const key of [
    'DynamicUser',
    'NoNewPrivileges',
    'ProtectHome',
    'PrivateTmp',
    'PrivateDevices',
  ]) {
    assert.is(service(key), 'yes', key);
  }
  assert.is(service('ProtectSystem'), 'strict');
  assert.is(service('CapabilityBoundingSet'), '');
  assert.is(service('MemoryDenyWriteExecute'), '', 'V8 could not compile');
  assert.is(service('Restart'), 'always');
  assert.is(service('ExecReload'), '/bin/kill -HUP $MAINPID');
  assert.equal(valuesOf(readUnit(unitText), 'Unit', 'StartLimitIntervalSec'), ['0']);
  assert.ok(Number(service('LimitNOFILE')) >= 65_536);
  return withService(envText, (run) => assert.ok(run.stopMs >= 2 * stopMs, `${run.stopMs} ms`));
});

test('unit syntax that the test parser does not know is refused', () => {
  assert.throws(() => readUnit('ExecStart=x'), /not understood/);
  assert.throws(() => readUnit('[Service]\nExecStart=x \\\n  y'), /not understood/);
  assert.throws(() => readEnvironmentFile('A="x"'), /not understood/);
  for (const [lines, reason] of [
    ['ExecStart=%h/x', /not understood in a unit: %h/],
    // systemd before 251 does not know it either.
    ['ExecStart=%d/x', /not understood in a unit: %d/],
    ['ExecStart=x $Y', /not understood in a unit: x/],
    ['ExecStart=x\nExecStart=y', /ExecStart= is not there once/],
    ['ExecStart=x\nTimeoutStopSec=1min', /not understood as seconds/],
  ] as const) {
    const unit = readUnit(`[Service]\n${lines}`);
    assert.throws(() => runOfService(unit, { state: '', credentials: '' }, () => ''), reason);
  }
});

test.run();
