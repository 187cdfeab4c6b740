import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type DebianMachine,
  installDebianPackages,
  isOnPath,
  mayInstall,
  realDebianMachine,
} from '../../tui/commands/up/cluster/install-debian-packages.ts';
import { type Tier, tiers } from './runner/list-test-files.ts';

interface SystemPackage {
  readonly package: string;
  /**
   * The command that installs the package into a directory of its own, without the package's name.
   * Default: apt-get.
   */
  readonly installer?: readonly string[];
  /** A program on the PATH, or a file, that exists once the package is installed. */
  readonly brings: { readonly command: string } | { readonly file: string };
  /** The first tier of tests that needs the package. */
  readonly tier: Exclude<Tier, 'quick'>;
  readonly why: string;
}

export const mysqlDirectory = '/opt/chasqui-test/mysql';
export const mysqlClientDirectory = '/opt/chasqui-test/mysql-client';
export const galeraLibrary = '/usr/lib/libgalera_smm.so';
export const prometheusDirectory = '/opt/chasqui-test/prometheus';
export const serverImages = '/opt/chasqui-test/server-disks';
const celeryDirectory = '/opt/chasqui-test/celery';
const celeryLibraries = ['boto3', 'pycurl', 'certifi'];
export const celeryPython = join(celeryDirectory, 'bin/python');
const generatorDirectory = '/opt/chasqui-test/openapi-ts';
export const clientGenerator = join(
  generatorDirectory,
  'node_modules/@hey-api/openapi-ts/bin/run.js',
);
const nodeRedDirectory = '/opt/chasqui-test/node-red';
export const nodeRedProgram = join(nodeRedDirectory, 'node_modules/node-red/red.js');

