// One day on which everything goes wrong. n1 has its own MariaDB, n2 has SQLite, and n3 has a
// database on server 4. That server also runs a second broker, from the list staging.txt.
import { readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { mountDisk, resizeDisk, unmountDisk } from '../rig/disks/small-disk.ts';
import { testUnless } from '../rig/test-unless.ts';
import { follow, outputOf } from './follow-guide.ts';
import { ctrlC, runProvision } from './run-provision.ts';
import { type Laptop, missingServers, withServers } from './with-servers.ts';
import { Ledger } from './year/ledger.ts';
import { onLaptop, onServers, printProcesses, readCluster } from './year/listed-servers.ts';
import type { Year as Day } from './year/year.ts';

const test = testUnless(missingServers());

const mebibyte = 2 ** 20;
const n3 = ['203.0.113.3'];

const setsIn = ({ clone }: Laptop, directory = 'backups') =>
  readdirSync(join(clone, directory))
    .filter((name) => !name.startsWith('.'))
    .map((name) => `${directory}/${name}`);

/** Starts MariaDB on a server, and puts it into the URL of n3's store. */
async function startDatabaseServer(laptop: Laptop, number: number): Promise<void> {
  const script = `
    printf '[mysqld]\\nbind-address=0.0.0.0\\nskip-name-resolve\\nmax_allowed_packet=64M\\n' > /etc/mysql/mariadb.conf.d/99.cnf
    systemctl start mariadb
    mariadb -e "CREATE DATABASE n3; GRANT ALL ON n3.* TO chasqui IDENTIFIED BY 'secret'"`;
  await onServers(laptop, script, [`203.0.113.${number}`]);
  await onLaptop(
    laptop,
    `echo 'mysql://chasqui:secret@10.0.0.${number}/{node}?sslmode=disable' > store.url`,
  );
}

async function setUp(laptop: Laptop): Promise<Day> {
  await startDatabaseServer(laptop, 4);
  await onLaptop(
    laptop,
    `echo 'n1 admin@203.0.113.4 sqlite' > staging.txt
     printf '%s\\n' > servers.txt 'n1 admin@203.0.113.1 mariadb' 'n2 admin@203.0.113.2 sqlite' 'n3 admin@203.0.113.3 store.url'
     cp deploy/chasqui.env .
     printf '%s\\n' >> chasqui.env 'export CHASQUI_NODE_QUEUE_METRICS="123" # For Grafana' "NODE_OPTIONS='--max-old-space-size=900 --no-warnings'"`,
  );
  await runProvision(laptop, '', { list: 'staging.txt' });
  await runProvision(laptop, '');

  const [loaded] = await onServers(
    laptop,
    "grep -zE 'METRICS|NODE_OPTIONS' /proc/$(systemctl show -P MainPID chasqui)/environ | tr '\\0' '\\n' | sort",
  );
  assert.is(
    loaded,
    'CHASQUI_NODE_QUEUE_METRICS=123\nNODE_OPTIONS=--max-old-space-size=900 --no-warnings',
  );

  await outputOf(laptop.shell, 'ssh -qt admin@203.0.113.1 sudo chasqui user passwd');
  await logIn(laptop);
  return { laptop, ledger: await Ledger.open(laptop) };
}

const logIn = ({ shell }: Laptop) =>
  outputOf(shell, 'chasqui login admin --url https://203.0.113.1:7470 --ca certs/ca.pem');

/** Backs up while a program sends, and returns the output. */
async function backUp({ laptop, ledger }: Day, exitCode = 0): Promise<string> {
  let output = '';
  await ledger.sendDuring(async () => {
    ledger.recordBackup();
    output = await runProvision(laptop, 'backup', { exitCode });
  }, 'heavy');
  return output;
}

/** Restores the newest set, and checks that all listed nodes have their replicas again. */
async function restore({ laptop, ledger }: Day, answer = 'y'): Promise<string> {
  const output = await runProvision(laptop, 'restore', {
    typing: [/\[y\/N\] $|type \S+: $/, `${answer}\n`],
  });
  ledger.recordRestore();

  const { nodes, underReplicated } = await readCluster(laptop);
  assert.equal([underReplicated, nodes.filter(({ live }) => !live)], [0, []]);
  return output;
}

/** Checks that an action stops no service. */
async function checkKeepsRunning(laptop: Laptop, action: () => Promise<void>): Promise<void> {
  const before = await onServers(laptop, printProcesses);
  await action();
  assert.equal(await onServers(laptop, printProcesses), before);
}

async function makeSafetyBackups(day: Day): Promise<void> {
  const { laptop } = day;
  assert.match(await runProvision(laptop, ''), 'No backup of these servers was found');

  for (let count = 0; count < 3; count++) {
    assert.not.match(await backUp(day), 'Deleted');
  }

  assert.is(setsIn(laptop).length, 3);
  assert.match(await runProvision(laptop, ''), /The last backup is \S+, made \w+ ago\./);
}

async function fillLaptop(day: Day): Promise<void> {
  const { laptop } = day;
  const [oldest, ...others] = setsIn(laptop);
  const disk = join(laptop.clone, 'backups');
  const usedBytes = Number.parseInt(await onLaptop(laptop, 'du -sB1 backups'), 10);
  // A large old set, so that its deletion frees space for a set that has grown since.
  const padding = 64 * mebibyte;
  await onLaptop(laptop, `head -c ${padding} /dev/zero >> ${oldest}/n1.db`);

  resizeDisk(disk, `${usedBytes + padding + 100 * mebibyte}`);
  assert.match(await runProvision(laptop, 'backup', { exitCode: 1 }), 'is too full. Free');
  assert.equal(setsIn(laptop), [oldest, ...others]);

  resizeDisk(disk, `${usedBytes + padding + 320 * mebibyte}`);
  const foreign = await runProvision(laptop, 'backup', { list: 'staging.txt', exitCode: 1 });
  assert.match(foreign, 'another cluster');
  assert.not.match(foreign, /restore/i);
  assert.equal(setsIn(laptop), [oldest, ...others]);

  assert.match(await backUp(day), `Deleted ${oldest}, to make room.`);
  assert.equal(setsIn(laptop).slice(0, -1), others);
  resizeDisk(disk, '2g');
}

async function loseServer(day: Day): Promise<void> {
  const { laptop } = day;
  const { network } = laptop;

  network.unplug(2);
  const output = await backUp(day, 2);
  assert.match(output, /Backed up n1, n3 .*n2 is left out.*is partial/s);
  assert.not.match(output, 'Debian');
  assert.match(await runProvision(laptop, 'restore --yes', { exitCode: 2 }), 'Start n2');

  const sets = setsIn(laptop);
  network.unplug(3);
  assert.match(await runProvision(laptop, 'backup', { exitCode: 2 }), 'may be only on n2, n3');
  assert.equal(setsIn(laptop), sets);

  network.plugIn(2);
  network.plugIn(3);
  assert.match(await restore(day), /n2: an empty store replaces sqlite:.*n2 is left out/s);
}

/** Damages files of a set, after a node was added that the set does not have. */
async function damageFiles(day: Day): Promise<void> {
  const { laptop } = day;
  await backUp(day);
  await onLaptop(laptop, "echo 'n4 admin@203.0.113.6 mariadb' >> servers.txt");
  await runProvision(laptop, '');

  const fileOf = (node: string) => join(laptop.clone, setsIn(laptop).at(-1)!, `${node}.db`);
  const second = readFileSync(fileOf('n2'));
  truncateSync(fileOf('n1'), statSync(fileOf('n1')).size / 2);
  rmSync(fileOf('n2'));
  await checkKeepsRunning(laptop, async () => {
    const output = await runProvision(laptop, 'restore --yes', { exitCode: 2 });
    assert.match(output, /n1.db is damaged.*n2.db is missing.*do not suffice.*by hand/s);
  });

  writeFileSync(fileOf('n2'), second);
  assert.match(await restore(day), /n4: an empty store replaces mysql:.*n1.db is damaged/s);
  const saved = await onServers(laptop, 'ls /var/lib/chasqui/', ['203.0.113.6']);
  assert.match(saved[0]!, 'chasqui.db.before-');
}

/** Removes n4 after the backup, so that its file has no server. */
async function removeNode(day: Day): Promise<void> {
  const { laptop } = day;
  await backUp(day);
  await laptop.destroy(6);
  await onLaptop(laptop, 'sed -i /^n4/d servers.txt');

  const output = await runProvision(laptop, 'restore --yes');
  day.ledger.recordRestore();
  assert.match(output, 'n4.db needs a server with the name n4');
}

async function restoreWrongCluster(day: Day): Promise<void> {
  const { laptop } = day;
  await backUp(day);
  await runProvision(laptop, 'backup staging', { list: 'staging.txt' });
  const warning = /WARNING: .* another cluster .*n3 at 203.0.113.3\. .* has 9 queues and topics/;

  await checkKeepsRunning(laptop, async () => {
    const typing = [/type 203.0.113.1: $/, 'y\n'] as const;
    const output = await runProvision(laptop, 'restore staging', { typing, exitCode: 2 });
    assert.match(output, warning);
  });

  assert.match(await runProvision(laptop, 'restore staging --yes'), warning);
  // The other cluster has no queue, so y is enough for the way back.
  assert.not.match(await restore(day), 'WARNING');
}

async function fillServer({ laptop }: Day): Promise<void> {
  const send = `for i in $(seq 80); do head -c 500000 /dev/urandom | base64 -w 0; echo; done | chasqui queue send backlog - --lines`;
  await onLaptop(laptop, `chasqui queue create backlog; ${send} > /dev/null`);
  await onServers(laptop, "mariadb n3 -e 'ANALYZE TABLE log_segments'", ['203.0.113.4']);
  await onServers(laptop, `mkdir /small; mount -t tmpfs -o size=345m small /small`, n3);
  await onServers(
    laptop,
    'cp -a /var/lib/chasqui/. /small; mount --bind /small /var/lib/chasqui/',
    n3,
  );

  await checkKeepsRunning(laptop, async () => {
    const output = await runProvision(laptop, 'restore --yes', { exitCode: 2 });
    assert.match(output, /n3: the disk of \S+ is too full for the restore/);
  });
  await onServers(laptop, 'umount /var/lib/chasqui/', n3);
}

/** Makes the restore fail on each server before it changes the store. */
async function failRestore({ laptop }: Day): Promise<void> {
  const obstacles = 'chasqui.db.restored chasqui.db.before-0.unfinished';
  await onServers(laptop, `cd /var/lib/chasqui/; mkdir ${obstacles}`);

  const output = await runProvision(laptop, 'restore --yes', { exitCode: 1 });
  assert.match(output, 'No store has changed, so the nodes run again');

  await onServers(laptop, `cd /var/lib/chasqui/; rmdir ${obstacles}`);
  await runProvision(laptop, '');
}

/** Loses the database server of n3, and interrupts the restore into a new one. */
async function replaceDatabaseServer(day: Day): Promise<void> {
  const { laptop } = day;
  await laptop.destroy(4);
  await startDatabaseServer(laptop, 5);

  const typing = [/restoring its store/, ctrlC] as const;
  const output = await runProvision(laptop, 'restore --yes', { typing, exitCode: 130 });
  assert.match(output, 'Interrupted. Stopped: chasqui on n1, n2, n3.');

  assert.match(await restore(day), 'n3.db replaces mysql://10.0.0.5/n3');
}

async function loseLaptop({ laptop }: Day): Promise<void> {
  await onLaptop(laptop, 'rm -r certs cluster.secret chasqui.env');
  assert.match(await runProvision(laptop, '', { exitCode: 2 }), 'README.md#a-lost-laptop');

  await checkKeepsRunning(laptop, () => follow(laptop.shell, 'A lost laptop'));
  await follow(laptop.shell, 'Replace the CA');
  await runProvision(laptop, 'backup');
}

const events = [
  makeSafetyBackups,
  fillLaptop,
  loseServer,
  damageFiles,
  removeNode,
  restoreWrongCluster,
  fillServer,
  failRestore,
  replaceDatabaseServer,
  loseLaptop,
];

test('a cluster keeps its messages through a series of failures, behind a limit on ssh logins', () =>
  withServers(Array(6).fill('prepared'), async (laptop) => {
    const day = await setUp(laptop);
    const backups = join(laptop.clone, 'backups');
    await onLaptop(laptop, 'mkdir backups');
    mountDisk(backups, '2g');

    try {
      for (const event of events) {
        const startedAt = performance.now();
        await event(day);

        await day.ledger.sendDuring(async () => {});
        await day.ledger.check();
        console.log(`${event.name}: ${Math.round((performance.now() - startedAt) / 1000)} s`);
      }
    } finally {
      unmountDisk(backups, false);
    }
  }));

test.run();
