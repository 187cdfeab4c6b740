import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { waitUntil } from '../wait-until.ts';

/** The user that database servers run as. They refuse root, and "nobody" exists on every system. */
export const serverUser = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
/** The options for starting a program as that user, who may be unable to enter the checkout. */
export const asServerUser = { ...serverUser, cwd: '/' };

/**
 * The words with which PostgreSQL refuses to start while a child of its killed process still runs.
 */
const stillInUse = 'is still in use';
const logCharactersMax = 65_536;

/** One process of a database server. Its data outlives it. */
export class DatabaseProcess {
  readonly #command: readonly [string, ...string[]];
  /** Probes the server. Rejects until the server accepts clients. */
  readonly #greet: () => Promise<unknown>;
  readonly #stopSignal: NodeJS.Signals;
  #child: ChildProcess | undefined;
  #output = '';

  constructor(
    command: readonly [string, ...string[]],
    greet: () => Promise<unknown>,
    stopSignal: NodeJS.Signals = 'SIGTERM',
  ) {
    this.#command = command;
    this.#greet = greet;
    this.#stopSignal = stopSignal;
  }

  /** The end of the server's log. */
  get output(): string {
    return this.#output;
  }

  get pid(): number {
    return this.#child!.pid!;
  }

  get runs(): boolean {
    return (
      this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null
    );
  }

  /** Starts the server with these extra arguments. Resolves when it accepts clients. */
  async start(...more: readonly string[]): Promise<void> {
    const [program] = this.#command;
    let said = this.#spawn(more);
    const greeted = await waitUntil(`${program} serves`, async () => {
      if (!this.runs && said().includes(stillInUse)) {
        said = this.#spawn(more);
      }
      if (!this.runs) {
        return this.#child!.stderr!.readableEnded && 'ended';
      }
      await this.#greet();
      return 'serves';
    });
    if (greeted === 'ended') {
      throw new Error(`${program} ended at its start:\n${this.#output}`);
    }
  }

  /** Starts the process. Returns a function that gives the beginning of its log. */
  #spawn(more: readonly string[]): () => string {
    const [program, ...args] = this.#command;
    const child = spawn(program, [...args, ...more], {
      stdio: ['ignore', 'pipe', 'pipe'],
      ...asServerUser,
    });
    this.#child = child;
    let said = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.#output = (this.#output + text).slice(-logCharactersMax);
        if (said.length < logCharactersMax) {
          said += text;
        }
      });
    }
    return () => said;
  }

  /** Resolves when the process has exited. */
  async stop(signal = this.#stopSignal): Promise<void> {
    const child = this.#child;
    if (child === undefined || !this.runs) {
      return;
    }
    const exit = once(child, 'exit');
    child.kill(signal);
    child.kill('SIGCONT');
    await exit;
  }

  async restart(...more: readonly string[]): Promise<void> {
    await this.stop();
    await this.start(...more);
  }
}
