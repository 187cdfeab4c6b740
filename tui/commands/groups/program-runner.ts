import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync } from 'node:fs';
import { Socket } from 'node:net';
import { stripVTControlCharacters } from 'node:util';
import { limits } from '../../../proto/limits.ts';
import { adminPasswordVariable } from '../../../proto/node-settings.ts';
import { exceptionIn, firstLine } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { isNestedDeeper } from '../../../proto/shared/text/json/json-scan.ts';
import type { Backoff, Interruption, ReceivedMessage } from '../../client/client.ts';
import { abandonMs, ackWithResult, backoffMs, callAfter } from '../../client/internal.ts';
import { countText, durationText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { outgoingPayload } from '../parse/outgoing-payload.ts';
import { FifoPipes, type Pipe } from './fifo-pipes.ts';

interface RunnerOptions {
  /** Most messages to process. */
  readonly count: number | undefined;
  /** Stop after this many ms without work. */
  readonly timeout: number | undefined;
  readonly jobTimeout: number | undefined;
  readonly stopGrace: number | undefined;
  /** Whether a program's stdout is stored as the result of its message. */
  readonly results: boolean;
  readonly backoff: Backoff;
  readonly context: CommandContext;
}

/**
 * The exit code with which a handler program asks for a retry that counts no delivery attempt
 * (EX_TEMPFAIL).
 */
const tryAgain = 75;

/**
 * The time between SIGTERM and SIGKILL for a program whose time is up. It is gone before its
 * message is retried.
 */
const killAfterMs = abandonMs - 1_000;

/**
 * The end of a program's stderr that is searched for an exception, and the longest wait for it
 * after the exit.
 */
const stderrTail = { bytes: 64 * 1024, waitMs: 250 };

/**
 * Runs the user's program once per message for the `work` command, and decides when to stop
 * consuming.
 */
export class ProgramRunner {
  /** Fires when no more messages are to be taken. */
  readonly stopped: AbortSignal;
  readonly #program: readonly string[];
  readonly #options: RunnerOptions;
  readonly #stop = new AbortController();
  readonly #pipes = new FifoPipes();
  #cancelIdle: () => void = () => {};
  #running = 0;
  #taken = 0;
  #done = 0;
  #dead = 0;
  #cancelled = 0;
  #failure: unknown;

  constructor(program: readonly string[], options: RunnerOptions) {
    this.#program = program;
    this.#options = options;
    this.stopped = AbortSignal.any([this.#stop.signal, options.context.signal]);
    options.context.signal.addEventListener('abort', () => this.#reportStop(), { once: true });
    this.#waitForWork();
  }

  /**
   * Runs the user's program on one message, and acks or nacks it by the exit code. `signal` stops
   * the program.
   */
  async handle(message: ReceivedMessage, signal: AbortSignal): Promise<void> {
    const { count = Number.POSITIVE_INFINITY, stopGrace } = this.#options;
    if (this.#taken >= count) {
      await message.release();
      // Keep this slot occupied. The worker would otherwise fetch and release the message in a
      // tight loop.
      if (!this.stopped.aborted) {
        await once(this.stopped, 'abort');
      }
      return;
    }
    this.#taken += 1;
    this.#running += 1;
    this.#cancelIdle();
    try {
      const end = await this.#run(message, signal);
      // The program was signalled to end, so even exit code 0 does not show that its work is done.
      if (signal.reason?.code === 'stale_lease') {
        throw signal.reason;
      }
      await this.#settle(message, end, signal);
    } catch (error) {
      if ((error as Partial<Interruption>).kind === 'cancelled') {
        this.#cancelled += 1;
      }
      this.#fail(error);
      if (!message.settled) {
        await message.release();
      }
    } finally {
      this.#running -= 1;
      if (this.#taken < count) {
        this.#waitForWork();
      }
      // The grace time is for a stop from outside. It must not cut off the last programs of a
      // count.
      else if (this.#running === 0 || stopGrace === undefined) {
        this.#stop.abort();
      }
    }
  }

  /** Prints the error of a failed ack or nack on stderr. */
  reportError(error: unknown, { id }: ReceivedMessage): void {
    this.#options.context.note(`${id}: ${(error as Error).message}`);
  }

  /**
   * Prints how many messages the `work` command completed, gave back and dead-lettered.
   * @throws if the work failed, was interrupted, or got no message in time
   */
  finish(): void {
    this.#cancelIdle();
    this.#pipes.close();
    const { context, timeout } = this.#options;
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
    const givenBack = this.#taken - this.#done - this.#dead - this.#cancelled;
    const cancelled = this.#cancelled === 0 ? '' : `, ${this.#cancelled} cancelled`;
    const dead = this.#dead === 0 ? '' : `, ${countText(this.#dead, 'dead letter')}`;
    context.note(`${this.#done} done, ${givenBack} given back${dead}${cancelled}`);
    context.signal.throwIfAborted();
    if (this.#taken > 0 || timeout === undefined) {
      return;
    }
    throw new CommandError('nothing_received', `Nothing came within ${durationText(timeout)}.`);
  }

  #reportStop(): void {
    if (this.#running === 0) {
      return;
    }
    this.#options.context.note(
      `waiting for ${countText(this.#running, 'program')}; another Ctrl-C kills`,
    );
  }

  #waitForWork(): void {
    const { timeout } = this.#options;
    if (timeout === undefined || this.#running > 0) {
      return;
    }
    this.#cancelIdle();
    this.#cancelIdle = callAfter(timeout, () => this.#stop.abort());
  }

  async #run(message: ReceivedMessage, signal: AbortSignal): Promise<ProgramEnd> {
    const { context, jobTimeout, stopGrace } = this.#options;
    const { shell, forced } = context;
    const [command, ...args] = this.#program as [string, ...string[]];
    const env = {
      ...shell.env,
      [adminPasswordVariable]: undefined,
      CHASQUI_HEADERS: JSON.stringify(message.headers),
      CHASQUI_LAST_ATTEMPT: String(message.lastAttempt),
      CHASQUI_ID: message.id,
      CHASQUI_ATTEMPT: String(message.attempt),
      // An environment variable cannot hold NUL.
      CHASQUI_KEY: message.key?.replaceAll('\0', '␀') ?? '',
      CHASQUI_ADDRESS: message.address ?? '',
    };
    const keepsOutput = this.#options.results;
    const killsLate = (jobTimeout ?? stopGrace) !== undefined;
    const stdin = message.bytes();
    return runProgram({
      command,
      args,
      stdin,
      env,
      keepsOutput,
      stderr: this.#pipes.take(),
      stop: signal,
      killsLate,
      kill: forced,
    });
  }

  /**
   * Acks a message, with the program's output as its result if there is any. Invalid output makes a
   * dead letter.
   */
  async #ack(message: ReceivedMessage, output: Buffer, signal: AbortSignal): Promise<void> {
    // JSON that is nested too deeply for a message is stored as text.
    const raw = isNestedDeeper(output, limits.jsonDepthMax);
    const { contentType } = outgoingPayload(output, { raw, contentType: undefined });
    try {
      const options = output.length === 0 ? {} : { result: output, contentType };
      if (
        await ackWithResult(message, options, signal, (error) => this.reportError(error, message))
      ) {
        this.#done += 1;
      }
    } finally {
      if (message.outcome?.outcome === 'dead') {
        this.#dead += 1;
      }
    }
  }

  async #settle(message: ReceivedMessage, end: ProgramEnd, signal: AbortSignal): Promise<void> {
    const { context, backoff, jobTimeout } = this.#options;
    const { id, attempt } = message;
    const { kind } = (signal.reason ?? {}) as Partial<Interruption>;
    const isLate = kind === 'timeout' || kind === 'stop';
    if (end.exitCode === 0 && !isLate) {
      return this.#ack(message, end.output, AbortSignal.any([signal, this.stopped]));
    }
    if (context.forced.aborted || kind === 'stop') {
      return message.release();
    }
    const error = isLate
      ? `timed out after ${durationText(jobTimeout!)}, ${endText(end)}`
      : endText(end);
    const temporary = end.exitCode === tryAgain && !isLate;
    const delayMs = temporary ? 0 : (message.retryPauseMs ?? backoffMs(backoff, attempt));
    await message.nack({ delayMs, error, temporary });
    const isDead = message.outcome?.outcome === 'dead';
    if (isDead) {
      this.#dead += 1;
    }
    const retryDelayMs = message.outcome?.delayMs ?? delayMs;
    const givenBack = `given back for ${retryDelayMs === 0 ? 'now' : durationText(retryDelayMs)}`;
    const uncounted = temporary ? ', not counted as an attempt' : '';
    context.note(
      `${id}, attempt ${attempt}: ${error}; ${isDead ? 'now a dead letter' : givenBack}${uncounted}`,
    );
  }

  /**
   * Stops consuming if the handler program cannot be started, as every message would fail. Rethrows
   * other errors.
   */
  #fail(error: unknown): void {
    if (!(error instanceof CommandError)) {
      throw error;
    }
    this.#failure = error;
    this.#stop.abort();
  }
}

