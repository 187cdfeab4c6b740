import type { Readable } from 'node:stream';

/** The reader of stdout has exited, as with `| head -1`. */
export class ClosedPipe extends Error {
  constructor(cause: unknown) {
    super('The reader of stdout has gone.', { cause });
    this.name = 'ClosedPipe';
  }
}

export type Interrupt = 'SIGINT' | 'SIGTERM' | 'SIGHUP';

/** The environment variables. */
export type Env = Readonly<Record<string, string | undefined>>;

/** A command's access to streams, environment and signals. Tests replace it. */
export interface Shell {
  readonly env: Env;
  readonly stdin: Readable;
  readonly terminal: {
    readonly stdin: boolean;
    readonly stdout: boolean;
    readonly stderr: boolean;
    /**
     * Whether the process may use its terminal now. False for a background job of a shell (`&`).
     */
    readonly foreground: boolean;
    /** The width of stdout, in characters. */
    readonly columns: number;
    /** Whether stdout shows styles: a terminal, and NO_COLOR is not set. */
    readonly styled: boolean;
  };
  /** Buffer size of the pipe on stdout. 0 if stdout is not a pipe. */
  readonly pipeBytes: number;
  /** How many bytes were written to stdout. */
  written(): number;
  /**
   * Writes to stdout. Resolves when it is written; rejects with `ClosedPipe` or another error of
   * the stream.
   */
  writeOut(text: string | Uint8Array): Promise<void>;
  /** Writes to stderr. Errors are ignored, because they could not be reported anywhere. */
  writeError(text: string): void;
  /**
   * Prompts on stderr and reads one line from the terminal. Returns `undefined` on Ctrl-D. Rejects
   * when `signal` aborts. Ctrl-C counts as an interrupt.
   */
  ask(question: string, signal: AbortSignal): Promise<string | undefined>;
  /** Prompts for one line, such as a password, without showing the typed characters. */
  askSecret(question: string, signal: AbortSignal): Promise<string | undefined>;
  /** Calls back on each SIGINT, SIGTERM or SIGHUP; returns the unsubscribe. */
  onInterrupt(listener: (signal: Interrupt) => void): () => void;
  /**
   * Calls back on each SIGHUP, which then no longer interrupts. Returns a function that
   * unsubscribes. Does nothing if a standard stream is a terminal. SIGHUP then means that the
   * terminal was closed.
   */
  onReload(listener: () => void): () => void;
}

/** Whether a user can see a prompt and answer it. */
export const canAsk = (shell: Shell): boolean => shell.terminal.stdin && shell.terminal.stderr;

/** Whether the full-screen UI can be opened. */
export const canOpenScreen = ({ terminal }: Shell): boolean =>
  terminal.stdin && terminal.stdout && terminal.foreground;
