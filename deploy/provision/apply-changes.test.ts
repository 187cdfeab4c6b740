import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { applyChanges } from './apply-changes.ts';
import type { Server } from './inspect-server.ts';
import { settingIn } from './settings-file.ts';
import { errorOf, withLaptop, withServerDown } from './test/fake-servers.ts';

const only = (name: string, edit: (server: Server) => Partial<Server>) => (server: Server) =>
  server.name === name ? edit(server) : {};
const addLine =
  (line: string) =>
  ({ settings }: Server) => ({ settings: `${settings}${line}\n`, areSettingsRecorded: false });
const addSetting = (line: string) => appendFileSync('deploy/chasqui.env', `${line}\n`);

test('a run changes nothing on servers that match the laptop, even with new comments', () =>
  withLaptop(async (laptop) => {
    const cluster = laptop.cluster(() => ({ areSettingsRecorded: false }));
    addSetting('# A comment');

    await applyChanges(cluster);

    assert.equal(laptop.changes, []);
    assert.match(laptop.printed.join('\n'), 'n3: ready at https://203.0.113.3:7470');
    assert.match(laptop.printed.join('\n'), 'another one runs on n1, n2, n3');
  }));

test('a new setting restarts one node at a time, each after the replicas are in sync', () =>
  withLaptop(async (laptop) => {
    const cluster = laptop.cluster();
    addSetting('CHASQUI_NODE_LOG_LEVEL=warn');

    await applyChanges(cluster);

    const steps = laptop.steps.filter((step) => /restart|await_replicas/.test(step)).slice(0, 6);
    const expected = ['n1', 'n2', 'n3'].flatMap((name) => [
      `${name} await_replicas 20`,
      `${name} restart chasqui`,
    ]);
    assert.equal(steps, expected);
    assert.not.match(laptop.changes.join(), 'save_settings');
  }));

test('a server gets its settings in the syntax of systemd, with all variables', () =>
  withLaptop(async (laptop) => {
    const cluster = laptop.cluster();
    addSetting('# A comment that ends in \\');
    addSetting('export CHASQUI_NODE_RATE_LIMIT=100');
    addSetting('  CHASQUI_NODE_LOG_LEVEL = "warn" # Quiet');
    addSetting("NODE_OPTIONS='--a --b'");

    await applyChanges(cluster);

    const lines = ['CHASQUI_NODE_RATE_LIMIT=100', 'CHASQUI_NODE_LOG_LEVEL=warn'];
    assert.match(laptop.written.get('n1')!, `\n${lines.join('\n')}\nNODE_OPTIONS="--a --b"\n`);
    assert.not.match(laptop.written.get('n1')!, '#');
  }));

test('a line that systemd has skipped on a server is rewritten', () =>
  withLaptop(async (laptop) => {
    const line = 'export CHASQUI_NODE_RATE_LIMIT=100';
    addSetting(line);
    const asTyped = ({ settings }: Server) => ({
      settings: settings!.replace('CHASQUI_NODE_RATE_LIMIT=100', line),
    });

    await applyChanges(laptop.cluster(only('n2', asTyped)));

    assert.equal(laptop.changes, ['n2 put_settings', 'n2 restart chasqui']);
  }));

test('the settings beside the list replace those in deploy/', () =>
  withLaptop(async (laptop) => {
    const cluster = { ...laptop.cluster(), directory: 'staging' };
    mkdirSync('staging');
    writeFileSync('staging/chasqui.env', 'CHASQUI_NODE_RATE_LIMIT=5\n');
    assert.match(
      await errorOf(applyChanges(cluster)),
      /in staging.chasqui.env .* a copy of deploy/,
    );

    appendFileSync('staging/chasqui.env', readFileSync('deploy/chasqui.env'));
    addSetting('CHASQUI_NODE_LOG_LEVEL=warn');
    await applyChanges(cluster);

    assert.match(laptop.written.get('n1')!, 'RATE_LIMIT=5');
    assert.not.match(laptop.written.get('n1')!, 'LOG_LEVEL');
  }));

test('settings that the release refuses replace nothing', () =>
  withLaptop(async (laptop) => {
    const cluster = laptop.cluster();
    addSetting('CHASQUI_NODE_LOG_LEVEL=loud');
    laptop.failing = /check_settings/;

    assert.match(await errorOf(applyChanges(cluster)), 'stopped at n1');
    assert.equal(laptop.changes, []);
  }));

test('edits by hand are saved before they are replaced, and named without their values', () =>
  withLaptop(async (laptop) => {
    await applyChanges(laptop.cluster(only('n2', addLine('CHASQUI_NODE_ADMIN_PASSWORD=hidden'))));

    assert.equal(laptop.changes, ['n2 save_settings', 'n2 put_settings', 'n2 restart chasqui']);
    assert.match(laptop.printed.join('\n'), 'CHASQUI_NODE_ADMIN_PASSWORD is removed');
    assert.not.match(laptop.printed.join('\n'), 'hidden');
  }));