interface ProgramRun {
  readonly command: string;
  readonly args: readonly string[];
  readonly stdin: Uint8Array;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Whether stdout is collected instead of passed on. */
  readonly keepsOutput: boolean;
  /** The pipe for stderr. Without one, the program gets a socket. */
  readonly stderr: Pipe | undefined;
  /** Aborting it sends SIGTERM to the program. */
  readonly stop: AbortSignal;
  /** Whether SIGKILL follows that SIGTERM if the program goes on. */
  readonly killsLate: boolean;
  /** Aborting it sends SIGKILL to the program. */
  readonly kill: AbortSignal;
}

export type ProgramEnd =
  | {
      readonly exitCode: number;
      readonly signal?: undefined;
      readonly output: Buffer;
      readonly exception?: string;
    }
  | { readonly exitCode?: undefined; readonly signal: string };

function endText(end: ProgramEnd): string {
  if (end.exitCode === undefined) {
    return `ended by ${end.signal}`;
  }
  return end.exception
    ? `${end.exception} (exit code ${end.exitCode})`
    : `exit code ${end.exitCode}`;
}

/**
 * Passes a program's stderr on. The result finds the exception of a Python traceback in it, after
 * the program's exit.
 */
function watchStderr(stderr: Socket): () => Promise<string | undefined> {
  let tail = Buffer.alloc(0);
  stderr.on('data', (chunk: Buffer) => {
    process.stderr.write(chunk);
    tail = Buffer.concat([tail, chunk]).subarray(-stderrTail.bytes);
  });
  const { promise: ended, resolve } = Promise.withResolvers<void>();
  stderr.once('close', resolve);
  return async () => {
    // A process that the program has left behind may keep the pipe open.
    const cancel = callAfter(stderrTail.waitMs, resolve);
    await ended;
    cancel();
    if (!stderr.destroyed) {
      stderr.unref();
    }
    const exception = exceptionIn(stripVTControlCharacters(tail.toString()));
    return exception && firstLine(exception);
  };
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such program',
  EACCES: 'it is not executable',
};

