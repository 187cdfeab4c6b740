import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileLibrary, missingPreload } from '../preloaded-library.ts';

const dayMs = 86_400_000;

/**
 * A disk whose syncs can be slowed while its program runs. The program must be started with
 * `environment`.
 */
export class SlowDisk {
  readonly environment: Readonly<Record<string, string>>;
  readonly #delayFile: string;

  /**
   * `directory` is created for the rig's own files. It must be outside the node's data directory.
   */
  constructor(directory: string) {
    mkdirSync(directory, { recursive: true });
    const library = compileLibrary('rig/slow-syncs.c', directory);
    this.#delayFile = join(directory, 'delay');
    this.environment = { LD_PRELOAD: library, SLOW_SYNCS: this.#delayFile };
  }

  /** Makes each sync take this much longer, also a sync that is running. */
  delay(ms: number): void {
    writeFileSync(`${this.#delayFile}.new`, `${ms}`);
    renameSync(`${this.#delayFile}.new`, this.#delayFile);
  }

  /** Lets no sync end until `heal`. */
  hang(): void {
    this.delay(dayMs);
  }

  heal(): void {
    this.delay(0);
  }
}

/** Why syncs cannot be slowed here; `undefined` when they can. */
export function missingSlowDisks(): string | undefined {
  return missingPreload();
}
