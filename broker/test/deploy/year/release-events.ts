// The events of the year that concern releases and settings.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { supportedFeatureLevel } from '../../../../proto/log/feature-level.ts';
import { previousRelease } from '../../compat/releases.ts';
import { runCommands } from '../../readme/run-commands.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import { commandsOf, follow, installing, outputOf, provision } from '../follow-guide.ts';
import { ctrlC, runProvision } from '../run-provision.ts';
import type { Laptop } from '../with-servers.ts';
import { listedAddresses, onLaptop, onServers, readCluster } from './listed-servers.ts';
import { createOldClone } from './old-clone.ts';
import { followUnderLoad, type Year } from './year.ts';

const newVersion: string = JSON.parse(readFileSync('package.json', 'utf8')).version;

const settingsFile = '/etc/chasqui/chasqui.env';
const hold = `CHASQUI_NODE_MAX_FEATURE_LEVEL=${previousRelease.featureLevel}`;

/** A setting that the operator adds after the upgrade. */
const newSetting = 'CHASQUI_NODE_QUEUE_METRICS=123';

/** Waits until all nodes run this version, and the cluster has this feature level. */
async function checkRelease(laptop: Laptop, version: string, level: number): Promise<void> {
  const read = async () => {
    const { nodes, featureLevel } = await readCluster(laptop);
    return `${nodes.map((node) => node.version)} at ${featureLevel}`;
  };
  const wanted = `${version},${version},${version} at ${level}`;
  await waitUntil(`the nodes run ${wanted}`, async () => (await read()) === wanted, { seen: read });
}

/** Returns the lines of each running node's environment that match a pattern of grep. */
const loadedSettings = (laptop: Laptop, pattern: string) =>
  onServers(
    laptop,
    `grep -z '${pattern}' /proc/$(systemctl show -P MainPID chasqui)/environ | tr '\\0' '\\n'`,
  );

/** Sets the servers up with the script of the previous release, and logs the laptop in. */
export async function setUpOldRelease(laptop: Laptop): Promise<void> {
  const script = 'deploy/provision.sh';
  const oldScript = join(createOldClone(laptop.env.HOME!), script);
  const withOldScript = (text: string) => text.replace(script, oldScript);

  await runCommands(laptop.shell, commandsOf('Three machines'), withOldScript, installing);
  await checkRelease(laptop, previousRelease.version, previousRelease.featureLevel);
}

/** Edits the settings of two servers by hand, and runs today's script for the first time. */
export async function takeOverServers({ laptop, ledger }: Year): Promise<void> {
  const [first, second] = listedAddresses(laptop) as [string, string];
  const value = '987654';
  await onServers(laptop, `echo ${hold} >> ${settingsFile}`, [first]);
  await onServers(laptop, `echo CHASQUI_NODE_RATE_LIMIT=${value} >> ${settingsFile}`, [second]);

  await ledger.sendDuring(async () => {
    const output = await outputOf(laptop.shell, provision);
    assert.match(output, /^n2: saved .*CHASQUI_NODE_RATE_LIMIT/ms, output);
    assert.not.match(output, value);
  });

  const [copies] = await onServers(laptop, `grep -rl ${value} /etc/chasqui`, [second]);
  assert.not(copies!.split('\n').includes(settingsFile), 'the edit is still in use');
  await onServers(laptop, `grep -x ${hold} ${settingsFile}`, [first]);
  await checkRelease(laptop, previousRelease.version, previousRelease.featureLevel);
}

/** Backs up the servers of the previous release, and upgrades them. */
export async function upgrade(year: Year): Promise<void> {
  const { laptop } = year;

  await followUnderLoad(year, 'Upgrade');

  await checkRelease(laptop, newVersion, previousRelease.featureLevel);
  assert.equal(await loadedSettings(laptop, hold), [hold, hold, hold]);
}

/** Interrupts an upgrade while the first node is stopped, and runs it again. */
export async function interruptUpgrade({ laptop, ledger }: Year): Promise<void> {
  await ledger.sendDuring(async () => {
    const typing = [/n1: upgrading from/, ctrlC] as const;
    const output = await runProvision(laptop, 'upgrade', { typing, exitCode: 130 });
    assert.match(output, 'Interrupted. Stopped: chasqui on n1.');

    await runProvision(laptop, 'upgrade');
  });

  await checkRelease(laptop, newVersion, previousRelease.featureLevel);
}

/** Changes the settings during the hold. The level must stay. */
export async function addSetting({ laptop, ledger }: Year): Promise<void> {
  await onLaptop(laptop, `echo ${newSetting} >> deploy/chasqui.env`);

  await ledger.sendDuring(() => outputOf(laptop.shell, provision));

  await checkRelease(laptop, newVersion, previousRelease.featureLevel);
  assert.equal(await loadedSettings(laptop, newSetting), [newSetting, newSetting, newSetting]);
}

/** Reads the unit and the settings of each server, without the held feature level. */
export const readUnitsAndSettings = (laptop: Laptop): Promise<string[]> =>
  onServers(laptop, `systemctl cat chasqui; grep -vx ${hold} ${settingsFile}`);

/** Undoes the upgrade. `before` is the result of `readUnitsAndSettings` before it. */
export async function rollBack(year: Year, before: readonly string[]): Promise<void> {
  const { laptop } = year;

  await followUnderLoad(year, 'Roll back');

  await checkRelease(laptop, previousRelease.version, previousRelease.featureLevel);
  assert.equal(await readUnitsAndSettings(laptop), before);
  assert.equal(await loadedSettings(laptop, newSetting), ['', '', '']);
  await onLaptop(laptop, `sed -i /^${newSetting}/d deploy/chasqui.env`);
}

export async function finalize(year: Year): Promise<void> {
  const { laptop } = year;

  await followUnderLoad(year, 'Make the upgrade final');

  await checkRelease(laptop, newVersion, supportedFeatureLevel);
  const refused = await laptop.shell.run(`${provision} rollback`, installing);
  assert.is(refused.exitCode, 2, refused.output);
}

export async function reinstallZooKeeper({ laptop, ledger }: Year): Promise<void> {
  await ledger.sendDuring(() => follow(laptop.shell, 'Upgrade ZooKeeper'));
}