/** Programs that some test files need, and that are not among the project's npm packages. */
export const systemPackages: readonly SystemPackage[] = [
  {
    package: 'tmux',
    brings: { command: 'tmux' },
    tier: 'gate',
    why: 'the terminal tests type into it',
  },
  {
    package: 'bsdutils',
    // The `script` of macOS takes other options. Only util-linux has `scriptreplay`.
    brings: { command: 'scriptreplay' },
    tier: 'gate',
    why: "the manual's samples run in its pseudo-terminal",
  },
  ...['zsh', 'fish'].map<SystemPackage>((shell) => ({
    package: shell,
    brings: { command: shell },
    tier: 'gate',
    why: 'commands are completed in it',
  })),
  {
    package: 'default-jre-headless',
    brings: { command: 'java' },
    tier: 'gate',
    why: 'ZooKeeper runs in it',
  },
  {
    package: 'zookeeper',
    brings: { file: '/usr/share/java/zookeeper.jar' },
    tier: 'gate',
    why: 'the tests of clusters run it',
  },
  {
    package: 'postgresql',
    brings: { file: '/usr/lib/postgresql' },
    tier: 'gate',
    why: 'the tests of stores run it',
  },
  {
    package: 'pgbouncer',
    brings: { file: '/usr/sbin/pgbouncer' },
    tier: 'release',
    why: 'a store is opened through it',
  },
  {
    package: 'mariadb-server-core',
    brings: { file: '/usr/sbin/mariadbd' },
    tier: 'gate',
    why: 'the tests of stores run it',
  },
  {
    package: 'galera-4',
    brings: { file: galeraLibrary },
    tier: 'release',
    why: 'three MariaDB servers replicate a store with it',
  },
  {
    package: 'mysql-server=8.4',
    installer: [
      'micromamba',
      'create',
      '--yes',
      '--prefix',
      mysqlDirectory,
      '--channel',
      'conda-forge',
    ],
    brings: { file: join(mysqlDirectory, 'bin/mysqld') },
    tier: 'release',
    why: 'the tests of stores run it',
  },
  {
    package: 'mariadb-client',
    brings: { command: 'mariadb-dump' },
    tier: 'release',
    why: 'it backs up and restores a store',
  },
  {
    package: 'mysql-client=8.4',
    installer: [
      'micromamba',
      'create',
      '--yes',
      '--prefix',
      mysqlClientDirectory,
      '--channel',
      'conda-forge',
    ],
    brings: { file: join(mysqlClientDirectory, 'bin/mysqldump') },
    tier: 'release',
    why: 'it backs up and restores a store',
  },
  {
    package: 'prometheus=2.34',
    installer: [
      'micromamba',
      'create',
      '--yes',
      '--prefix',
      prometheusDirectory,
      '--channel',
      'conda-forge',
    ],
    brings: { file: join(prometheusDirectory, 'bin/prometheus') },
    tier: 'release',
    why: 'it evaluates the alert rules',
  },
  ...['nginx', 'haproxy'].map<SystemPackage>((proxy) => ({
    package: proxy,
    brings: { file: `/usr/sbin/${proxy}` },
    tier: 'release',
    why: 'a node serves behind it',
  })),
  {
    package: 'mosquitto',
    brings: { file: '/usr/sbin/mosquitto' },
    tier: 'release',
    why: 'it is a bridge to a node, and imported ACL files are compared with it',
  },
  {
    package: 'mosquitto-clients',
    brings: { command: 'mosquitto_pub' },
    tier: 'gate',
    why: 'its commands are MQTT clients of a node',
  },
  {
    package: 'python3-paho-mqtt',
    brings: { file: '/usr/lib/python3/dist-packages/paho' },
    tier: 'release',
    why: 'it is an MQTT client of a node',
  },
  {
    package: 'python3',
    brings: { command: 'python3' },
    tier: 'release',
    why: 'it runs a sample of the manual',
  },
  ...['boto3', 'celery', 'pycurl'].map<SystemPackage>((library) => ({
    package: `python3-${library}`,
    brings: { file: `/var/lib/dpkg/info/python3-${library}.list` },
    tier: 'release',
    why: 'Celery uses a node through SQS with it',
  })),
  {
    // Debian's older Celery checks no certificate when it polls.
    package: 'celery=5.6',
    installer: [
      'micromamba',
      'create',
      '--yes',
      '--prefix',
      celeryDirectory,
      '--channel',
      'conda-forge',
      ...celeryLibraries,
    ],
    brings: { file: join(celeryDirectory, 'bin/celery') },
    tier: 'release',
    why: 'it uses a node through SQS over TLS',
  },
  ...['cli', 'xml', 'symfony-amazon-sqs-messenger', 'symfony-event-dispatcher'].map<SystemPackage>(
    (part) => ({
      package: `php-${part}`,
      brings: { file: `/var/lib/dpkg/info/php-${part}.list` },
      tier: 'release',
      why: 'Symfony Messenger uses a node through SQS with it',
    }),
  ),
  {
    package: 'awscli',
    brings: { file: '/usr/bin/aws' },
    tier: 'release',
    why: 'it is an SQS client of a node',
  },
  {
    package: 'golang-go',
    brings: { command: 'go' },
    tier: 'release',
    why: 'it runs a sample of the manual',
  },
  {
    // It needs the programming interface of TypeScript 5.
    package: '@hey-api/openapi-ts@0.99.0',
    installer: [
      'npm',
      'install',
      '--prefix',
      generatorDirectory,
      '--ignore-scripts',
      '--no-audit',
      'typescript@5.9.3',
    ],
    brings: { file: clientGenerator },
    tier: 'release',
    why: 'it generates a client from the OpenAPI document',
  },
  {
    package: 'node-red@5.0.7',
    installer: [
      'npm',
      'install',
      '--prefix',
      nodeRedDirectory,
      '--ignore-scripts',
      '--no-audit',
      '--omit=optional',
    ],
    brings: { file: nodeRedProgram },
    tier: 'release',
    why: 'it is an MQTT client of a node',
  },
  {
    package: 'chromium',
    brings: { command: 'chromium' },
    tier: 'release',
    why: 'the tests of pages look at them in it',
  },
  {
    // The smallest package with a `cc`; any C compiler works.
    package: 'tcc',
    brings: { command: 'cc' },
    tier: 'gate',
    why: 'it compiles the library that simulates power cuts',
  },
  {
    package: 'libc6-dev',
    brings: { file: '/usr/include/stdlib.h' },
    tier: 'gate',
    why: 'the compiler needs its headers',
  },
  {
    package: 'systemd',
    brings: { command: 'systemd-analyze' },
    tier: 'release',
    why: 'it checks the unit file',
  },
  ...Object.entries({
    debootstrap: '/usr/sbin/debootstrap',
    nftables: '/usr/sbin/nft',
    'openssh-client': '/usr/bin/ssh',
    'systemd-container': '/usr/bin/systemd-nspawn',
  }).map<SystemPackage>(([name, file]) => ({
    package: name,
    brings: { file },
    tier: 'release',
    why: 'the servers of the deployment guide need it',
  })),
  {
    package: 'bookworm',
    installer: ['broker/test/deploy/build-server-image.sh', serverImages],
    brings: { file: serverImages },
    tier: 'release',
    why: 'the servers of the deployment guide boot this Debian',
  },
  {
    // Unlike qemu-user-static, it registers nothing with binfmt_misc.
    package: 'qemu-user',
    brings: { command: 'qemu-aarch64' },
    tier: 'release',
    why: 'the archive for arm64 runs in it',
  },
  ...['libc6', 'libatomic1', 'libstdc++6'].map<SystemPackage>((library) => ({
    package: `${library}-arm64-cross`,
    brings: { file: `/var/lib/dpkg/info/${library}-arm64-cross.list` },
    tier: 'release',
    why: 'the Node for arm64 needs it',
  })),
  {
    package: 'e2fsprogs',
    brings: { command: 'mkfs.ext4' },
    tier: 'release',
    why: 'tests make a failing disk with it',
  },
  {
    package: 'libfaketime',
    brings: {
      file: `/usr/lib/${process.arch === 'arm64' ? 'aarch64' : 'x86_64'}-linux-gnu/faketime`,
    },
    tier: 'release',
    why: 'a node is given another date by it',
  },
];

