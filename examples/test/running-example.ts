import { type ChildProcess, spawn } from 'node:child_process';
import { slowly, waitUntil } from '../../broker/test/rig/wait-until.ts';

/** An example in its own process. */
export class RunningExample {
  readonly #child: ChildProcess;
  readonly #closed: Promise<void>;
  /** The text of stdout and stderr together. */
  output = '';

  constructor(program: string, args: readonly string[], env: NodeJS.ProcessEnv) {
    this.#child = spawn(program, args, { env });
    this.#closed = new Promise((resolve) => this.#child.once('close', () => resolve()));
    for (const stream of [this.#child.stdout!, this.#child.stderr!]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.output += text;
      });
    }
  }

  get lines(): string[] {
    return this.output.split('\n').slice(0, -1);
  }

  get runs(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** Number of lines that match. */
  count(pattern: RegExp): number {
    return this.lines.filter((line) => pattern.test(line)).length;
  }

  /** Waits until the output matches, and returns the matching text. */
  says(pattern: RegExp): Promise<string> {
    return waitUntil(`the example says ${pattern}`, () => pattern.exec(this.output)?.[0], {
      seen: () => this.output,
    });
  }

  interrupt(signal: 'SIGINT' | 'SIGTERM' = 'SIGINT'): void {
    this.#child.kill(signal);
  }

  /** Resolves with the exit code, or with the signal that has ended the process. */
  async end(): Promise<number | NodeJS.Signals> {
    await waitUntil('the example ends', () => !this.runs, { ...slowly, seen: () => this.output });
    await this.#closed;
    return this.#child.exitCode ?? this.#child.signalCode!;
  }

  stop(): void {
    this.#child.kill('SIGKILL');
  }
}

/** The address that an example prints when it listens. */
export const urlOf = async (server: RunningExample): Promise<string> =>
  (await server.says(/http:\S+\n/)).trim();
