import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { chasquiArchive } from './find-install-archives.ts';
import type { Server } from './inspect-server.ts';
import { isOlder } from './release-versions.ts';
import { differencesBetween, heldLevelIn, withSetting } from './settings-file.ts';
import { errorOf, names, withLaptop, withServerDown } from './test/fake-servers.ts';
import { finalize, rollBack, upgrade } from './upgrade.ts';

function buildArchive(version: string): void {
  mkdirSync('chasqui', { recursive: true });
  writeFileSync('chasqui/package.json', `{ "version": "${version}" }`);
  execFileSync('tar', ['-czf', 'chasqui-linux-x64.tar.gz', 'chasqui']);
}

/** The facts of a server whose level is held, and whose release is still the old one. */
const held = ({ settings }: Server): Partial<Server> => ({
  settings: withSetting(settings!, 'MAX_FEATURE_LEVEL', '11'),
  oldSettings: settings,
  oldLevel: 11,
});

const upgraded = (server: Server): Partial<Server> => ({
  ...held(server),
  release: { version: '0.10.0', checksum: chasquiArchive(server).checksum },
  oldRelease: server.release,
});

const stepsLike = (steps: readonly string[], pattern: RegExp) =>
  steps.filter((step) => pattern.test(step));

test('an upgrade holds the level on every server before it stops the first node', () =>
  withLaptop(async (laptop) => {
    buildArchive('0.10.0');

    await upgrade(laptop.cluster());

    assert.equal(stepsLike(laptop.steps, /put_settings|stop|restart|await_replicas/), [
      ...names.map((name) => `${name} put_settings`),
      ...names.flatMap((name) => [
        `${name} await_replicas 20`,
        `${name} stop chasqui`,
        `${name} restart chasqui`,
      ]),
      'n1 await_replicas 20',
    ]);
    assert.equal([...laptop.written.values()].map(heldLevelIn), [11, 11, 11]);
  }));

test('an upgrade stops at a node that does not get ready, or exits later', async () => {
  for (const failing of [/n1 await chasqui node_listens/, /n2 await_replicas/]) {
    await withLaptop(async (laptop) => {
      buildArchive('0.10.0');
      laptop.failing = failing;

      assert.match(await errorOf(upgrade(laptop.cluster())), /stopped at n.*rollback/s);
      assert.equal(stepsLike(laptop.steps, /stop/), ['n1 stop chasqui']);
    });
  }
});

test('an upgrade that would fill a disk fails before it changes a node', () =>
  withLaptop(async (laptop) => {
    buildArchive('0.10.0');
    const cluster = laptop.cluster(({ name }) =>
      name === 'n2' ? { freeBytes: 500 * 2 ** 20 } : {},
    );

    assert.match(
      await errorOf(upgrade(cluster)),
      'n2: /opt has no room for a second release. Free 76',
    );
    assert.equal(laptop.changes, ['n1 finish_unpacking /opt/chasqui.staged']);
  }));

test('a second upgrade continues with the servers that lack the release', () =>
  withLaptop(async (laptop) => {
    buildArchive('0.10.0');

    await upgrade(laptop.cluster((server) => (server.name === 'n1' ? upgraded : held)(server)));

    assert.equal(stepsLike(laptop.steps, /stop/), ['n2 stop chasqui', 'n3 stop chasqui']);
  }));

const stopped = { isRunning: false, isReady: false };

test('an interrupted upgrade goes on with the node that it has left stopped', async () => {
  for (const [first, others, expected] of [
    [held, held, ['n1 stop', 'n1 restart', 'n2 stop']],
    [upgraded, held, ['n1 restart', 'n2 stop', 'n2 restart']],
    [upgraded, upgraded, ['n1 restart']],
  ] as const) {
    await withLaptop(async (laptop) => {
      buildArchive('0.10.0');

      await upgrade(
        laptop.cluster((one) => (one.name === 'n1' ? { ...first(one), ...stopped } : others(one))),
      );

      const steps = stepsLike(laptop.steps, /stop|restart/).slice(0, 3);
      assert.equal(steps.join().replaceAll(' chasqui', ''), expected.join());
    });
  }
});

test('an interrupted rollback starts the node that it has left stopped, and stops no other', () =>
  withLaptop(async (laptop) => {
    const rolledBack = ({ name, settings }: Server) => ({
      oldSettings: settings,
      oldLevel: 11,
      ...(name === 'n3' && stopped),
    });

    await rollBack(laptop.cluster(rolledBack));

    assert.equal(laptop.changes, [
      'n3 restart chasqui',
      ...names.map((name) => `${name} forget_old_release`),
    ]);
  }));

test('an interrupted finalize waits for the node that restarts, and restarts the others', () =>
  withLaptop(async (laptop) => {
    const cluster = laptop.cluster(({ name }) =>
      name === 'n1' ? { isReady: false } : { changedServices: ['chasqui'] },
    );

    await finalize(cluster, false);

    assert.equal(stepsLike(laptop.steps, /restart/), ['n2 restart chasqui', 'n3 restart chasqui']);
  }));

test('versions are ordered by their numbers, and a pre-release comes before its release', () => {
  const versions = ['0.9.0', '0.10.0', '1.0.0-rc.2', '1.0.0-rc.10', '1.0.0', '1.0.1-rc.1'];

  for (const [at, version] of versions.entries()) {
    assert.equal(
      versions.filter((other) => isOlder(other, version)),
      versions.slice(0, at),
    );
  }
});

