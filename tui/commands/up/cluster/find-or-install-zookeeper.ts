import { existsSync, statSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import type { CommandContext } from '../../command.ts';
import { CommandError, usageError } from '../../command-error.ts';
import type { Env } from '../../shell/shell.ts';
import {
  type DebianMachine,
  installDebianPackages,
  isExecutable,
  isOnPath,
  mayInstall,
  realDebianMachine,
} from './install-debian-packages.ts';

/** How to run a ZooKeeper server. */
export interface ZooKeeperProgram {
  readonly java: string;
  readonly classPath: string;
}

interface Machine extends DebianMachine {
  readonly canInstall: boolean;
  /** Path of the ZooKeeper jar in Debian's package. */
  readonly jar: string;
}

const variable = 'CHASQUI_ZOOKEEPER';

/**
 * Finds ZooKeeper and Java through $CHASQUI_ZOOKEEPER and $JAVA_HOME, or in the packages of Debian
 * or Homebrew. Installs missing Debian packages if that is allowed.
 * @throws CommandError that says how to get them
 */
export function provideZooKeeper(
  { shell, note }: CommandContext,
  machine = thisMachine(shell.env, note),
): ZooKeeperProgram {
  const found = findZooKeeper(shell.env, machine.jar);
  if (found.program !== undefined) {
    return found.program;
  }
  if (machine.canInstall) {
    note(`installing ${found.missing.join(' and ')} with apt-get`);
    if (installDebianPackages(found.missing, machine)) {
      const { program } = findZooKeeper(shell.env, machine.jar);
      if (program !== undefined) {
        return program;
      }
    }
  }
  throw new CommandError(
    'failure',
    `A cluster needs ZooKeeper and Java; not found: ${found.missing.join(' and ')}. Install them (Debian: apt-get install ${found.missing.join(' ')}; as root, CHASQUI_INSTALL=yes does it for you; macOS: brew install zookeeper), name a jar or an unpacked release in ${variable}, or use a running ZooKeeper with --coordinator zookeeper://HOST.`,
  );
}

const thisMachine = (env: Env, note: (sentence: string) => void): Machine => ({
  canInstall: mayInstall(env),
  jar: '/usr/share/java/zookeeper.jar',
  ...realDebianMachine(note),
});

/**
 * Finds Java and the class path that run ZooKeeper, or lists the Debian packages that are missing.
 */
function findZooKeeper(env: Env, jar: string): { program?: ZooKeeperProgram; missing: string[] } {
  const java = findJava(env);
  const classPath = findClassPath(env, jar);
  const missing = [
    ...(classPath === undefined ? ['zookeeper'] : []),
    ...(java === undefined ? ['default-jre-headless'] : []),
  ];
  return java === undefined || classPath === undefined
    ? { missing }
    : { program: { java, classPath }, missing };
}

/** Finds a file or directory of a Homebrew package. */
function findInHomebrew({ HOMEBREW_PREFIX }: Env, path: string): string | undefined {
  const prefixes = HOMEBREW_PREFIX ? [HOMEBREW_PREFIX] : ['/opt/homebrew', '/usr/local'];
  return prefixes.map((prefix) => join(prefix, 'opt', path)).find((found) => existsSync(found));
}

function findJava(env: Env): string | undefined {
  const { JAVA_HOME, PATH } = env;
  const named = JAVA_HOME ? join(JAVA_HOME, 'bin', 'java') : undefined;
  if (named !== undefined && isExecutable(named)) {
    return named;
  }
  // Homebrew comes first: macOS has a `java` on the PATH even when Java is not installed.
  return findInHomebrew(env, 'openjdk/bin/java') ?? (isOnPath('java', PATH) ? 'java' : undefined);
}

function findClassPath(env: Env, jar: string): string | undefined {
  const named = env[variable] || findInHomebrew(env, 'zookeeper/libexec');
  if (!named) {
    return existsSync(jar) ? classPathOfJar(jar) : undefined;
  }
  const kind = statSync(named, { throwIfNoEntry: false });
  if (kind?.isDirectory() === true) {
    return classPathOfRelease(named);
  }
  if (kind?.isFile() === true) {
    return classPathOfJar(named);
  }
  throw usageError(`${variable}: there is neither a jar nor a directory at ${named}.`);
}

/** Builds the Java class path for a ZooKeeper jar and its dependencies. */
function classPathOfJar(jar: string): string {
  // Debian's jar names its dependencies in its manifest, except the logger. A release has them in
  // the same directory.
  const log = join(dirname(jar), 'slf4j-simple.jar');
  return [jar, existsSync(log) ? log : join(dirname(jar), '*')].join(delimiter);
}

/**
 * The class path that a ZooKeeper release's `zkServer.sh` uses. Since 3.5 the jars are in `lib`.
 */
function classPathOfRelease(directory: string): string {
  return [join(directory, 'conf'), join(directory, 'lib', '*'), join(directory, '*')].join(
    delimiter,
  );
}
