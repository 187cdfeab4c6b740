import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type DebianMachine,
  installDebianPackages,
  isOnPath,
  mayInstall,
  thisDebian,
} from '../../tui/commands/up/cluster/install-debian-packages.ts';

interface SystemPackage {
  readonly package: string;
  /** Where a package of conda-forge is installed; packages without it come from Debian. */
  readonly folder?: string;
  /** A program on the PATH, or a file, that exists once the package is installed. */
  readonly brings: { readonly command: string } | { readonly file: string };
  readonly neededBy: RegExp;
  readonly why: string;
}

/** These tests compile a library that simulates power cuts. */
const powerTests = /power.*\.(?:long|serial)\.test\.ts$/;
const zookeeperTests = /(?:zookeeper|cluster)[^/]*\.(?:long|serial)\.test\.ts$/;
const mariadbTests = /(?:mariadb|database|cluster-faults|bench\/stores)[^/]*\.test\.ts$/;
const mysqlTests = /(?:dialects\/mysql|integration\/databases)[^/]*\.test\.ts$/;
const browserTests = /in-browser[^/]*\.test\.ts$/;
const postgresTests = /(?:postgres|pgbouncer|database|cluster-faults|bench\/stores)[^/]*\.test\.ts$/;

export const mysqlFolder = '/opt/chasqui-test/mysql';

/** Programs that some test files need and npm does not have. */
export const systemPackages: readonly SystemPackage[] = [
  {
    package: 'tmux',
    brings: { command: 'tmux' },
    neededBy: /^tui\/[^/]*\.(?:long|serial)\.test\.tsx?$/,
    why: 'the terminal tests type into it',
  },
  ...['zsh', 'fish'].map((shell) => ({
    package: shell,
    brings: { command: shell },
    neededBy: /completion\.(?:long|serial)\.test\.ts$/,
    why: 'commands are completed in it',
  })),
  {
    package: 'default-jre-headless',
    brings: { command: 'java' },
    neededBy: zookeeperTests,
    why: 'ZooKeeper runs in it',
  },
  {
    package: 'zookeeper',
    brings: { file: '/usr/share/java/zookeeper.jar' },
    neededBy: zookeeperTests,
    why: 'the tests of clusters run it',
  },
  {
    package: 'postgresql',
    brings: { file: '/usr/lib/postgresql' },
    neededBy: postgresTests,
    why: 'the tests of stores run it',
  },
  {
    package: 'pgbouncer',
    brings: { file: '/usr/sbin/pgbouncer' },
    neededBy: /pgbouncer[^/]*\.test\.ts$/,
    why: 'a store is opened through it',
  },
  {
    package: 'mariadb-server-core',
    brings: { file: '/usr/sbin/mariadbd' },
    neededBy: mariadbTests,
    why: 'the tests of stores run it',
  },
  {
    package: 'mysql-server=8.4',
    folder: mysqlFolder,
    brings: { file: join(mysqlFolder, 'bin/mysqld') },
    neededBy: mysqlTests,
    why: 'the tests of stores run it',
  },
  ...['nginx', 'haproxy'].map((proxy) => ({
    package: proxy,
    brings: { file: `/usr/sbin/${proxy}` },
    neededBy: /reverse-proxies\.long\.test\.ts$/,
    why: 'a node serves behind it',
  })),
  {
    package: 'mosquitto-clients',
    brings: { command: 'mosquitto_pub' },
    neededBy: /mosquitto-clients[^/]*\.test\.ts$/,
    why: 'its commands are MQTT clients of a node',
  },
  {
    package: 'mosquitto',
    brings: { file: '/usr/sbin/mosquitto' },
    neededBy: /bench\/mosquitto\.long\.test\.ts$/,
    why: 'the MQTT benchmark compares a node with it',
  },
  {
    package: 'chromium',
    brings: { command: 'chromium' },
    neededBy: browserTests,
    why: 'the tests of pages look at them in it',
  },
  {
    // The smallest package with a `cc`; any C compiler works.
    package: 'tcc',
    brings: { command: 'cc' },
    neededBy: powerTests,
    why: 'it compiles the library that simulates power cuts',
  },
  {
    package: 'libc6-dev',
    brings: { file: '/usr/include/stdlib.h' },
    neededBy: powerTests,
    why: 'the compiler needs its headers',
  },
  {
    package: 'e2fsprogs',
    brings: { command: 'mkfs.ext4' },
    neededBy: /read-only-disk\.long\.test\.ts$/,
    why: 'tests make a failing disk with it',
  },
  {
    package: 'libfaketime',
    brings: { file: `/usr/lib/${process.arch === 'arm64' ? 'aarch64' : 'x86_64'}-linux-gnu/faketime` },
    neededBy: /clock-set\.long\.test\.ts$/,
    why: 'a node is given another date by it',
  },
];

