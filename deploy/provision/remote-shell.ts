import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { addAbortListener } from 'node:events';
import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { PreflightError, ProvisionError } from './errors.ts';
import { deployPath, readText } from './read-local-files.ts';
import { spawnSsh } from './ssh-connection-sharing.ts';

const stepFiles = [
  'server.sh',
  'inspect.sh',
  'install.sh',
  'releases.sh',
  'services.sh',
  'stores.sh',
];
/** The line that precedes a script's output. A login script may print other text before it. */
const outputMarker = 'chasqui-output\n';
const sshFailed = 255;

/** Quotes a word for the shell. */
export const shellQuote = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`;

export const base64 = (content: Uint8Array | string): string =>
  Buffer.from(content).toString('base64');

/** Ends an ssh at once. A shared connection would keep its pipes open until the command ends. */
export function killSsh(ssh: ChildProcessWithoutNullStreams): void {
  ssh.kill('SIGKILL');
  for (const pipe of [ssh.stdin, ssh.stdout, ssh.stderr]) {
    pipe.destroy();
  }
}

/** A command that has failed on a server. */
export class RemoteCommandError extends ProvisionError {
  /** The command's exit code. Null if a signal ended ssh. */
  readonly status: number | null;
  /** What the command wrote to stderr. */
  readonly reason: string;

  constructor(server: string, status: number | null, reason: string) {
    // The last line is the error. Those before it are the output of a command, or a service's log.
    const lines = reason.replace(/.*$/, `${server}: $&`);
    super(`${lines}\nstopped at ${server}. Fix the cause, and run this command again.`);
    this.status = status;
    this.reason = reason;
  }

  get isUnreachable(): boolean {
    return this.status === sshFailed;
  }
}

/**
 * A server on which root runs commands through ssh. A script travels as the input of ssh, so no
 * secret in it is ever an argument of a process, or stays in a file.
 */
export class RemoteShell {
  readonly #name: string;
  readonly #login: string;
  readonly #signal: AbortSignal | undefined;

  /** When `signal` aborts, all commands end, and reject. */
  constructor({ name, login }: Record<'name' | 'login', string>, signal?: AbortSignal) {
    this.#signal = signal;
    this.#name = name;
    this.#login = login;
  }

  /** Calls a function of the scripts in server/, and resolves to its output. */
  step(name: string, ...args: readonly string[]): Promise<string> {
    return this.run([name, ...args.map(shellQuote)].join(' '));
  }

  /** Runs a script that may call those functions. Rejects with `RemoteCommandError`. */
  async run(script: string): Promise<string> {
    const steps = stepFiles.map((file) => readText(deployPath(`provision/server/${file}`)));
    // The braces make the shell read the whole script first, and keep its commands from reading it.
    const input = `${steps.join('\n')}\n{\nprintf %s '${outputMarker}'\n${script}\n} < /dev/null\n`;

    const output = await this.feed('sh -s', Readable.from([input]));
    return output.slice(output.indexOf(outputMarker) + outputMarker.length);
  }

  /** Runs a command with a file of the laptop as its input. Rejects with `RemoteCommandError`. */
  async upload(file: string, command: string): Promise<void> {
    await this.feed(command, createReadStream(file));
  }

  /**
   * Runs a command with this input, and resolves to its output. Rejects with `RemoteCommandError`.
   */
  async feed(command: string, input: Readable): Promise<string> {
    const child = this.spawn(command);
    // If the command ends before its input does, its exit code tells why.
    pipeline(input, child.stdin).catch(() => {});

    const [output] = await Promise.all([text(child.stdout), this.untilDone(child)]);
    return output;
  }

  /** Starts a command. Its text is visible to the server's users, so it must contain no secret. */
  spawn(command: string): ChildProcessWithoutNullStreams {
    const sudo = this.#login.startsWith('root@') ? '' : 'sudo -n ';
    return spawnSsh(this.#login, `${sudo}sh -c ${shellQuote(command)}`);
  }

  /** Waits for a command of `spawn`, and returns its stderr. Rejects with `RemoteCommandError`. */
  async untilDone(child: ChildProcessWithoutNullStreams): Promise<string> {
    const exit = new Promise<number | null>((resolve, reject) => {
      child.once('close', resolve);
      child.on('error', ({ message }) => reject(new PreflightError(`cannot run ssh: ${message}`)));
    });
    using _abort = this.#signal && addAbortListener(this.#signal, () => killSsh(child));

    const [status, errors] = await Promise.all([exit, text(child.stderr)]);
    if (status !== 0) {
      throw new RemoteCommandError(this.#name, status, errors.trim() || `exit code ${status}`);
    }
    return errors;
  }
}
