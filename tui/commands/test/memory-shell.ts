import { Readable } from 'node:stream';
import { ClosedPipe, type Interrupt, type Shell } from '../shell/shell.ts';

export interface MemoryShell extends Shell {
  /** The output so far. */
  readonly out: () => string;
  readonly err: () => string;
  /** Questions that were asked, in order. */
  readonly questions: readonly string[];
  /** Sends a signal; default SIGINT, as Ctrl-C does. */
  interrupt(signal?: Interrupt): void;
}

export interface MemoryShellOptions {
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly stdin?: string | Uint8Array | Readable;
  /** The streams that are a terminal, and its width. */
  readonly terminal?: Partial<Shell['terminal']>;
  readonly answers?: readonly string[];
  /** The reader of stdout leaves after this many writes. */
  readonly readerLeavesAfter?: number;
  /** stdout is a pipe that holds so many bytes. */
  readonly pipeBytes?: number;
  readonly onWrite?: (text: string) => void | Promise<void>;
}

/** An in-memory shell for tests. By default no stream is a terminal. */
export function memoryShell(given: MemoryShellOptions = {}): MemoryShell {
  const {
    stdin = '',
    terminal = {},
    answers = [],
    readerLeavesAfter = Number.POSITIVE_INFINITY,
  } = given;
  const interrupts = new Set<(signal: Interrupt) => void>();
  const questions: string[] = [];
  let out = '';
  let err = '';
  let writes = 0;
  let answered = 0;
  const answer = async (question: string): Promise<string | undefined> => {
    questions.push(question);
    return answers[answered++];
  };
  return {
    env: given.env ?? {},
    stdin: stdin instanceof Readable ? stdin : Readable.from([Buffer.from(stdin as string)]),
    terminal: {
      stdin: false,
      stdout: false,
      stderr: false,
      foreground: true,
      columns: 80,
      styled: false,
      ...terminal,
    },
    pipeBytes: given.pipeBytes ?? 0,
    written: () => out.length,
    async writeOut(text) {
      if (writes++ >= readerLeavesAfter) {
        throw new ClosedPipe(undefined);
      }
      const written = typeof text === 'string' ? text : Buffer.from(text).toString('latin1');
      out += written;
      await given.onWrite?.(written);
    },
    writeError(text) {
      err += text;
    },
    ask: answer,
    askSecret: answer,
    onInterrupt(listener) {
      interrupts.add(listener);
      return () => interrupts.delete(listener);
    },
    onReload: () => () => {},
    out: () => out,
    err: () => err,
    questions,
    interrupt(signal = 'SIGINT') {
      for (const listener of interrupts) {
        listener(signal);
      }
    },
  };
}
