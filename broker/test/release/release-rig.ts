import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import * as assert from 'uvu/assert';
import { slowly, waitUntil } from '../rig/wait-until.ts';

/**
 * The environment of a user's terminal: without the clone's programs, and without the variables of
 * an npm script.
 */
export const userEnv: NodeJS.ProcessEnv = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_(?!config_)|^NODE_COMPILE/.test(name)),
  ),
  PATH: process.env
    .PATH!.split(delimiter)
    .filter((directory) => !directory.includes('node_modules'))
    .join(delimiter),
};

export type Command = readonly [program: string, ...args: string[]];
export interface SpawnSettings {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
}

/** Runs a command and returns its output. Rejects with the output if the command fails. */
export async function run(
  [program, ...args]: Command,
  options: SpawnSettings = {},
): Promise<string> {
  const running = promisify(execFile)(program, args, {
    env: userEnv,
    maxBuffer: 2 ** 26,
    ...options,
  });
  const { stdout } = await running.catch((error: Error & { stdout: string }) => {
    throw new Error(`${error.message}${error.stdout}`);
  });
  return stdout;
}

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'chasqui-')));
process.once('exit', () => rmSync(scratch, { recursive: true, force: true, maxRetries: 3 }));

/** Creates a directory outside the checkout. It lasts until the test file ends. */
export function newDirectory(name: string): string {
  mkdirSync(join(scratch, name));
  return join(scratch, name);
}

/** Copies the sources as a fresh clone has them, but with uncommitted changes. */
export async function newClone(name: string): Promise<string> {
  const directory = newDirectory(name);
  const files = (
    await run(['git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard'])
  ).split('\0');
  for (const file of files) {
    if (existsSync(file)) {
      cpSync(file, join(directory, file));
    }
  }
  return directory;
}

/**
 * Runs `npm run release` for these packages, and returns their directory. The tests have built the
 * program already.
 */
export async function release(...names: readonly string[]): Promise<string> {
  const directory = newDirectory('release');
  // The usual levels take three times as long.
  const env = { ...userEnv, GZIP: '-1', DPKG_DEB_COMPRESSOR_LEVEL: '1' };
  await run(['npm', 'run', '--ignore-scripts', 'release', '--', '--out', directory, ...names], {
    env,
  });
  return directory;
}

export const npmInstall = (cwd: string, ...packages: readonly string[]): Promise<string> =>
  run(['npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', ...packages], { cwd });

/** Installs a version of Node from the npm registry, and returns the program. */
export async function installNode(version: string): Promise<string> {
  const directory = newDirectory(`node-${version}`);
  const isAppleSilicon = process.platform === 'darwin' && process.arch === 'arm64';
  const name = `${isAppleSilicon ? 'node-bin' : 'node'}-${process.platform}-${process.arch}`;
  await npmInstall(directory, '--prefix', directory, `${name}@${version}`);
  return join(directory, 'node_modules', name, 'bin/node');
}

/**
 * Runs `body` while a command serves from the directory `data`. The command must then end cleanly
 * on SIGTERM. With `isKilled`, it gets SIGKILL instead.
 */
export async function whileServing(
  [program, ...args]: Command,
  options: SpawnSettings & { readonly data: string; readonly isKilled?: boolean },
  body: (address: string, output: () => string) => Promise<void>,
): Promise<void> {
  const child = spawn(program, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  const ended = once(child, 'exit');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text) => (output += text));
  }
  try {
    const address = await waitUntil(
      'the node is ready',
      () => readyAddress(child, options.data),
      slowly,
    );
    assert.is.not(address, 'ended', output);
    await body(address, () => output);
  } finally {
    child.kill(options.isKilled ? 'SIGKILL' : 'SIGTERM');
    await ended;
  }
  assert.is(child.signalCode ?? child.exitCode, options.isKilled ? 'SIGKILL' : 0, output);
}

async function readyAddress(child: ChildProcess, data: string): Promise<string | false> {
  if (child.exitCode !== null || child.signalCode !== null) {
    return 'ended';
  }
  const { address } = JSON.parse(readFileSync(join(data, 'node.json'), 'utf8'));
  return (await fetch(`${address}/readyz`)).ok && address;
}

/** Creates a queue, sends a message and receives it, with the command line. */
export async function assertMessageArrives(
  chasqui: Command,
  options: SpawnSettings,
): Promise<void> {
  await run([...chasqui, 'queue', 'create', 'orders'], options);
  await run([...chasqui, 'queue', 'send', 'orders', '{"n":1}'], options);
  assert.equal(
    JSON.parse(await run([...chasqui, 'queue', 'receive', 'orders', '--ack'], options)).payload,
    { n: 1 },
  );
}

/** Checks that a node has the script of the page /docs, with its licence. */
export async function assertServesDocs(address: string): Promise<void> {
  const script = await (await fetch(`${address}/docs/js/scalar.js`)).text();
  assert.match(script.slice(0, 200), 'MIT License');
  assert.ok(script.includes('createApiReference'));
}

/** Starts a stopwatch. The returned function prints the time, to compare the packages. */
export function stopwatch(name: string): () => void {
  const startedAt = performance.now();
  return () =>
    console.log(
      `${name}: first message after ${((performance.now() - startedAt) / 1000).toFixed(1)} s`,
    );
}
