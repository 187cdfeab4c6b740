import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { NodeDatabase } from './node-databases.ts';

const ownProgram = fileURLToPath(new URL('../../../../tui/main.js', import.meta.url));
/** One that ended by itself is started again after this time, as whoever supervises services does. */
const againMs = 1_000;

export interface NodePlace {
  readonly name: string;
  /** Its data; kept over its processes. */
  readonly data: string;
  /** Its output, of all its processes. */
  readonly log: string;
  readonly host: string;
  /** What its command begins with. */
  readonly command: readonly string[];
  /** Options of `serve` that all nodes share. */
  readonly options: readonly string[];
  readonly secret: string;
  /** Where its store is; undefined: in a file beside its other data. */
  readonly database: NodeDatabase | undefined;
  /** It ended although nobody had killed it. */
  readonly ended: (node: string, how: string) => void;
}

/** A node as its operator runs it: `chasqui serve` in a process of its own, started again when it ends. */
export class ServedNode {
  readonly name: string;
  readonly data: string;
  readonly database: NodeDatabase | undefined;
  /** The `main.js` of another release, for the next start. */
  program: string | undefined;
  readonly #place: NodePlace;
  #child: ChildProcess | undefined;
  #isWanted = false;
  #isPaused = false;
  #again: NodeJS.Timeout | undefined;

  constructor(place: NodePlace) {
    this.#place = place;
    this.name = place.name;
    this.data = place.data;
    this.database = place.database;
    mkdirSync(place.data, { recursive: true });
  }

  get runs(): boolean {
    return this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Where clients reach it; undefined while it does not serve. */
  get address(): string | undefined {
    if (!this.runs) return undefined;
    try {
      const note = JSON.parse(readFileSync(join(this.data, 'node.json'), 'utf8')) as { address: string; pid: number };
      return note.pid === this.#child?.pid ? note.address : undefined; // Another one's: it was killed.
    } catch {
      return undefined;
    }
  }

  /** Does not wait until it serves: that may take others. */
  start(): void {
    this.#isWanted = true;
    if (this.runs) return;
    clearTimeout(this.#again);
    const { name, host, command, options, data, log, secret } = this.#place;
    const store = this.database === undefined ? [] : ['--store', this.database.url];
    const places = ['--data', data, ...store, '--listen', `http://${host}:0`, '--peer-listen', `${host}:0`];
    const program = this.program ?? ownProgram;
    const [first, ...args] = [...command, process.execPath, program, 'serve', '--node', name];
    const output = openSync(log, 'a');
    const env = { ...process.env, CHASQUI_NODE_CLUSTER_SECRET: secret };
    const child = spawn(first!, [...args, ...places, ...options], { stdio: ['ignore', output, output], env });
    closeSync(output);
    this.#child = child;
    child.once('exit', (code, signal) => this.#exited(child, `${signal ?? `exit code ${code}`}`));
  }

  /** Without waiting for its end. */
  killNow(): void {
    this.#isWanted = false;
    this.#child?.kill('SIGKILL');
  }

  /** SIGKILL, and it stays dead until it is started. */
  async kill(): Promise<void> {
    await this.#end('SIGKILL');
  }

  /** SIGTERM, which it has ten seconds to obey. */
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
    if (child === undefined || !this.runs) return;
    const exit = once(child, 'exit');
    child.kill(signal);
    this.resume();
    await exit;
  }

  #exited(child: ChildProcess, how: string): void {
    if (!this.#isWanted || child !== this.#child) return;
    this.#place.ended(this.name, `${how}, ${lastWords(this.#place.log)}`);
    this.#again = setTimeout(() => this.start(), againMs);
  }
}

/** The last line of a log that says that something is wrong. */
function lastWords(log: string): string {
  const lines = readFileSync(log, 'utf8').slice(-20_000).trimEnd().split('\n');
  const line = lines.findLast((one) => !/"level":[1-4]0/.test(one)) ?? '';
  return line.slice(0, 400);
}
