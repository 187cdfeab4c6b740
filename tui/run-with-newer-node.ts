import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  mayRunNode,
  type ProcessSettings,
  probeEngine,
  withNodeSettings,
} from './commands/serve/v8-and-malloc-settings.ts';
import { isSupportedNodejs, relaunchVariable } from './commands/shell/nodejs-version.ts';

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'] as const;

/**
 * Runs this program again on a newer Node, with the same arguments. This file must work on Node 18.
 */
export function runWithNewerNode(): void {
  const node =
    process.env[relaunchVariable] === undefined
      ? (findInstalledNode() ?? downloadNode())
      : undefined;
  if (node === undefined) {
    const problem = isSupportedNodejs
      ? 'Chasqui needs a Node with full ICU, which your system may offer as the package nodejs-full-i18n.'
      : `Chasqui needs Node 26 or newer; this is ${process.versions.node}.`;
    process.stderr.write(`chasqui: ${problem} ${howToGetNode()} (failure)\n`);
    process.exitCode = 1;
    return;
  }

  const { execArgv, env } = settingsFor(node);
  const child = spawn(node, [...execArgv, ...process.argv.slice(1)], {
    // The channel ends when this process does, even by kill -9: see `exitWithLauncher`.
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
    env: { ...env, [relaunchVariable]: process.versions.node },
  });
  for (const signal of signals) {
    process.on(signal, () => child.kill(signal));
  }
  child.once('error', (error) => {
    process.stderr.write(`chasqui: ${node} could not be started: ${error.message} (failure)\n`);
    process.exitCode = 1;
  });
  child.once('exit', (code, signal) => {
    for (const one of signals) {
      process.removeAllListeners(one);
    }
    if (signal === null) {
      process.exitCode = code ?? 1;
    } else {
      process.kill(process.pid, signal);
    }
  });
}

/** The settings of the second process. It cannot start again by itself, because of its channel. */
function settingsFor(node: string): ProcessSettings {
  const own = { execArgv: [], env: process.env };
  return mayRunNode(process.argv.slice(2)) ? withNodeSettings(own, probeEngine(node, own)) : own;
}

/** This file's directory and all directories above it. */
function parentDirectories(directory = dirname(fileURLToPath(import.meta.url))): string[] {
  return directory === dirname(directory)
    ? [directory]
    : [directory, ...parentDirectories(dirname(directory))];
}

/**
 * The directory of the clone or the package, then that of the project that has installed the
 * package.
 */
function projectDirectories(): [own: string, project?: string] {
  const own = parentDirectories().find((directory) => existsSync(join(directory, 'package.json')))!;
  return basename(dirname(own)) === 'node_modules' ? [own, dirname(dirname(own))] : [own];
}

function findInstalledNode(): string | undefined {
  return projectDirectories()
    .map((directory) => join(directory!, 'node_modules', '.bin', 'node'))
    .find((node) => existsSync(node) && realpathSync(node) !== process.execPath);
}

/**
 * Gets a Node for an installed package, once. It goes into the user's cache, because root may own
 * the package.
 */
function downloadNode(): string | undefined {
  const [own, project] = projectDirectories();
  if (project === undefined) {
    return undefined;
  }
  const version = JSON.parse(readFileSync(join(own, 'package.json'), 'utf8')).devDependencies.node;
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');
  const directory = resolve(
    cache,
    'chasqui',
    `node-${version}-${process.platform}-${process.arch}`,
  );
  const node = join(directory, 'bin', 'node');
  const script = join(own, 'deploy', 'build', 'download-node.cjs');
  if (!existsSync(node)) {
    spawnSync(process.execPath, [script, directory], { stdio: ['ignore', 2, 2] });
  }
  return existsSync(node) ? node : undefined;
}

function howToGetNode(): string {
  const [own, project] = projectDirectories();
  return project === undefined
    ? `Run npm start in ${own}: it downloads a newer Node.`
    : 'Install a newer Node, then start again.';
}
