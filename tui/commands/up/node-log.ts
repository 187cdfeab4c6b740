import { closeSync, mkdirSync, openSync, readFileSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';

const bytesMax = 8 * 1024 * 1024;
const tailLines = 8;

/** The log file for the output of a process that `up` starts. */
export class NodeLog {
  readonly file: string;
  readonly descriptor: number;
  readonly #start: number;

  /**
   * Opens the file for a child process's output. A large log is first renamed, for example to
   * `node.log.1`.
   */
  constructor(data: string, name = 'node.log') {
    mkdirSync(data, { recursive: true, mode: 0o700 });
    this.file = join(data, name);
    if (sizeOf(this.file) > bytesMax) {
      renameSync(this.file, `${this.file}.1`);
    }
    this.#start = sizeOf(this.file);
    this.descriptor = openSync(this.file, 'a', 0o600);
  }

  /** Closes our descriptor of the log file. The child process keeps its own. */
  close(): void {
    closeSync(this.descriptor);
  }

  /** Returns the last lines that the child process wrote since its log file was opened. */
  tail(): string[] {
    const text = readFileSync(this.file).subarray(this.#start).toString('utf8');
    return text.trimEnd().split('\n').slice(-tailLines);
  }
}

function sizeOf(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}