test('a held feature level stays, also against a higher one, and a new server holds it too', () =>
  withLaptop(async (laptop) => {
    const hold = only('n2', addLine('CHASQUI_NODE_MAX_FEATURE_LEVEL = "11"'));
    await applyChanges(laptop.cluster(hold));
    assert.equal(laptop.changes, []);

    const fresh = only('n3', () => ({ settings: undefined, data: 'none', isReady: false }));
    const cluster = laptop.cluster((server) => ({ ...hold(server), ...fresh(server) }));
    addSetting('CHASQUI_NODE_MAX_FEATURE_LEVEL=12');
    await applyChanges(cluster);

    const levels = ['n1', 'n2', 'n3'].map((name) =>
      settingIn(laptop.written.get(name) ?? cluster.servers[1]!.settings, 'MAX_FEATURE_LEVEL'),
    );
    assert.equal(levels, ['12', '11', '11']);
    assert.not.ok(laptop.written.has('n2'));
  }));

test('a node keeps a database of its own MariaDB that has another name', () =>
  withLaptop(async (laptop) => {
    const restored = ({ settings }: Server) => ({
      settings: settings!.replace('localhost/chasqui_node', 'localhost/restored'),
    });

    await applyChanges(laptop.cluster(only('n1', restored)));

    assert.equal(laptop.changes, []);
    assert.ok(laptop.steps.includes('n1 configure_mariadb restored'));
  }));

test('nodes with expired certificates restart together, before anything logs in', () =>
  withLaptop(async (laptop) => {
    await applyChanges(laptop.cluster());

    const steps = laptop.steps.filter((step) => /restart|await_replicas/.test(step));
    assert.equal(steps.slice(0, 4), [
      'n1 restart chasqui',
      'n2 restart chasqui',
      'n3 restart chasqui',
      'n1 await_replicas 20',
    ]);
  }, 400));

test('with a server down, no serving node changes, and the run fails with the remaining work', () =>
  withLaptop(async (laptop) => {
    const cluster = withServerDown(laptop.cluster(), 'n2');
    addSetting('CHASQUI_NODE_LOG_LEVEL=warn');

    const error = await errorOf(applyChanges(cluster));

    assert.match(error, /^ProvisionError: cannot use admin@203.0.113.2 \(n2\): No route to host/);
    assert.match(error, 'n3: update /etc/chasqui/chasqui.env, and restart chasqui');
    assert.equal(laptop.changes, []);
    assert.not.match(laptop.steps.join(), 'firewall');
  }));

test('with a server down, expired nodes are repaired, and keep their list of ZooKeepers', () =>
  withLaptop(async (laptop) => {
    const cluster = withServerDown(laptop.cluster(), 'n2');
    addSetting('CHASQUI_NODE_LOG_LEVEL=warn');

    assert.match(await errorOf(applyChanges(cluster)), 'n2: everything');

    const restarts = laptop.changes.filter((step) => step.includes('restart'));
    assert.equal(restarts, ['n1 restart chasqui', 'n3 restart chasqui']);
    assert.not.match(laptop.changes.join(), /firewall|zoo/);
    assert.match(laptop.written.get('n3')!, 'zookeeper://10.0.0.1,10.0.0.2,10.0.0.3/chasqui');
  }, 400));

test('servers that cannot form one safe cluster are refused before any of them changes', () =>
  withLaptop(async (laptop) => {
    const rename = ({ settings }: Server) => ({ settings: settings!.replace('NAME=n2', 'NAME=x') });
    const cases: [(server: Server) => Partial<Server>, string][] = [
      [() => ({ host: '203.0.113.2' }), 'line 2: n2: 203.0.113.2 is a public address'],
      [() => ({ host: '10.0.0.1' }), 'two servers have the private address 10.0.0.1'],
      [() => ({ host: '' }), 'Give its address with private=ADDRESS'],
      [() => ({ data: 'single' }), 'n2 and n1 are separate brokers'],
      [() => ({ packages: ['chasqui'] }), 'the Debian package chasqui'],
      [() => ({ checksums: new Map() }), 'a ZooKeeper that was set up by hand'],
      [() => ({ zooKeeperId: '3' }), 'must stay server 3 of the list'],
      [() => ({ isRestoreUnfinished: true }), 'Run the command restore again'],
      [() => ({ release: undefined, processor: 'arm64' }), 'npm run release -- linux-arm64.tar'],
      [
        () => ({ storeUrl: 'mysql://a:b@db/c' }),
        'its store is mysql://localhost/chasqui_node, but',
      ],
      [rename, 'has the data of the node x'],
    ];

    for (const [edit, reason] of cases) {
      const error = await errorOf(applyChanges(laptop.cluster(only('n2', edit))));
      assert.match(error, /^PreflightError/);
      assert.match(error, reason);
    }
    assert.equal(laptop.steps, []);
  }));

test('another secret is refused, and a missing one is not replaced', () =>
  withLaptop(async (laptop) => {
    const cluster = laptop.cluster();

    writeFileSync('cluster.secret', 'other\n');
    assert.match(await errorOf(applyChanges(cluster)), 'cluster.secret differs from yours');

    writeFileSync('cluster.secret', '');
    assert.match(await errorOf(applyChanges(cluster)), 'cluster.secret is missing');
    assert.is(readFileSync('cluster.secret', 'utf8'), '');
  }));

test.run();
