import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as assert from 'uvu/assert';
import { unpackFixture } from '../compat/old-data.ts';
import type { Shell } from '../readme/with-shell.ts';
import { testUnless } from '../rig/test-unless.ts';
import { installing, outputOf, provision } from './follow-guide.ts';
import { ctrlC, runProvision } from './run-provision.ts';
import { type Laptop, missingServers, withServers } from './with-servers.ts';

const test = testUnless(missingServers());

/** The PATH that the crontab sets, so that a clone finds Node. `~/bin` has only the rig's ssh. */
const cronPath = `$HOME/bin:${dirname(process.execPath)}:/usr/bin:/bin`;

/** Cron has few variables, no terminal and no input. */
const fromCron = (command: string) =>
  `env -i HOME="$HOME" PATH="${cronPath}" setsid --wait ${command} < /dev/null 2>&1 | cat; (exit \${PIPESTATUS[0]})`;
const backup = fromCron(`${provision} backup`);

const asRoot = (shell: Shell, command: string) =>
  outputOf(shell, `ssh admin@203.0.113.1 "sudo sh -c '${command}'"`);

const send = (shell: Shell, payload: string) =>
  asRoot(shell, `chasqui queue send orders ${payload}`);

async function expectMessages(shell: Shell, payloads: readonly string[]): Promise<void> {
  const lines = (await asRoot(shell, 'chasqui queue browse orders --json')).split('\n');
  assert.equal(
    lines.map((line) => JSON.parse(line).payload),
    payloads,
  );
}

async function expectFailure(shell: Shell, command: string, code: number, text: RegExp) {
  const { output, exitCode } = await shell.run(command, installing);
  assert.match(output, text, output);
  assert.is(exitCode, code, output);
}

async function expectNothingLeft(shell: Shell): Promise<void> {
  assert.not.match(await outputOf(shell, provision), /installing|starting|updating|saved/);
  assert.not.match(await asRoot(shell, 'ls /var/lib'), 'chasqui-transfer');
}

async function backUpSingleServer(shell: Shell): Promise<void> {
  await outputOf(shell, `echo 'n1 admin@203.0.113.1 sqlite' > servers.txt && ${provision}`);
  await asRoot(shell, 'chasqui queue create orders');
  await send(shell, 'first');

  assert.match(await outputOf(shell, backup), /^Backed up n1 to backups\/\w+, .* verified it\.$/);
  assert.is(await outputOf(shell, 'find backups -perm /077'), '');
}

/** Makes a restore fail after an interrupted one, and completes it. */
async function restoreSingleServer(laptop: Laptop): Promise<void> {
  const { shell } = laptop;
  await send(shell, 'later');
  await expectFailure(shell, fromCron(`${provision} restore`), 2, /ago.*must be off.*--yes/s);

  const obstacle = '/var/lib/chasqui/chasqui.db.restored';
  await asRoot(shell, `mkdir ${obstacle}`);
  await expectFailure(shell, `${provision} restore --yes`, 1, /No store has changed/);
  await expectMessages(shell, ['first', 'later']);

  const typing = [/restoring its store/, ctrlC] as const;
  await runProvision(laptop, 'restore --yes', { typing, exitCode: 130 });
  await expectFailure(shell, `${provision} restore --yes`, 1, /restore is unfinished/);
  await asRoot(shell, `rmdir ${obstacle}; ! systemctl start chasqui`);
  await expectFailure(shell, backup, 2, /restore was interrupted/);

  await asRoot(shell, 'mount -t tmpfs -o size=100m small /var/lib/chasqui');
  await expectFailure(shell, `${provision} restore --yes`, 2, /n1: the disk of .* is too full/);
  await asRoot(shell, 'umount /var/lib/chasqui');

  await outputOf(shell, `${provision} restore --yes`);
  await expectMessages(shell, ['first']);
  await expectNothingLeft(shell);
}

async function restoreCluster(shell: Shell): Promise<void> {
  const lines = `'n2 admin@203.0.113.2 mariadb' 'n3 admin@203.0.113.3 mariadb'`;
  await outputOf(shell, `printf '%s\\n' ${lines} >> servers.txt && ${provision}`);

  await send(shell, 'second');
  await outputOf(shell, backup);
  await send(shell, 'later');

  await outputOf(shell, `${provision} restore --yes`);
  await expectMessages(shell, ['first', 'second']);
  await expectNothingLeft(shell);
}

async function failBackup(shell: Shell): Promise<void> {
  await outputOf(shell, 'ssh admin@203.0.113.2 sudo systemctl stop chasqui mariadb');
  await expectFailure(shell, backup, 1, /n2 is left out.*cannot be reached.*is partial/s);

  const sets = await outputOf(shell, 'sha256sum backups/*/*');
  await outputOf(shell, 'ssh admin@203.0.113.3 sudo systemctl stop chasqui mariadb');
  await expectFailure(shell, backup, 1, /do not suffice.*last good set is .* ago, without n2/s);

  assert.is(await outputOf(shell, 'sha256sum backups/*/*'), sets);
  assert.not.match(await asRoot(shell, 'ls /var/lib'), 'chasqui-transfer');
}

/** The servers of this set ran release 0.7.0, and pinned feature level 10. */
async function restoreOldSet({ shell, env }: Laptop): Promise<void> {
  const set = join(env.HOME!, 'old-set');
  mkdirSync(set);
  unpackFixture('old-backup-set-87ad01de', set);

  for (const address of ['203.0.113.2', '203.0.113.3']) {
    await outputOf(shell, `ssh admin@${address} sudo systemctl start mariadb`);
  }
  await outputOf(shell, `${provision} restore ${set} --yes`);

  const { counts } = JSON.parse(await asRoot(shell, 'chasqui queue info logged-3 --json'));
  assert.equal([counts.acked, counts.dead, counts.ready], [1, 1, 22]);
  const pin = await asRoot(shell, 'grep MAX_FEATURE_LEVEL /etc/chasqui/chasqui.env');
  assert.is(pin, 'CHASQUI_NODE_MAX_FEATURE_LEVEL=11');
  await expectNothingLeft(shell);
}

test('backups from cron and of an old release are restored onto the same servers, and a failed run keeps the last set', () =>
  withServers(['prepared', 'prepared', 'prepared'], async (laptop) => {
    const { shell } = laptop;
    await backUpSingleServer(shell);
    await restoreSingleServer(laptop);
    await restoreCluster(shell);
    await failBackup(shell);
    await restoreOldSet(laptop);
  }));

test.run();
