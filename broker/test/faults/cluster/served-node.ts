import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Release } from '../../compat/releases.ts';
import type { SlowDisk } from '../../rig/disks/slow-disk.ts';
import type { WrongClock } from '../../rig/wrong-clock.ts';
import type { NodeDatabase } from './node-databases.ts';

const ownProgram = fileURLToPath(new URL('../../../../tui/main.js', import.meta.url));
/** The delay before a crashed node is restarted, as a service supervisor would do. */
const againMs = 1_000;

/**
 * The ports of a node. Those for clients stay the same through restarts. With 0, the system chooses
 * one.
 */
export type NodePorts = Readonly<Record<'http' | 'mqtt' | 'peer', number>>;

export interface NodeSetup {
  readonly name: string;
  /** The node's data directory, kept across restarts. */
  readonly data: string;
  /** The file that collects the node's output across restarts. */
  readonly log: string;
  readonly host: string;
  readonly ports: NodePorts;
  /** A prefix for the node's command line, to run it in a network namespace. */
  readonly command: readonly string[];
  /** Options of `serve` that all nodes share. */
  readonly options: readonly string[];
  readonly secret: string;
  /** The node's external database. Undefined if it uses a SQLite file in its data directory. */
  readonly database: NodeDatabase | undefined;
  /** Called when the node's process exits without the test having stopped it. */
  readonly ended: (node: string, how: string) => void;
}

/** A node that runs `chasqui serve` in a child process, and is restarted if it crashes. */
export class ServedNode {
  readonly name: string;
  readonly data: string;
  readonly host: string;
  readonly ports: NodePorts;
  readonly database: NodeDatabase | undefined;
  /** The rig that can slow the node's syncs, from its next start on. */
  slowDisk: SlowDisk | undefined;
  /** The clock of the node's machine for its next start. */
  wrongClock: WrongClock | undefined;
  /** The previous release, if it is to run at the node's next start. */
  release: Release | undefined;
  /** Further options of `serve` for the node's next start. */
  ownOptions: readonly string[] = [];
  /** Extra environment variables for the node's next start. */
  environment: Readonly<Record<string, string>> = {};
  readonly #setup: NodeSetup;
  #child: ChildProcess | undefined;
  #isWanted = false;
  #isPaused = false;
  #again: NodeJS.Timeout | undefined;

  constructor(setup: NodeSetup) {
    this.#setup = setup;
    this.name = setup.name;
    this.data = setup.data;
    this.host = setup.host;
    this.ports = setup.ports;
    this.database = setup.database;
    mkdirSync(setup.data, { recursive: true });
  }

  get runs(): boolean {
    return (
      this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null
    );
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** The node's URL for clients, also while it is down. */
  get url(): string {
    return `http://${this.host}:${this.ports.http}`;
  }

  /** The node's URL for clients. Undefined while it is not listening. */
  get address(): string | undefined {
    return this.#nodeFile?.address;
  }

  get mqttAddress(): string | undefined {
    return this.#nodeFile?.addresses?.find((url) => url.startsWith('mqtt:'));
  }

  get #nodeFile():
    | { readonly address: string; readonly addresses?: readonly string[] }
    | undefined {
    if (!this.runs) {
      return undefined;
    }
    try {
      const nodeFile = JSON.parse(readFileSync(join(this.data, 'node.json'), 'utf8')) as {
        address: string;
        pid: number;
      };
      // A killed process leaves a stale file.
      return nodeFile.pid === this.#child?.pid ? nodeFile : undefined;
    } catch {
      return undefined;
    }
  }

  /**
   * Spawns the node's process. Does not wait until it is ready, which may depend on other nodes.
   */
  start(): void {
    this.#isWanted = true;
    if (this.runs) {
      return;
    }
    clearTimeout(this.#again);
    const { name, host, ports, command, options, data, log, secret } = this.#setup;
    const store = this.database === undefined ? [] : ['--store', this.database.url];
    const addressArgs = [
      '--data',
      data,
      ...store,
      '--listen',
      this.url,
      '--peer-listen',
      `${host}:${ports.peer}`,
      '--listen',
      `mqtt://${host}:${ports.mqtt}`,
    ];
    const program = this.release?.program ?? ownProgram;
    const [first, ...args] = [...command, process.execPath, program, 'serve', '--node', name];
    const output = openSync(log, 'a');
    const env = {
      ...process.env,
      ...environmentOf([this.slowDisk, this.wrongClock]),
      ...this.environment,
      CHASQUI_NODE_CLUSTER_SECRET: secret,
    };
    // The previous release refuses this option, and its --insecure covers peers too.
    const peers = options.includes('--insecure') && !this.release ? ['--insecure-peers'] : [];
    args.push(...addressArgs, ...options, ...peers, ...this.ownOptions);
    const child = spawn(first!, args, { stdio: ['ignore', output, output], env });
    closeSync(output);
    this.#child = child;
    child.once('exit', (code, signal) => this.#exited(child, `${signal ?? `exit code ${code}`}`));
  }

  /** Sends SIGKILL to the node without waiting for it to exit. */
  killNow(): void {
    this.#isWanted = false;
    this.#child?.kill('SIGKILL');
  }

  /** Sends SIGKILL to the node and waits for it to exit. It is not restarted automatically. */
  async kill(): Promise<void> {
    await this.#end('SIGKILL');
  }

  /** Stops the node with SIGTERM, followed by SIGKILL after ten seconds. */
  async stop(): Promise<void> {
    const hurry = setTimeout(() => this.#child?.kill('SIGKILL'), 10_000);
    await this.#end('SIGTERM');
    clearTimeout(hurry);
  }

  pause(): void {
    this.#isPaused = this.#child?.kill('SIGSTOP') ?? false;
  }

  resume(): void {
    this.#child?.kill('SIGCONT');
    this.#isPaused = false;
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    this.#isWanted = false;
    clearTimeout(this.#again);
    const child = this.#child;
    if (child === undefined || !this.runs) {
      return;
    }
    const exit = once(child, 'exit');
    child.kill(signal);
    this.resume();
    await exit;
  }

  #exited(child: ChildProcess, how: string): void {
    if (!this.#isWanted || child !== this.#child) {
      return;
    }
    this.#setup.ended(this.name, `${how}, ${lastWords(this.#setup.log)}`);
    this.#again = setTimeout(() => this.start(), againMs);
  }
}

/** Merges the environments of rigs, each of which preloads a library. */
function environmentOf(
  rigs: readonly (SlowDisk | WrongClock | undefined)[],
): Record<string, string> {
  const environments = rigs.flatMap((rig) => (rig === undefined ? [] : [rig.environment]));
  const libraries = environments.map(({ LD_PRELOAD }) => LD_PRELOAD).join(':');
  return Object.assign({}, ...environments, libraries && { LD_PRELOAD: libraries });
}

/** The last line of a log file that is not a warning or lower, to explain a crash. */
function lastWords(log: string): string {
  const lines = readFileSync(log, 'utf8').slice(-20_000).trimEnd().split('\n');
  const line = lines.findLast((one) => !/"level":[1-4]0/.test(one)) ?? '';
  return line.slice(0, 400);
}