/** Whether the program is installed, from whatever source. */
export function isThere({ brings }: SystemPackage): boolean {
  return 'command' in brings ? isOnPath(brings.command) : existsSync(brings.file);
}

/** The packages that the machine lacks for this tier of tests and the cheaper ones. */
export function missingPackages(tier: Tier): SystemPackage[] {
  return systemPackages.filter(
    (entry) => tiers.indexOf(entry.tier) <= tiers.indexOf(tier) && !isThere(entry),
  );
}

/** Shell commands that install the packages. */
export function installCommands(entries: readonly SystemPackage[]): string[] {
  const debian = entries
    .filter(({ installer }) => installer === undefined)
    .map((entry) => entry.package);
  const apart = entries.filter(({ installer }) => installer !== undefined);
  return [
    ...(debian.length === 0 ? [] : [`apt-get install ${debian.join(' ')}`]),
    ...apart.map((entry) => [...entry.installer!, entry.package].join(' ')),
  ];
}

interface Machine extends DebianMachine {
  readonly canInstall: boolean;
  /** Runs a command, and returns whether it succeeded. */
  run(command: readonly string[]): boolean;
  say(line: string): void;
}

const thisMachine: Machine = {
  canInstall: mayInstall(process.env),
  ...realDebianMachine(console.log),
  run,
  say: console.log,
};

function run([program, ...args]: readonly string[]): boolean {
  const { status, stdout, stderr, error } = spawnSync(program!, args, {
    encoding: 'utf8',
    timeout: 600_000,
  });
  if (status !== 0) {
    console.log(error?.message ?? `${stdout}${stderr}`.trimEnd());
  }
  return status === 0;
}

/**
 * Installs the programs that this tier of tests needs, if `mayInstall` allows it. Otherwise it
 * lists them, with the command that installs them.
 */
export function installMissingPackages(tier: Tier, machine = thisMachine): void {
  const missing = missingPackages(tier);
  if (missing.length === 0) {
    return;
  }
  if (!machine.canInstall) {
    machine.say('These programs are missing, so the tests that need them are skipped:');
    for (const { package: name, why } of missing) {
      machine.say(`  ${name.padEnd(22)} ${why}`);
    }
    machine.say('As root on Debian, set CHASQUI_INSTALL=yes to install them first.');
    return;
  }
  for (const { package: name, why, installer } of missing) {
    const how = installer?.[0] ?? 'apt-get';
    machine.say(`installing ${name} with ${how} (${why})`);
  }
  const names = missing
    .filter(({ installer }) => installer === undefined)
    .map((entry) => entry.package);
  if (names.length > 0 && !installDebianPackages(names, machine)) {
    machine.say('apt-get failed; the tests that need it are skipped');
  }
  for (const { package: name, installer } of missing) {
    if (installer === undefined || machine.run([...installer, name])) {
      continue;
    }
    machine.say(`${installer[0]} failed; the tests that need ${name} are skipped`);
  }
}