/** Whether the program is installed, from whatever source. */
export function isThere({ brings }: SystemPackage): boolean {
  return 'command' in brings ? isOnPath(brings.command) : existsSync(brings.file);
}

/** Packages that these test files need and the machine lacks. */
export function missingPackages(sources: readonly string[]): SystemPackage[] {
  return systemPackages.filter((entry) => sources.some((source) => entry.neededBy.test(source)) && !isThere(entry));
}

/** Shell commands that install the packages. */
export function installCommands(entries: readonly SystemPackage[]): string[] {
  const debian = entries.filter(({ folder }) => folder === undefined).map((entry) => entry.package);
  const apart = entries.filter(({ folder }) => folder !== undefined);
  return [
    ...(debian.length === 0 ? [] : [`apt-get install ${debian.join(' ')}`]),
    ...apart.map((entry) => ['micromamba', ...micromambaArgs(entry)].join(' ')),
  ];
}

function micromambaArgs({ package: name, folder }: SystemPackage): string[] {
  return ['create', '--yes', '--prefix', folder!, '--channel', 'conda-forge', name];
}

interface Machine extends DebianMachine {
  readonly canInstall: boolean;
  /** Returns whether it succeeded. */
  micromamba(args: readonly string[]): boolean;
  say(line: string): void;
}

const thisMachine: Machine = {
  canInstall: mayInstall(process.env),
  ...thisDebian(console.log),
  micromamba,
  say: console.log,
};

function micromamba(args: readonly string[]): boolean {
  const { status, stdout, stderr, error } = spawnSync('micromamba', args, { encoding: 'utf8', timeout: 300_000 });
  if (status !== 0) console.log(error?.message ?? `${stdout}${stderr}`.trimEnd());
  return status === 0;
}

/**
 * Installs the programs that these test files need, if `mayInstall` allows it. Otherwise one line says which tests are skipped and how
 * to get them.
 */
export function installMissingPackages(sources: readonly string[], machine = thisMachine): void {
  const missing = missingPackages(sources);
  if (missing.length === 0) return;
  if (!machine.canInstall) {
    const names = missing.map((entry) => entry.package).join(', ');
    machine.say(`Tests that need ${names} are skipped. As root on Debian, CHASQUI_INSTALL=yes npm test installs them.`);
    return;
  }
  for (const { package: name, why, folder } of missing) {
    const how = folder === undefined ? 'apt-get' : 'micromamba';
    machine.say(`installing ${name} with ${how} (${why})`);
  }
  const names = missing.filter(({ folder }) => folder === undefined).map((entry) => entry.package);
  if (names.length > 0 && !installDebianPackages(names, machine)) {
    machine.say('apt-get failed; the tests that need it are skipped');
  }
  for (const entry of missing.filter(({ folder }) => folder !== undefined)) {
    const isInstalled = machine.micromamba(micromambaArgs(entry));
    if (!isInstalled) machine.say(`micromamba failed; the tests that need ${entry.package} are skipped`);
  }
}