/** Starts a program in its own process group, so that Ctrl-C at the terminal does not reach it. */
function startProgram({ command, args, env, keepsOutput, stderr: pipe }: ProgramRun) {
  const reader = pipe && new Socket({ fd: pipe.reading, readable: true, writable: false });
  try {
    const child = spawn(command, args, {
      stdio: ['pipe', keepsOutput ? 'pipe' : 'inherit', pipe?.writing ?? 'pipe'],
      env,
      detached: true,
    });
    return { child, stderr: reader ?? (child.stderr as Socket) };
  } finally {
    if (pipe !== undefined) {
      closeSync(pipe.writing);
    }
  }
}

/**
 * Runs a program with our stdout and stderr.
 * @throws CommandError `failure` when it cannot be started
 */
async function runProgram(program: ProgramRun): Promise<ProgramEnd> {
  const { command, stdin, stop, killsLate, kill } = program;
  const { child, stderr } = startProgram(program);
  let output = Buffer.alloc(0);
  child.stdout?.on('data', (chunk: Buffer) => {
    // One byte beyond the limit shows that the output is too large.
    const length = Math.min(output.length + chunk.length, limits.resultBytesMax + 1);
    if (length > output.length) {
      output = Buffer.concat([output, chunk], length);
    }
  });
  const { promise, resolve, reject } = Promise.withResolvers<ProgramEnd>();
  const signalGroup = (signal: NodeJS.Signals) => (): void => {
    if (child.pid !== undefined) {
      ignoreGone(() => process.kill(-child.pid!, signal));
    }
  };
  const end = signalGroup('SIGKILL');
  let cancelKill = () => {};
  const terminate = () => {
    signalGroup('SIGTERM')();
    if (killsLate) {
      cancelKill = callAfter(killAfterMs, end);
    }
  };
  child.once('error', (error: NodeJS.ErrnoException) => {
    reject(
      new CommandError(
        'failure',
        `${command} cannot be started: ${reasons[error.code ?? ''] ?? error.message}.`,
        {
          cause: error,
        },
      ),
    );
  });
  const findException = watchStderr(stderr);
  const outputEnded = new Promise((done) =>
    child.stdout ? child.stdout.once('close', done) : done(undefined),
  );
  child.once('exit', async (exitCode: number | null, signal: string | null) => {
    const [exception] = await Promise.all([findException(), outputEnded]);
    resolve(
      signal === null
        ? { exitCode: exitCode ?? 1, output, ...(exception && { exception }) }
        : { signal },
    );
  });
  child.stdin!.on('error', () => {}); // A program need not read its payload.
  child.stdin!.end(stdin);
  stop.addEventListener('abort', terminate);
  kill.addEventListener('abort', end);
  try {
    return await promise;
  } finally {
    cancelKill();
    stop.removeEventListener('abort', terminate);
    kill.removeEventListener('abort', end);
  }
}

function ignoreGone(act: () => void): void {
  try {
    act();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') {
      throw error;
    }
  }
}
