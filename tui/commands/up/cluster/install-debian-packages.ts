import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** The parts of a Debian machine that installing needs; tests replace them. */
export interface DebianMachine {
  /**
   * Path of Debian's `policy-rc.d` script. While it exits with 101, installing a package starts no
   * service.
   */
  readonly policyFile: string;
  /** Runs apt-get with these arguments and returns whether it succeeded. */
  aptGet(args: readonly string[]): boolean;
}

/** Time limit of one apt-get call, in case a mirror does not respond. */
const installMs = 600_000;

/**
 * Whether missing packages are installed here: on Debian, as root, and only with
 * `CHASQUI_INSTALL=yes`.
 */
export function mayInstall({
  CHASQUI_INSTALL,
}: Readonly<Record<string, string | undefined>>): boolean {
  return CHASQUI_INSTALL === 'yes' && existsSync('/etc/debian_version') && process.getuid?.() === 0;
}

/**
 * Gives access to this machine's real apt-get and service policy file. `say` gets the output of an
 * apt-get that failed.
 */
export function realDebianMachine(say: (text: string) => void): DebianMachine {
  return { policyFile: '/usr/sbin/policy-rc.d', aptGet: (args) => aptGet(args, say) };
}

/**
 * Installs packages without the ones they only recommend, and starts no service. Returns whether it
 * succeeded.
 */
export function installDebianPackages(
  names: readonly string[],
  { policyFile, aptGet }: DebianMachine,
): boolean {
  return withoutServices(
    policyFile,
    () => aptGet(['update']) && aptGet(['install', '--yes', '--no-install-recommends', ...names]),
  );
}

/** Whether a program of this name is on the PATH. */
export function isOnPath(command: string, path = process.env.PATH): boolean {
  return (path ?? '').split(delimiter).some((directory) => isExecutable(join(directory, command)));
}

export function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

function aptGet(args: readonly string[], say: (text: string) => void): boolean {
  // Waits for another apt-get, for example of a second test run.
  const lockTimeout = `DPkg::Lock::Timeout=${installMs / 2_000}`;
  const { status, stdout, stderr } = spawnSync('apt-get', ['-qq', '-o', lockTimeout, ...args], {
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
    stdio: ['ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
    timeout: installMs,
  });
  if (status !== 0) {
    say(`${stdout ?? ''}${stderr ?? ''}`.trimEnd());
  }
  return status === 0;
}

/**
 * Runs `install` with a temporary Debian policy script that blocks service starts, unless one
 * exists already.
 */
function withoutServices(policyFile: string, install: () => boolean): boolean {
  if (existsSync(policyFile)) {
    return install();
  }
  writeFileSync(policyFile, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  try {
    return install();
  } finally {
    rmSync(policyFile);
  }
}
