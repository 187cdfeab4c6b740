import { constants, fstatSync, openSync, write, writeSync } from 'node:fs';
import { isatty } from 'node:tty';

/** The most characters that wait for a slow reader. */
const waitingMax = 1024 * 1024;
/** The delay before the next write to a full pipe. */
const retryMs = 50;
/** The time that a slow reader gets to take the last lines when the process exits. */
const exitMs = 1_000;
const newline = 0x0a;

/**
 * Writes log lines to a file descriptor without ever waiting for it. Lines that it does not take
 * are dropped.
 */
export class LogOutput {
  droppedLines = 0;
  readonly #fd: number;
  #waiting = '';
  /** The rest of the lines whose write has begun. */
  #unwritten = Buffer.alloc(0);
  #state: 'idle' | 'writing' | 'paused' = 'idle';
  /** Whether the output ends in the middle of a line. */
  #isInLine = false;

  constructor(fd: number) {
    this.#fd = fd;
  }

  write(line: string): void {
    if (this.#waiting.length + line.length > waitingMax) {
      this.droppedLines += 1;
    } else {
      this.#waiting += line;
    }
    if (this.#state === 'idle') {
      this.#writeNext();
    }
  }

  /** Writes the waiting lines before the process exits. It blocks for at most `exitMs`. */
  flush(): void {
    // A write that has begun finishes in its own thread.
    const begun = this.#state === 'writing' ? [] : [this.#unwritten];
    let bytes = Buffer.concat([...begun, Buffer.from(this.#waiting)]);
    for (
      const giveUpAt = performance.now() + exitMs;
      bytes.length > 0 && performance.now() < giveUpAt;
    ) {
      try {
        bytes = bytes.subarray(writeSync(this.#fd, bytes));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') {
          return;
        }
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, retryMs);
      }
    }
  }

  #writeNext(): void {
    this.#state = 'idle';
    if (this.#unwritten.length === 0) {
      if (this.#waiting === '') {
        return;
      }
      // A full disk may have cut the last line. The next one must not be joined to it.
      this.#unwritten = Buffer.from(this.#isInLine ? `\n${this.#waiting}` : this.#waiting);
      this.#waiting = '';
    }
    this.#state = 'writing';
    write(this.#fd, this.#unwritten, (error, count) => this.#written(error, count));
  }

  #written(error: NodeJS.ErrnoException | null, count: number): void {
    if (error?.code === 'EAGAIN') {
      this.#state = 'paused';
      setTimeout(() => this.#writeNext(), retryMs).unref();
      return;
    }
    const bytes = this.#unwritten;
    // A newline at the start ends a line that was counted before, or that lacks nothing else.
    if (error) {
      this.droppedLines += bytes.subarray(1).filter((byte) => byte === newline).length;
    } else if (count > 0) {
      this.#isInLine = bytes[count - 1] !== newline;
    }
    this.#unwritten = bytes.subarray(error ? bytes.length : count);
    this.#writeNext();
  }
}

let stderr: LogOutput | undefined;

/** The log output of this process. */
export function stderrOutput(): LogOutput {
  if (stderr !== undefined) {
    return stderr;
  }
  const output = new LogOutput(openStderr());
  process.on('exit', () => output.flush());
  stderr = output;
  return output;
}

/**
 * Returns a descriptor for stderr whose writes do not block, because a blocked write would keep the
 * process from exiting. Pipes and terminals are opened again where that is possible: other
 * processes share and change their mode.
 */
function openStderr(): number {
  try {
    const { O_WRONLY, O_NONBLOCK, O_NOCTTY } = constants;
    if (fstatSync(2).isFIFO() || isatty(2)) {
      return openSync('/proc/self/fd/2', O_WRONLY | O_NONBLOCK | O_NOCTTY);
    }
  } catch {
    // The system has no /proc, or the pipe belongs to another user or has no reader.
  }
  // Creating this stream makes a pipe or a socket non-blocking.
  return process.stderr.fd ?? 2;
}
