// Node's "pipe" to a child is a socket, and Linux cannot open a socket by a path such as
// /dev/stderr. Node has no call that makes a real pipe, so `mkfifo` makes them. Their files are
// removed as soon as both ends are open.
import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The file descriptors of a pipe. Its user closes both. */
export interface Pipe {
  readonly reading: number;
  readonly writing: number;
}

/** One start of `mkfifo` serves this many programs. */
const pipesAtOnce = 16;

/** Hands out pipes that a program can open again by their path. */
export class FifoPipes {
  readonly #spare: Pipe[] = [];

  /** Returns a new pipe. Undefined if the system needs none, or cannot make one. */
  take(): Pipe | undefined {
    // A container with a read-only file system still has /dev/shm.
    const candidates = process.platform === 'linux' ? [tmpdir(), '/dev/shm'] : [];
    for (const candidate of candidates) {
      try {
        if (this.#spare.length === 0) {
          this.#makeIn(candidate);
        }
      } catch {
        // The next directory may work, and without a pipe the program still runs.
      }
    }
    return this.#spare.pop();
  }

  /** Closes the pipes that were not taken. */
  close(): void {
    for (const { reading, writing } of this.#spare.splice(0)) {
      closeSync(reading);
      closeSync(writing);
    }
  }

  #makeIn(candidate: string): void {
    const directory = mkdtempSync(join(candidate, 'chasqui-work-'));
    try {
      const names = Array.from({ length: pipesAtOnce }, (_, index) => String(index));
      const env = { PATH: `/usr/bin:/bin:${process.env.PATH}` };
      execFileSync('mkfifo', names, { cwd: directory, env, stdio: 'ignore' });

      for (const path of names.map((name) => join(directory, name))) {
        const reading = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
        const writing = openSync(path, constants.O_WRONLY);
        this.#spare.push({ reading, writing });
      }
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }
}