test('an upgrade is refused with a stale archive, a newer server or an unhealthy cluster', () =>
  withLaptop(async (laptop) => {
    const refusalOf = (edit: Partial<Server>) =>
      errorOf(upgrade(laptop.cluster(({ name }) => (name === 'n3' ? edit : {}))));

    buildArchive('0.9.0');
    assert.match(await refusalOf({}), 'has release 0.9.0, not 0.10.0');
    writeFileSync('chasqui-linux-x64.tar.gz', 'cut off');
    assert.match(await refusalOf({}), 'is damaged');

    buildArchive('0.10.0');
    const release = { version: '0.11.0', checksum: undefined };
    assert.match(await refusalOf({ release }), 'n3 runs release 0.11.0, which is newer');
    assert.match(await refusalOf({ isReady: false }), 'No node serves on n3');
    assert.match(await errorOf(upgrade(withServerDown(laptop.cluster(), 'n2'))), 'cannot use');
    assert.equal(laptop.steps, []);
  }));

test('an upgrade holds at least the level that the new release needs', () =>
  withLaptop(async (laptop) => {
    buildArchive('0.10.0');
    laptop.featureLevel = 10;

    await upgrade(laptop.cluster());

    assert.equal([...laptop.written.values()].map(heldLevelIn), [11, 11, 11]);
    assert.ok(laptop.steps.includes('n1 keep_old_settings 11'));
  }));

test('an upgrade and a rollback name the step for a lower hold, and for a release before 0.9.0', () =>
  withLaptop(async (laptop) => {
    buildArchive('0.10.0');
    const lowHold = laptop.cluster(({ settings }) => ({
      settings: withSetting(settings!, 'MAX_FEATURE_LEVEL', '10'),
    }));
    const oldRelease = { version: '0.8.0', checksum: undefined };
    const notFinal = laptop.cluster((server) => ({ ...held(server), oldRelease }));

    assert.match(await errorOf(upgrade(lowHold)), /level at 10.* needs 11.* finalize/);
    assert.match(await errorOf(upgrade(notFinal)), /from release 0.8.0 is not final.* finalize/);
    assert.match(await errorOf(rollBack(notFinal)), 'rollback with the provision.sh of 0.9.0');
    assert.equal(laptop.steps, []);
  }));

test('a rollback begins with the unhealthy node, and ends each hold after its release is gone', () =>
  withLaptop(async (laptop) => {
    buildArchive('0.10.0');

    await rollBack(laptop.cluster((one) => ({ ...upgraded(one), isReady: one.name !== 'n3' })));

    const expected = ['n3', 'n1', 'n2'].flatMap((name) => [
      `${name} install_old_release`,
      `${name} put_settings`,
    ]);
    assert.equal(stepsLike(laptop.steps, /install_old|put_settings/), expected);
    assert.equal([...laptop.written.values()].map(heldLevelIn), [undefined, undefined, undefined]);
  }));

test('a rollback brings the old settings back, with the addresses of today', () =>
  withLaptop(async (laptop) => {
    buildArchive('0.10.0');
    const old = laptop.cluster().servers[0]!.settings!;
    const changed = (server: Server) => {
      const facts = upgraded(server);
      const moved = withSetting(facts.settings!, 'ADVERTISE', 'https://moved:7470');
      return { ...facts, settings: withSetting(moved, 'LOG_LEVEL', 'warn') };
    };

    await rollBack(laptop.cluster(changed));

    const settings = laptop.written.get('n1')!;
    assert.equal(differencesBetween(old, settings), ['CHASQUI_NODE_ADVERTISE changes']);
    assert.match(settings, 'https://moved:7470');
  }));

test('a rollback is refused without an upgrade, and once the level has risen', () =>
  withLaptop(async (laptop) => {
    buildArchive('0.10.0');
    assert.match(await errorOf(rollBack(laptop.cluster())), 'There is no upgrade to undo');

    laptop.featureLevel = 12;
    assert.match(await errorOf(rollBack(laptop.cluster(upgraded))), 'was not held at 11');
    assert.equal(laptop.changes, []);
  }));

test('finalize ends the way back on every server before it ends the first hold', () =>
  withLaptop(async (laptop) => {
    buildArchive('0.10.0');

    await finalize(laptop.cluster(upgraded), true);

    const expected = ['forget_old_release', 'put_settings', 'restart chasqui'].flatMap((step) =>
      names.map((name) => `${name} ${step}`),
    );
    assert.equal(laptop.changes, expected);
    assert.equal([...laptop.written.values()].map(heldLevelIn), [undefined, undefined, undefined]);
  }));

test('finalize is refused for half an upgrade, and while the laptop holds the level', () =>
  withLaptop(async (laptop) => {
    buildArchive('0.10.0');
    const half = laptop.cluster((server) => (server.name === 'n1' ? upgraded : held)(server));
    assert.match(await errorOf(finalize(half, true)), 'n1 runs 0.10.0, n2 runs 0.9.0');

    const whole = laptop.cluster(upgraded);
    appendFileSync('deploy/chasqui.env', 'CHASQUI_NODE_MAX_FEATURE_LEVEL=11\n');
    assert.match(await errorOf(finalize(whole, true)), 'first remove CHASQUI_NODE_MAX_FEATURE');
    assert.equal(laptop.changes, []);
  }));

test.run();
